// What goes back to a client: descriptions, rows, and the values of binds.
#include <algorithm>
#include <utility>

#include "dialect/oracle/errors/errors.h"
#include "protocol/oracle/statements.h"

namespace helios::protocol::oracle {
namespace {

// Before the rows of a fetch, and before the directions of binds.
void AppendRowHeader(MessageType type, size_t column_count, size_t row_count, std::string* out) {
  AppendType(type, out);
  AppendByte(0, out);
  AppendNumber(column_count % 256, out);
  AppendNumber(column_count / 256, out);
  AppendNumber(row_count, out);
  out->append(3, '\0');  // No value is left out for being that of the row before.
}

constexpr uint8_t kOut = 0x10, kIn = 0x20, kInAndOut = 0x30;

void AppendDirections(const std::vector<bool>& are_outputs, uint8_t of_outputs, std::string* out) {
  AppendRowHeader(MessageType::kDirections, are_outputs.size(), 1, out);
  for (const bool is_output : are_outputs) AppendByte(is_output ? of_outputs : kIn, out);
}

}  // namespace

void Statements::Adopt(Cursor& cursor, std::vector<WireColumn> columns) {
  cursor.columns = std::move(columns);
  cursor.formats.clear();
  for (const WireColumn& column : cursor.columns) cursor.formats.push_back(column.format);
}

void Statements::SendDescription(Cursor& cursor, std::vector<WireColumn> columns) {
  std::string& out = host_.answer();
  AppendType(MessageType::kDescription, &out);
  AppendBytes("", &out);  // A key for the client's cache of results.
  AppendColumns(columns, form_, &out);
  Adopt(cursor, std::move(columns));
}

void Statements::SendReturningDirections(const Cursor& cursor) {
  std::vector<bool> are_returning(cursor.binds.size());
  for (size_t i = 0; i < are_returning.size(); ++i) {
    are_returning[i] = cursor.statement->placeholders()[i].is_returning;
  }
  if (std::ranges::count(are_returning, true) > 0) {
    AppendDirections(are_returning, kOut, &host_.answer());
  }
}

Status Statements::Define(Cursor& cursor, std::span<const WireFormat> defines) {
  using sql::dialect::oracle::Numbered;
  if (defines.size() != cursor.columns.size()) return Numbered(1007, "variable not in select list");
  for (size_t i = 0; i < defines.size(); ++i) {
    // Drivers convert all other types themselves, whatever they define.
    const WireFormat& described = cursor.columns[i].format;
    if (!described.is_lob()) continue;
    if (BindTypeOf(defines[i].type) != BindTypeOf(described.type)) {
      return Numbered(932, "inconsistent datatypes of a LOB and its variable");
    }
    cursor.formats[i] = defines[i];
  }
  return Status::Ok();
}

Status Statements::Fetch(Cursor& cursor, uint32_t row_count, Ending* ending) {
  if (cursor.rows == nullptr && !cursor.is_exhausted) {
    return sql::dialect::oracle::Numbered(1002, "fetch out of sequence");
  }
  bool has_header = false;
  const auto take = [&](const Chunk& rows) -> Status {
    std::string& out = host_.answer();
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (!std::exchange(has_header, true)) {
        AppendRowHeader(MessageType::kRowHeader, cursor.formats.size(), row_count, &out);
      }
      const size_t begin = out.size();
      if (Status appended = AppendRow(cursor, rows, row); !appended.ok()) {
        out.resize(begin);
        return appended;
      }
      ++cursor.fetched_count;
      HELIOS_TRY(host_.SendSome());
    }
    return Status::Ok();
  };
  const Result<bool> has_more = cursor.is_exhausted ? false : cursor.rows->Fetch(row_count, take);
  ending->row_count = cursor.fetched_count;
  if (has_more.ok() && *has_more) return Status::Ok();
  cursor.rows.reset();
  HELIOS_TRY(has_more.status());
  cursor.is_exhausted = true;
  ending->error = {.number = kNoMoreRows, .text = "ORA-01403: no data found"};
  return Status::Ok();
}

Status Statements::AppendRow(const Cursor& cursor, const Chunk& rows, size_t row) {
  constexpr uint64_t kFetchedNull = 1405;
  std::string& out = host_.answer();
  AppendType(MessageType::kRow, &out);
  for (size_t i = 0; i < cursor.formats.size(); ++i) {
    HELIOS_TRY(AppendValue(cursor.formats[i], rows.column(i), row, ""));
    if (!cursor.formats[i].is_long()) continue;
    AppendSigned(scratch_.empty() ? -1 : 0, &out);
    AppendNumber(scratch_.empty() ? kFetchedNull : 0, &out);
  }
  return Status::Ok();
}

Status Statements::AppendValue(const WireFormat& format, const Vector& values, size_t row,
                               std::string_view sent) {
  scratch_.clear();
  if (!values.IsNull(row)) {
    HELIOS_TRY(EncodeValue(format, values, row, host_.text_format(), &scratch_));
    if (format.is_lob()) {
      return lobs_.AppendValue(format, std::exchange(scratch_, {}), sent, &host_.answer());
    }
  }
  if (scratch_.size() > std::max(format.bytes_max, kInlineBytesMax) && !format.is_long() &&
      form_.cuts_long_texts()) {
    return sql::dialect::oracle::Numbered(1489,
                                          "a value is too long for VARCHAR2 or RAW in this driver");
  }
  AppendBytes(scratch_, &host_.answer());
  return Status::Ok();
}

Status Statements::AppendOutput(const WireFormat& format, const Value& value,
                                std::string_view sent) {
  if (value.is_null()) {
    AppendBytes("", &host_.answer());
  } else {
    HELIOS_TRY(AppendValue(format, value.ToConstant(), 0, sent));
  }
  AppendSigned(value.is_null() ? -1 : 0, &host_.answer());
  return Status::Ok();
}

Status Statements::AppendRefCursor(const helios::oracle::CursorPtr& rows, std::string_view sent) {
  // The client forgets the one that its variable had before.
  const auto before = cursors_.find(static_cast<uint32_t>(BigEndianOf(sent)));
  if (before != cursors_.end() && before->second.statement == nullptr) cursors_.erase(before);
  uint32_t id = 0;
  std::vector<WireColumn> columns;
  if (rows != nullptr) {
    columns = DescribeColumns(rows->columns());
    HELIOS_TRY(id, OpenCursor());
    cursors_.at(id).rows = rows;
    Adopt(cursors_.at(id), columns);
  }
  std::string& out = host_.answer();
  AppendByte(1, &out);  // It is not NULL.
  AppendColumns(columns, form_, &out);
  AppendNumber(id, &out);
  AppendSigned(0, &out);
  return Status::Ok();
}

Status Statements::AppendOutputs(Cursor& cursor, std::span<const helios::oracle::Bind> binds,
                                 const BindRows& values, size_t row) {
  std::string& out = host_.answer();
  const bool is_block = cursor.statement->kind() == helios::oracle::StatementKind::kBlock;
  if (is_block && !binds.empty()) {
    // An execution that assigns nothing to an output gives back what has come.
    bool is_news = row == 0;
    cursor.is_output.resize(binds.size());
    for (size_t i = 0; i < binds.size(); ++i) {
      if (!binds[i].is_output || cursor.is_output[i]) continue;
      cursor.is_output[i] = is_news = true;
    }
    // None is only an output: a client would leave its value out of later executions.
    if (is_news) AppendDirections(cursor.is_output, kInAndOut, &out);
  }
  bool has_begun = false;
  for (size_t i = 0; i < binds.size(); ++i) {
    const helios::oracle::Bind& bind = binds[i];
    if (is_block ? !cursor.is_output[i] : !cursor.statement->placeholders()[i].is_returning)
      continue;
    if (!std::exchange(has_begun, true)) AppendType(MessageType::kRow, &out);
    if (!is_block) {
      AppendNumber(bind.returned.size(), &out);
      for (const Value& value : bind.returned) HELIOS_TRY(AppendOutput(cursor.binds[i], value, ""));
    } else if (bind.is_cursor) {
      HELIOS_TRY(AppendRefCursor(bind.cursor, values.At(row, i)));
    } else {
      HELIOS_TRY(AppendOutput(cursor.binds[i], bind.value, values.At(row, i)));
    }
  }
  return Status::Ok();
}

}  // namespace helios::protocol::oracle
