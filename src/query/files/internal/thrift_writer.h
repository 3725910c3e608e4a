#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::files {

// Appends structs in Thrift's compact protocol, as Parquet's metadata are written. Fields of a
// struct come in the order of their ids.
//
// Thread safety: none.
class ThriftWriter {
 public:
  explicit ThriftWriter(std::string* out) : out_(out) {}

  void Byte(int16_t id, int8_t value) {
    Field(id, kByte);
    out_->push_back(static_cast<char>(value));
  }
  void Int32(int16_t id, int32_t value) {
    Field(id, kInt32);
    Number(value);
  }
  void Int64(int16_t id, int64_t value) {
    Field(id, kInt64);
    Number(value);
  }
  void Bool(int16_t id, bool value) { Field(id, value ? kTrue : kFalse); }
  void Binary(int16_t id, std::string_view value) {
    Field(id, kBinary);
    AppendLengthPrefixed(out_, value);
  }

  // Fields up to EndStruct are those of the inner struct.
  void BeginStruct(int16_t id) {
    Field(id, kStruct);
    BeginElement();
  }
  void EndStruct() {
    HELIOS_CHECK(!last_ids_.empty());
    out_->push_back(0);
    last_ids_.pop_back();
  }
  void EmptyStruct(int16_t id) {
    BeginStruct(id);
    EndStruct();
  }

  // So many elements follow, each as one of the calls below.
  void BeginStructs(int16_t id, size_t count) { BeginList(id, kStruct, count); }
  void BeginElement() { last_ids_.push_back(0); }  // A struct, until EndStruct.
  void Int32s(int16_t id, const std::vector<int32_t>& values) {
    BeginList(id, kInt32, values.size());
    for (const int32_t value : values) Number(value);
  }
  void Binaries(int16_t id, const std::vector<std::string>& values) {
    BeginList(id, kBinary, values.size());
    for (const std::string& value : values) AppendLengthPrefixed(out_, value);
  }

 private:
  enum Kind : uint8_t {
    kTrue = 1,
    kFalse = 2,
    kByte = 3,
    kInt32 = 5,
    kInt64 = 6,
    kBinary = 8,
    kList = 9,
    kStruct = 12,
  };

  void Number(int64_t value) {
    AppendVarint(out_, static_cast<uint64_t>(value) << 1 ^ static_cast<uint64_t>(value >> 63));
  }
  // The distance to the field before stands beside the kind.
  void Field(int16_t id, Kind kind) {
    int16_t& last = last_ids_.back();
    HELIOS_CHECK(id > last && id - last <= 15);
    out_->push_back(static_cast<char>((id - last) << 4 | kind));
    last = id;
  }
  void BeginList(int16_t id, Kind kind, size_t count) {
    constexpr size_t kLong = 15;
    Field(id, kList);
    out_->push_back(static_cast<char>(std::min(count, kLong) << 4 | kind));
    if (count >= kLong) AppendVarint(out_, count);
  }

  std::string* const out_;
  std::vector<int16_t> last_ids_ = {0};  // Of the struct and of those that it lies in.
};

}  // namespace helios::files
