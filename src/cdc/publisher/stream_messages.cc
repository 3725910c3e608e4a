#include "cdc/publisher/stream_messages.h"

#include "common/base/codec.h"

namespace helios::publisher {

namespace {

constexpr size_t kStatusUpdateBytes = 34;
constexpr size_t kStandbyFeedbackBytes = 25;

}  // namespace

Result<std::optional<StatusUpdate>> DecodeReply(std::string_view message) {
  if (message.starts_with('h') && message.size() == kStandbyFeedbackBytes) {
    return std::optional<StatusUpdate>();
  }
  // Some drivers pad the message, and PostgreSQL lets them.
  if (!message.starts_with('r') || message.size() < kStatusUpdateBytes) {
    return Error(ErrorCode::kProtocolViolation).Message("invalid standby message");
  }
  const char* const fields = message.data() + 1;
  return std::optional<StatusUpdate>({.written = LoadBigEndian<uint64_t>(fields),
                                      .flushed = LoadBigEndian<uint64_t>(fields + 8),
                                      .applied = LoadBigEndian<uint64_t>(fields + 16),
                                      .time_us = LoadBigEndian<int64_t>(fields + 24),
                                      .wants_reply = fields[32] != 0});
}

std::string EncodeDataHead(uint64_t position, int64_t time_us) {
  std::string head = "w";
  AppendBigEndian(&head, position);
  // The end of the log, where PostgreSQL's logical senders repeat the position.
  AppendBigEndian(&head, position);
  AppendBigEndian(&head, time_us);
  return head;
}

std::string EncodeKeepalive(uint64_t position, int64_t time_us, bool wants_reply) {
  std::string message = "k";
  AppendBigEndian(&message, position);
  AppendBigEndian(&message, time_us);
  message.push_back(wants_reply ? 1 : 0);
  return message;
}

}  // namespace helios::publisher
