// Expressions, first part: dispatch, operators, conditions.
#include "common/base/bounded_result.h"
#include "common/base/error_reasons.h"
#include "common/base/stack.h"
#include "query/sql/binder/internal/aggregates.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/call_binder.h"
#include "query/sql/binder/internal/document_forms.h"
#include "query/sql/binder/internal/expr_binder.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/resolve/open_row.h"

namespace helios::sql::binder {

static Result<ExprPtr> BindCall(BindContext& context, const ast::FunctionCall& call,
                                QueryScope& scope) {
  HELIOS_TRY(ExprPtr bound, CallBinder(context, call, scope).Bind());
  // Like a routine, it may change what the next row sees.
  if (call.name.back() == "set_user_variable") context.planner().calls_routines = true;
  return context.rules().FinishCall(context.types(), context.planner(), std::move(bound));
}

namespace {
namespace t = type_oid;
using expr::As;

template <typename T>
ExprPtr WithLocation(std::unique_ptr<T> expr, int location) {
  expr->location = location;
  return expr;
}
}  // namespace

Result<ExprPtr> BindExpr(BindContext& context, const ast::Expr& expr, QueryScope& scope) {
  // Definitions bind expressions without a plan, and so without its bounds.
  if (context.planner().is_bounded) return ExprBinder(context, scope).Bind(expr);
  const Temporarily bounded(context.planner().is_bounded, true);
  return ComputeBounded({}, [&] { return ExprBinder(context, scope).Bind(expr); });
}

Result<ExprPtr> ExprBinder::Bind(const ast::Expr& expr) {
  HELIOS_TRY(CheckStack());
  switch (expr.kind) {
    case ast::ExprKind::kConstant:
      return BindConstant(context_, ast::As<ast::Constant>(expr));
    case ast::ExprKind::kColumnRef:
      return NameBinder(context_, scope_).Bind(ast::As<ast::ColumnRef>(expr));
    case ast::ExprKind::kParameter:
      return BindParameter(context_, ast::As<ast::Parameter>(expr));
    case ast::ExprKind::kOperator:
      return BindOperatorExpr(ast::As<ast::Operator>(expr));
    case ast::ExprKind::kLike:
      return BindLike(ast::As<ast::Like>(expr));
    case ast::ExprKind::kBetween:
      return BindBetween(ast::As<ast::Between>(expr));
    case ast::ExprKind::kIn:
      return BindIn(ast::As<ast::In>(expr));
    case ast::ExprKind::kQuantified:
      return BindQuantified(ast::As<ast::Quantified>(expr));
    case ast::ExprKind::kIsDistinct:
      return BindIsDistinct(ast::As<ast::IsDistinct>(expr));
    case ast::ExprKind::kNullIf:
      return BindNullIf(ast::As<ast::NullIf>(expr));
    case ast::ExprKind::kBoolean:
      return BindBooleanExpr(ast::As<ast::Boolean>(expr));
    case ast::ExprKind::kFunctionCall:
      return BindCall(context_, ast::As<ast::FunctionCall>(expr), scope_);
    case ast::ExprKind::kNamedArgument:
      return Bind(*ast::As<ast::NamedArgument>(expr).value);
    case ast::ExprKind::kCase:
      return BindCase(ast::As<ast::Case>(expr));
    case ast::ExprKind::kCoalesce:
      return BindCoalesce(ast::As<ast::Coalesce>(expr));
    case ast::ExprKind::kMinMax:
      return BindMinMax(ast::As<ast::MinMax>(expr));
    case ast::ExprKind::kCast:
      return BindCast(ast::As<ast::Cast>(expr));
    case ast::ExprKind::kCollate:
      return BindCollate(ast::As<ast::Collate>(expr));
    case ast::ExprKind::kSubquery:
      return BindSubquery(context_, ast::As<ast::Subquery>(expr), scope_);
    case ast::ExprKind::kArray:
      return BindArray(ast::As<ast::Array>(expr), {});
    case ast::ExprKind::kRow:
      return BindRow(ast::As<ast::Row>(expr));
    case ast::ExprKind::kIndirection:
      return BindIndirection(ast::As<ast::Indirection>(expr));
    case ast::ExprKind::kNullTest:
      return BindNullTest(ast::As<ast::NullTest>(expr));
    case ast::ExprKind::kBooleanTest:
      return BindBooleanTest(ast::As<ast::BooleanTest>(expr));
    case ast::ExprKind::kSqlValue:
      return BindSqlValue(context_, ast::As<ast::SqlValue>(expr));
    case ast::ExprKind::kJsonCall:
      return BindJson(context_, ast::As<ast::JsonCall>(expr), scope_);
    case ast::ExprKind::kXmlCall:
      return BindXml(context_, ast::As<ast::XmlCall>(expr), scope_);
    case ast::ExprKind::kGrouping:
      return BindGrouping(context_, ast::As<ast::Grouping>(expr), scope_);
    case ast::ExprKind::kCurrentOf:
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("WHERE CURRENT OF is not supported in this context")
          .Position(PositionOf(expr.location));
    case ast::ExprKind::kDefault:
      return Error(ErrorCode::kSyntaxError)
          .Message("DEFAULT is not allowed in this context")
          .Position(PositionOf(expr.location));
  }
  HELIOS_CHECK(false);
  __builtin_unreachable();
}

Result<std::vector<ExprPtr>> ExprBinder::BindAll(const ast::ExprList& list) {
  std::vector<ExprPtr> bound;
  for (const ast::ExprPtr& expr : list) {
    HELIOS_TRY(ExprPtr one, Bind(*expr));
    bound.push_back(std::move(one));
  }
  return bound;
}

Result<std::vector<ExprPtr>> ExprBinder::BindFields(const ast::Row& row) {
  std::vector<ExprPtr> fields;
  fields.reserve(row.fields.size());
  for (const ast::ExprPtr& written : row.fields) {
    std::vector<TargetEntry> parts;
    HELIOS_TRY(const bool is_star, TargetListBinder(context_, scope_).Expand(*written, &parts));
    for (TargetEntry& part : parts) fields.push_back(std::move(part.expr));
    if (is_star) continue;
    HELIOS_TRY(ExprPtr field, Bind(*written));
    fields.push_back(std::move(field));
  }
  return fields;
}

Result<ExprPtr> ExprBinder::BindOperatorExpr(const ast::Operator& op) {
  HELIOS_TRY(const std::string name, OperatorName(context_, op.op, op.location));
  const bool is_built_in = op.op.size() > 1 && op.op[op.op.size() - 2] == "pg_catalog";
  const ast::Expr* const written = is_built_in ? nullptr : &op;
  if (op.left == nullptr) {
    HELIOS_TRY(ExprPtr operand, Bind(*op.right));
    return MakeOperator(context_, name, nullptr, std::move(operand), op.location, written);
  }
  const auto* left_row = ast::TryAs<ast::Row>(op.left.get());
  const auto* right_row = ast::TryAs<ast::Row>(op.right.get());
  if (left_row != nullptr && right_row != nullptr) {
    HELIOS_TRY(std::vector<ExprPtr> left, BindFields(*left_row));
    HELIOS_TRY(std::vector<ExprPtr> right, BindFields(*right_row));
    if (left.size() != right.size()) {
      return Error(ErrorCode::kSyntaxError, ErrorReason::kRowWidthsDiffer)
          .Message("unequal number of entries in row expressions")
          .Position(PositionOf(op.location));
    }
    return MakeRowComparison(context_, name, std::move(left), std::move(right), op.location);
  }
  const auto* subquery = ast::TryAs<ast::Subquery>(op.right.get());
  if (left_row != nullptr && subquery != nullptr &&
      subquery->subquery_kind == ast::SubqueryKind::kScalar) {
    return CompareWithSubquery(context_, name, *left_row, *subquery, op.location, scope_);
  }
  HELIOS_TRY(ExprPtr left, Bind(*op.left));
  HELIOS_TRY(ExprPtr right, Bind(*op.right));
  return MakeOperator(context_, name, std::move(left), std::move(right), op.location, written);
}

Result<ExprPtr> ExprBinder::BindLike(const ast::Like& like) {
  HELIOS_TRY(ExprPtr operand, Bind(*like.operand));
  HELIOS_TRY(ExprPtr pattern, Bind(*like.pattern));
  std::string op = like.negated ? "!~~" : "~~";
  if (like.like_kind == ast::LikeKind::kILike) op += "*";
  if (like.like_kind == ast::LikeKind::kSimilar) {
    op = like.negated ? "!~" : "~";
    std::vector<ExprPtr> arguments;
    arguments.push_back(std::move(pattern));
    if (like.escape != nullptr) {
      HELIOS_TRY(ExprPtr escape, Bind(*like.escape));
      arguments.push_back(std::move(escape));
    }
    HELIOS_TRY(pattern,
               MakeFunction(context_, "similar_to_escape", std::move(arguments), like.location));
  } else if (like.escape != nullptr) {
    HELIOS_TRY(ExprPtr escape, Bind(*like.escape));
    std::vector<ExprPtr> arguments;
    arguments.push_back(std::move(pattern));
    arguments.push_back(std::move(escape));
    HELIOS_TRY(pattern, MakeFunction(context_, "like_escape", std::move(arguments), like.location));
  }
  if (!like.schema.empty()) op = like.schema + "." + op;
  return MakeOperator(context_, op, std::move(operand), std::move(pattern), like.location, &like);
}

Result<ExprPtr> ExprBinder::BindBetween(const ast::Between& between) {
  enum Part : uint8_t { kOperand, kLow, kHigh };
  const std::array written = {between.operand.get(), between.low.get(), between.high.get()};
  std::array<ExprPtr, 3> parts;
  const auto copy = [&](Part part) -> Result<ExprPtr> {
    // A parameter gets its type from its first comparison.
    if (parts[part] == nullptr || parts[part]->type.oid == t::kUnknown) {
      HELIOS_TRY(parts[part], Bind(*written[part]));
    }
    return parts[part]->Clone();
  };
  const auto compare = [&](const char* op, Part bound) -> Result<ExprPtr> {
    HELIOS_TRY(ExprPtr operand, copy(kOperand));
    HELIOS_TRY(ExprPtr other, copy(bound));
    return MakeOperator(context_, op, std::move(operand), std::move(other), between.location);
  };
  const auto range = [&](Part low, Part high) -> Result<ExprPtr> {
    HELIOS_TRY(ExprPtr lower, compare(between.negated ? "<" : ">=", low));
    HELIOS_TRY(ExprPtr upper, compare(between.negated ? ">" : "<=", high));
    ExprPtr both;
    if (between.negated)
      both = std::make_unique<expr::OrExpr>();
    else
      both = std::make_unique<expr::AndExpr>();
    both->children.push_back(std::move(lower));
    both->children.push_back(std::move(upper));
    return WithLocation(std::move(both), between.location);
  };
  HELIOS_TRY(ExprPtr first, range(kLow, kHigh));
  if (!between.symmetric) return context_.Share(std::move(first), parts);
  HELIOS_TRY(ExprPtr second, range(kHigh, kLow));
  ExprPtr either;
  if (between.negated)
    either = std::make_unique<expr::AndExpr>();
  else
    either = std::make_unique<expr::OrExpr>();
  either->children.push_back(std::move(first));
  either->children.push_back(std::move(second));
  return context_.Share(std::move(either), parts);
}

Result<ExprPtr> ExprBinder::BindQuantified(const ast::Quantified& quantified) {
  HELIOS_TRY(const std::string name, OperatorName(context_, quantified.op, quantified.location));
  HELIOS_TRY(ExprPtr left, Bind(*quantified.left));
  HELIOS_TRY(ExprPtr right, Bind(*quantified.right));
  const int location = quantified.location;
  Oid element = t::kUnknown;
  if (right->type.oid != t::kUnknown) {
    element = types_.Element(types_.BaseType(right->type.oid));
    if (element == kInvalidOid) {
      return Error(ErrorCode::kWrongObjectType)
          .Message("op ANY/ALL (array) requires array on right side")
          .Position(PositionOf(location));
    }
  }
  HELIOS_TRY(const expr::Operator* op,
             context_.resolver().FindOperator(name, left->type.oid, element, location));
  if (op->result != t::kBool) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("op ANY/ALL (array) requires operator to yield boolean")
        .Position(PositionOf(location));
  }
  std::vector<Oid> declared{op->left, op->right};
  const std::vector<Oid> actual{left->type.oid, element == t::kUnknown ? left->type.oid : element};
  HELIOS_TRY(const Oid result_type,
             context_.resolver().ResolvePolymorphic(actual, &declared, op->result, location));
  (void)result_type;
  const Oid array = types_.ArrayOf(declared[1]);
  if (array == kInvalidOid) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("could not find array type for data type {}", types_.Name(declared[1]))
        .Position(PositionOf(location));
  }
  HELIOS_TRY(left, types_.CoerceArgument(std::move(left), declared[0]));
  // Rows are compared field by field, whatever their type is called.
  if (declared[1] != t::kRecord || !types_.IsComposite(element)) {
    HELIOS_TRY(right, types_.CoerceArgument(std::move(right), array));
  }
  auto result = std::make_unique<expr::ScalarArrayOpExpr>(op->function, quantified.all);
  result->operator_name = NameInExpression(*op);
  result->children.push_back(std::move(left));
  result->children.push_back(std::move(right));
  return WithLocation(std::move(result), location);
}

Result<ExprPtr> ExprBinder::BindIsDistinct(const ast::IsDistinct& node) {
  const auto* left_row = ast::TryAs<ast::Row>(node.left.get());
  const auto* right_row = ast::TryAs<ast::Row>(node.right.get());
  const auto distinct = [&](const ast::Expr& l, const ast::Expr& r) -> Result<ExprPtr> {
    HELIOS_TRY(ExprPtr left, Bind(l));
    HELIOS_TRY(ExprPtr right, Bind(r));
    HELIOS_TRY(ExprPtr equal,
               MakeOperator(context_, "=", std::move(left), std::move(right), node.location));
    auto result = std::make_unique<expr::IsDistinctExpr>(As<expr::FunctionExpr>(*equal).function,
                                                         node.negated);
    result->children = std::move(equal->children);
    return WithLocation(std::move(result), node.location);
  };
  if (left_row == nullptr || right_row == nullptr ||
      left_row->fields.size() != right_row->fields.size() || left_row->fields.empty()) {
    return distinct(*node.left, *node.right);
  }
  ExprPtr result;
  if (node.negated)
    result = std::make_unique<expr::AndExpr>();
  else
    result = std::make_unique<expr::OrExpr>();
  for (size_t i = 0; i < left_row->fields.size(); ++i) {
    HELIOS_TRY(ExprPtr pair, distinct(*left_row->fields[i], *right_row->fields[i]));
    result->children.push_back(std::move(pair));
  }
  if (result->children.size() == 1) return std::move(result->children[0]);
  return result;
}

Result<ExprPtr> ExprBinder::BindNullIf(const ast::NullIf& node) {
  HELIOS_TRY(ExprPtr left, Bind(*node.left));
  HELIOS_TRY(ExprPtr right, Bind(*node.right));
  const SqlType row_type = types_.BaseType(left->type);
  // Other dialects convert a text and a number to compare them, and still give the left one as it
  // is.
  const bool keeps_type =
      &types_.rules() != &PostgreSqlRules() && row_type.oid != t::kUnknown &&
      right->type.oid != t::kUnknown &&
      types_.Category(row_type.oid) != types_.Category(types_.BaseType(right->type.oid));
  ExprPtr original = keeps_type ? left->Clone() : nullptr;
  HELIOS_TRY(ExprPtr equal,
             MakeOperator(context_, "=", std::move(left), std::move(right), node.location));
  if (equal->type.oid != t::kBool) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("NULLIF requires = operator to yield boolean")
        .Position(PositionOf(node.location));
  }
  if (keeps_type && equal->children[0]->type.oid != row_type.oid) {
    auto choice = std::make_unique<expr::CaseExpr>(original->type);
    choice->location = node.location;
    choice->children.push_back(std::move(equal));
    Value null = Value::Null(original->type);
    null.SetPhysical(PhysicalTypeOf(original->type.oid, types_.lookup()));
    choice->children.push_back(types_.Typed(std::make_unique<expr::ConstantExpr>(std::move(null))));
    choice->children.push_back(std::move(original));
    return types_.Typed(std::move(choice));
  }
  auto result = std::make_unique<expr::NullIfExpr>(equal->children[0]->type,
                                                   As<expr::FunctionExpr>(*equal).function);
  result->children = std::move(equal->children);
  result->location = node.location;
  ExprPtr value = types_.Typed(std::move(result));
  if (!types_.IsComposite(row_type.oid)) return value;
  // Rows are compared as records, but the result keeps the type of the left one.
  auto row = std::make_unique<expr::CastExpr>(row_type, expr::CastExpr::Method::kBinary, false);
  row->location = node.location;
  row->children.push_back(std::move(value));
  return types_.Typed(std::move(row));
}

Result<ExprPtr> ExprBinder::BindBooleanExpr(const ast::Boolean& node) {
  const char* name = node.op == ast::BooleanOp::kAnd  ? "AND"
                     : node.op == ast::BooleanOp::kOr ? "OR"
                                                      : "NOT";
  ExprPtr result;
  if (node.op == ast::BooleanOp::kAnd)
    result = std::make_unique<expr::AndExpr>();
  else if (node.op == ast::BooleanOp::kOr)
    result = std::make_unique<expr::OrExpr>();
  else
    result = std::make_unique<expr::NotExpr>();
  for (const ast::ExprPtr& arg : node.args) {
    HELIOS_TRY(ExprPtr child, Bind(*arg));
    HELIOS_TRY(child, types_.CoerceBoolean(std::move(child), name));
    result->children.push_back(std::move(child));
  }
  return WithLocation(std::move(result), node.location);
}

Result<ExprPtr> ExprBinder::BindNullTest(const ast::NullTest& test) {
  HELIOS_TRY(ExprPtr operand, Bind(*test.operand));
  HELIOS_TRY(operand, types_.ResolveUnknown(std::move(operand)));
  const auto is_null = [&](ExprPtr child) -> ExprPtr {
    auto result = std::make_unique<expr::IsNullExpr>(test.negated);
    result->location = test.location;
    result->children.push_back(std::move(child));
    return result;
  };
  if (!OpenRow(&operand) || operand->children.empty()) {
    return is_null(std::move(operand));
  }
  // A row is null when all its fields are, and not null when none is.
  if (operand->children.size() == 1) return is_null(std::move(operand->children[0]));
  auto all = std::make_unique<expr::AndExpr>();
  for (ExprPtr& field : operand->children) all->children.push_back(is_null(std::move(field)));
  return all;
}

Result<ExprPtr> ExprBinder::BindBooleanTest(const ast::BooleanTest& test) {
  using Test = expr::IsBoolExpr::Test;
  HELIOS_TRY(ExprPtr operand, Bind(*test.operand));
  Test kind = Test::kTrue;
  bool negated = false;
  const char* name = "IS TRUE";
  switch (test.test) {
    case ast::BooleanTestKind::kTrue:
      break;
    case ast::BooleanTestKind::kNotTrue:
      negated = true;
      name = "IS NOT TRUE";
      break;
    case ast::BooleanTestKind::kFalse:
      kind = Test::kFalse;
      name = "IS FALSE";
      break;
    case ast::BooleanTestKind::kNotFalse:
      kind = Test::kFalse;
      negated = true;
      name = "IS NOT FALSE";
      break;
    case ast::BooleanTestKind::kUnknown:
      kind = Test::kUnknown;
      name = "IS UNKNOWN";
      break;
    case ast::BooleanTestKind::kNotUnknown:
      kind = Test::kUnknown;
      negated = true;
      name = "IS NOT UNKNOWN";
      break;
  }
  HELIOS_TRY(operand, types_.CoerceBoolean(std::move(operand), name));
  auto result = std::make_unique<expr::IsBoolExpr>(kind, negated);
  result->children.push_back(std::move(operand));
  return WithLocation(std::move(result), test.location);
}

}  // namespace helios::sql::binder
