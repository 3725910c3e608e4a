// The types of T-SQL, and those of the engine that hold their values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/types/type.h"

namespace helios::sql::dialect::tsql {

// Behind each, the type of the engine.
enum class TypeKind : uint8_t {
  kBit,               // bool
  kTinyInt,           // int2
  kSmallInt,          // int2
  kInt,               // int4
  kBigInt,            // int8
  kDecimal,           // numeric
  kSmallMoney,        // numeric(10,4)
  kMoney,             // numeric(19,4)
  kReal,              // float4
  kFloat,             // float8
  kDate,              // date
  kTime,              // time
  kSmallDateTime,     // timestamp(0)
  kDateTime,          // timestamp(3)
  kDateTime2,         // timestamp
  kDateTimeOffset,    // timestamptz
  kChar,              // bpchar
  kVarChar,           // varchar, text
  kNChar,             // bpchar
  kNVarChar,          // varchar, text; also each type that T-SQL lacks, as its text
  kBinary,            // bytea
  kVarBinary,         // bytea
  kUniqueIdentifier,  // uuid
};

struct DataType {
  static constexpr int kMax = -1;

  TypeKind kind = TypeKind::kNVarChar;
  int length = kMax;  // Of texts in characters, of binaries in bytes.
  int precision = 0;  // Of decimals; 0: each value has digits of its own.
  int scale = 0;      // Of decimals, and of the seconds of times.

  bool is_text() const { return kind >= TypeKind::kChar && kind <= TypeKind::kNVarChar; }
  bool is_national() const { return kind == TypeKind::kNChar || kind == TypeKind::kNVarChar; }
  friend bool operator==(const DataType&, const DataType&) = default;
};

SqlType StoredType(const DataType& type);
// Ends the declared type of a binary(n) column whose values all have n bytes. A column without it
// is of format 4, and has its values as they were given.
inline constexpr char kPaddedMark[] = " padded";

// What T-SQL calls a type of the engine. `declared`: catalog::Column::declared_type, or empty.
DataType DataTypeOf(SqlType stored, std::string_view declared = {});
// In lower case, without parentheses: "nvarchar". Lives for ever.
std::string_view NameOf(TypeKind kind);
// As a declaration has it: "nvarchar(20)".
std::string TextOf(const DataType& type);
// Also of synonyms, such as "integer". `name` in lower case.
std::optional<TypeKind> FindTypeKind(std::string_view name);

}  // namespace helios::sql::dialect::tsql
