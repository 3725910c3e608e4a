// Writes Arrow's IPC stream: a schema, record batches, an end. Each is a message of its own, since
// some clients take them apart. The format is "Serialization and Interprocess Communication" of
// Arrow's specification, version 5, little-endian.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/gateway/page.h"

namespace helios::protocol::gateway {

struct ArrowField {
  enum class Shape : uint8_t {
    kValue,   // Of `type`. Times and timestamps are in microseconds.
    kList,    // Of the one child.
    kStruct,  // Of the children.
    kMap,     // A list of a struct of key and value, of which only the value is nullable.
  };
  std::string name;
  Shape shape = Shape::kValue;
  WireType type = WireType::kText;
  int32_t precision = 0, scale = 0;  // Of kDecimal.
  std::string zone = "Etc/UTC";      // In which readers show kTimestampTz.
  bool is_nullable = true;
  std::vector<std::pair<std::string, std::string>> metadata;
  std::vector<ArrowField> children;
};
ArrowField ArrowFieldOf(const Column& column);

// The values of a field. Those of a list are its offsets, and a struct has only its validity.
struct ArrowArray {
  size_t row_count = 0;
  const PageColumn* values = nullptr;  // Never null.
  std::vector<ArrowArray> children;
};
std::vector<ArrowArray> ArrowArraysOf(const Page& page);

void AppendArrowSchema(std::span<const ArrowField> fields, std::string* out);
// Requires: an array of `row_count` rows for each field, with as many children.
void AppendArrowBatch(std::span<const ArrowField> fields, std::span<const ArrowArray> arrays,
                      size_t row_count, std::string* out);
void AppendArrowEnd(std::string* out);

}  // namespace helios::protocol::gateway
