// The bytes of the map, and of the messages about it (docs/formats/placement.md).
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"

namespace helios::placement {

// A record is a struct with `Fields`.
template <typename Record>
std::string Encode(const Record& record);
// Fields that the bytes lack keep their defaults, and further ones are passed over: releases may
// differ by fields at the end. An error for all other bytes that Encode did not write.
template <typename Record>
Result<Record> Decode(std::string_view bytes);

namespace codec {

template <typename Value>
concept Number = std::is_unsigned_v<Value> || std::is_enum_v<Value>;

template <typename Value>
concept List = std::is_same_v<Value, std::vector<typename Value::value_type>>;

template <typename Value>
void Append(std::string* bytes, const Value& value) {
  if constexpr (Number<Value>) {
    AppendVarint(bytes, static_cast<uint64_t>(value));
  } else if constexpr (std::is_same_v<Value, std::string>) {
    AppendLengthPrefixed(bytes, value);
  } else if constexpr (List<Value>) {
    AppendVarint(bytes, value.size());
    for (const auto& element : value) Append(bytes, element);
  } else {
    AppendLengthPrefixed(bytes, Encode(value));
  }
}

// An empty record takes one byte, and a hundred times as much memory.
inline constexpr uint64_t kElementCountMax = 1 << 16;

inline Status TooLarge() {
  return Error(ErrorCode::kProtocolViolation).Message("a number about machines is too large");
}

template <typename Value>
Status Take(ByteReader* reader, Value* value) {
  if constexpr (Number<Value>) {
    HELIOS_TRY(const uint64_t number, reader->Varint());
    *value = static_cast<Value>(number);
    if (static_cast<uint64_t>(*value) != number) return TooLarge();
  } else if constexpr (std::is_same_v<Value, std::string>) {
    HELIOS_TRY(*value, reader->LengthPrefixed());
  } else if constexpr (List<Value>) {
    HELIOS_TRY(const uint64_t count, reader->Varint());
    if (count > kElementCountMax) return TooLarge();
    while (value->size() < count) HELIOS_TRY(Take(reader, &value->emplace_back()));
  } else {
    HELIOS_TRY(const std::string_view inner, reader->LengthPrefixed());
    HELIOS_TRY(*value, Decode<Value>(inner));
  }
  return Status::Ok();
}

}  // namespace codec

template <typename Record>
std::string Encode(const Record& record) {
  std::string bytes;
  std::apply([&bytes](const auto&... field) { (codec::Append(&bytes, field), ...); },
             Record::Fields(record));
  return bytes;
}

template <typename Record>
Result<Record> Decode(std::string_view bytes) {
  Record record;
  ByteReader reader(bytes);
  Status status;
  const auto take = [&](auto& field) {
    if (status.ok() && !reader.empty()) status = codec::Take(&reader, &field);
  };
  std::apply([&take](auto&... field) { (take(field), ...); }, Record::Fields(record));
  HELIOS_TRY(status);
  return record;
}

}  // namespace helios::placement
