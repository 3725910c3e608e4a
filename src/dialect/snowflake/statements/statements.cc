#include "dialect/snowflake/statements/statements.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "dialect/snowflake/statements/context.h"
#include "dialect/snowflake/statements/copy_into.h"
#include "dialect/snowflake/statements/result_scan.h"
#include "dialect/snowflake/statements/stage_statements.h"
#include "dialect/snowflake/statements/transfers.h"

namespace helios::protocol::snowflake {
namespace {

constexpr size_t kLastIdsMax = 100;

struct Verb {
  std::string_view word;
  StatementType type;
  std::string_view count_name;  // Of the column with the affected rows.
};
constexpr Verb kVerbs[] = {
    {"select", StatementType::kSelect, ""},
    {"explain", StatementType::kSelect, ""},
    {"insert", StatementType::kInsert, "number of rows inserted"},
    {"update", StatementType::kUpdate, "number of rows updated"},
    {"delete", StatementType::kDelete, "number of rows deleted"},
    // Drivers add up the columns whose names begin so.
    {"merge", StatementType::kMerge, "number of rows inserted, updated or deleted"},
    {"show", StatementType::kShow, ""},
    {"describe", StatementType::kDescribe, ""},
    {"list", StatementType::kList, ""},
    {"use", StatementType::kUse, ""},
    {"set", StatementType::kSet, ""},
    {"unset", StatementType::kSet, ""},
    {"put", StatementType::kPut, ""},
    {"get", StatementType::kGet, ""},
    {"remove", StatementType::kRemove, ""},
    {"copy", StatementType::kCopy, ""},
    {"call", StatementType::kCall, ""},
    {"begin", StatementType::kTransaction, ""},
    {"start", StatementType::kTransaction, ""},
    {"commit", StatementType::kTransaction, ""},
    {"rollback", StatementType::kTransaction, ""},
};

Verb VerbOf(const Heading& heading) {
  if (heading.verb == "alter" && heading.object == "session") return {"", StatementType::kSet, ""};
  const auto* found = std::ranges::find(kVerbs, heading.verb, &Verb::word);
  return found != std::ranges::end(kVerbs) ? *found : Verb{"", StatementType::kDdl, ""};
}

// A MERGE that does one kind of thing has that kind's count.
std::string CountNameOf(const Verb& verb, std::string_view sql) {
  if (verb.type != StatementType::kMerge) return std::string(verb.count_name);
  std::string_view name;
  for (Parser parser = ParserOf(sql); !parser.AtEnd();) {
    if (!parser.Take("then")) {
      parser.Advance();
      continue;
    }
    for (const Verb& action : kVerbs) {
      if (action.count_name.empty() || !parser.Is(action.word)) continue;
      name = name.empty() || name == action.count_name ? action.count_name : verb.count_name;
    }
  }
  return std::string(name.empty() ? verb.count_name : name);
}

Result<Answer> CountAnswer(const Scope& scope, const Verb& verb, std::string_view sql,
                           uint64_t count) {
  std::vector<std::pair<std::string, Oid>> columns = {{CountNameOf(verb, sql), type_oid::kInt8}};
  TextRow row = {std::to_string(count)};
  if (verb.type == StatementType::kUpdate) {
    columns.emplace_back("number of multi-joined rows updated", type_oid::kInt8);
    row.emplace_back("0");
  }
  return scope.Table(verb.type, std::move(columns), {&row, 1});
}

std::string StatusOf(const Heading& heading, const compute::StatementFacts& facts) {
  if (heading.name.empty() || heading.object.empty()) return "Statement executed successfully.";
  const std::string name = SwapCase(heading.name.back());
  const bool is_skipped = heading.has_if && facts.warning_count > 0;
  if (heading.verb == "drop") {
    return is_skipped
               ? fmt::format("Drop statement executed successfully ({} already dropped).", name)
               : name + " successfully dropped.";
  }
  if (is_skipped) return name + " already exists, statement succeeded.";
  return fmt::format("{}{} {} successfully created.", AsciiUpper(heading.object[0]),
                     heading.object.substr(1), name);
}

// With AUTOCOMMIT off, only these begin a transaction. One that a query had begun would keep its
// locks, and stand in the way of USE DATABASE.
bool BeginsTransaction(const Verb& verb, std::string_view sql) {
  if (verb.type != StatementType::kSelect) {
    return !verb.count_name.empty() || verb.type == StatementType::kCopy ||
           verb.type == StatementType::kCall;
  }
  if (!Mentions(sql, "update")) return false;
  for (Parser parser = ParserOf(sql); !parser.AtEnd(); parser.Advance()) {
    if (parser.Take("for") && parser.Is("update")) return true;
  }
  return false;
}

void SetPolicy(const Scope& scope, bool may_begin) {
  compute::SessionPolicy policy = PolicyOf(scope.state.parameters());
  if (!may_begin && !scope.IsInTransaction()) {
    policy.implicit_end = compute::SessionPolicy::ImplicitEnd::kStatement;
  }
  scope.run.SetPolicy(policy);
}

// What has to happen around statements that make or drop databases and schemas.
Status PrepareDefinition(const Scope& scope, const Heading& heading) {
  if (heading.name.empty()) return Status::Ok();
  if (heading.object == "database") {
    const bool drops = heading.verb == "drop" || heading.replaces;
    if (!drops || heading.name.back() != scope.run.database()) return Status::Ok();
    if (scope.IsInTransaction()) HELIOS_TRY(scope.run.ExecutePostgreSql("COMMIT"));
    SetPolicy(scope, false);
    return LeaveDatabase(scope);
  }
  const bool is_global =
      heading.object == "role" || heading.object == "user" || heading.object == "warehouse";
  const bool is_whole = heading.name.size() == (heading.object == "schema" ? 2 : 3);
  if (is_global || is_whole) return Status::Ok();
  return RequireDatabase(scope, heading.verb + " " + heading.object);
}

Status FinishDefinition(const Scope& scope, const Heading& heading) {
  if (heading.name.empty()) return Status::Ok();
  const bool drops = heading.verb == "drop" || heading.replaces;
  StageStore& stages = scope.services.stages;
  if (heading.object == "schema" && drops) stages.DropIn(scope.run.database(), heading.name.back());
  if (heading.object != "database") return Status::Ok();
  if (drops) stages.DropIn(heading.name.back(), "");
  if (heading.verb != "create") return Status::Ok();
  SetPolicy(scope, false);
  // IF NOT EXISTS may have met a database that this user cannot enter.
  const Status entered = EnterDatabase(scope, heading.name.back());
  return entered.Is(ErrorCode::kInsufficientPrivilege) ? Status::Ok() : entered;
}

Result<Answer> RunInDialect(const Scope& scope, const Heading& heading,
                            const BoundStatement& statement) {
  const Verb verb = VerbOf(heading);
  const std::string database = scope.run.database();
  const Settings settings = SettingsNow(scope);
  const bool had_database = scope.state.work().has_database;
  HELIOS_TRY(PrepareDefinition(scope, heading));
  Result<gateway::ResultPtr> result = ExecuteWithScans(scope, statement);
  if (!result.ok() && had_database && !scope.state.work().has_database) {
    HELIOS_TRY(EnterDatabase(scope, database));
  }
  if (result.ok() ? (*result)->facts().name == "ROLLBACK" : heading.object == "database") {
    scope.state.work().on_commit.clear();
    SetPolicy(scope, false);
    HELIOS_TRY(ApplySettings(scope, settings));
  }
  if (!result.ok()) return std::move(result).status();
  HELIOS_TRY(FinishDefinition(scope, heading));
  const compute::StatementFacts& facts = (*result)->facts();
  if (!verb.count_name.empty()) {
    // INSERT ALL gives its counts itself.
    if (!(*result)->columns().empty()) return Answer{.type = verb.type, .result = *result};
    return CountAnswer(scope, verb, statement.sql, facts.affected_rows.value_or(0));
  }
  if ((*result)->columns().empty()) return scope.Say(verb.type, StatusOf(heading, facts));
  const bool has_rows = verb.type == StatementType::kShow ||
                        verb.type == StatementType::kDescribe || verb.type == StatementType::kCall;
  return Answer{.type = has_rows ? verb.type : StatementType::kSelect, .result = *result};
}

Result<Answer> Dispatch(const Scope& scope, const BoundStatement& statement) {
  Parser parser = statement.Open();
  const Heading heading = ReadHeading(parser);
  const std::string& verb = heading.verb;
  if (verb == "alter" && heading.object == "session") return RunAlterSession(scope, parser);
  if (verb == "show" && heading.object == "parameters") return RunShowParameters(scope, parser);
  if (verb == "describe" && heading.object == "result") return RunDescribeResult(scope, parser);
  if (IsAboutStages(heading)) return RunStageStatement(scope, heading, parser);
  if (verb == "put") return RunPut(scope, parser);
  if (verb == "get") return RunGet(scope, parser);
  if (verb == "copy") return RunCopyInto(scope, parser);
  if (verb == "use") {
    HELIOS_TRY(std::optional<Answer> answer, RunUse(scope, parser));
    if (answer.has_value()) return std::move(*answer);
  }
  return RunInDialect(scope, heading, statement);
}

Result<Answer> Describe(const Scope& scope, const Verb& verb, const BoundStatement& statement) {
  Answer answer;
  const bool only_reads = verb.type == StatementType::kShow ||
                          verb.type == StatementType::kDescribe ||
                          verb.type == StatementType::kList;
  if (only_reads) {
    HELIOS_TRY(answer, Dispatch(scope, statement));
  } else if (verb.type == StatementType::kSelect || !verb.count_name.empty()) {
    std::vector<Oid> types;
    HELIOS_TRY(answer.result, DescribeWithScans(scope, statement, &types));
    if (!verb.count_name.empty()) {
      HELIOS_TRY(answer, CountAnswer(scope, verb, statement.sql, 0));
    }
    answer.bind_types = std::move(types);
  } else {
    HELIOS_TRY(answer, scope.Say(verb.type));
  }
  answer.type = verb.type;
  answer.row_count_max = 0;
  return answer;
}

Result<Answer> AnswerCancel(const Scope& scope, const std::string& id) {
  const Result<FoundQuery> found = FindQuery(scope.services, id, scope.state.role());
  // The query has been told already, and ends soon.
  const bool is_canceled = found.ok() && (!found->query->Wait(0) ||
                                          found->query->status().Is(ErrorCode::kQueryCanceled));
  const TextRow row = {is_canceled ? fmt::format("query [{}] terminated.", id)
                                   : "Identified SQL statement is not currently executing."};
  return scope.Table(StatementType::kSelect, {{"SYSTEM$CANCEL_QUERY", type_oid::kText}}, {&row, 1});
}

// Tools tell a missing place of USE or SHOW by Snowflake's words for it.
Status AsMissingPlace(const Verb& verb, Status error) {
  const bool names_place = verb.type == StatementType::kUse || verb.type == StatementType::kShow;
  const bool is_missing =
      error.Is(ErrorCode::kInvalidSchemaName) || error.Is(ErrorCode::kInvalidCatalogName);
  if (!names_place || !is_missing || error.Is(ErrorReason::kNoCurrentDatabase)) return error;
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownPlace)
      .Message("Object does not exist, or operation cannot be performed.")
      .Detail("{}", error.info().message);
}

Result<Answer> RunStatement(const Scope& scope, const QueryRequest& request, std::string_view sql,
                            size_t* bind_position) {
  Parser parser = ParserOf(sql);
  const Verb verb = VerbOf(ReadHeading(parser));
  const bool takes_parameters =
      (verb.type == StatementType::kSelect || !verb.count_name.empty()) && !MayHaveScans(sql);
  HELIOS_TRY(BoundStatement statement,
             BindStatement(sql, request.binds, !takes_parameters, bind_position));
  HELIOS_TRY(SubstituteLastQueryIds(scope, &statement));
  SetPolicy(scope, !request.describes_only && BeginsTransaction(verb, sql));
  Result<Answer> answer =
      request.describes_only ? Describe(scope, verb, statement) : Dispatch(scope, statement);
  if (answer.status().Is(ErrorCode::kUndefinedTable) && !verb.word.empty()) {
    HELIOS_TRY(RequireDatabase(scope, verb.word));
  }
  if (!answer.ok()) return AsMissingPlace(verb, std::move(answer).status());
  return answer;
}

void NoteStatementEnd(const Scope& scope, std::string id, bool is_ok) {
  SessionState::Work& work = scope.state.work();
  work.last_ids.push_back(std::move(id));
  if (work.last_ids.size() > kLastIdsMax) work.last_ids.pop_front();
  ++work.statement_count;
  if (!scope.IsInTransaction()) {
    for (const std::function<void()>& action : std::exchange(work.on_commit, {})) {
      if (is_ok) action();
    }
  }
  NoteContext(scope);
}

Status CheckCount(size_t count, int64_t wanted) {
  if (count == 0)
    return Error(ErrorCode::kSyntaxError, ErrorReason::kEmptyStatement)
        .Message("Empty SQL statement.");
  if (count >= ScriptIds::kStatementCountMax) {
    return Error(ErrorCode::kProgramLimitExceeded).Message("too many statements in one request");
  }
  if (wanted == 0 || std::cmp_equal(count, wanted)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported, ErrorReason::kWrongStatementCount)
      .Message("Actual statement count {} did not match the desired statement count {}.", count,
               wanted);
}

// Requires: the parameters of the request are good.
void SetStyle(const Scope& scope, const QueryRequest& request, Answer* answer) {
  SessionParameters parameters = scope.state.parameters();
  (void)parameters.SetAll(request.parameters, SessionParameters::Origin::kLogin).ok();
  const bool is_query = answer->type == StatementType::kSelect;
  answer->style = {
      .is_arrow = is_query && parameters.WantsArrow().value_or(scope.state.prefers_arrow()),
      .json_indent = static_cast<int>(parameters.Number("JSON_INDENT"))};
  const auto limit = static_cast<uint64_t>(parameters.Number("ROWS_PER_RESULTSET"));
  if (is_query && limit > 0) answer->row_count_max = std::min(answer->row_count_max, limit);
}

}  // namespace

Result<QueryRequest> DecodeQueryRequest(std::string_view body) {
  HELIOS_TRY(CheckJsonObject(body));
  HELIOS_TRY(Binds binds, DecodeBinds(MemberOf(body, "bindings")));
  if (!TextMemberOf(body, "bindStage").empty()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("binds in a stage are not supported");
  }
  return QueryRequest{.sql = TextMemberOf(body, "sqlText"),
                      .binds = std::move(binds),
                      .parameters = std::string(MemberOf(body, "parameters")),
                      .is_async = MemberOf(body, "asyncExec") == "true",
                      .describes_only = MemberOf(body, "describeOnly") == "true"};
}

std::string QueryToCancel(const QueryRequest& request) {
  constexpr size_t kBytesMax = 1000;
  if (request.sql.size() > kBytesMax || request.describes_only ||
      !Mentions(request.sql, "system$cancel_query")) {
    return "";
  }
  size_t position = 0;
  const Result<BoundStatement> bound = BindStatement(request.sql, request.binds, true, &position);
  if (!bound.ok()) return "";
  Parser parser = bound->Open();
  if (!parser.Take("call")) parser.Expect("select");
  parser.Expect("system$cancel_query");
  parser.Expect(Word::kLeftParen);
  const std::string id = parser.ReadText();
  parser.Expect(Word::kRightParen);
  parser.Take(Word::kSemicolon);
  return FinishReading(parser).ok() ? id : "";
}

Status RunRequest(const Scope& scope, const QueryRequest& request, Answers* answers) {
  SessionParameters parameters = scope.state.parameters();
  HELIOS_TRY(parameters.SetAll(request.parameters, SessionParameters::Origin::kQuery));
  const std::vector<std::string_view> statements =
      sql::dialect::snowflake::SplitStatements(request.sql);
  HELIOS_TRY(CheckCount(statements.size(), parameters.Number("MULTI_STATEMENT_COUNT")));
  const std::string& query_id = scope.run.query().id();
  const bool is_script = statements.size() > 1;
  if (is_script) answers->MakeScript(query_id);
  const std::string canceled_id = QueryToCancel(request);
  size_t bind_position = 0;
  for (size_t index = 0; index < statements.size(); ++index) {
    Result<Answer> answer = canceled_id.empty()
                                ? RunStatement(scope, request, statements[index], &bind_position)
                                : AnswerCancel(scope, canceled_id);
    if (!request.describes_only) {
      NoteStatementEnd(scope, is_script ? ScriptIds::IdOf(query_id, index) : query_id, answer.ok());
    }
    if (!answer.ok()) return std::move(answer).status();
    if (answer->result == nullptr && is_script) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("PUT and GET among several statements are not supported");
    }
    SetStyle(scope, request, &*answer);
    if (answer->result != nullptr) scope.run.Keep(answer->result);
    answers->Add(std::move(answer).value());
  }
  if (!is_script) return Status::Ok();
  const TextRow row = {"Multiple statements executed successfully."};
  HELIOS_TRY(Answer whole,
             scope.Table(StatementType::kScript,
                         {{"multiple statement execution", type_oid::kText}}, {&row, 1}));
  answers->Add(std::move(whole));
  return Status::Ok();
}

}  // namespace helios::protocol::snowflake
