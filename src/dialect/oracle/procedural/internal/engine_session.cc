#include "dialect/oracle/procedural/internal/engine_session.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/oracle.h"
#include "query/session/program_support.h"
#include "query/sql/ast/util.h"
#include "query/sql/parser/parser.h"

namespace helios::oracle {
namespace {

namespace syntax = sql::dialect::oracle;

constexpr size_t kVariantCountMax = 8, kConversionCountMax = 256;

ast::StatementPtr WithNulls(const ast::Statement& statement, const std::vector<size_t>& nulls) {
  auto holder = std::make_unique<ast::Subquery>();
  holder->query = ast::Clone(statement);
  if (nulls.empty()) return std::move(holder->query);
  ast::ExprPtr root = std::move(holder);
  ast::ReplaceExprs(root, [&nulls](ast::Expr& part) -> ast::ExprPtr {
    const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    const bool is_null = parameter != nullptr &&
                         std::ranges::count(nulls, static_cast<size_t>(parameter->number - 1)) > 0;
    return is_null ? sql::dialect::MakeNull(part.location) : nullptr;
  });
  return std::move(ast::As<ast::Subquery>(*root).query);
}

bool IsAboutTypes(const Status& error) {
  return error.Is(ErrorCode::kDatatypeMismatch) || error.Is(ErrorCode::kUndefinedFunction) ||
         error.Is(ErrorCode::kCannotCoerce) || syntax::NumberOf(error) == 932;
}

// As the dialect's rules take it.
bool IsDate(SqlType type) { return type.oid == type_oid::kTimestamp && type.typmod <= 0; }

// Its parameters are the value, and a NULL of the target's type.
Result<compute::PreparedPtr> PrepareConversion(compute::Session& session, SqlType source,
                                               SqlType target) {
  compute::ProgramNames names{.result_types = {target}};
  // A bind takes a timestamp with its fraction.
  if (target == SqlType{type_oid::kTimestamp}) target.typmod = 6;
  names.variables.found.emplace(ast::NameList{"value"}, sql::Variable{.slot = 0, .type = source});
  names.variables.found.emplace(ast::NameList{"model"}, sql::Variable{.slot = 1, .type = target});
  auto query = std::make_unique<ast::SelectStatement>();
  query->targets.emplace_back().expr = sql::dialect::MakeCall(
      {syntax::kFormulaSchema, "_convert"}, -1, sql::dialect::MakeColumn({"value"}, -1),
      sql::dialect::MakeColumn({"model"}, -1));
  const Oid types[] = {source.oid, target.oid};
  Result<compute::PreparedPtr> prepared = compute::PrepareInProgram(
      session, std::move(query), "SELECT pg_oracle._convert($1, $2)", types, std::move(names));
  if (prepared.ok() || !IsAboutTypes(prepared.status())) return prepared;
  return syntax::Numbered(932, "inconsistent datatypes");
}

// "date" for a column of that type, which the engine's type of a result does not tell. Else empty.
Result<std::string> DeclaredOfColumn(EngineSession& engine_session, const ast::NameList& names) {
  HELIOS_TRY(
      const std::vector<Row> rows,
      engine_session.Query("SELECT 1 FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid"
                           " JOIN pg_namespace n ON n.oid = c.relnamespace"
                           " WHERE c.relname = $2::name AND a.attname = $3::name"
                           " AND (n.nspname = $1 OR $1 = '' AND pg_table_is_visible(c.oid))"
                           " AND a.atttypid = 'timestamp'::regtype AND a.atttypmod = 0"
                           " AND strpos(concat(a.attoptions), 'timestamp') = 0",
                           {names.size() > 2 ? names.end()[-3] : "",
                            names.size() > 1 ? names.end()[-2] : "", names.back()}));
  return std::string(rows.empty() ? "" : "date");
}

bool LocksRows(const ast::Statement& statement) {
  const auto* const query = ast::TryAs<ast::SelectStatement>(&statement);
  return query != nullptr && !query->locking.empty();
}

}  // namespace

bool IsText(Oid type) {
  return type == type_oid::kText || type == type_oid::kVarchar || type == type_oid::kBpchar;
}

Value TextOrNull(std::string text) {
  return text.empty() ? Value::Null({type_oid::kText}) : Value::Text(std::move(text));
}

Result<compute::PreparedPtr> EngineSession::Prepare(const Call& call,
                                                    const Plans::Variant& variant) {
  const plsql::Sql& sql = call.sql;
  compute::ProgramNames names;
  for (uint32_t i = 0; i < sql.inputs.size(); ++i) {
    const ast::NameList& written = sql.inputs[i].names;
    if (written.empty()) continue;
    names.variables.found.emplace(
        written,
        sql::Variable{.slot = i, .type = call.values[i].type(), .name_count = written.size()});
  }
  ast::StatementPtr statement = WithNulls(*sql.statement, variant.nulls);
  if (names.variables.found.empty()) {
    return session().Prepare(std::move(statement), sql.text, variant.types);
  }
  return compute::PrepareInProgram(session(), std::move(statement), sql.text, variant.types,
                                   std::move(names));
}

Result<compute::PreparedPtr> EngineSession::FindPlan(const Call& call) {
  const auto type_of = [](const Value& value) { return value.type().oid; };
  const auto is_null = [&call](size_t index) { return call.values[index].is_null(); };
  std::vector<Plans::Variant>& variants = call.plans.variants;
  for (const Plans::Variant& variant : variants) {
    if (std::ranges::equal(variant.types, call.values, {}, {}, type_of) &&
        std::ranges::all_of(variant.nulls, is_null)) {
      return variant.prepared;
    }
  }
  Plans::Variant variant;
  for (const Value& value : call.values) variant.types.push_back(type_of(value));
  Result<compute::PreparedPtr> prepared = Prepare(call, variant);
  // Drivers call a NULL a text, wherever it is to go.
  if (!prepared.ok() && IsAboutTypes(prepared.status())) {
    for (size_t i = 0; i < call.values.size(); ++i) {
      if (is_null(i) && IsText(variant.types[i])) variant.nulls.push_back(i);
    }
    if (!variant.nulls.empty()) prepared = Prepare(call, variant);
  }
  if (!prepared.ok()) return transaction_.NoteError(std::move(prepared).status());
  if (variants.size() == kVariantCountMax) variants.erase(variants.begin());
  variant.prepared = *prepared;
  variants.push_back(std::move(variant));
  return prepared;
}

Result<compute::PortalPtr> EngineSession::Bind(const compute::PreparedPtr& prepared, Row values) {
  compute::PortalPtr portal;
  Status status = session().Bind(prepared, std::move(values), &portal);
  if (!status.ok()) return transaction_.NoteError(std::move(status));
  return portal;
}

Result<compute::PortalPtr> EngineSession::Bind(Call call) {
  HELIOS_TRY(const compute::PreparedPtr prepared, FindPlan(call));
  return Bind(prepared, std::move(call.values));
}

Result<compute::StatementFacts> EngineSession::Execute(compute::PortalHandle& portal,
                                                       int64_t row_count_max,
                                                       std::vector<Row>* rows) {
  OutputSink sink(transaction_.output(), compute::Collect(rows));
  const Result<compute::ExecuteOutcome> outcome = session().Execute(portal, row_count_max, sink);
  if (!outcome.ok()) return transaction_.NoteError(outcome.status());
  return sink.facts();
}

Result<std::vector<compute::FieldDescription>> EngineSession::Describe(Call call) {
  HELIOS_TRY(const compute::PortalPtr portal, Bind(std::move(call)));
  const std::vector<compute::FieldDescription>* const fields = session().DescribePortal(*portal);
  return fields == nullptr ? std::vector<compute::FieldDescription>() : *fields;
}

Status EngineSession::WithLockWait(const plsql::Sql& sql, const std::function<Status()>& run) {
  if (!LocksRows(*sql.statement)) return run();
  const std::optional<int64_t> seconds = syntax::LockWaitSecondsOf(*sql.statement);
  const std::string outer = session().GetSetting("lock_timeout");
  if (seconds.has_value()) {
    constexpr int64_t kSecondsMax = INT32_MAX / 1000;
    const int64_t ms = std::max<int64_t>(std::min(*seconds, kSecondsMax) * 1000, 1);
    HELIOS_TRY(transaction_.Set("lock_timeout", std::to_string(ms)));
  }
  Status status = run();
  if (status.ok()) transaction_.Pin();
  if (!seconds.has_value()) return status;
  HELIOS_TRY(transaction_.Set("lock_timeout", outer));
  if (!status.Is(ErrorCode::kLockNotAvailable)) return status;
  return syntax::Numbered(30006, "resource busy; acquire with WAIT timeout expired");
}

Result<std::shared_ptr<Rows>> EngineSession::Open(Call call) {
  const plsql::Sql& sql = call.sql;
  std::shared_ptr<Rows> rows;
  HELIOS_TRY(WithLockWait(sql, [&]() -> Status {
    HELIOS_TRY(compute::PortalPtr portal, Bind(std::move(call)));
    if (session().DescribePortal(*portal) == nullptr) {
      return syntax::Numbered(900, "invalid SQL statement: it gives no rows");
    }
    HELIOS_TRY(rows, Rows::Open(transaction_, std::move(portal), LocksRows(*sql.statement)));
    return Status::Ok();
  }));
  return rows;
}

Result<std::vector<Row>> EngineSession::Select(Call call, int64_t row_count_max) {
  std::vector<Row> rows;
  HELIOS_TRY(WithLockWait(call.sql, [&]() -> Status {
    HELIOS_TRY(const compute::PortalPtr portal, Bind(std::move(call)));
    return Execute(*portal, row_count_max, &rows).status();
  }));
  return rows;
}

Result<uint64_t> EngineSession::Change(Call call, std::vector<Row>* returned) {
  const plsql::Sql& sql = call.sql;
  if (sql.kind == plsql::SqlKind::kOfTransaction) {
    HELIOS_TRY(transaction_.Control(*sql.statement, sql.text));
    return 0;
  }
  if (sql.kind == plsql::SqlKind::kOfSession) {
    HELIOS_TRY(transaction_.ChangeSession(*sql.statement, sql.text));
    return 0;
  }
  compute::StatementFacts facts;
  const auto run = [&]() -> Status {
    HELIOS_TRY(const compute::PortalPtr portal, Bind(std::move(call)));
    HELIOS_TRY(facts, Execute(*portal, 0, returned));
    return Status::Ok();
  };
  if (sql.kind == plsql::SqlKind::kDefinition) {
    call.plans.variants.clear();
    HELIOS_TRY(Define(run));
  } else {
    HELIOS_TRY(run());
    transaction_.Pin();
  }
  if (!syntax::CountsWrittenRows(*sql.statement)) return facts.affected_rows.value_or(0);
  return static_cast<uint64_t>(std::exchange(*returned, {}).at(0).at(0).As<int64_t>());
}

Status EngineSession::Define(const std::function<Status()>& run) {
  HELIOS_TRY(transaction_.Finish(/*commits=*/true));
  Status status = run();
  Status ended = transaction_.Finish(status.ok());
  return status.ok() ? std::move(ended) : std::move(status);
}

Result<Value> EngineSession::Convert(Value value, SqlType type) {
  const Oid source = value.type().oid;
  if (value.is_null() || (IsText(source) && value.bytes().empty())) return Value::Null(type);
  const bool is_text = IsText(source) && IsText(type.oid);
  const bool fits = type.typmod == -1 ||
                    (source == type.oid && !is_text && value.type().typmod == type.typmod) ||
                    (type.oid == type_oid::kVarchar && is_text &&
                     std::cmp_less_equal(value.bytes().size(), type.typmod - 4));
  if (fits && (source == type.oid || is_text)) {
    value.SetType(type);
    return value;
  }
  if (conversions_.size() == kConversionCountMax) conversions_.clear();
  compute::PreparedPtr& conversion =
      conversions_[{source, IsDate(value.type()), type.oid, type.typmod}];
  if (conversion == nullptr) {
    Result<compute::PreparedPtr> prepared = PrepareConversion(session(), value.type(), type);
    if (!prepared.ok()) return transaction_.NoteError(std::move(prepared).status());
    conversion = std::move(*prepared);
  }
  HELIOS_TRY(const compute::PortalPtr portal,
             Bind(conversion, {std::move(value), Value::Null(type)}));
  std::vector<Row> rows;
  HELIOS_TRY(Execute(*portal, 0, &rows));
  rows.at(0).at(0).SetType(type);
  return std::move(rows[0][0]);
}

Result<std::vector<Row>> EngineSession::Query(const std::string& query,
                                              const std::vector<std::string>& texts) {
  compute::PreparedPtr& prepared = queries_[query];
  if (prepared == nullptr) {
    HELIOS_TRY(std::vector<sql::RawStatement> parts, sql::Parse(query));
    std::unique_ptr<ast::SelectStatement> outer =
        sql::dialect::SelectFrom(std::unique_ptr<ast::SelectStatement>(
            &ast::As<ast::SelectStatement>(*parts.at(0).statement.release())));
    ast::As<ast::FromSubquery>(*outer->from[0]).of_server = true;
    Result<compute::PreparedPtr> made =
        session().Prepare(std::move(outer), query, std::vector<Oid>(texts.size(), type_oid::kText));
    if (!made.ok()) return transaction_.NoteError(std::move(made).status());
    prepared = std::move(*made);
  }
  Row values;
  values.reserve(texts.size());
  for (const std::string& text : texts) values.push_back(Value::Text(text));
  HELIOS_TRY(const compute::PortalPtr portal, Bind(prepared, std::move(values)));
  std::vector<Row> rows;
  HELIOS_TRY(Execute(*portal, 0, &rows));
  return rows;
}

Status EngineSession::RunScript(const std::string& script, std::string_view text) {
  HELIOS_TRY(std::vector<sql::RawStatement> parts, sql::Parse(script));
  for (sql::RawStatement& part : parts) {
    if (auto* const routine = ast::TryAs<ast::CreateFunctionStatement>(part.statement.get())) {
      routine->may_change_signature = routine->or_replace;
      if (routine->returns != nullptr && routine->returns->percent_type) {
        HELIOS_TRY(routine->declared_result, DeclaredOfColumn(*this, routine->returns->names));
      }
    }
    HELIOS_TRY(transaction_.Run(std::move(part.statement), text));
  }
  return Status::Ok();
}

}  // namespace helios::oracle
