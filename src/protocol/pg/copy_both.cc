#include "protocol/pg/copy_both.h"

#include "protocol/pg/messages.h"

namespace helios::protocol::pg {

Status CopyBoth::BeginStream() {
  has_begun_ = true;
  AppendCopyResponse('W', {}, &channel_.out());
  return channel_.Flush();
}

void CopyBoth::Send(std::string_view head, std::string_view data) {
  std::string& out = channel_.out();
  const MessageScope scope(&out, 'd');
  out.append(head);
  out.append(data);
}

Result<CopyBoth::Reply> CopyBoth::Receive(int64_t wait_us, std::string* message) {
  HELIOS_TRY(check_end_());
  const int64_t deadline_us = sys::SystemClock().MonotonicMicros() + wait_us;
  HELIOS_TRY(const Channel::Incoming read, channel_.ReadMessage(deadline_us));
  if (read.outcome == Channel::Outcome::kWoken) wake_.Clear();
  if (read.outcome == Channel::Outcome::kTimeout || read.outcome == Channel::Outcome::kWoken) {
    return Reply::kNone;
  }
  if (read.outcome == Channel::Outcome::kEnd || read.type == 'X') {
    return Error(ErrorCode::kConnectionFailure)
        .Message("the client has left the stream of changes");
  }
  if (read.type == 'c') return Reply::kDone;
  if (read.type != 'd') {
    return Error(ErrorCode::kProtocolViolation)
        .Message("unexpected message type 0x{:02X} in a stream of changes",
                 static_cast<unsigned char>(read.type));
  }
  message->assign(read.body);
  return Reply::kMessage;
}

void CopyBoth::EndStream() { AppendEmpty('c', &channel_.out()); }

}  // namespace helios::protocol::pg
