// COM_STMT_*: statements that a client prepares, executes, and reads by cursors.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "dialect/mysql/mysql.h"
#include "protocol/mysql/internal/mysql_connection.h"
#include "protocol/mysql/internal/silent_sink.h"
#include "protocol/mysql/payload.h"
#include "query/sql/ast/utility.h"

namespace helios::protocol::mysql {
namespace {

// The answer to COM_STMT_PREPARE has 16 bits for the count.
constexpr size_t kParameterCountMax = 65'535;
// Of one statement. Whoever sends ever new types has plans made anew.
constexpr size_t kVariantCountMax = 16;
// Of all long values of one execution, as of one packet.
constexpr size_t kLongBytesMax = size_t{1} << 30;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

}  // namespace

Result<ClientStatement*> MySqlConnection::FindClientStatement(std::string_view payload,
                                                              std::string_view command) {
  HELIOS_TRY(const uint32_t id, DecodeStatementId(payload));
  const auto found = statements_.find(id);
  if (found != statements_.end()) return &found->second;
  return Error(ErrorCode::kInvalidSqlStatementName)
      .Message("Unknown prepared statement handler ({}) given to {}", id, command);
}

bool MySqlConnection::Prepare(std::string_view text) {
  std::string decoded;
  const auto sql = ToUtf8(text, &decoded);
  if (!sql.ok()) return AnswerStatus(sql.status());
  MySqlSink sink = MakeSink("");
  const auto prepared = session()->Prepare(*sql, {});
  if (!prepared.ok()) return EndCommand(ToldOutcome(prepared.status()), sink, *sql);
  const compute::StatementDescription& description = (*prepared)->description;
  const size_t parameter_count = description.parameter_types.size();
  if (parameter_count > kParameterCountMax) {
    return EndCommand(Error(ErrorCode::kTooManyArguments)
                          .Message("Prepared statement contains too many placeholders"),
                      sink, *sql);
  }
  const uint32_t id = ++last_statement_id_;
  ClientStatement& statement = statements_[id];
  statement.id = id;
  statement.prepared = *prepared;
  const size_t column_count = description.fields.has_value() ? description.fields->size() : 0;
  std::string payload;
  AppendPrepareOk({.statement_id = id,
                   .column_count = static_cast<uint16_t>(column_count),
                   .parameter_count = static_cast<uint16_t>(parameter_count)},
                  &payload);
  channel_.Append(payload);
  if (parameter_count > 0) {
    payload.clear();
    AppendColumnDefinition(DefineParameter(), &payload);
    for (size_t i = 0; i < parameter_count; ++i) channel_.Append(payload);
    sink.EndFields();
  }
  if (column_count > 0) {
    sink.SendFields(*description.fields);
    sink.EndFields();
  }
  return EndCommand(Status::Ok(), sink, *sql);
}

Result<compute::PreparedPtr> MySqlConnection::PlanFor(ClientStatement& statement,
                                                      const std::vector<WireValue>& wire,
                                                      std::vector<Value>* values) {
  std::vector<Oid> types = statement.prepared->description.parameter_types;
  const TextFormat& format = session()->ParameterFormat();
  bool fits = true;
  values->reserve(wire.size());
  for (size_t i = 0; i < wire.size(); ++i) {
    const SqlType wanted{types[i] == kInvalidOid ? type_oid::kText : types[i]};
    if (auto converted = ConvertTo(wanted, wire[i], format, charset_.encoding)) {
      values->push_back(*std::move(converted));
      continue;
    }
    HELIOS_TRY(Value value, AsItIs(wire[i], format, charset_.encoding));
    types[i] = value.type().oid;
    fits = false;
    values->push_back(std::move(value));
  }
  if (fits) return statement.prepared;
  const auto found = statement.variants.find(types);
  if (found != statement.variants.end()) return found->second;
  HELIOS_TRY(compute::PreparedPtr variant, session()->Prepare(statement.prepared->text, types));
  if (statement.variants.size() >= kVariantCountMax) statement.variants.clear();
  statement.variants.emplace(std::move(types), variant);
  return variant;
}

Result<std::vector<WireValue>> MySqlConnection::ReadValues(ClientStatement& statement,
                                                           ExecuteMessage message) {
  const size_t count = statement.prepared->description.parameter_types.size();
  std::map<uint16_t, std::string> long_data = std::exchange(statement.long_data, {});
  if (std::exchange(statement.long_bytes, 0) > kLongBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded, ErrorReason::kPacketTooLarge)
        .Message("packet is larger than {} bytes", kLongBytesMax);
  }
  if (message.has_types) statement.types = std::move(message.types);
  if (statement.types.size() != count) {
    return Error(ErrorCode::kInvalidBindArgument)
        .Message("Incorrect arguments to mysqld_stmt_execute");
  }
  std::vector<WireValue> values(count);
  for (size_t i = 0; i < count; ++i) {
    const auto found = long_data.find(static_cast<uint16_t>(i));
    if (found != long_data.end()) {
      values[i] = LongValue(std::move(found->second));
    } else if (!message.IsNull(i)) {
      HELIOS_TRY(values[i], ReadValue(statement.types[i], &message.values));
    }
  }
  return values;
}

bool MySqlConnection::Execute(std::string_view payload) {
  const int64_t start_us = NowUs();
  server_.metrics().statements.Add();
  MySqlSink sink = MakeSink("");
  const auto found = FindClientStatement(payload, "mysqld_stmt_execute");
  if (!found.ok()) return EndCommand(found.status(), sink, "");
  ClientStatement& statement = **found;
  CloseCursor(statement);
  const auto run = [&]() -> Status {
    const size_t count = statement.prepared->description.parameter_types.size();
    HELIOS_TRY(ExecuteMessage message, DecodeExecute(payload, count));
    const bool wants_cursor = message.wants_cursor;
    HELIOS_TRY(const std::vector<WireValue> wire, ReadValues(statement, std::move(message)));
    std::vector<Value> values;
    HELIOS_TRY(const compute::PreparedPtr prepared, PlanFor(statement, wire, &values));
    if (wants_cursor) {
      HELIOS_TRY(const bool is_open, OpenCursor(statement, *prepared, values, sink));
      if (is_open) return Status::Ok();
    }
    sink.set_row_kind(RowKind::kBinary);
    compute::PortalPtr portal;
    HELIOS_TRY(session()->Bind(prepared, std::move(values), &portal));
    // A copy, since the portal goes with its transaction.
    std::vector<compute::FieldDescription> fields;
    if (const auto* const described = session()->DescribePortal(*portal)) {
      fields = *described;
      sink.ExpectRows(RowKind::kBinary, fields);
    }
    return session()->Execute(*portal, 0, sink).status();
  };
  const Status status = ToldOutcome(run());
  server_.metrics().statement_seconds.ObserveMicros(NowUs() - start_us);
  return EndCommand(status, sink, statement.prepared->text);
}

// --- cursors: the session has them as SQL does, WITH HOLD, since MySQL's outlive a transaction

Result<bool> MySqlConnection::OpenCursor(ClientStatement& statement,
                                         const compute::PreparedHandle& prepared,
                                         const std::vector<Value>& values, MySqlSink& sink) {
  if (!prepared.description.fields.has_value()) return false;
  HELIOS_TRY(sql::ast::StatementPtr query,
             sql::MySql().ReadOnlyStatement(prepared.text, {mode_bits_}));
  if (query == nullptr || query->kind != sql::ast::StatementKind::kSelect) return false;
  auto declare = std::make_unique<sql::ast::DeclareCursorStatement>();
  declare->name = fmt::format("mysql_statement_{}", statement.id);
  declare->with_hold = true;
  declare->query = std::move(query);
  const std::string name = declare->name;
  const auto declared =
      session()->Prepare(std::move(declare), prepared.text, prepared.description.parameter_types);
  // Such as SELECT ... FOR UPDATE. Clients take all rows at once as well.
  if (declared.status().Is(ErrorCode::kFeatureNotSupported)) return false;
  if (!declared.ok()) return declared.status();
  compute::PortalPtr portal;
  HELIOS_TRY(session()->Bind(*declared, values, &portal));
  SilentSink silent;
  HELIOS_TRY(session()->Execute(*portal, 0, silent));
  statement.cursor = name;
  statement.cursor_fields = *prepared.description.fields;
  HELIOS_TRY(sink.SendCursor(statement.cursor_fields));
  return true;
}

void MySqlConnection::CloseCursor(ClientStatement& statement) {
  if (statement.cursor.empty()) return;
  session()->ClosePortal(statement.cursor);
  statement.cursor.clear();
}

bool MySqlConnection::Fetch(std::string_view payload) {
  MySqlSink sink = MakeSink("");
  uint16_t flags = kStatusCursorExists;
  const auto run = [&]() -> Status {
    HELIOS_TRY(const FetchMessage message, DecodeFetch(payload));
    HELIOS_TRY(ClientStatement* const statement, FindClientStatement(payload, "mysqld_stmt_fetch"));
    if (statement->cursor.empty()) {
      return Error(ErrorCode::kInvalidCursorState, ErrorReason::kNoOpenCursor)
          .Message("The statement ({}) has no open cursor.", statement->id);
    }
    auto fetch = std::make_unique<sql::ast::FetchStatement>();
    fetch->cursor = statement->cursor;
    // None would be the row where the cursor stands, again.
    fetch->count = std::max<uint32_t>(message.row_count, 1);
    HELIOS_TRY(const compute::PreparedPtr prepared,
               session()->Prepare(std::move(fetch), statement->prepared->text, {}));
    compute::PortalPtr portal;
    HELIOS_TRY(session()->Bind(prepared, {}, &portal));
    sink.ContinueRows(statement->cursor_fields);
    HELIOS_TRY(session()->Execute(*portal, 0, sink));
    if (sink.returned_rows() >= message.row_count) return Status::Ok();
    flags = kStatusLastRowSent;
    CloseCursor(*statement);
    return Status::Ok();
  };
  const Status status = ToldOutcome(run());
  return EndCommand(status, sink, "", flags);
}

// --- what belongs to an execution to come

bool MySqlConnection::ResetStatement(std::string_view payload) {
  const auto found = FindClientStatement(payload, "mysqld_stmt_reset");
  if (!found.ok()) return AnswerStatus(found.status());
  CloseCursor(**found);
  (*found)->long_data.clear();
  (*found)->long_bytes = 0;
  return AnswerStatus(Status::Ok());
}

void MySqlConnection::TakeLongData(std::string_view payload) {
  const auto message = DecodeLongData(payload);
  const auto found = FindClientStatement(payload, "mysqld_stmt_send_long_data");
  // There is no answer that could have an error.
  if (!message.ok() || !found.ok()) return;
  ClientStatement& statement = **found;
  if (message->parameter >= statement.prepared->description.parameter_types.size()) return;
  // Too much is told when the statement is executed.
  statement.long_bytes += message->data.size();
  if (statement.long_bytes <= kLongBytesMax) {
    statement.long_data[message->parameter].append(message->data);
  }
}

void MySqlConnection::CloseStatement(std::string_view payload) {
  const auto found = FindClientStatement(payload, "mysqld_stmt_close");
  if (!found.ok()) return;
  CloseCursor(**found);
  statements_.erase((*found)->id);
}

}  // namespace helios::protocol::mysql
