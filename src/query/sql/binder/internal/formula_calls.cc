#include "query/sql/binder/internal/formula_calls.h"

#include <charconv>

#include "common/types/type_lookup.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/declared_types.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql::binder {

namespace {

class ScopedFormulaBinder final : public FormulaBinder {
 public:
  ScopedFormulaBinder(BindContext& context, QueryScope& scope) : context_(context), scope_(scope) {}

  TypeRules& types() override { return context_.types(); }
  const PlannerContext& planner() override { return context_.planner(); }

  Result<ExprPtr> Bind(const ast::Expr& formula, std::span<const ExprPtr> arguments) override {
    HELIOS_TRY(ExprPtr bound, BindWithCopies(formula, arguments));
    return context_.Share(std::move(bound), arguments);
  }

  std::string DeclaredType(const expr::Expr& written) override {
    if (written.type.oid != type_oid::kJsonb &&
        ElementTypeOf(written.type.oid, nullptr) == kInvalidOid) {
      return std::string(DeclaredTypeOf(context_, written));
    }
    // The shape of a nested value. An aggregate gives one of its values, or an array of them.
    const expr::Expr* const aggregated = FindAggregated(RecordShapes::SourceOf(written));
    const expr::Expr& value = RecordShapes::SourceOf(aggregated != nullptr ? *aggregated : written);
    const std::string_view noted = context_.columns().records().DeclaredOf(value);
    const catalog::Column* const column = noted.empty() ? OriginOf(value).second : nullptr;
    return column == nullptr ? std::string(noted) : column->declared_type;
  }

  bool HasWrittenType(const expr::Expr& value) override {
    const auto [table, column] = OriginOf(RecordShapes::SourceOf(value));
    return column != nullptr && !column->generated &&
           table->table_kind != catalog::TableKind::kView;
  }

  SqlType AggregatedType(const expr::Expr& value) override {
    const expr::Expr* const aggregated = FindAggregated(value);
    return aggregated == nullptr ? SqlType() : aggregated->type;
  }

 private:
  // Both null: the value is no column of a table.
  std::pair<const catalog::Table*, const catalog::Column*> OriginOf(const expr::Expr& value) {
    if (value.kind != expr::ExprKind::kColumn) return {};
    BoundColumns& columns = context_.columns();
    const plan::ColumnRecord& record =
        columns[columns.records().OriginOf(expr::As<expr::ColumnExpr>(value).index)];
    const catalog::Table* const table = context_.snapshot().FindTable(record.table);
    if (table == nullptr) return {};
    const auto column =
        std::ranges::find(table->columns, record.column_number, &catalog::Column::number);
    if (column == table->columns.end()) return {};
    return {table, &*column};
  }

  Result<ExprPtr> BindWithCopies(const ast::Expr& formula, std::span<const ExprPtr> arguments) {
    const Temporarily given(context_.formula_arguments(), &std::as_const(arguments));
    const Temporarily granted(types().names_are_granted(), true);
    const Temporarily rules(types().stored_rules(), &PostgreSqlRules());
    return BindExpr(context_, formula, scope_);
  }

  // The first argument of the aggregate or window function that the value is. Null: it is none.
  const expr::Expr* FindAggregated(const expr::Expr& value) const {
    if (value.kind != expr::ExprKind::kColumn) return nullptr;
    const uint32_t id = expr::As<expr::ColumnExpr>(value).index;
    for (const PendingAggregate& one : scope_.aggregates) {
      if (one.id == id && !one.call.arguments.empty()) return one.call.arguments[0].get();
    }
    for (const PendingWindow& one : scope_.windows) {
      if (one.id == id && !one.call.arguments.empty()) return one.call.arguments[0].get();
    }
    return nullptr;
  }

  BindContext& context_;
  QueryScope& scope_;
};

Result<ExprPtr> MakeFormulaCall(BindContext& context, const FormulaRules& rules,
                                std::string_view name, std::vector<ExprPtr> arguments,
                                QueryScope& scope, int location) {
  // What the formula converts is not in the text, so no text is to show it.
  const Temporarily casts(context.types().shown_casts(), static_cast<ShownCasts*>(nullptr));
  ScopedFormulaBinder binder(context, scope);
  Result<ExprPtr> made = rules.MakeCall(binder, name, std::move(arguments), location);
  if (!made.ok()) return AtLocation(std::move(made).status(), location);
  if ((*made)->location < 0) (*made)->location = location;
  return made;
}

// The columns that `*` or `t.*` stands for. Only those that `is_wanted` takes count as read.
Result<std::vector<TargetEntry>> ColumnsInSight(BindContext& context, ast::NameList relation,
                                                QueryScope& scope, int location,
                                                const TargetListBinder::Choice& is_wanted) {
  ast::ColumnRef star;
  star.names = std::move(relation);
  star.star = true;
  star.location = location;
  std::vector<TargetEntry> columns;
  RecordedNames::Star record;
  HELIOS_TRY(TargetListBinder(context, scope).ExpandChosen(star, is_wanted, &columns, &record));
  return columns;
}

// $2, t.$2
Result<ExprPtr> BindPosition(BindContext& context, const ast::ColumnRef& ref, QueryScope& scope) {
  const std::string& name = ref.names.back();
  const char* const end = name.data() + name.size();
  size_t position = 0;
  if (!name.starts_with('$') || std::from_chars(name.data() + 1, end, position).ptr != end) {
    return ExprPtr();
  }
  size_t seen = 0;
  HELIOS_TRY(std::vector<TargetEntry> columns,
             ColumnsInSight(context, {ref.names.begin(), ref.names.end() - 1}, scope, ref.location,
                            [&](const std::string&) { return ++seen == position; }));
  return columns.empty() ? ExprPtr() : std::move(columns[0].expr);
}

ExprPtr NameAsConstant(std::string name) {
  return std::make_unique<expr::ConstantExpr>(Value::Text(std::move(name)));
}

}  // namespace

Result<ExprPtr> FitDeclared(BindContext& context, ExprPtr value, std::string_view declared,
                            QueryScope& scope) {
  const FormulaRules* const rules = declared.empty() ? nullptr : FormulaRulesOf(context.rules());
  if (rules == nullptr) return value;
  ScopedFormulaBinder binder(context, scope);
  return rules->FitDeclared(binder, std::move(value), declared);
}

const FormulaRules* FormulasOfCall(const ast::FunctionCall& call) {
  if (call.name.size() != 2 || !call.name[0].starts_with("pg_") || call.name[0] == "pg_catalog") {
    return nullptr;
  }
  for (const DialectParts& parts : RegisteredDialects()) {
    if (parts.stored_rules == nullptr) continue;
    const FormulaRules* const formulas = FormulaRulesOf(parts.stored_rules());
    if (formulas != nullptr && formulas->schema() == call.name[0]) return formulas;
  }
  return nullptr;
}

Result<ExprPtr> BindFormulaCall(BindContext& context, const FormulaRules& rules,
                                const ast::FunctionCall& call, QueryScope& scope) {
  if (call.distinct || call.variadic || !call.order_by.empty() || call.filter != nullptr ||
      call.over != nullptr) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{} is not an aggregate function", call.name.back())
        .Position(PositionOf(call.location));
  }
  std::vector<ExprPtr> arguments;
  if (call.star) {
    // The name and the value of each column.
    HELIOS_TRY(std::vector<TargetEntry> columns,
               ColumnsInSight(context, {}, scope, call.location, nullptr));
    for (TargetEntry& column : columns) {
      arguments.push_back(NameAsConstant(std::move(column.name)));
      arguments.push_back(std::move(column.expr));
    }
  }
  for (const ast::ExprPtr& written : call.args) {
    if (written->kind == ast::ExprKind::kNamedArgument) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("named arguments of {} are not supported", call.name.back())
          .Position(PositionOf(written->location));
    }
    HELIOS_TRY(ExprPtr argument, BindExpr(context, *written, scope));
    arguments.push_back(std::move(argument));
  }
  return MakeFormulaCall(context, rules, call.name.back(), std::move(arguments), scope,
                         call.location);
}

const ast::FunctionCall* AsClauseCall(const ast::Expr* expr, std::string_view name) {
  const auto* const call = ast::TryAs<ast::FunctionCall>(expr);
  const bool is_it = call != nullptr && call->name.size() == 2 && call->name[1] == name &&
                     call->name[0] == kWarehouseSchema;
  return is_it ? call : nullptr;
}

Result<ExprPtr> BindOtherName(BindContext& context, const ast::ColumnRef& ref, QueryScope& scope) {
  const FormulaRules* const rules = FormulaRulesOf(context.rules());
  if (rules == nullptr) return ExprPtr();
  if (!rules->HasFields()) return BindPosition(context, ref, scope);
  constexpr size_t kNamesMax = 32;
  if (ref.names.size() < 2 || ref.names.size() > kNamesMax) return ExprPtr();
  ast::ColumnRef whole;
  whole.names.assign(ref.names.begin(), ref.names.end() - 1);
  whole.location = ref.location;
  Result<ExprPtr> value = NameBinder(context, scope).Bind(whole);
  if (!value.ok() || !HasDialectFields(context, **value)) return ExprPtr();
  return SelectDialectField(context, std::move(*value), ref.names.back(), scope, ref.location);
}

bool HasDialectFields(BindContext& context, const expr::Expr& value) {
  const FormulaRules* const rules = FormulaRulesOf(context.rules());
  return rules != nullptr && rules->HasFields() && value.type.oid == type_oid::kJsonb;
}

Result<ExprPtr> SelectDialectField(BindContext& context, ExprPtr value, const std::string& name,
                                   QueryScope& scope, int location) {
  std::vector<ExprPtr> arguments;
  arguments.push_back(std::move(value));
  arguments.push_back(NameAsConstant(name));
  return MakeFormulaCall(context, *FormulaRulesOf(context.rules()), "_field", std::move(arguments),
                         scope, location);
}

Result<ExprPtr> CopyIfSmall(const expr::Expr& value) {
  constexpr size_t kNodesMax = 5000;
  size_t count = 0;
  expr::Walk(value, [&count](const expr::Expr&) { return ++count <= kNodesMax; });
  if (count <= kNodesMax) return value.Clone();
  return Error(ErrorCode::kStatementTooComplex).Message("expression is too complex");
}

}  // namespace helios::sql::binder
