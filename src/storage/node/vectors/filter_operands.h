#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "common/expr/expr.h"
#include "storage_api/scan.h"

namespace helios::storage {

// What a filter takes from one column: the column itself, or a part of a JSON document, such as
// `(metadata ->> 'year')::int`.
struct FilterOperand {
  uint16_t column_id = 0;
  std::shared_ptr<const expr::Expr> value;  // Over the column as column 0. Copies share it.

  bool operator==(const FilterOperand& other) const {
    return column_id == other.column_id && expr::Equal(*value, *other.value);
  }
};

struct SplitFilter {
  std::vector<FilterOperand> operands;
  expr::ExprPtr condition;  // Over the operands.
};

// Nothing: the filter looks at a system column.
std::optional<SplitFilter> SplitIntoOperands(const hidb::ScanRequest& request);

// The columns of a scan's output that the filter looks at, ascending.
std::vector<uint32_t> OutputsOf(const expr::Expr& filter);

}  // namespace helios::storage
