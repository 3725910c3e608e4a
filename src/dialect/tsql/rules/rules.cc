// What T-SQL's statements mean where PostgreSQL's mean something else.
#include <algorithm>
#include <charconv>

#include "common/catalog/collation.h"
#include "common/catalog/objects.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/tsql/functions/formulas.h"
#include "dialect/tsql/parser/readers.h"
#include "dialect/tsql/rules/names.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/ast/dml.h"
#include "query/sql/ast/util.h"
#include "query/sql/long_names.h"
#include "query/sql/planner.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::dialect::tsql {

namespace {

namespace t = type_oid;
using binder::TypeRules;
using expr::ExprPtr;

const catalog::Table* FindWrittenTable(const ast::RelationName& name,
                                       const catalog::CatalogTypeLookup& lookup) {
  const catalog::Object* const found = FindWrittenObject(name, lookup);
  return found == nullptr ? nullptr : lookup.snapshot().FindTable(found->oid);
}

// What INSERT fills if it names no columns: all but those that are numbered or computed.
std::vector<ast::AssignmentTarget> GivenColumns(const ast::RelationName& name,
                                                const catalog::CatalogTypeLookup& lookup) {
  std::vector<ast::AssignmentTarget> columns;
  const catalog::Table* const table = FindWrittenTable(name, lookup);
  if (table == nullptr) return columns;
  for (const catalog::Column& column : table->columns) {
    if (column.dropped || column.generated || column.identity != catalog::Identity::kNone) continue;
    columns.emplace_back().name = column.name;
  }
  return columns;
}

// Calls `visit` for each INSERT of the statement that names no columns.
template <typename Statement, typename Visit>
void ForEachOpenInsert(Statement& statement, const Visit& visit) {
  if (auto* const merge = ast::TryAs<ast::MergeStatement>(&statement)) {
    for (auto& when : merge->whens) {
      if (when.columns.empty() && !when.values.empty()) visit(merge->relation, when.columns);
    }
  }
  auto* const insert = ast::TryAs<ast::InsertStatement>(&statement);
  if (insert == nullptr) return;
  if (insert->columns.empty() && insert->source != nullptr) {
    visit(insert->relation, insert->columns);
  }
  if (insert->with == nullptr) return;
  // OUTPUT INTO has the client's statement here.
  for (auto& table : insert->with->tables) {
    ForEachOpenInsert(static_cast<Statement&>(*table.query), visit);
  }
}

// Joins the table with the chosen rows by its primary key, which is looked up. By ctid, all of the
// table would be read. False: the statement is another one, or there is no such key.
template <typename Change>
bool JoinByKey(Change* change, std::vector<ast::FromPtr>& from,
               const catalog::CatalogTypeLookup& lookup) {
  const catalog::Table* const table = FindWrittenTable(change->relation, lookup);
  auto* const rows = from.size() == 1 ? ast::TryAs<ast::FromSubquery>(from[0].get()) : nullptr;
  if (table == nullptr || table->primary_key.empty() || rows == nullptr) return false;
  std::vector<ast::TargetItem>& items = ast::As<ast::SelectStatement>(*rows->query).targets;
  const auto* const place =
      items.empty() ? nullptr : ast::TryAs<ast::ColumnRef>(items[0].expr.get());
  if (place == nullptr || place->names.size() != 2 || place->names[1] != "ctid") return false;
  const std::string source = place->names[0];
  items.erase(items.begin());
  change->where = nullptr;
  for (const int16_t number : table->primary_key) {
    const std::string& column = table->FindColumn(number)->name;
    const std::string carried = fmt::format("(key {})", number);
    items.push_back({MakeColumn({source, column}, -1), carried});
    ast::ExprPtr is_same = MakeOperator({"="}, MakeColumn({kTargetAlias, column}, -1),
                                        MakeColumn({rows->alias->name, carried}, -1), -1);
    change->where =
        change->where == nullptr
            ? std::move(is_same)
            : MakeBoolean(ast::BooleanOp::kAnd, std::move(change->where), std::move(is_same), -1);
  }
  return true;
}

template <typename Change>
bool IsJoinedChange(const ast::Statement& statement) {
  const auto* const change = ast::TryAs<Change>(&statement);
  return change != nullptr && change->alias != nullptr && change->alias->name == kTargetAlias;
}

// Null: the statement stays.
ast::StatementPtr JoinedByKey(const ast::Statement& statement,
                              const catalog::CatalogTypeLookup& lookup) {
  if (!IsJoinedChange<ast::UpdateStatement>(statement) &&
      !IsJoinedChange<ast::DeleteStatement>(statement)) {
    return nullptr;
  }
  ast::StatementPtr copy = ast::Clone(statement);
  auto* const update = ast::TryAs<ast::UpdateStatement>(copy.get());
  auto* const removal = ast::TryAs<ast::DeleteStatement>(copy.get());
  const bool is_joined = update != nullptr ? JoinByKey(update, update->from, lookup)
                                           : JoinByKey(removal, removal->using_items, lookup);
  return is_joined ? std::move(copy) : nullptr;
}

class TSqlRules final : public binder::FormulaRules, public binder::ExprRules {
 public:
  TSqlRules() : FormulaRules(WithVariants()) {}

  std::string_view schema() const override { return kFormulaSchema; }

  // --- values

  Oid LiteralType(const ast::Constant& literal) const override {
    if (literal.constant_kind == ast::ConstantKind::kString) return t::kText;
    const bool has_exponent = literal.constant_kind == ast::ConstantKind::kFloat &&
                              literal.text.find_first_of("eE") != std::string::npos;
    return has_exponent ? Oid{t::kFloat8} : Rules::LiteralType(literal);
  }
  Oid text_collation() const override {
    static const Oid collation =
        std::ranges::find(catalog::PredefinedCollations(), kCollation, &catalog::Collation::name)
            ->oid;
    return collation;
  }

  const expr::Cast* FindCast(Oid source, Oid target) const override {
    const expr::Cast* const own = FindImplicitCast(source, target);
    return own != nullptr ? own : Rules::FindCast(source, target);
  }

  Status AdaptOperands(TypeRules& types, std::string_view name, ExprPtr* left,
                       ExprPtr* right) const override {
    constexpr std::string_view kComparisons[] = {"=", "<>", "<", "<=", ">", ">="};
    const bool compares = std::ranges::find(kComparisons, name) != std::end(kComparisons);
    return compares && left != nullptr ? MakeAlike(types, left, right) : Status::Ok();
  }

  // Texts yield to bits, and bits to all else.
  Result<Oid> CommonType(const TypeRules& types, std::span<const SqlType> all,
                         std::span<const int> locations,
                         std::string_view construct) const override {
    std::vector<SqlType> firm;
    bool has_bit = false;
    for (const SqlType& type : all) {
      const Kind kind = warehouse::KindOf(types, type.oid);
      has_bit |= kind == Kind::kBool;
      if (kind > Kind::kBool) firm.push_back(type);
    }
    if (!firm.empty()) return Rules::CommonType(types, firm, {}, construct);
    if (has_bit) return t::kBool;
    return Rules::CommonType(types, all, locations, construct);
  }

  Result<ExprPtr> Assign(TypeRules& types, ExprPtr value, SqlType type, std::string_view column,
                         int location) const override {
    const Kind given = KindOf(types, *value);
    if (given != Kind::kUnknown && given != warehouse::KindOf(types, type.oid)) {
      // Lengths and domains are the assignment's to check.
      HELIOS_TRY(value, Convert(types, std::move(value), {types.BaseType(type.oid)}));
    }
    return Rules::Assign(types, std::move(value), type, column, location);
  }
  // No client could read a value outside the range of the type.
  Result<ExprPtr> FitDeclared(binder::FormulaBinder& binder, ExprPtr value,
                              std::string_view declared) const override {
    Operands arguments;
    const int length =
        declared.contains("binary(") ? DataTypeOf({t::kBytea}, declared).length : DataType::kMax;
    if (length != DataType::kMax) {
      HELIOS_TRY(arguments.emplace_back(),
                 Assign(binder.types(), std::move(value), {t::kBytea}, "", -1));
      arguments.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(length)));
      return MakeFormulaCall(binder, declared.ends_with(kPaddedMark) ? "_binary" : "_varbinary",
                             std::move(arguments));
    }
    if (declared != "datetime" && declared != "smalldatetime") return value;
    HELIOS_TRY(arguments.emplace_back(),
               Assign(binder.types(), std::move(value), {t::kTimestamp}, "", -1));
    return MakeFormulaCall(binder, declared == "datetime" ? "_datetime" : "_smalldatetime",
                           std::move(arguments));
  }
  SqlType TypeOfResult(SqlType stored, std::string_view declared) const override {
    DataType type = DataTypeOf(stored, declared);
    if (type.kind >= TypeKind::kChar || !declared.starts_with(NameOf(type.kind))) return stored;
    if (declared.ends_with(')')) {
      const char* const end = declared.data() + declared.size();
      std::from_chars(declared.data() + (declared.find('(') + 1), end, type.precision);
      std::from_chars(declared.data() + (declared.find_last_of("(,") + 1), end, type.scale);
    }
    return type.scale >= 0 && StoredType(type).oid == stored.oid ? StoredType(type) : stored;
  }
  std::string_view CommonDeclared(const Branch& a, const Branch& b) const override {
    const auto both = [&](const auto& is) { return is(a) && is(b); };
    if (a.declared == b.declared) return a.declared;
    if (both([](const Branch& one) { return one.declared.ends_with("money"); })) return "money";
    const auto is_datetime = [](const Branch& one) {
      return one.declared.empty() ? one.type == SqlType{t::kTimestamp, 3}
                                  : one.declared.ends_with("datetime");
    };
    return both(is_datetime) ? "datetime" : "";
  }
  binder::IdentityRule identity_rule() const override {
    return binder::IdentityRule::kMovesFromZero;
  }
  SqlType WidenForRecursion(SqlType type) const override {
    return type.oid == t::kVarchar ? SqlType{t::kText} : type;
  }

  // --- calls

  bool AssignsArguments() const override { return true; }
  Result<ExprPtr> MakeCall(binder::FormulaBinder& binder, std::string_view name, Operands arguments,
                           int) const override {
    return MakeFormulaCall(binder, name, std::move(arguments));
  }

  // Of ExprRules only the collation is needed. Calls and operators are formulas.
  bool MakesCall(std::string_view) const override { return false; }
  Result<ExprPtr> MakeCall(TypeRules&, std::string_view, Operands, int) const override {
    return ExprPtr();
  }
  Result<ExprPtr> MakeOperator(TypeRules&, std::string_view, ExprPtr*, ExprPtr*,
                               int) const override {
    return ExprPtr();
  }
  ExprPtr FinishChoice(ExprPtr choice) const override { return choice; }
  SqlType TypeOverRows(std::string_view name, std::span<const ExprPtr> arguments,
                       Oid result) const override {
    const bool picks =
        name == "min" || name == "max" || name == "first_value" || name == "last_value";
    return picks && arguments.size() == 1 && arguments[0]->type.oid == result ? arguments[0]->type
                                                                              : SqlType{result};
  }

  // --- statements

  Result<ast::StatementPtr> Rewrite(const ast::Statement& statement,
                                    const PlannerContext& context) const override {
    if (ast::StatementPtr joined = JoinedByKey(statement, *context.lookup)) return joined;
    bool is_open = false;
    ForEachOpenInsert(statement, [&is_open](const auto&, const auto&) { is_open = true; });
    if (!is_open) return ast::StatementPtr();
    ast::StatementPtr named = ast::Clone(statement);
    ForEachOpenInsert(*named, [&context](const ast::RelationName& table, auto& columns) {
      columns = GivenColumns(table, *context.lookup);
    });
    return named;
  }

 private:
  bool IsVariant(binder::NameKind, std::string_view written,
                 std::string_view stored) const override {
    return IsSameName(written, stored);
  }
};

class TSqlDialect final : public Dialect {
 public:
  Result<std::unique_ptr<StatementSource>> Open(
      std::string_view text, Modes, const StatementSource::Visit& visit) const override {
    return PostgreSql().Open(text, kLongNames, visit);
  }
  std::optional<NormalizedStatement> Normalize(std::string_view, Modes) const override {
    return std::nullopt;
  }
  std::vector<std::string> FindCutNames(std::string_view, Modes) const override { return {}; }
  Quoting QuotingOf(Modes) const override { return kLexis; }
  const binder::Rules& rules(Modes) const override { return RulesOf(); }
};

}  // namespace

const binder::Rules& RulesOf() {
  static const TSqlRules rules;
  return rules;
}

}  // namespace helios::sql::dialect::tsql

const helios::sql::Dialect& helios::sql::TSql() {
  static const dialect::tsql::TSqlDialect dialect;
  return dialect;
}
