// One call within a session: it is read to its end, run, and answered.
#include <fmt/format.h>

#include <utility>

#include "common/sys/log.h"
#include "common/types/text.h"
#include "protocol/oracle/internal/oracle_connection.h"

namespace helios::protocol::oracle {
namespace {

bool IsStatementCall(Function function) {
  return function == Function::kExecute || function == Function::kExecuteAgain ||
         function == Function::kExecuteAgainAndFetch || function == Function::kFetch ||
         function == Function::kDescribe || function == Function::kDescribeObject;
}

Status UnknownFunction(Function function) {
  if (function == Function::kAuthenticate) return Unsupported("changing a password by the driver");
  return Unsupported(fmt::format("the function {} of the protocol", static_cast<int>(function)));
}

Status RunQuietly(helios::oracle::Conversation& conversation, std::string_view text,
                  std::vector<helios::oracle::Bind> binds) {
  HELIOS_TRY(const helios::oracle::StatementPtr statement, conversation.Prepare(text));
  HELIOS_TRY(const helios::oracle::Outcome outcome, conversation.Execute(*statement, binds));
  if (outcome.cursor == nullptr) return Status::Ok();
  return outcome.cursor->Fetch(2, [](const Chunk&) { return Status::Ok(); }).status();
}

}  // namespace

void OracleConnection::AnswerCall() {
  ending_ = {};
  has_break_ = false;
  idle_since_us_ = sys::SystemClock().MonotonicMicros();
  Reader reader(message_, [this] { return ReadMore(); });
  Result<Call> call = ReadCall(reader);
  if (is_over_) return;
  Status status = has_break_ ? CheckInterruption() : call.status();
  if (status.ok()) {
    // A break may have been read together with its call.
    has_break_ = !packets_.empty();
    server_.attention_watch().Add(this);
    const bool logs_off = call->function == Function::kLogoff;
    status = ToldOutcome(RunCall(std::move(call).value()));
    server_.attention_watch().Remove(this);
    if (status.ok() && logs_off) Leave();
    if (is_over_) return;
    if (status.ok()) return SendAnswer();
    NoteError(status);
    is_over_ = IsLast(status);
    if (has_break_ && !is_over_) return Resynchronize();
  } else if (!has_break_ && reader.is_short()) {
    NoteError(Unsupported("a call of more than 256 MB"));
    return Resynchronize();
  } else {
    NoteError(status);
    session()->LogError(status, "");
    is_over_ = status.Is(ErrorCode::kProtocolViolation);
    // Nobody knows where the message ends.
    if (!is_over_) return Resynchronize();
  }
  AppendEnding(ending_, &answer_);
  SendAnswer();
}

void OracleConnection::NoteError(const Status& error) {
  server_.metrics().errors.Add();
  ending_.error = helios::oracle::MessageOf(error);
  ending_.is_in_transaction = conversation_ != nullptr && conversation_->is_in_transaction();
}

Result<OracleConnection::Call> OracleConnection::ReadCall(Reader& reader) {
  Call call;
  while (true) {
    const auto type = static_cast<MessageType>(reader.Byte());
    if (type != MessageType::kCall && type != MessageType::kPiggyback) {
      reader.Fail(Malformed("a call was expected"));
    }
    call.function = static_cast<Function>(reader.Byte());
    ending_.sequence = reader.Byte();
    HELIOS_TRY(reader.status());
    if (type == MessageType::kCall) break;
    HELIOS_TRY(TakePiggyback(call.function, reader));
  }
  using enum Function;
  if (IsStatementCall(call.function)) {
    HELIOS_TRY(call.request, statements_->Read(call.function, reader));
  } else if (call.function == kLob) {
    call.lob = DecodeLobCall(reader);
  } else if (call.function == kVersion) {
    reader.Skip("pnpp");
  } else if (call.function != kCommit && call.function != kRollback && call.function != kPing &&
             call.function != kLogoff) {
    return UnknownFunction(call.function);
  }
  HELIOS_TRY(reader.Finish());
  return call;
}

Status OracleConnection::TakePiggyback(Function function, Reader& reader) {
  switch (function) {
    case Function::kCloseCursors:
      for (const uint32_t id : DecodeCursorIds(reader)) statements_->Close(id);
      break;
    case Function::kCancelCursors:
      for (const uint32_t id : DecodeCursorIds(reader)) statements_->DropRows(id);
      break;
    case Function::kLob: {
      const LobCall call = DecodeLobCall(reader);
      std::string unsent;
      if (reader.ok()) return lobs_->Answer(call, &unsent);
      break;
    }
    case Function::kSetTags:
      for (auto& [name, value] : DecodeTags(reader, form_)) {
        if (reader.ok()) new_settings_[name] = std::move(value);
      }
      break;
    case Function::kSetSchema:
      reader.Pointer();
      if (std::string schema = reader.Characters(reader.Number(), form_); reader.ok()) {
        new_schema_ = std::move(schema);
      }
      break;
    default:
      return UnknownFunction(function);
  }
  return reader.status();
}

Status OracleConnection::ApplySettings() {
  for (const auto& [name, value] : std::exchange(new_settings_, {})) {
    HELIOS_TRY(ValidateUtf8(value));
    // An empty text is NULL, which resets a setting. That fails for one that was never set.
    if (value == session()->GetSetting(name)) continue;
    HELIOS_TRY(RunQuietly(*conversation_, "SELECT set_config(:1, :2, FALSE) FROM dual",
                          {{.value = Value::Text(name)}, {.value = Value::Text(value)}}));
  }
  const std::optional<std::string> schema = std::exchange(new_schema_, {});
  if (!schema.has_value()) return Status::Ok();
  HELIOS_TRY(ValidateUtf8(*schema));
  return RunQuietly(*conversation_, "ALTER SESSION SET CURRENT_SCHEMA = " + *schema, {});
}

Status OracleConnection::RunCall(Call call) {
  HELIOS_TRY(ApplySettings());
  if (call.request.has_value()) {
    const bool executes = call.request->call.executes;
    const int64_t begin_us = idle_since_us_;
    Status status = statements_->Run(*std::move(call.request), &ending_);
    if (executes) {
      server_.metrics().statements.Add();
      server_.metrics().statement_seconds.ObserveMicros(sys::SystemClock().MonotonicMicros() -
                                                        begin_us);
    }
    HELIOS_TRY(std::move(status));
  }
  if (call.function == Function::kLob) HELIOS_TRY(lobs_->Answer(call.lob, &answer_));
  if (call.function == Function::kCommit) HELIOS_TRY(conversation_->Commit());
  if (call.function == Function::kRollback) HELIOS_TRY(conversation_->Rollback());
  if (call.function == Function::kVersion) {
    const std::string banner = "HeliosDB " + server_.options().version;
    AppendType(MessageType::kParameters, &answer_);
    AppendNumber(banner.size(), &answer_);
    if (form_.counts_texts) AppendByte(banner.size(), &answer_);
    answer_ += banner;
    AppendNumber(kReleaseNumber, &answer_);
  }
  ending_.is_in_transaction = conversation_->is_in_transaction();
  if (call.request.has_value() || call.function == Function::kLob) {
    AppendEnding(ending_, &answer_);
  } else {
    AppendStatus(ending_.is_in_transaction, &answer_);
  }
  return Status::Ok();
}

}  // namespace helios::protocol::oracle
