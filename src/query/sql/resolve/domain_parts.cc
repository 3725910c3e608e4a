// TypeRules: the conditions of domains that lie inside values.
#include "common/base/stack.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::CastExpr;

// Whether there is no row at all: a row of NULLs IS NULL, too.
ExprPtr IsNoValue(ExprPtr value) {
  auto bytes = std::make_unique<CastExpr>(SqlType{t::kBytea, -1}, CastExpr::Method::kBinary, false);
  bytes->children.push_back(std::move(value));
  auto test = std::make_unique<expr::IsNullExpr>(/*negated_in=*/false);
  test->children.push_back(std::move(bytes));
  return test;
}

// True whatever the part is: it is there to be computed, unless the whole is NULL.
std::shared_ptr<const expr::Expr> ComputeUnless(ExprPtr no_value, ExprPtr part) {
  auto is_null = std::make_unique<expr::IsNullExpr>(/*negated_in=*/false);
  is_null->children.push_back(std::move(part));
  auto computed = std::make_unique<expr::IsNullExpr>(/*negated_in=*/true);
  computed->children.push_back(std::move(is_null));
  auto either = std::make_unique<expr::CaseExpr>(SqlType{t::kBool, -1});
  either->children.push_back(std::move(no_value));
  either->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Bool(true)));
  either->children.push_back(std::move(computed));
  return either;
}
}  // namespace

Result<ExprPtr> TypeRules::AskElements(ExprPtr array, Oid element_type) {
  ExprPtr element = Typed(std::make_unique<expr::ColumnExpr>(0, SqlType{element_type, -1}));
  const expr::Expr* const plain = element.get();
  HELIOS_TRY(element, AskDomains(std::move(element)));
  if (element.get() == plain) return array;
  auto cast = std::make_unique<CastExpr>(array->type, CastExpr::Method::kArray, false);
  cast->location = array->location;
  cast->element = std::move(element);
  cast->children.push_back(std::move(array));
  return Typed(std::move(cast));
}

Result<ExprPtr> TypeRules::AskFields(ExprPtr row, const std::vector<SqlType>& field_types) {
  const auto whole = [&] { return Typed(std::make_unique<expr::ColumnExpr>(0, row->type)); };
  std::vector<CastExpr::DomainCondition> conditions;
  for (uint32_t i = 0; i < field_types.size(); ++i) {
    if (field_types[i].oid < kFirstUserOid) continue;
    auto select = std::make_unique<expr::FieldSelectExpr>(field_types[i], i);
    select->children.push_back(whole());
    ExprPtr field = Typed(std::move(select));
    const expr::Expr* const plain = field.get();
    HELIOS_TRY(field, AskDomains(std::move(field)));
    if (field.get() == plain) continue;
    conditions.push_back({"", ComputeUnless(IsNoValue(whole()), std::move(field))});
  }
  if (conditions.empty()) return row;
  auto cast = std::make_unique<CastExpr>(row->type, CastExpr::Method::kDomain, false);
  cast->location = row->location;
  cast->conditions = std::move(conditions);
  cast->children.push_back(std::move(row));
  return Typed(std::move(cast));
}

Result<ExprPtr> TypeRules::AskDomains(ExprPtr value) {
  const SqlType type = value->type;
  const TypeLookup::UserType* user = type.oid < kFirstUserOid || bind_domain_ == nullptr
                                         ? nullptr
                                         : lookup_->FindUserType(type.oid);
  // Catalogs of earlier releases may have views whose rows hold rows of the view.
  if (user == nullptr || StackIsLow()) return value;
  using Kind = TypeLookup::UserKind;
  if (user->kind == Kind::kArray) return AskElements(std::move(value), user->element);
  if (user->kind == Kind::kComposite) return AskFields(std::move(value), user->field_types);
  if (user->kind != Kind::kDomain) return value;
  const SqlType base = BaseType(type);
  ExprPtr below = std::make_unique<CastExpr>(base, CastExpr::Method::kBinary, false);
  below->location = value->location;
  below->children.push_back(value->Clone());
  below = Typed(std::move(below));
  const expr::Expr* const plain = below.get();
  HELIOS_TRY(below, AskDomains(std::move(below)));
  const bool has_parts = below.get() != plain;
  HELIOS_TRY(below, CoerceToDomain(std::move(below), type, CastContext::kExplicit, -1));
  const bool asks = has_parts || As<CastExpr>(*below).method == CastExpr::Method::kDomain;
  return asks ? std::move(below) : std::move(value);
}

}  // namespace helios::sql::binder
