#include "query/session/deferred_definitions.h"

#include <algorithm>

#include "query/sql/ast/expr.h"
#include "query/sql/ast/util.h"

namespace helios::compute {

bool DeferredDefinitions::Entry::Matches(const Key& wanted) const {
  return key.role == wanted.role && (wanted.table == kInvalidOid || wanted.table == key.table) &&
         (wanted.parent.empty() || wanted.parent == key.parent);
}

Status DeferredDefinitions::Add(Key key, sql::ast::StatementPtr statement) {
  // An estimate of the tree's size.
  constexpr size_t kStatementBytes = 2048, kNodeBytes = 256;
  size_t bytes = kStatementBytes;
  sql::ast::WalkExprs(*statement, [&bytes](sql::ast::Expr& node) {
    const auto* const constant = sql::ast::TryAs<sql::ast::Constant>(&node);
    bytes += kNodeBytes + (constant == nullptr ? 0 : constant->text.size());
    return sql::ast::WalkStep::kDescend;
  });
  MemoryReservation memory(memory_);
  HELIOS_TRY(memory.Resize(bytes));
  entries_.push_back({std::move(key), std::move(statement), added_count_++, std::move(memory)});
  return Status::Ok();
}

size_t DeferredDefinitions::Count(const Key& wanted) const {
  return std::ranges::count_if(entries_, [&](const Entry& entry) { return entry.Matches(wanted); });
}

sql::ast::StatementPtr DeferredDefinitions::Take(const Key& wanted) {
  const auto found =
      std::ranges::find_if(entries_, [&](const Entry& entry) { return entry.Matches(wanted); });
  if (found == entries_.end()) return nullptr;
  sql::ast::StatementPtr statement = std::move(found->statement);
  entries_.erase(found);
  return statement;
}

void DeferredDefinitions::RollbackTo(uint64_t mark) {
  while (!entries_.empty() && entries_.back().number >= mark) entries_.pop_back();
}

}  // namespace helios::compute
