// Types of MySQL that bound the bytes of a text or of a byte string, and its BIGINT UNSIGNED. Like
// those of integer_range.h, each is a type of PostgreSQL with a modifier that only HeliosDB knows.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios {

// numeric(20,0) with a mark in a bit that neither precision nor scale uses. At rest in catalogs.
inline constexpr SqlType kUnsigned64 = {type_oid::kNumeric, (20 << 16 | 0x8000) + 4};

struct ByteBound {
  std::string_view name;  // As MySQL calls the type: "tinytext", "varbinary".
  int32_t bytes_max = 0;
  bool has_length = false;  // The bound is written behind the name.
  bool is_padded = false;   // Shorter values get zeros behind them.
};

// Nothing: the type has no such bound.
std::optional<ByteBound> ByteBoundOf(SqlType type);
// A type of the schema `mysql`. `length`: what stands behind its name, or -1. Nothing: there is
// none.
std::optional<SqlType> FindSizedType(std::string_view name, int64_t length, int64_t scale = 0);

// Of FLOAT(M,D) and DOUBLE(M,D), whose values are rounded.
struct FloatDigits {
  int32_t precision = 0;
  int32_t scale = 0;
};
std::optional<FloatDigits> FloatDigitsOf(SqlType type);

// The modifier as PostgreSQL's clients can read it.
int32_t PostgreSqlTypmod(SqlType type);

}  // namespace helios
