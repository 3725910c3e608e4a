// Prepares, describes and executes statements that give no rows.
#include <utility>

#include "common/types/text.h"
#include "dialect/db2/db2.h"
#include "protocol/drda/internal/drda_connection.h"

namespace helios::protocol::drda {
namespace {

using Kind = OwnStatement::Kind;

constexpr size_t kSectionCountMax = 32'768;
// Three names of up to 255 bytes or a longer one of the database, a token and a number.
constexpr size_t kSectionNameBytesMax = 2048;
// Of the parameters of SYSIBM.SQLCAMESSAGE, from 0.
constexpr size_t kTokensIndex = 2, kLocaleIndex = 13, kMessageIndex = 14, kOutcomeIndex = 15;

std::vector<Column> ParametersOfOwn(const OwnStatement& own, const ClientForm& form) {
  std::vector<Column> parameters(own.parameter_count(), ParameterOf(type_oid::kText, form));
  if (own.kind != Kind::kCallForMessage) return parameters;
  parameters[kOutcomeIndex] = ParameterOf(type_oid::kInt4, form);
  parameters[kLocaleIndex].mode = ParameterMode::kInOut;
  parameters[kMessageIndex].mode = parameters[kOutcomeIndex].mode = ParameterMode::kOut;
  return parameters;
}

Status NothingIsPrepared() {
  return Error(ErrorCode::kInvalidSqlStatementName).Message("no statement has been prepared");
}

}  // namespace

DrdaConnection::Section* DrdaConnection::FindSection(const Command& command) {
  constexpr uint8_t kObjectIsMissing = 0x0e;
  const std::string* const name = FindObject(command.parameters, CodePoint::kPkgnamcsn);
  if (name != nullptr && name->size() <= kSectionNameBytesMax) {
    if (const auto found = sections_.find(*name); found != sections_.end()) return &found->second;
    if (sections_.size() < kSectionCountMax) {
      return &(sections_[*name] = {.error = NothingIsPrepared()});
    }
  }
  is_over_ = true;
  Reply(CodePoint::kSyntaxrm, Severity::kError,
        EncodeNumber(CodePoint::kSynerrcd, kObjectIsMissing, 1) +
            EncodeNumber(CodePoint::kCodpnt, static_cast<uint16_t>(CodePoint::kPkgnamcsn), 2));
  return nullptr;
}

Status DrdaConnection::PrepareText(std::string_view sqlstt, Section* section) {
  HELIOS_TRY(section->text, DecodeStatementText(sqlstt));
  HELIOS_TRY(section->own, ReadOwnStatement(section->text));
  const Kind kind = section->own.kind;
  if (kind == Kind::kCallForMessage || kind == Kind::kCallForRows ||
      kind == Kind::kSetSchemaToParameter) {
    return Status::Ok();
  }
  HELIOS_TRY(section->prepared, PrepareInSession(section->text));
  return Status::Ok();
}

void DrdaConnection::Prepare(const Command& command, Section& section) {
  const std::string* const text = FindObject(command.objects, CodePoint::kSqlstt);
  const std::string* const attributes = FindObject(command.objects, CodePoint::kSqlattr);
  section = {.holds_cursor =
                 attributes != nullptr && attributes->find("WITH HOLD") != std::string::npos};
  section.error = PrepareText(text == nullptr ? "" : *text, &section);
  if (!section.error.ok()) return SendError(section.error);
  if (command.Number(CodePoint::kRtnsqlda) != kYes) return SendSqlca({});
  SendDescription(section, command.Number(CodePoint::kTypsqlda) % 2 == 1);
}

std::vector<Column> DrdaConnection::ColumnsOf(
    const std::vector<compute::FieldDescription>& fields) {
  std::vector<Column> columns;
  for (const compute::FieldDescription& field : fields) {
    Column& column = columns.emplace_back(ColumnOf(field));
    if (const auto origin = session()->FindOrigin(field)) {
      column.table = sql::dialect::SwapCase(origin->table);
      column.schema = sql::dialect::SwapCase(origin->schema);
      column.is_identity = origin->is_identity;
    }
  }
  return columns;
}

void DrdaConnection::SendDescription(const Section& section, bool is_of_input) {
  if (!section.error.ok()) return SendSqlca(SqlcaOf(section.error));
  std::vector<Column> columns;
  if (section.prepared == nullptr) {
    if (is_of_input) columns = ParametersOfOwn(section.own, form_);
  } else if (is_of_input) {
    for (const Oid type : section.prepared->description.parameter_types) {
      columns.push_back(ParameterOf(type, form_));
    }
  } else if (section.prepared->description.fields.has_value()) {
    columns = ColumnsOf(*section.prepared->description.fields);
  }
  // pydrda tells columns from parameters by whether there is an SQLCA.
  const std::string sqlca =
      form_.is_newer && !is_of_input ? EncodeSqlca({}, form_.order) : std::string(1, kIsNull);
  replies_.AddObject(CodePoint::kSqldard, sqlca + EncodeDescription(columns, form_));
}

void DrdaConnection::ExecuteImmediate(const Command& command) {
  const std::string* const text = FindObject(command.objects, CodePoint::kSqlstt);
  Section section;
  section.error = PrepareText(text == nullptr ? "" : *text, &section);
  if (section.error.ok() && section.own.kind == Kind::kCallForRows) {
    section.error = Error(ErrorCode::kFeatureNotSupported).Message("a CALL must be prepared");
  }
  Execute(command, section);
}

void DrdaConnection::SetRegisters(const Command& command) {
  for (const Object& object : command.objects) {
    if (object.code_point != CodePoint::kSqlstt) continue;
    Section section;
    Status status = PrepareText(object.data, &section);
    const Kind kind = section.own.kind;
    if (status.ok() && kind != Kind::kSetRegister && kind != Kind::kSetTimeout) {
      status = Error(ErrorCode::kFeatureNotSupported).Message("EXCSQLSET only sets registers");
    }
    if (status.ok()) status = SetRegister({section.text});
    if (!status.ok()) return SendError(status);
    has_timeout_ |= kind == Kind::kSetTimeout;
  }
  SendSqlca({});
}

Result<std::vector<WireValue>> DrdaConnection::ReadValues(const Command& command,
                                                          const Section& section) const {
  HELIOS_TRY(section.error);
  HELIOS_TRY(std::vector<WireValue> values, DecodeValues(command.objects, form_.order));
  const size_t count = section.prepared == nullptr
                           ? section.own.parameter_count()
                           : section.prepared->description.parameter_types.size();
  if (values.size() == count) return values;
  return Error(ErrorCode::kUndefinedParameter)
      .Message("the statement has {} parameters, and {} values were sent", count, values.size());
}

Result<compute::PortalPtr> DrdaConnection::Bind(const compute::PreparedPtr& prepared,
                                                const std::vector<WireValue>& wire) {
  std::vector<Value> values;
  for (size_t i = 0; i < wire.size(); ++i) {
    HELIOS_TRY(Value value, ConvertValue(wire[i], prepared->description.parameter_types[i],
                                         session()->ParameterFormat()));
    values.push_back(std::move(value));
  }
  compute::PortalPtr portal;
  HELIOS_TRY(session()->Bind(prepared, std::move(values), &portal));
  return portal;
}

Status DrdaConnection::Change(const Section& section, const std::vector<WireValue>& values) {
  if (section.prepared->description.fields.has_value()) {
    return Error(ErrorCode::kInvalidSqlStatementName)
        .Message("a query must be opened, not executed");
  }
  CountingSink sink;
  HELIOS_TRY(compute::PortalPtr portal, Bind(section.prepared, values));
  HELIOS_TRY(session()->Execute(*portal, /*max_rows=*/0, sink).status());
  portal.reset();
  HELIOS_TRY(session()->EndMessage(sink));
  if (section.own.kind == Kind::kRollbackToSavepoint) RestoreRegisters();
  if (!std::exchange(has_updated_, true)) {
    Reply(CodePoint::kRdbupdrm, Severity::kInfo, DatabaseParameter());
  }
  SendSqlca({.changed_rows = sink.changed_rows()});
  return Status::Ok();
}

// The last token of an SQLCA is its whole message already.
void DrdaConnection::SendMessageText(const std::vector<WireValue>& values) {
  OwnStatement call{.kind = Kind::kCallForMessage};
  call.arguments.resize(values.size());
  // No SQLCA, and the values: NULL, but for the last two.
  std::string row = std::string{kIsNull, kIsThere} + std::string(kMessageIndex, kIsNull);
  const std::string& tokens = values[kTokensIndex].text;
  row += kIsThere + EncodeText(tokens.substr(tokens.rfind(kTokenEnd) + 1, kBlockBytes / 2));
  row += kIsThere + BytesOf(0, 4);
  replies_.AddObject(
      CodePoint::kSqldtard,
      EncodeObject(CodePoint::kFdodsc, EncodeRowLayout(ParametersOfOwn(call, form_))) +
          EncodeObject(CodePoint::kFdodta, row));
}

void DrdaConnection::Execute(const Command& command, Section& section) {
  const auto values = ReadValues(command, section);
  if (!values.ok()) return SendError(values.status());
  Status status;
  switch (section.own.kind) {
    case Kind::kCommit:
    case Kind::kRollback:
      return EndUnitOfWork(section.own.kind == Kind::kCommit);
    case Kind::kCallForMessage:
      return SendMessageText(*values);
    case Kind::kCallForRows:
    case Kind::kOther:
    case Kind::kRollbackToSavepoint:
      status = section.prepared == nullptr ? CallForRows(command, *values, section)
                                           : Change(section, *values);
      if (status.ok()) return;
      break;
    case Kind::kSetSchemaToParameter:
      status = ValidateUtf8(values->front().text);
      if (status.ok()) status = SetRegister({section.text, values->front().text});
      break;
    case Kind::kSetIsolation:
      status = Commit();
      [[fallthrough]];
    case Kind::kSetRegister:
    case Kind::kSetTimeout:
      if (status.ok()) status = SetRegister({section.text});
  }
  if (status.ok()) return SendSqlca({});
  SendError(status);
}

}  // namespace helios::protocol::drda
