// Which unique key ON CONFLICT looks at.
#pragma once

#include <cstdint>
#include <vector>

#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/dml_target.h"

namespace helios::sql::binder {

// The index that the elements or the constraint of ON CONFLICT mean, by its place in
// plan::WriteTarget::indexes; -1: the primary key. 42P10 when there is none.
Result<int32_t> FindArbiter(BindContext& context, const ast::OnConflict& conflict,
                            const Target& target);
// 55000 when a key is deferrable: without a named one, all of them decide.
Status CheckAllArbiters(const Target& target);
// Positions of the columns that the arbiter's key is made from.
std::vector<uint32_t> ArbiterColumns(const plan::WriteTarget& target, int32_t arbiter);

}  // namespace helios::sql::binder
