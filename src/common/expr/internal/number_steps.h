#pragma once

#include <span>
#include <string_view>

#include "common/types/vector.h"

namespace helios::expr {

// A function of numerics in either form (common/types/numeric/scaled.h). Its result is scaled where
// all rows have one scale. False: some row needs the function's kernel, for its size or its error.
using NumberStep = bool (*)(std::span<const Vector> arguments, size_t row_count, Vector* out);

// For the built-in function of this name whose first argument is a numeric. Null: there is none.
NumberStep FindNumberStep(std::string_view function);

// The quotients of two numerics, in scaled form, just exact enough to be rounded or cut to `scale`
// digits as the full ones are. False: the operands do not allow that.
bool DivideForRounding(std::span<const Vector> operands, size_t row_count, int32_t scale,
                       Vector* out);

}  // namespace helios::expr
