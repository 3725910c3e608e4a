// The catalogs of functions, operators, casts and languages.

#include <algorithm>

#include "common/catalog/built_in_grants.h"
#include "common/catalog/cast.h"
#include "common/catalog/extension_types.h"
#include "common/catalog/field_options.h"
#include "common/catalog/routine.h"
#include "common/catalog/user_ranges.h"
#include "common/expr/function_registry.h"
#include "dialect/pg/functions/routine_text.h"
#include "dialect/pg/functions/stored_text.h"
#include "dialect/pg/system_views/ranges.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "dialect/pg/system_views/user_aggregates.h"
#include "dialect/pg/system_views/user_operators.h"
#include "query/session/access/built_ins.h"
#include "query/session/session_type_lookup.h"
#include "query/sql/built_in_procedures.h"

namespace helios::compute {

namespace {

// Where what an extension brings lies, pg_catalog for what comes with none; nothing while the
// extension is not there.
std::optional<Oid> SchemaOf(SessionCatalog& catalog, std::string_view extension) {
  if (extension.empty()) return catalog::kPgCatalogSchema;
  const catalog::Extension* found = catalog.Current()->FindExtension(extension);
  if (found == nullptr) return std::nullopt;
  return found->schema;
}

constexpr Oid kInternalLanguage = 12, kSqlLanguage = 14, kPlpgsqlLanguage = 13563;
constexpr Oid kMySqlLanguage = 12999;

struct ProcRow {
  Oid oid;
  std::string_view name;
  char kind = 'f';
  bool strict = true;
  bool returns_set = false;
  char volatility = 'i';
  Oid result = 0;
  const std::vector<Oid>* arguments = nullptr;
  uint32_t default_count = 0;
  bool variadic = false;
  const std::vector<std::string>* names = nullptr;
  Oid schema = catalog::kPgCatalogSchema;
};

void AddProc(SessionCatalog& catalog, const ProcRow& row, SystemRowBuilder& rows) {
  if (!rows.Wants("oid", row.oid)) return;
  rows.Set("oid", row.oid);
  rows.Set("proname", row.name);
  rows.Set("pronamespace", row.schema);
  rows.Set("proowner", catalog::kBootstrapRole);
  rows.Set("prolang", kInternalLanguage);
  rows.Set("procost", 1);
  rows.Set("prorows", row.returns_set ? 1000 : 0);
  rows.Set("provariadic", row.variadic && !row.arguments->empty() ? row.arguments->back() : 0);
  rows.Set("prokind", row.kind);
  rows.Set("proisstrict", row.strict);
  rows.Set("proretset", row.returns_set);
  rows.Set("provolatile", row.volatility);
  rows.Set("proparallel", 's');
  rows.Set("pronargs", static_cast<int16_t>(row.arguments->size()));
  rows.Set("pronargdefaults", static_cast<int16_t>(row.default_count));
  rows.Set("prorettype", row.result);
  rows.Set("proargtypes", *row.arguments);

  if (row.names != nullptr && !row.names->empty()) rows.Set("proargnames", *row.names);
  rows.Set("prosrc", row.name);
  // NULL stands for what every function begins with, which the closed ones do not.
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (catalog::IsClosedFunction(row.oid) ||
      catalog::FindGrants(*snapshot, catalog::BuiltIn::kFunction, row.oid) != nullptr) {
    const catalog::Extension object = AsObject(*snapshot, catalog::BuiltIn::kFunction, row.oid);
    rows.Set("proacl", AclItems(*snapshot, *object.acl));
  }
  rows.End();
}

void AddRoutine(SessionCatalog& catalog, const catalog::Routine& routine, SystemRowBuilder& rows) {
  if (!rows.Wants("oid", routine.oid)) return;
  rows.Set("oid", routine.oid);
  rows.Set("proname", routine.name);
  rows.Set("pronamespace", routine.schema);
  rows.Set("proowner", routine.owner);
  rows.Set("prolang", routine.language == "sql"     ? kSqlLanguage
                      : routine.language == "mysql" ? kMySqlLanguage
                      : routine.language == catalog::kInternalLanguage || routine.is_aggregate()
                          ? kInternalLanguage
                          : kPlpgsqlLanguage);
  rows.Set("procost", routine.cost);
  rows.Set("prorows", routine.rows);
  rows.Set("prokind", static_cast<char>(routine.routine_kind));
  rows.Set("prosecdef", routine.security_definer);
  rows.Set("proleakproof", routine.leakproof);
  rows.Set("proisstrict", routine.strict);
  rows.Set("proretset", routine.returns_set);
  rows.Set("provolatile", routine.volatility);
  rows.Set("proparallel", routine.parallel);
  const std::vector<Oid> inputs = routine.InputTypes();
  rows.Set("pronargs", static_cast<int16_t>(inputs.size()));
  rows.Set("prorettype", routine.result.oid);
  rows.Set("proargtypes", inputs);
  std::vector<Oid> all;
  std::vector<std::string> modes, names;
  int16_t default_count = 0;
  Oid variadic = kInvalidOid;
  bool has_names = false;
  for (const catalog::RoutineArgument& argument : routine.arguments) {
    all.push_back(argument.type.oid);
    modes.emplace_back(1, static_cast<char>(argument.mode));
    names.push_back(argument.name);
    has_names |= !argument.name.empty();
    if (!argument.default_sql.empty()) ++default_count;
    if (argument.mode == catalog::RoutineArgument::Mode::kVariadic) {
      variadic = ElementTypeOf(argument.type.oid, &catalog.Lookup());
      if (variadic == kInvalidOid) variadic = type_oid::kAny;
    }
  }
  rows.Set("pronargdefaults", default_count);
  rows.Set("provariadic", variadic);
  if (variadic != kInvalidOid || all.size() != inputs.size() || !routine.Outputs().empty()) {
    rows.Set("proallargtypes", all);
    rows.Set("proargmodes", modes);
  }
  if (has_names) rows.Set("proargnames", names);
  rows.Set("prosrc", routine.is_aggregate() ? "aggregate_dummy" : ShowSource(routine));
  std::vector<std::string> settings;
  for (const auto& [name, value] : catalog::ShownSettings(routine))
    settings.push_back(name + "=" + value);
  if (!settings.empty()) rows.Set("proconfig", settings);
  if (routine.acl.has_value()) rows.Set("proacl", AclItems(*catalog.Current(), *routine.acl));
  rows.End();
}

}  // namespace

Status FillPgProc(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (const std::optional<Oid> oid = rows.Wanted("oid"); oid.value_or(0) >= kFirstUserOid) {
    const catalog::Routine* routine = snapshot->FindRoutine(*oid);
    if (routine != nullptr) AddRoutine(catalog, *routine, rows);
    return Status::Ok();
  }
  for (const auto& [oid, object] : snapshot->objects()) {
    if (object->kind() != catalog::ObjectKind::kRoutine) continue;
    AddRoutine(catalog, static_cast<const catalog::Routine&>(*object), rows);
  }
  for (const expr::ScalarFunction* function : expr::AllScalarFunctions()) {
    ProcRow row{function->oid,
                function->name,
                sql::IsBuiltInProcedure(function->oid) ? 'p' : 'f',
                function->strict,
                false,
                static_cast<char>(function->volatility),
                function->result,
                &function->arguments,
                function->default_count,
                function->variadic,
                &function->argument_names};
    if (const size_t dot = row.name.find('.'); dot != std::string_view::npos) {
      const catalog::Extension* extension =
          catalog.Current()->FindExtension(row.name.substr(0, dot));
      if (extension == nullptr) continue;
      row.name.remove_prefix(dot + 1);
      row.schema = extension->schema;
    }
    AddProc(catalog, row, rows);
  }
  for (const expr::TableFunction* function : expr::AllTableFunctions()) {
    if (function->name.find('.') != std::string_view::npos) continue;  // Of another schema.
    AddProc(catalog,
            {function->oid, function->name, 'f', function->strict, true,
             static_cast<char>(function->volatility), function->result, &function->arguments,
             function->default_count, function->variadic, nullptr},
            rows);
  }
  for (const expr::AggregateFunction* function : expr::AllAggregates()) {
    if (function->name.find('.') != std::string_view::npos) continue;  // Of another dialect.
    const std::optional<Oid> schema = SchemaOf(catalog, function->extension);
    if (!schema.has_value()) continue;
    AddProc(catalog,
            {function->oid, function->name, 'a', false, false, 'i', function->result,
             &function->arguments, 0, function->variadic, nullptr, *schema},
            rows);
  }
  for (const expr::WindowFunction* function : expr::AllWindowFunctions()) {
    AddProc(catalog,
            {function->oid, function->name, 'w', false, false, 'i', function->result,
             &function->arguments, 0, false, nullptr},
            rows);
  }
  static const std::vector<Oid> kNoArguments;
  for (const auto& [oid, name] : TypeFunctions()) {
    AddProc(catalog,
            {.oid = oid, .name = name, .result = type_oid::kInternal, .arguments = &kNoArguments},
            rows);
  }
  return Status::Ok();
}

Status FillPgOperator(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const expr::Operator* op : expr::AllOperators()) {
    if (op->name.find('.') != std::string_view::npos) continue;  // Of another dialect.
    const std::optional<Oid> schema = SchemaOf(catalog, op->extension);
    if (!schema.has_value()) continue;
    rows.Set("oid", op->oid);
    rows.Set("oprname", op->name);
    rows.Set("oprnamespace", *schema);
    rows.Set("oprowner", catalog::kBootstrapRole);
    rows.Set("oprkind", op->left == kInvalidOid ? 'l' : 'b');
    rows.Set("oprcanmerge", op->name == "=");
    rows.Set("oprcanhash", op->name == "=");
    rows.Set("oprleft", op->left);
    rows.Set("oprright", op->right);
    rows.Set("oprresult", op->result);
    rows.Set("oprcode", op->function == nullptr ? 0 : op->function->oid);
    rows.End();
  }
  AddUserOperators(*catalog.Current(), rows);
  return Status::Ok();
}

Status FillPgCast(SessionCatalog& catalog, SystemRowBuilder& rows) {
  Oid oid = kFirstCastOid;
  for (const expr::Cast* cast : expr::AllCasts()) {
    const Oid cast_oid = oid++;
    if (!SchemaOf(catalog, ExtensionOfCast(*cast)).has_value()) continue;
    rows.Set("oid", cast_oid);
    rows.Set("castsource", cast->source);
    rows.Set("casttarget", cast->target);
    rows.Set("castfunc", cast->function == nullptr ? 0 : cast->function->oid);
    rows.Set("castcontext", static_cast<char>(cast->context));
    rows.Set("castmethod", static_cast<char>(cast->method));
    rows.End();
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::Cast* cast : catalog::Casts(*snapshot)) {
    rows.Set("oid", cast->oid);
    rows.Set("castsource", cast->source);
    rows.Set("casttarget", cast->target);
    rows.Set("castfunc", cast->function);
    rows.Set("castcontext", cast->context);
    rows.Set("castmethod", cast->method);
    rows.End();
  }
  AddRangeCasts(*snapshot, rows);
  return Status::Ok();
}

Status FillPgAggregate(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const expr::AggregateFunction* function : expr::AllAggregates()) {
    const bool is_of_dialect = function->name.find('.') != std::string_view::npos;
    if (is_of_dialect || !SchemaOf(catalog, function->extension).has_value()) continue;
    rows.Set("aggfnoid", function->oid);
    rows.Set("aggkind", function->is_ordered_set ? 'o' : 'n');
    rows.Set("aggfinalmodify", 'r');
    rows.Set("aggmfinalmodify", 'r');
    rows.End();
  }
  AddUserAggregates(*catalog.Current(), rows);
  return Status::Ok();
}

Status FillPgLanguage(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto add = [&rows](Oid oid, std::string_view name, bool is_procedural) {
    rows.Set("oid", oid);
    rows.Set("lanname", name);
    rows.Set("lanowner", catalog::kBootstrapRole);
    rows.Set("lanispl", is_procedural);
    rows.Set("lanpltrusted", name != "internal");
    rows.End();
  };
  add(kInternalLanguage, "internal", false);
  add(kSqlLanguage, "sql", false);
  if (catalog.Current()->FindExtension("plpgsql") != nullptr)
    add(kPlpgsqlLanguage, "plpgsql", true);
  // Dumps look the language of each routine up. Without such a routine, the list is PostgreSQL's.
  const auto is_of_mysql = [](const auto& entry) {
    return entry.second->kind() == catalog::ObjectKind::kRoutine &&
           static_cast<const catalog::Routine&>(*entry.second).language == "mysql";
  };
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const auto& entry : snapshot->objects()) {
    if (!is_of_mysql(entry)) continue;
    add(kMySqlLanguage, "mysql", false);
    break;
  }
  return Status::Ok();
}

}  // namespace helios::compute
