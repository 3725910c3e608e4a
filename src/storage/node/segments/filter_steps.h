#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "common/expr/evaluator.h"
#include "storage/node/segments/field_reader.h"

namespace helios::storage {

// Conditions of a scan's filter that are evaluated together. The scan decodes the columns of a step
// only for the rows that the steps before have left.
//
// Thread safety: none. Lifetime: the filter and the context outlive it.
class FilterStep {
 public:
  // The steps of a filter, in their order. Comparisons that cannot fail come first, one step for
  // those of the same columns. The other conditions keep their order. The scan has `width` columns.
  static std::vector<FilterStep> Split(const expr::Expr& filter, uint32_t width,
                                       expr::EvalContext& context);

  // Positions in the scan's output, ascending.
  std::span<const uint32_t> columns() const { return columns_; }
  // Fields of jsonb columns, which stand behind the scan's columns.
  std::span<FieldReader> fields() { return fields_; }
  // The rows that pass. `rows` needs no other columns than those above.
  Status Select(const Chunk& rows, Selection* out);

 private:
  std::vector<uint32_t> columns_;
  std::vector<FieldReader> fields_;
  expr::ExprPtr over_fields_;  // The only condition, if there are fields.
  std::vector<expr::Evaluator> conditions_;
};

}  // namespace helios::storage
