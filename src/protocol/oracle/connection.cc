// Packets in and out, breaks, and the waits between calls.
#include <algorithm>
#include <utility>

#include "common/sys/log.h"
#include "protocol/common/open_stream.h"
#include "protocol/oracle/internal/oracle_connection.h"

namespace helios::protocol::oracle {
namespace {

constexpr size_t kCallBytesMax = size_t{256} << 20;
// A longer answer is sent while it grows, and larger buffers are not kept between calls.
constexpr size_t kBufferBytes = size_t{128} << 10;
// A client that does not take its last words is not waited for longer than this.
constexpr int64_t kLastWordsUs = 2 * sys::kMicrosPerSecond;

int64_t MonotonicUs() { return sys::SystemClock().MonotonicMicros(); }

}  // namespace

OracleConnection::OracleConnection(Server& server, sys::ListeningSocket::Accepted accepted,
                                   Admission::Ticket ticket, int64_t login_deadline_us,
                                   Decrypted decrypted)
    : SessionConnection(std::move(accepted.socket)),
      server_(server),
      peer_(std::move(accepted.peer)),
      ticket_(std::move(ticket)),
      login_deadline_us_(login_deadline_us),
      stream_(std::move(decrypted.stream)) {
  packets_.Feed(decrypted.first_bytes);
}

OracleConnection::~OracleConnection() { Leave(); }

void OracleConnection::Leave() {
  statements_.reset();
  lobs_.reset();
  conversation_.reset();
  if (session() != nullptr) {
    CloseSession();
    server_.metrics().connections.Add(-1);
  }
  ticket_.Release();
}

Connection::Next OracleConnection::Serve(Reason reason, sys::WakeEvent& wake) {
  Next next = Close();
  if (stream_ == nullptr && reason == Reason::kReadable) {
    stream_ = OpenStream(socket().fd(), server_.options().tls, login_deadline_us_);
  }
  if (stream_ != nullptr) {
    wake_ = &wake;
    stream_->SetGiveUpFlag(&is_canceled());
    stream_->SetWakeEvent(&wake);
    next = ServePackets();
    stream_->SetWakeEvent(nullptr);
  }
  if (next.close) {
    // The session ends here, not whenever the last reference to the connection goes.
    Leave();
    if (stream_ != nullptr) stream_->CloseWrite();
    DiscardReceived();
  }
  return next;
}

bool OracleConnection::MayWait(int64_t* until_us) const {
  if (session() == nullptr) {
    // Behind a logoff, the client has only its goodbye left to say.
    *until_us = stage_ == Stage::kLogin ? idle_since_us_ + kLastWordsUs : login_deadline_us_;
    return MonotonicUs() < *until_us;
  }
  const auto limit = session()->idle_limit();
  *until_us = limit.has_value() ? idle_since_us_ + limit->microseconds : sys::kNoDeadline;
  if (!limit.has_value() || MonotonicUs() < *until_us) return true;
  session()->LogError(limit->error, "");
  return false;
}

bool OracleConnection::Receive(int64_t deadline_us, bool* is_silent) {
  char piece[64 * 1024];
  const auto read = stream_->Read(piece, sizeof(piece), deadline_us);
  if (!read.ok() || read->outcome == sys::ReadOutcome::kEnd) return false;
  *is_silent = read->outcome == sys::ReadOutcome::kTimeout;
  if (read->outcome == sys::ReadOutcome::kWoken) wake_->Clear();
  server_.metrics().received_bytes.Add(read->byte_count);
  packets_.Feed({piece, read->byte_count});
  return true;
}

// There is no answer without a call, so a client that is sent away while idle is not told why.
Connection::Next OracleConnection::ServePackets() {
  while (!is_over_ && !is_ending()) {
    const auto packet = packets_.Take();
    if (!packet.ok()) {
      sys::Log(sys::LogLevel::kInfo, "a client of Oracle's protocol is out of step",
               {{"client", peer_.ToString()}, {"reason", packet.status().info().message}});
      break;
    }
    if (packet->has_value()) {
      TakePacket(**packet);
      idle_since_us_ = MonotonicUs();
      continue;
    }
    const int64_t linger_us = session() == nullptr ? 0 : server_.options().linger_us;
    int64_t until_us = 0;
    bool is_silent = false;
    if (!MayWait(&until_us) ||
        !Receive(std::min(MonotonicUs() + linger_us, until_us), &is_silent)) {
      break;
    }
    if (is_silent) {
      return Park(until_us, session() != nullptr && session()->transaction_status() !=
                                                        compute::TransactionStatus::kIdle);
    }
  }
  return Close();
}

void OracleConnection::TakePacket(const Packet& packet) {
  const bool is_marker = packet.type == PacketType::kMarker;
  if (stage_ < Stage::kAccept) return TakeConnect(packet);
  if (packet.says_goodbye || (session() == nullptr && (is_marker || stage_ == Stage::kLogin))) {
    is_over_ = true;
  } else if (awaits_reset_) {
    if (!packet.is_reset()) return;
    awaits_reset_ = false;
    AppendEnding(ending_, &answer_);
    SendAnswer();
  } else if (is_marker) {
    if (packet.is_reset()) return;
    // The break has come too late for its call. The client waits for this error all the same.
    has_break_ = true;
    ending_ = {.sequence = ending_.sequence};
    NoteError(CheckInterruption());
    Resynchronize();
  } else if (!packet.body.empty()) {
    message_ += packet.body;
    if (session() == nullptr) return AnswerLoginMessage();
    AnswerCall();
    message_.clear();
    if (message_.capacity() > kBufferBytes) message_.shrink_to_fit();
  }
}

bool OracleConnection::ReadMore() {
  while (!is_ending()) {
    const auto packet = packets_.Take();
    if (!packet.ok() || (packet->has_value() && (*packet)->says_goodbye)) break;
    if (packet->has_value()) {
      if ((*packet)->type == PacketType::kMarker) has_break_ = true;
      if (has_break_ || message_.size() > kCallBytesMax) return false;
      message_ += (*packet)->body;
      return true;
    }
    int64_t until_us = 0;
    bool is_silent = false;
    if (!MayWait(&until_us) || !Receive(until_us, &is_silent)) break;
  }
  is_over_ = true;
  return false;
}

void OracleConnection::Send(std::string_view packets) {
  server_.metrics().sent_bytes.Add(packets.size());
  if (session() != nullptr && session()->keepalive() != keepalive_) {
    keepalive_ = session()->keepalive();
    socket().SetKeepalive(keepalive_);
  }
  const bool is_last = is_over_ || (session() == nullptr && stage_ == Stage::kLogin);
  const int64_t deadline_us = is_last                ? MonotonicUs() + kLastWordsUs
                              : session() == nullptr ? login_deadline_us_
                                                     : sys::kNoDeadline;
  if (!stream_->Write(packets, deadline_us).ok()) is_over_ = true;
}

void OracleConnection::SendAnswer() {
  std::string packets;
  AppendData(answer_, connect_.packet_bytes, &packets);
  answer_.clear();
  if (answer_.capacity() > 4 * kBufferBytes) answer_.shrink_to_fit();
  Send(packets);
}

Status OracleConnection::SendSome() {
  if (answer_.size() < kBufferBytes) return Status::Ok();
  SendAnswer();
  if (is_over_) return Error(ErrorCode::kConnectionFailure).Message("the client has left");
  return CheckInterruption();
}

void OracleConnection::Resynchronize() {
  answer_.clear();
  has_break_ = false;
  awaits_reset_ = true;
  std::string markers;
  AppendMarkers(&markers);
  Send(markers);
}

// A client sends nothing but a break while its call runs, unless it leaves.
void OracleConnection::LookForAttention() {
  if (!has_break_ && !socket().HasInput()) return;
  has_break_ = true;
  InterruptSession();
}

Status OracleConnection::CheckInterruption() const {
  if (!has_break_ && !is_canceled()) return Status::Ok();
  return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
}

}  // namespace helios::protocol::oracle
