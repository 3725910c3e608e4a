// The steps of a call, in their order: parse, describe or execute, define, fetch, commit.
#include "protocol/oracle/statements.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/types/text.h"
#include "dialect/oracle/errors/errors.h"
#include "protocol/oracle/first_row.h"

namespace helios::protocol::oracle {
namespace {

using helios::oracle::StatementKind;

constexpr size_t kRowErrorCountMax = 65535;

Status NoSuchCursor() { return sql::dialect::oracle::Numbered(1001, "invalid cursor"); }

// Whether the rows of an array behind this error may still be executed.
bool ConcernsOneRow(const Status& error) {
  const std::string_view state = SqlState(error.code());
  return state.starts_with("22") || state.starts_with("23") || state.starts_with("44") ||
         state.starts_with("P0");
}

bool IsChange(StatementKind kind) {
  return kind != StatementKind::kQuery && kind != StatementKind::kBlock &&
         kind != StatementKind::kOther;
}

// The protocol has no call for it: drivers send a block.
bool AsksForObjectType(const helios::oracle::Statement& statement, std::string_view text) {
  return statement.kind() == StatementKind::kBlock &&
         text.find(":ret_val := dbms_pickler.get_type_shape(") != std::string_view::npos;
}

}  // namespace

Result<Statements::Request> Statements::Read(Function function, Reader& reader) {
  using sql::dialect::oracle::Numbered;
  Request request{.call = DecodeStatementCall(function, reader, form_)};
  HELIOS_TRY(reader.status());
  StatementCall& call = request.call;
  const helios::oracle::Statement* statement = nullptr;
  if (call.text.has_value()) {
    if (call.text->ends_with('\0')) call.text->pop_back();
    HELIOS_TRY(ValidateUtf8(*call.text));
    HELIOS_TRY(request.statement, Prepare(*call.text));
    statement = request.statement.get();
    if (AsksForObjectType(*statement, *call.text)) {
      return Unsupported("looking up an object type, as by gettype or getDbObjectClass,");
    }
  } else {
    const auto found = cursors_.find(call.cursor_id);
    if (found == cursors_.end()) return NoSuchCursor();
    statement = found->second.statement.get();
    if (call.binds.empty() && call.executes) call.binds = found->second.binds;
  }
  // A REF CURSOR has been executed by its block.
  if (statement == nullptr) call.executes = call.describes = false;
  if (!call.executes) return request;
  const std::vector<helios::oracle::Placeholder>& placeholders = statement->placeholders();
  if (call.binds.size() < placeholders.size()) return Numbered(1008, "not all variables bound");
  if (call.binds.size() > placeholders.size())
    return Numbered(1006, "bind variable does not exist");
  std::vector<bool> is_sent = FindSent(call, *statement);
  if (function == Function::kExecuteAgain && !form_.obeys_directions() &&
      statement->kind() == StatementKind::kBlock && call.execution_count == 1) {
    HELIOS_TRY(FindSentByCount(call, reader, &is_sent));
  }
  if (statement->kind() == StatementKind::kQuery) call.execution_count = 1;
  request.values =
      BindRows::Decode(reader, call.binds, is_sent, statement->kind() == StatementKind::kBlock,
                       call.execution_count);
  HELIOS_TRY(reader.status());
  return request;
}

std::vector<bool> Statements::FindSent(const StatementCall& call,
                                       const helios::oracle::Statement& statement) const {
  const std::vector<helios::oracle::Placeholder>& placeholders = statement.placeholders();
  std::vector<bool> is_sent(placeholders.size());
  for (size_t i = 0; i < is_sent.size(); ++i) {
    is_sent[i] =
        !call.binds[i].has_no_value && (!placeholders[i].is_returning || call.sends_returning);
  }
  if (call.function == Function::kExecuteAgain && !form_.obeys_directions()) {
    // The driver leaves out what its application has declared as OUT, and does not say which.
    const std::vector<bool>& is_only_output = cursors_.at(call.cursor_id).is_only_output;
    for (size_t i = 0; i < std::min(is_only_output.size(), is_sent.size()); ++i) {
      if (is_only_output[i]) is_sent[i] = false;
    }
  }
  return is_sent;
}

Status Statements::FindSentByCount(const StatementCall& call, Reader reader,
                                   std::vector<bool>* is_sent) const {
  // An IN OUT bind that came as NULL looked like an OUT bind, but now it has a value.
  const std::vector<bool>& is_only_output = cursors_.at(call.cursor_id).is_only_output;
  std::vector<size_t> doubtful;
  for (size_t i = 0; i < std::min(is_only_output.size(), is_sent->size()); ++i) {
    if (is_only_output[i] && call.binds[i].type != WireType::kCursor) doubtful.push_back(i);
  }
  if (doubtful.empty()) return Status::Ok();
  const auto has_more = [&reader] { return reader.ok() && !Reader(reader).Finish().ok(); };
  BindRows::Decode(reader, call.binds, *is_sent, true, 1);
  if (!has_more()) return reader.status();
  if (std::ranges::count(*is_sent, true) == 0) reader.Expect(MessageType::kRow);
  size_t further_count = 0;
  for (; further_count <= doubtful.size() && has_more(); ++further_count) reader.Bytes();
  HELIOS_TRY(reader.status());
  const bool has_lobs = std::ranges::any_of(call.binds, &WireFormat::is_lob);
  if (further_count != doubtful.size() || has_lobs) {
    return Unsupported(
        "executing a block again whose IN OUT bind was NULL, beside an OUT bind or a LOB,");
  }
  for (const size_t i : doubtful) (*is_sent)[i] = true;
  return Status::Ok();
}

Status Statements::DescribeAlone(const Request& request) {
  helios::oracle::Statement* statement = request.statement.get();
  std::vector<WireColumn> columns;
  if (statement == nullptr) {
    const Cursor& cursor = cursors_.at(request.call.cursor_id);
    columns = cursor.columns;
    statement = cursor.statement.get();
  }
  if (columns.empty() && statement != nullptr) {
    HELIOS_TRY(const auto described, conversation_.Describe(*statement));
    columns = DescribeColumns(described);
  }
  if (request.call.function == Function::kDescribeObject) {
    AppendTable(columns, &host_.answer());
  } else {
    AppendColumnsAlone(columns, form_, &host_.answer());
  }
  return Status::Ok();
}

Result<helios::oracle::StatementPtr> Statements::Prepare(const std::string& text) {
  if (auto parked = parked_.extract(text); !parked.empty()) return std::move(parked.mapped());
  return conversation_.Prepare(text);
}

void Statements::Park(uint32_t cursor_id, const std::string& text) {
  constexpr size_t kParkedCountMax = 128, kParkedBytesMax = 64 << 10;
  if (text.size() <= kParkedBytesMax) {
    if (parked_.size() == kParkedCountMax) parked_.clear();
    parked_[text] = std::move(cursors_.at(cursor_id).statement);
  }
  Close(cursor_id);
}

Result<uint32_t> Statements::OpenCursor() {
  constexpr uint32_t kIdMax = 32767;
  if (cursors_.size() >= kCursorCountMax) {
    return sql::dialect::oracle::Numbered(
        1000, fmt::format("maximum open cursors exceeded ({})", kCursorCountMax));
  }
  // An id comes again as late as possible, so that a stale one finds nothing.
  do {
    last_cursor_id_ = last_cursor_id_ % kIdMax + 1;
  } while (!cursors_.try_emplace(last_cursor_id_).second);
  return last_cursor_id_;
}

void Statements::DropRows(uint32_t cursor_id) {
  if (const auto found = cursors_.find(cursor_id); found != cursors_.end()) {
    found->second.rows.reset();
  }
}

Status Statements::Run(Request request, Ending* ending) {
  const StatementCall& call = request.call;
  ending->cursor_id = call.cursor_id;
  if (call.function == Function::kDescribe || call.function == Function::kDescribeObject) {
    return DescribeAlone(request);
  }
  const bool is_new = !cursors_.contains(call.cursor_id);
  if (is_new) {
    ending->cursor_id = 0;
    HELIOS_TRY(ending->cursor_id, OpenCursor());
  }
  Cursor& cursor = cursors_.at(ending->cursor_id);
  if (request.statement != nullptr) {
    cursor.rows.reset();
    cursor = {.statement = std::move(request.statement)};
  }
  if (!call.binds.empty()) cursor.binds = call.binds;
  const bool was_in_transaction = conversation_.is_in_transaction();
  Status status = RunSteps(request, cursor, ending);
  const bool has_run = status.ok();
  if (call.commits && conversation_.is_in_transaction()) {
    if (status.ok() && ending->row_errors.empty()) {
      status = conversation_.Commit();
    } else if (!was_in_transaction && ending->row_count == 0) {
      // A client with autocommit would never end this empty transaction.
      (void)conversation_.Rollback().ok();
    }
  }
  if (!is_new) return status;
  if (form_.parses_again_without_cursor() && call.text.has_value() &&
      (cursor.counts_rows || IsChange(cursor.statement->kind()))) {
    // With a cursor, the driver would execute again without saying whether it wants counts of rows.
    Park(std::exchange(ending->cursor_id, 0), *call.text);
  } else if (!has_run) {
    // Not every driver closes a cursor of which it has only heard with an error.
    Close(std::exchange(ending->cursor_id, 0));
  }
  return status;
}

Status Statements::RunSteps(const Request& request, Cursor& cursor, Ending* ending) {
  const StatementCall& call = request.call;
  const bool is_query =
      cursor.statement == nullptr || cursor.statement->kind() == StatementKind::kQuery;
  if (call.executes && !is_query) return ExecuteRows(request, cursor, ending);
  bool is_described = false;
  if (call.executes) {
    HELIOS_TRY(ExecuteQuery(request, cursor, &is_described));
  } else if (call.text.has_value() || call.describes) {
    HELIOS_TRY(const auto columns, conversation_.Describe(*cursor.statement));
    if (is_query) SendDescription(cursor, DescribeColumns(columns));
  }
  if (!call.defines.empty()) HELIOS_TRY(Define(cursor, call.defines));
  // A client that has just learnt of LOBs first says how it wants them.
  const bool awaits_defines = is_described && call.defines.empty() &&
                              std::ranges::any_of(cursor.formats, [](const WireFormat& format) {
                                return format.is_lob() || format.is_long();
                              });
  if (call.fetch_count > 0 && !awaits_defines) HELIOS_TRY(Fetch(cursor, call.fetch_count, ending));
  if (call.text.has_value()) AppendExecutionFacts(ending->cursor_id, nullptr, &host_.answer());
  return Status::Ok();
}

Result<std::vector<helios::oracle::Bind>> Statements::BindsOf(const Cursor& cursor,
                                                              const BindRows& values,
                                                              size_t row) const {
  std::vector<helios::oracle::Bind> binds(cursor.binds.size());
  for (size_t i = 0; i < binds.size(); ++i) {
    const WireFormat& format = cursor.binds[i];
    const std::string_view bytes = values.At(row, i);
    helios::oracle::Bind& bind = binds[i];
    bind.is_cursor = format.type == WireType::kCursor;
    if (format.is_lob() && !bytes.empty()) {
      HELIOS_TRY(bind.value, lobs_.ValueOf(bytes));
    } else {
      HELIOS_TRY(bind.value, DecodeValue(format, bind.is_cursor ? "" : bytes));
    }
    const bool has_room = format.type == WireType::kVarchar || format.type == WireType::kChar ||
                          format.type == WireType::kRaw;
    // A unit of UTF-16 may take three bytes in the engine.
    if (has_room)
      bind.bytes_max = format.bytes_max + (format.is_national ? format.bytes_max / 2 : 0);
  }
  return binds;
}

Status Statements::ExecuteQuery(const Request& request, Cursor& cursor, bool* is_described) {
  cursor.rows.reset();
  cursor.is_exhausted = false;
  cursor.fetched_count = 0;
  HELIOS_TRY(auto binds, BindsOf(cursor, request.values, 0));
  HELIOS_TRY(helios::oracle::Outcome outcome, conversation_.Execute(*cursor.statement, binds));
  if (outcome.cursor == nullptr) return NoSuchCursor();
  // The types change with those of the binds, and with the tables.
  HELIOS_TRY(std::vector<WireColumn> columns, DescribeByFirstRow(&outcome.cursor));
  cursor.rows = std::move(outcome.cursor);
  *is_described = request.call.describes || columns != cursor.columns;
  if (*is_described) SendDescription(cursor, std::move(columns));
  return Status::Ok();
}

Result<uint64_t> Statements::ExecuteRow(const Request& request, Cursor& cursor, size_t row) {
  const BindRows& values = request.values;
  HELIOS_TRY(host_.CheckInterruption());
  HELIOS_TRY(auto binds, BindsOf(cursor, values, row));
  HELIOS_TRY(const helios::oracle::Outcome outcome,
             conversation_.Execute(*cursor.statement, binds));
  const size_t begin = host_.answer().size();
  if (Status appended = AppendOutputs(cursor, binds, values, row); !appended.ok()) {
    host_.answer().resize(begin);
    return appended;
  }
  if (request.call.function == Function::kExecute) {
    cursor.is_only_output = cursor.is_output;
    for (size_t i = 0; i < cursor.is_only_output.size(); ++i) {
      if (!values.At(row, i).empty()) cursor.is_only_output[i] = false;
    }
  }
  HELIOS_TRY(host_.SendSome());
  return outcome.row_count;
}

Status Statements::ExecuteRows(const Request& request, Cursor& cursor, Ending* ending) {
  constexpr int32_t kErrorsInArray = 24381;
  const StatementCall& call = request.call;
  const bool is_change = IsChange(cursor.statement->kind());
  cursor.counts_rows = call.counts_rows.value_or(cursor.counts_rows);
  if (is_change && call.sends_returning) SendReturningDirections(cursor);
  std::vector<uint64_t> counts;
  Status status;
  for (uint32_t row = 0; row < call.execution_count; ++row) {
    const Result<uint64_t> count = ExecuteRow(request, cursor, row);
    if (!count.ok()) {
      if (!call.collects_errors || !is_change || !ConcernsOneRow(count.status()) ||
          ending->row_errors.size() == kRowErrorCountMax) {
        status = count.status();
        break;
      }
      ending->row_errors.push_back({row, helios::oracle::MessageOf(count.status())});
      // RETURNING has given no rows. Clients count the executions by these messages.
      const std::vector<helios::oracle::Bind> none(cursor.binds.size());
      HELIOS_TRY(AppendOutputs(cursor, none, request.values, row));
    }
    ending->row_count += count.ok() ? *count : 0;
    if (cursor.counts_rows) counts.push_back(count.ok() ? *count : 0);
  }
  if (!ending->row_errors.empty()) {
    ending->error = {.number = kErrorsInArray, .text = "ORA-24381: error(s) in array DML"};
  }
  if (cursor.counts_rows || (status.ok() && call.text.has_value())) {
    const bool is_kept = status.ok() || ending->cursor_id == call.cursor_id;
    AppendExecutionFacts(is_kept ? ending->cursor_id : 0, cursor.counts_rows ? &counts : nullptr,
                         &host_.answer());
  }
  // Drivers ask anew for each call that collects errors.
  if (call.collects_errors) cursor.counts_rows = false;
  return status;
}

}  // namespace helios::protocol::oracle
