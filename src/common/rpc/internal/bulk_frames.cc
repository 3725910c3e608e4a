#include "common/rpc/internal/bulk_frames.h"

#include <bit>

#include "common/base/codec.h"

namespace helios::rpc::internal {
namespace {

constexpr size_t kProcessBytesMax = 64;

}  // namespace

std::string Encode(const Hello& hello) {
  std::string bytes(1, static_cast<char>(hello.providers));
  AppendLengthPrefixed(&bytes, hello.process);
  AppendLengthPrefixed(&bytes, hello.neighbourhood);
  return bytes;
}

Result<Hello> DecodeHello(std::string_view bytes) {
  ByteReader reader(bytes);
  Hello hello;
  HELIOS_TRY(hello.providers, reader.LittleEndian<uint8_t>());
  HELIOS_TRY(hello.process, reader.LengthPrefixed());
  HELIOS_TRY(hello.neighbourhood, reader.LengthPrefixed());
  if (hello.process.size() > kProcessBytesMax) {
    return Error(ErrorCode::kProtocolViolation).Message("the name of a process is too long");
  }
  return hello;
}

std::string Encode(const BulkChannelOffer& offer) {
  std::string bytes;
  AppendLengthPrefixed(&bytes, offer.key);
  return bytes + offer.address;
}

Result<BulkChannelOffer> DecodeBulkChannelOffer(std::string_view bytes) {
  ByteReader reader(bytes);
  BulkChannelOffer offer;
  HELIOS_TRY(offer.key, reader.LengthPrefixed());
  offer.address = reader.rest();
  return offer;
}

std::string Encode(const PartNotice& notice) {
  std::string bytes(1, static_cast<char>(notice.kind));
  AppendLittleEndian<uint32_t>(&bytes, notice.frame_bytes);
  return bytes + notice.check;
}

Result<PartNotice> DecodePartNotice(std::string_view bytes) {
  ByteReader reader(bytes);
  PartNotice notice;
  HELIOS_TRY(notice.kind, reader.LittleEndian<uint8_t>());
  HELIOS_TRY(notice.frame_bytes, reader.LittleEndian<uint32_t>());
  notice.check = reader.rest();
  if (notice.frame_bytes == 0 || notice.frame_bytes > kBodyBytesMax) {
    return Error(ErrorCode::kProtocolViolation).Message("a frame has an impossible length");
  }
  return notice;
}

std::optional<Provider> ChooseProvider(const Hello& own, const Hello& theirs) {
  unsigned common = own.providers & theirs.providers;
  // Within one process the provider shm uses the other end's mapping, which may go at any time.
  const bool are_neighbours = !own.neighbourhood.empty() &&
                              own.neighbourhood == theirs.neighbourhood &&
                              own.process != theirs.process;
  if (!are_neighbours) common &= ~static_cast<unsigned>(Provider::kShm);
  if (common == 0) return std::nullopt;
  return static_cast<Provider>(1U << std::countr_zero(common));
}

}  // namespace helios::rpc::internal
