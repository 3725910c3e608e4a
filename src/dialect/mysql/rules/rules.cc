// What MySQL's statements mean where PostgreSQL's mean something else. Their expressions are in
// expression_rules.h.
#include "dialect/mysql/rules/rules.h"

#include <deque>

#include "common/base/ascii.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/parser/joined_writes.h"
#include "dialect/mysql/parser/text_search.h"
#include "dialect/mysql/rules/bound.h"
#include "dialect/mysql/rules/casts.h"
#include "dialect/mysql/rules/converter.h"
#include "dialect/mysql/rules/expression_rules.h"
#include "dialect/mysql/rules/store.h"
#include "dialect/mysql/system_views/show_queries.h"
#include "query/sql/ast/util.h"
#include "query/sql/planner.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;
using binder::NameKind;
using binder::TypeRules;
using expr::ExprPtr;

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

// In @sum := @sum + price, a variable that begins as an integer gets fractions.
Status ReadVariablesWithFractions(const Converter& converter, ExprPtr* slot) {
  expr::Expr& part = **slot;
  const bool widens = (part.type.oid == t::kNumeric || part.type.oid == t::kFloat8) &&
                      part.kind == expr::ExprKind::kCast &&
                      part.children[0]->type.oid == t::kInt8 &&
                      part.children[0]->kind == expr::ExprKind::kCast;
  const auto* const read =
      widens ? BoundAs<expr::FunctionExpr>(part.children[0]->children[0].get()) : nullptr;
  if (read != nullptr && read->function->name == "mysql.user_variable") {
    HELIOS_TRY(*slot, converter.To(read->Clone(), part.type.oid));
    return Status::Ok();
  }
  for (ExprPtr& child : part.children) HELIOS_TRY(ReadVariablesWithFractions(converter, &child));
  return Status::Ok();
}

class MySqlRules final : public ExpressionRules {
 public:
  explicit MySqlRules(Modes modes)
      : ExpressionRules(modes), fitting_{IsStrict(modes), !Has(modes, Mode::kNoZeroDate)} {}

  Result<ExprPtr> Condition(TypeRules& types, ExprPtr value,
                            std::string_view construct) const override {
    if (IsMatch(*value)) return std::move(value->children[0]);
    return ExpressionRules::Condition(types, std::move(value), construct);
  }

  Result<ExprPtr> Assign(TypeRules& types, ExprPtr value, SqlType type, std::string_view column,
                         int location) const override {
    value = ForColumn(types, std::move(value), type.oid);
    HELIOS_TRY(value, Store(types, std::move(value), type, column, fitting_));
    return Rules::Assign(types, std::move(value), type, column, location);
  }

  const Rules& Lenient() const override {
    return RulesOf({modes().bits & ~static_cast<uint64_t>(Mode::kStrictAllTables)});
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
    if (function != nullptr && function->function->sets_variable)
      HELIOS_TRY(ReadVariablesWithFractions(Converter(types, modes(), -1), &call->children[1]));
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
    return Has(modes(), Mode::kNoAutoValueOnZero) ? binder::IdentityRule::kMovesFromZero
                                                  : binder::IdentityRule::kMoves;
  }
  bool WritesInOrder() const override { return true; }
  bool AssignsArguments() const override { return true; }
  bool FollowsColumnOrder() const override { return true; }
  bool AllowsUngroupedColumns() const override { return !Has(modes(), Mode::kOnlyFullGroupBy); }
  bool InfersDependentColumns() const override { return true; }
  bool OrdersJoinColumnsByOuterTable() const override { return true; }
  bool LocksOuterJoins() const override { return true; }
  bool SortsDistinctByOthers() const override { return true; }
  bool HavingSeesAliases() const override { return true; }

 private:
  // Names of databases and tables are exact, as on a Linux server (lower_case_table_names is 0).
  bool IsVariant(NameKind kind, std::string_view written, std::string_view stored) const override {
    const bool has_variants = kind == NameKind::kColumn || kind == NameKind::kRoutine ||
                              (kind == NameKind::kSchema && stored == "information_schema");
    return has_variants && EqualsIgnoringCase(written, stored);
  }

  const Fitting fitting_;
};

}  // namespace

const binder::Rules& RulesOf(Modes modes) {
  // One object for each combination of the modes that the rules look at.
  static constexpr Mode kSeen[] = {Mode::kStrictAllTables,   Mode::kOnlyFullGroupBy,
                                   Mode::kNoAutoValueOnZero, Mode::kNoUnsignedSubtraction,
                                   Mode::kNoZeroDate,        Mode::kErrorForDivisionByZero};
  static const auto* const all = [] {
    auto* const rules = new std::deque<MySqlRules>();
    for (size_t index = 0; index < size_t{1} << std::size(kSeen); ++index) {
      Modes own;
      for (size_t i = 0; i < std::size(kSeen); ++i) {
        if ((index >> i & 1) != 0) own.bits |= static_cast<uint64_t>(kSeen[i]);
      }
      rules->emplace_back(own);
    }
    return rules;
  }();
  size_t index = IsStrict(modes) ? 1 : 0;
  for (size_t i = 1; i < std::size(kSeen); ++i) index |= Has(modes, kSeen[i]) ? size_t{1} << i : 0;
  return (*all)[index];
}

}  // namespace helios::sql::mysql
