#include "query/ddl/tables/rewrite_reason.h"

#include "common/catalog/cast.h"
#include "common/expr/function_registry.h"
#include "query/sql/ast/util.h"
#include "query/sql/name_rights.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

// The type below every domain.
SqlType WithoutDomains(const catalog::Snapshot& snapshot, SqlType type) {
  const catalog::UserType* user = snapshot.FindUserType(type.oid);
  while (user != nullptr && user->oid == type.oid && user->base.oid != kInvalidOid) {
    type = user->base;
    user = snapshot.FindUserType(type.oid);
  }
  return type;
}

// Whether each value of a type with the one modifier is one with the other.
bool IsWider(Oid type, int32_t from, int32_t to) {
  if (to == -1 || to == from) return true;
  switch (type) {
    case type_oid::kVarchar:
    case type_oid::kVarbit:
      return from != -1 && to >= from;
    case type_oid::kNumeric: {
      // The precision lies above 16 bits with the scale; both have 4 added.
      constexpr int32_t kHeader = 4;
      return from != -1 && ((to - kHeader) & 0xffff) == ((from - kHeader) & 0xffff) && to >= from;
    }
    case type_oid::kTime:
    case type_oid::kTimetz:
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz: {
      constexpr int32_t kDigitsMax = 6;
      return to >= (from == -1 ? kDigitsMax : from);
    }
    default:
      return false;
  }
}

// Whether values of the one type lie in rows as those of the other.
bool IsBinary(SessionCatalog& catalog, Oid from, Oid to) {
  if (from == to) return true;
  const bool are_timestamps = (from == type_oid::kTimestamp && to == type_oid::kTimestamptz) ||
                              (from == type_oid::kTimestamptz && to == type_oid::kTimestamp);
  if (are_timestamps) {
    const std::string zone = catalog.state().settings().Raw("timezone");
    return zone == "UTC" || zone == "Etc/UTC" || zone == "GMT";
  }
  const expr::Cast* const cast = expr::FindCast(from, to);
  if (cast != nullptr) return cast->method == expr::CastMethod::kBinary;
  const catalog::Cast* const made = catalog::FindCast(*catalog.Current(), from, to);
  return made != nullptr && made->method == 'b';
}

// Whether USING gives the column itself, perhaps as the new type.
bool IsColumn(SessionCatalog& catalog, const ast::Expr& expr, const catalog::Column& column,
              SqlType type) {
  if (const auto* cast = ast::TryAs<ast::Cast>(&expr)) {
    const sql::PlannerContext context = catalog.MakePlannerContext();
    const Result<SqlType> target = sql::ResolveGrantedTypeName(cast->type, context);
    return target.ok() && *target == type && IsColumn(catalog, *cast->operand, column, type);
  }
  const auto* const name = ast::TryAs<ast::ColumnRef>(&expr);
  return name != nullptr && !name->star && name->names.back() == column.name;
}

}  // namespace

bool HasConditions(const catalog::Snapshot& snapshot, Oid type) {
  const catalog::UserType* user = snapshot.FindUserType(type);
  for (; user != nullptr && user->oid == type; user = snapshot.FindUserType(type)) {
    if (user->type_kind != catalog::UserType::TypeKind::kDomain) return false;
    if (user->not_null || !user->checks.empty()) return true;
    type = user->base.oid;
  }
  return false;
}

bool ChangesValues(SessionCatalog& catalog, const catalog::Column& column, SqlType type,
                   const ast::AlterCommand& command) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (command.expr != nullptr && !IsColumn(catalog, *command.expr, column, type)) return true;
  if (HasConditions(*snapshot, type.oid)) return true;
  const SqlType from = WithoutDomains(*snapshot, column.type);
  const SqlType to = WithoutDomains(*snapshot, type);
  if (!IsBinary(catalog, from.oid, to.oid)) return true;
  return from.oid == to.oid ? !IsWider(to.oid, from.typmod, to.typmod) : to.typmod != -1;
}

}  // namespace helios::compute
