// What MySQL's statements mean where PostgreSQL's mean something else.
//
// Conditions and comparisons have PostgreSQL's boolean type, which becomes 0 and 1 where a number
// or a text is wanted. Texts become numbers and dates in the same way. Where a constant meets a
// column, the constant changes its type, and not the column: so the indexes of the column stay of
// use.
#include "sql/dialect/mysql/rules.h"

#include "base/ascii.h"
#include "sql/ast/util.h"
#include "sql/dialect/mysql/bound.h"
#include "sql/dialect/mysql/casts.h"
#include "sql/dialect/mysql/errors.h"
#include "sql/dialect/mysql/joined_writes.h"
#include "sql/dialect/mysql/modes.h"
#include "sql/dialect/mysql/show_queries.h"
#include "sql/dialect/mysql/store.h"
#include "sql/dialect/mysql/text_search.h"
#include "sql/planner.h"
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

// ON DUPLICATE KEY UPDATE of one row tells the client the number of the row that is there. Null:
// the statement is another one, or the table has no numbers.
ast::StatementPtr TellDuplicate(const ast::InsertStatement& insert,
                                const catalog::CatalogTypeLookup& lookup) {
  if (insert.on_conflict == nullptr || !insert.on_conflict->any_key || insert.source == nullptr ||
      insert.source->values.size() != 1) {
    return nullptr;
  }
  const catalog::Table* const table = TableNamed(insert.relation, lookup);
  if (table == nullptr) return nullptr;
  const auto counted = std::ranges::find_if(table->columns, [](const catalog::Column& column) {
    return !column.dropped && column.identity != catalog::Identity::kNone;
  });
  if (counted == table->columns.end()) return nullptr;
  auto number = Make<ast::ColumnRef>(-1);
  number->names = {counted->name};
  ast::StatementPtr told = ast::Clone(insert);
  ast::As<ast::InsertStatement>(*told).on_conflict->where =
      dialect::MakeCall({kSchema, "note_duplicate"}, -1, ast::ExprPtr(std::move(number)));
  return told;
}

class MySqlRules final : public binder::Rules {
 public:
  explicit MySqlRules(Modes modes)
      : Rules(WithVariants()),
        modes_(modes),
        fitting_{IsStrict(modes), !Has(modes, Mode::kNoZeroDate)} {}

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
    if (IsMatch(*value)) return std::move(value->children[0]);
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
    HELIOS_TRY(value, Store(types, std::move(value), type, column, fitting_));
    return Rules::Assign(types, std::move(value), type, column, location);
  }

  const Rules& Lenient() const override {
    return RulesOf({modes_.bits & ~static_cast<uint64_t>(Mode::kStrictTransTables)});
  }

  Result<ExprPtr> MissingValue(TypeRules& types, const catalog::Column& column) const override {
    if (!fitting_.is_strict || types.IsEnum(column.type.oid)) {
      return MakeImplicitDefault(types, column);
    }
    return Signaled("HY000", 1364,
                    fmt::format("Field '{}' doesn't have a default value", column.name));
  }

  Result<ExprPtr> ReplaceNull(TypeRules& types, ExprPtr value,
                              const catalog::Column& column) const override {
    if (fitting_.is_strict) return value;
    const auto* const constant = BoundAs<expr::ConstantExpr>(value.get());
    if (constant != nullptr && !constant->value.is_null()) return value;
    Result<ExprPtr> other = MakeImplicitDefault(types, column);
    if (!other.ok()) return value;  // A vector has none.
    auto either = std::make_unique<expr::CoalesceExpr>(value->type);
    either->children.push_back(std::move(value));
    either->children.push_back(std::move(*other));
    return types.Typed(std::move(either));
  }

  // @name has the type of its value. The function gives its text, or its bytes.
  Result<ExprPtr> FinishCall(TypeRules& types, const PlannerContext& context,
                             ExprPtr call) const override {
    const auto* const function = BoundAs<expr::FunctionExpr>(call.get());
    if (function == nullptr || function->function->name != "mysql.user_variable" ||
        !context.user_variable_type) {
      return call;
    }
    const auto* const name = BoundAs<expr::ConstantExpr>(call->children[0].get());
    const Oid type = name == nullptr || name->value.is_null()
                         ? Oid{t::kText}
                         : context.user_variable_type(name->value.bytes());
    if (type == t::kText) return call;
    if (type == t::kBytea) {
      const Oid arguments[] = {t::kText};
      expr::As<expr::FunctionExpr>(*call).function =
          expr::FindFunction("mysql.user_bytes", arguments);
      call->type = {type};
      return call;
    }
    return types.Cast(std::move(call), {type}, -1);
  }

  Result<ast::StatementPtr> Rewrite(const ast::Statement& statement,
                                    const PlannerContext& context) const override {
    if (const auto* const insert = ast::TryAs<ast::InsertStatement>(&statement)) {
      return TellDuplicate(*insert, *context.lookup);
    }
    if (const auto* const select = ast::TryAs<ast::SelectStatement>(&statement)) {
      return ShowViewInstead(*select, *context.lookup);
    }
    const auto* const update = ast::TryAs<ast::UpdateStatement>(&statement);
    if (update == nullptr || update->assigned_tables.empty()) return ast::StatementPtr();
    return UpdateJoined(*update, *context.lookup);
  }

  binder::IdentityRule identity_rule() const override {
    return Has(modes_, Mode::kNoAutoValueOnZero) ? binder::IdentityRule::kMovesFromZero
                                                 : binder::IdentityRule::kMoves;
  }
  bool AssignsArguments() const override { return true; }
  bool FollowsColumnOrder() const override { return true; }
  bool TakesFirstFunction() const override { return true; }
  bool AllowsUngroupedColumns() const override { return !Has(modes_, Mode::kOnlyFullGroupBy); }
  bool HavingSeesAliases() const override { return true; }

 private:
  // Names of databases and tables are exact, as on a Linux server (lower_case_table_names is 0).
  bool IsVariant(NameKind kind, std::string_view written, std::string_view stored) const override {
    const bool has_variants = kind == NameKind::kColumn || kind == NameKind::kRoutine ||
                              (kind == NameKind::kSchema && stored == "information_schema");
    return has_variants && EqualsIgnoringCase(written, stored);
  }

  const Modes modes_;
  const Fitting fitting_;
};

// The modes that rules depend on. Each has a bit in the number of a variant.
constexpr Mode kOfRules[] = {Mode::kStrictTransTables, Mode::kOnlyFullGroupBy,
                             Mode::kNoAutoValueOnZero, Mode::kNoZeroDate};

}  // namespace

const binder::Rules& RulesOf(Modes modes) {
  static const auto variants = [] {
    std::array<std::unique_ptr<const MySqlRules>, 1 << std::size(kOfRules)> all;
    for (size_t number = 0; number < all.size(); ++number) {
      Modes own;
      for (size_t i = 0; i < std::size(kOfRules); ++i) {
        if ((number >> i & 1) != 0) own.bits |= static_cast<uint64_t>(kOfRules[i]);
      }
      all[number] = std::make_unique<MySqlRules>(own);
    }
    return all;
  }();
  size_t number = IsStrict(modes) ? 1 : 0;
  for (size_t i = 1; i < std::size(kOfRules); ++i) {
    if (Has(modes, kOfRules[i])) number |= size_t{1} << i;
  }
  return *variants[number];
}

}  // namespace helios::sql::mysql
