// The SQL behind objects of the catalog: pg_get_indexdef and its kind.

#include "common/catalog/key_triggers.h"
#include "common/catalog/names.h"
#include "common/catalog/rule.h"
#include "common/expr/function_registry.h"
#include "common/types/exact_type_name.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/pg/functions/routine_text.h"
#include "dialect/pg/functions/session_call.h"
#include "dialect/pg/functions/stored_text.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/tables/not_null.h"
#include "query/ddl/triggers/triggers.h"
#include "query/session/session_catalog.h"

namespace helios::compute {
namespace {

Status ReturnTextOrNull(SessionCall& call, const std::string& text) {
  return text.empty() ? call.ReturnNull() : call.ReturnText(text);
}

Status IndexDefinition(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Index* index = snapshot->FindIndex(call.AsOid(0));
  if (index == nullptr) return call.ReturnNull();
  if (call.argument_count() < 3) {
    return ReturnTextOrNull(call, ShowIndex(call.catalog, *index, false));
  }
  const int32_t number = call.As<int32_t>(1);
  const bool pretty = call.AsBool(2);
  if (number == 0) return ReturnTextOrNull(call, ShowIndex(call.catalog, *index, pretty));
  return call.ReturnText(ShowIndexColumn(call.catalog, *index, number, pretty));
}

Status ConstraintDefinition(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  const bool pretty = call.argument_count() > 1 && call.AsBool(1);
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  if (const catalog::Column* column = FindNotNull(*snapshot, oid).second)
    return call.ReturnText("NOT NULL " + QuoteIdentifier(column->name) +
                           (column->not_null ? "" : " NOT VALID"));
  for (const catalog::Object* owner : snapshot->UsersOf(oid)) {
    const std::vector<catalog::Constraint>* constraints = ConstraintsOf(*owner);
    if (constraints == nullptr) continue;
    for (const catalog::Constraint& constraint : *constraints) {
      if (constraint.oid != oid) continue;
      return ReturnTextOrNull(call, ShowConstraint(call.catalog, *owner, constraint, pretty));
    }
    if (owner->kind() != catalog::ObjectKind::kTable) continue;
    for (const catalog::Trigger& trigger : static_cast<const catalog::Table&>(*owner).triggers) {
      if (trigger.constraint != oid || catalog::IsOfKey(trigger)) continue;
      return call.ReturnText(ShowConstraint(call.catalog, *owner, ConstraintOf(trigger), pretty));
    }
  }
  return call.ReturnNull();
}

// Stored expressions are text: what a pg_node_tree column shows is the expression itself.
Status Expression(SessionCall& call) {
  const bool pretty = call.argument_count() > 2 && call.AsBool(2);
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(call.AsOid(1));
  const std::string sql = call.Text(0);
  const catalog::Column* column = table == nullptr ? nullptr : ColumnWithDefault(*table, sql);
  const SqlType expected = column == nullptr ? SqlType{} : column->type;
  return call.ReturnText(ShowExpression(call.catalog, sql, table, expected, pretty));
}

// They may have been renamed since the query was stored.
std::vector<std::string> NamesOfColumns(const catalog::Table& view) {
  std::vector<std::string> names;
  for (const catalog::Column& column : view.columns) names.push_back(column.name);
  return names;
}

Status ViewDefinition(SessionCall& call) {
  Oid oid = kInvalidOid;
  if (IsStringType(call.TypeOf(0).oid)) {
    HELIOS_TRY(oid, call.catalog.Lookup().ResolveName(type_oid::kRegclass, call.Text(0)));
  } else {
    oid = call.AsOid(0);
  }
  // The second argument is either "pretty" or a column to wrap at, which implies it.
  const bool pretty =
      call.argument_count() > 1 && (call.TypeOf(1).oid != type_oid::kBool || call.AsBool(1));
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  std::string sql;
  std::vector<std::string> names;
  if (const catalog::Table* table = snapshot->FindTable(oid)) {
    sql = table->view_sql.text;
    names = NamesOfColumns(*table);
  } else if (const catalog::SystemTable* system = snapshot->FindSystemTable(oid)) {
    sql = system->view_sql;
  }
  if (sql.empty()) return call.ReturnNull();
  return call.ReturnText(ShowQuery(call.catalog, sql, pretty, names) + ";");
}

// Every view has one rule, and there are no others.
std::string ShowRule(const catalog::Snapshot& snapshot, const catalog::Rule& rule) {
  const catalog::Table& table = *snapshot.FindTable(rule.table);
  std::string text = fmt::format("CREATE RULE {} AS\n    ON {} TO {}.{}",
                                 QuoteIdentifier(rule.name), catalog::WordOf(rule.event),
                                 QuoteIdentifier(snapshot.FindSchema(table.schema)->name),
                                 QuoteIdentifier(table.name));
  if (!rule.condition.empty()) text += "\n   WHERE " + rule.condition.text;
  text += rule.is_instead ? " DO INSTEAD " : " DO ";
  if (rule.actions.empty()) return text + "NOTHING;";
  if (rule.actions.size() == 1) return text + " " + rule.actions[0].text + ";";
  text += "(";
  for (const catalog::Definition& action : rule.actions) text += " " + action.text + ";\n";
  return text + ");";
}

Status RuleDefinition(SessionCall& call) {
  const auto snapshot = call.catalog.Current();
  if (const auto* rule = dynamic_cast<const catalog::Rule*>(snapshot->Find(call.AsOid(0))))
    return call.ReturnText(ShowRule(*snapshot, *rule));
  const catalog::Table* view = call.catalog.Current()->FindTable(ViewOfRule(call.AsOid(0)));
  if (view == nullptr || view->view_sql.empty()) return call.ReturnNull();
  const bool pretty = call.argument_count() > 1 && call.AsBool(1);
  const catalog::Schema* schema = call.catalog.Current()->FindSchema(view->schema);
  const auto shown = call.catalog.Lookup().NameOf(type_oid::kRegclass, view->oid);
  const std::string full_name =
      QuoteIdentifier(schema == nullptr ? "" : schema->name) + "." + QuoteIdentifier(view->name);
  return call.ReturnText(
      fmt::format("CREATE RULE \"_RETURN\" AS\n    ON SELECT TO {} DO INSTEAD {};",
                  pretty ? shown.value_or(full_name) : full_name,
                  ShowQuery(call.catalog, view->view_sql.text, pretty, NamesOfColumns(*view))));
}

Status SerialSequence(SessionCall& call) {
  HELIOS_TRY(const Oid oid, call.catalog.Lookup().ResolveName(type_oid::kRegclass, call.Text(0)));
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(oid);
  if (table == nullptr) return call.ReturnNull();
  const std::string column_name = call.Text(1);
  const catalog::Column* column = table->FindColumn(column_name);
  if (column == nullptr) {
    return Error(ErrorCode::kUndefinedColumn)
        .Message("column \"{}\" of relation \"{}\" does not exist", column_name, table->name);
  }
  const catalog::Sequence* owned = OwnedSequence(*snapshot, oid, column->number);
  if (owned == nullptr) return call.ReturnNull();
  const catalog::Schema* schema = snapshot->FindSchema(owned->schema);
  return call.ReturnText((schema == nullptr ? "" : QuoteIdentifier(schema->name) + ".") +
                         QuoteIdentifier(owned->name));
}

// What pg_proc's functions take and give.
struct Signature {
  std::vector<Oid> arguments;
  std::vector<std::string> names;
  Oid result = kInvalidOid;
  bool returns_set = false;
  bool is_variadic = false;
};

template <typename List>
bool FindSignature(const List& list, Oid oid, Signature* signature) {
  for (const auto* function : list) {
    if (function->oid != oid) continue;
    signature->arguments.assign(function->arguments.begin(), function->arguments.end());
    signature->result = function->result;
    return true;
  }
  return false;
}

bool FindSignature(Oid oid, Signature* signature) {
  if (FindSignature(expr::AllScalarFunctions(), oid, signature)) return true;
  if (FindSignature(expr::AllAggregates(), oid, signature)) return true;
  if (FindSignature(expr::AllWindowFunctions(), oid, signature)) return true;
  signature->returns_set = FindSignature(expr::AllTableFunctions(), oid, signature);
  return signature->returns_set;
}

const catalog::Routine* RoutineOf(SessionCall& call) {
  return call.catalog.Current()->FindRoutine(call.AsOid(0));
}

Status FunctionArguments(SessionCall& call) {
  if (const catalog::Routine* routine = RoutineOf(call)) {
    const bool is_identity = call.name == "pg_get_function_identity_arguments";
    return call.ReturnText(
        ShowArguments(call.catalog, *routine,
                      is_identity ? ArgumentForm::kIdentity : ArgumentForm::kWithDefaults));
  }
  Signature signature;
  if (!FindSignature(call.AsOid(0), &signature)) return call.ReturnNull();
  std::string text;
  for (const Oid type : signature.arguments) {
    if (!text.empty()) text += ", ";
    text += FormatType(SqlType{type}, &call.catalog.Lookup());
  }
  return call.ReturnText(text);
}

Status ReturnOptional(SessionCall& call, const std::optional<std::string>& text) {
  return text.has_value() ? call.ReturnText(*text) : call.ReturnNull();
}

Status FunctionResult(SessionCall& call) {
  if (const catalog::Routine* routine = RoutineOf(call)) {
    return ReturnOptional(call, ShowResult(call.catalog, *routine));
  }
  Signature signature;
  if (!FindSignature(call.AsOid(0), &signature)) return call.ReturnNull();
  return call.ReturnText((signature.returns_set ? "SETOF " : "") +
                         FormatType(SqlType{signature.result}, &call.catalog.Lookup()));
}

std::string_view VolatilityName(expr::Volatility volatility) {
  switch (volatility) {
    case expr::Volatility::kImmutable:
      return "IMMUTABLE ";
    case expr::Volatility::kStable:
      return "STABLE ";
    case expr::Volatility::kVolatile:
      return "";
  }
  return "";
}

Status FunctionArgumentDefault(SessionCall& call) {
  const catalog::Routine* routine = RoutineOf(call);
  if (routine == nullptr) return call.ReturnNull();
  return ReturnOptional(call, ShowArgumentDefault(call.catalog, *routine, call.As<int32_t>(1)));
}

Status FunctionBody(SessionCall& call) {
  const catalog::Routine* routine = RoutineOf(call);
  return routine == nullptr ? call.ReturnNull() : ReturnOptional(call, ShowAnalyzedBody(*routine));
}

// The statement for a built-in function cannot be run, but it says what the function is.
template <typename Function>
Status ShowBuiltIn(SessionCall& call, const Function& function, bool returns_set) {
  const catalog::CatalogTypeLookup& lookup = call.catalog.Lookup();
  std::string arguments;
  for (size_t i = 0; i < function.arguments.size(); ++i) {
    if (i > 0) arguments += ", ";
    if (function.variadic && i + 1 == function.arguments.size()) arguments += "VARIADIC ";
    arguments += FormatType(SqlType{function.arguments[i]}, &lookup);
  }
  return call.ReturnText(fmt::format(
      "CREATE OR REPLACE FUNCTION pg_catalog.{0}({1})\n RETURNS {2}{3}\n LANGUAGE internal\n"
      " {4}PARALLEL SAFE{5}\nAS $function${0}$function$\n",
      QuoteIdentifier(function.name), arguments, returns_set ? "SETOF " : "",
      FormatType(SqlType{function.result}, &lookup), VolatilityName(function.volatility),
      function.strict ? " STRICT" : ""));
}

Status FunctionDefinition(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  const catalog::Routine* const routine = RoutineOf(call);
  if (routine != nullptr && routine->is_aggregate()) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is an aggregate function", routine->name);
  }
  if (routine != nullptr) {
    return call.ReturnText(ShowRoutine(call.catalog, *routine));
  }
  for (const expr::ScalarFunction* function : expr::AllScalarFunctions()) {
    if (function->oid == oid) return ShowBuiltIn(call, *function, false);
  }
  for (const expr::TableFunction* function : expr::AllTableFunctions()) {
    if (function->oid == oid) return ShowBuiltIn(call, *function, true);
  }
  for (const expr::AggregateFunction* function : expr::AllAggregates()) {
    if (function->oid != oid) continue;
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is an aggregate function", function->name);
  }
  return call.ReturnNull();
}

Status FormatTypeName(SessionCall& call) {
  if (call.IsNull(0)) return call.ReturnNull();
  const Oid oid = call.AsOid(0);
  if (oid == kInvalidOid) return call.ReturnText("-");
  const catalog::CatalogTypeLookup& lookup = call.catalog.Lookup();
  if (FindType(oid) == nullptr && lookup.FindUserType(oid) == nullptr) {
    return call.ReturnText("???");
  }
  if (call.IsNull(1)) return call.ReturnText(FormatType({oid}, &lookup));
  return call.ReturnText(FormatExactType({oid, call.As<int32_t>(1)}, &lookup));
}

Status TriggerDefinition(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  const bool pretty = call.argument_count() > 1 && call.AsBool(1);
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const FoundTrigger found = FindTrigger(*snapshot, oid);
  if (found.trigger == nullptr) return call.ReturnNull();
  return call.ReturnText(ShowTrigger(call.catalog, *found.table, *found.trigger, pretty));
}

}  // namespace

void AddDefinitionFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_get_indexdef", IndexDefinition},
                 {"pg_get_constraintdef", ConstraintDefinition},
                 {"pg_get_expr", Expression},
                 {"pg_get_viewdef", ViewDefinition},
                 {"pg_get_serial_sequence", SerialSequence},
                 {"pg_get_function_arguments", FunctionArguments},
                 {"pg_get_function_identity_arguments", FunctionArguments},
                 {"pg_get_function_result", FunctionResult},
                 {"format_type", FormatTypeName},
                 {"pg_get_function_arg_default", FunctionArgumentDefault},
                 {"pg_get_function_sqlbody", FunctionBody},
                 {"pg_get_functiondef", FunctionDefinition},
                 {"pg_get_ruledef", RuleDefinition},
                 {"pg_get_triggerdef", TriggerDefinition}});
}

}  // namespace helios::compute
