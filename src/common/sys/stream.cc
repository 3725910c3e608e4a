#include "common/sys/stream.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <cerrno>
#include <cstring>

#include "common/sys/clock.h"
#include "common/sys/internal/poll_wait.h"

namespace helios::sys {

using internal::Direction;
using internal::PollFor;
using internal::PollOutcome;

Status ConnectionError(std::string_view what, int error_number) {
  return Error(ErrorCode::kConnectionFailure)
      .Message("could not {} client: {}", what, std::strerror(error_number));
}

int64_t Stream::NextLook(int64_t deadline_us) const {
  constexpr int64_t kIntervalUs = 200'000;
  if (deadline_us != kNoDeadline || gives_up_ == nullptr) return deadline_us;
  return SystemClock().MonotonicMicros() + kIntervalUs;
}

bool Stream::MustGiveUp(int64_t deadline_us) const {
  return deadline_us != kNoDeadline || gives_up_ == nullptr || gives_up_->load();
}

Result<ReadResult> PlainStream::Read(char* to, size_t byte_count_max, int64_t deadline_us) {
  return Receive(to, byte_count_max, 0, deadline_us);
}

Result<ReadResult> PlainStream::Peek(char* to, size_t byte_count_max, int64_t deadline_us) {
  return Receive(to, byte_count_max, MSG_PEEK, deadline_us);
}

bool PlainStream::MakeBlocking() {
  if (is_blocking_) return true;
  const timeval slack{.tv_sec = 0, .tv_usec = kSlackUs};
  const int flags = fcntl(fd_, F_GETFL);
  is_blocking_ = flags >= 0 &&
                 setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &slack, sizeof(slack)) == 0 &&
                 fcntl(fd_, F_SETFL, flags & ~O_NONBLOCK) == 0;
  return is_blocking_;
}

Result<ReadResult> PlainStream::Receive(char* to, size_t byte_count_max, int flags,
                                        int64_t deadline_us) {
  bool waits_in_call = is_drained_ && may_be_late_ && MakeBlocking();
  while (true) {
    if (is_drained_ && !waits_in_call) {
      switch (PollFor(fd(), Direction::kRead, wake_fd_, deadline_us)) {
        case PollOutcome::kReady:
          break;
        case PollOutcome::kTimeout:
          return ReadResult{ReadOutcome::kTimeout};
        case PollOutcome::kWoken:
          return ReadResult{ReadOutcome::kWoken};
      }
    }
    const ssize_t received =
        recv(fd(), to, byte_count_max, waits_in_call ? flags : flags | MSG_DONTWAIT);
    waits_in_call = false;
    is_drained_ = received < 0 ? errno == EAGAIN
                               : static_cast<size_t>(received) < byte_count_max && flags == 0;
    if (received > 0) {
      return ReadResult{ReadOutcome::kBytes, static_cast<size_t>(received)};
    }
    if (received == 0) return ReadResult{ReadOutcome::kEnd};
    if (errno != EAGAIN && errno != EINTR) return ConnectionError("receive data from", errno);
  }
}

Result<size_t> PlainStream::WriteSome(std::string_view bytes) {
  while (true) {
    const ssize_t sent = send(fd(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent >= 0) return static_cast<size_t>(sent);
    if (errno == EAGAIN) return size_t{0};
    if (errno != EINTR) return ConnectionError("send data to", errno);
  }
}

Status PlainStream::Write(std::string_view bytes, int64_t deadline_us) {
  while (!bytes.empty()) {
    HELIOS_TRY(const size_t sent, WriteSome(bytes));
    bytes.remove_prefix(sent);
    if (sent > 0) continue;
    if (PollFor(fd(), Direction::kWrite, -1, NextLook(deadline_us)) == PollOutcome::kTimeout &&
        MustGiveUp(deadline_us)) {
      return ConnectionError("send data to", ETIMEDOUT);
    }
  }
  return Status::Ok();
}

void PlainStream::CloseWrite() { shutdown(fd(), SHUT_WR); }

}  // namespace helios::sys
