// A message is 0xFFFFFFFF, the length of its metadata, the metadata as a FlatBuffer, and a body of
// buffers. All are padded to 8 bytes. Slots and type numbers are those of Arrow's Schema.fbs and
// Message.fbs.

#include "protocol/gateway/arrow_stream.h"

#include <flatbuffers/flatbuffers.h>

#include <deque>

#include "common/base/codec.h"

namespace helios::protocol::gateway {
namespace {

using flatbuffers::FlatBufferBuilder;
using TableOffset = flatbuffers::Offset<void>;

enum class TypeNumber : uint8_t {
  kInt = 2,
  kFloatingPoint = 3,
  kBinary = 4,
  kUtf8 = 5,
  kBool = 6,
  kDecimal = 7,
  kDate = 8,
  kTime = 9,
  kTimestamp = 10,
  kList = 12,
  kStruct = 13,
  kMap = 17,
};
enum class Header : uint8_t { kSchema = 1, kRecordBatch = 3 };
constexpr int16_t kVersion5 = 4;
constexpr int16_t kSinglePrecision = 1, kDoublePrecision = 2;
constexpr int16_t kDays = 0, kMicroseconds = 2;

flatbuffers::voffset_t Slot(flatbuffers::voffset_t index) {
  return flatbuffers::FieldIndexToOffset(index);
}

size_t Padded(size_t byte_count) { return (byte_count + 7) / 8 * 8; }

void AppendPadded(std::string_view bytes, std::string* out) {
  out->append(bytes).append(Padded(bytes.size()) - bytes.size(), '\0');
}

// Fills the table of the type, which has been started.
TypeNumber AddValueType(FlatBufferBuilder& builder, const ArrowField& field,
                        flatbuffers::Offset<flatbuffers::String> zone) {
  switch (field.type) {
    case WireType::kBool:
      return TypeNumber::kBool;
    case WireType::kInt16:
    case WireType::kInt32:
    case WireType::kInt64:
      builder.AddElement(Slot(0), static_cast<int32_t>(WidthOf(field.type) * 8));
      builder.AddElement<uint8_t>(Slot(1), 1);  // Signed.
      return TypeNumber::kInt;
    case WireType::kFloat32:
    case WireType::kFloat64:
      builder.AddElement(Slot(0),
                         field.type == WireType::kFloat32 ? kSinglePrecision : kDoublePrecision);
      return TypeNumber::kFloatingPoint;
    case WireType::kDecimal:
      builder.AddElement(Slot(0), field.precision);
      builder.AddElement(Slot(1), field.scale);
      return TypeNumber::kDecimal;
    case WireType::kDate:
      builder.AddElement(Slot(0), kDays);
      return TypeNumber::kDate;
    case WireType::kTime:
      builder.AddElement(Slot(0), kMicroseconds);
      builder.AddElement<int32_t>(Slot(1), 64);
      return TypeNumber::kTime;
    case WireType::kTimestamp:
    case WireType::kTimestampTz:
      builder.AddElement(Slot(0), kMicroseconds);
      builder.AddOffset(Slot(1), zone);
      return TypeNumber::kTimestamp;
    case WireType::kBinary:
      return TypeNumber::kBinary;
    case WireType::kText:
    case WireType::kJson:
      break;
  }
  return TypeNumber::kUtf8;
}

TableOffset AddPair(FlatBufferBuilder& builder, const std::string& key, const std::string& value) {
  const auto key_text = builder.CreateString(key);
  const auto value_text = builder.CreateString(value);
  const auto start = builder.StartTable();
  builder.AddOffset(Slot(0), key_text);
  builder.AddOffset(Slot(1), value_text);
  return builder.EndTable(start);
}

TableOffset AddField(FlatBufferBuilder& builder, const ArrowField& field) {
  std::vector<TableOffset> children;
  children.reserve(field.children.size());
  for (const ArrowField& child : field.children) children.push_back(AddField(builder, child));
  std::vector<TableOffset> pairs;
  pairs.reserve(field.metadata.size());
  for (const auto& [key, value] : field.metadata) pairs.push_back(AddPair(builder, key, value));
  const auto child_list = builder.CreateVector(children);
  const auto metadata = builder.CreateVector(pairs);
  const auto name = builder.CreateString(field.name);
  flatbuffers::Offset<flatbuffers::String> zone;
  if (field.type == WireType::kTimestampTz) zone = builder.CreateString(field.zone);

  const auto type_start = builder.StartTable();
  TypeNumber number = TypeNumber::kStruct;
  if (field.shape == ArrowField::Shape::kList) number = TypeNumber::kList;
  if (field.shape == ArrowField::Shape::kMap) number = TypeNumber::kMap;
  if (field.shape == ArrowField::Shape::kValue) number = AddValueType(builder, field, zone);
  const TableOffset type = builder.EndTable(type_start);

  const auto start = builder.StartTable();
  builder.AddOffset(Slot(0), name);
  builder.AddElement<uint8_t>(Slot(1), field.is_nullable ? 1 : 0);
  builder.AddElement(Slot(2), static_cast<uint8_t>(number));
  builder.AddOffset(Slot(3), type);
  builder.AddOffset(Slot(5), child_list);
  if (!pairs.empty()) builder.AddOffset(Slot(6), metadata);
  return builder.EndTable(start);
}

void AppendMetadata(FlatBufferBuilder& builder, Header kind, TableOffset header, size_t body_bytes,
                    std::string* out) {
  const auto start = builder.StartTable();
  builder.AddElement(Slot(0), kVersion5);
  builder.AddElement(Slot(1), static_cast<uint8_t>(kind));
  builder.AddOffset(Slot(2), header);
  builder.AddElement(Slot(3), static_cast<int64_t>(body_bytes));
  builder.Finish(TableOffset(builder.EndTable(start)));
  out->reserve(out->size() + builder.GetSize() + body_bytes + 64);
  AppendLittleEndian<int32_t>(out, -1);
  AppendLittleEndian(out, static_cast<int32_t>(Padded(builder.GetSize())));
  AppendPadded({reinterpret_cast<const char*>(builder.GetBufferPointer()), builder.GetSize()}, out);
}

// The nodes and buffers of a record batch, parents before their children.
struct BatchBody {
  struct Pair {
    int64_t first, second;
  };
  std::vector<Pair> nodes;   // Rows and NULLs.
  std::vector<Pair> places;  // Offset and length of each buffer.
  std::vector<std::string_view> buffers;
  std::deque<std::string> packed_bools;
  size_t byte_count = 0;

  void AddBuffer(std::string_view bytes) {
    places.push_back({static_cast<int64_t>(byte_count), static_cast<int64_t>(bytes.size())});
    buffers.push_back(bytes);
    byte_count += Padded(bytes.size());
  }

  void Add(const ArrowField& field, const ArrowArray& array) {
    const PageColumn& values = *array.values;
    const bool is_value = field.shape == ArrowField::Shape::kValue;
    nodes.push_back(
        {static_cast<int64_t>(array.row_count), static_cast<int64_t>(values.null_count)});
    AddBuffer(values.validity);
    if (is_value ? WidthOf(field.type) == 0 : field.shape != ArrowField::Shape::kStruct) {
      AddBuffer({reinterpret_cast<const char*>(values.offsets.data()),
                 values.offsets.size() * sizeof(int32_t)});
    }
    if (is_value && field.type == WireType::kBool) {
      std::string& bits = packed_bools.emplace_back((array.row_count + 7) / 8, '\0');
      for (size_t row = 0; row < array.row_count; ++row) {
        bits[row / 8] = static_cast<char>(bits[row / 8] | values.values[row] << (row % 8));
      }
      AddBuffer(bits);
    } else if (is_value) {
      AddBuffer(values.values);
    }
    for (size_t index = 0; index < field.children.size(); ++index) {
      Add(field.children[index], array.children[index]);
    }
  }
};

}  // namespace

ArrowField ArrowFieldOf(const Column& column) {
  return {.name = column.field.name,
          .type = column.type,
          .precision = column.precision,
          .scale = column.scale};
}

std::vector<ArrowArray> ArrowArraysOf(const Page& page) {
  std::vector<ArrowArray> arrays;
  arrays.reserve(page.columns.size());
  for (const PageColumn& column : page.columns) arrays.push_back({page.row_count, &column});
  return arrays;
}

void AppendArrowSchema(std::span<const ArrowField> fields, std::string* out) {
  FlatBufferBuilder builder;
  std::vector<TableOffset> tables;
  for (const ArrowField& field : fields) tables.push_back(AddField(builder, field));
  const auto list = builder.CreateVector(tables);
  const auto start = builder.StartTable();
  builder.AddOffset(Slot(1), list);
  AppendMetadata(builder, Header::kSchema, builder.EndTable(start), 0, out);
}

void AppendArrowBatch(std::span<const ArrowField> fields, std::span<const ArrowArray> arrays,
                      size_t row_count, std::string* out) {
  BatchBody body;
  for (size_t index = 0; index < fields.size(); ++index) body.Add(fields[index], arrays[index]);
  FlatBufferBuilder builder;
  const auto nodes = builder.CreateVectorOfStructs(body.nodes);
  const auto places = builder.CreateVectorOfStructs(body.places);
  const auto start = builder.StartTable();
  builder.AddElement(Slot(0), static_cast<int64_t>(row_count));
  builder.AddOffset(Slot(1), nodes);
  builder.AddOffset(Slot(2), places);
  AppendMetadata(builder, Header::kRecordBatch, builder.EndTable(start), body.byte_count, out);
  for (const std::string_view buffer : body.buffers) AppendPadded(buffer, out);
}

void AppendArrowEnd(std::string* out) {
  AppendLittleEndian<int32_t>(out, -1);
  AppendLittleEndian<int32_t>(out, 0);
}

}  // namespace helios::protocol::gateway
