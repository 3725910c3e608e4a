#include "common/rpc/internal/part_guard.h"

#include <algorithm>
#include <cstring>

#include "common/base/codec.h"
#include "common/base/crc32c.h"
#include "common/sys/sealing.h"

namespace helios::rpc::internal {
namespace {

std::string ChecksumOf(std::string_view part) {
  std::string bytes;
  AppendLittleEndian<uint32_t>(&bytes, Crc32c(part));
  return bytes;
}

}  // namespace

PartGuard::PartGuard(std::string_view key) {
  if (!key.empty()) key_.emplace(key);
}

sys::CipherKey PartGuard::NextKey() {
  std::string number;
  AppendLittleEndian<uint64_t>(&number, part_count_++);
  return key_->Derive("lane part", number);
}

std::string PartGuard::Pack(std::string_view part, char* to) {
  if (!key_.has_value()) {
    std::memcpy(to, part.data(), part.size());
    return ChecksumOf(part);
  }
  const sys::SealTag tag = sys::SealTo(NextKey(), part, {}, to);
  return {tag.begin(), tag.end()};
}

bool PartGuard::Unpack(char* part, size_t byte_count, std::string_view check) {
  if (!key_.has_value()) return check == ChecksumOf({part, byte_count});
  sys::SealTag tag;
  if (check.size() != tag.size()) return false;
  std::ranges::copy(check, tag.begin());
  return sys::UnsealTo(NextKey(), {part, byte_count}, {}, tag, part);
}

}  // namespace helios::rpc::internal
