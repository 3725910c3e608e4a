#include "protocol/mysql/compressed_packets.h"

#include <algorithm>

#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

// Length, number, length before compression; 0 there: it is not compressed.
constexpr size_t kHeaderBytes = 7;
constexpr size_t kBodyBytesMax = 0xffffff;
// What is shorter goes as it is, as MySQL has it.
constexpr size_t kCompressedBytesMin = 50;
constexpr size_t kReadBytes = 16 * 1024;

size_t LoadLength(const char* from) {
  return LoadLittleEndian<uint16_t>(from) | static_cast<size_t>(static_cast<uint8_t>(from[2]))
                                                << 16;
}

void AppendLength(size_t length, std::string* out) {
  AppendLittleEndian(out, static_cast<uint16_t>(length));
  out->push_back(static_cast<char>(length >> 16));
}

}  // namespace

Result<sys::ReadResult> CompressedPackets::Need(sys::Stream& stream, size_t byte_count,
                                                int64_t deadline_us) {
  while (packed_.size() < byte_count) {
    const size_t have = packed_.size();
    // Never past this packet, and no faster than bytes come: a length alone takes no memory.
    packed_.resize(have + std::min(byte_count - have, std::max(have, kReadBytes)));
    auto read = stream.Read(packed_.data() + have, packed_.size() - have, deadline_us);
    packed_.resize(have + (read.ok() ? read->byte_count : 0));
    if (!read.ok()) return read;
    if (read->outcome == sys::ReadOutcome::kEnd && have != 0) return PayloadReader::Malformed();
    if (read->outcome != sys::ReadOutcome::kBytes) return read;
  }
  return sys::ReadResult{sys::ReadOutcome::kBytes, byte_count};
}

Result<sys::ReadResult> CompressedPackets::Read(sys::Stream& stream, char* to,
                                                size_t byte_count_max, int64_t deadline_us) {
  while (!HasBytes()) {
    HELIOS_TRY(sys::ReadResult read, Need(stream, kHeaderBytes, deadline_us));
    if (read.outcome != sys::ReadOutcome::kBytes) return read;
    const size_t body_bytes = LoadLength(packed_.data());
    const size_t plain_bytes = LoadLength(packed_.data() + 4);
    HELIOS_TRY(read, Need(stream, kHeaderBytes + body_bytes, deadline_us));
    if (read.outcome != sys::ReadOutcome::kBytes) return read;
    sequence_ = static_cast<uint8_t>(packed_[3] + 1);
    const std::string_view body = std::string_view(packed_).substr(kHeaderBytes);
    plain_begin_ = 0;
    if (plain_bytes == 0) {
      plain_ = body;
    } else {
      auto plain = DecompressBlock(method_, body, plain_bytes);
      if (!plain.ok()) return PayloadReader::Malformed();
      plain_ = std::move(plain).value();
    }
    packed_.clear();
  }
  const size_t byte_count = std::min(byte_count_max, plain_.size() - plain_begin_);
  plain_.copy(to, byte_count, plain_begin_);
  plain_begin_ += byte_count;
  if (!HasBytes()) {
    // A large one is not kept while the connection idles.
    plain_ = std::string();
    plain_begin_ = 0;
  }
  return sys::ReadResult{sys::ReadOutcome::kBytes, byte_count};
}

Status CompressedPackets::Write(sys::Stream& stream, std::string_view plain, int64_t deadline_us) {
  std::string out;
  while (!plain.empty()) {
    const std::string_view piece = plain.substr(0, kBodyBytesMax);
    plain.remove_prefix(piece.size());
    std::string packed;
    if (piece.size() >= kCompressedBytesMin) packed = CompressBlock(method_, level_, piece);
    const bool is_shorter = !packed.empty() && packed.size() < piece.size();
    const std::string_view body = is_shorter ? packed : piece;
    out.clear();
    AppendLength(body.size(), &out);
    out.push_back(static_cast<char>(sequence_++));
    AppendLength(is_shorter ? piece.size() : 0, &out);
    out.append(body);
    HELIOS_TRY(stream.Write(out, deadline_us));
  }
  return Status::Ok();
}

}  // namespace helios::protocol::mysql
