#pragma once

#include <string>
#include <vector>

#include "common/expr/expr.h"
#include "storage_api/inverted_index.h"

namespace helios::sql::plan {

// What a scan looks for in an inverted index: conditions of its filter, joined by AND and OR. The
// filter has them too, because the index may find more. Whether it does is known when the arguments
// are.
struct EntrySearch {
  enum class Kind : uint8_t { kCondition, kAll, kAny };
  Kind kind = Kind::kAll;
  std::vector<EntrySearch> parts;  // Of kAll and kAny.
  // Whether rows that it finds may fail a condition that the index knows nothing of.
  bool is_partial = false;
  // Of the whole search: the conjuncts of the filter that it says in full, and which of the scan's
  // output columns, by position, are there for the filter alone.
  std::vector<expr::ExprPtr> conditions;
  std::vector<uint32_t> filter_columns;

  // kCondition: a part of the index, by its place, and what it is compared with. The argument has
  // no columns and is evaluated when the scan opens.
  uint8_t part = 0;
  hidb::EntryOperator op = {};
  expr::ExprPtr argument;
  // For EXPLAIN: as written, with the argument behind or in front.
  std::string indexed;
  std::string operator_name;
  bool argument_is_first = false;

  EntrySearch Clone() const {
    EntrySearch copy;
    copy.kind = kind;
    for (const EntrySearch& inner : parts) copy.parts.push_back(inner.Clone());
    copy.is_partial = is_partial;
    for (const expr::ExprPtr& condition : conditions) copy.conditions.push_back(condition->Clone());
    copy.filter_columns = filter_columns;
    copy.part = part;
    copy.op = op;
    copy.argument = argument == nullptr ? nullptr : argument->Clone();
    copy.indexed = indexed;
    copy.operator_name = operator_name;
    copy.argument_is_first = argument_is_first;
    return copy;
  }
};

}  // namespace helios::sql::plan
