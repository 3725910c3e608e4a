// A connection's messages, from the first byte to its end.

#include <algorithm>
#include <utility>

#include "protocol/tds/internal/tds_connection.h"
#include "protocol/tds/requests.h"
#include "protocol/tds/tokens.h"

namespace helios::protocol::tds {
namespace {

// From this severity on, drivers know that the connection is over.
constexpr uint8_t kFatalSeverity = 20;

tsql::Message FatalMessageOf(const Status& status) {
  tsql::Message message = tsql::MessageOf(status);
  message.severity = std::max(message.severity, kFatalSeverity);
  return message;
}

}  // namespace

TdsConnection::TdsConnection(Server& server, sys::ListeningSocket::Accepted accepted,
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

TdsConnection::~TdsConnection() { EndSession(); }

void TdsConnection::EndSession() {
  procedures_.reset();
  conversation_.reset();
  if (session() == nullptr) return;
  CloseSession();
  server_.metrics().connections.Add(-1);
}

Connection::Next TdsConnection::Serve(Reason reason, sys::WakeEvent& wake) {
  wake_ = &wake;
  channel_.stream().SetWakeEvent(wake_);
  Next next = Close();
  if (stage_ == Stage::kNew && reason != Reason::kTimeout && !is_ending() &&
      AcceptEarlyTls().ok()) {
    stage_ = Stage::kAwaitsPrelogin;
  }
  if (stage_ != Stage::kNew) next = ServeMessages(reason);
  server_.metrics().received_bytes.Add(channel_.TakeReceivedBytes());
  server_.metrics().sent_bytes.Add(channel_.TakeSentBytes());
  if (next.close) {
    // The session ends here, not whenever the last reference to the connection goes.
    EndSession();
    ticket_.Release();
    channel_.stream().CloseWrite();
    DiscardReceived();
  }
  channel_.stream().SetWakeEvent(nullptr);
  wake_ = nullptr;
  return next;
}

Status TdsConnection::CheckIdleTime(int64_t* until_us) const {
  if (stage_ != Stage::kLoggedIn) {
    *until_us = login_deadline_us_;
    if (NowUs() < *until_us) return Status::Ok();
    return Error(ErrorCode::kConnectionFailure).Message("login timed out");
  }
  const auto limit = session()->idle_limit();
  *until_us = limit.has_value() ? idle_since_us_ + limit->microseconds : sys::kNoDeadline;
  if (NowUs() < *until_us) return Status::Ok();
  session()->LogError(limit->error, "");
  return limit->error;
}

Connection::Next TdsConnection::ServeMessages(Reason reason) {
  bool is_quiet = reason == Reason::kTimeout;
  while (true) {
    int64_t idle_until_us = sys::kNoDeadline;
    if (const Status end = is_ending() ? EndReason() : CheckIdleTime(&idle_until_us); !end.ok()) {
      SendLast(end);
      return Close();
    }
    // Half a message waits for its rest without a thread, too.
    if (is_quiet && !channel_.stream().HasBufferedBytes()) {
      channel_.ReleaseMemory();
      return Park(idle_until_us, session() != nullptr && session()->transaction_status() !=
                                                             compute::TransactionStatus::kIdle);
    }
    channel_.stream().SetMayBeLate(true);
    const auto read = channel_.Read(std::min(NowUs() + server_.options().linger_us, idle_until_us));
    channel_.stream().SetMayBeLate(false);
    if (!read.ok()) {
      SendLast(read.status());
      return Close();
    }
    is_quiet = read->outcome == sys::ReadOutcome::kTimeout;
    if (read->outcome == sys::ReadOutcome::kEnd) return Close();
    if (read->outcome == sys::ReadOutcome::kWoken) wake_->Clear();
    if (read->outcome != sys::ReadOutcome::kBytes) continue;
    if (stage_ == Stage::kLoggedIn) {
      if (!Answer(*read)) return Close();
    } else if (const Status status = AnswerLoginMessage(*read); !status.ok()) {
      Refuse(status);
      return Close();
    }
    idle_since_us_ = NowUs();
  }
}

void TdsConnection::SendLast(const Status& status) {
  if (stage_ != Stage::kLoggedIn) return Refuse(status);
  if (status.Is(ErrorCode::kConnectionFailure)) return;
  server_.metrics().errors.Add();
  AppendMessage(FatalMessageOf(status), &channel_.out());
  AppendDone({.status = kDoneError}, &channel_.out());
  (void)channel_.EndMessage(GoodbyeDeadline()).ok();
}

// It is called again and again: a cancel that comes between two statements reaches neither.
void TdsConnection::LookForAttention() {
  if (is_in_bulk_load_ || !(has_attention_ || socket().HasInput())) return;
  has_attention_ = true;
  InterruptSession();
}

// The answer is a message of its own, behind that of the request: drivers read both.
bool TdsConnection::AnswerAttention() {
  AppendDone({.status = kDoneAttention}, &channel_.out());
  return channel_.EndMessage().ok();
}

bool TdsConnection::Answer(const Channel::Incoming& message) {
  if (message.type == PacketType::kAttention) return AnswerAttention();
  const int64_t start_us = NowUs();
  Reply reply(channel_, *this, &transaction_number_);
  is_in_bulk_load_ = (message.status & kEndOfMessage) == 0;
  // An attention may have been read together with its request.
  has_attention_ = !is_in_bulk_load_ && channel_.HasInput();
  server_.attention_watch().Add(this);
  const Status status = ToldOutcome(RunRequest(message, reply));
  server_.attention_watch().Remove(this);

  const bool is_last = is_out_of_step_ || session() == nullptr || IsLast(status);
  if (!status.ok()) {
    const tsql::Message error = is_last ? FatalMessageOf(status) : tsql::MessageOf(status);
    const bool is_wanted = !is_last && has_attention_ && status.Is(ErrorCode::kQueryCanceled);
    reply.Fail(is_wanted ? nullptr : &error);
  }
  server_.metrics().statements.Add();
  server_.metrics().errors.Add(reply.error_count());
  server_.metrics().statement_seconds.ObserveMicros(NowUs() - start_us);
  if (!reply.Finish(is_last ? GoodbyeDeadline() : sys::kNoDeadline).ok() || is_last) return false;
  if (session()->keepalive() != keepalive_) {
    keepalive_ = session()->keepalive();
    socket().SetKeepalive(keepalive_);
  }
  return !std::exchange(owes_attention_answer_, false) || AnswerAttention();
}

Status TdsConnection::RunRequest(const Channel::Incoming& message, Reply& reply) {
  if (message.type == PacketType::kBulkLoad) return RunBulkLoad(message, reply);
  if (message.type == PacketType::kLogin || message.type == PacketType::kPrelogin) {
    is_out_of_step_ = true;
    return Malformed("the client has logged in already");
  }
  // Drivers ask only once, even if they withdraw the request.
  HELIOS_TRY(Reset(message.status, reply));
  if ((message.status & kIgnoreMessage) != 0) {
    has_attention_ = true;
    return Interrupted();
  }
  if (message.type == PacketType::kCall) return RunCalls(message.body, reply);
  const bool is_batch = message.type == PacketType::kBatch;
  HELIOS_TRY(const std::string text,
             is_batch ? DecodeBatch(message.body) : DecodeTransactionRequest(message.body));
  return conversation_->RunBatch(text, reply).status();
}

Status TdsConnection::RunCalls(std::string_view message, Reply& reply) {
  reply.BeginCall();
  CallReader calls(message);
  while (true) {
    HELIOS_TRY(std::optional<Call> call, calls.Next());
    if (!call.has_value()) return Status::Ok();
    if (IsInterrupted()) return Interrupted();
    Status status = procedures_->Run(*call, reply);
    if (status.ok()) continue;
    if (reply.is_broken() || is_ending() || status.Is(ErrorCode::kQueryCanceled)) return status;
    // The client waits for an answer to each of its calls.
    const tsql::Message error = tsql::MessageOf(status);
    reply.Fail(&error);
  }
}

Result<bool> TdsConnection::ReadBulkPacket(std::string* bytes) {
  while (is_in_bulk_load_) {
    Result<Channel::Incoming> read = channel_.Read(sys::kNoDeadline);
    if (read.ok() && read->outcome == sys::ReadOutcome::kWoken) {
      wake_->Clear();
      if (!is_canceled()) continue;
      read = Interrupted();
    } else if (read.ok() && read->outcome != sys::ReadOutcome::kBytes) {
      read = Error(ErrorCode::kConnectionFailure).Message("client left during a bulk load");
    } else if (read.ok() && read->type != PacketType::kBulkLoad &&
               read->type != PacketType::kAttention) {
      read = Malformed("another request interrupts a bulk load");
    }
    is_out_of_step_ = !read.ok();
    owes_attention_answer_ = read.ok() && read->type == PacketType::kAttention;
    is_in_bulk_load_ = read.ok() && !owes_attention_answer_ && (read->status & kEndOfMessage) == 0;
    HELIOS_TRY(read.status());
    if (owes_attention_answer_ || (read->status & kIgnoreMessage) != 0) {
      has_attention_ = true;
      return Interrupted();
    }
    bytes->append(read->body);
    return true;
  }
  return false;
}

Status TdsConnection::RunBulkLoad(const Channel::Incoming& first, Reply& reply) {
  Status status;
  if ((first.status & kIgnoreMessage) != 0) {
    has_attention_ = true;
    status = Interrupted();
  } else if (conversation_->bulk_target() == nullptr) {
    status = Malformed("a bulk load comes without INSERT BULK");
  } else {
    bool is_first = true;
    BulkRows rows(
        [&](std::string* bytes) -> Result<bool> {
          if (!std::exchange(is_first, false)) return ReadBulkPacket(bytes);
          bytes->append(first.body);
          return true;
        },
        conversation_->bulk_target()->columns.size());
    status = conversation_->InsertBulk(rows, reply).status();
  }
  // A client reads no answer before it has sent all.
  std::string rest;
  while (is_in_bulk_load_) {
    rest.clear();
    (void)ReadBulkPacket(&rest).ok();
  }
  return status;
}

// A pool hands the connection to its next user: all is as after the login.
Status TdsConnection::Reset(uint8_t status, Reply& reply) {
  if ((status & (kResetConnection | kResetButTransaction)) == 0) return Status::Ok();
  if (conversation_->transaction_count() > 0) {
    if ((status & kResetButTransaction) != 0) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("a reset that keeps the transaction is not supported");
    }
    HELIOS_TRY(reply.OnTransaction(tsql::TransactionChange::kRollback));
  }
  const std::string database = conversation_->database();
  EndSession();
  HELIOS_TRY(CheckRules(client_));
  HELIOS_TRY(BeginSession());
  AppendChange(Change::kReset, "", "", &reply.Tokens());
  if (database == client_.database) return Status::Ok();
  return reply.OnDatabase(database, client_.database);
}

}  // namespace helios::protocol::tds
