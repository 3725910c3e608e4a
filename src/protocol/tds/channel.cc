#include "protocol/tds/channel.h"

#include <algorithm>
#include <cstring>

#include "common/base/codec.h"
#include "protocol/tds/fields.h"

namespace helios::protocol::tds {
namespace {

constexpr size_t kLoginBytesMax = size_t{128} << 10;
constexpr size_t kReadAheadBytes = size_t{16} << 10;
constexpr size_t kFlushBytes = size_t{64} << 10;
constexpr size_t kKeptBytesMax = size_t{1} << 20;
// The first byte of the layer that multiplexes sessions (MARS).
constexpr uint8_t kMultiplexedType = 0x53;

struct PacketHeader {
  PacketType type;
  uint8_t status = 0;
  uint16_t session_number = 0;
  uint8_t number = 0;
};

void AppendPacket(const PacketHeader& header, std::string_view body, std::string* out) {
  out->push_back(static_cast<char>(header.type));
  out->push_back(static_cast<char>(header.status));
  AppendBigEndian(out, static_cast<uint16_t>(kHeaderBytes + body.size()));
  AppendBigEndian(out, header.session_number);
  out->push_back(static_cast<char>(header.number));
  out->push_back('\0');
  out->append(body);
}

Status CheckPacketType(uint8_t type) {
  switch (static_cast<PacketType>(type)) {
    case PacketType::kBatch:
    case PacketType::kCall:
    case PacketType::kAttention:
    case PacketType::kBulkLoad:
    case PacketType::kTransaction:
    case PacketType::kLogin:
    case PacketType::kPrelogin:
      return Status::Ok();
    case PacketType::kReply:
      break;
  }
  if (type != kMultiplexedType) return Malformed(fmt::format("a packet has the type {}", type));
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("multiple active result sets (MARS) are not supported");
}

void Release(std::string* buffer) { std::string().swap(*buffer); }

}  // namespace

void AppendPackets(PacketType type, std::string_view message, size_t packet_bytes,
                   std::string* out) {
  PacketHeader header{.type = type};
  do {
    const std::string_view body = message.substr(0, packet_bytes - kHeaderBytes);
    message.remove_prefix(body.size());
    header.status = message.empty() ? kEndOfMessage : 0;
    ++header.number;
    AppendPacket(header, body, out);
  } while (!message.empty());
}

void Channel::BeginSession(size_t packet_bytes) {
  has_session_ = true;
  packet_bytes_ = packet_bytes;
}

Result<sys::ReadOutcome> Channel::Fill(size_t byte_count, int64_t deadline_us) {
  while (input_end_ - input_begin_ < byte_count) {
    input_end_ -= input_begin_;
    std::memmove(input_.data(), input_.data() + input_begin_, input_end_);
    input_begin_ = 0;
    const size_t wanted = byte_count + (has_session_ ? kReadAheadBytes : 0);
    if (input_.size() < wanted) input_.resize(wanted);
    HELIOS_TRY(const sys::ReadResult read,
               stream_->Read(input_.data() + input_end_, wanted - input_end_, deadline_us));
    if (read.outcome != sys::ReadOutcome::kBytes) return read.outcome;
    input_end_ += read.byte_count;
    received_bytes_ += read.byte_count;
  }
  return sys::ReadOutcome::kBytes;
}

Result<Channel::Incoming> Channel::Read(int64_t deadline_us) {
  if (!is_in_message_ && message_.capacity() > kKeptBytesMax) Release(&message_);
  while (true) {
    HELIOS_TRY(sys::ReadOutcome outcome, Fill(kHeaderBytes, deadline_us));
    if (outcome != sys::ReadOutcome::kBytes) return Incoming{outcome};
    const char* const header = input_.data() + input_begin_;
    HELIOS_TRY(CheckPacketType(static_cast<uint8_t>(header[0])));
    const auto type = static_cast<PacketType>(header[0]);
    const auto status = static_cast<uint8_t>(header[1]);
    const size_t byte_count = LoadBigEndian<uint16_t>(header + 2);
    if (byte_count < kHeaderBytes) return Malformed("a packet is shorter than its header");
    HELIOS_TRY(outcome, Fill(byte_count, deadline_us));
    if (outcome != sys::ReadOutcome::kBytes) return Incoming{outcome};
    const std::string_view body(input_.data() + input_begin_ + kHeaderBytes,
                                byte_count - kHeaderBytes);
    input_begin_ += byte_count;

    if (type == PacketType::kAttention) is_in_message_ = false;
    const bool is_last = (status & kEndOfMessage) != 0;
    if (!is_in_message_) {
      if (is_last || type == PacketType::kBulkLoad) return Incoming{outcome, type, status, body};
      is_in_message_ = true;
      message_.clear();
      message_type_ = type;
      message_status_ = 0;
    }
    if (type != message_type_) return Malformed("its packets have different types");
    const size_t bytes_max = has_session_ ? kRequestBytesMax : kLoginBytesMax;
    if (message_.size() + body.size() > bytes_max) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("a message is longer than {} bytes", bytes_max);
    }
    message_.append(body);
    message_status_ |= status;
    is_in_message_ = !is_last;
    if (is_last) return Incoming{outcome, type, message_status_, message_};
    // A client that sends empty packets without a pause would never meet its deadline.
    if (body.empty()) return Malformed("a packet is empty");
  }
}

void Channel::ReleaseMemory() {
  if (!is_in_message_) Release(&message_);
  if (input_begin_ == input_end_) {
    Release(&input_);
    input_begin_ = input_end_ = 0;
  }
  Release(&out_);
  Release(&packets_);
}

Status Channel::Send(PacketType type, bool is_end, int64_t deadline_us) {
  const size_t body_bytes = packet_bytes_ - kHeaderBytes;
  std::string_view rest = out_;
  packets_.clear();
  // The last packet is never empty, and all others are full.
  while (rest.size() > body_bytes) {
    AppendPacket({type, 0, session_number_, ++packet_number_}, rest.substr(0, body_bytes),
                 &packets_);
    rest.remove_prefix(body_bytes);
    if (packets_.size() >= kKeptBytesMax) {
      sent_bytes_ += packets_.size();
      HELIOS_TRY(stream_->Write(packets_, deadline_us));
      packets_.clear();
    }
  }
  if (is_end) {
    AppendPacket({type, kEndOfMessage, session_number_, ++packet_number_}, rest, &packets_);
    packet_number_ = 0;
    rest = {};
  }
  out_.erase(0, out_.size() - rest.size());
  if (is_end && out_.capacity() > kKeptBytesMax) Release(&out_);
  sent_bytes_ += packets_.size();
  return stream_->Write(packets_, deadline_us);
}

Status Channel::FlushIfLarge() {
  if (out_.size() < kFlushBytes) return Status::Ok();
  return Send(PacketType::kReply, /*is_end=*/false, sys::kNoDeadline);
}

Status Channel::EndMessage(int64_t deadline_us, PacketType type) {
  return Send(type, /*is_end=*/true, deadline_us);
}

Result<sys::ReadResult> HandshakeCarrier::Read(char* to, size_t byte_count_max,
                                               int64_t deadline_us) {
  if (!channel_.out().empty()) HELIOS_TRY(channel_.EndMessage(deadline_us, PacketType::kPrelogin));
  if (unread_.empty()) {
    HELIOS_TRY(const Channel::Incoming incoming, channel_.Read(deadline_us));
    // Nobody wakes a client that logs in, but to end its connection.
    if (incoming.outcome == sys::ReadOutcome::kWoken) {
      return sys::ReadResult{sys::ReadOutcome::kEnd};
    }
    if (incoming.outcome != sys::ReadOutcome::kBytes) return sys::ReadResult{incoming.outcome};
    if (incoming.type != PacketType::kPrelogin || incoming.body.empty()) {
      return Malformed("the handshake of TLS was expected");
    }
    unread_ = incoming.body;
  }
  const size_t byte_count = unread_.copy(to, byte_count_max);
  unread_.remove_prefix(byte_count);
  return sys::ReadResult{sys::ReadOutcome::kBytes, byte_count};
}

Status HandshakeCarrier::Write(std::string_view bytes, int64_t) {
  channel_.out().append(bytes);
  return Status::Ok();
}

Result<size_t> HandshakeCarrier::WriteSome(std::string_view bytes) {
  channel_.out().append(bytes);
  return bytes.size();
}

}  // namespace helios::protocol::tds
