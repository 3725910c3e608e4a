#pragma once

#include <string_view>

#include "common/expr/function.h"

namespace helios::expr {

// The constructors of ranges and multiranges by the names that pg_proc.prosrc has, such as
// "range_constructor2"; null for any other name. They serve the range types of users too, whose
// functions are in the catalog: the call's result type says what they make. Thread safety: any
// thread.
ScalarKernel RangeConstructor(std::string_view source);

}  // namespace helios::expr
