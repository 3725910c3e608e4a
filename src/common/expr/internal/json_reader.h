#pragma once

#include <string_view>

#include "common/expr/evaluator.h"

namespace helios::expr {

// Writes a JSON value as a value of the type, as json_populate_record does for a field.
Status ReadJsonAs(SqlType type, std::string_view json, EvalContext& context, Vector* out,
                  size_t row);

}  // namespace helios::expr
