// Statements with a query inside: EXPLAIN, EXECUTE, CREATE TABLE AS, SELECT INTO; and what such
// statements return, told before they run.

#include <optional>

#include "common/base/error_reasons.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/objects/temporary_uses.h"
#include "query/ddl/sharding/shards.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/tables/table_options.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/cursor.h"
#include "query/engine/statements/explain_options.h"
#include "query/engine/statements/handlers.h"
#include "query/engine/statements/statement_facts.h"
#include "query/engine/statements/utility_fields.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/schema_usage.h"
#include "query/session/acting_as.h"
#include "query/session/notices.h"
#include "query/session/queries/fields.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/util.h"
#include "query/sql/plan/explain.h"
#include "query/sql/stored/result_collations.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

constexpr SqlType kText{type_oid::kText};

Result<std::shared_ptr<PreparedStatement>> FindPrepared(const PreparedStatements& statements,
                                                        const std::string& name) {
  const auto found = statements.find(name);
  if (found == statements.end()) {
    return Error(ErrorCode::kInvalidSqlStatementName)
        .Message("prepared statement \"{}\" does not exist", name);
  }
  return found->second.statement;
}

// For statements that need its query. A protocol may have prepared an empty text.
Result<std::shared_ptr<PreparedStatement>> FindQuery(const PreparedStatements& statements,
                                                     const std::string& name) {
  HELIOS_TRY(std::shared_ptr<PreparedStatement> prepared, FindPrepared(statements, name));
  if (prepared->statement != nullptr) return prepared;
  return Error(ErrorCode::kWrongObjectType).Message("prepared statement is not a SELECT");
}

// One text row a line (JSON: one row in all).
std::vector<Chunk> LineRows(const std::string& text, bool one_row, SqlType type) {
  const SqlType types[] = {type};
  std::vector<Chunk> chunks;
  size_t at = 0;
  while (at < text.size() || chunks.empty()) {
    if (chunks.empty() || chunks.back().row_count() == kVectorRowsMax) chunks.emplace_back(types);
    const size_t end = one_row ? text.size() : std::min(text.find('\n', at), text.size());
    Chunk& chunk = chunks.back();
    chunk.column(0).SetString(chunk.row_count(), std::string_view(text).substr(at, end - at));
    chunk.SetRowCount(chunk.row_count() + 1);
    at = end + 1;
  }
  return chunks;
}

// What the execution measured of a node.
sql::plan::NodeActuals ActualsOf(const exec::Execution& execution, const sql::plan::Node& node) {
  sql::plan::NodeActuals actuals;
  const exec::NodeStats* stats = execution.StatsOf(node);
  if (stats == nullptr) return actuals;
  actuals.executed = stats->loops > 0;
  actuals.rows = stats->rows;
  actuals.loops = stats->loops;
  actuals.first_row_us = stats->first_row_us;
  actuals.total_us = stats->total_us;
  actuals.memory_bytes = stats->memory_bytes;
  actuals.spilled_bytes = stats->spilled_bytes;
  actuals.removed_rows = stats->removed_rows;
  actuals.segment_rows = stats->segments.read_count;
  actuals.skipped_rows = stats->segments.skipped_count;
  actuals.read_rows = stats->segments.read_count + stats->segments.fetched_count;
  actuals.filtered_rows = stats->segments.removed_count;
  if (stats->nearest.has_value()) {
    actuals.search = stats->nearest->strategy;
    actuals.passing_share = stats->nearest->passing_share;
    actuals.distance_count = stats->nearest->distance_count;
  }
  for (const hidb::GroupReport& report : stats->groups) {
    actuals.groups.push_back({.name = sql::plan::GroupName(report.group),
                              .rows = report.row_count,
                              .bytes = report.byte_count,
                              .total_us = report.call_us});
  }
  return actuals;
}

bool IsJson(const ast::ExplainStatement& statement) {
  for (const ast::Option& option : statement.options) {
    if (option.name == "format" && option.text == "json") return true;
  }
  return false;
}

}  // namespace

Result<std::optional<std::vector<FieldDescription>>> DescribeUtility(
    SessionImpl& session, const ast::Statement& statement) {
  std::optional<std::vector<FieldDescription>> fields;
  const TypeLookup* lookup = &session.catalog().Lookup();
  switch (statement.kind) {
    case ast::StatementKind::kShow: {
      const std::string& name = ast::As<ast::ShowStatement>(statement).name;
      fields.emplace();
      if (name == "all") {
        for (const char* column : {"name", "setting", "description"}) {
          fields->push_back(MakeField(column, kText, lookup));
        }
      } else {
        const SettingDefinition* definition = FindSetting(name);
        fields->push_back(
            MakeField(definition == nullptr ? name : definition->name, kText, lookup));
      }
      return fields;
    }
    case ast::StatementKind::kExplain:
      fields.emplace();
      fields->push_back(MakeField(
          "QUERY PLAN",
          IsJson(ast::As<ast::ExplainStatement>(statement)) ? SqlType{type_oid::kJson} : kText,
          lookup));
      return fields;
    case ast::StatementKind::kExecute: {
      // One that does not exist may do so by the time that it runs.
      const auto found = session.statements().find(ast::As<ast::ExecuteStatement>(statement).name);
      if (found != session.statements().end()) fields = found->second.statement->description.fields;
      return fields;
    }
    case ast::StatementKind::kFetch: {
      const auto& fetch = ast::As<ast::FetchStatement>(statement);
      if (fetch.move) return fields;
      const Portal* const found = session.portals().Find(fetch.cursor);
      if (found != nullptr) fields = found->shown_fields();
      return fields;
    }
    default:
      return fields;
  }
}

namespace {

using PlanPtr = QueryRunner::PlanPtr;

// EXPLAIN ANALYZE: runs the plan to its end and tells what was measured.
Result<std::string> ExplainRun(QueryRunner& runner, const PlanPtr& plan,
                               const std::vector<Value>& parameters,
                               const sql::plan::ExplainOptions& options) {
  const sys::Clock& clock = runner.state().core().clock;
  const int64_t start_us = clock.MonotonicMicros();
  HELIOS_TRY(const std::unique_ptr<exec::Execution> execution, runner.Measure(plan, parameters));
  sql::plan::ExplainOptions measured = options;
  measured.execution_us = clock.MonotonicMicros() - start_us;
  measured.actual = [&execution](const sql::plan::Node& node) {
    return ActualsOf(*execution, node);
  };
  return sql::plan::Explain(*plan, measured);
}

}  // namespace

Status RunExplain(SessionImpl& session, const ast::ExplainStatement& statement,
                  const Portal& portal, UtilityResult* result) {
  HELIOS_TRY(ExplainFlags flags, ParseExplainOptions(statement));
  const ast::Statement* query = statement.query.get();
  std::vector<Value> parameters = portal.parameters;
  std::shared_ptr<PreparedStatement> prepared;
  if (const auto* execute = ast::TryAs<ast::ExecuteStatement>(query)) {
    HELIOS_TRY(prepared, FindQuery(session.statements(), execute->name));
    HELIOS_TRY(parameters, EvaluateArguments(session.runner(), *execute, *prepared));
  } else if (!IsPlannable(*query) && query->kind != ast::StatementKind::kCreateTableAs &&
             query->kind != ast::StatementKind::kDeclareCursor) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("EXPLAIN of {} is not supported", StatementName(*query));
  }
  QueryRunner& runner = session.runner();
  const auto make_plan = [&]() -> Result<PlanPtr> {
    const sys::Clock& clock = session.state().core().clock;
    const int64_t start_us = clock.MonotonicMicros();
    PlanPtr plan;
    if (prepared != nullptr) {
      HELIOS_TRY(runner.EnsurePlan(*prepared));
      plan = prepared->plan;
      if (!AsksForGenericPlan(statement)) {
        HELIOS_TRY(plan, runner.PlanForValues(*prepared, plan, parameters));
      }
    } else {
      HELIOS_TRY(plan, runner.MakePlan(*query, portal.prepared->description.parameter_types));
    }
    flags.options.planning_us = clock.MonotonicMicros() - start_us;
    return plan;
  };
  std::string text;
  if (flags.analyze) {
    HELIOS_TRY(const PlanPtr plan, runner.PlanLocked(make_plan));
    HELIOS_TRY(runner.CheckReadOnly(prepared != nullptr ? *prepared->statement : *query, *plan));
    HELIOS_TRY(text, ExplainRun(runner, plan, parameters, flags.options));
  } else {
    HELIOS_TRY(const PlanPtr plan, make_plan());
    HELIOS_TRY(session.catalog().CheckPrivileges(plan->privileges));
    text = sql::plan::Explain(*plan, flags.options);
  }
  const SqlType type = flags.options.json ? SqlType{type_oid::kJson} : kText;
  result->fields.emplace();
  result->fields->push_back(MakeField("QUERY PLAN", type, nullptr));
  while (!text.empty() && text.back() == '\n') text.pop_back();
  result->rows = std::make_unique<ChunkListSource>(LineRows(text, flags.options.json, type));
  return Status::Ok();
}

Result<std::vector<Value>> EvaluateArguments(QueryRunner& runner,
                                             const ast::ExecuteStatement& statement,
                                             const PreparedStatement& prepared) {
  const std::vector<Oid>& types = prepared.description.parameter_types;
  if (statement.args.size() != types.size()) {
    return Error(ErrorCode::kSyntaxError)
        .Message("wrong number of parameters for prepared statement \"{}\"", statement.name)
        .Detail("Expected {} parameters but got {}.", types.size(), statement.args.size());
  }
  std::vector<Value> values;
  for (size_t index = 0; index < types.size(); ++index) {
    HELIOS_TRY(Value value, runner.EvaluateScalar(*statement.args[index], {types[index]}));
    values.push_back(std::move(value));
  }
  return values;
}

Status RunExecute(SessionImpl& session, const ast::ExecuteStatement& statement, ResultSink& sink,
                  UtilityResult* result) {
  HELIOS_TRY(std::shared_ptr<PreparedStatement> prepared,
             FindPrepared(session.statements(), statement.name));
  if (prepared->statement == nullptr) return Status::Ok();  // An empty text does nothing.
  Portal portal;
  portal.prepared = prepared;
  if (session.state().policy().results_may_change) {
    HELIOS_TRY(BindUserVariables(session, statement, &portal));
  } else {
    HELIOS_TRY(portal.parameters, EvaluateArguments(session.runner(), statement, *prepared));
  }
  HELIOS_TRY(session.StartPortal(portal, sink));
  result->fields = portal.fields;
  if (portal.rows == nullptr) {
    result->facts = portal.facts;
    return Status::Ok();
  }
  if (!portal.fields.has_value()) {
    result->facts = FactsOf(*prepared->statement, portal, 0);
    return Status::Ok();
  }
  // Clients are told of the inner statement, with its rows, so they are read first.
  std::shared_ptr<KeptRows> kept = session.runner().MakeKeptRows(portal.rows->memory());
  HELIOS_TRY(const uint64_t rows,
             PumpRows(session.runner(), portal, 0,
                      [&kept](const Chunk& chunk) { return kept->rows().Append(chunk); }));
  result->facts = FactsOf(*prepared->statement, portal, rows);
  const KeptRange range{.count = rows, .column_count = portal.fields->size()};
  result->rows = std::make_unique<KeptRowsSource>(std::move(kept), range);
  return Status::Ok();
}

namespace {

// Whether each row is one of a table, with no NULL that the table does not have.
bool OnlyChoosesRows(const sql::plan::Node& node) {
  using enum sql::plan::NodeKind;
  return node.kind == kScan || ((node.kind == kProject || node.kind == kFilter ||
                                 node.kind == kSort || node.kind == kLimit) &&
                                OnlyChoosesRows(*node.children[0]));
}

void CopyDefinitions(const catalog::Snapshot& snapshot, const sql::plan::Plan& plan,
                     catalog::Table* table) {
  table->default_collation = snapshot.FindSchema(table->schema)->default_collation;
  for (size_t i = 0; i < plan.output.size(); ++i) {
    const catalog::Table* const source = snapshot.FindTable(plan.output[i].table);
    const catalog::Column* const model =
        source == nullptr ? nullptr : source->FindColumn(plan.output[i].column_number);
    if (model == nullptr || model->generated || model->sequence != kInvalidOid) continue;
    table->columns[i].default_sql = model->default_sql;
    table->columns[i].not_null =
        model->not_null && plan.locks.size() == 1 && OnlyChoosesRows(*plan.root);
  }
}

// A table that is to be made from a query: CREATE TABLE AS, SELECT INTO.
struct TableFromQuery {
  const ast::RelationName& name;
  const std::vector<std::string>& column_names;
  const ast::Statement& query;
  std::vector<Value> parameters;
  std::vector<Oid> parameter_types;
  const sql::VariableNames* variables = nullptr;  // Of the routine that the statement stands in.
  bool with_data = true;
  catalog::TableKind kind = catalog::TableKind::kTable;
  ast::OnCommit on_commit = ast::OnCommit::kNone;
  std::vector<ast::Option> options = {};
  std::string tablespace = {};  // Empty: none is named.
  bool copies_definitions = false;
};

// The types of a portal's parameters: as its client was told, or as its routine declares them.
const std::vector<Oid>& ParameterTypesOf(const Portal& portal) {
  const PreparedStatement& prepared = *portal.prepared;
  const std::vector<Oid>& told = prepared.description.parameter_types;
  return told.empty() ? prepared.declared_types : told;
}

sql::PlannerContext PlannerContextOf(SessionCatalog& catalog, const TableFromQuery& wanted) {
  sql::PlannerContext context = catalog.MakePlannerContext();
  // The query of a materialized view is stored.
  if (wanted.kind == catalog::TableKind::kTable) context.rules = &catalog.state().rules();
  context.parameter_types = wanted.parameter_types;
  context.variables = wanted.variables;
  return context;
}

// The table with nothing but its place.
Result<std::shared_ptr<catalog::Table>> PlaceTable(SessionCatalog& catalog,
                                                   const TableFromQuery& wanted, Oid schema) {
  auto table = std::make_shared<catalog::Table>();
  table->schema = schema;
  table->table_kind = wanted.kind;
  table->temporary = schema == catalog.temporary_schema();
  HELIOS_TRY(table->group, GroupOfNewTable(catalog, wanted.tablespace, *table, nullptr));
  return table;
}

Status DefineTable(SessionCatalog& catalog, const TableFromQuery& wanted,
                   const sql::plan::Plan& plan, catalog::Table* table) {
  if (wanted.column_names.size() > plan.output.size()) {
    return Error(ErrorCode::kSyntaxError).Message("too many column names were specified");
  }
  HELIOS_TRY(table->oid, catalog.NewOid());
  table->storage_id = table->oid;
  table->name = wanted.name.name;
  HELIOS_TRY(table->owner, OwnerOfNewIn(catalog, table->schema));
  ApplyDefaultPrivileges(catalog, table);
  if (wanted.on_commit == ast::OnCommit::kDeleteRows) {
    table->on_commit = catalog::Table::OnCommit::kDelete;
  } else if (wanted.on_commit == ast::OnCommit::kDrop) {
    table->on_commit = catalog::Table::OnCommit::kDrop;
  }
  sql::PlannerContext context = PlannerContextOf(catalog, wanted);
  HELIOS_TRY(const std::vector<Oid> collations,
             sql::ResultCollations(wanted.query, /*is_view=*/false, context));
  for (size_t index = 0; index < plan.output.size(); ++index) {
    catalog::Column column;
    if (!collations.empty()) column.collation = collations[index];
    column.number = static_cast<int16_t>(index + 1);
    column.name =
        index < wanted.column_names.size() ? wanted.column_names[index] : plan.output[index].name;
    column.type = plan.output[index].type;
    column.declared_type = plan.output[index].declared_type;
    if (column.type.oid == type_oid::kUnknown) column.type = kText;
    if (column.type.oid == type_oid::kRecord) {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("column \"{}\" has pseudo-type record", column.name);
    }
    HELIOS_TRY(RequireTypeUsage(catalog, column.type.oid));
    if (table->FindColumn(column.name) != nullptr) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", column.name);
    }
    table->columns.push_back(std::move(column));
  }
  if (wanted.copies_definitions) CopyDefinitions(*catalog.Current(), plan, table);
  HELIOS_TRY(SetOptions(wanted.options, table));
  HELIOS_TRY(ResolveColumnLists(wanted.options, catalog.Lookup(), table));
  return PlaceRows(catalog, *catalog.Current(), table);
}

// The query's plan. One that is not run yet needs no rights on what it will read.
Result<std::shared_ptr<const sql::plan::Plan>> PlanQuery(QueryRunner& runner,
                                                         const TableFromQuery& wanted) {
  const auto make = [&]() -> Result<PlanPtr> {
    sql::PlannerContext context = PlannerContextOf(runner.catalog(), wanted);
    return runner.MakePlan(wanted.query, context);
  };
  if (wanted.with_data) return runner.PlanLocked(make);
  HELIOS_TRY(PlanPtr plan, make());
  HELIOS_TRY(CheckSchemas(runner.catalog(), plan->privileges));
  return plan;
}

// Makes the table and fills it. Returns the number of rows.
Result<uint64_t> CreateFromQuery(QueryRunner& runner, TableFromQuery wanted) {
  HELIOS_TRY(const Oid schema, CreationSchema(runner.catalog(), wanted.name));
  HELIOS_TRY(const std::shared_ptr<catalog::Table> table,
             PlaceTable(runner.catalog(), wanted, schema));
  table->unlogged = !table->temporary && wanted.name.persistence == ast::Persistence::kUnlogged;
  HELIOS_TRY(runner.catalog().LockName(schema, wanted.name.name));
  HELIOS_TRY(RequireFreeTableName(*runner.catalog().Current(), schema, wanted.name.name));
  HELIOS_TRY(std::shared_ptr<const sql::plan::Plan> plan, PlanQuery(runner, wanted));
  HELIOS_TRY(DefineTable(runner.catalog(), wanted, *plan, table.get()));
  if (wanted.kind == catalog::TableKind::kMaterializedView) {
    sql::PlannerContext context = PlannerContextOf(runner.catalog(), wanted);
    HELIOS_TRY(sql::ViewDefinition view,
               sql::AnalyzeView(wanted.query, wanted.column_names, context));
    if (ReadsTemporary(runner.catalog(), view.depends_on)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("materialized views must not use temporary tables or views");
    }
    table->view_sql = std::move(view.sql);
    table->depends_on = std::move(view.depends_on);
    if (!wanted.with_data) table->storage_id = 0;
  }
  DdlEditor editor(runner.catalog());
  editor.Put(table);
  editor.Save();
  HELIOS_TRY(
      runner.catalog().LockTable(table->oid, hidb::TableLockMode::kAccessExclusive, table->name));
  if (!wanted.with_data) return uint64_t{0};
  // A view must not depend on what its query could do only now: REFRESH has the same bounds.
  std::optional<ActingAs> maker;
  if (wanted.kind == catalog::TableKind::kMaterializedView) {
    maker.emplace(runner.state(), runner.state().role(), ActingAs::Kind::kRestricted);
  }
  return FillTable(runner, std::move(plan), std::move(wanted.parameters), *table);
}

}  // namespace

Status RunCreateTableAs(SessionImpl& session, const ast::CreateTableAsStatement& statement,
                        const Portal& portal, UtilityResult* result) {
  HELIOS_TRY(const Oid schema, CreationSchema(session.catalog(), statement.relation));
  if (statement.if_not_exists &&
      session.catalog().Current()->FindRelation(schema, statement.relation.name) != nullptr) {
    session.state().SendNotice(SkipNotice(
        "42P07", Error(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateRelation)
                     .Message("relation \"{}\" already exists", statement.relation.name)));
    return Status::Ok();
  }
  const ast::Statement* query = statement.query.get();
  std::shared_ptr<PreparedStatement> prepared;
  std::vector<Value> parameters;
  std::vector<Oid> parameter_types;
  const sql::VariableNames* variables = nullptr;
  // The query of a materialized view is kept, and has neither.
  if (!statement.materialized_view) {
    parameters = portal.parameters;
    parameter_types = ParameterTypesOf(portal);
    variables = portal.prepared->variables.get();
  }
  if (const auto* execute = ast::TryAs<ast::ExecuteStatement>(query)) {
    HELIOS_TRY(prepared, FindQuery(session.statements(), execute->name));
    HELIOS_TRY(parameters, EvaluateArguments(session.runner(), *execute, *prepared));
    parameter_types = prepared->description.parameter_types;
    variables = nullptr;
    query = prepared->statement.get();
  }
  HELIOS_TRY(
      const uint64_t rows,
      CreateFromQuery(session.runner(),
                      {.name = statement.relation,
                       .column_names = statement.columns,
                       .query = *query,
                       .parameters = std::move(parameters),
                       .parameter_types = std::move(parameter_types),
                       .variables = variables,
                       .with_data = statement.with_data,
                       .kind = statement.materialized_view ? catalog::TableKind::kMaterializedView
                                                           : catalog::TableKind::kTable,
                       .on_commit = statement.on_commit,
                       .options = statement.options,
                       .tablespace = statement.tablespace,
                       .copies_definitions = statement.copies_definitions}));
  if (statement.with_data) result->facts.affected_rows = rows;
  return Status::Ok();
}

Status RunSelectInto(QueryRunner& runner, const ast::SelectStatement& statement,
                     const Portal& portal, UtilityResult* result) {
  ast::StatementPtr query = ast::Clone(statement);
  auto& select = ast::As<ast::SelectStatement>(*query);
  select.into.reset();
  const std::vector<std::string> no_names;
  HELIOS_TRY(const uint64_t rows,
             CreateFromQuery(runner, {.name = *statement.into,
                                      .column_names = no_names,
                                      .query = select,
                                      .parameters = portal.parameters,
                                      .parameter_types = ParameterTypesOf(portal),
                                      .variables = portal.prepared->variables.get()}));
  result->facts.affected_rows = rows;
  return Status::Ok();
}

Status ResolveExecute(SessionImpl& session, Portal* cursor) {
  const auto statement = cursor->prepared->statement;
  const auto* const execute = ast::TryAs<ast::ExecuteStatement>(statement.get());
  if (execute == nullptr) return Status::Ok();
  HELIOS_TRY(const auto prepared, FindPrepared(session.statements(), execute->name));
  if (prepared->statement == nullptr) return Status::Ok();
  HELIOS_TRY(cursor->parameters, EvaluateArguments(session.runner(), *execute, *prepared));
  cursor->prepared = std::make_shared<PreparedStatement>();
  cursor->prepared->text = prepared->text;
  cursor->prepared->statement = prepared->statement;
  cursor->prepared->declared_types = prepared->description.parameter_types;
  cursor->prepared->is_cursor = true;
  return Status::Ok();
}

}  // namespace helios::compute
