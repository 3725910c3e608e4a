#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/gateway/page.h"

namespace helios::protocol::databricks {

// A type as Databricks' clients know it.
struct SparkType {
  enum class Shape : uint8_t { kScalar, kArray, kMap, kStruct };
  Shape shape = Shape::kScalar;
  gateway::WireType scalar = gateway::WireType::kText;  // kJson is VARIANT.
  int32_t precision = 0, scale = 0;
  std::string field_name;        // In the struct that holds it.
  std::vector<SparkType> parts;  // The element; key and value; or the fields.
};

// "decimal(10,2)", "map<string,array<int>>". What it does not know is a string.
SparkType ReadSparkType(std::string_view text);
// A time is a string. JSON that no declaration tells more about is a VARIANT.
SparkType SparkTypeOf(const gateway::Column& column);

// The names of the outermost type.
struct TypeNames {
  gateway::WireType wire;
  std::string_view sql;   // "BIGINT"
  std::string_view rest;  // "LONG"
  int32_t thrift_id;      // TTypeId
  int32_t jdbc_number;    // java.sql.Types
  Oid oid;
};
const TypeNames& NamesOf(const SparkType& type);
std::span<const TypeNames> ScalarTypeNames();
// "ARRAY<DECIMAL(10,2)>"
std::string FormatSparkType(const SparkType& type);

}  // namespace helios::protocol::databricks
