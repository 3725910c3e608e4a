// Messages in packets. A packet has a header of 8 bytes: type, status, length (big-endian, with the
// header), the session's number, the packet's number, and a zero.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/stream.h"

namespace helios::protocol::tds {

enum class PacketType : uint8_t {
  kBatch = 1,
  kCall = 3,
  kReply = 4,
  kAttention = 6,
  kBulkLoad = 7,
  kTransaction = 0x0e,
  kLogin = 0x10,
  kPrelogin = 0x12,
};

inline constexpr size_t kHeaderBytes = 8;
inline constexpr size_t kPacketBytesMin = 512, kPacketBytesUsual = 4096, kPacketBytesMax = 32767;

// Bits of a packet's status.
inline constexpr uint8_t kEndOfMessage = 0x01, kIgnoreMessage = 0x02, kResetConnection = 0x08,
                         kResetButTransaction = 0x10;

// Appends a whole message in packets of `packet_bytes`.
void AppendPackets(PacketType type, std::string_view message, size_t packet_bytes,
                   std::string* out);

// One client's packets, both ways. Memory grows with the bytes that arrive.
//
// Thread safety: none.
class Channel {
 public:
  struct Incoming {
    sys::ReadOutcome outcome = sys::ReadOutcome::kBytes;  // kBytes: there is a message.
    PacketType type = PacketType::kBatch;
    uint8_t status = 0;     // The bits of all its packets.
    std::string_view body;  // Valid until the next read.
  };

  explicit Channel(std::unique_ptr<sys::Stream> stream) : stream_(std::move(stream)) {}

  sys::Stream& stream() const { return *stream_; }
  // Requires: nothing was read ahead.
  void ReplaceStream(std::unique_ptr<sys::Stream> stream) { stream_ = std::move(stream); }
  // Until then it reads no byte beyond a packet, since those may belong to another stream, and
  // takes only short messages.
  void BeginSession(size_t packet_bytes);
  void set_session_number(uint16_t number) { session_number_ = number; }

  // A read that has timed out or was woken goes on with the next call. A bulk load comes packet by
  // packet, until one has kEndOfMessage. An attention drops a message that has come in part.
  // 08P01 and 54000: the next packet cannot be found any more.
  Result<Incoming> Read(int64_t deadline_us);
  // Whether bytes have left the socket that Read has not given yet.
  bool HasInput() const { return input_begin_ != input_end_ || stream_->HasBufferedBytes(); }
  // For a client that has fallen silent.
  void ReleaseMemory();

  // The part of the answer that is not sent yet.
  std::string& out() { return out_; }
  // Sends whole packets, once there are enough. 08006, as EndMessage.
  Status FlushIfLarge();
  Status EndMessage(int64_t deadline_us = sys::kNoDeadline, PacketType type = PacketType::kReply);

  // Since the last call.
  uint64_t TakeReceivedBytes() { return std::exchange(received_bytes_, 0); }
  uint64_t TakeSentBytes() { return std::exchange(sent_bytes_, 0); }

 private:
  // Until so many bytes are unread in `input_`.
  Result<sys::ReadOutcome> Fill(size_t byte_count, int64_t deadline_us);
  Status Send(PacketType type, bool is_end, int64_t deadline_us);

  std::unique_ptr<sys::Stream> stream_;
  bool has_session_ = false;
  size_t packet_bytes_ = kPacketBytesUsual;
  uint16_t session_number_ = 0;

  std::string input_;
  size_t input_begin_ = 0, input_end_ = 0;
  std::string message_;  // Of several packets.
  bool is_in_message_ = false;
  PacketType message_type_ = PacketType::kBatch;
  uint8_t message_status_ = 0;

  std::string out_;
  std::string packets_;
  uint8_t packet_number_ = 0;
  uint64_t received_bytes_ = 0, sent_bytes_ = 0;
};

// Carries the handshake of TLS in packets of the type kPrelogin. What is written goes out with the
// next Read, or with Channel::EndMessage.
//
// Thread safety: none. Lifetime: the channel outlives it.
class HandshakeCarrier final : public sys::Stream {
 public:
  explicit HandshakeCarrier(Channel& channel) : channel_(channel) {}

  Result<sys::ReadResult> Read(char* to, size_t byte_count_max, int64_t deadline_us) override;
  Status Write(std::string_view bytes, int64_t deadline_us) override;
  Result<size_t> WriteSome(std::string_view bytes) override;
  bool HasBufferedBytes() const override { return !unread_.empty(); }
  void CloseWrite() override {}
  int fd() const override { return channel_.stream().fd(); }

 private:
  Channel& channel_;
  std::string_view unread_;
};

}  // namespace helios::protocol::tds
