#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/catalog/type_lookup.h"
#include "common/expr/evaluator.h"
#include "query/session/changes/change.h"

namespace helios::publisher {

// A publication's condition on the rows of a table. It names nothing but columns and what is built
// in, so it needs no catalog.
//
// Thread safety: none.
class RowFilter {
 public:
  static Result<std::unique_ptr<RowFilter>> Make(const std::string& sql,
                                                 const compute::ChangedTable& table,
                                                 const TextFormat& format);
  // Use Make.
  explicit RowFilter(const TextFormat& format);

  // Whether the condition is true. `row` has a value for each column of the table.
  Result<bool> Holds(std::span<const Value* const> row);

 private:
  const std::shared_ptr<const catalog::Snapshot> snapshot_;
  const catalog::CatalogTypeLookup lookup_;
  expr::EvalContext context_;
  expr::ExprPtr condition_;
  std::vector<uint32_t> read_columns_;
  std::unique_ptr<expr::Evaluator> evaluator_;
  Chunk input_;
};

}  // namespace helios::publisher
