#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/types/type_lookup.h"
#include "query/files/internal/thrift_writer.h"
#include "query/files/table.h"

namespace helios::files {

// How the values of a column lie in a Parquet file. Arrays are lists of such values.
struct ParquetType {
  enum class Physical : uint8_t {  // With the format's numbers.
    kBool = 0,
    kInt32 = 1,
    kInt64 = 2,
    kFloat = 4,
    kDouble = 5,
    kBytes = 6,
    kFixedBytes = 7,  // 16 of them.
  };
  enum class Meaning : uint8_t {
    kPlain,
    kText,
    kJson,
    kUuid,
    kInt16,
    kDate,
    kTime,
    kTimestamp,
    kTimestamptz,
    kDecimal,
  };
  static constexpr int32_t kPrecisionMax = 38;

  Physical physical = Physical::kBytes;
  Meaning meaning = Meaning::kPlain;
  SqlType value_type;  // Domains are resolved; of an array, that of its elements.
  PhysicalType value_physical = PhysicalType::kVarlen;
  bool is_list = false;
  bool is_formatted = false;  // Parquet has no such type: the values are written as SQL's text.
  int32_t precision = 0;      // Of decimals.
  int32_t scale = 0;
  bool has_open_scale = false;  // The first row group decides about the scale.
};

// 0A000 for decimals of more than 38 digits.
Result<ParquetType> ParquetTypeOf(const Column& column, const TypeLookup* lookup);

// The column's elements of the schema, and the names that lead to its values.
size_t SchemaElementCount(const ParquetType& type);
void AppendSchema(const std::string& name, const ParquetType& type, ThriftWriter* out);
std::vector<std::string> PathOf(const std::string& name, const ParquetType& type);

}  // namespace helios::files
