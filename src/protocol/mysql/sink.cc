#include "protocol/mysql/sink.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "dialect/mysql/parser/own_statements.h"
#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

using sql::ast::StatementKind;

constexpr char kLocalFileByte = '\xfb';
constexpr uint16_t kStatusOutParameters = 0x1000;
constexpr size_t kConditionsMax = 1024;  // MySQL's max_error_count.
constexpr size_t kFilePieceBytes = size_t{128} << 10;

uint16_t Count16(size_t count) { return static_cast<uint16_t>(std::min<size_t>(count, 0xffff)); }

// What MySQL's command line shows below the result.
std::string InfoOf(const compute::StatementFacts& facts, size_t warning_count) {
  const uint64_t affected = facts.affected_rows.value_or(0);
  switch (facts.kind) {
    case StatementKind::kUpdate:
      return fmt::format("Rows matched: {}  Changed: {}  Warnings: {}", affected,
                         affected - facts.unchanged_rows, warning_count);
    case StatementKind::kInsert:
      if (affected <= 1) return {};
      return fmt::format("Records: {}  Duplicates: 0  Warnings: {}", affected, warning_count);
    case StatementKind::kCopy:
      return fmt::format("Records: {}  Deleted: 0  Skipped: 0  Warnings: {}", affected,
                         warning_count);
    case StatementKind::kAlterTable:
    case StatementKind::kCreateIndex:
      return fmt::format("Records: 0  Duplicates: 0  Warnings: {}", warning_count);
    default:
      return {};
  }
}

void EncodeNames(const Charset* encoding, ColumnDefinition* column) {
  if (encoding == nullptr) return;
  for (std::string* name : {&column->schema, &column->table, &column->original_table, &column->name,
                            &column->original_name}) {
    *name = encoding->EncodeLossy(*name);
  }
}

Status NoCopyOut() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("COPY TO STDOUT is not for MySQL's clients");
}

}  // namespace

Status MySqlSink::Check(Status status) {
  if (status.Is(ErrorCode::kConnectionFailure)) is_broken_ = true;
  return status;
}

void MySqlSink::BeginStatement() {
  if (std::exchange(is_new_, false)) options_.conditions.clear();
}

void MySqlSink::NoteError(const WireError& error) {
  BeginStatement();
  options_.conditions.push_back({"Error", error.number, error.message});
}

// --- rows

ColumnDefinition MySqlSink::Define(const compute::FieldDescription& field) const {
  const auto origin = field.table == kInvalidOid ? std::nullopt : session_.FindOrigin(field);
  ColumnDefinition column = DefineColumn(field, origin, options_.charset.wire);
  constexpr uint16_t kNumberFlag = 32768;  // Clients' libraries add it by the type.
  column.flags &= ~kNumberFlag;
  // SHOW TABLES names the database there, which its parser does not know.
  if (column.name == "Tables_in_") column.name += options_.database;
  EncodeNames(options_.charset.encoding, &column);
  return column;
}

void MySqlSink::SendFields(std::span<const compute::FieldDescription> fields) {
  std::string payload;
  for (const compute::FieldDescription& field : fields) {
    payload.clear();
    AppendColumnDefinition(Define(field), &payload);
    channel_.Append(payload);
  }
}

void MySqlSink::SendHead(std::span<const compute::FieldDescription> fields) {
  std::string payload;
  AppendLengthEncoded(fields.size(), &payload);
  channel_.Append(payload);
  SendFields(fields);
}

void MySqlSink::EndFields() {
  if ((options_.capabilities & kDeprecateEof) == 0) SendRowsEnd({}, 0);
}

void MySqlSink::ExpectRows(RowKind kind, const std::vector<compute::FieldDescription>& fields) {
  expected_ = &fields;
  expected_kind_ = kind;
}

void MySqlSink::ContinueRows(const std::vector<compute::FieldDescription>& fields) {
  rows_ = std::make_unique<RowEncoder>(RowKind::kBinary, fields);
}

void MySqlSink::SendExpected() {
  if (expected_ == nullptr) return;
  SendHead(*expected_);
  EndFields();
  rows_ = std::make_unique<RowEncoder>(expected_kind_, *expected_);
  rows_->Limit(options_.rows_max);
  expected_ = nullptr;
}

Status MySqlSink::SendCursor(const std::vector<compute::FieldDescription>& fields) {
  SendHead(fields);
  SendRowsEnd({}, kStatusCursorExists);
  return Check(channel_.FlushIfLarge());
}

Status MySqlSink::OnOutputFields(std::span<const compute::FieldDescription> fields) {
  BeginStatement();
  SendHead(fields);
  if ((options_.capabilities & kDeprecateEof) == 0) {
    SendRowsEnd({}, kStatusOutParameters | kStatusMoreResults);
  }
  rows_ = std::make_unique<RowEncoder>(row_kind_, fields);
  return Status::Ok();
}

Status MySqlSink::OnFields(std::span<const compute::FieldDescription> fields) {
  // A query of a procedure has failed behind its head, and a handler goes on.
  if (std::exchange(rows_, nullptr) != nullptr) SendRowsEnd({}, kStatusMoreResults);
  BeginStatement();
  SendHead(fields);
  EndFields();
  rows_ = std::make_unique<RowEncoder>(row_kind_, fields);
  rows_->Limit(options_.rows_max);
  return Status::Ok();
}

Status MySqlSink::OnRows(const Chunk& rows) {
  SendExpected();
  return Check(rows_->Send(rows, session_.text_format(), options_.charset.encoding, channel_));
}

// --- ends

Status MySqlSink::OnComplete(const compute::StatementFacts& facts) {
  BeginStatement();
  SendExpected();
  std::string changes = options_.on_complete(facts);
  is_new_ = true;
  returned_rows_ = facts.returned_rows;
  if (!facts.more_follow) {
    end_ = {std::move(changes), facts};
    return Status::Ok();
  }
  SendEnd(changes, facts, kStatusMoreResults | (facts.is_of_outputs ? kStatusOutParameters : 0));
  return Check(channel_.FlushIfLarge());
}

void MySqlSink::Finish(uint16_t flags) {
  if (end_.has_value()) SendEnd(end_->changes, end_->facts, flags);
  end_.reset();
}

void MySqlSink::SendRowsEnd(std::string_view changes, uint16_t flags) {
  std::string payload;
  AppendRowsEnd({.status = static_cast<uint16_t>(options_.status() | flags),
                 .warning_count = Count16(options_.conditions.size()),
                 .changes = changes},
                options_.capabilities, &payload);
  channel_.Append(payload);
}

void MySqlSink::SendEnd(std::string_view changes, const compute::StatementFacts& facts,
                        uint16_t flags) {
  if (std::exchange(rows_, nullptr) != nullptr) return SendRowsEnd(changes, flags);
  const uint16_t warning_count = Count16(options_.conditions.size());
  const std::string info = InfoOf(facts, warning_count);
  const bool counts_found = (options_.capabilities & kFoundRows) != 0;
  std::string payload;
  AppendOk(
      {.affected_rows = facts.affected_rows.value_or(0) - (counts_found ? 0 : facts.unchanged_rows),
       .insert_id = static_cast<uint64_t>(facts.generated_id.value_or(facts.given_id.value_or(0))),
       .status = static_cast<uint16_t>(options_.status() | flags),
       .warning_count = warning_count,
       .info = info,
       .changes = changes},
      options_.capabilities, &payload);
  channel_.Append(payload);
}

Status MySqlSink::OnEmptyQuery() {
  // Clients send the comments of a dump by themselves.
  if (options_.text.find_first_not_of(" \t\r\n;") != std::string_view::npos) return OnComplete({});
  return Error(ErrorCode::kSyntaxError, ErrorReason::kEmptyStatement).Message("query was empty");
}

Status MySqlSink::OnNotice(const compute::Notice& notice) {
  BeginStatement();
  // Less is for whoever debugs the server.
  if (notice.severity < compute::Notice::Severity::kNotice) return Status::Ok();
  if (options_.conditions.size() >= kConditionsMax) return Status::Ok();
  WireError error = sql::mysql::DescribeNotice(notice.info);
  // What PostgreSQL says in passing, and MySQL does not.
  const bool is_of_script = notice.is_skip && error.number == 1105;
  if (notice.sqlstate == "25P01" || notice.info.reason == ErrorReason::kDropCascades ||
      is_of_script) {
    return Status::Ok();
  }
  options_.conditions.push_back(
      {notice.severity == compute::Notice::Severity::kWarning ? "Warning" : "Note", error.number,
       std::move(error.message)});
  return Status::Ok();
}

// --- LOAD DATA LOCAL: the client sends its file in packets, the last of which is empty

Status MySqlSink::OnCopyIn(const compute::CopyFormat&) {
  if ((options_.capabilities & kLocalFiles) == 0) {
    return Error(ErrorCode::kFeatureNotSupported, ErrorReason::kLocalFilesDisabled)
        .Message("loading local data is disabled");
  }
  const std::string file = sql::mysql::LocalFileOf(options_.text, file_count_++);
  if (file.empty()) {
    return Error(ErrorCode::kInvalidPreparedStatementDefinition)
        .Message("This command is not supported in the prepared statement protocol yet");
  }
  channel_.Append(kLocalFileByte + file);
  reads_file_ = true;
  return Check(channel_.Flush());
}

Result<bool> MySqlSink::ReadCopyData(std::string* data) {
  const size_t begin = data->size();
  while (reads_file_) {
    auto read = channel_.ReadPacket(sys::kNoDeadline);
    if (!read.ok()) {
      is_broken_ = true;
      return std::move(read).status();
    }
    switch (read->outcome) {
      case Channel::Outcome::kPacket:
        reads_file_ = !read->payload.empty();
        data->append(read->payload);
        // Rows go on in batches, and none waits for packets to come.
        if (!channel_.HasPacket() || data->size() - begin >= kFilePieceBytes) {
          return data->size() != begin;
        }
        continue;
      case Channel::Outcome::kTimeout:
        continue;
      case Channel::Outcome::kWoken:
        options_.wake->Clear();
        if (!options_.is_canceled->load()) continue;
        return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
      case Channel::Outcome::kEnd:
        is_broken_ = true;
        return Error(ErrorCode::kConnectionFailure).Message("client left while it sent a file");
    }
  }
  return data->size() != begin;
}

void MySqlSink::SkipFile() {
  std::string rest;
  while (reads_file_ && !is_broken_) {
    rest.clear();
    const auto read = ReadCopyData(&rest);
    // Canceled: whoever wants the end does not wait for a long file.
    if (!read.ok()) is_broken_ = true;
  }
}

Status MySqlSink::OnCopyOut(const compute::CopyFormat&) { return NoCopyOut(); }
Status MySqlSink::OnCopyData(std::string_view) { return NoCopyOut(); }
Status MySqlSink::OnCopyOutDone() { return NoCopyOut(); }

}  // namespace helios::protocol::mysql
