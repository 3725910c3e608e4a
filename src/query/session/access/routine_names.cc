#include "query/session/access/routine_names.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/io.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/schema_usage.h"
#include "query/session/object_types.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

// "procedure"
std::string NounOf(ast::ObjectType type) { return AsciiLower(WordOf(type)); }

// Where a name without a schema is looked for, or the schema that it names: 42501 for a closed one.
Result<std::vector<Oid>> SchemasOf(SessionCatalog& catalog, const ast::NameList& names) {
  if (names.size() < 2) {
    std::vector<Oid> path = catalog.SearchPath();
    std::erase(path, catalog.temporary_schema());
    return path;
  }
  const catalog::Schema* schema = catalog.Lookup().SchemaNamed(names[names.size() - 2]);
  if (schema == nullptr) return std::vector<Oid>();
  if (schema->oid != catalog.temporary_schema() &&
      !MayUse(*catalog.Current(), catalog.role(), *schema)) {
    return PermissionDenied(*schema);
  }
  return std::vector<Oid>{schema->oid};
}

Result<std::vector<Oid>> InputTypes(SessionCatalog& catalog, const ast::ObjectName& name) {
  std::vector<Oid> types;
  for (const ast::FunctionParameter& parameter : name.args) {
    if (parameter.mode == ast::ParameterMode::kOut ||
        parameter.mode == ast::ParameterMode::kTable) {
      continue;
    }
    HELIOS_TRY(const SqlType type, ResolveDeclaredType(catalog, parameter.type));
    types.push_back(type.oid);
  }
  return types;
}

std::string Signature(SessionCatalog& catalog, const ast::NameList& names,
                      const std::vector<Oid>& types) {
  std::string text = sql::QuoteQualifiedName(names) + "(";
  for (const Oid type : types) {
    if (text.back() != '(') text += ", ";
    text += FormatType({type, -1}, &catalog.Lookup());
  }
  return text + ")";
}

// The error of a name that means nothing.
Status Missing(SessionCatalog& catalog, ast::ObjectType type, const ast::ObjectName& name,
               const std::vector<Oid>& types) {
  const bool is_aggregate = type == ast::ObjectType::kAggregate;
  const std::string text = sql::QuoteQualifiedName(name.names);
  if (!name.has_args) {
    return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownRoutineName)
        .Message("could not find {2} {1} named \"{0}\"", text, NounOf(type),
                 is_aggregate ? "an" : "a");
  }
  const ErrorReason reason = type == ast::ObjectType::kProcedure ? ErrorReason::kUnknownProcedure
                                                                 : ErrorReason::kUnknownFunction;
  return Error(ErrorCode::kUndefinedFunction, reason)
      .Message("{1} {0} does not exist",
               is_aggregate && types.empty() ? text + "(*)" : Signature(catalog, name.names, types),
               NounOf(type));
}

// Whether the types are those of its input; of a procedure, they may also be those of all
// arguments.
bool Takes(const catalog::Routine& routine, const std::vector<Oid>& types) {
  if (routine.InputTypes() == types) return true;
  return routine.is_procedure() &&
         std::ranges::equal(routine.arguments, types, {},
                            [](const catalog::RoutineArgument& one) { return one.type.oid; });
}

}  // namespace

Result<SqlType> ResolveDeclaredType(SessionCatalog& catalog, const ast::TypeName& type) {
  if (!type.percent_type) {
    const sql::PlannerContext context = catalog.MakePlannerContext();
    return sql::ResolveTypeName(type, context);
  }
  if (type.names.size() < 2) {
    return Error(ErrorCode::kSyntaxError)
        .Message("improper %TYPE reference (too few dotted names): {}", type.names.back());
  }
  ast::RelationName relation;
  relation.name = type.names[type.names.size() - 2];
  if (type.names.size() > 2) relation.schema = type.names[type.names.size() - 3];
  relation.location = type.location;
  HELIOS_TRY(const catalog::Table* table, FindTableOrView(catalog, relation));
  const catalog::Column* column = table->FindColumn(type.names.back());
  if (column != nullptr) return column->type;
  return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
      .Message("column \"{}\" of relation \"{}\" does not exist", type.names.back(), table->name);
}

Result<FoundRoutine> FindRoutine(SessionCatalog& catalog, ast::ObjectType type,
                                 const ast::ObjectName& name) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  std::vector<Oid> types;
  if (name.has_args) {
    HELIOS_TRY(types, InputTypes(catalog, name));
  }
  std::vector<const catalog::Routine*> found;
  HELIOS_TRY(const std::vector<Oid> schemas, SchemasOf(catalog, name.names));
  for (const Oid schema : schemas) {
    for (const catalog::Routine* routine : snapshot->FindRoutines(schema, name.names.back())) {
      if (name.has_args && !Takes(*routine, types)) continue;
      const auto hides = [routine](const catalog::Routine* earlier) {
        return earlier->signature == routine->signature;
      };
      if (std::ranges::none_of(found, hides)) found.push_back(routine);
    }
  }
  const std::string word = NounOf(type);
  // A name without arguments means one of the wanted kind.
  if (type != ast::ObjectType::kRoutine && (found.size() > 1 || !name.has_args)) {
    const bool wants_procedure = type == ast::ObjectType::kProcedure;
    std::erase_if(found, [wants_procedure](const catalog::Routine* routine) {
      return routine->is_procedure() != wants_procedure;
    });
  }
  if (found.size() > 1) {
    return Error(ErrorCode::kAmbiguousFunction)
        .Message("{} name \"{}\" is not unique", word, sql::QuoteQualifiedName(name.names))
        .Hint("Specify the argument list to select the {} unambiguously.", word);
  }
  FoundRoutine result;
  if (found.empty()) {
    result.missing = Missing(catalog, type, name, types);
    return result;
  }
  result.routine = found[0];
  if (type == ast::ObjectType::kAggregate) {
    if (result.routine->is_aggregate()) return result;
    return Error(ErrorCode::kWrongObjectType)
        .Message("function {} is not an aggregate",
                 Signature(catalog, name.names, result.routine->InputTypes()));
  }
  const bool fits = type == ast::ObjectType::kRoutine ||
                    result.routine->is_procedure() == (type == ast::ObjectType::kProcedure);
  if (fits) return result;
  return Error(ErrorCode::kWrongObjectType)
      .Message("{} is not a {}", Signature(catalog, name.names, result.routine->InputTypes()),
               word);
}

Result<const catalog::Routine*> RequireRoutine(SessionCatalog& catalog, ast::ObjectType type,
                                               const ast::ObjectName& name) {
  HELIOS_TRY(FoundRoutine found, FindRoutine(catalog, type, name));
  if (found.routine == nullptr) return std::move(found.missing);
  return found.routine;
}

}  // namespace helios::compute
