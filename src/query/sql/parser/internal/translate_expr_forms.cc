// Casts, conditionals, constructors, tests and sub-selects.
#include "query/sql/parser/internal/misplaced_parameter.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

ExprPtr Translator::CastOf(const ::TypeCast& node) {
  // Only a type before its literal has no place of its own: date '2020-01-01'.
  const auto* parameter = node.location < 0 ? ParameterIn(node.arg) : nullptr;
  if (parameter != nullptr) Fail(MisplacedParameter(*parameter), parameter->location);
  auto cast = std::make_unique<Cast>();
  cast->operand = Expression(node.arg);
  cast->type = Type(node.typeName);
  cast->location = At(node.location);
  return cast;
}

ExprPtr Translator::SubqueryOf(const ::SubLink& node) {
  auto subquery = std::make_unique<Subquery>();
  switch (node.subLinkType) {
    case EXISTS_SUBLINK:
      subquery->subquery_kind = SubqueryKind::kExists;
      break;
    case ALL_SUBLINK:
      subquery->subquery_kind = SubqueryKind::kAll;
      break;
    case ANY_SUBLINK:
      subquery->subquery_kind = SubqueryKind::kAny;
      break;
    case ARRAY_SUBLINK:
      subquery->subquery_kind = SubqueryKind::kArray;
      break;
    default:
      subquery->subquery_kind = SubqueryKind::kScalar;
      break;
  }
  subquery->left = Expression(node.testexpr);
  subquery->op = Names(node.operName);
  subquery->query = TranslateStatement(node.subselect);
  subquery->location = At(node.location);
  return subquery;
}

ExprPtr Translator::CaseExprOf(const ::CaseExpr& node) {
  auto expr = std::make_unique<Case>();
  expr->operand = Expression(node.arg);
  for (const Node* item : Nodes(node.args)) {
    if (pg::TagOf(item) != T_CaseWhen) continue;
    CaseWhen& when = expr->whens.emplace_back();
    when.condition = Expression(pg::As<::CaseWhen>(item)->expr);
    when.result = Expression(pg::As<::CaseWhen>(item)->result);
    when.location = At(pg::As<::CaseWhen>(item)->location);
  }
  expr->else_result = Expression(node.defresult);
  expr->location = At(node.location);
  return expr;
}

ExprPtr Translator::SqlValueOf(const ::SQLValueFunction& node) {
  auto expr = std::make_unique<SqlValue>();
  expr->location = At(node.location);
  bool has_precision = false;
  switch (node.op) {
    case SVFOP_CURRENT_TIME_N:
      has_precision = true;
      [[fallthrough]];
    case SVFOP_CURRENT_TIME:
      expr->value = SqlValueKind::kCurrentTime;
      break;
    case SVFOP_CURRENT_TIMESTAMP_N:
      has_precision = true;
      [[fallthrough]];
    case SVFOP_CURRENT_TIMESTAMP:
      expr->value = SqlValueKind::kCurrentTimestamp;
      break;
    case SVFOP_LOCALTIME_N:
      has_precision = true;
      [[fallthrough]];
    case SVFOP_LOCALTIME:
      expr->value = SqlValueKind::kLocalTime;
      break;
    case SVFOP_LOCALTIMESTAMP_N:
      has_precision = true;
      [[fallthrough]];
    case SVFOP_LOCALTIMESTAMP:
      expr->value = SqlValueKind::kLocalTimestamp;
      break;
    case SVFOP_CURRENT_ROLE:
      expr->value = SqlValueKind::kCurrentRole;
      break;
    case SVFOP_CURRENT_USER:
      expr->value = SqlValueKind::kCurrentUser;
      break;
    case SVFOP_USER:
      expr->value = SqlValueKind::kUser;
      break;
    case SVFOP_SESSION_USER:
      expr->value = SqlValueKind::kSessionUser;
      break;
    case SVFOP_CURRENT_CATALOG:
      expr->value = SqlValueKind::kCurrentCatalog;
      break;
    case SVFOP_CURRENT_SCHEMA:
      expr->value = SqlValueKind::kCurrentSchema;
      break;
    default:
      expr->value = SqlValueKind::kCurrentDate;
      break;
  }
  if (has_precision) expr->precision = node.typmod;
  return expr;
}

std::vector<IndirectionStep> Translator::Steps(Nodes nodes) {
  std::vector<IndirectionStep> steps;
  for (const Node* node : nodes) {
    IndirectionStep& step = steps.emplace_back();
    switch (pg::TagOf(node)) {
      case T_A_Star:
        step.step = IndirectionKind::kStar;
        break;
      case T_A_Indices:
        step.step = pg::As<::A_Indices>(node)->is_slice ? IndirectionKind::kSlice
                                                        : IndirectionKind::kSubscript;
        step.lower = Expression(pg::As<::A_Indices>(node)->lidx);
        step.upper = Expression(pg::As<::A_Indices>(node)->uidx);
        break;
      default:
        step.field = pg::StringOf(node);
        break;
    }
  }
  return steps;
}

ExprPtr Translator::IndirectionOf(const ::A_Indirection& node) {
  auto expr = std::make_unique<Indirection>();
  expr->operand = Expression(node.arg);
  expr->steps = Steps(node.indirection);
  expr->location = expr->operand ? expr->operand->location : -1;
  return expr;
}

namespace {

BooleanTestKind TestKind(::BoolTestType type) {
  switch (type) {
    case IS_NOT_TRUE:
      return BooleanTestKind::kNotTrue;
    case IS_FALSE:
      return BooleanTestKind::kFalse;
    case IS_NOT_FALSE:
      return BooleanTestKind::kNotFalse;
    case IS_UNKNOWN:
      return BooleanTestKind::kUnknown;
    case IS_NOT_UNKNOWN:
      return BooleanTestKind::kNotUnknown;
    default:
      return BooleanTestKind::kTrue;
  }
}

// A new node at its place.
template <typename T>
std::unique_ptr<T> New(int location) {
  auto node = std::make_unique<T>();
  node->location = location;
  return node;
}

}  // namespace

// NOLINTNEXTLINE(readability-function-size): one case a form: long, but a list.
ExprPtr Translator::ExpressionForm(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_NamedArgExpr: {
      auto expr = New<NamedArgument>(At(pg::As<::NamedArgExpr>(node)->location));
      expr->name = pg::Str(pg::As<::NamedArgExpr>(node)->name);
      expr->value = Expression(pg::As<::NamedArgExpr>(node)->arg);
      return expr;
    }
    case T_CoalesceExpr: {
      auto expr = New<Coalesce>(At(pg::As<::CoalesceExpr>(node)->location));
      expr->args = Expressions(pg::As<::CoalesceExpr>(node)->args);
      return expr;
    }
    case T_MinMaxExpr: {
      auto expr = New<MinMax>(At(pg::As<::MinMaxExpr>(node)->location));
      expr->greatest = pg::As<::MinMaxExpr>(node)->op == IS_GREATEST;
      expr->args = Expressions(pg::As<::MinMaxExpr>(node)->args);
      return expr;
    }
    case T_CollateClause: {
      auto expr = New<Collate>(At(pg::As<::CollateClause>(node)->location));
      expr->operand = Expression(pg::As<::CollateClause>(node)->arg);
      expr->collation = Names(pg::As<::CollateClause>(node)->collname);
      return expr;
    }
    case T_A_ArrayExpr: {
      auto expr = New<Array>(At(pg::As<::A_ArrayExpr>(node)->location));
      expr->elements = Expressions(pg::As<::A_ArrayExpr>(node)->elements);
      return expr;
    }
    case T_RowExpr: {
      auto expr = New<Row>(At(pg::As<::RowExpr>(node)->location));
      expr->fields = Expressions(pg::As<::RowExpr>(node)->args);
      expr->explicit_row = pg::As<::RowExpr>(node)->row_format == COERCE_EXPLICIT_CALL;
      return expr;
    }
    case T_NullTest: {
      auto expr = New<NullTest>(At(pg::As<::NullTest>(node)->location));
      expr->negated = pg::As<::NullTest>(node)->nulltesttype == IS_NOT_NULL;
      expr->operand = Expression(pg::As<::NullTest>(node)->arg);
      return expr;
    }
    case T_BooleanTest: {
      auto expr = New<BooleanTest>(At(pg::As<::BooleanTest>(node)->location));
      expr->test = TestKind(pg::As<::BooleanTest>(node)->booltesttype);
      expr->operand = Expression(pg::As<::BooleanTest>(node)->arg);
      return expr;
    }
    case T_GroupingFunc: {
      auto expr = New<Grouping>(At(pg::As<::GroupingFunc>(node)->location));
      expr->args = Expressions(pg::As<::GroupingFunc>(node)->args);
      return expr;
    }
    case T_CurrentOfExpr: {
      auto expr = std::make_unique<CurrentOf>();
      expr->cursor = pg::Str(pg::As<::CurrentOfExpr>(node)->cursor_name);
      return expr;
    }
    case T_SetToDefault:
      return New<Default>(At(pg::As<::SetToDefault>(node)->location));
    case T_XmlExpr:
      return XmlOf(*pg::As<::XmlExpr>(node));
    case T_XmlSerialize:
      return XmlSerializeOf(*pg::As<::XmlSerialize>(node));
    case T_Integer:
    case T_Float:
    case T_String: {
      // A bare value where the grammar keeps no constant node.
      auto constant = std::make_unique<Constant>();
      constant->constant_kind = ConstantKind::kString;
      constant->text = ConstantText(node);
      return constant;
    }
    default:
      if (ExprPtr json = JsonOf(node)) return json;
      Unsupported("this form of expression", -1);
      return nullptr;
  }
}

}  // namespace helios::sql
