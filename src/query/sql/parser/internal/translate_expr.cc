// Expressions.
#include "common/types/numeric/spelling.h"
#include "query/sql/parser/internal/misplaced_parameter.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

ExprList Translator::Expressions(Nodes nodes) {
  ExprList list;
  list.reserve(nodes.size());
  for (const Node* node : nodes) list.push_back(Expression(node));
  return list;
}

ExprPtr Translator::Expression(const Node* node) {
  if (IsTooDeep()) return nullptr;
  switch (pg::TagOf(node)) {
    case T_Invalid:
      return nullptr;
    case T_A_Const:
      return ConstantOf(*pg::As<::A_Const>(node));
    case T_ColumnRef:
      return ColumnOf(*pg::As<::ColumnRef>(node));
    case T_ParamRef:
      return ParameterOf(*pg::As<::ParamRef>(node));
    case T_A_Expr:
      return OperatorOf(*pg::As<::A_Expr>(node));
    case T_FuncCall:
      return FunctionOf(*pg::As<::FuncCall>(node));
    case T_TypeCast:
      return CastOf(*pg::As<::TypeCast>(node));
    case T_SubLink:
      return SubqueryOf(*pg::As<::SubLink>(node));
    case T_CaseExpr:
      return CaseExprOf(*pg::As<::CaseExpr>(node));
    case T_A_Indirection:
      return IndirectionOf(*pg::As<::A_Indirection>(node));
    case T_SQLValueFunction:
      return SqlValueOf(*pg::As<::SQLValueFunction>(node));
    case T_BoolExpr: {
      const ::BoolExpr& source = *pg::As<::BoolExpr>(node);
      auto expr = std::make_unique<Boolean>();
      if (source.boolop == OR_EXPR) expr->op = BooleanOp::kOr;
      if (source.boolop == NOT_EXPR) expr->op = BooleanOp::kNot;
      expr->args = Expressions(source.args);
      expr->location = At(source.location);
      return expr;
    }
    default:
      return ExpressionForm(node);
  }
}

ExprPtr Translator::ConstantOf(const ::A_Const& node) {
  auto constant = std::make_unique<Constant>();
  constant->location = At(node.location);
  if (node.isnull) return constant;
  switch (node.val.node.type) {
    case T_Integer:
      constant->constant_kind = ConstantKind::kInteger;
      constant->int_value = node.val.ival.ival;
      break;
    case T_Float:
      constant->constant_kind = ConstantKind::kFloat;
      constant->text = PlainNumber(node.val.fval.fval).value_or(node.val.fval.fval);
      break;
    case T_Boolean:
      constant->constant_kind = ConstantKind::kBoolean;
      constant->bool_value = node.val.boolval.boolval;
      break;
    case T_String:
      constant->constant_kind = ConstantKind::kString;
      constant->text = pg::Str(node.val.sval.sval);
      break;
    case T_BitString:
      constant->constant_kind = ConstantKind::kBitString;
      constant->text = pg::Str(node.val.bsval.bsval);
      break;
    default:
      break;
  }
  return constant;
}

ExprPtr Translator::ColumnOf(const ::ColumnRef& node) {
  auto column = std::make_unique<ColumnRef>();
  column->location = At(node.location);
  for (const Node* field : Nodes(node.fields)) {
    if (pg::TagOf(field) == T_A_Star) {
      column->star = true;
    } else {
      column->names.emplace_back(pg::StringOf(field));
    }
  }
  return column;
}

ExprPtr Translator::ParameterOf(const ::ParamRef& node) {
  if (node.number < 1 || node.number > parameter_number_max_) {
    Fail(Error(ErrorCode::kUndefinedParameter).Message("there is no parameter ${}", node.number),
         node.location);
  }
  auto parameter = std::make_unique<ast::Parameter>();
  parameter->number = node.number;
  parameter->location = At(node.location);
  return parameter;
}

ExprPtr Translator::OperatorOf(const ::A_Expr& node) {
  const Nodes name = node.name;
  const std::string_view op = name.empty() ? "" : pg::StringOf(name.back());
  ExprPtr result;
  switch (node.kind) {
    case AEXPR_OP_ANY:
    case AEXPR_OP_ALL: {
      auto expr = std::make_unique<Quantified>();
      expr->op = Names(name);
      expr->all = node.kind == AEXPR_OP_ALL;
      expr->left = Expression(node.lexpr);
      expr->right = Expression(node.rexpr);
      result = std::move(expr);
      break;
    }
    case AEXPR_DISTINCT:
    case AEXPR_NOT_DISTINCT: {
      auto expr = std::make_unique<IsDistinct>();
      expr->negated = node.kind == AEXPR_NOT_DISTINCT;
      expr->left = Expression(node.lexpr);
      expr->right = Expression(node.rexpr);
      result = std::move(expr);
      break;
    }
    case AEXPR_NULLIF: {
      auto expr = std::make_unique<NullIf>();
      expr->left = Expression(node.lexpr);
      expr->right = Expression(node.rexpr);
      result = std::move(expr);
      break;
    }
    case AEXPR_IN: {
      auto expr = std::make_unique<In>();
      expr->negated = op == "<>";
      expr->operand = Expression(node.lexpr);
      expr->items = Expressions(pg::ItemsOf(node.rexpr));
      result = std::move(expr);
      break;
    }
    case AEXPR_LIKE:
    case AEXPR_ILIKE:
    case AEXPR_SIMILAR:
      result = LikeOf(node);
      break;
    case AEXPR_BETWEEN:
    case AEXPR_NOT_BETWEEN:
    case AEXPR_BETWEEN_SYM:
    case AEXPR_NOT_BETWEEN_SYM:
      result = BetweenOf(node);
      break;
    default: {
      auto expr = std::make_unique<Operator>();
      expr->op = Names(name);
      expr->left = Expression(node.lexpr);
      expr->right = Expression(node.rexpr);
      result = std::move(expr);
      break;
    }
  }
  result->location = At(node.location);
  return result;
}

ExprPtr Translator::LikeOf(const ::A_Expr& node) {
  auto like = std::make_unique<Like>();
  if (node.kind == AEXPR_ILIKE) like->like_kind = LikeKind::kILike;
  if (node.kind == AEXPR_SIMILAR) like->like_kind = LikeKind::kSimilar;
  const Nodes name = node.name;
  like->negated = !name.empty() && pg::StringOf(name.back()).starts_with('!');
  like->operand = Expression(node.lexpr);
  // The grammar wraps the pattern in like_escape(pattern, escape) or similar_to_escape(...).
  const bool is_call = pg::TagOf(node.rexpr) == T_FuncCall;
  if (is_call) {
    const ::FuncCall& call = *pg::As<::FuncCall>(node.rexpr);
    const NameList names = Names(call.funcname);
    const Nodes args = call.args;
    const bool wraps =
        names.size() == 2 && names[0] == "pg_catalog" &&
        names[1] == (like->like_kind == LikeKind::kSimilar ? "similar_to_escape" : "like_escape");
    if (wraps && !args.empty() && args.size() <= 2) {
      like->pattern = Expression(args[0]);
      if (args.size() == 2) like->escape = Expression(args[1]);
      return like;
    }
  }
  like->pattern = Expression(node.rexpr);
  return like;
}

ExprPtr Translator::BetweenOf(const ::A_Expr& node) {
  auto between = std::make_unique<Between>();
  between->negated = node.kind == AEXPR_NOT_BETWEEN || node.kind == AEXPR_NOT_BETWEEN_SYM;
  between->symmetric = node.kind == AEXPR_BETWEEN_SYM || node.kind == AEXPR_NOT_BETWEEN_SYM;
  between->operand = Expression(node.lexpr);
  const Nodes bounds = pg::ItemsOf(node.rexpr);
  HELIOS_CHECK(bounds.size() == 2);
  between->low = Expression(bounds[0]);
  between->high = Expression(bounds[1]);
  return between;
}

SortDirection Translator::Direction(::SortByDir direction) {
  switch (direction) {
    case SORTBY_ASC:
      return SortDirection::kAscending;
    case SORTBY_DESC:
      return SortDirection::kDescending;
    case SORTBY_USING:
      return SortDirection::kUsing;
    default:
      return SortDirection::kDefault;
  }
}

NullsOrder Translator::Nulls(::SortByNulls nulls) {
  switch (nulls) {
    case SORTBY_NULLS_FIRST:
      return NullsOrder::kFirst;
    case SORTBY_NULLS_LAST:
      return NullsOrder::kLast;
    default:
      return NullsOrder::kDefault;
  }
}

SortItem Translator::Sort(const Node* node) {
  SortItem item;
  if (pg::TagOf(node) != T_SortBy) return item;
  const ::SortBy& sort = *pg::As<::SortBy>(node);
  item.expr = Expression(sort.node);
  item.direction = Direction(sort.sortby_dir);
  item.nulls = Nulls(sort.sortby_nulls);
  item.using_op = Names(sort.useOp);
  item.location = At(sort.location);
  return item;
}

std::vector<SortItem> Translator::Sorts(Nodes nodes) {
  std::vector<SortItem> items;
  items.reserve(nodes.size());
  for (const Node* node : nodes) items.push_back(Sort(node));
  return items;
}

namespace {

// Bits of WindowDef.frameOptions (PostgreSQL's parsenodes.h).
constexpr int kFrameNonDefault = 0x1, kFrameRows = 0x4, kFrameGroups = 0x8, kFrameBetween = 0x10,
              kStartUnboundedPreceding = 0x20, kEndUnboundedPreceding = 0x40,
              kStartUnboundedFollowing = 0x80, kEndUnboundedFollowing = 0x100,
              kStartOffsetPreceding = 0x800, kEndOffsetPreceding = 0x1000,
              kStartOffsetFollowing = 0x2000, kEndOffsetFollowing = 0x4000,
              kExcludeCurrentRow = 0x8000, kExcludeGroup = 0x10000, kExcludeTies = 0x20000;

FrameBoundKind BoundKind(int options, int unbounded_preceding, int preceding, int following,
                         int unbounded_following) {
  if ((options & unbounded_preceding) != 0) return FrameBoundKind::kUnboundedPreceding;
  if ((options & preceding) != 0) return FrameBoundKind::kPreceding;
  if ((options & following) != 0) return FrameBoundKind::kFollowing;
  if ((options & unbounded_following) != 0) return FrameBoundKind::kUnboundedFollowing;
  return FrameBoundKind::kCurrentRow;
}

}  // namespace

WindowSpec Translator::Window(const ::WindowDef& node) {
  WindowSpec window;
  window.name = pg::Str(node.name);
  window.base_window = pg::Str(node.refname);
  window.partition_by = Expressions(node.partitionClause);
  window.order_by = Sorts(node.orderClause);
  window.location = At(node.location);
  const int options = node.frameOptions;
  window.has_frame = (options & kFrameNonDefault) != 0;
  if (!window.has_frame) return window;
  window.between = (options & kFrameBetween) != 0;
  if ((options & kFrameRows) != 0) window.unit = FrameUnit::kRows;
  if ((options & kFrameGroups) != 0) window.unit = FrameUnit::kGroups;
  window.start.bound = BoundKind(options, kStartUnboundedPreceding, kStartOffsetPreceding,
                                 kStartOffsetFollowing, kStartUnboundedFollowing);
  window.end.bound = BoundKind(options, kEndUnboundedPreceding, kEndOffsetPreceding,
                               kEndOffsetFollowing, kEndUnboundedFollowing);
  window.start.offset = Expression(node.startOffset);
  window.end.offset = Expression(node.endOffset);
  if ((options & kExcludeCurrentRow) != 0) window.exclusion = FrameExclusion::kCurrentRow;
  if ((options & kExcludeGroup) != 0) window.exclusion = FrameExclusion::kGroup;
  if ((options & kExcludeTies) != 0) window.exclusion = FrameExclusion::kTies;
  return window;
}

ExprPtr Translator::FunctionOf(const ::FuncCall& node) {
  auto call = std::make_unique<FunctionCall>();
  call->name = Names(node.funcname);
  call->args = Expressions(node.args);
  call->star = node.agg_star;
  call->distinct = node.agg_distinct;
  call->variadic = node.func_variadic;
  call->within_group = node.agg_within_group;
  call->sql_syntax = node.funcformat == COERCE_SQL_SYNTAX;
  if (call->sql_syntax && call->name.back() == "extract") {
    if (const auto* parameter = ParameterIn(Nodes(node.args)[0])) {
      Fail(MisplacedParameter(*parameter), parameter->location);
    }
  }
  call->order_by = Sorts(node.agg_order);
  call->filter = Expression(node.agg_filter);
  if (node.over != nullptr) {
    call->over = std::make_unique<WindowSpec>(Window(*node.over));
    call->over->is_reference = !call->over->name.empty();
  }
  call->location = At(node.location);
  return call;
}

}  // namespace helios::sql
