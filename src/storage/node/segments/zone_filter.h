#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "common/expr/evaluator.h"
#include "storage/column/segment.h"

namespace helios::storage {

// The conjuncts of a filter that the bounds of a column's values can refute: a column compared with
// a constant of its type.
//
// Thread safety: const calls, from any thread.
class ZoneFilter {
 public:
  // `context` gives the parameters; null: the filter has none.
  ZoneFilter(const expr::Expr& filter, expr::EvalContext* context);

  // The columns that it looks at, by position in the filter's input.
  const std::vector<uint32_t>& columns() const { return columns_; }
  // False: no row whose value in that column is within the bounds can pass.
  bool MayPass(uint32_t column, const column::ZoneMap& zone) const;

 private:
  enum class Comparison : uint8_t { kEqual, kBelow, kNotAbove, kAbove, kNotBelow };
  struct Condition {
    uint32_t column;
    Comparison comparison;
    Vector constant;
  };
  void Add(const expr::Expr& conjunct, expr::EvalContext* context);

  std::vector<Condition> conditions_;
  std::vector<uint32_t> columns_;
};

}  // namespace helios::storage
