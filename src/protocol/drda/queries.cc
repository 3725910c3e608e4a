// Opens queries and sends their rows. Cursors go forward, and cannot be updated.
#include <utility>

#include "protocol/drda/internal/drda_connection.h"

namespace helios::protocol::drda {

Status DrdaConnection::OpenCursor(const compute::PreparedPtr& prepared,
                                  const std::vector<WireValue>& values, Section& section) {
  if (prepared == nullptr || !prepared->description.fields.has_value()) {
    return Error(ErrorCode::kInvalidSqlStatementName).Message("the statement is no query");
  }
  const std::vector<compute::FieldDescription>& fields = *prepared->description.fields;
  if (form_.is_newer && fields.size() > kColumnsInTripletMax) {
    return Error(ErrorCode::kTooManyColumns)
        .Message("this client cannot read more than {} columns", kColumnsInTripletMax);
  }
  HELIOS_TRY(compute::PortalPtr portal, Bind(prepared, values));
  std::vector<Column> columns;
  columns.reserve(fields.size());
  for (const compute::FieldDescription& field : fields) columns.push_back(ColumnOf(field));
  auto cursor = std::make_unique<Cursor>(*session(), std::move(portal), std::move(columns), form_,
                                         &spooled_bytes_);
  HELIOS_TRY(cursor->error());
  CountingSink sink;
  HELIOS_TRY(session()->EndMessage(sink));
  section.cursor = std::move(cursor);
  return Status::Ok();
}

void DrdaConnection::SendOpening(const Section& section) {
  using enum CodePoint;
  constexpr uint8_t kReadOnly = 1;
  const bool is_row_by_row = section.cursor != nullptr && section.cursor->is_row_by_row();
  std::string parameters =
      EncodeNumber(kQryprctyp, static_cast<uint16_t>(is_row_by_row ? kFixrowprc : kLmtblkprc), 2);
  if (section.holds_cursor) parameters += EncodeNumber(kSqlcsrhld, kYes, 1);
  parameters += EncodeNumber(kQryinsid, ++query_count_, 8) + EncodeNumber(kQryattupd, kReadOnly, 1);
  Reply(kOpnqryrm, Severity::kInfo, parameters);
}

void DrdaConnection::OpenQuery(const Command& command, Section& section) {
  constexpr CodePoint kFailure = CodePoint::kOpnqflrm;
  section.cursor.reset();
  section.closes_at_end = command.Number(CodePoint::kQryclsimp) == 1;
  if (!section.error.ok()) {
    // It is counted already.
    Reply(kFailure, Severity::kError, DatabaseParameter());
    return SendSqlca(SqlcaOf(section.error));
  }
  const auto values = ReadValues(command, section);
  const Status status =
      values.ok() ? OpenCursor(section.prepared, *values, section) : values.status();
  if (!status.ok() && !form_.is_newer) return SendError(status, &kFailure);
  SendOpening(section);
  if (!status.ok()) {
    // Behind a description, pydrda waits for a layout whatever comes.
    replies_.AddObject(CodePoint::kQrydsc, EncodeRowLayout({}));
    NoteError(status);
    Reply(CodePoint::kEndqryrm, Severity::kError, DatabaseParameter());
    return SendSqlca(SqlcaOf(ToldOutcome(status)));
  }
  replies_.AddObject(CodePoint::kQrydsc, EncodeRowLayout(section.cursor->columns()));
  if (!section.cursor->is_row_by_row()) SendRows(section);
}

// The result has the name of the call's own section.
Status DrdaConnection::CallForRows(const Command& command, const std::vector<WireValue>& values,
                                   Section& section) {
  using enum CodePoint;
  if (form_.is_newer) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("this client cannot read the result of a procedure");
  }
  section.cursor.reset();
  section.holds_cursor = true;
  HELIOS_TRY(const CallQuery query, QueryOfCall(section.own, values));
  HELIOS_TRY(
      const compute::PreparedPtr prepared,
      PrepareInSession(query.sql, std::vector<Oid>(query.parameters.size(), type_oid::kText)));
  HELIOS_TRY(OpenCursor(prepared, query.parameters, section));
  const std::string name = EncodeObject(kPkgnamcsn, *FindObject(command.parameters, kPkgnamcsn));
  Reply(kRslsetrm, Severity::kInfo, EncodeObject(kPkgsnlst, name));
  SendSqlca({});
  // One result: its locator, its cursor's name and its rows in advance.
  replies_.AddObject(kSqlrslrd, BytesOf(1, 2, form_.order) + BytesOf(0, 4) +
                                    EncodeTextPair("RESULT") + BytesOf(0, 4));
  SendOpening(section);
  replies_.AddObject(kSqlcinrd, EncodeDescription(section.cursor->columns(), form_));
  replies_.AddObject(kQrydsc, EncodeRowLayout(section.cursor->columns()));
  if (!section.cursor->is_row_by_row()) SendRows(section);
  return Status::Ok();
}

void DrdaConnection::SendRows(Section& section) {
  if (section.cursor == nullptr) {
    if (section.closes_at_end) Reply(CodePoint::kEndqryrm, Severity::kError, DatabaseParameter());
    return SendError(Error(ErrorCode::kInvalidCursorState).Message("the cursor is not open"));
  }
  Cursor& cursor = *section.cursor;
  Cursor::Block block = cursor.Fetch();
  // An error, and the end behind large objects, have a reply of their own.
  const bool ends = cursor.is_at_end() &&
                    (block.rows.empty() || (cursor.error().ok() && !cursor.is_row_by_row()));
  if (ends && !cursor.error().ok()) {
    const Status error = cursor.error();
    section.cursor.reset();
    if (section.closes_at_end) Reply(CodePoint::kEndqryrm, Severity::kError, DatabaseParameter());
    return SendError(error);
  }
  const Sqlca end = EndOfRows(cursor.fetched_rows());
  if (ends && !section.closes_at_end) block.rows += EncodeSqlca(end, form_.order) + kIsNull;
  // Only older clients put a row together from pieces.
  const size_t piece_bytes = form_.is_newer ? block.rows.size() : kBlockBytes;
  for (size_t at = 0; at < block.rows.size(); at += piece_bytes) {
    replies_.AddObject(CodePoint::kQrydta, std::string_view(block.rows).substr(at, piece_bytes),
                       /*is_streamed=*/true);
  }
  for (const std::string& object : block.large_objects) {
    replies_.AddObject(CodePoint::kExtdta, object, /*is_streamed=*/true);
  }
  if (!ends || !section.closes_at_end) return;
  section.cursor.reset();
  Reply(CodePoint::kEndqryrm, Severity::kWarning, DatabaseParameter());
  SendSqlca(end);
}

}  // namespace helios::protocol::drda
