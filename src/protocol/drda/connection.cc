// Reads commands, hands them on, and sends the replies when a chain ends.
#include <algorithm>
#include <utility>

#include "common/sys/log.h"
#include "protocol/common/open_stream.h"
#include "protocol/drda/internal/drda_connection.h"

namespace helios::protocol::drda {
namespace {

// A client reads nothing before it has sent its whole chain, so all replies wait here.
constexpr size_t kChainReplyBytesMax = size_t{64} << 20;
// A client that does not take its last words is not waited for longer than this.
constexpr int64_t kLastWordsUs = 2 * sys::kMicrosPerSecond;

int64_t MonotonicUs() { return sys::SystemClock().MonotonicMicros(); }

}  // namespace

DrdaConnection::DrdaConnection(Server& server, sys::ListeningSocket::Accepted accepted,
                               Admission::Ticket ticket, int64_t login_deadline_us,
                               Decrypted decrypted)
    : SessionConnection(std::move(accepted.socket)),
      server_(server),
      peer_(std::move(accepted.peer)),
      ticket_(std::move(ticket)),
      login_deadline_us_(login_deadline_us),
      stream_(std::move(decrypted.stream)) {
  reader_.Feed(decrypted.first_bytes);
}

DrdaConnection::~DrdaConnection() { Leave(); }

void DrdaConnection::Leave() {
  sections_.clear();
  if (session() != nullptr) {
    CloseSession();
    server_.metrics().connections.Add(-1);
  }
  ticket_.Release();
}

bool DrdaConnection::IsIdle() const {
  return session() == nullptr ||
         session()->transaction_status() == compute::TransactionStatus::kIdle;
}

Connection::Next DrdaConnection::Serve(Reason reason, sys::WakeEvent& wake) {
  Next next = Close();
  if (stream_ == nullptr && reason == Reason::kReadable) {
    stream_ = OpenStream(socket().fd(), server_.options().tls, login_deadline_us_);
  }
  if (stream_ != nullptr) {
    stream_->SetGiveUpFlag(&is_canceled());
    stream_->SetWakeEvent(&wake);
    next = ServeCommands(wake);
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

bool DrdaConnection::MayWait(int64_t* until_us) const {
  *until_us = login_deadline_us_;
  if (session() == nullptr) return MonotonicUs() < *until_us;
  const auto limit = session()->idle_limit();
  *until_us = limit.has_value() ? idle_since_us_ + limit->microseconds : sys::kNoDeadline;
  if (!limit.has_value() || MonotonicUs() < *until_us) return true;
  session()->LogError(limit->error, "");
  return false;
}

// DRDA has no reply without a request, so a client that is sent away while idle is not told why.
Connection::Next DrdaConnection::ServeCommands(sys::WakeEvent& wake) {
  char piece[64 * 1024];
  int64_t until_us = 0;
  while (AnswerCommands() && MayWait(&until_us)) {
    const int64_t linger_us = session() == nullptr ? 0 : server_.options().linger_us;
    const auto read =
        stream_->Read(piece, sizeof(piece), std::min(MonotonicUs() + linger_us, until_us));
    if (!read.ok() || read->outcome == sys::ReadOutcome::kEnd) break;
    if (read->outcome == sys::ReadOutcome::kTimeout) return Park(until_us, !IsIdle());
    if (read->outcome == sys::ReadOutcome::kWoken) wake.Clear();
    server_.metrics().received_bytes.Add(read->byte_count);
    reader_.Feed({piece, read->byte_count});
  }
  return Close();
}

bool DrdaConnection::AnswerCommands() {
  constexpr uint8_t kWrongLength = 0x0b;
  while (!is_ending()) {
    const auto taken = reader_.Take();
    if (!taken.ok()) {
      sys::Log(sys::LogLevel::kInfo, "a client of DRDA is out of step",
               {{"client", peer_.ToString()}, {"reason", taken.status().info().message}});
      Reply(CodePoint::kSyntaxrm, Severity::kError,
            EncodeNumber(CodePoint::kSynerrcd, kWrongLength, 1));
      // pydrda takes only this for an error.
      if (session() != nullptr) SendSqlca(SqlcaOf(taken.status()));
      is_over_ = true;
    } else if (!taken->has_value()) {
      return true;
    } else {
      replies_.set_correlator((*taken)->correlator);
      Dispatch(**taken);
      idle_since_us_ = MonotonicUs();
      if (!(*taken)->ends_chain && replies_.byte_count() > kChainReplyBytesMax) return false;
    }
    if ((is_over_ || is_ending() || (*taken)->ends_chain) && (!Flush() || is_over_)) return false;
  }
  return false;
}

bool DrdaConnection::Flush() {
  const std::string bytes = replies_.Take();
  server_.metrics().sent_bytes.Add(bytes.size());
  if (session() != nullptr && session()->keepalive() != keepalive_) {
    keepalive_ = session()->keepalive();
    socket().SetKeepalive(keepalive_);
  }
  const int64_t deadline_us = is_over_               ? MonotonicUs() + kLastWordsUs
                              : session() == nullptr ? login_deadline_us_
                                                     : sys::kNoDeadline;
  return stream_->Write(bytes, deadline_us).ok();
}

void DrdaConnection::Dispatch(const Command& command) {
  using enum CodePoint;
  const CodePoint code = command.code_point;
  if (code == kExcsat && (stage_ == Stage::kNew || stage_ == Stage::kLoggedIn)) {
    return ExchangeAttributes(command);
  }
  if (code == kAccsec && (stage_ == Stage::kExcsat || stage_ == Stage::kAccsec)) {
    return ChooseMechanism(command);
  }
  if (code == kSecchk && stage_ == Stage::kAccsec) return CheckUser(command);
  if (code == kAccrdb && stage_ == Stage::kSecchk) return AccessDatabase(command);
  if (stage_ != Stage::kLoggedIn) {
    constexpr uint8_t kExcsatMustBeFirst = 0x06, kWrongState = 0x10;
    is_over_ = true;
    return Reply(
        kPrccnvrm, Severity::kError,
        EncodeNumber(kPrccnvcd, stage_ == Stage::kNew ? kExcsatMustBeFirst : kWrongState, 1));
  }
  const int64_t begin_us = MonotonicUs();
  if (code == kRdbcmm || code == kRdbrllbck) {
    EndUnitOfWork(/*commits=*/code == kRdbcmm);
  } else if (code == kExcsqlimm) {
    ExecuteImmediate(command);
  } else if (code == kExcsqlset) {
    SetRegisters(command);
  } else if (code != kPrpsqlstt && code != kDscsqlstt && code != kExcsqlstt && code != kOpnqry &&
             code != kCntqry && code != kClsqry) {
    Reply(kCmdnsprm, Severity::kError, EncodeNumber(kCodpnt, static_cast<uint16_t>(code), 2));
  } else if (Section* const section = FindSection(command)) {
    if (code == kPrpsqlstt) Prepare(command, *section);
    if (code == kDscsqlstt) SendDescription(*section, command.Number(kTypsqlda) % 2 == 1);
    if (code == kExcsqlstt) Execute(command, *section);
    if (code == kOpnqry) OpenQuery(command, *section);
    if (code == kCntqry) SendRows(*section);
    if (code == kClsqry) {
      section->cursor.reset();
      SendSqlca({});
    }
  }
  if (code == kExcsqlimm || code == kExcsqlstt || code == kOpnqry) {
    ResetTimeout();
    server_.metrics().statements.Add();
    server_.metrics().statement_seconds.ObserveMicros(MonotonicUs() - begin_us);
  }
}

void DrdaConnection::Reply(CodePoint code_point, Severity severity, const std::string& parameters) {
  replies_.AddReply(
      code_point, EncodeNumber(CodePoint::kSvrcod, static_cast<uint8_t>(severity), 2) + parameters);
}

void DrdaConnection::SendSqlca(Sqlca sqlca) {
  if (form_.is_newer) sqlca.tokens.clear();
  replies_.AddObject(CodePoint::kSqlcard, EncodeSqlca(sqlca, form_.order));
}

}  // namespace helios::protocol::drda
