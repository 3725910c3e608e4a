#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "common/base/error_reasons.h"
#include "common/types/json/json.h"
#include "dialect/databricks/errors/errors.h"
#include "protocol/databricks/internal/calls.h"
#include "protocol/databricks/internal/rest_rows.h"

namespace helios::protocol::databricks {
namespace {

using gateway::Query;

constexpr uint64_t kWaitSecondsDefault = 10, kWaitSecondsMax = 50;
// Clients ask again after a pause of their own.
constexpr int64_t kStatusWaitUs = sys::kMicrosPerSecond / 10;

std::string Quoted(std::string_view text) {
  std::string quoted;
  JsonEscape(text, &quoted);
  return quoted;
}

http::Response JsonAnswer(std::string body) {
  return {.content_type = "application/json", .body = std::move(body)};
}

http::Response BadRequest(const Status& error) {
  if (error.Is(ErrorCode::kConnectionFailure)) {
    return RestError(404, "NOT_FOUND", error.info().message + ". " + error.info().hint);
  }
  return RestError(400, "INVALID_PARAMETER_VALUE", sql::dialect::databricks::DescribeError(error));
}

http::Response NoStatement() {
  return RestError(404, "NOT_FOUND",
                   "The statement is not kept any more: it was closed or lay unused for too long, "
                   "or the server has restarted. Run it again.");
}

std::vector<std::string_view> StepsOf(std::string_view path) {
  std::vector<std::string_view> steps;
  while (!path.empty()) {
    steps.push_back(path.substr(0, path.find('/')));
    path.remove_prefix(std::min(path.size(), steps.back().size() + 1));
  }
  return steps;
}

std::optional<uint64_t> WholeNumber(std::string_view text) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// Requires, as the next three: the object has passed CheckBody. None: absent or null.
std::optional<std::string> OptionalText(std::string_view object, std::string_view key) {
  const std::optional<std::string_view> value = JsonField(object, key);
  return value.has_value() ? JsonToText(*value).value() : std::nullopt;
}

std::string TextOf(std::string_view object, std::string_view key) {
  return OptionalText(object, key).value_or("");
}

std::vector<JsonMember> MembersOf(std::string_view object, std::string_view key, JsonType type) {
  const std::string_view value = JsonField(object, key).value_or("null");
  return JsonTypeOf(value) == type ? JsonMembers(value) : std::vector<JsonMember>();
}

SessionRequest SessionRequestOf(std::string_view body) {
  SessionRequest request{TextOf(body, "catalog"), TextOf(body, "schema")};
  for (const JsonMember& member : MembersOf(body, "session_confs", JsonType::kObject)) {
    request.settings.emplace_back(JsonUnescape(member.key).value(),
                                  JsonToText(member.value).value().value_or(""));
  }
  return request;
}

Status CheckBody(std::string_view body) {
  HELIOS_TRY(ValidateJson(body));
  HELIOS_TRY(CheckJsonStrings(body));
  if (JsonTypeOf(body) == JsonType::kObject) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue).Message("the body is no JSON object");
}

Status BadField(std::string_view body, std::string_view key) {
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("{} \"{}\" is not supported", key, TextOf(body, key));
}

// The place of the field's value among `choices`. The first is the default.
Result<size_t> ChoiceOf(std::string_view body, std::string_view key,
                        std::initializer_list<std::string_view> choices) {
  const std::optional<std::string> given = OptionalText(body, key);
  const auto* found = given.has_value() ? std::ranges::find(choices, *given) : choices.begin();
  if (found == choices.end()) return BadField(body, key);
  return static_cast<size_t>(found - choices.begin());
}

Result<uint64_t> LimitOf(std::string_view body, std::string_view key) {
  const std::optional<uint64_t> limit = WholeNumber(OptionalText(body, key).value_or("0"));
  if (!limit.has_value()) return BadField(body, key);
  return *limit == 0 ? UINT64_MAX : *limit;
}

Result<StatementRequest> StatementRequestOf(std::string_view body) {
  StatementRequest request{.sql = TextOf(body, "statement")};
  for (const JsonMember& member : MembersOf(body, "parameters", JsonType::kArray)) {
    request.parameters.push_back({.name = TextOf(member.value, "name"),
                                  .type = TextOf(member.value, "type"),
                                  .value = OptionalText(member.value, "value")});
  }
  Operation& operation = *request.operation;
  HELIOS_TRY(const size_t format, ChoiceOf(body, "format", {"JSON_ARRAY", "ARROW_STREAM"}));
  HELIOS_TRY(
      const size_t disposition,
      ChoiceOf(body, "disposition", {"INLINE", "EXTERNAL_LINKS", "INLINE_OR_EXTERNAL_LINKS"}));
  operation.format = format == 0 ? Operation::Format::kJson : Operation::Format::kArrow;
  operation.disposition = static_cast<Operation::Disposition>(disposition);
  operation.uses_lz4 = TextOf(body, "result_compression") == "LZ4_FRAME";
  HELIOS_TRY(operation.row_count_max, LimitOf(body, "row_limit"));
  HELIOS_TRY(operation.byte_count_max, LimitOf(body, "byte_limit"));
  return request;
}

std::string FailedStatus(const Status& error) {
  if (error.Is(ErrorCode::kQueryCanceled) && !error.Is(ErrorReason::kStatementTimeout)) {
    return R"({"state":"CANCELED"})";
  }
  return fmt::format(
      R"({{"state":"FAILED","error":{{"error_code":"BAD_REQUEST","message":{}}},"sql_state":"{}"}})",
      Quoted(sql::dialect::databricks::DescribeError(error)), SqlState(error.code()));
}

http::Response DescribeStatement(const Caller& caller, const Query& query) {
  const Query::State state = query.state();
  std::string rest =
      state == Query::State::kQueued ? R"({"state":"PENDING"})" : R"({"state":"RUNNING"})";
  if (state == Query::State::kFailed) rest = FailedStatus(query.status());
  if (state == Query::State::kSucceeded) {
    const Result<std::string> chunk = DescribeChunk(query, 0, caller.request.Origin());
    rest = chunk.ok() ? fmt::format(R"({{"state":"SUCCEEDED"}},"manifest":{},"result":{})",
                                    DescribeResult(query), *chunk)
                      : FailedStatus(chunk.status());
  }
  return JsonAnswer(fmt::format(R"({{"statement_id":"{}","status":{}}})", query.id(), rest));
}

Result<http::Response> PostStatement(const Caller& caller, std::string_view body) {
  HELIOS_TRY(CheckBody(body));
  HELIOS_TRY(StatementRequest request, StatementRequestOf(body));
  HELIOS_TRY(const size_t on_timeout, ChoiceOf(body, "on_wait_timeout", {"CONTINUE", "CANCEL"}));
  const std::string wait = TextOf(body, "wait_timeout");
  const std::optional<uint64_t> seconds =
      wait.empty() ? kWaitSecondsDefault : WholeNumber(wait.substr(0, wait.size() - 1));
  if (!seconds.has_value() || *seconds > kWaitSecondsMax ||
      !(wait.empty() || wait.ends_with('s'))) {
    return BadField(body, "wait_timeout");
  }
  const std::string key = TextOf(body, "session_id");
  HELIOS_TRY(const gateway::SessionPtr session,
             key.empty() ? OpenSession(caller, SessionRequestOf(body)) : FindSession(caller, key));
  const Result<gateway::QueryPtr> started = StartStatement(*session, std::move(request));
  if (key.empty()) CloseSession(*session);
  HELIOS_TRY(started.status());
  Query& query = **started;
  if (*seconds > 0 && !query.Wait(static_cast<int64_t>(*seconds) * sys::kMicrosPerSecond) &&
      on_timeout == 1) {
    query.Cancel();
    query.Wait(sys::kMicrosPerSecond);
  }
  return DescribeStatement(caller, query);
}

Result<http::Response> PostSession(const Caller& caller, std::string_view body) {
  HELIOS_TRY(CheckBody(body));
  HELIOS_TRY(const gateway::SessionPtr session, OpenSession(caller, SessionRequestOf(body)));
  return JsonAnswer(fmt::format(R"({{"session_id":"{}"}})", session->key()));
}

http::Response NoEndpoint() {
  return RestError(404, "ENDPOINT_NOT_FOUND", "HeliosDB does not serve this path.");
}

// `steps`: those behind the statement's id.
Result<http::Response> AnswerForStatement(const Caller& caller, std::string_view id,
                                          std::span<const std::string_view> steps) {
  const std::string& method = caller.request.method;
  const gateway::QueryPtr query = FindOperation(caller, id);
  if (method == "DELETE" && steps.empty()) {
    if (query != nullptr) caller.gateway.queries().Forget(*query);
    return JsonAnswer("{}");
  }
  if (query == nullptr) return NoStatement();
  if (method == "GET" && steps.empty()) {
    query->Wait(kStatusWaitUs);
    return DescribeStatement(caller, *query);
  }
  if (method == "POST" && steps.size() == 1 && steps[0] == "cancel") {
    query->Cancel();
    return JsonAnswer("{}");
  }
  if (method != "GET" || steps.size() != 3 || steps[0] != "result" || steps[1] != "chunks") {
    return NoEndpoint();
  }
  if (query->state() != Query::State::kSucceeded) {
    return RestError(400, "INVALID_STATE", "The statement has not succeeded.");
  }
  HELIOS_TRY(std::string chunk, DescribeChunk(*query, WholeNumber(steps[2]).value_or(SIZE_MAX),
                                              caller.request.Origin()));
  return JsonAnswer(std::move(chunk));
}

Result<http::Response> AnswerOrFail(const Caller& caller) {
  const http::Request& request = caller.request;
  const auto steps = StepsOf(std::string_view(request.path).substr(kRestPath.size()));
  if (steps.empty()) return NoEndpoint();
  if (steps.size() == 1 && request.method == "POST") {
    if (steps[0] == "sessions") return PostSession(caller, request.body);
    if (steps[0] == "statements") return PostStatement(caller, request.body);
  }
  if (steps.size() == 2 && steps[0] == "sessions" && request.method == "DELETE") {
    const auto session = FindSession(caller, steps[1]);
    if (session.ok()) CloseSession(**session);
    return JsonAnswer("{}");
  }
  if (steps.size() < 2 || steps[0] != "statements") return NoEndpoint();
  return AnswerForStatement(caller, steps[1], std::span(steps).subspan(2));
}

}  // namespace

http::Response RestError(int status, std::string_view code, std::string_view message) {
  return {.status = status,
          .content_type = "application/json",
          .body = fmt::format(R"({{"error_code":"{}","message":{}}})", code, Quoted(message)),
          .headers = {{"x-databricks-reason-phrase", std::string(message)}}};
}

http::Response AnswerRest(const Caller& caller) {
  Result<http::Response> response = AnswerOrFail(caller);
  return response.ok() ? std::move(response).value() : BadRequest(response.status());
}

http::Response AnswerLink(gateway::Gateway& gateway, const http::Request& request) {
  const auto steps = StepsOf(std::string_view(request.path).substr(kLinkPath.size()));
  const gateway::QueryPtr query =
      steps.size() == 3 ? gateway.queries().FindBySecret(steps[0], steps[1]) : nullptr;
  if (query == nullptr || query->note<Operation>() == nullptr ||
      query->state() != Query::State::kSucceeded) {
    return NoStatement();
  }
  Result<std::string> bytes = EncodeChunk(*query, WholeNumber(steps[2]).value_or(SIZE_MAX));
  if (!bytes.ok()) return BadRequest(bytes.status());
  return {.content_type = "application/octet-stream", .body = std::move(bytes).value()};
}

}  // namespace helios::protocol::databricks
