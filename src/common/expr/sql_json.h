// What the forms of SQL/JSON are bound to, besides the functions in tables/syntax_functions.def.
#pragma once

#include <cstdint>

#include "common/expr/function.h"

namespace helios::expr {

// Bits of the argument `flags`.
namespace json_flag {
inline constexpr int32_t kAbsentOnNull = 1, kUniqueKeys = 2;
inline constexpr int32_t kExists = 4, kValue = 8;  // Neither: JSON_QUERY.
inline constexpr int32_t kWraps = 16, kWrapsSeveral = 32, kOmitsQuotes = 64;
inline constexpr int32_t kErrorOnEmpty = 128, kErrorOnError = 256;
inline constexpr int32_t kOnlyObject = 512, kOnlyArray = 1024, kOnlyScalar = 2048;
}  // namespace json_flag

// The rows of JSON_TABLE. Arguments: the document, the variables, the flags, and for each path the
// index of its parent and the path. Columns: for each path its item (jsonb) and the item's number.
const TableFunction* JsonTableFunction();

// 22030 if an object in the valid text has a key twice. `depth_max` 1: only the outermost counts.
Status CheckUniqueKeys(std::string_view json, int depth_max = INT32_MAX);

}  // namespace helios::expr
