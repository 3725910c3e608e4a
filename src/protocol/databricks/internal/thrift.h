// Thrift's binary protocol, strict: numbers are big-endian, and each field has its type and id.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"

namespace helios::protocol::databricks {

enum class ThriftType : uint8_t {
  kStop = 0,
  kBool = 2,
  kByte = 3,
  kDouble = 4,
  kInt16 = 6,
  kInt32 = 8,
  kInt64 = 10,
  kString = 11,
  kStruct = 12,
  kMap = 13,
  kSet = 14,
  kList = 15,
};

// A value that was read. What is absent reads as 0, empty or false. Lifetime: texts point into the
// message.
struct ThriftValue {
  ThriftType type = ThriftType::kStop;
  int16_t id = 0;      // Of a field.
  int64_t number = 0;  // The bits of a double.
  std::string_view text;
  std::vector<ThriftValue> items;  // Fields, elements, or keys and values in turn.

  bool is_present() const { return type != ThriftType::kStop; }
  const ThriftValue& operator[](int16_t field_id) const;
};

struct ThriftCall {
  std::string_view name;
  int32_t sequence = 0;
  ThriftValue arguments;
};
// 08P01 when it is no call, is cut short, or has too many or too deeply nested values.
Result<ThriftCall> ReadThriftCall(std::string_view bytes);

// Appends a message. Thread safety: none.
class ThriftWriter {
 public:
  enum class MessageKind : uint8_t { kReply = 2, kException = 3 };
  // Fields follow, and End.
  void BeginMessage(MessageKind kind, const ThriftCall& call);

  void Bool(int16_t id, bool value) { Number<int8_t>(id, ThriftType::kBool, value ? 1 : 0); }
  void Int32(int16_t id, int32_t value) { Number(id, ThriftType::kInt32, value); }
  void Int64(int16_t id, int64_t value) { Number(id, ThriftType::kInt64, value); }
  void String(int16_t id, std::string_view value) {
    Field(id, ThriftType::kString);
    StringElement(value);
  }
  // Its fields follow, and End.
  void Struct(int16_t id) { Field(id, ThriftType::kStruct); }
  void End() { bytes_.push_back(0); }
  // So many elements follow. One that is a struct is its fields and End.
  void List(int16_t id, ThriftType element, size_t count);
  void Map(int16_t id, ThriftType key, ThriftType value, size_t count);
  template <typename T>
  void NumberElement(T value) {
    AppendBigEndian(&bytes_, value);
  }
  void StringElement(std::string_view value) {
    NumberElement(static_cast<int32_t>(value.size()));
    bytes_.append(value);
  }

  size_t size() const { return bytes_.size(); }
  void Truncate(size_t size) { bytes_.resize(size); }
  std::string Take() && { return std::move(bytes_); }

 private:
  void Field(int16_t id, ThriftType type) {
    bytes_.push_back(static_cast<char>(type));
    NumberElement(id);
  }
  template <typename T>
  void Number(int16_t id, ThriftType type, T value) {
    Field(id, type);
    NumberElement(value);
  }

  std::string bytes_;
};

}  // namespace helios::protocol::databricks
