#include "protocol/pg/internal/pg_connection.h"

#include <algorithm>

#include "common/sys/log.h"
#include "common/types/text.h"
#include "protocol/pg/copy_both.h"

namespace helios::protocol::pg {
namespace {

// A client that does not take its last words is not waited for longer than this.
constexpr int64_t kGoodbyeUs = 2 * sys::kMicrosPerSecond;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

}  // namespace

PgConnection::PgConnection(Server& server, sys::ListeningSocket::Accepted accepted,
                           Admission::Ticket ticket, int64_t login_deadline_us)
    : SessionConnection(std::move(accepted.socket)),
      server_(server),
      peer_(std::move(accepted.peer)),
      ticket_(std::move(ticket)),
      login_deadline_us_(login_deadline_us),
      keepalive_(server.options().keepalive),
      channel_(std::make_unique<sys::PlainStream>(socket().fd())) {
  channel_.stream().SetGiveUpFlag(&is_canceled());
}

PgConnection::~PgConnection() { Leave(); }

void PgConnection::Leave() {
  if (session() != nullptr) {
    unnamed_portal_.reset();
    unnamed_statement_.reset();
    CloseSession();
    server_.metrics().connections.Add(-1);
  }
  if (has_place_) server_.ReturnPlace();
  has_place_ = false;
  ticket_.Release();
}

Connection::Next PgConnection::Serve(Reason reason, sys::WakeEvent& wake) {
  wake_ = &wake;
  channel_.stream().SetWakeEvent(wake_);
  Next next = Close();
  if (session() == nullptr) {
    if (reason == Reason::kReadable) {
      auto started = StartUp();
      if (!started.ok()) {
        SendFatal(started.status());
      } else if (*started) {
        next = ServeMessages(reason);
      }
    }
  } else {
    next = ServeMessages(reason);
  }
  server_.metrics().received_bytes.Add(channel_.received_bytes() - counted_received_);
  server_.metrics().sent_bytes.Add(channel_.sent_bytes() - counted_sent_);
  counted_received_ = channel_.received_bytes();
  counted_sent_ = channel_.sent_bytes();
  if (next.close) {
    // The session ends here, not whenever the last reference to the connection goes.
    Leave();
    channel_.stream().CloseWrite();
    DiscardReceived();
  }
  channel_.stream().SetWakeEvent(nullptr);
  wake_ = nullptr;
  return next;
}

bool PgConnection::IsIdle() const {
  return !in_extended_ && session()->transaction_status() == compute::TransactionStatus::kIdle;
}

Connection::Next PgConnection::ServeMessages(Reason reason) {
  int64_t linger_until_us = NowUs() + server_.options().linger_us;
  bool is_timeout = reason == Reason::kTimeout;
  while (true) {
    if (is_ending()) {
      SendFatal(EndReason());
      return Close();
    }
    int64_t idle_until_us = sys::kNoDeadline;
    if (!channel_.HasMessage()) {
      if (IsIdle()) SendNotifications();
      if (!in_extended_ && !channel_.Flush().ok()) return Close();
      if (const auto limit = in_extended_ ? std::nullopt : session()->idle_limit()) {
        idle_until_us = idle_since_us_ + limit->microseconds;
        if (NowUs() >= idle_until_us) {
          session()->LogError(limit->error, "");
          SendFatal(limit->error);
          return Close();
        }
      }
      // Half a message waits for its rest without a thread, too.
      if (is_timeout && !channel_.stream().HasBufferedBytes()) {
        if (!channel_.HasPartialInput() && channel_.out().empty()) channel_.ReleaseMemory();
        return Park(idle_until_us, !IsIdle());
      }
    }
    channel_.stream().SetMayBeLate(!has_been_notified_);
    auto read = channel_.ReadMessage(std::min(linger_until_us, idle_until_us));
    channel_.stream().SetMayBeLate(false);
    is_timeout = false;
    if (!read.ok()) {
      if (!read.status().Is(ErrorCode::kConnectionFailure)) SendFatal(read.status());
      return Close();
    }
    switch (read->outcome) {
      case Channel::Outcome::kEnd:
        return Close();
      case Channel::Outcome::kWoken:
        wake_->Clear();
        continue;
      case Channel::Outcome::kTimeout:
        is_timeout = true;
        linger_until_us = NowUs() + server_.options().linger_us;
        continue;
      case Channel::Outcome::kMessage:
        break;
    }
    if (!Dispatch(read->type, read->body) || is_broken_) return Close();
    if (!channel_.HasInput()) linger_until_us = NowUs() + server_.options().linger_us;
  }
}

bool PgConnection::Dispatch(char type, std::string_view body) {
  if (skip_until_sync_ && type != 'S' && type != 'X') return true;
  switch (type) {
    case 'Q':
      return SimpleQuery(body);
    case 'P':
    case 'B':
    case 'D':
    case 'E':
    case 'C':
      return Extended(type, body);
    case 'S':
      return Sync();
    case 'H':
      return channel_.Flush().ok();
    case 'F':
      return CallFunction(body);
    case 'X':
      return false;
    // What a client went on sending after a COPY had failed.
    case 'd':
    case 'c':
    case 'f':
      return true;
    default:
      return false;
  }
}

PgSink PgConnection::MakeSink(std::span<const int16_t> formats) {
  return PgSink(channel_, *session(),
                {.formats = formats,
                 .charset = charset_,
                 .on_complete = [this] { NoteChanges(); },
                 .is_canceled = &is_canceled(),
                 .wake = wake_});
}

bool PgConnection::SimpleQuery(std::string_view body) {
  const int64_t start_us = NowUs();
  // It ends what extended messages before it have begun, as Sync does.
  in_extended_ = false;
  std::string decoded;
  auto sql = DecodeString(body);
  if (sql.ok()) sql = ToUtf8(*sql, &decoded);
  Status status = sql.status();
  if (status.ok()) {
    // They do not survive a simple query.
    unnamed_statement_.reset();
    unnamed_portal_.reset();
    PgSink sink = MakeSink({});
    changes_are_noted_ = false;
    status = ToldOutcome(is_replication_ ? ExecuteReplication(*sql, sink)
                                         : session()->ExecuteSimple(*sql, sink));
    is_broken_ = is_broken_ || sink.is_broken();
    // An error takes settings back.
    changes_are_noted_ = changes_are_noted_ && status.ok();
  } else {
    session()->AbortStatement();
  }
  server_.metrics().statements.Add();
  server_.metrics().statement_seconds.ObserveMicros(NowUs() - start_us);
  if (is_broken_) {
    if (!status.ok() && status.Is(ErrorCode::kProtocolViolation)) SendFatal(status);
    return false;
  }
  if (IsLast(status)) {
    // The session ends with the statement: nothing comes behind this error.
    SendFatal(status);
    return false;
  }
  if (!status.ok()) SendError(status);
  unnamed_formats_.clear();
  Ready();
  // A client that goes on sending (the rest of a COPY) hears of an error now, not when it is done.
  return status.ok() || channel_.Flush().ok();
}

Status PgConnection::ExecuteReplication(std::string_view text, PgSink& sink) {
  CopyBoth client(channel_, *wake_, [this] { return is_ending() ? EndReason() : Status::Ok(); });
  Status status = session()->ExecuteReplication(text, sink, client);
  // The client is gone, silent or out of step.
  is_broken_ = client.has_begun() && (status.Is(ErrorCode::kConnectionFailure) ||
                                      status.Is(ErrorCode::kProtocolViolation));
  return status;
}

bool PgConnection::Sync() {
  skip_until_sync_ = false;
  in_extended_ = false;
  PgSink sink = MakeSink({});
  // What the messages before it did is committed now, which may take long and be cut short.
  const Status status = ToldOutcome(session()->EndMessage(sink));
  if (sink.is_broken()) return false;
  if (IsLast(status)) {
    SendFatal(status);
    return false;
  }
  if (!status.ok()) SendError(status);
  changes_are_noted_ = false;
  Ready();
  return true;
}

void PgConnection::NoteChanges() {
  for (auto& [name, value] : session()->TakeParameterChanges()) {
    if (name == "client_encoding") SetCharset(value);
    changes_[name] = std::move(value);
  }
  changes_are_noted_ = true;
}

void PgConnection::SetCharset(std::string_view name) {
  charset_ = Charset::Find(name);
  if (charset_ != nullptr && charset_->is_utf8()) charset_ = nullptr;
}

void PgConnection::Ready() {
  std::string& out = channel_.out();
  if (!changes_are_noted_) NoteChanges();
  changes_are_noted_ = false;
  for (const auto& [name, value] : changes_) {
    AppendParameterStatus(name, EncodedLossy(value), &out);
  }
  changes_.clear();
  const compute::TransactionStatus status = session()->transaction_status();
  if (status == compute::TransactionStatus::kIdle) {
    SendNotifications();
    // Portals end with their transaction.
    unnamed_formats_.clear();
    portal_formats_.clear();
  }
  if (const sys::KeepaliveOptions& wanted = session()->keepalive(); wanted != keepalive_) {
    keepalive_ = wanted;
    socket().SetKeepalive(keepalive_);
  }
  AppendReadyForQuery(status, &out);
  idle_since_us_ = NowUs();
}

void PgConnection::SendNotifications() {
  for (auto& notification : session()->TakeNotifications()) {
    notification.channel = EncodedLossy(notification.channel);
    notification.payload = EncodedLossy(notification.payload);
    AppendNotification(notification, &channel_.out());
  }
}

std::string PgConnection::EncodedLossy(const std::string& text) const {
  return charset_ == nullptr ? text : charset_->EncodeLossy(text);
}

void PgConnection::SendError(const Status& status) {
  server_.metrics().errors.Add();
  ErrorInfo info = status.info();
  EncodeTexts(charset_, &info);
  AppendError("ERROR", info, &channel_.out());
  if (status.Is(ErrorCode::kInternal) || status.Is(ErrorCode::kDataCorrupted)) {
    sys::Log(sys::LogLevel::kError, "statement failed with an internal error",
             {{"pid", session()->process_id()}, {"error", status.ToString()}});
  }
}

void PgConnection::SendFatal(const Status& status) {
  // Nobody is there to hear it.
  if (status.Is(ErrorCode::kConnectionFailure)) return;
  server_.metrics().errors.Add();
  ErrorInfo info = status.info();
  EncodeTexts(charset_, &info);
  AppendError("FATAL", info, &channel_.out());
  (void)channel_.Flush(NowUs() + kGoodbyeUs).ok();
}

}  // namespace helios::protocol::pg
