// CALL and DO.

#include "common/expr/evaluator.h"
#include "common/types/record.h"
#include "query/ddl/sharding/shard_procedures.h"
#include "query/engine/routines/pl_host.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/handlers.h"
#include "query/session/queries/fields.h"
#include "query/sql/dialect_registry.h"

namespace helios::compute {

Result<StatementDescription> DescribeCall(SessionImpl& session, const ast::CallStatement& statement,
                                          const std::vector<Oid>& declared) {
  sql::PlannerContext context = session.catalog().MakePlannerContext();
  context.rules = &session.state().rules();
  context.parameter_types = declared;
  HELIOS_TRY(sql::ProcedureCall call,
             sql::BindProcedureCall(ast::As<ast::FunctionCall>(*statement.call), context));
  StatementDescription description;
  description.parameter_types = std::move(call.parameter_types);
  if (call.procedure == nullptr) return description;  // Built-in ones have no outputs.
  // MySQL's clients hear of each result when it comes.
  if (call.procedure->fields.empty() || context.rules->AssignsArguments()) return description;
  description.fields.emplace();
  for (const auto& [name, type] : call.procedure->fields) {
    description.fields->push_back(MakeField(name, type, &session.catalog().Lookup()));
  }
  return description;
}

namespace {

// What is written for each output argument.
std::vector<const ast::Expr*> WrittenOutputs(const sql::ProcedureCall& call) {
  std::vector<const ast::Expr*> written;
  const std::vector<catalog::RoutineArgument>& arguments = call.procedure->routine().arguments;
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (arguments[i].is_output()) written.push_back(call.written[i]);
  }
  return written;
}

// MySQL's clients need a place for each.
Status CheckOutputs(const sql::ProcedureCall& call) {
  for (const ast::Expr* const written : WrittenOutputs(call)) {
    const bool is_place = written != nullptr && (written->kind == ast::ExprKind::kParameter ||
                                                 written->kind == ast::ExprKind::kColumnRef ||
                                                 sql::UserVariableOf(*written) != nullptr);
    if (is_place) continue;
    return sql::psm::Signaled(
        "42000", 1414,
        fmt::format("OUT or INOUT argument for routine {} is not a variable or NEW pseudo-variable "
                    "in BEFORE trigger",
                    call.procedure->routine().name));
  }
  return Status::Ok();
}

// Gives the session's variables their outputs, and makes a row of the others.
Result<Chunk> TakeOutputs(SessionImpl& session, const sql::ProcedureCall& call,
                          const Value& outputs, std::vector<FieldDescription>* fields) {
  Chunk row;
  const RecordReader record(outputs.is_null() ? std::string_view() : outputs.bytes());
  const std::vector<const ast::Expr*> written = WrittenOutputs(call);
  for (size_t i = 0; i < call.procedure->fields.size(); ++i) {
    const auto& [name, type] = call.procedure->fields[i];
    FieldDescription field = MakeField(name, type, &session.catalog().Lookup());
    Vector column(type, field.physical);
    if (i < record.field_count()) {
      HELIOS_TRY(record.Load(i, &column, 0));
    } else {
      column.SetNull(0);
    }
    const std::string* const variable =
        written[i] == nullptr ? nullptr : sql::UserVariableOf(*written[i]);
    if (variable != nullptr) {
      HELIOS_TRY(
          session.routines().pl_host().SetUserVariable(*variable, Value::FromVector(column, 0)));
      continue;
    }
    fields->push_back(std::move(field));
    row.AddColumn(std::move(column));
  }
  row.SetRowCount(1);
  return row;
}

Status CallBuiltIn(SessionImpl& session, const ast::FunctionCall& written,
                   const sql::ProcedureCall& call, const Portal& portal) {
  std::vector<Value> arguments;
  {
    expr::EvalContext context = session.runner().MakeEvalContext();
    context.parameters = portal.parameters;
    for (const expr::ExprPtr& argument : call.arguments) {
      HELIOS_TRY(arguments.emplace_back(), expr::EvaluateConstant(*argument, context));
    }
  }
  return CallShardProcedure(session, written.name.back(), arguments);
}

}  // namespace

Status RunCall(SessionImpl& session, const ast::CallStatement& statement, const Portal& portal,
               ResultSink& sink, UtilityResult* result) {
  sql::PlannerContext context = session.catalog().MakePlannerContext();
  const PreparedStatement& prepared = *portal.prepared;
  context.rules = prepared.rules;
  context.parameter_types = prepared.variables == nullptr ? prepared.description.parameter_types
                                                          : prepared.declared_types;
  context.variables = prepared.variables.get();
  HELIOS_TRY(const sql::ProcedureCall call,
             sql::BindProcedureCall(ast::As<ast::FunctionCall>(*statement.call), context));
  HELIOS_TRY(session.catalog().CheckPrivileges(call.privileges));
  if (call.procedure == nullptr) {
    return CallBuiltIn(session, ast::As<ast::FunctionCall>(*statement.call), call, portal);
  }
  const bool assigns_outputs = prepared.rules->AssignsArguments();
  if (assigns_outputs) HELIOS_TRY(CheckOutputs(call));

  SessionState& state = session.state();
  PlHost& host = session.routines().pl_host();
  const uint64_t facts_count = state.facts_count();
  ResultSink* const outer = host.SetClient(&sink);
  Result<Value> outputs = session.routines().CallProcedure(call, portal.parameters);
  host.SetClient(outer);
  HELIOS_TRY(outputs.status());
  if (assigns_outputs && state.facts_count() != facts_count) {
    result->facts.affected_rows = state.last_facts().affected_rows;
    state.effects().unchanged_rows = state.last_facts().unchanged_rows;
  }
  if (call.procedure->fields.empty()) return Status::Ok();

  std::vector<FieldDescription> fields;
  HELIOS_TRY(Chunk row, TakeOutputs(session, call, *outputs, &fields));
  if (fields.empty()) return Status::Ok();
  if (assigns_outputs && state.frames().routine() == nullptr) {
    HELIOS_TRY(sink.OnOutputFields(fields));
    HELIOS_TRY(sink.OnRows(row));
    return sink.OnComplete({.returned_rows = 1, .is_of_outputs = true, .more_follow = true});
  }
  result->fields = std::move(fields);
  std::vector<Chunk> rows;
  rows.push_back(std::move(row));
  result->rows = std::make_unique<ChunkListSource>(std::move(rows));
  return Status::Ok();
}

Status RunDo(SessionImpl& session, const ast::DoStatement& statement) {
  const std::string& language = statement.language;
  if (language.empty() || language == "plpgsql") return session.routines().RunBlock(statement);
  const bool is_known = language == "sql" || language == "internal" || language == "c";
  if (!is_known) {
    return Error(ErrorCode::kUndefinedObject).Message("language \"{}\" does not exist", language);
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("language \"{}\" does not support inline code execution", language);
}

}  // namespace helios::compute
