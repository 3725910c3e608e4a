#include "query/sql/stored/table_expr.h"

#include <algorithm>

#include "common/expr/identity_values.h"
#include "common/expr/routine_call.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/collations.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/binder/internal/own_rules.h"
#include "query/sql/definition/define.h"
#include "query/sql/definition/expand.h"
#include "query/sql/name_rights.h"
#include "query/sql/plan/walk.h"
#include "query/sql/resolve/formula_rules.h"
#include "query/sql/stored/choose_rules.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::sql {

namespace {
namespace t = type_oid;
using binder::Clause;
using binder::PositionOf;

Clause ClauseOf(ExpressionPurpose purpose) {
  switch (purpose) {
    case ExpressionPurpose::kCheck:
    case ExpressionPurpose::kDomainCheck:
      return Clause::kCheck;
    case ExpressionPurpose::kDefault:
      return Clause::kDefault;
    case ExpressionPurpose::kGenerated:
      return Clause::kGenerated;
    case ExpressionPurpose::kIndexExpression:
      return Clause::kIndexExpression;
    case ExpressionPurpose::kIndexPredicate:
      return Clause::kIndexPredicate;
    case ExpressionPurpose::kAlterUsing:
      return Clause::kAlterUsing;
    case ExpressionPurpose::kPolicy:
      return Clause::kPolicy;
    case ExpressionPurpose::kTriggerWhen:
      return Clause::kTriggerWhen;
    case ExpressionPurpose::kStatistics:
      return Clause::kStatistics;
    case ExpressionPurpose::kRowFilter:
      return Clause::kWhere;
  }
  return Clause::kNone;
}

// text || anything is only as stable as the text form of the other side. PostgreSQL sees that by
// inlining the operator's function.
bool IsPlainConcatenation(const expr::Expr& node) {
  if (node.kind != expr::ExprKind::kFunction) return false;
  const expr::ScalarFunction& function = *expr::As<expr::FunctionExpr>(node).function;
  if (function.name != "textanycat" && function.name != "anytextcat") return false;
  for (const expr::ExprPtr& child : node.children) {
    switch (child->type.oid) {
      case t::kText:
      case t::kVarchar:
      case t::kBpchar:
      case t::kName:
      case t::kInt2:
      case t::kInt4:
      case t::kInt8:
      case t::kFloat4:
      case t::kFloat8:
      case t::kNumeric:
      case t::kBool:
      case t::kUuid:
      case t::kJson:
      case t::kJsonb:
        break;
      default:
        return false;
    }
  }
  return true;
}

// Whether the text that a type writes, or reads, means the same under all settings and for ever.
bool HasFixedText(Oid type, bool is_read) {
  const TypeInfo* info = FindType(type);
  if (info == nullptr) return false;  // Labels of enums change.
  switch (info->category) {
    case TypeCategory::kArray:
    case TypeCategory::kTimespan:
    case TypeCategory::kPseudo:
      return false;
    case TypeCategory::kDateTime:
      return !is_read && (type == t::kTime || type == t::kTimetz);
    default:
      return !info->input_function.starts_with("reg");  // Names of objects change too.
  }
}

bool IsFixedConversion(const expr::CastExpr& cast) {
  if (cast.method != expr::CastExpr::Method::kText &&
      cast.method != expr::CastExpr::Method::kEnum) {
    return true;
  }
  return HasFixedText(cast.children[0]->type.oid, false) && HasFixedText(cast.type.oid, true);
}

bool IsMutable(const expr::Expr& expr) {
  bool found = false;
  expr::Walk(expr, [&](const expr::Expr& node) {
    const expr::ScalarFunction* function = nullptr;
    if (node.kind == expr::ExprKind::kFunction) {
      function = expr::As<expr::FunctionExpr>(node).function;
    } else if (node.kind == expr::ExprKind::kCast) {
      function = expr::As<expr::CastExpr>(node).function;
      found |= !IsFixedConversion(expr::As<expr::CastExpr>(node));
    }
    if (function != nullptr && function->volatility != expr::Volatility::kImmutable &&
        !IsPlainConcatenation(node)) {
      found = true;
    }
    return !found;
  });
  return found;
}

// Whether the expression may give another value at another time. Functions in SQL count as what
// their bodies do, whatever they are declared as: `tree` is bound again with those in their place.
bool IsMutable(const expr::Expr& expr, const ast::Expr& tree, const std::string& table_name,
               const std::vector<TableColumn>& columns, PlannerContext& context) {
  if (!IsMutable(expr) || !expr::CallsRoutines(expr)) return IsMutable(expr);
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binder::QueryScope scope;
  scope.clause = Clause::kIndexExpression;
  binder::AddDefinitionRelation(binding, scope, table_name, columns);
  const Result<expr::ExprPtr> opened = binder::BindExpr(binding, tree, scope);
  return !opened.ok() || IsMutable(**opened);
}

Status CheckPurpose(const expr::Expr& expr, ExpressionPurpose purpose,
                    const std::vector<TableColumn>& columns, bool is_mutable) {
  switch (purpose) {
    case ExpressionPurpose::kIndexExpression:
      if (is_mutable) {
        return Error(ErrorCode::kInvalidObjectDefinition)
            .Message("functions in index expression must be marked IMMUTABLE");
      }
      return Status::Ok();
    case ExpressionPurpose::kIndexPredicate:
      if (is_mutable) {
        return Error(ErrorCode::kInvalidObjectDefinition)
            .Message("functions in index predicate must be marked IMMUTABLE");
      }
      return Status::Ok();
    case ExpressionPurpose::kRowFilter:
      if (expr::CallsRoutines(expr) || IsMutable(expr)) {
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("invalid publication WHERE expression")
            .Detail("User-defined or built-in mutable functions are not allowed.");
      }
      return Status::Ok();
    case ExpressionPurpose::kGenerated: {
      if (is_mutable) {
        return Error(ErrorCode::kInvalidObjectDefinition)
            .Message("generation expression is not immutable");
      }
      plan::IdSet ids;
      plan::CollectIds(expr, {}, &ids);
      for (uint32_t id : ids) {
        if (id >= columns.size() || !columns[id].generated) continue;
        return Error(ErrorCode::kInvalidObjectDefinition)
            .Message("cannot use generated column \"{}\" in column generation expression",
                     columns[id].name)
            .Detail("A generated column cannot reference another generated column.");
      }
      return Status::Ok();
    }
    default:
      return Status::Ok();
  }
}

Result<expr::ExprPtr> CoerceForPurpose(binder::TypeRules& types, expr::ExprPtr value,
                                       ExpressionPurpose purpose, SqlType expected,
                                       const std::string& expected_column, int location) {
  switch (purpose) {
    case ExpressionPurpose::kCheck:
    case ExpressionPurpose::kDomainCheck:
      return types.CoerceBoolean(std::move(value), "CHECK");
    case ExpressionPurpose::kIndexPredicate:
      return types.CoerceBoolean(std::move(value), "WHERE");
    case ExpressionPurpose::kRowFilter:
      return types.CoerceBoolean(std::move(value), "PUBLICATION WHERE");
    case ExpressionPurpose::kPolicy:
      return types.CoerceBoolean(std::move(value), "POLICY");
    case ExpressionPurpose::kTriggerWhen:
      return types.CoerceBoolean(std::move(value), "WHEN");
    case ExpressionPurpose::kAlterUsing:
    case ExpressionPurpose::kDefault:
    case ExpressionPurpose::kGenerated:
    case ExpressionPurpose::kIndexExpression:
    case ExpressionPurpose::kStatistics:
      break;
  }
  if (!expected.valid()) return types.ResolveUnknown(std::move(value));
  const Oid source = value->type.oid;
  HELIOS_TRY(expr::ExprPtr cast,
             types.TryCoerce(std::move(value), expected, expr::CastContext::kAssignment, location));
  if (cast == nullptr && purpose == ExpressionPurpose::kAlterUsing) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message(
            "result of USING clause for column \"{}\" cannot be cast automatically to "
            "type {}",
            expected_column, types.Name(expected.oid))
        .Hint("You might need to add an explicit cast.");
  }
  if (cast == nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("column \"{}\" is of type {} but {} expression is of type {}", expected_column,
                 types.Name(expected.oid),
                 purpose == ExpressionPurpose::kDefault ? "default" : "generation",
                 types.Name(source))
        .Hint("You will need to rewrite or cast the expression.");
  }
  return cast;
}

// A default is computed without a row, so that no column means anything in it.
Status RefuseColumns(const ast::Expr& tree) {
  const ast::ColumnRef* column = nullptr;
  ast::WalkExprs(tree, [&column](const ast::Expr& node) {
    // A sub-select has columns of its own; it is refused for what it is.
    if (node.kind == ast::ExprKind::kSubquery) return ast::WalkStep::kSkip;
    if (column == nullptr) column = ast::TryAs<ast::ColumnRef>(&node);
    return column == nullptr ? ast::WalkStep::kDescend : ast::WalkStep::kStop;
  });
  if (column == nullptr) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot use column reference in DEFAULT expression")
      .Position(PositionOf(column->location));
}

// nextval('s') is shown as nextval('s'::regclass), which tools look for.
void CastSequenceNames(const binder::RecordedNames& recorded, ast::Expr& root) {
  ast::WalkExprs(root, [&recorded](ast::Expr& expr) {
    auto* const call = ast::TryAs<ast::FunctionCall>(&expr);
    if (call == nullptr || call->args.empty()) return ast::WalkStep::kDescend;
    const std::string& name = call->name.back();
    const auto* const constant = ast::TryAs<ast::Constant>(call->args[0].get());
    if ((name == "nextval" || name == "currval" || name == "setval") && constant != nullptr &&
        recorded.literals.named.contains({constant->location, constant->text})) {
      auto regclass = std::make_unique<ast::Cast>();
      regclass->type.names = {"regclass"};
      regclass->operand = std::move(call->args[0]);
      call->args[0] = std::move(regclass);
    }
    return ast::WalkStep::kDescend;
  });
}
// The definition is bound under PostgreSQL's rules, whatever the dialect says of names.
void SpellColumns(const binder::Rules& rules, const std::vector<TableColumn>& columns,
                  ast::Expr& tree) {
  ast::WalkExprs(tree, [&](ast::Expr& part) {
    if (part.kind == ast::ExprKind::kSubquery) return ast::WalkStep::kSkip;
    auto* const written = ast::TryAs<ast::ColumnRef>(&part);
    if (written == nullptr || written->star ||
        std::ranges::count(columns, written->names.back(), &TableColumn::name) != 0)
      return ast::WalkStep::kDescend;
    for (const TableColumn& column : columns) {
      if (rules.SameName(binder::NameKind::kColumn, written->names.back(), column.name))
        written->names.back() = column.name;
    }
    return ast::WalkStep::kDescend;
  });
}

// To a dialect the labels of an enum are part of the column, and change only with it.
expr::ExprPtr WithoutTextsOfLabels(expr::ExprPtr expr, const binder::TypeRules& types) {
  return expr::Rewrite(std::move(expr), [&types](expr::ExprPtr node) {
    const bool is_text =
        node->kind == expr::ExprKind::kCast && types.IsEnum(node->children[0]->type.oid);
    return is_text ? std::move(node->children[0]) : std::move(node);
  });
}

}  // namespace

std::vector<TableColumn> LiveColumnsOf(const catalog::Table& table) {
  std::vector<TableColumn> columns;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    columns.push_back({column.name, column.type, column.generated, column.declared_type});
  }
  return columns;
}

Result<BoundTableExpression> BindTableExpression(const ast::Expr& written,
                                                 const std::string& table_name,
                                                 const std::vector<TableColumn>& columns,
                                                 ExpressionPurpose purpose, SqlType expected,
                                                 const std::string& expected_column,
                                                 PlannerContext& context) {
  const auto bind = [&](const ast::Expr& other) {
    return BindTableExpression(other, table_name, columns, purpose, expected, expected_column,
                               context);
  };
  const bool has_own_rules = binder::OwnRulesOf(written) != nullptr;
  const auto* const call = ast::TryAs<ast::FunctionCall>(&written);
  if (has_own_rules && call->name[1] == binder::kWrittenRulesCall) {
    const auto bind_part = [&](const ast::Expr& part) {
      return BindTableExpression(part, table_name, columns, ExpressionPurpose::kStatistics, {}, "",
                                 context);
    };
    return ChooseRules(*call, purpose, {.whole = bind, .part = bind_part});
  }
  ast::ExprPtr own = ast::Clone(written);
  if (context.rules->has_variants()) SpellColumns(*context.rules, columns, *own);
  const ast::Expr& tree = *own;
  // Without a table it is an argument, where a column is only unknown.
  if (purpose == ExpressionPurpose::kDefault && !table_name.empty()) {
    HELIOS_TRY(RefuseColumns(tree));
  }
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binder::QueryScope scope;
  scope.clause = ClauseOf(purpose);
  const bool is_trigger = purpose == ExpressionPurpose::kTriggerWhen;
  if (is_trigger) {
    binder::AddTriggerRows(binding, scope, columns);
  } else {
    binder::AddDefinitionRelation(binding, scope, table_name, columns);
  }
  BoundTableExpression result;
  Result<expr::ExprPtr> bound = binder::BindExpr(binding, tree, scope);
  if (!bound.ok()) return RefuseClosed(std::move(bound).status(), context);
  result.expr = std::move(bound).value();
  if (definition::Expand(binding.recorded(), &own)) return bind(*own);
  HELIOS_TRY(RequireNames(scratch.privileges, context));
  std::erase_if(scratch.privileges, [](const plan::PrivilegeNeed& need) {
    return need.privilege == catalog::Privilege::kUsage;
  });
  plan::IdSet ids;
  plan::CollectIds(*result.expr, {}, &ids);
  result.columns.assign(ids.begin(), ids.end());
  std::sort(result.columns.begin(), result.columns.end());
  const bool fills_column = purpose == ExpressionPurpose::kDefault ||
                            purpose == ExpressionPurpose::kGenerated ||
                            purpose == ExpressionPurpose::kAlterUsing;
  // What has to be immutable, where that is not the whole. A dialect's assignment only checks it.
  expr::ExprPtr judged;
  if (has_own_rules && (fills_column || purpose == ExpressionPurpose::kCheck)) {
    judged = WithoutTextsOfLabels(result.expr->Clone(), binding.types());
  }
  if (fills_column && expected.valid()) {
    HELIOS_TRY(result.expr, binder::ForOwnColumn(binding, tree, std::move(result.expr), expected,
                                                 expected_column));
  }
  HELIOS_TRY(result.expr, CoerceForPurpose(binding.types(), std::move(result.expr), purpose,
                                           expected, expected_column, tree.location));
  result.is_mutable =
      IsMutable(judged != nullptr ? *judged : *result.expr, tree, table_name, columns, context);
  HELIOS_TRY(CheckPurpose(*result.expr, purpose, columns, result.is_mutable));
  if (binding.has_collate()) {
    HELIOS_TRY(binder::ApplyCollations(binding, nullptr, &result.expr));
  }
  result.expr = binder::Guard(binding, std::move(result.expr));
  CastSequenceNames(binding.recorded(), *own);
  HELIOS_TRY(result.sql,
             definition::Define(std::move(own), binding, {.own_rows = scope.relations}));
  return result;
}

}  // namespace helios::sql

namespace helios::sql::binder {

void DropQualifiers(ast::Expr& root) {
  ast::WalkExprs(root, [](ast::Expr& node) {
    if (auto* subquery = ast::TryAs<ast::Subquery>(&node)) {
      if (subquery->left != nullptr) DropQualifiers(*subquery->left);
      return ast::WalkStep::kSkip;
    }
    auto* column = ast::TryAs<ast::ColumnRef>(&node);
    if (column != nullptr && !column->star) {
      column->names.erase(column->names.begin(), column->names.end() - 1);
    }
    return ast::WalkStep::kDescend;
  });
}

void AddTriggerRows(BindContext& context, QueryScope& scope,
                    const std::vector<TableColumn>& columns) {
  AddDefinitionRelation(context, scope, "old", columns);
  AddDefinitionRelation(context, scope, "new", columns);
}

Result<ExprPtr> CastColumn(uint32_t index, SqlType from, SqlType to, PlannerContext& context) {
  plan::Plan scratch;
  BindContext binding(context, &scratch);
  ExprPtr column = binding.types().Typed(std::make_unique<expr::ColumnExpr>(index, from));
  return binding.types().Cast(std::move(column), to, -1);
}

Result<ExprPtr> AssignSlot(uint32_t slot, SqlType slot_type, const catalog::Column& column,
                           PlannerContext& context) {
  plan::Plan scratch;
  BindContext binding(context, &scratch);
  ExprPtr value = binding.types().Typed(std::make_unique<expr::ParameterExpr>(slot, slot_type));
  return binding.types().CoerceAssignment(std::move(value), column.type, column.name, -1);
}

Result<ExprPtr> ColumnEqualsSlot(uint32_t column, SqlType column_type, uint32_t slot,
                                 SqlType slot_type, PlannerContext& context) {
  plan::Plan scratch;
  BindContext binding(context, &scratch);
  ExprPtr left = binding.types().Typed(std::make_unique<expr::ColumnExpr>(column, column_type));
  ExprPtr right = binding.types().Typed(std::make_unique<expr::ParameterExpr>(slot, slot_type));
  return MakeOperator(binding, "=", std::move(left), std::move(right), -1);
}

namespace {
ExprPtr SequenceOf(const catalog::Column& column) {
  return std::make_unique<expr::ConstantExpr>(
      Value::Fixed<uint32_t>({type_oid::kRegclass, -1}, column.sequence));
}
}  // namespace

Result<ExprPtr> TakenValueOf(const catalog::Column& column, ExprPtr value, IdentityRule rule,
                             PlannerContext& context) {
  plan::Plan scratch;
  BindContext binding(context, &scratch);
  const int location = value->location;
  HELIOS_TRY(value, binding.types().Cast(std::move(value), {t::kInt8, -1}, location));
  auto taken = std::make_unique<expr::FunctionExpr>(expr::TakeIdentityValue(), SqlType{t::kInt8});
  taken->children.push_back(SequenceOf(column));
  taken->children.push_back(std::move(value));
  taken->children.push_back(std::make_unique<expr::ConstantExpr>(
      rule == IdentityRule::kOnlyMoves ? Value::Null({t::kBool})
                                       : Value::Bool(rule == IdentityRule::kMovesFromZero)));
  return binding.types().Cast(std::move(taken), column.type, location);
}

Result<ExprPtr> NextValueOf(const catalog::Column& column, PlannerContext& context) {
  plan::Plan scratch;
  BindContext binding(context, &scratch);
  std::vector<ExprPtr> arguments;
  arguments.push_back(SequenceOf(column));
  auto value = std::make_unique<expr::FunctionExpr>(expr::NextIdentityValue(), SqlType{t::kInt8});
  value->children = std::move(arguments);
  return binding.types().Cast(std::move(value), column.type, -1);
}

uint32_t NewSlot(plan::Plan& plan, SqlType type) {
  plan.slot_types.push_back(type);
  return plan.slot_count++;
}

}  // namespace helios::sql::binder
