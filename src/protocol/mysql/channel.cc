#include "protocol/mysql/channel.h"

#include <algorithm>
#include <cstring>

#include "common/base/codec.h"
#include "common/base/error_reasons.h"

namespace helios::protocol::mysql {
namespace {

// A part of this length has another one behind it, which may be empty.
constexpr size_t kPartBytesMax = 0xffffff;

void StoreHeader(size_t payload_bytes, uint8_t sequence, char* to) {
  const auto length = static_cast<uint32_t>(payload_bytes);
  const uint32_t header = length | uint32_t{sequence} << 24;
  for (int i = 0; i < 4; ++i) to[i] = static_cast<char>(header >> 8 * i);
}

}  // namespace

Result<sys::ReadResult> Channel::Read(char* to, size_t byte_count_max, int64_t deadline_us) {
  HELIOS_TRY(const sys::ReadResult read,
             compression_ == nullptr
                 ? stream_->Read(to, byte_count_max, deadline_us)
                 : compression_->Read(*stream_, to, byte_count_max, deadline_us));
  if (read.outcome == sys::ReadOutcome::kBytes) received_bytes_ += read.byte_count;
  return read;
}

namespace {

Channel::Outcome OutcomeOf(sys::ReadOutcome outcome) {
  switch (outcome) {
    case sys::ReadOutcome::kBytes:
      return Channel::Outcome::kPacket;
    case sys::ReadOutcome::kEnd:
      return Channel::Outcome::kEnd;
    case sys::ReadOutcome::kTimeout:
      return Channel::Outcome::kTimeout;
    case sys::ReadOutcome::kWoken:
      return Channel::Outcome::kWoken;
  }
  return Channel::Outcome::kEnd;
}

Status UnexpectedEnd() {
  return Error(ErrorCode::kConnectionFailure).Message("unexpected end within a packet");
}

}  // namespace

Result<Channel::Outcome> Channel::Need(size_t byte_count, int64_t deadline_us) {
  if (buffer_ == nullptr) buffer_ = std::make_unique_for_overwrite<char[]>(kReadBytes);
  if (begin_ == end_) begin_ = end_ = 0;
  if (begin_ + byte_count > kReadBytes) {
    std::memmove(buffer_.get(), buffer_.get() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
  }
  while (end_ - begin_ < byte_count) {
    const size_t wanted = reads_ahead_ ? kReadBytes - end_ : begin_ + byte_count - end_;
    HELIOS_TRY(const sys::ReadResult read, Read(buffer_.get() + end_, wanted, deadline_us));
    if (read.outcome == sys::ReadOutcome::kEnd && (end_ != begin_ || is_large_)) {
      return UnexpectedEnd();
    }
    if (read.outcome != sys::ReadOutcome::kBytes) return OutcomeOf(read.outcome);
    end_ += read.byte_count;
  }
  return Outcome::kPacket;
}

Result<size_t> Channel::CheckHeader() const {
  const auto header = LoadLittleEndian<uint32_t>(buffer_.get() + begin_);
  const size_t payload_bytes = header & kPartBytesMax;
  // The outer packets of a compressed connection have the numbers that count.
  if (compression_ == nullptr && header >> 24 != sequence_) {
    return Error(ErrorCode::kProtocolViolation, ErrorReason::kPacketsOutOfOrder)
        .Message("packets out of order");
  }
  if (payload_bytes + (is_large_ ? large_.size() : 0) > payload_bytes_max_) {
    return Error(ErrorCode::kProgramLimitExceeded, ErrorReason::kPacketTooLarge)
        .Message("packet is larger than {} bytes", payload_bytes_max_);
  }
  return payload_bytes;
}

void Channel::BeginPart(size_t payload_bytes) {
  sequence_ = static_cast<uint8_t>(buffer_[begin_ + 3] + 1);
  begin_ += kHeaderBytes;
  part_rest_ = payload_bytes;
  is_last_part_ = payload_bytes != kPartBytesMax;
}

Result<Channel::Incoming> Channel::ReadLarge(int64_t deadline_us) {
  while (true) {
    while (part_rest_ > 0) {
      const size_t have = large_.size();
      if (begin_ != end_) {
        const size_t here = std::min(part_rest_, end_ - begin_);
        large_.append(buffer_.get() + begin_, here);
        begin_ += here;
        part_rest_ -= here;
        continue;
      }
      // At most as much again as has come: a claim alone costs nothing.
      const size_t step = std::min(part_rest_, std::max<size_t>(have, 64 * 1024));
      Result<sys::ReadResult> read = sys::ReadResult{sys::ReadOutcome::kEnd};
      large_.resize_and_overwrite(have + step, [&](char* data, size_t) {
        read = Read(data + have, step, deadline_us);
        return have + (read.ok() ? read->byte_count : 0);
      });
      if (!read.ok()) return std::move(read).status();
      if (read->outcome == sys::ReadOutcome::kEnd) return UnexpectedEnd();
      if (read->outcome != sys::ReadOutcome::kBytes) return Incoming{OutcomeOf(read->outcome)};
      part_rest_ -= read->byte_count;
    }
    if (is_last_part_) {
      is_large_ = false;
      return Incoming{Outcome::kPacket, large_};
    }
    HELIOS_TRY(const Outcome outcome, Need(kHeaderBytes, deadline_us));
    if (outcome != Outcome::kPacket) return Incoming{outcome};
    HELIOS_TRY(const size_t payload_bytes, CheckHeader());
    BeginPart(payload_bytes);
  }
}

Result<Channel::Incoming> Channel::ReadPacket(int64_t deadline_us) {
  if (is_large_) return ReadLarge(deadline_us);
  if (large_.capacity() > kReadBytes) large_ = std::string();
  HELIOS_TRY(Outcome outcome, Need(kHeaderBytes, deadline_us));
  if (outcome != Outcome::kPacket) return Incoming{outcome};
  HELIOS_TRY(const size_t payload_bytes, CheckHeader());
  if (kHeaderBytes + payload_bytes > kReadBytes) {
    BeginPart(payload_bytes);
    is_large_ = true;
    large_.clear();
    return ReadLarge(deadline_us);
  }
  HELIOS_TRY(outcome, Need(kHeaderBytes + payload_bytes, deadline_us));
  if (outcome != Outcome::kPacket) return Incoming{outcome};
  sequence_ = static_cast<uint8_t>(buffer_[begin_ + 3] + 1);
  const std::string_view payload(buffer_.get() + begin_ + kHeaderBytes, payload_bytes);
  begin_ += kHeaderBytes + payload_bytes;
  return Incoming{Outcome::kPacket, payload};
}

Result<Channel::Incoming> Channel::ReadCommand(int64_t deadline_us) {
  BeginCommand();
  return ReadPacket(deadline_us);
}

bool Channel::HasPacket() const {
  if (is_large_ || end_ - begin_ < kHeaderBytes) return false;
  const size_t payload_bytes = LoadLittleEndian<uint32_t>(buffer_.get() + begin_) & kPartBytesMax;
  return end_ - begin_ - kHeaderBytes >= payload_bytes;
}

size_t Channel::BeginPacket() {
  const size_t begin = out_.size();
  out_.append(kHeaderBytes, '\0');
  return begin;
}

void Channel::EndPacket(size_t begin) {
  const size_t payload_bytes = out_.size() - begin - kHeaderBytes;
  const size_t full_parts = payload_bytes / kPartBytesMax;
  out_.append(full_parts * kHeaderBytes, '\0');
  // From behind: each part moves over the room of the headers before it.
  for (size_t part = full_parts; part > 0; --part) {
    const size_t length = part == full_parts ? payload_bytes % kPartBytesMax : kPartBytesMax;
    char* const from = out_.data() + begin + kHeaderBytes + part * kPartBytesMax;
    char* const to = from + part * kHeaderBytes;
    std::memmove(to, from, length);
    StoreHeader(length, static_cast<uint8_t>(sequence_ + part), to - kHeaderBytes);
  }
  StoreHeader(full_parts == 0 ? payload_bytes : kPartBytesMax, sequence_, out_.data() + begin);
  sequence_ = static_cast<uint8_t>(sequence_ + full_parts + 1);
}

void Channel::Append(std::string_view payload) {
  const size_t begin = BeginPacket();
  out_.append(payload);
  EndPacket(begin);
}

Status Channel::Flush(int64_t deadline_us) {
  if (out_.empty()) return Status::Ok();
  Status status = compression_ == nullptr ? stream_->Write(out_, deadline_us)
                                          : compression_->Write(*stream_, out_, deadline_us);
  sent_bytes_ += out_.size();
  out_.clear();
  if (out_.capacity() > kKeptOutBytes) out_ = std::string();
  return status;
}

void Channel::ReleaseMemory() {
  HELIOS_DCHECK(!HasPartialInput() && out_.empty());
  buffer_.reset();
  begin_ = end_ = 0;
  large_ = std::string();
  out_ = std::string();
}

}  // namespace helios::protocol::mysql
