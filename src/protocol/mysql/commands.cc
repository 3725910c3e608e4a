#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/parser/statement_text.h"
#include "protocol/mysql/internal/mysql_connection.h"
#include "protocol/mysql/internal/silent_sink.h"
#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

// A client that does not take its last words is not waited for longer than this.
constexpr int64_t kGoodbyeUs = 2 * sys::kMicrosPerSecond;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

}  // namespace

MySqlConnection::MySqlConnection(Server& server, sys::ListeningSocket::Accepted accepted,
                                 Admission::Ticket ticket, int64_t login_deadline_us)
    : SessionConnection(std::move(accepted.socket)),
      server_(server),
      peer_(std::move(accepted.peer)),
      ticket_(std::move(ticket)),
      login_deadline_us_(login_deadline_us),
      keepalive_(server.options().keepalive),
      channel_(std::make_unique<sys::PlainStream>(socket().fd())) {
  channel_.stream().SetGiveUpFlag(&is_canceled());
  channel_.set_reads_ahead(false);
}

MySqlConnection::~MySqlConnection() { Leave(); }

void MySqlConnection::Leave() {
  statements_.clear();
  if (session() != nullptr) {
    CloseSession();
    server_.metrics().connections.Add(-1);
  }
  ticket_.Release();
}

Connection::Next MySqlConnection::Serve(Reason reason, sys::WakeEvent& wake) {
  wake_ = &wake;
  channel_.stream().SetWakeEvent(wake_);
  Next next = Close();
  if (stage_ == Stage::kNew) {
    if (Greet().ok()) next = Park(login_deadline_us_, /*urgent=*/false);
    stage_ = Stage::kGreeted;
  } else if (stage_ == Stage::kGreeted && reason == Reason::kReadable) {
    stage_ = Stage::kLoggedIn;
    const Status status = LogIn();
    idle_since_us_ = NowUs();
    if (status.ok()) {
      next = ServeCommands(reason);
    } else {
      Refuse(status);
    }
  } else if (stage_ == Stage::kLoggedIn) {
    next = ServeCommands(reason);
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

bool MySqlConnection::IsIdle() const {
  return session()->transaction_status() == compute::TransactionStatus::kIdle;
}

Connection::Next MySqlConnection::ServeCommands(Reason reason) {
  int64_t linger_until_us = NowUs() + server_.options().linger_us;
  bool is_timeout = reason == Reason::kTimeout;
  while (true) {
    if (is_ending()) {
      SendLast(EndReason());
      return Close();
    }
    int64_t idle_until_us = sys::kNoDeadline;
    if (!channel_.HasPacket()) {
      if (!channel_.Flush().ok()) return Close();
      if (const Status status = CheckIdleTime(&idle_until_us); !status.ok()) {
        session()->LogError(status, "");
        SendLast(status);
        return Close();
      }
      // Half a packet waits for its rest without a thread, too.
      if (is_timeout && !channel_.stream().HasBufferedBytes()) {
        if (!channel_.HasPartialInput()) channel_.ReleaseMemory();
        return Park(idle_until_us, !IsIdle());
      }
    }
    channel_.stream().SetMayBeLate(true);
    const auto read = channel_.ReadCommand(std::min(linger_until_us, idle_until_us));
    channel_.stream().SetMayBeLate(false);
    is_timeout = false;
    if (!read.ok()) {
      // The next packet cannot be found any more.
      if (!read.status().Is(ErrorCode::kConnectionFailure)) SendLast(read.status());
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
      case Channel::Outcome::kPacket:
        break;
    }
    if (!Dispatch(read->payload) || is_broken_) return Close();
    idle_since_us_ = NowUs();
    if (!channel_.HasInput()) linger_until_us = NowUs() + server_.options().linger_us;
  }
}

Status MySqlConnection::CheckIdleTime(int64_t* until_us) const {
  const auto limit = session()->idle_limit();
  const bool is_first = limit.has_value() && limit->microseconds < wait_timeout_us_;
  *until_us = idle_since_us_ + (is_first ? limit->microseconds : wait_timeout_us_);
  if (NowUs() < *until_us) return Status::Ok();
  if (is_first) return limit->error;
  return Error(ErrorCode::kIdleSessionTimeout)
      .Message("terminating connection due to wait_timeout");
}

bool MySqlConnection::Dispatch(std::string_view payload) {
  if (payload.empty()) return AnswerStatus(PayloadReader::Malformed());
  const auto command = static_cast<Command>(payload.front());
  payload.remove_prefix(1);
  switch (command) {
    case Command::kQuit:
      return false;
    case Command::kQuery:
      return Query(payload);
    case Command::kPing:
      return AnswerStatus(Status::Ok());
    case Command::kInitDb:
      return AnswerStatus(UseDatabase(payload));
    case Command::kFieldList:
      return ListFields(payload);
    case Command::kStatistics:
      // Not a packet of the usual kinds: a text for people.
      channel_.Append(fmt::format("Uptime: {}  Threads: {}  Questions: {}", server_.UptimeSeconds(),
                                  server_.metrics().connections.value(),
                                  server_.metrics().statements.value()));
      return true;
    case Command::kProcessKill: {
      const auto process_id = PayloadReader(payload).Int<int32_t>();
      return AnswerStatus(process_id.ok() ? RunQuietly(fmt::format("KILL {}", *process_id))
                                          : process_id.status());
    }
    case Command::kChangeUser:
      return ChangeUser(payload);
    case Command::kResetConnection:
      return ResetConnection();
    case Command::kSetOption:
      return AnswerStatus(SetOption(payload));
    case Command::kStmtPrepare:
      return Prepare(payload);
    case Command::kStmtExecute:
      return Execute(payload);
    case Command::kStmtFetch:
      return Fetch(payload);
    case Command::kStmtReset:
      return ResetStatement(payload);
    // These two have no answer.
    case Command::kStmtSendLongData:
      TakeLongData(payload);
      return true;
    case Command::kStmtClose:
      CloseStatement(payload);
      return true;
    default:
      SendWireError({.number = 1047, .sqlstate = "08S01", .message = "Unknown command"});
      return true;
  }
}

// --- texts

Result<std::string_view> MySqlConnection::ToUtf8(std::string_view text,
                                                 std::string* decoded) const {
  if (charset_.encoding == nullptr) {
    if (ValidateUtf8(text).ok() && text.find("\\0") == std::string_view::npos) return text;
    const bool has_backslashes =
        !sql::mysql::Has({mode_bits_}, sql::mysql::Mode::kNoBackslashEscapes);
    *decoded = sql::mysql::WithHexLiterals(text, has_backslashes);
    HELIOS_TRY(ValidateUtf8(*decoded));
    return std::string_view(*decoded);
  }
  decoded->clear();
  HELIOS_TRY(charset_.encoding->Decode(text, decoded));
  return std::string_view(*decoded);
}

MySqlSink MySqlConnection::MakeSink(std::string_view text) {
  const bool is_limited = select_limit_ != UINT64_MAX && sql::mysql::IsUnlimitedQuery(text);
  return MySqlSink(channel_, *session(),
                   {.capabilities = capabilities_,
                    .charset = charset_,
                    .on_complete = [this](const auto& facts) { return TakeChanges(facts); },
                    .status = [this] { return StatusFlags(); },
                    .conditions = conditions_,
                    .text = text,
                    .database = database_,
                    .is_canceled = &is_canceled(),
                    .wake = wake_,
                    .rows_max = is_limited ? select_limit_ : UINT64_MAX});
}

bool MySqlConnection::Query(std::string_view text) {
  const int64_t start_us = NowUs();
  server_.metrics().statements.Add();
  std::string decoded;
  auto sql = ToUtf8(text, &decoded);
  if (!sql.ok()) return AnswerStatus(sql.status());
  if ((capabilities_ & kLocalFiles) != 0 && charset_.encoding == nullptr) {
    // A file of the client takes the text's place in the channel.
    sql = std::string_view(decoded.assign(*sql));
  }
  if (const auto show = sql::mysql::FindShowConditions(*sql)) return AnswerConditions(*show).ok();
  MySqlSink sink = MakeSink(*sql);
  const Status status = ToldOutcome(session()->ExecuteSimple(*sql, sink));
  server_.metrics().statement_seconds.ObserveMicros(NowUs() - start_us);
  return EndCommand(status, sink, *sql);
}

bool MySqlConnection::EndCommand(Status status, MySqlSink& sink, std::string_view text,
                                 uint16_t flags) {
  if (!status.ok()) sink.SkipFile();
  is_broken_ = sink.is_broken();
  if (is_broken_) return false;
  // A statement that was only prepared, or has failed, may have begun a transaction of its own.
  SilentSink silent;
  const Status ended = ToldOutcome(session()->EndMessage(silent));
  if (status.ok()) status = ended;
  // SET autocommit = 1 ends what autocommit = 0 has left open.
  if (status.ok() && std::exchange(must_commit_, false)) status = RunQuietly("COMMIT");
  if (IsLast(status)) {
    // The session ends with the statement: nothing comes behind this error.
    SendError(status, text);
    (void)channel_.Flush(NowUs() + kGoodbyeUs).ok();
    return false;
  }
  if (status.ok()) {
    sink.Finish(flags);
  } else {
    SendError(status, text, &sink);
  }
  return channel_.FlushIfLarge().ok();
}

bool MySqlConnection::AnswerStatus(const Status& status) {
  if (status.ok()) {
    SendOk();
  } else {
    SendError(status);
  }
  return true;
}

Status MySqlConnection::RunQuietly(std::string_view text) {
  std::string decoded;
  HELIOS_TRY(const std::string_view sql, ToUtf8(text, &decoded));
  SilentSink sink;
  return ToldOutcome(session()->ExecuteSimple(sql, sink));
}

Status MySqlConnection::UseDatabase(std::string_view name) {
  std::string decoded;
  HELIOS_TRY(const std::string_view database, ToUtf8(name, &decoded));
  HELIOS_TRY(ValidateUtf8(database));
  const std::string logged = fmt::format("USE `{}`", database);
  SilentSink sink;
  HELIOS_TRY(ToldOutcome(
      session()->ExecuteTree(sql::mysql::MakeUse(std::string(database)), logged, sink)));
  FollowSettings();
  return Status::Ok();
}

Status MySqlConnection::AnswerConditions(const sql::mysql::ShowConditions& show) {
  std::vector<Condition> shown;
  for (const Condition& condition : conditions_) {
    if (!show.errors_only || condition.level == "Error") shown.push_back(condition);
  }
  const SqlType text{type_oid::kText};
  const SqlType number{type_oid::kInt8};
  std::vector<compute::FieldDescription> fields = {
      {.name = "Level", .type = text},
      {.name = "Code", .type = number, .physical = PhysicalType::kInt64},
      {.name = "Message", .type = text}};
  const SqlType types[] = {text, number, text};
  Chunk rows(show.counts ? std::span(types).subspan(1, 1) : std::span(types));
  size_t row_count = 0;
  if (show.counts) {
    fields = {{.name = show.errors_only ? "@@session.error_count" : "@@session.warning_count",
               .type = number,
               .physical = PhysicalType::kInt64}};
    rows.column(0).Set<int64_t>(row_count++, static_cast<int64_t>(shown.size()));
  } else {
    // Fewer than a chunk has room for: MySqlSink sees to that.
    for (size_t i = std::min<size_t>(show.offset, shown.size());
         i < shown.size() && row_count < show.limit; ++i, ++row_count) {
      rows.column(0).SetString(row_count, shown[i].level);
      rows.column(1).Set<int64_t>(row_count, shown[i].number);
      rows.column(2).SetString(row_count, shown[i].message);
    }
  }
  rows.SetRowCount(row_count);
  // They stay what they are.
  std::vector<Condition> none;
  MySqlSink sink(channel_, *session(),
                 {.capabilities = capabilities_,
                  .charset = charset_,
                  .on_complete = [](const auto&) { return std::string(); },
                  .status = [this] { return StatusFlags(); },
                  .conditions = none,
                  .database = database_});
  HELIOS_TRY(sink.OnFields(fields));
  HELIOS_TRY(sink.OnRows(rows));
  HELIOS_TRY(sink.OnComplete({.returned_rows = row_count}));
  sink.Finish();
  return Status::Ok();
}

// --- the session

bool MySqlConnection::ChangeUser(std::string_view payload) {
  auto login = DecodeChangeUser(payload, capabilities_);
  if (!login.ok()) return AnswerStatus(login.status());
  login_deadline_us_ = NowUs() + server_.options().login_timeout_us;
  Leave();
  login_ = std::move(login).value();
  Status status = Authenticate(login_);
  if (status.ok()) status = BeginSession(login_);
  if (!status.ok()) {
    Refuse(status);
    return false;
  }
  return AnswerStatus(status);
}

bool MySqlConnection::ResetConnection() {
  const Oid role = session()->login_role();
  Leave();
  login_.database = database_;
  const Status status = BeginSession(login_, role);
  if (!status.ok()) {
    Refuse(status);
    return false;
  }
  return AnswerStatus(status);
}

Status MySqlConnection::SetOption(std::string_view payload) {
  HELIOS_TRY(const auto option, PayloadReader(payload).Int<uint16_t>());
  if (option > 1) return PayloadReader::Malformed();
  takes_several_statements_ = option == 0;
  session()->SetPolicy(MakePolicy());
  return Status::Ok();
}

// mysql_list_fields: a table, and a pattern for its columns, which clients of today leave empty.
bool MySqlConnection::ListFields(std::string_view payload) {
  const auto table = PayloadReader(payload).TerminatedText();
  if (!table.ok()) return AnswerStatus(table.status());
  std::string decoded;
  const auto name = ToUtf8(*table, &decoded);
  if (!name.ok()) return AnswerStatus(name.status());
  const std::string text = "SELECT";
  const auto prepared = session()->Prepare(sql::mysql::MakeFieldList(std::string(*name)), text, {});
  MySqlSink sink = MakeSink(text);
  if (!prepared.ok()) return EndCommand(prepared.status(), sink, text);
  for (const compute::FieldDescription& field : *(*prepared)->description.fields) {
    const size_t packet = channel_.BeginPacket();
    AppendColumnDefinition(sink.Define(field), &channel_.out());
    // The column's default, which is not told: a NULL.
    channel_.out().push_back('\xfb');
    channel_.EndPacket(packet);
  }
  std::string end;
  AppendRowsEnd({.status = StatusFlags()}, capabilities_, &end);
  channel_.Append(end);
  return EndCommand(Status::Ok(), sink, text);
}

}  // namespace helios::protocol::mysql
