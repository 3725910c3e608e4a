// Type names.
#include "common/base/error_reasons.h"
#include "common/catalog/snapshot.h"
#include "common/types/integer_range.h"
#include "common/types/io.h"
#include "common/types/sized_types.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/name_rights.h"
#include "query/sql/planner.h"
#include "query/sql/resolve/database_names.h"

namespace helios::sql {

namespace {
namespace t = type_oid;

Status UnknownType(const std::string& name) {
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownType)
      .Message("type \"{}\" does not exist", name);
}

// Says which extension is missing, where one would bring the type.
Status UnknownType(const std::string& name, const PlannerContext& context) {
  Status status = UnknownType(name);
  for (const TypeInfo* type : ExtensionTypes()) {
    if (type->name != name || context.snapshot->FindExtension(type->extension) != nullptr) continue;
    status.mutable_info().hint =
        fmt::format("CREATE EXTENSION {} brings a type of this name.", type->extension);
  }
  return status;
}

Result<Oid> FindBaseType(const ast::TypeName& type, const PlannerContext& context) {
  const std::string& name = type.names.back();
  const std::string schema = type.names.size() > 1 ? type.names[type.names.size() - 2] : "";
  const TypeInfo* builtin = FindTypeByName(name);
  // Only pg_type's own names count: "double precision" in quotes is not a type.
  const bool is_builtin = builtin != nullptr && builtin->name == name;
  if (schema == "pg_catalog") {
    if (is_builtin) return builtin->oid;
    const Oid row = context.snapshot->FindTypeOid(catalog::kPgCatalogSchema, name);
    if (row != kInvalidOid) return row;
    return UnknownType(schema + "." + name);
  }
  if (!is_builtin) {
    const TypeInfo* type_of_extension = context.lookup->ResolveExtensionType(type.names);
    if (type_of_extension != nullptr) return type_of_extension->oid;
  }
  if (!schema.empty()) {
    const catalog::Schema* found = context.lookup->SchemaNamed(schema);
    if (found == nullptr) {
      return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
          .Message("schema \"{}\" does not exist", schema);
    }
    const Oid user = context.snapshot->FindTypeOid(found->oid, name);
    if (user != kInvalidOid) return user;
    Status status = UnknownType(schema + "." + name);
    status.mutable_info().schema = schema;
    return status;
  }
  if (is_builtin) {
    if (context.is_of_server) return builtin->oid;
    const Oid user = context.lookup->FindTypeBeforeBuiltIns(name);
    return user == kInvalidOid ? builtin->oid : user;
  }
  for (Oid oid : context.lookup->search_path()) {
    const Oid user = context.snapshot->FindTypeOid(oid, name);
    if (user != kInvalidOid) return user;
  }
  const Oid row = context.snapshot->FindTypeOid(catalog::kPgCatalogSchema, name);
  if (row != kInvalidOid) return row;
  return UnknownType(name, context);
}

Result<std::vector<int64_t>> Modifiers(const ast::TypeName& type) {
  std::vector<int64_t> values;
  for (const ast::ExprPtr& modifier : type.modifiers) {
    const auto* constant = ast::TryAs<ast::Constant>(modifier.get());
    if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kInteger) {
      values.push_back(constant->int_value);
      continue;
    }
    if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kString) {
      HELIOS_TRY(const int32_t value, ParseInt32(constant->text));
      values.push_back(value);
      continue;
    }
    // -5 arrives as an operator.
    const auto* minus = ast::TryAs<ast::Operator>(modifier.get());
    const auto* operand =
        minus == nullptr ? nullptr : ast::TryAs<ast::Constant>(minus->right.get());
    if (operand != nullptr && minus->left == nullptr && minus->op.back() == "-" &&
        operand->constant_kind == ast::ConstantKind::kInteger) {
      values.push_back(-static_cast<int64_t>(operand->int_value));
      continue;
    }
    return Error(ErrorCode::kSyntaxError)
        .Message("type modifiers must be simple constants or identifiers");
  }
  return values;
}
}  // namespace

Result<SqlType> ResolveGrantedTypeName(const ast::TypeName& type, const PlannerContext& context) {
  const auto at = [&](Status status) {
    if (status.info().position == 0 && type.location >= 0) {
      status.mutable_info().position = type.location + 1;
    }
    return status;
  };
  if (type.percent_type) {
    return Error(ErrorCode::kFeatureNotSupported).Message("%TYPE is not supported here");
  }
  if (type.names.size() == 3 && IsOtherDatabase(*context.snapshot, type.names[0])) {
    return at(OtherDatabase(fmt::format("{}.{}.{}", type.names[0], type.names[1], type.names[2])));
  }
  // Of MySQL's dialect, which has no schema for them.
  const bool may_have_range =
      type.names.size() == 2 && FindDialect(&CatalogMarks::type_schema, type.names[0]) != nullptr;
  const IntegerRange* const range = may_have_range ? FindIntegerRange(type.names[1]) : nullptr;
  if (range != nullptr && type.array_bounds.empty()) return range->type;
  if (may_have_range && type.array_bounds.empty()) {
    HELIOS_TRY(const std::vector<int64_t> lengths, Modifiers(type));
    const auto sized = FindSizedType(type.names[1], lengths.empty() ? -1 : lengths[0],
                                     lengths.size() > 1 ? lengths[1] : 0);
    if (sized.has_value()) return *sized;
  }
  auto base = FindBaseType(type, context);
  if (!base.ok()) return at(std::move(base).status());
  SqlType result{*base, -1};
  if (!type.modifiers.empty()) {
    auto values = Modifiers(type);
    if (!values.ok()) return at(std::move(values).status());
    auto typmod = MakeTypmod(result.oid, *values);
    if (!typmod.ok()) return at(std::move(typmod).status());
    result.typmod = *typmod;
  }
  if (type.array_bounds.empty()) return result;
  Oid array = kInvalidOid;
  if (const TypeInfo* info = FindType(result.oid)) {
    array = info->array;
  } else if (const auto* user = context.lookup->FindUserType(result.oid)) {
    array = user->array;
  }
  if (array == kInvalidOid) return at(UnknownType(type.names.back() + "[]"));
  result.oid = array;
  return result;
}

Status RequireNames(const std::vector<plan::PrivilegeNeed>& needs, const PlannerContext& context) {
  const auto* const rights = dynamic_cast<const NameRights*>(context.lookup);
  if (rights == nullptr) return Status::Ok();
  for (const plan::PrivilegeNeed& need : needs) {
    if (need.privilege != catalog::Privilege::kUsage) continue;
    HELIOS_TRY(rights->RequireUsage(need.object));
  }
  return Status::Ok();
}

Status RefuseClosed(Status status, const PlannerContext& context) {
  const auto* const rights = dynamic_cast<const NameRights*>(context.lookup);
  const catalog::Schema* schema =
      status.info().schema.empty() ? nullptr : context.lookup->SchemaNamed(status.info().schema);
  if (rights == nullptr || schema == nullptr) return status;
  Status refused = rights->RequireUsage(schema->oid);
  if (refused.ok()) return status;
  refused.mutable_info().position = status.info().position;
  return refused;
}

Result<SqlType> ResolveTypeName(const ast::TypeName& type, const PlannerContext& context) {
  if (type.names.size() > 1) {
    const catalog::Schema* schema = context.lookup->SchemaNamed(type.names[type.names.size() - 2]);
    const auto* const rights = dynamic_cast<const NameRights*>(context.lookup);
    if (schema != nullptr && rights != nullptr) HELIOS_TRY(rights->RequireUsage(schema->oid));
  }
  return ResolveGrantedTypeName(type, context);
}

}  // namespace helios::sql
