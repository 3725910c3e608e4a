// Field numbers are those of TCLIService.thrift, with Databricks' additions from 1281 on. Each
// function writes the fields of a response behind its status, or returns the error that replaces
// them.

#include <algorithm>

#include "common/base/version.h"
#include "common/sys/crypto.h"
#include "common/types/bytea.h"
#include "common/types/uuid.h"
#include "dialect/databricks/errors/errors.h"
#include "protocol/databricks/internal/calls.h"
#include "protocol/databricks/internal/listings.h"

namespace helios::protocol::databricks {
namespace {

using gateway::Query;

constexpr int32_t kProtocolVersion = 42248;  // SPARK_CLI_SERVICE_PROTOCOL_V8: with parameters.
constexpr int32_t kStatusSuccess = 0, kStatusError = 3, kStatusInvalidHandle = 4;
constexpr int32_t kStateRunning = 1, kStateFinished = 2, kStateError = 5, kStatePending = 7;
constexpr int32_t kFetchNext = 0, kFetchAbsolute = 3, kFetchFirst = 4;
constexpr int16_t kDirectResults = 1281;

// A client can cancel only once it has its handle.
constexpr int64_t kExecuteWaitUs = sys::kMicrosPerSecond;
// Clients ask again without a pause.
constexpr int64_t kPollWaitUs = sys::kMicrosPerSecond / 4;
constexpr uint64_t kFetchBytesMax = 32 << 20;

struct Call {
  const Caller& caller;
  RecentPages& pages;
  std::string_view name;
  const ThriftValue& request;
  ThriftWriter& out;
};

void WriteSuccess(ThriftWriter& out) {
  out.Struct(1);
  out.Int32(1, kStatusSuccess);
  out.End();
}

void WriteIdentifier(std::string_view guid, ThriftWriter& out) {
  out.Struct(1);
  out.String(1, guid);
  // The token of each request is the proof, so the handle's secret holds nothing.
  out.String(2, std::string(guid.size(), '\0'));
  out.End();
}

// Drivers know these words, and take closing twice lightly for them.
Status InvalidHandle(std::string_view kind, const ErrorInfo& reason) {
  return Error(ErrorCode::kInvalidCursorName)
      .Message("Invalid {}: {}", kind, reason.message)
      .Hint("{}", reason.hint);
}

Result<gateway::SessionPtr> SessionOf(const Call& call) {
  auto session = FindSession(call.caller, sys::HexEncode(call.request[1][1][1].text));
  if (!session.ok()) return InvalidHandle("SessionHandle", session.status().info());
  return session;
}

Result<gateway::QueryPtr> OperationOf(const Call& call) {
  const std::string_view guid = call.request[1][1][1].text;
  std::string id;
  if (guid.size() == sizeof(Uuid)) {
    Uuid uuid;
    std::ranges::copy(guid, uuid.bytes);
    FormatUuid(uuid, &id);
  }
  if (gateway::QueryPtr query = FindOperation(call.caller, id)) return query;
  return InvalidHandle("OperationHandle",
                       {.message = "the result is not kept any more",
                        .hint = "It was closed or lay unused for too long, or the server has "
                                "restarted. Run the statement again."});
}

// Requires: the query has ended.
Result<gateway::ResultPtr> ResultOf(const Query& query) {
  HELIOS_TRY(query.status());
  return query.results().front();
}

Result<gateway::ResultPtr> EndedResultOf(const Query& query) {
  if (query.Wait(kExecuteWaitUs)) return ResultOf(query);
  return Error(ErrorCode::kObjectNotInPrerequisiteState).Message("the statement is still running");
}

void WriteState(const Query& query, Query::State state, ThriftWriter& out) {
  if (state == Query::State::kFailed) {
    // Also a canceled one, since drivers raise nothing for CANCELED_STATE.
    const std::string message = sql::dialect::databricks::DescribeError(query.status());
    out.Int32(2, kStateError);
    out.String(3, SqlState(query.status().code()));
    out.String(5, message);
    out.String(1281, message);  // displayMessage
  } else if (state == Query::State::kSucceeded) {
    out.Int32(2, kStateFinished);
    out.Bool(9, true);  // hasResultSet
    const auto& affected = query.results().front()->facts().affected_rows;
    if (affected.has_value()) out.Int64(11, static_cast<int64_t>(*affected));
  } else {
    out.Int32(2, state == Query::State::kQueued ? kStatePending : kStateRunning);
  }
}

Fetch FetchOf(const ThriftValue& rows_max, const ThriftValue& bytes_max) {
  const auto bounded = [](const ThriftValue& given) {
    return given.number > 0 ? std::min<uint64_t>(given.number, kFetchBytesMax) : kFetchBytesMax;
  };
  return {.row_count_max = bounded(rows_max), .byte_count_max = bounded(bytes_max)};
}

// Returns whether the client has all rows now.
Result<bool> WriteFirstRows(const Call& call, const Query& query) {
  ThriftWriter& out = call.out;
  Operation& operation = *query.note<Operation>();
  const gateway::ResultPtr& result = query.results().front();
  out.Struct(2);
  WriteSuccess(out);
  WriteResultMetadata(*result, operation, &out);
  out.End();
  out.Struct(3);
  WriteSuccess(out);
  const ThriftValue& wanted = call.request[kDirectResults];
  const std::lock_guard lock(operation.mutex);
  HELIOS_TRY(operation.next_row,
             WriteRows(call.pages, result, operation, FetchOf(wanted[1], wanted[2]), &out));
  out.End();
  return operation.next_row == std::min(result->row_count(), operation.row_count_max);
}

// The handle, and as much of the outcome as the client asks for and there is.
Status WriteOperation(const Call& call, Query& query) {
  ThriftWriter& out = call.out;
  HELIOS_TRY(const Uuid uuid, ParseUuid(query.id()));
  out.Struct(2);
  WriteIdentifier({reinterpret_cast<const char*>(uuid.bytes), sizeof(uuid.bytes)}, out);
  out.Int32(2, 0);    // EXECUTE_STATEMENT
  out.Bool(3, true);  // hasResultSet
  out.End();
  if (!call.request[kDirectResults].is_present() || !query.Wait(kExecuteWaitUs)) {
    return Status::Ok();
  }
  out.Struct(kDirectResults);
  out.Struct(1);
  WriteSuccess(out);
  WriteState(query, query.state(), out);
  out.End();
  bool is_over = true;
  if (query.status().ok()) {
    HELIOS_TRY(is_over, WriteFirstRows(call, query));
  }
  if (is_over) {
    call.caller.gateway.queries().Forget(query);
    out.Struct(4);  // closeOperation
    WriteSuccess(out);
    out.End();
  }
  out.End();
  return Status::Ok();
}

Status OnOpenSession(const Call& call) {
  const ThriftValue& request = call.request;
  SessionRequest wanted{std::string(request[1284][1].text), std::string(request[1284][2].text)};
  const std::vector<ThriftValue>& settings = request[4].items;
  for (size_t index = 0; index + 1 < settings.size(); index += 2) {
    wanted.settings.emplace_back(settings[index].text, settings[index + 1].text);
  }
  HELIOS_TRY(const gateway::SessionPtr session, OpenSession(call.caller, wanted));
  const int64_t theirs = request[1282].is_present() ? request[1282].number : request[1].number;
  // Python says V7 and has parameters all the same, but only if the server says V8.
  call.out.Int32(2, theirs > 0 && theirs < kProtocolVersion - 1 ? static_cast<int32_t>(theirs)
                                                                : kProtocolVersion);
  HELIOS_TRY(const std::string guid, DecodeHex(session->key()));
  call.out.Struct(3);
  WriteIdentifier(guid, call.out);
  call.out.End();
  call.out.Struct(1284);
  call.out.String(1, wanted.catalog.empty() ? "helios" : wanted.catalog);
  call.out.String(2, wanted.schema.empty() ? "default" : wanted.schema);
  call.out.End();
  call.out.Bool(1285, true);  // canUseMultipleCatalogs
  return Status::Ok();
}

Status OnCloseSession(const Call& call) {
  HELIOS_TRY(const gateway::SessionPtr session, SessionOf(call));
  CloseSession(*session);
  return Status::Ok();
}

std::vector<SparkParameter> PartsOf(const ThriftValue& list) {
  std::vector<SparkParameter> parts;
  for (const ThriftValue& item : list.items) {
    parts.push_back({.type = std::string(item[1].text), .parts = PartsOf(item[3])});
    if (item[2].is_present()) parts.back().value = item[2].text;
  }
  return parts;
}

SparkParameter SparkParameterOf(const ThriftValue& given) {
  SparkParameter parameter{.name = std::string(given[2].text),
                           .type = std::string(given[3].text),
                           .parts = PartsOf(given[5])};
  const ThriftValue& value = given[4];
  if (value[1].is_present()) parameter.value = value[1].text;
  if (value[2].is_present()) {
    parameter.value = fmt::format("{}", std::bit_cast<double>(value[2].number));
  }
  if (value[3].is_present()) parameter.value = value[3].number != 0 ? "true" : "false";
  return parameter;
}

Status OnExecuteStatement(const Call& call) {
  constexpr int64_t kTimeoutSecondsMax = INT32_MAX;
  const ThriftValue& request = call.request;
  HELIOS_TRY(const gateway::SessionPtr session, SessionOf(call));
  StatementRequest statement{.sql = std::string(request[2].text)};
  for (const ThriftValue& given : request[1288].items) {
    statement.parameters.push_back(SparkParameterOf(given));
  }
  statement.timeout_us =
      std::clamp<int64_t>(request[5].number, 0, kTimeoutSecondsMax) * sys::kMicrosPerSecond;
  Operation& operation = *statement.operation;
  if (request[1282].number != 0) operation.format = Operation::Format::kArrow;
  operation.uses_lz4 = request[1284].number != 0;
  operation.native = {.has_timestamps = request[1286][1].number != 0,
                      .has_decimals = request[1286][2].number != 0,
                      .has_composites = request[1286][3].number != 0};
  if (request[1287].number > 0) operation.row_count_max = request[1287].number;
  HELIOS_TRY(const gateway::QueryPtr query, StartStatement(*session, std::move(statement)));
  return WriteOperation(call, *query);
}

Status OnListing(const Call& call) {
  HELIOS_TRY(const gateway::SessionPtr session, SessionOf(call));
  HELIOS_TRY(const gateway::QueryPtr query,
             StartListing(call.caller, *session, call.name, call.request));
  return WriteOperation(call, *query);
}

Status OnGetInfo(const Call& call) {
  constexpr int32_t kServerName = 13, kDbmsName = 17, kDbmsVersion = 18, kUserName = 47;
  HELIOS_TRY(SessionOf(call));
  const int64_t kind = call.request[2].number;
  std::string_view text = "HeliosDB";
  if (kind == kDbmsVersion) {
    text = ReleaseNumber();
  } else if (kind == kUserName) {
    text = call.caller.identity.user;
  } else if (kind != kServerName && kind != kDbmsName) {
    return Error(ErrorCode::kFeatureNotSupported).Message("GetInfo {} is not supported", kind);
  }
  call.out.Struct(2);
  call.out.String(1, text);
  call.out.End();
  return Status::Ok();
}

Status OnGetOperationStatus(const Call& call) {
  HELIOS_TRY(const gateway::QueryPtr query, OperationOf(call));
  query->Wait(kPollWaitUs);
  WriteState(*query, query->state(), call.out);
  return Status::Ok();
}

Status OnGetResultSetMetadata(const Call& call) {
  HELIOS_TRY(const gateway::QueryPtr query, OperationOf(call));
  HELIOS_TRY(const gateway::ResultPtr result, EndedResultOf(*query));
  WriteResultMetadata(*result, *query->note<Operation>(), &call.out);
  return Status::Ok();
}

Status OnFetchResults(const Call& call) {
  const ThriftValue& request = call.request;
  HELIOS_TRY(const gateway::QueryPtr query, OperationOf(call));
  HELIOS_TRY(const gateway::ResultPtr result, EndedResultOf(*query));
  const int64_t orientation = request[2].number;
  if (request[4].number != 0 ||
      (orientation != kFetchNext && orientation != kFetchAbsolute && orientation != kFetchFirst)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("only rows can be fetched: the next, the first, or from an offset");
  }
  Operation& operation = *query->note<Operation>();
  const std::lock_guard lock(operation.mutex);
  Fetch fetch = FetchOf(request[3], request[1281]);
  fetch.first_row = orientation == kFetchNext ? operation.next_row : 0;
  if (orientation == kFetchAbsolute) fetch.first_row = std::max<int64_t>(request[1282].number, 0);
  HELIOS_TRY(operation.next_row, WriteRows(call.pages, result, operation, fetch, &call.out));
  if (request[1283].number != 0) {
    call.out.Struct(1281);
    WriteSuccess(call.out);
    WriteResultMetadata(*result, operation, &call.out);
    call.out.End();
  }
  return Status::Ok();
}

Status OnCancelOperation(const Call& call) {
  HELIOS_TRY(const gateway::QueryPtr query, OperationOf(call));
  query->Cancel();
  return Status::Ok();
}

Status OnCloseOperation(const Call& call) {
  // What is gone is closed, and a driver that raised here would hide the error that mattered.
  const auto query = OperationOf(call);
  if (query.ok()) call.caller.gateway.queries().Forget(**query);
  return Status::Ok();
}

using Answer = Status (*)(const Call& call);

Answer FindAnswer(std::string_view name) {
  static constexpr std::pair<std::string_view, Answer> kAnswers[] = {
      {"OpenSession", OnOpenSession},
      {"CloseSession", OnCloseSession},
      {"GetInfo", OnGetInfo},
      {"ExecuteStatement", OnExecuteStatement},
      {"GetOperationStatus", OnGetOperationStatus},
      {"GetResultSetMetadata", OnGetResultSetMetadata},
      {"FetchResults", OnFetchResults},
      {"CancelOperation", OnCancelOperation},
      {"CloseOperation", OnCloseOperation}};
  for (const auto& [known, answer] : kAnswers) {
    if (known == name) return answer;
  }
  return IsListing(name) ? OnListing : nullptr;
}

void WriteFailure(std::string_view call, const Status& error, ThriftWriter& out) {
  const bool is_of_handle = error.Is(ErrorCode::kInvalidCursorName);
  const std::string message = is_of_handle ? error.info().message + ". " + error.info().hint
                                           : sql::dialect::databricks::DescribeError(error);
  out.Struct(1);
  out.Int32(1, is_of_handle ? kStatusInvalidHandle : kStatusError);
  out.String(3, SqlState(error.code()));
  out.String(5, message);
  out.String(6, message);
  out.End();
  // These fields are required, and generated readers check that before the status.
  if (call == "OpenSession") out.Int32(2, kProtocolVersion);
  if (call == "GetInfo") {
    out.Struct(2);
    out.String(1, "");
    out.End();
  }
}

}  // namespace

http::Response AnswerThrift(const Caller& caller, RecentPages& pages) {
  const Result<ThriftCall> call = ReadThriftCall(caller.request.body);
  if (!call.ok()) return RestError(400, "MALFORMED_REQUEST", call.status().info().message);
  ThriftWriter out;
  if (const Answer answer = FindAnswer(call->name)) {
    out.BeginMessage(ThriftWriter::MessageKind::kReply, *call);
    out.Struct(0);
    const size_t begin = out.size();
    WriteSuccess(out);
    const Status status = answer({caller, pages, call->name, call->arguments[1], out});
    if (!status.ok()) {
      out.Truncate(begin);
      WriteFailure(call->name, status, out);
    }
    out.End();
  } else {
    constexpr int32_t kUnknownMethod = 1;
    out.BeginMessage(ThriftWriter::MessageKind::kException, *call);
    out.String(1, "HeliosDB does not know this call");
    out.Int32(2, kUnknownMethod);
  }
  out.End();
  return {.content_type = "application/x-thrift", .body = std::move(out).Take()};
}

}  // namespace helios::protocol::databricks
