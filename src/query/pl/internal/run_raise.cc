// RAISE, ASSERT and GET DIAGNOSTICS.
#include "common/base/sqlstate.h"
#include "common/types/io.h"
#include "query/pl/internal/conditions.h"
#include "query/pl/internal/frame.h"

namespace helios::pl {
namespace {

std::string_view OptionName(RaiseOption option) {
  switch (option) {
    case RaiseOption::kErrcode:
      return "ERRCODE";
    case RaiseOption::kMessage:
      return "MESSAGE";
    case RaiseOption::kDetail:
      return "DETAIL";
    case RaiseOption::kHint:
      return "HINT";
    case RaiseOption::kColumn:
      return "COLUMN";
    case RaiseOption::kConstraint:
      return "CONSTRAINT";
    case RaiseOption::kDatatype:
      return "DATATYPE";
    case RaiseOption::kTable:
      return "TABLE";
    case RaiseOption::kSchema:
      return "SCHEMA";
  }
  return "";
}

// Where an option goes; null for ERRCODE, which is no text.
std::string* FieldOf(RaiseOption option, ErrorInfo* info) {
  switch (option) {
    case RaiseOption::kErrcode:
      return nullptr;
    case RaiseOption::kMessage:
      return &info->message;
    case RaiseOption::kDetail:
      return &info->detail;
    case RaiseOption::kHint:
      return &info->hint;
    case RaiseOption::kColumn:
      return &info->column;
    case RaiseOption::kConstraint:
      return &info->constraint;
    case RaiseOption::kDatatype:
      return &info->datatype;
    case RaiseOption::kTable:
      return &info->table;
    case RaiseOption::kSchema:
      return &info->schema;
  }
  return nullptr;
}

Result<std::string> SqlStateOf(const std::string& name) {
  if (IsSqlState(name)) return name;
  const std::vector<std::string_view> states = FindCondition(name);
  if (!states.empty()) return std::string(states.front());
  return Error(ErrorCode::kUndefinedObject)
      .Message("unrecognized exception condition \"{}\"", name);
}

}  // namespace

Result<std::string> Frame::Show(const Expression& expression, std::string_view null) {
  HELIOS_TRY(Evaluate(expression, &scratch_));
  if (scratch_.is_null()) return std::string(null);
  return FormatTextValue(scratch_, host_.text_format());
}

Result<std::string> Frame::FormatMessage(const Raise& statement) {
  std::string message;
  size_t next = 0;
  const std::string& format = *statement.format;
  for (size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%') {
      message.push_back(format[i]);
    } else if (i + 1 < format.size() && format[i + 1] == '%') {
      message.push_back('%');
      ++i;
    } else {
      HELIOS_TRY(const std::string value, Show(statement.parameters[next++], "<NULL>"));
      message += value;
    }
  }
  return message;
}

Status Frame::ApplyOptions(const Raise& statement, std::string* sqlstate, ErrorInfo* info) {
  uint32_t given = 0;
  const auto bit = [](RaiseOption option) { return uint32_t{1} << static_cast<int>(option); };
  if (statement.format) given |= bit(RaiseOption::kMessage);
  if (!statement.condition.empty()) given |= bit(RaiseOption::kErrcode);
  for (const auto& [option, expression] : statement.options) {
    HELIOS_TRY(Evaluate(expression, &scratch_));
    if (scratch_.is_null()) {
      return Error(ErrorCode::kNullNotAllowed).Message("RAISE statement option cannot be null");
    }
    if ((given & bit(option)) != 0) {
      return Error(ErrorCode::kSyntaxError)
          .Message("RAISE option already specified: {}", OptionName(option));
    }
    given |= bit(option);
    HELIOS_TRY(std::string text, FormatTextValue(scratch_, host_.text_format()));
    if (std::string* const field = FieldOf(option, info); field != nullptr) {
      *field = std::move(text);
    } else {
      HELIOS_TRY(*sqlstate, SqlStateOf(text));
    }
  }
  return Status::Ok();
}

Status Frame::Run(const Raise& statement) {
  if (statement.is_bare()) {
    if (handled_ == nullptr) {
      HELIOS_TRY(const ErrorCode code, ErrorCodeOf(kNoActiveHandler));
      return Error(code).Message(
          "RAISE without parameters cannot be used outside an exception handler");
    }
    has_context_ = true;
    return Status(*handled_);
  }
  ErrorInfo info;
  std::string sqlstate = statement.sqlstate;
  if (statement.format) {
    HELIOS_TRY(info.message, FormatMessage(statement));
  }
  HELIOS_TRY(ApplyOptions(statement, &sqlstate, &info));
  if (info.message.empty() && !statement.format) {
    info.message = !statement.condition.empty() ? statement.condition : sqlstate;
  }
  if (!statement.severity) {
    if (sqlstate.empty()) sqlstate = kRaiseException;
    if (info.message.empty() && !statement.format) info.message = sqlstate;
    HELIOS_TRY(info.code, ErrorCodeOf(sqlstate));
    return Status(std::move(info));
  }
  if (sqlstate.empty()) sqlstate = *statement.severity == Severity::kWarning ? "01000" : "00000";
  if (info.message.empty() && !statement.format) info.message = sqlstate;
  info.context = host_.call_stack().Describe();
  return host_.Report(*statement.severity, sqlstate, info);
}

Status Frame::Run(const Assert& statement) {
  HELIOS_TRY(const bool is_true, EvaluateCondition(statement.condition));
  if (is_true) return Status::Ok();
  std::string message = "assertion failed";
  if (statement.message.exists()) {
    HELIOS_TRY(message, Show(statement.message, message));
  }
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf(kAssertFailure));
  return Error(code).Message("{}", message);
}

Status Frame::Run(const Diagnostics& statement) {
  if (statement.is_stacked && handled_ == nullptr) {
    HELIOS_TRY(const ErrorCode code, ErrorCodeOf(kNoActiveHandler));
    return Error(code).Message(
        "GET STACKED DIAGNOSTICS cannot be used outside an exception handler");
  }
  for (const auto& [place, item] : statement.items) {
    scratch_ = item == DiagnosticsItem::kRowCount ? Value::Int8(row_count_)
                                                  : Value::Text(DiagnosticsText(item));
    HELIOS_TRY(SetPlace(place, &scratch_));
  }
  return Status::Ok();
}

std::string Frame::DiagnosticsText(DiagnosticsItem item) const {
  switch (item) {
    case DiagnosticsItem::kRowCount:
      return "";
    case DiagnosticsItem::kContext:
      return host_.call_stack().Describe();
    case DiagnosticsItem::kExceptionContext: {
      // The error knows the way to this call, not that from here to the client.
      std::string context = handled_->context;
      for (const Frame* frame = caller_; frame != nullptr; frame = frame->caller()) {
        frame->Describe(&context);
      }
      return context;
    }
    case DiagnosticsItem::kExceptionDetail:
      return handled_->detail;
    case DiagnosticsItem::kExceptionHint:
      return handled_->hint;
    case DiagnosticsItem::kReturnedSqlstate:
      return std::string(SqlState(handled_->code));
    case DiagnosticsItem::kMessageText:
      return handled_->message;
    case DiagnosticsItem::kColumnName:
      return handled_->column;
    case DiagnosticsItem::kConstraintName:
      return handled_->constraint;
    case DiagnosticsItem::kDatatypeName:
      return handled_->datatype;
    case DiagnosticsItem::kTableName:
      return handled_->table;
    case DiagnosticsItem::kSchemaName:
      return handled_->schema;
  }
  return "";
}

}  // namespace helios::pl
