#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/stream.h"
#include "protocol/mysql/compressed_packets.h"

namespace helios::protocol::mysql {

// Frames packets in both directions over a byte stream, and numbers them from 0 with each command.
// Payloads of 16 MB and more go in several parts, which are joined here. Memory for a payload grows
// as its bytes arrive, never by what its length claims.
//
// Thread safety: none.
class Channel {
 public:
  explicit Channel(std::unique_ptr<sys::Stream> stream) : stream_(std::move(stream)) {}

  sys::Stream& stream() { return *stream_; }
  const sys::Stream& stream() const { return *stream_; }
  // From now on through this stream. Requires: nothing is buffered.
  void ReplaceStream(std::unique_ptr<sys::Stream> stream) { stream_ = std::move(stream); }
  // From now on both sides compress. Requires: nothing is buffered.
  void StartCompression(BlockCompression method, int level) {
    compression_ = std::make_unique<CompressedPackets>(method, level);
  }
  // Whether a read may take more than the packet that it is for. During a login it may not: behind
  // a packet, TLS may begin.
  void set_reads_ahead(bool reads_ahead) { reads_ahead_ = reads_ahead; }
  // Longer payloads of the client are refused.
  void set_payload_bytes_max(size_t byte_count) { payload_bytes_max_ = byte_count; }

  enum class Outcome : uint8_t { kPacket, kEnd, kTimeout, kWoken };
  struct Incoming {
    Outcome outcome = Outcome::kEnd;
    std::string_view payload;  // Valid until the next read.
  };
  // The next command, whose packets are numbered from 0. 08006: the end came in the middle of a
  // packet; 08P01: a number that is not the next one; 54000: a payload that is too long. After
  // kTimeout and kWoken the call may be repeated: nothing is lost.
  Result<Incoming> ReadCommand(int64_t deadline_us);
  // The same within a login or a command: the number follows that of the last packet, either way.
  Result<Incoming> ReadPacket(int64_t deadline_us);

  // Whether ReadCommand would return without reading from the stream.
  bool HasPacket() const;
  // Whether a read would find at least part of a packet without waiting.
  bool HasInput() const { return HasBufferedInput() || stream_->HasBufferedBytes(); }
  // The same of bytes that have left the stream.
  bool HasBufferedInput() const {
    return begin_ != end_ || (compression_ != nullptr && compression_->HasBytes());
  }
  // After a timeout: whether a packet has begun to arrive.
  bool HasPartialInput() const { return HasBufferedInput() || is_large_; }

  // The next packet is the first one of a command.
  void BeginCommand() { sequence_ = is_large_ ? sequence_ : uint8_t{0}; }
  // What is sent next answers a command that the client has yet to send, and will read then.
  void AnswerNextCommand() {
    sequence_ = 1;
    if (compression_ != nullptr) compression_->AnswerNextCommand();
  }

  // --- what is to be sent: packets are built at the end of out(), and Flush sends them
  std::string& out() { return out_; }
  // Where a new packet's header lies. Its payload is then appended to out().
  size_t BeginPacket();
  // Numbers the packet that began there, and splits it if it has to go in parts.
  void EndPacket(size_t begin);
  // Forgets it.
  void DropPacket(size_t begin) { out_.resize(begin); }
  // A whole packet at once.
  void Append(std::string_view payload);
  Status Flush(int64_t deadline_us = sys::kNoDeadline);
  // Flushes when much is waiting.
  Status FlushIfLarge() { return out_.size() >= kFlushBytes ? Flush() : Status::Ok(); }
  // Gives buffers back while the connection idles. Requires: nothing is buffered.
  void ReleaseMemory();

  // Of packets, before compression and encryption.
  uint64_t received_bytes() const { return received_bytes_; }
  uint64_t sent_bytes() const { return sent_bytes_; }

 private:
  static constexpr size_t kHeaderBytes = 4;
  static constexpr size_t kReadBytes = 16 * 1024;
  static constexpr size_t kFlushBytes = 64 * 1024;
  // An output buffer that a large row has blown up is not kept.
  static constexpr size_t kKeptOutBytes = 256 * 1024;

  Result<sys::ReadResult> Read(char* to, size_t byte_count_max, int64_t deadline_us);
  // Makes `byte_count` bytes available from begin_ on. Requires: they fit in the buffer.
  Result<Outcome> Need(size_t byte_count, int64_t deadline_us);
  // The length in the header at begin_, if the packet may come now.
  Result<size_t> CheckHeader() const;
  // Takes the header from the buffer: its payload goes to large_.
  void BeginPart(size_t payload_bytes);
  Result<Incoming> ReadLarge(int64_t deadline_us);

  std::unique_ptr<sys::Stream> stream_;
  std::unique_ptr<CompressedPackets> compression_;  // Null: none.
  size_t payload_bytes_max_ = size_t{64} << 10;     // Until somebody has logged in.
  bool reads_ahead_ = true;
  uint8_t sequence_ = 0;  // Of the next packet, whoever sends it.
  std::unique_ptr<char[]> buffer_;
  size_t begin_ = 0;
  size_t end_ = 0;
  // A payload that does not fit the buffer, as far as it has arrived.
  bool is_large_ = false;
  std::string large_;
  size_t part_rest_ = 0;  // Bytes of the present part that are still to come.
  bool is_last_part_ = true;
  std::string out_;
  uint64_t received_bytes_ = 0;
  uint64_t sent_bytes_ = 0;
};

}  // namespace helios::protocol::mysql
