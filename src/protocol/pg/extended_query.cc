// Parse, Bind, Describe, Execute, Close: the extended query protocol.

#include "common/types/io.h"
#include "common/types/text.h"
#include "common/types/type_lookup.h"
#include "protocol/pg/internal/pg_connection.h"

namespace helios::protocol::pg {
namespace {

// A message with room for more is not kept for the next one.
constexpr size_t kKeptParametersMax = 1024;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

Status CheckFormatCode(int16_t code) {
  if (code == 0 || code == 1) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue).Message("unsupported format code: {}", code);
}

// The context of an error in a parameter. Its value stays out of it: it may be a secret.
std::string ParameterContext(std::string_view portal, size_t index, bool is_text) {
  const char* const value = is_text ? " = '...'" : "";
  if (portal.empty()) return fmt::format("unnamed portal parameter ${}{}", index + 1, value);
  return fmt::format("portal \"{}\" parameter ${}{}", portal, index + 1, value);
}

}  // namespace

bool PgConnection::Extended(char type, std::string_view body) {
  in_extended_ = true;
  const Status status = ToldOutcome(HandleExtended(type, body));
  if (is_broken_) return false;
  if (IsLast(status)) {
    SendFatal(status);
    return false;
  }
  if (!status.ok()) {
    // An error of ours (a malformed Bind) has to end the session's transaction too.
    session()->AbortStatement();
    SendError(status);
    skip_until_sync_ = true;
    // A client that asked with Flush, not Sync, waits for an answer.
    return channel_.Flush().ok();
  }
  return channel_.FlushIfLarge().ok();
}

Status PgConnection::HandleExtended(char type, std::string_view body) {
  switch (type) {
    case 'P':
      return Parse(body);
    case 'B':
      return Bind(body);
    case 'D':
      return Describe(body);
    case 'E':
      return Execute(body);
    default:
      return CloseTarget(body);
  }
}

Result<std::string_view> PgConnection::ToUtf8(std::string_view text, std::string* decoded) const {
  if (charset_ == nullptr) {
    HELIOS_TRY(ValidateUtf8(text));
    return text;
  }
  decoded->clear();
  HELIOS_TRY(charset_->Decode(text, decoded));
  return std::string_view(*decoded);
}

Result<compute::PreparedPtr> PgConnection::FindStatement(std::string_view name) {
  compute::PreparedPtr found = name.empty() ? unnamed_statement_ : session()->FindStatement(name);
  if (found != nullptr) return found;
  Status missing = name.empty() ? Error(ErrorCode::kInvalidSqlStatementName)
                                      .Message("unnamed prepared statement does not exist")
                                      .ToStatus()
                                : Error(ErrorCode::kInvalidSqlStatementName)
                                      .Message("prepared statement \"{}\" does not exist", name)
                                      .ToStatus();
  session()->LogError(missing, "");
  return missing;
}

Result<compute::PortalHandle*> PgConnection::FindPortal(std::string_view name) {
  compute::PortalHandle* const found =
      name.empty() ? unnamed_portal_.get() : session()->FindPortal(name);
  if (found != nullptr && found->is_open()) return found;
  Status missing =
      Error(ErrorCode::kInvalidCursorName).Message("portal \"{}\" does not exist", name);
  session()->LogError(missing, "");
  return missing;
}

Status PgConnection::Parse(std::string_view body) {
  HELIOS_TRY(ParseMessage message, DecodeParse(body));
  std::string sql;
  std::string statement;
  HELIOS_TRY(message.sql, ToUtf8(message.sql, &sql));
  HELIOS_TRY(message.statement, ToUtf8(message.statement, &statement));
  if (message.statement.empty()) {
    // The old one goes even if the new one is wrong.
    unnamed_statement_.reset();
    HELIOS_TRY(unnamed_statement_, session()->Prepare(message.sql, message.parameter_types));
  } else {
    // A name that is taken is refused before the text is looked at.
    compute::PreparedPtr prepared = session()->FindStatement(message.statement);
    if (prepared == nullptr) {
      HELIOS_TRY(prepared, session()->Prepare(message.sql, message.parameter_types));
    }
    HELIOS_TRY(session()->NameStatement(message.statement, std::move(prepared)));
  }
  AppendEmpty('1', &channel_.out());
  return Status::Ok();
}

Status PgConnection::Bind(std::string_view body) {
  BindMessage& message = bind_;
  if (message.parameters.capacity() > kKeptParametersMax) message = BindMessage();
  HELIOS_TRY(DecodeBind(body, &message));
  std::string portal;
  std::string statement;
  HELIOS_TRY(message.portal, ToUtf8(message.portal, &portal));
  HELIOS_TRY(message.statement, ToUtf8(message.statement, &statement));
  HELIOS_TRY(const compute::PreparedPtr prepared, FindStatement(message.statement));
  const std::vector<Oid>& types = prepared->description.parameter_types;
  if (message.parameters.size() != types.size()) {
    return Error(ErrorCode::kProtocolViolation)
        .Message("bind message supplies {} parameters, but prepared statement \"{}\" requires {}",
                 message.parameters.size(), message.statement, types.size());
  }
  Result<std::vector<Value>> parameters = DecodeParameters(message, types);
  if (!parameters.ok()) {
    session()->LogError(parameters.status(), prepared->text);
    return std::move(parameters).status();
  }
  if (message.portal.empty()) {
    HELIOS_TRY(session()->Bind(prepared, std::move(parameters).value(), &unnamed_portal_));
    HELIOS_TRY(CheckResultFormats(message, *unnamed_portal_));
  } else {
    compute::PortalPtr bound;
    HELIOS_TRY(session()->Bind(prepared, std::move(parameters).value(), &bound));
    HELIOS_TRY(session()->NamePortal(message.portal, std::move(bound)));
    HELIOS_TRY(CheckResultFormats(message, *session()->FindPortal(message.portal)));
  }
  SetFormats(&message);
  AppendEmpty('2', &channel_.out());
  return Status::Ok();
}

void PgConnection::SetFormats(BindMessage* message) {
  if (message->portal.empty()) {
    unnamed_formats_.swap(message->result_formats);
  } else if (message->result_formats.empty()) {
    portal_formats_.erase(std::string(message->portal));
  } else {
    portal_formats_[std::string(message->portal)] = message->result_formats;
  }
}

Result<Value> PgConnection::DecodeParameter(SqlType type, std::string_view bytes,
                                            bool is_text) const {
  const TextFormat& format = session()->text_format();
  std::string decoded;
  if (is_text) {
    HELIOS_TRY(bytes, ToUtf8(bytes, &decoded));
    return ParseTextValue(type, bytes, format);
  }
  if (charset_ != nullptr) {
    HELIOS_TRY(
        RecodeBinary(*charset_, Recoding::kDecode, type.oid, bytes, format.lookup, &decoded));
    bytes = decoded;
  }
  return ParseBinaryValue(type, bytes, format);
}

Result<std::vector<Value>> PgConnection::DecodeParameters(const BindMessage& message,
                                                          const std::vector<Oid>& types) const {
  std::vector<Value> values;
  if (types.empty()) return values;
  const TextFormat& format = session()->ParameterFormat();
  values.reserve(types.size());
  for (size_t i = 0; i < types.size(); ++i) {
    const BindMessage::Parameter& parameter = message.parameters[i];
    const SqlType type{types[i] == kInvalidOid ? type_oid::kText : types[i]};
    if (parameter.is_null) {
      Value null = Value::Null(type);
      null.SetPhysical(PhysicalTypeOf(type.oid, format.lookup));
      values.push_back(std::move(null));
      continue;
    }
    const auto& codes = message.parameter_formats;
    const int16_t code = codes.empty() ? int16_t{0} : codes[codes.size() == 1 ? 0 : i];
    HELIOS_TRY(CheckFormatCode(code));
    const bool is_text = code == static_cast<int16_t>(Format::kText);
    Result<Value> value = DecodeParameter(type, parameter.bytes, is_text);
    if (!value.ok()) {
      Status status = std::move(value).status();
      if (status.Is(ErrorCode::kInvalidBinaryRepresentation)) {
        status.mutable_info().message =
            fmt::format("incorrect binary data format in bind parameter {}", i + 1);
      }
      status.mutable_info().context = ParameterContext(message.portal, i, is_text);
      return status;
    }
    values.push_back(std::move(value).value());
  }
  return values;
}

Status PgConnection::CheckResultFormats(const BindMessage& message,
                                        const compute::PortalHandle& portal) {
  for (const int16_t code : message.result_formats) HELIOS_TRY(CheckFormatCode(code));
  if (message.result_formats.size() <= 1) return Status::Ok();
  const auto* const fields = session()->DescribePortal(portal);
  if (fields == nullptr || fields->size() == message.result_formats.size()) return Status::Ok();
  return Error(ErrorCode::kProtocolViolation)
      .Message("bind message has {} result formats but query has {} columns",
               message.result_formats.size(), fields->size());
}

const std::vector<int16_t>& PgConnection::FormatsOf(std::string_view portal) const {
  static const std::vector<int16_t> text;
  if (portal.empty()) return unnamed_formats_;
  const auto found = portal_formats_.find(std::string(portal));
  return found == portal_formats_.end() ? text : found->second;
}

Status PgConnection::Describe(std::string_view body) {
  HELIOS_TRY(TargetMessage message, DecodeTarget(body));
  std::string name;
  HELIOS_TRY(message.name, ToUtf8(message.name, &name));
  std::string& out = channel_.out();
  if (message.kind == 'S') {
    HELIOS_TRY(const compute::PreparedPtr prepared, FindStatement(message.name));
    const compute::StatementDescription& description = prepared->description;
    AppendParameterDescription(description.parameter_types, &out);
    if (description.fields.has_value()) {
      return AppendRowDescription(*description.fields, {}, charset_, &out);
    }
    AppendEmpty('n', &out);
    return Status::Ok();
  }
  if (message.kind == 'P') {
    HELIOS_TRY(const compute::PortalHandle* portal, FindPortal(message.name));
    const auto* const fields = session()->DescribePortal(*portal);
    if (fields != nullptr) {
      return AppendRowDescription(*fields, FormatsOf(message.name), charset_, &out);
    }
    AppendEmpty('n', &out);
    return Status::Ok();
  }
  return Error(ErrorCode::kProtocolViolation)
      .Message("invalid DESCRIBE message subtype {}", static_cast<unsigned char>(message.kind));
}

Status PgConnection::Execute(std::string_view body) {
  HELIOS_TRY(ExecuteMessage message, DecodeExecute(body));
  std::string name;
  HELIOS_TRY(message.portal, ToUtf8(message.portal, &name));
  HELIOS_TRY(compute::PortalHandle* const portal, FindPortal(message.portal));
  const int64_t start_us = NowUs();
  PgSink sink = MakeSink(FormatsOf(message.portal));
  const int64_t row_count_max = message.row_count_max > 0 ? message.row_count_max : 0;
  auto outcome = session()->Execute(*portal, row_count_max, sink);
  server_.metrics().statements.Add();
  server_.metrics().statement_seconds.ObserveMicros(NowUs() - start_us);
  is_broken_ = sink.is_broken();
  HELIOS_TRY(const compute::ExecuteOutcome done, std::move(outcome));
  if (done == compute::ExecuteOutcome::kSuspended) AppendEmpty('s', &channel_.out());
  return Status::Ok();
}

Status PgConnection::CloseTarget(std::string_view body) {
  HELIOS_TRY(TargetMessage message, DecodeTarget(body));
  std::string name;
  HELIOS_TRY(message.name, ToUtf8(message.name, &name));
  if (message.kind == 'S') {
    if (message.name.empty()) unnamed_statement_.reset();
    session()->ForgetStatement(message.name);
  } else if (message.kind == 'P') {
    if (message.name.empty()) {
      unnamed_portal_.reset();
      unnamed_formats_.clear();
    }
    session()->ClosePortal(message.name);
    portal_formats_.erase(std::string(message.name));
  } else {
    return Error(ErrorCode::kProtocolViolation)
        .Message("invalid CLOSE message subtype {}", static_cast<unsigned char>(message.kind));
  }
  AppendEmpty('3', &channel_.out());
  return Status::Ok();
}

}  // namespace helios::protocol::pg
