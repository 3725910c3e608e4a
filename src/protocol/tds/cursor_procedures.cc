// The cursors of drivers. Each is static and read-only: its query runs to the end when it opens. A
// client that has asked for another kind learns that from the options that it gets back.
//
//   sp_cursoropen      cursor, text, options, concurrency, row count, parameters, values...
//   sp_cursorprepexec  handle, cursor, parameters, text, options, concurrency, row count, values...
//   sp_cursorexecute   handle, cursor, options, concurrency, row count, values...
//   sp_cursorfetch     cursor, way, row, row count
//   sp_cursorclose     cursor

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/codec.h"
#include "protocol/tds/internal/arguments.h"
#include "protocol/tds/procedures.h"

namespace helios::protocol::tds {
namespace {

// Bits of the options.
constexpr int32_t kForwardOnly = 0x04, kStatic = 0x08, kFastForward = 0x10, kKindMask = 0x1f;
constexpr int32_t kFetchesAtOnce = 0x2000, kClosesAtEnd = 0x4000;
constexpr int32_t kReadOnly = 1;
constexpr int32_t kUsualFetchCount = 20;

// Keeps the one result of a batch in a cursor. All else goes to the client.
class CursorFiller final : public tsql::BatchSink {
 public:
  CursorFiller(Cursor& cursor, size_t bytes_max, tsql::SessionHost& host, Reply& reply)
      : cursor_(cursor), bytes_max_(bytes_max), host_(host), reply_(reply) {}

  Status OnColumns(std::span<const tsql::Column> columns) override {
    if (!columns_.empty()) {
      return Error(ErrorCode::kInvalidCursorDefinition)
          .Message("a cursor cannot be opened on a batch with several results");
    }
    columns_.assign(columns.begin(), columns.end());
    is_in_result_ = true;
    return Status::Ok();
  }
  Status OnRows(const Chunk& rows) override {
    if (host_.IsInterrupted()) return Interrupted();
    if (rows.row_count() > 0) SettleColumns(&rows);
    std::string token;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      token.clear();
      HELIOS_TRY(encoder_->AppendRow(rows, row, host_.current_session().text_format(), &token));
      cursor_.AddRow(token);
      if (cursor_.byte_count() > bytes_max_) {
        return Error(ErrorCode::kProgramLimitExceeded)
            .Message("the cursors of a connection hold at most {} MB",
                     Procedures::kHeldBytesMax >> 20)
            .Hint("Read the result without a cursor: its rows then come as they are made.");
      }
    }
    return Status::Ok();
  }
  Status OnDone(const tsql::Done& done) override {
    if (!std::exchange(is_in_result_, false) || done.has_failed) return reply_.OnDone(done);
    SettleColumns(nullptr);
    return Status::Ok();
  }
  Status OnMessage(const tsql::Message& message) override { return reply_.OnMessage(message); }
  Status OnTransaction(tsql::TransactionChange change) override {
    return reply_.OnTransaction(change);
  }
  Status OnDatabase(std::string_view old_name, std::string_view new_name) override {
    return reply_.OnDatabase(old_name, new_name);
  }
  Status OnProcedureEnd(std::optional<int32_t>) override { return Status::Ok(); }

 private:
  void SettleColumns(const Chunk* first_rows) {
    if (encoder_.has_value()) return;
    encoder_.emplace(columns_, first_rows).AddRowStatus();
    std::string tokens;
    encoder_->AppendColumns(&tokens);
    cursor_.set_columns(std::move(tokens));
  }

  Cursor& cursor_;
  const size_t bytes_max_;
  tsql::SessionHost& host_;
  Reply& reply_;
  std::vector<tsql::Column> columns_;
  std::optional<RowEncoder> encoder_;
  bool is_in_result_ = false;
};

Status SendWindow(const Cursor& cursor, std::string_view rows, bool has_columns, Reply& reply) {
  std::string& out = reply.Tokens();
  if (has_columns) {
    out.append(cursor.columns());
  } else {
    out.push_back(static_cast<char>(Token::kColumns));
    AppendLittleEndian(&out, kNoLength);
  }
  out.append(rows);
  AppendDone({Token::kDoneInProcedure, kDoneMore, kSelectCommand}, &out);
  return reply.FlushIfLarge();
}

}  // namespace

Procedures::Outcome Procedures::DispatchCursor(Call& call, Reply& reply) {
  switch (call.procedure) {
    case Procedure::kCursorOpen: {
      HELIOS_TRY(const Prepared prepared, ReadBatch(call, 1, 5, reply));
      return OpenCursor(prepared.batch, call, {.cursor = 0, .options = 2, .values = 6}, reply);
    }
    case Procedure::kCursorPrepExec: {
      HELIOS_TRY(const tsql::BatchPtr batch, KeepBatch(call, 2, reply));
      return OpenCursor(batch, call, {.cursor = 1, .options = 4, .values = 7}, reply);
    }
    case Procedure::kCursorExecute: {
      HELIOS_TRY(const tsql::BatchPtr batch, FindBatch(call, reply));
      return OpenCursor(batch, call, {.cursor = 1, .options = 2, .values = 5}, reply);
    }
    default:
      return UseCursor(call, reply);
  }
}

Procedures::Outcome Procedures::OpenCursor(const tsql::BatchPtr& batch, Call& call,
                                           CursorPlaces places, Reply& reply) {
  if (batch == nullptr) return kCallFailed;
  HELIOS_TRY(const int32_t options, IntegerAt(call, places.options));
  HELIOS_TRY(const int32_t fetch_count, IntegerAt(call, places.options + 2, kUsualFetchCount));
  const int32_t wanted = options & kKindMask;
  SetInteger(call, places.cursor, 0);
  SetInteger(call, places.options,
             wanted == kForwardOnly || wanted == kFastForward ? wanted : kStatic);
  SetInteger(call, places.options + 1, kReadOnly);
  SetInteger(call, places.options + 2, 0);
  // What cannot be described yet says why when it runs.
  if (const auto columns = conversation_.Describe(batch); columns.ok() && columns->empty()) {
    HELIOS_TRY(reply.OnMessage({.number = 16954, .text = "Executing SQL directly; no cursor."}));
    return Execute(batch, call, places.values, reply);
  }
  Cursor cursor;
  CursorFiller filler(cursor, kHeldBytesMax - held_bytes_, host_, reply);
  HELIOS_TRY(const tsql::Outcome outcome,
             conversation_.Execute(batch, ArgumentsFrom(call, places.values), filler));
  if (outcome.has_failed) return kCallFailed;
  if (cursor.columns().empty()) return outcome;

  const bool fetches = (options & kFetchesAtOnce) != 0;
  const std::string_view rows = *cursor.Fetch(FetchWay::kFirst, 0, fetches ? fetch_count : 0);
  const bool closes = fetches && (options & kClosesAtEnd) != 0 && cursor.row_count() < fetch_count;
  int32_t handle = 0;
  if (!closes) {
    HELIOS_TRY(handle, NewHandle(cursor.byte_count()));
  }
  SetInteger(call, places.cursor, handle);
  SetInteger(call, places.options + 2, fetches ? cursor.window_count() : cursor.row_count());
  HELIOS_TRY(SendWindow(cursor, rows, /*has_columns=*/true, reply));
  if (!closes) cursors_.emplace(handle, std::move(cursor));
  return kCallSucceeded;
}

Procedures::Outcome Procedures::UseCursor(Call& call, Reply& reply) {
  HELIOS_TRY(const int32_t handle, IntegerAt(call, 0));
  const auto found = cursors_.find(handle);
  if (found == cursors_.end()) {
    return FailCall(
        16909, fmt::format("{}: There is no cursor with the handle {}.", call.name, handle), reply);
  }
  Cursor& cursor = found->second;
  switch (call.procedure) {
    case Procedure::kCursorClose:
      held_bytes_ -= cursor.byte_count();
      cursors_.erase(found);
      return kCallSucceeded;
    case Procedure::kCursor:
      return FailCall(16929, "The cursor is READ ONLY.", reply);
    case Procedure::kCursorOption: {
      // A name serves only WHERE CURRENT OF, which no such cursor allows. Drivers give one anyway.
      constexpr int32_t kNameOption = 2;
      HELIOS_TRY(const int32_t option, IntegerAt(call, 1));
      if (option == kNameOption) return kCallSucceeded;
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("the option {} of sp_cursoroption is not supported", option);
    }
    default:
      break;
  }
  HELIOS_TRY(const int32_t way, IntegerAt(call, 1, static_cast<int32_t>(FetchWay::kNext)));
  HELIOS_TRY(const int32_t row, IntegerAt(call, 2));
  HELIOS_TRY(const int32_t count, IntegerAt(call, 3, kUsualFetchCount));
  const bool is_info = static_cast<FetchWay>(way) == FetchWay::kInfo;
  if (!is_info) {
    HELIOS_TRY(const std::string_view rows, cursor.Fetch(static_cast<FetchWay>(way), row, count));
    HELIOS_TRY(SendWindow(cursor, rows, !call.knows_columns, reply));
  }
  SetInteger(call, 2, cursor.position());
  SetInteger(call, 3, is_info ? cursor.row_count() : cursor.window_count());
  return kCallSucceeded;
}

}  // namespace helios::protocol::tds
