// Integer types of MySQL that take less than smallint, integer or bigint do, and types without
// negative numbers. Each is the next larger type with the range as its modifier: to PostgreSQL's
// clients it is just that type, whose columns refuse what lies outside.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios {

struct IntegerRange {
  std::string_view name;  // Of a type in the schema `mysql`.
  SqlType type;
  int64_t first, last;
  std::string_view shown;  // As MySQL writes it.
};

// In order of their modifiers, which are at rest in catalogs. Lives for ever.
std::span<const IntegerRange> IntegerRanges();
// By name; null: there is none.
const IntegerRange* FindIntegerRange(std::string_view name);
// Null: the type has its whole range.
const IntegerRange* RangeOf(SqlType type);
// 22003
Status CheckIntegerRange(SqlType type, int64_t value);

}  // namespace helios
