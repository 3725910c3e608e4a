#include "cluster/sessions/frames.h"

#include <utility>

#include "common/sys/clock.h"

namespace helios::sessions {

Status CheckSize(size_t message_bytes) {
  if (message_bytes <= kMessageBytesMax) return Status::Ok();
  return Error(ErrorCode::kProgramLimitExceeded)
      .Message("a message between compute nodes may have at most {} MB", kMessageBytesMax >> 20);
}

Status Lost() {
  return Error(ErrorCode::kAdminShutdown)
      .Message(
          "terminating connection because this server has lost the leader of the metadata group")
      .Hint("Connect again. The session's advisory locks are gone.");
}

Answer AnswerOf(Result<std::string> result) {
  if (!result.ok()) return {.status = result.status()};
  if (Status size = CheckSize(result->size()); !size.ok()) return {.status = std::move(size)};
  return {.body = std::move(*result)};
}

Result<std::string> ResultOf(Answer answer) {
  HELIOS_TRY(std::move(answer.status));
  return std::move(answer.body);
}

Status Write(rpc::Channel& channel, FrameKind kind, std::string_view body, int64_t deadline_us) {
  return channel.Write(static_cast<uint8_t>(kind), body, deadline_us);
}

Result<std::string> ReadBody(rpc::Channel& channel, FrameKind kind, int64_t deadline_us) {
  HELIOS_TRY(rpc::Frame frame, channel.Read(deadline_us));
  if (frame.kind != static_cast<uint8_t>(kind)) return Damaged();
  return std::move(frame.body);
}

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

}  // namespace helios::sessions
