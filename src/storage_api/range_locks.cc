#include "storage_api/range_locks.h"

#include "common/base/codec.h"

namespace helios::hidb {

std::string EncodeRangeLock(const KeySearch& locked) {
  std::string key;
  AppendVarint(&key, locked.space);
  AppendLengthPrefixed(&key, locked.range.begin);
  AppendLengthPrefixed(&key, locked.range.end);
  return key;
}

std::optional<KeySearch> DecodeRangeLock(std::string_view key) {
  ByteReader from(key);
  const Result<uint64_t> space = from.Varint();
  const Result<std::string_view> begin = from.LengthPrefixed();
  const Result<std::string_view> end = from.LengthPrefixed();
  if (!space.ok() || !begin.ok() || !end.ok() || (!end->empty() && *end <= *begin))
    return std::nullopt;
  return KeySearch{static_cast<SpaceId>(*space), {std::string(*begin), std::string(*end)}};
}

}  // namespace helios::hidb
