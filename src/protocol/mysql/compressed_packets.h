#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/compression.h"
#include "common/base/status.h"
#include "common/sys/stream.h"

namespace helios::protocol::mysql {

// The outer packets of a compressed connection: each has a piece of the stream of ordinary packets,
// compressed if that makes it shorter.
//
// Thread safety: none.
class CompressedPackets {
 public:
  CompressedPackets(BlockCompression method, int level) : method_(method), level_(level) {}

  // As Stream::Read, of the bytes inside. After kTimeout and kWoken the call may be repeated:
  // nothing is lost. 08P01: what came is no such packet.
  Result<sys::ReadResult> Read(sys::Stream& stream, char* to, size_t byte_count_max,
                               int64_t deadline_us);
  // Whether Read has bytes without asking the stream.
  bool HasBytes() const { return plain_begin_ != plain_.size(); }
  Status Write(sys::Stream& stream, std::string_view plain, int64_t deadline_us);
  // As Channel's.
  void AnswerNextCommand() { sequence_ = 1; }

 private:
  // Reads until packed_ has `byte_count` bytes.
  Result<sys::ReadResult> Need(sys::Stream& stream, size_t byte_count, int64_t deadline_us);

  const BlockCompression method_;
  const int level_;
  // Outer packets are counted from the first one of a command. Like MySQL, this takes whatever
  // number the client has, and answers with the next ones.
  uint8_t sequence_ = 0;
  std::string packed_;  // An outer packet, as far as it has arrived.
  std::string plain_;   // What is in the last one, read up to plain_begin_.
  size_t plain_begin_ = 0;
};

}  // namespace helios::protocol::mysql
