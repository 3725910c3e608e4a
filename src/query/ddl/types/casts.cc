#include "query/ddl/types/casts.h"

#include <algorithm>

#include "common/catalog/cast.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/types/cast_uses.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/routine_names.h"
#include "query/session/access/schema_usage.h"
#include "query/session/notices.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::Cast;
using catalog::UserType;

std::string NameOf(SessionCatalog& catalog, Oid type) {
  return FormatType(SqlType{type}, &catalog.Lookup());
}

Status Invalid(std::string_view message) {
  return Error(ErrorCode::kInvalidObjectDefinition).Message("{}", message);
}

// Null: a built-in type, or an array over a user's.
const UserType* UserTypeOf(SessionCatalog& catalog, Oid type) {
  const UserType* found = catalog.Current()->FindUserType(type);
  return found == nullptr || found->array_oid == type ? nullptr : found;
}

bool IsKind(const UserType* type, UserType::TypeKind kind) {
  return type != nullptr && type->type_kind == kind;
}

bool OwnsType(SessionCatalog& catalog, Oid type) {
  if (catalog.state().IsSuperuser()) return true;
  const UserType* user = catalog.Current()->FindUserType(type);
  return user != nullptr && IsOwner(*catalog.Current(), catalog.role(), *user);
}

Status RequireOwnerOfOne(SessionCatalog& catalog, Oid source, Oid target) {
  if (OwnsType(catalog, source) || OwnsType(catalog, target)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("must be owner of type {} or type {}", NameOf(catalog, source),
               NameOf(catalog, target));
}

Status CheckType(SessionCatalog& catalog, Oid type, std::string_view which) {
  const TypeInfo* known = FindType(type);
  if (known == nullptr || !known->is_pseudo) return Status::Ok();
  return Error(ErrorCode::kWrongObjectType)
      .Message("{} data type {} is a pseudo-type", which, NameOf(catalog, type));
}

void WarnOfDomain(SessionCatalog& catalog, Oid type, std::string_view which) {
  if (!IsKind(UserTypeOf(catalog, type), UserType::TypeKind::kDomain)) return;
  catalog.state().SendNotice(
      Notice::Severity::kWarning, "42809",
      fmt::format("cast will be ignored because the {} data type is a domain", which));
}

// What CREATE CAST asks of its function.
struct Signature {
  Oid oid = kInvalidOid;
  std::vector<Oid> arguments;
  Oid result = kInvalidOid;
  bool returns_set = false;
};

// A function of the server, by its name and arguments.
Result<Signature> FindBuiltIn(SessionCatalog& catalog, const ast::ObjectName& name,
                              Status missing) {
  std::string text = sql::QuoteQualifiedName(name.names);
  if (name.has_args) {
    const sql::PlannerContext context = catalog.MakePlannerContext();
    text += '(';
    for (const ast::FunctionParameter& parameter : name.args) {
      HELIOS_TRY(const SqlType type, sql::ResolveTypeName(parameter.type, context));
      if (text.back() != '(') text += ',';
      text += NameOf(catalog, type.oid);
    }
    text += ')';
  }
  const Result<Oid> oid = catalog.Lookup().ResolveName(
      name.has_args ? type_oid::kRegprocedure : type_oid::kRegproc, text);
  if (!oid.ok()) return oid.status().Is(ErrorCode::kUndefinedFunction) ? missing : oid.status();
  const auto functions = expr::AllScalarFunctions();
  const auto found = std::ranges::find(functions, *oid, &expr::ScalarFunction::oid);
  if (found == functions.end()) return Invalid("cast function must be a normal function");
  return Signature{*oid, (*found)->arguments, (*found)->result, false};
}

Result<Signature> FindCastFunction(SessionCatalog& catalog, const ast::ObjectName& name) {
  HELIOS_TRY(FoundRoutine found, FindRoutine(catalog, ast::ObjectType::kFunction, name));
  if (found.routine == nullptr) return FindBuiltIn(catalog, name, std::move(found.missing));
  if (found.routine->is_aggregate()) return Invalid("cast function must be a normal function");
  return Signature{found.routine->oid, found.routine->InputTypes(), found.routine->result.oid,
                   found.routine->returns_set};
}

Status CheckFunction(SessionCatalog& catalog, const Signature& function, const Cast& cast) {
  const auto fits = [&catalog](Oid from, Oid to) {
    const Cast* made = catalog::FindCast(*catalog.Current(), from, to);
    return expr::IsBinaryCoercible(from, to, &catalog.Lookup()) ||
           (made != nullptr && made->method == 'b' && made->context == 'i');
  };
  const std::vector<Oid>& arguments = function.arguments;
  if (arguments.empty() || arguments.size() > 3) {
    return Invalid("cast function must take one to three arguments");
  }
  if (!fits(cast.source, arguments[0])) {
    return Invalid(
        "argument of cast function must match or be binary-coercible from source data type");
  }
  if (arguments.size() > 1 && arguments[1] != type_oid::kInt4) {
    return Invalid("second argument of cast function must be type integer");
  }
  if (arguments.size() > 2 && arguments[2] != type_oid::kBool) {
    return Invalid("third argument of cast function must be type boolean");
  }
  if (!fits(function.result, cast.target)) {
    return Invalid(
        "return data type of cast function must match or be binary-coercible to target data type");
  }
  return function.returns_set ? Invalid("cast function must not return a set") : Status::Ok();
}

// Whether values of the two types are kept in the same way, so that each set of bytes is a value of
// both.
bool AreKeptAlike(const TypeInfo& source, const TypeInfo& target) {
  if (source.physical != target.physical) return false;
  const auto is_text = [](const TypeInfo& type) {
    return type.category == TypeCategory::kString || type.oid == type_oid::kJson ||
           type.oid == type_oid::kBytea;
  };
  const auto is_number = [](const TypeInfo& type) {
    return type.category == TypeCategory::kNumeric && type.physical != PhysicalType::kVarlen;
  };
  return (is_text(source) && is_text(target)) || (is_number(source) && is_number(target));
}

// WITHOUT FUNCTION: the bytes of a value of the one type must be one of the other.
Status CheckBinary(SessionCatalog& catalog, const Cast& cast) {
  if (!catalog.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to create a cast WITHOUT FUNCTION");
  }
  const TypeInfo* const source = FindType(cast.source);
  const TypeInfo* const target = FindType(cast.target);
  if (source != nullptr && target != nullptr &&
      (source->length != target->length || source->align != target->align ||
       source->by_value != target->by_value)) {
    return Invalid("source and target data types are not physically compatible");
  }
  const UserType* const users[] = {UserTypeOf(catalog, cast.source),
                                   UserTypeOf(catalog, cast.target)};
  const auto any = [&users](UserType::TypeKind kind) {
    return std::ranges::any_of(users, [kind](const UserType* one) { return IsKind(one, kind); });
  };
  if (any(UserType::TypeKind::kComposite)) {
    return Invalid("composite data types are not binary-compatible");
  }
  if (any(UserType::TypeKind::kEnum)) return Invalid("enum data types are not binary-compatible");
  const TypeLookup& lookup = catalog.Lookup();
  if (ElementTypeOf(cast.source, &lookup) != kInvalidOid ||
      ElementTypeOf(cast.target, &lookup) != kInvalidOid) {
    return Invalid("array data types are not binary-compatible");
  }
  if (any(UserType::TypeKind::kDomain)) {
    return Invalid("domain data types must not be marked binary-compatible");
  }
  const bool are_known = source != nullptr && target != nullptr;  // Ranges of users are not.
  if (cast.source == cast.target || (are_known && AreKeptAlike(*source, *target))) {
    return Status::Ok();
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("casts WITHOUT FUNCTION from type {} to type {} are not supported",
               NameOf(catalog, cast.source), NameOf(catalog, cast.target))
      .Hint("Values of these types are kept in other ways than in PostgreSQL. Use WITH INOUT.");
}

bool IsBuiltIn(SessionCatalog& catalog, Oid source, Oid target) {
  if (expr::FindCast(source, target) == nullptr) return false;
  for (const Oid type : {source, target}) {  // It comes with its extension.
    const TypeInfo* const known = FindType(type);
    const std::string_view extension = known == nullptr ? "" : known->extension;
    if (!extension.empty() && catalog.Current()->FindExtension(extension) == nullptr) return false;
  }
  return true;
}

Status CheckMethod(SessionCatalog& catalog, const ast::CreateCastStatement& statement, Cast* cast) {
  size_t argument_count = 0;
  if (statement.function != nullptr) {
    HELIOS_TRY(const Signature function, FindCastFunction(catalog, *statement.function));
    HELIOS_TRY(CheckFunction(catalog, function, *cast));
    cast->function = function.oid;
    argument_count = function.arguments.size();
  } else if (statement.through_text) {
    cast->method = 'i';
  } else {
    HELIOS_TRY(CheckBinary(catalog, *cast));
    cast->method = 'b';
  }
  // Only a function that applies a length has something to do then.
  if (cast->source == cast->target && argument_count < 2) {
    return Invalid("source data type and target data type are the same");
  }
  return Status::Ok();
}

// The cast that a statement names; null: there is none, and IF EXISTS says that this is fine.
Result<const Cast*> FindNamed(SessionCatalog& catalog, const ast::ObjectName& name,
                              bool if_exists) {
  const auto skip = [&catalog](const std::string& what) {
    catalog.state().SendNotice(SkipNotice("00000", what));
    return static_cast<const Cast*>(nullptr);
  };
  Oid types[2];
  for (size_t i = 0; i < 2; ++i) {
    const sql::PlannerContext context = catalog.MakePlannerContext();
    Result<SqlType> type = sql::ResolveTypeName(name.args[i].type, context);
    if (!type.ok()) {
      const bool is_missing = type.status().Is(ErrorCode::kUndefinedObject) ||
                              type.status().Is(ErrorCode::kInvalidSchemaName);
      if (!if_exists || !is_missing) return std::move(type).status();
      return skip(type.status().info().message);
    }
    types[i] = type->oid;
  }
  const auto& [source, target] = types;
  const Cast* cast = catalog::FindCast(*catalog.Current(), source, target);
  const std::string what = DescribeCast(catalog, source, target);
  if (cast == nullptr && IsBuiltIn(catalog, source, target)) {
    HELIOS_TRY(RequireOwnerOfOne(catalog, source, target));
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop {} because it is required by the database system", what);
  }
  if (cast == nullptr) {
    const std::string missing = fmt::format("cast from type {} to type {} does not exist",
                                            NameOf(catalog, source), NameOf(catalog, target));
    if (if_exists) return skip(missing);
    return Error(ErrorCode::kUndefinedObject).Message("{}", missing);
  }
  HELIOS_TRY(RequireOwnerOfOne(catalog, source, target));
  return cast;
}

}  // namespace

std::string DescribeCast(SessionCatalog& catalog, Oid source, Oid target) {
  return fmt::format("cast from {} to {}", NameOf(catalog, source), NameOf(catalog, target));
}

Status RunCreateCast(SessionCatalog& catalog, const ast::CreateCastStatement& statement) {
  auto cast = std::make_shared<Cast>();
  const sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(const SqlType source, sql::ResolveTypeName(statement.source, context));
  HELIOS_TRY(const SqlType target, sql::ResolveTypeName(statement.target, context));
  cast->source = source.oid;
  cast->target = target.oid;
  cast->name = catalog::CastName(source.oid, target.oid);
  HELIOS_TRY(CheckType(catalog, source.oid, "source"));
  HELIOS_TRY(CheckType(catalog, target.oid, "target"));
  HELIOS_TRY(RequireOwnerOfOne(catalog, source.oid, target.oid));
  HELIOS_TRY(RequireTypeUsage(catalog, source.oid));
  HELIOS_TRY(RequireTypeUsage(catalog, target.oid));
  WarnOfDomain(catalog, source.oid, "source");
  WarnOfDomain(catalog, target.oid, "target");
  if (statement.use == ast::CastUse::kImplicit) cast->context = 'i';
  if (statement.use == ast::CastUse::kAssignment) cast->context = 'a';
  HELIOS_TRY(CheckMethod(catalog, statement, cast.get()));
  HELIOS_TRY(catalog.LockName(kInvalidOid, cast->name));
  if (IsBuiltIn(catalog, source.oid, target.oid) ||
      catalog::FindCast(*catalog.Current(), source.oid, target.oid) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("cast from type {} to type {} already exists", NameOf(catalog, source.oid),
                 NameOf(catalog, target.oid));
  }
  DdlEditor editor(catalog);
  HELIOS_TRY(cast->oid, catalog.NewOid());
  editor.Put(std::move(cast));
  editor.Save();
  return Status::Ok();
}

Status DropCasts(SessionCatalog& catalog, const ast::DropStatement& statement) {
  for (const ast::ObjectName& name : statement.objects) {
    HELIOS_TRY(const Cast* cast, FindNamed(catalog, name, statement.if_exists));
    if (cast == nullptr) continue;
    const Oid oid = cast->oid;
    HELIOS_TRY(CheckUnused(catalog, *cast));
    DdlEditor editor(catalog);
    editor.Remove(oid);
    editor.Save();
  }
  return Status::Ok();
}

namespace {

Result<const catalog::Object*> FindNamedCast(SessionCatalog& catalog, ast::ObjectType,
                                             const ast::ObjectName& name) {
  Result<const Cast*> found = FindNamed(catalog, name, /*if_exists=*/false);
  if (found.status().Is(ErrorCode::kDependentObjectsStillExist)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("comments on casts of the server are not supported");
  }
  HELIOS_TRY(const Cast* cast, std::move(found));
  return cast;
}

Result<const catalog::Object*> FindDroppedCast(SessionCatalog& catalog,
                                               const ast::DropStatement& statement,
                                               const ast::ObjectName& name) {
  HELIOS_TRY(const Cast* cast, FindNamed(catalog, name, statement.if_exists));
  return cast;
}

Status RequireOwnerOfTypes(SessionCatalog& catalog, const catalog::Object& object) {
  const auto& cast = static_cast<const Cast&>(object);
  return RequireOwnerOfOne(catalog, cast.source, cast.target);
}

std::string DescribeUserCast(SessionCatalog& catalog, const catalog::Object& object) {
  const auto& cast = static_cast<const Cast&>(object);
  return DescribeCast(catalog, cast.source, cast.target);
}

ObjectIdentity IdentifyUserCast(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                const catalog::Object& object) {
  const auto& cast = static_cast<const Cast&>(object);
  return IdentifyCast(catalog, snapshot, cast.source, cast.target);
}

}  // namespace

ObjectIdentity IdentifyCast(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid source,
                            Oid target) {
  const std::string from = FullTypeName(snapshot, source);
  const std::string to = FullTypeName(snapshot, target);
  return {
      "cast", "",  "", fmt::format("({} AS {})", from, to), DescribeCast(catalog, source, target),
      {from}, {to}};
}

constinit const KindActions kCastActions = {
    .kind = catalog::ObjectKind::kCast,
    .find = FindNamedCast,
    .find_dropped = FindDroppedCast,
    .drop = DropCasts,
    .rename = RefuseRename,
    .require_comment_right = RequireOwnerOfTypes,
    .describe = DescribeUserCast,
    .identify = IdentifyUserCast,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
