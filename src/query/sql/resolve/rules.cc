#include "query/sql/resolve/rules.h"

#include <charconv>

#include "query/sql/resolve/resolver.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

// Of a number that the grammar found too long for an integer, or with a point.
Oid TypeOfNumber(std::string_view text) {
  int64_t whole = 0;
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, whole);
  if (parsed.ec != std::errc() || parsed.ptr != end) return t::kNumeric;
  // -2147483648 comes as one literal, which integer can hold.
  return whole == static_cast<int32_t>(whole) ? t::kInt4 : t::kInt8;
}
}  // namespace

Oid Rules::LiteralType(const ast::Constant& literal) const {
  switch (literal.constant_kind) {
    case ast::ConstantKind::kNull:
    case ast::ConstantKind::kString:
      return t::kUnknown;
    case ast::ConstantKind::kBoolean:
      return t::kBool;
    case ast::ConstantKind::kInteger:
      return t::kInt4;
    case ast::ConstantKind::kFloat:
      return TypeOfNumber(literal.text);
    case ast::ConstantKind::kBitString:
      return t::kBit;
  }
  HELIOS_CHECK(false);
  __builtin_unreachable();
}

const expr::Cast* Rules::FindCast(Oid source, Oid target) const {
  return expr::FindCast(source, target);
}

Result<const expr::Operator*> Rules::FindOperator(const Resolver& resolver,
                                                  const OperatorQuery& query) const {
  return resolver.ChooseOperator(query);
}

Result<Oid> Rules::CommonType(const TypeRules& types, std::span<const SqlType> all,
                              std::span<const int> locations, std::string_view construct) const {
  Oid chosen = all.empty() ? t::kUnknown : all[0].oid;
  bool all_same = chosen != t::kUnknown;
  for (const SqlType& type : all) all_same = all_same && type.oid == chosen;
  if (all_same) return chosen;
  chosen = types.BaseType(chosen);
  for (size_t i = 1; i < all.size(); ++i) {
    const Oid next = types.BaseType(all[i].oid);
    if (next == t::kUnknown || next == chosen) continue;
    if (chosen == t::kUnknown) {
      chosen = next;
    } else if (types.Category(next) != types.Category(chosen)) {
      if (construct.empty()) return kInvalidOid;
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("{} types {} and {} cannot be matched", construct, types.Name(chosen),
                   types.Name(next))
          .Position(PositionOf(i < locations.size() ? locations[i] : -1));
    } else if (!types.IsPreferred(chosen) &&
               types.CanCoerce(chosen, next, CastContext::kImplicit) &&
               !types.CanCoerce(next, chosen, CastContext::kImplicit)) {
      chosen = next;
    }
  }
  return chosen == t::kUnknown ? Oid{t::kText} : chosen;
}

Result<ExprPtr> Rules::Condition(TypeRules& types, ExprPtr value,
                                 std::string_view construct) const {
  const Oid source = value->type.oid;
  const int location = value->location;
  HELIOS_TRY(ExprPtr result,
             types.TryCoerce(std::move(value), {t::kBool, -1}, CastContext::kAssignment, location));
  if (result == nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("argument of {} must be type boolean, not type {}", construct, types.Name(source))
        .Position(PositionOf(location));
  }
  return result;
}

Result<ExprPtr> Rules::Assign(TypeRules& types, ExprPtr value, SqlType type,
                              std::string_view column, int location) const {
  const SqlType source = value->type;
  const int at = location >= 0 ? location : value->location;
  HELIOS_TRY(ExprPtr result, types.TryCoerce(std::move(value), type, CastContext::kAssignment, at));
  if (result == nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("column \"{}\" is of type {} but expression is of type {}", column,
                 types.Name(type.oid), types.Name(source.oid))
        .Hint("You will need to rewrite or cast the expression.")
        .Position(PositionOf(at));
  }
  return result;
}

Result<ExprPtr> Rules::MissingValue(TypeRules&, const catalog::Column&) const { return ExprPtr(); }

Result<ExprPtr> Rules::ReplaceNull(TypeRules&, ExprPtr value, const catalog::Column&) const {
  return value;
}

Result<ExprPtr> Rules::FinishCall(TypeRules&, const PlannerContext&, ExprPtr call) const {
  return call;
}

Result<ast::StatementPtr> Rules::Rewrite(const ast::Statement&, const PlannerContext&) const {
  return ast::StatementPtr();
}

const Rules& PostgreSqlRules() {
  static const Rules rules;
  return rules;
}

expr::ExprPtr Rules::ConditionOfWrite(TypeRules&, expr::ExprPtr condition) const {
  return condition;
}

expr::ExprPtr Rules::RecursionLimit(TypeRules&) const { return nullptr; }

}  // namespace helios::sql::binder
