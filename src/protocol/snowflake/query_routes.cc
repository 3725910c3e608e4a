#include <algorithm>

#include "common/base/compression.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/snowflake/statements/statements.h"
#include "protocol/snowflake/internal/replies.h"
#include "protocol/snowflake/internal/routes.h"

namespace helios::protocol::snowflake {
namespace {

// The parts of the path behind `prefix`, without empty ones.
std::vector<std::string_view> PartsOf(const http::Request& request, std::string_view prefix) {
  std::vector<std::string_view> parts;
  std::string_view rest = std::string_view(request.path).substr(prefix.size());
  while (!rest.empty()) {
    const size_t end = std::min(rest.find('/'), rest.size());
    if (end > 0) parts.push_back(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return parts;
}

// The query that "/queries/ID/action" names.
Result<FoundQuery> QueryOfPath(const Call& call, std::string_view action) {
  const std::vector<std::string_view> parts = PartsOf(call.request, "/queries/");
  if (parts.size() != 2 || parts[1] != action || !ValidateUtf8(parts[0]).ok()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("this request is not supported");
  }
  return FindQuery(*call.services, parts[0], call.state.role());
}

size_t ShownRowsOf(const Answer& answer, size_t page) {
  if (page >= answer.result->pages().size()) return 0;
  const gateway::StoredResult::PageInfo& info = answer.result->pages()[page];
  if (info.first_row >= answer.row_count_max) return 0;
  return std::min<uint64_t>(info.row_count, answer.row_count_max - info.first_row);
}

Result<std::string> EncodePage(const Answer& answer, size_t index) {
  const std::vector<gateway::Column>& columns = answer.result->columns();
  const size_t row_count = ShownRowsOf(answer, index);
  if (row_count == 0) return std::string();
  HELIOS_TRY(gateway::Page page, answer.result->ReadPage(index));
  if (row_count < page.row_count) page = gateway::Slice(columns, page, 0, row_count);
  return EncodeRows(columns, page, answer.style);
}

// JDBC makes its buffer for a chunk of JSON this large, so it must not be too low.
Result<size_t> ChunkBytesOf(const Answer& answer, size_t index) {
  constexpr size_t kCellBytesMax = 32;
  const std::vector<gateway::Column>& columns = answer.result->columns();
  const gateway::StoredResult::PageInfo& info = answer.result->pages()[index];
  if (answer.style.is_arrow) return info.byte_count;
  if (std::ranges::count(columns, gateway::WireType::kJson, &gateway::Column::type) == 0) {
    return 2 * info.byte_count + info.row_count * columns.size() * kCellBytesMax;
  }
  HELIOS_TRY(const std::string rows, EncodePage(answer, index));
  return rows.size() + info.row_count;
}

Status AddRows(const Call& call, const gateway::Query& query, size_t index, const Answer& answer,
               JsonBuilder* data) {
  const auto total =
      static_cast<int64_t>(std::min(answer.result->row_count(), answer.row_count_max));
  HELIOS_TRY(const std::string first, EncodePage(answer, 0));
  data->Raw("rowtype", RowTypeOf(answer.result->columns()))
      .Number("total", total)
      .Number("returned", total)
      .Text("queryResultFormat", answer.style.is_arrow ? "arrow" : "json");
  if (answer.style.is_arrow) {
    data->Raw("rowsetBase64", '"' + sys::Base64Encode(first) + '"');
  } else {
    data->Raw("rowset", '[' + first + ']');
  }
  std::vector<std::string> chunks;
  for (size_t page = 1; ShownRowsOf(answer, page) > 0; ++page) {
    HELIOS_TRY(const size_t byte_count, ChunkBytesOf(answer, page));
    chunks.push_back(
        JsonBuilder()
            .Text("url", fmt::format("{}{}{}/{}/{}/{}", call.request.Origin(), kChunksPath,
                                     query.id(), query.secret(), index, page))
            .Number("rowCount", ShownRowsOf(answer, page))
            .Number("uncompressedSize", byte_count)
            .Number("compressedSize", byte_count)
            .Finish());
  }
  if (!chunks.empty()) {
    // Without any header of ours, drivers send those of a cloud's storage.
    data->Raw("chunks", JsonArray(chunks))
        .Raw("chunkHeaders", JsonBuilder().Text("x-helios-chunk", "1").Finish());
  }
  return Status::Ok();
}

void AddScript(const FoundQuery& found, size_t count, JsonBuilder* data) {
  std::string ids;
  std::string types;
  for (size_t index = 0; index < count; ++index) {
    const char* comma = index == 0 ? "" : ",";
    ids += comma + ScriptIds::IdOf(found.query->id(), index);
    types += comma + std::to_string(static_cast<int32_t>(found.answers().at(index).type));
  }
  data->Text("resultIds", ids).Text("resultTypes", types);
}

Result<std::string> DataOf(const Call& call, const FoundQuery& found) {
  HELIOS_TRY(const size_t index, found.AnswerIndex());
  const Answer answer = found.answers().at(index);
  const Context context = call.state.context();
  std::vector<gateway::Column> binds;
  for (const Oid type : answer.bind_types) binds.push_back(gateway::ColumnOf({.type = {type}}));
  JsonBuilder data = answer.transfer;
  data.Text("queryId", found.id)
      .Null("sqlState")
      .Number("statementTypeId", static_cast<int32_t>(answer.type))
      .Number("version", 1)
      .Raw("parameters", call.state.parameters().ToJson())
      .TextOrNull("finalDatabaseName", context.database)
      .TextOrNull("finalSchemaName", context.schema)
      .TextOrNull("finalWarehouseName", context.warehouse)
      .TextOrNull("finalRoleName", context.role)
      .Number("numberOfBinds", binds.size())
      .Bool("arrayBindSupported", answer.type == StatementType::kInsert);
  if (!binds.empty()) data.Raw("metaDataOfBinds", RowTypeOf(binds));
  if (answer.type == StatementType::kScript) AddScript(found, index, &data);
  if (answer.result != nullptr) HELIOS_TRY(AddRows(call, *found.query, index, answer, &data));
  return data.Finish();
}

http::Response StillRunning(const std::string& id, std::string_view code) {
  return Success(JsonBuilder()
                     .Text("queryId", id)
                     .Text("getResultUrl", fmt::format("/queries/{}/result", id))
                     .Number("queryAbortsAfterSecs", 300)
                     .Finish(),
                 code);
}

http::Response Await(const Call& call, const FoundQuery& found) {
  if (!found.statement.has_value() && !found.query->Wait(call.services->options.wait_us)) {
    return StillRunning(found.id, kQueryRuns);
  }
  const Result<std::string> data = DataOf(call, found);
  return data.ok() ? Success(*data) : Failure(ShowError(data.status()), found.id);
}

Result<gateway::QueryPtr> Submit(const Call& call, QueryRequest request) {
  SessionParameters parameters = call.state.parameters();
  // Wrong values fail the query itself.
  (void)parameters.SetAll(request.parameters, SessionParameters::Origin::kLogin).ok();
  const Result<FoundQuery> canceled =
      FindQuery(*call.services, QueryToCancel(request), call.state.role());
  if (canceled.ok()) canceled->query->Cancel();
  const auto answers = std::make_shared<Answers>(call.services);
  // The session outlives its work, and the query's note does so too.
  auto work = [services = call.services, state = &call.state, answers = answers.get(),
               origin = call.request.Origin(),
               request = std::move(request)](gateway::QueryRun& run) {
    return RunRequest({run, *state, *services, origin}, request, answers);
  };
  return call.session.Start(
      std::move(work),
      {.request_id = call.request.Parameter("requestId").value_or(""),
       .timeout_us = parameters.Number("STATEMENT_TIMEOUT_IN_SECONDS") * sys::kMicrosPerSecond,
       .note = answers,
       .text_bytes = call.request.body.size()});
}

std::string StatusJsonOf(std::string_view id, const Result<FoundQuery>& found) {
  using State = gateway::Query::State;
  // Without a status, drivers would go on asking for minutes.
  const State state = !found.ok()                    ? State::kFailed
                      : found->statement.has_value() ? State::kSucceeded
                                                     : found->query->state();
  JsonBuilder status;
  status.Text("id", id);
  if (state != State::kFailed) {
    return status
        .Text("status", state == State::kSucceeded ? "SUCCESS"
                        : state == State::kQueued  ? "QUEUED"
                                                   : "RUNNING")
        .Finish();
  }
  const ShownError error = ShowError(found.ok() ? found->query->status() : found.status());
  return status.Text("status", "FAILED_WITH_ERROR")
      .Text("errorCode", error.code)
      .Text("errorMessage", error.message)
      .Finish();
}

bool IsOnThisMachine(const http::Request& request) {
  return request.client.host == request.server.host;
}

}  // namespace

http::Response StartQuery(const Call& call) {
  Result<QueryRequest> request = DecodeQueryRequest(call.request.body);
  if (!request.ok()) return Failure(ShowError(request.status()));
  const bool is_async = request->is_async;
  const Result<gateway::QueryPtr> query = Submit(call, std::move(request).value());
  if (!query.ok()) return Failure(ShowError(query.status()));
  if (is_async) return StillRunning((*query)->id(), kQueryIsDetached);
  return Await(call, {.id = (*query)->id(), .query = *query});
}

http::Response AwaitResult(const Call& call) {
  const Result<FoundQuery> found = QueryOfPath(call, "result");
  return found.ok() ? Await(call, *found) : Failure(ShowError(found.status()));
}

http::Response TellStatus(const Call& call) {
  const std::vector<std::string_view> parts = PartsOf(call.request, "/monitoring/queries/");
  const std::string_view id = parts.empty() || !ValidateUtf8(parts[0]).ok() ? "" : parts[0];
  const std::string status = StatusJsonOf(id, FindQuery(*call.services, id, call.state.role()));
  return Success(JsonBuilder().Raw("queries", '[' + status + ']').Finish());
}

http::Response CancelRequest(const Call& call) {
  const Status checked = CheckJsonObject(call.request.body);
  if (!checked.ok()) return Failure(ShowError(checked));
  const gateway::QueryPtr query =
      call.session.FindRequest(TextMemberOf(call.request.body, "requestId"));
  if (query == nullptr) {
    return Failure({.code = "000605",
                    .sqlstate = "01000",
                    .message = "Identified SQL statement is not currently executing."});
  }
  query->Cancel();
  return Success();
}

http::Response CancelQuery(const Call& call) {
  const Result<FoundQuery> found = QueryOfPath(call, "abort-request");
  if (!found.ok()) return Failure(ShowError(found.status()));
  found->query->Cancel();
  return Success();
}

http::Response SendChunk(Services& services, const http::Request& request) {
  const http::Response gone = {.status = 410,
                               .body = "The result is no longer kept. Run the query again.\n"};
  const std::vector<std::string_view> parts = PartsOf(request, kChunksPath);
  if (parts.size() != 4) return http::PlainAnswer(404);
  const gateway::QueryPtr query = services.gateway.queries().FindBySecret(parts[0], parts[1]);
  const Answers* answers = query == nullptr ? nullptr : query->note<Answers>();
  const Result<uint32_t> index = ParseOid(parts[2]);
  const Result<uint32_t> page = ParseOid(parts[3]);
  if (answers == nullptr || !index.ok() || !page.ok() || *index >= answers->size()) return gone;
  const Answer answer = answers->at(*index);
  if (answer.result == nullptr || ShownRowsOf(answer, *page) == 0) return gone;
  Result<std::string> rows = EncodePage(answer, *page);
  if (!rows.ok()) return {.status = 500, .body = WholeMessage(rows.status())};
  http::Response response = {.content_type = "application/octet-stream",
                             .body = std::move(rows).value()};
  // Packing costs more than it saves where no network is crossed.
  if (!IsOnThisMachine(request) && request.Header("accept-encoding").contains("gzip") &&
      response.body.size() < kGzipBytesMax) {
    response.body = CompressGzip(1, response.body);
    response.headers.emplace_back("Content-Encoding", "gzip");
  }
  return response;
}

}  // namespace helios::protocol::snowflake
