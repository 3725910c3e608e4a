#include "protocol/tds/reply.h"

#include <utility>

#include "common/base/codec.h"

namespace helios::protocol::tds {
namespace {

uint16_t CommandNumber(tsql::Command command) {
  switch (command) {
    case tsql::Command::kSelect:
      return kSelectCommand;
    case tsql::Command::kInsert:
      return kInsertCommand;
    case tsql::Command::kUpdate:
      return kUpdateCommand;
    case tsql::Command::kDelete:
      return kDeleteCommand;
    case tsql::Command::kMerge:
      return kMergeCommand;
    case tsql::Command::kOther:
      break;
  }
  return 0;
}

}  // namespace

Status Interrupted() {
  return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
}

void Reply::SendHeldDone() {
  if (!held_done_.has_value()) return;
  held_done_->status |= kDoneMore;
  AppendDone(*held_done_, &channel_.out());
  held_done_.reset();
}

void Reply::SendHeldColumns(const Chunk* first_rows) {
  if (!held_columns_.has_value()) return;
  encoder_.emplace(*held_columns_, first_rows);
  held_columns_.reset();
  encoder_->AppendColumns(&channel_.out());
}

std::string& Reply::Tokens() {
  SendHeldDone();
  return channel_.out();
}

Status Reply::NoteOutcome(Status status) {
  if (!status.ok()) is_broken_ = true;
  return status;
}

Status Reply::FlushIfLarge() {
  if (is_broken_) return Error(ErrorCode::kConnectionFailure).Message("the client is gone");
  return NoteOutcome(channel_.FlushIfLarge());
}

Status Reply::OnColumns(std::span<const tsql::Column> columns) {
  SendHeldDone();
  held_columns_.emplace(columns.begin(), columns.end());
  return Status::Ok();
}

Status Reply::OnRows(const Chunk& rows) {
  if (host_.IsInterrupted()) return Interrupted();
  if (rows.row_count() == 0) return Status::Ok();
  SendHeldColumns(&rows);
  HELIOS_CHECK(encoder_.has_value());
  const TextFormat& format = host_.current_session().text_format();
  for (size_t row = 0; row < rows.row_count(); ++row) {
    HELIOS_TRY(encoder_->AppendRow(rows, row, format, &channel_.out()));
    HELIOS_TRY(FlushIfLarge());
  }
  return Status::Ok();
}

Status Reply::OnDone(const tsql::Done& done) {
  // Without columns, drivers raise the error where the statement is run, not where it is read.
  if (done.has_failed) held_columns_.reset();
  SendHeldColumns(nullptr);
  const bool has_result = encoder_.has_value();
  encoder_.reset();
  const bool is_inside = is_in_call_ || done.is_in_procedure;
  const bool has_failed = std::exchange(has_open_error_, false) || done.has_failed;
  // Some drivers would take it for a result.
  if (is_inside && !has_result && !has_failed && !done.row_count.has_value()) return Status::Ok();
  SendHeldDone();
  held_done_ = {.token = is_inside ? Token::kDoneInProcedure : Token::kDone,
                .status = static_cast<uint16_t>((has_failed ? kDoneError : 0) |
                                                (done.row_count.has_value() ? kDoneCount : 0)),
                .command = CommandNumber(done.command),
                .row_count = done.row_count.value_or(0)};
  return FlushIfLarge();
}

Status Reply::OnMessage(const tsql::Message& message) {
  if (message.is_error()) {
    has_open_error_ = true;
    ++error_count_;
  }
  AppendMessage(message, &Tokens());
  return FlushIfLarge();
}

Status Reply::OnTransaction(tsql::TransactionChange change) {
  if (change == tsql::TransactionChange::kBegin) ++*transaction_number_;
  std::string descriptor;
  AppendLittleEndian(&descriptor, *transaction_number_);
  // Before a DONE that is held back: drivers stop reading there, and must know of this by then.
  if (change == tsql::TransactionChange::kBegin) {
    AppendChange(Change::kBegin, descriptor, "", &channel_.out());
  } else {
    const bool commits = change == tsql::TransactionChange::kCommit;
    AppendChange(commits ? Change::kCommit : Change::kRollback, "", descriptor, &channel_.out());
  }
  return FlushIfLarge();
}

Status Reply::OnDatabase(std::string_view old_name, std::string_view new_name) {
  AppendChange(Change::kDatabase, new_name, old_name, &Tokens());
  AppendChange(Change::kCollation, kCollation, "", &Tokens());
  return FlushIfLarge();
}

Status Reply::OnProcedureEnd(std::optional<int32_t> return_code) {
  return EndCall(return_code, {});
}

Status Reply::EndCall(std::optional<int32_t> return_code, std::span<const tsql::Argument> arguments,
                      bool has_failed) {
  if (return_code.has_value()) AppendReturnStatus(*return_code, &Tokens());
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (!arguments[i].is_output) continue;
    HELIOS_TRY(
        AppendReturnValue(arguments[i], i, host_.current_session().text_format(), &Tokens()));
  }
  SendHeldDone();
  has_failed = std::exchange(has_open_error_, false) || has_failed || !return_code.has_value();
  held_done_ = {Token::kDoneProcedure, has_failed ? kDoneError : uint16_t{0}, kExecuteCommand};
  return FlushIfLarge();
}

void Reply::Fail(const tsql::Message* message) {
  held_columns_.reset();
  encoder_.reset();
  SendHeldDone();
  if (message != nullptr) {
    ++error_count_;
    AppendMessage(*message, &channel_.out());
  }
  has_open_error_ = false;
  held_done_ = {is_in_call_ ? Token::kDoneProcedure : Token::kDone, kDoneError};
}

Status Reply::Finish(int64_t deadline_us) {
  HELIOS_TRY(is_broken_ ? FlushIfLarge() : Status::Ok());
  if (held_done_.has_value() && held_done_->token == Token::kDoneInProcedure) SendHeldDone();
  const DoneToken last{.status = has_open_error_ ? kDoneError : uint16_t{0}};
  AppendDone(held_done_.value_or(last), &channel_.out());
  held_done_.reset();
  return NoteOutcome(channel_.EndMessage(deadline_us));
}

}  // namespace helios::protocol::tds
