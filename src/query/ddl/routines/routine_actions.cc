// What statements about any object ask of functions, procedures and aggregates.

#include "common/base/error_reasons.h"
#include "common/catalog/routine.h"
#include "common/types/io.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/routine_names.h"
#include "query/session/notices.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

Result<const catalog::Object*> FindNamedRoutine(SessionCatalog& catalog, ast::ObjectType type,
                                                const ast::ObjectName& name) {
  HELIOS_TRY(const catalog::Routine* routine, RequireRoutine(catalog, type, name));
  return routine;
}

// 2BP01 when the name is that of a built-in function or aggregate, 42725 when it is that of
// several.
Status RefuseBuiltIn(SessionCatalog& catalog, const char* word, const ast::ObjectName& name) {
  std::string text = sql::QuoteQualifiedName(name.names);
  if (name.has_args) {
    std::string types;
    const sql::PlannerContext context = catalog.MakePlannerContext();
    for (const ast::FunctionParameter& parameter : name.args) {
      HELIOS_TRY(const SqlType type, sql::ResolveTypeName(parameter.type, context));
      types += (types.empty() ? "" : ",") + FormatType({type.oid, -1}, &catalog.Lookup());
    }
    text += "(" + types + ")";
  }
  const Result<Oid> found = catalog.Lookup().ResolveName(
      name.has_args ? type_oid::kRegprocedure : type_oid::kRegproc, text);
  if (found.ok() && *found < kFirstUserOid) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop function {} because it is required by the database system",
                 catalog.Lookup().NameOf(type_oid::kRegprocedure, *found).value_or(text));
  }
  if (found.ok() || !found.status().Is(ErrorCode::kAmbiguousFunction)) return Status::Ok();
  return Error(ErrorCode::kAmbiguousFunction)
      .Message("{} name \"{}\" is not unique", word, text)
      .Hint("Specify the argument list to select the {} unambiguously.", word);
}

Result<const catalog::Object*> FindDroppedRoutine(SessionCatalog& catalog,
                                                  const ast::DropStatement& statement,
                                                  const ast::ObjectName& name) {
  HELIOS_TRY(FoundRoutine found, FindRoutine(catalog, statement.object_type, name));
  const bool drops_aggregate = statement.object_type == ast::ObjectType::kAggregate;
  if (found.routine != nullptr && found.routine->is_aggregate() && !drops_aggregate &&
      statement.object_type != ast::ObjectType::kRoutine) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is an aggregate function", found.routine->name)
        .Hint("Use DROP AGGREGATE to drop aggregate functions.");
  }
  if (found.routine != nullptr) return static_cast<const catalog::Object*>(found.routine);
  const std::string text = sql::QuoteQualifiedName(name.names);
  if (statement.object_type != ast::ObjectType::kProcedure) {
    HELIOS_TRY(RefuseBuiltIn(catalog, drops_aggregate ? "aggregate" : "function", name));
  }
  if (!statement.if_exists) return std::move(found.missing);
  // The notice has the types of the arguments, or "()" where none were written.
  const bool has_types = !found.missing.Is(ErrorReason::kUnknownRoutineName) &&
                         !found.missing.info().subject(0).ends_with("(*)");
  if (!has_types) {
    found.missing = Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownFunction)
                        .Message("{1} {0} does not exist", text + "()",
                                 drops_aggregate ? "aggregate" : "function");
  }
  catalog.state().SendNotice(SkipNotice("00000", found.missing));
  return static_cast<const catalog::Object*>(nullptr);
}

Status RequireFreeRoutine(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                          const catalog::Object& object) {
  return RequireFreeRoutineName(snapshot, schema.oid, static_cast<const catalog::Routine&>(object));
}

// Procedures and aggregates are functions here, as in PostgreSQL.
std::string DescribeRoutine(SessionCatalog& catalog, const catalog::Object& routine) {
  return "function " +
         catalog.Lookup().NameOf(type_oid::kRegprocedure, routine.oid).value_or(routine.name);
}

ObjectIdentity IdentifyRoutine(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                               const catalog::Object& object) {
  const auto& routine = static_cast<const catalog::Routine&>(object);
  ObjectIdentity identity;
  identity.type = KindName(routine);
  identity.schema = SchemaInIdentity(snapshot, routine.schema);
  std::string arguments;
  for (const Oid type : routine.InputTypes()) {
    identity.address_arguments.push_back(FullTypeName(snapshot, type));
    arguments += (arguments.empty() ? "" : ",") + identity.address_arguments.back();
  }
  identity.full_name =
      fmt::format("{}({})", QualifiedName(snapshot, routine.schema, routine.name), arguments);
  identity.address_names = {identity.schema, routine.name};
  identity.description = DescribeRoutine(catalog, object);
  return identity;
}

}  // namespace

constinit const KindActions kRoutineActions = {
    .kind = catalog::ObjectKind::kRoutine,
    .find = FindNamedRoutine,
    .find_dropped = FindDroppedRoutine,
    .rename = RenameInSchema,
    .require_free = RequireFreeRoutine,
    .require_comment_right = RequireOwner,
    .describe = DescribeRoutine,
    .identify = IdentifyRoutine,
    .find_dependents = FindDependentsOfRoutine,
};

}  // namespace helios::compute
