#include "cluster/raft/internal/parts.h"

#include "common/base/codec.h"
#include "common/base/crc32c.h"

namespace helios::raft {
namespace {

// Stands where a whole record has its version, which is 1: releases that know no parts refuse them.
constexpr char kPartVersion = 2;
constexpr size_t kChecksumBytes = 4;

// Fields of eraftpb.Entry.
constexpr uint64_t kDataField = 4;
constexpr uint64_t kNumberType = 0;
constexpr uint64_t kBytesType = 2;

Status Damaged() {
  return Error(ErrorCode::kDataCorrupted)
      .Message("a part of a record in the shared log is damaged");
}

}  // namespace

std::string EncodePart(const Part& part) {
  std::string data(1, kPartVersion);
  data.reserve(part.bytes.size() + 14);
  AppendLittleEndian<uint64_t>(&data, part.previous);
  data.push_back(part.is_last ? 1 : 0);
  data.append(part.bytes);
  AppendLittleEndian<uint32_t>(&data, Crc32c(data));
  return data;
}

bool IsPart(std::string_view data) { return data.starts_with(kPartVersion); }

Result<Part> DecodePart(std::string_view data) {
  if (!IsPart(data) || data.size() < kChecksumBytes) return Damaged();
  const std::string_view body = data.substr(0, data.size() - kChecksumBytes);
  if (LoadLittleEndian<uint32_t>(data.data() + body.size()) != Crc32c(body)) return Damaged();
  ByteReader reader(body.substr(1));
  Part part;
  HELIOS_TRY(part.previous, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(const uint8_t is_last, reader.LittleEndian<uint8_t>());
  part.is_last = is_last != 0;
  part.bytes = reader.rest();
  return part;
}

Result<std::string_view> DataOfEntry(std::string_view entry) {
  ByteReader reader(entry);
  while (!reader.empty()) {
    HELIOS_TRY(const uint64_t tag, reader.Varint());
    const uint64_t type = tag & 7;
    if (type == kNumberType) {
      HELIOS_TRY([[maybe_unused]] const uint64_t number, reader.Varint());
    } else if (type == kBytesType) {
      HELIOS_TRY(const std::string_view bytes, reader.LengthPrefixed());
      if (tag >> 3 == kDataField) return bytes;
    } else {
      return Damaged();
    }
  }
  return std::string_view();
}

}  // namespace helios::raft
