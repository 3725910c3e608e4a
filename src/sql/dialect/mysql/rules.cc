// What MySQL's statements mean where PostgreSQL's mean something else.
//
// Conditions and comparisons have PostgreSQL's boolean type, which becomes 0 and 1 where a number
// or a text is wanted. Texts become numbers and dates in the same way. Where a constant meets a
// column, the constant changes its type, and not the column: so the indexes of the column stay of
// use.
#include "sql/dialect/mysql/rules.h"

#include "base/ascii.h"
#include "sql/dialect/mysql/casts.h"
#include "sql/dialect/mysql/modes.h"
#include "sql/resolve/resolver.h"
#include "sql/resolve/type_rules.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;
using binder::NameKind;
using binder::OperatorQuery;
using binder::Resolver;
using binder::TypeRules;
using expr::ExprPtr;

bool IsComparison(std::string_view op) {
  return op == "=" || op == "<>" || op == "<" || op == "<=" || op == ">" || op == ">=";
}
bool IsArithmetic(std::string_view op) {
  constexpr std::string_view kNames[] = {"+", "-", "*", "mysql./", "mysql.%"};
  return std::ranges::find(kNames, op) != std::end(kNames);
}
bool IsOfBits(std::string_view op) {
  constexpr std::string_view kNames[] = {"|", "&", "#", "<<", ">>", "mysql.~"};
  return std::ranges::find(kNames, op) != std::end(kNames);
}

class MySqlRules final : public binder::Rules {
 public:
  MySqlRules(bool is_strict, bool groups_are_loose, bool zero_is_number)
      : Rules(WithVariants()),
        is_strict_(is_strict),
        groups_are_loose_(groups_are_loose),
        zero_is_number_(zero_is_number) {}

  Oid LiteralType(const ast::Constant& literal) const override {
    if (literal.constant_kind == ast::ConstantKind::kString) return t::kText;
    const bool has_exponent = literal.constant_kind == ast::ConstantKind::kFloat &&
                              literal.text.find_first_of("eE") != std::string::npos;
    return has_exponent ? Oid{t::kFloat8} : Rules::LiteralType(literal);
  }

  const expr::Cast* FindCast(Oid source, Oid target) const override {
    const expr::Cast* const own = FindOwnCast(source, target);
    return own != nullptr ? own : Rules::FindCast(source, target);
  }

  Status AdaptOperands(TypeRules& types, std::string_view name, ExprPtr* left,
                       ExprPtr* right) const override {
    if (left == nullptr || !IsComparison(name)) return Status::Ok();
    HELIOS_TRY(AdaptConstant(types, **left, right));
    return AdaptConstant(types, **right, left);
  }

  Result<const expr::Operator*> FindOperator(const Resolver& resolver,
                                             const OperatorQuery& query) const override {
    OperatorQuery adapted = query;
    if (IsArithmetic(query.name)) {
      adapted.left = query.left == kInvalidOid ? kInvalidOid : NumberTypeOf(query.left);
      adapted.right = NumberTypeOf(query.right);
      // A quotient of whole numbers has digits behind the point.
      if (query.name == "mysql./" && adapted.left == t::kInt8) adapted.left = t::kNumeric;
      if (query.name == "mysql./" && adapted.right == t::kInt8) adapted.right = t::kNumeric;
    } else if (IsOfBits(query.name)) {
      const bool shifts = query.name == "<<" || query.name == ">>";
      adapted.left = query.left == kInvalidOid ? kInvalidOid : Oid{t::kInt8};
      adapted.right = shifts ? t::kInt4 : t::kInt8;
    } else if (IsComparison(query.name)) {
      const Oid common = ComparedAs(query.left, query.right);
      if (common != kInvalidOid) adapted.left = adapted.right = common;
    }
    return Rules::FindOperator(resolver, adapted);
  }

  Result<Oid> CommonType(const TypeRules& types, std::span<const SqlType> all,
                         std::span<const int> locations,
                         std::string_view construct) const override {
    std::vector<SqlType> adapted(all.begin(), all.end());
    bool has_text = false, has_number = false, has_other = false;
    for (const SqlType& type : all) {
      const TypeCategory category = types.Category(types.BaseType(type.oid));
      has_text |= category == TypeCategory::kString;
      has_number |= category == TypeCategory::kNumeric;
      has_other |= type.oid != t::kUnknown && category != TypeCategory::kString &&
                   category != TypeCategory::kNumeric && category != TypeCategory::kBoolean;
    }
    // IN compares each item by itself then.
    if (construct.empty()) return Rules::CommonType(types, all, locations, construct);
    if (has_text || (has_number && has_other)) return Oid{t::kText};
    if (has_number) {
      for (SqlType& type : adapted) {
        if (types.BaseType(type.oid) == t::kBool) type = {t::kInt4, -1};
      }
    }
    return Rules::CommonType(types, adapted, locations, construct);
  }

  Result<ExprPtr> Condition(TypeRules& types, ExprPtr value,
                            std::string_view construct) const override {
    const Oid source = types.BaseType(value->type.oid);
    const Oid number = NumberTypeOf(source);
    if (source == t::kBool || source == t::kUnknown || !IsNumber(number)) {
      return Rules::Condition(types, std::move(value), construct);
    }
    const int location = value->location;
    const Resolver resolver(&types);
    HELIOS_TRY(const expr::Operator* differs,
               Rules::FindOperator(resolver, {.name = "<>", .left = number, .right = number}));
    auto test = std::make_unique<expr::FunctionExpr>(differs->function, SqlType{t::kBool, -1});
    test->operator_name = "<>";
    test->location = location;
    ExprPtr zero = std::make_unique<expr::ConstantExpr>(Value::Int4(0));
    HELIOS_TRY(value, types.CoerceArgument(std::move(value), number));
    HELIOS_TRY(zero, types.CoerceArgument(std::move(zero), number));
    test->children.push_back(std::move(value));
    test->children.push_back(std::move(zero));
    return ExprPtr(std::move(test));
  }

  Result<ExprPtr> Assign(TypeRules& types, ExprPtr value, SqlType type, std::string_view column,
                         int location) const override {
    HELIOS_TRY(value, Store(types, std::move(value), type, is_strict_));
    return Rules::Assign(types, std::move(value), type, column, location);
  }

  binder::IdentityRule identity_rule() const override {
    return zero_is_number_ ? binder::IdentityRule::kMovesFromZero : binder::IdentityRule::kMoves;
  }
  bool TakesFirstFunction() const override { return true; }
  bool AllowsUngroupedColumns() const override { return groups_are_loose_; }
  bool HavingSeesAliases() const override { return true; }

 private:
  // Names of databases and tables are exact, as on a Linux server (lower_case_table_names is 0).
  bool IsVariant(NameKind kind, std::string_view written, std::string_view stored) const override {
    const bool has_variants = kind == NameKind::kColumn || kind == NameKind::kRoutine ||
                              (kind == NameKind::kSchema && stored == "information_schema");
    return has_variants && EqualsIgnoringCase(written, stored);
  }

  const bool is_strict_;
  const bool groups_are_loose_;
  const bool zero_is_number_;
};

}  // namespace

const binder::Rules& RulesOf(Modes modes) {
  static const MySqlRules rules[] = {
      {false, false, false}, {true, false, false}, {false, true, false}, {true, true, false},
      {false, false, true},  {true, false, true},  {false, true, true},  {true, true, true}};
  return rules[(IsStrict(modes) ? 1 : 0) + (Has(modes, Mode::kOnlyFullGroupBy) ? 0 : 2) +
               (Has(modes, Mode::kNoAutoValueOnZero) ? 4 : 0)];
}

}  // namespace helios::sql::mysql
