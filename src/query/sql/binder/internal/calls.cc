#include "query/sql/binder/internal/calls.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/expr/routine_call.h"
#include "common/types/geometry/shapes.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/dialect_exprs.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/binder/internal/user_operators.h"
#include "query/sql/definition/load.h"
#include "query/sql/parser/parser.h"
#include "query/sql/resolve/formula_rules.h"
#include "query/sql/stored/extension_functions.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::ExprKind;

template <typename T>
ExprPtr WithLocation(std::unique_ptr<T> expr, int location) {
  expr->location = location;
  return expr;
}
}  // namespace

std::string NameInExpression(const expr::Operator& op) {
  if (op.name.find('.') != std::string_view::npos) return fmt::format("OPERATOR({})", op.name);
  static constexpr std::string_view kComparisons[] = {"=", "<>", "<", "<=", ">", ">="};
  const bool is_comparison = std::ranges::find(kComparisons, op.name) != std::end(kComparisons);
  if (!is_comparison || !geometry::IsShape(op.right)) return std::string(op.name);
  return fmt::format("OPERATOR(pg_catalog.{})", op.name);
}

Result<ExprPtr> MakeOperator(BindContext& context, const std::string& op, ExprPtr left,
                             ExprPtr right, int location, const ast::Expr* written) {
  if (written != nullptr) {
    HELIOS_TRY(ExprPtr call, MakeUserOperator(context, op, &left, &right, *written));
    if (call != nullptr) return call;
  }
  HELIOS_TRY(ExprPtr own,
             MakeDialectOperator(context, op, left == nullptr ? nullptr : &left, &right, location));
  if (own != nullptr) return own;
  TypeRules& types = context.types();
  const Resolver& resolver = context.resolver();
  HELIOS_TRY(types.rules().AdaptOperands(types, op, left == nullptr ? nullptr : &left, &right));
  const Oid left_type = left == nullptr ? kInvalidOid : left->type.oid;
  HELIOS_TRY(const expr::Operator* found,
             resolver.FindOperator(op, left_type, right->type.oid, location));
  if (!found->extension.empty()) {
    context.needs().AddDependency(context.snapshot().FindExtension(found->extension)->oid);
  }
  NeedExecute(context, kInvalidOid, found->function->oid);
  std::vector<Oid> actual, declared;
  if (left != nullptr) {
    actual.push_back(left_type);
    declared.push_back(found->left);
  }
  actual.push_back(right->type.oid);
  declared.push_back(found->right);
  HELIOS_TRY(const Oid result_type,
             resolver.ResolvePolymorphic(actual, &declared, found->result, location));
  auto call = std::make_unique<expr::FunctionExpr>(found->function, SqlType{result_type, -1});
  call->operator_name = NameInExpression(*found);
  call->location = location;
  if (left != nullptr) {
    HELIOS_TRY(left, types.CoerceArgument(std::move(left), declared[0]));
    call->children.push_back(std::move(left));
  }
  HELIOS_TRY(right, types.CoerceArgument(std::move(right), declared.back()));
  call->children.push_back(std::move(right));
  ExprPtr value = types.Typed(std::move(call));
  if (found->function->name == "hstore.populate_record") return types.AskDomains(std::move(value));
  return value;
}

namespace {

Status NoRowComparison(const std::string& op, int location) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("could not determine interpretation of row comparison operator {}", op)
      .Hint("Row comparison operators must be associated with btree operator families.")
      .Position(PositionOf(location));
}

// One pair of fields. Their type must have the operator as a part of its order.
Result<ExprPtr> MakeFieldComparison(BindContext& context, const std::string& op, ExprPtr left,
                                    ExprPtr right, int location) {
  HELIOS_TRY(ExprPtr pair, MakeOperator(context, op, std::move(left), std::move(right), location));
  const bool is_ordered = pair->kind != ExprKind::kFunction || pair->children.empty() ||
                          !geometry::IsShape(pair->children.back()->type.oid);
  if (!is_ordered) return NoRowComparison(op, location);
  return pair;
}

}  // namespace

Result<ExprPtr> MakeRowComparison(BindContext& context, const std::string& op,
                                  std::vector<ExprPtr> left, std::vector<ExprPtr> right,
                                  int location) {
  if (left.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot compare rows of zero length")
        .Position(PositionOf(location));
  }
  if (left.size() == 1) {
    return MakeOperator(context, op, std::move(left[0]), std::move(right[0]), location);
  }
  const bool equal = op == "=";
  if (equal || op == "<>") {
    ExprPtr result;
    if (equal)
      result = std::make_unique<expr::AndExpr>();
    else
      result = std::make_unique<expr::OrExpr>();
    for (size_t i = 0; i < left.size(); ++i) {
      HELIOS_TRY(ExprPtr pair, MakeFieldComparison(context, op, std::move(left[i]),
                                                   std::move(right[i]), location));
      result->children.push_back(std::move(pair));
    }
    return WithLocation(std::move(result), location);
  }
  if (op != "<" && op != "<=" && op != ">" && op != ">=") {
    return NoRowComparison(op, location);
  }
  // (a, b) < (c, d): a < c OR (a = c AND (b < d)).
  ExprPtr result;
  for (size_t i = left.size(); i-- > 0;) {
    const bool last = i + 1 == left.size();
    const std::string strict = last ? op : op.substr(0, 1);
    HELIOS_TRY(ExprPtr less,
               MakeFieldComparison(context, strict, left[i]->Clone(), right[i]->Clone(), location));
    if (last) {
      result = std::move(less);
      continue;
    }
    HELIOS_TRY(ExprPtr same,
               MakeFieldComparison(context, "=", left[i]->Clone(), right[i]->Clone(), location));
    auto both = std::make_unique<expr::AndExpr>();
    both->children.push_back(std::move(same));
    both->children.push_back(std::move(result));
    auto either = std::make_unique<expr::OrExpr>();
    either->children.push_back(std::move(less));
    either->children.push_back(std::move(both));
    either->location = location;
    result = std::move(either);
  }
  std::ranges::move(right, std::back_inserter(left));
  return context.Share(std::move(result), left);
}

Result<std::string> OperatorName(BindContext& context, const ast::NameList& op, int location) {
  if (op.size() > 1 && op[op.size() - 2] != "pg_catalog" &&
      !HasExtensionOperator(op[op.size() - 2], op.back(), context.lookup())) {
    const std::string& schema = op[op.size() - 2];
    const std::string qualified = schema + "." + op.back();
    if (!expr::OperatorsNamed(qualified).empty() ||
        !UserOperatorsNamed(context.lookup(), qualified).empty()) {
      return qualified;
    }
    if (context.lookup().SchemaNamed(schema) == nullptr) {
      return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
          .Message("schema \"{}\" does not exist", schema)
          .Position(PositionOf(location));
    }
    return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownOperator)
        .Message("operator does not exist: {}.{}", schema, op.back())
        .Position(PositionOf(location))
        .Schema(schema);
  }
  if (op.back() == "!=") return std::string("<>");
  return op.back();
}

Result<ExprPtr> MakeFunction(BindContext& context, const std::string& name,
                             std::vector<ExprPtr> arguments, int location) {
  std::vector<CallArgument> types;
  types.reserve(arguments.size());
  for (const ExprPtr& argument : arguments) types.push_back({argument->type.oid, ""});
  Resolver::FunctionQuery query;
  query.name = name;
  query.written_name = "pg_catalog." + name;
  query.arguments = types;
  query.location = location;
  ResolvedCall resolved;
  HELIOS_TRY(resolved.callable, context.resolver().FindFunction(query));
  resolved.arguments = std::move(arguments);
  HELIOS_TRY(CoerceArguments(context, &resolved, location));
  if (resolved.callable.scalar == nullptr) {
    return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownFunction)
        .Message("function {} does not exist", context.resolver().Signature(name, types))
        .Position(PositionOf(location));
  }
  return MakeScalarCall(context.types(), std::move(resolved), location);
}

namespace {

// The argument of a user's routine whose default has this text; null: the function is built in.
const catalog::RoutineArgument* FindDefaulted(const Callable& callable, const std::string& sql,
                                              size_t position) {
  if (callable.routine == nullptr) return nullptr;
  const Oid type =
      position < callable.arguments.size() ? callable.arguments[position] : kInvalidOid;
  const catalog::RoutineArgument* found = nullptr;
  for (const catalog::RoutineArgument& argument : callable.routine->routine().arguments) {
    if (argument.default_sql.text != sql) continue;
    if (found == nullptr || argument.type.oid == type) found = &argument;
  }
  return found;
}

// Appends the values of arguments that were left out.
Status AddDefaults(BindContext& context, ResolvedCall* resolved) {
  const Temporarily variables(context.planner().variables,
                              static_cast<const VariableNames*>(nullptr));
  // It is stored text.
  const Temporarily granted(context.types().names_are_granted(), true);
  // What a default names belongs to the routine, not to the definition that calls it.
  const Temporarily literals(context.types().session_literals(),
                             static_cast<SessionLiterals*>(nullptr));
  const Callable& callable = resolved->callable;
  QueryScope empty;
  for (const std::string& sql : callable.defaults) {
    size_t position = resolved->arguments.size();
    if (!callable.order.empty()) {
      position = std::ranges::find(callable.order, position) - callable.order.begin();
    }
    const catalog::RoutineArgument* const argument = FindDefaulted(callable, sql, position);
    HELIOS_TRY(ast::ExprPtr tree, argument == nullptr ? ParseExpression(sql)
                                                      : LoadExpression(argument->default_sql,
                                                                       context.planner().snapshot));
    // Their text is not the statement's, and no place in it is one there.
    ast::WalkExprs(*tree, [](ast::Expr& expr) {
      expr.location = -1;
      return ast::WalkStep::kDescend;
    });
    HELIOS_TRY(ExprPtr bound, BindExpr(context, *tree, empty));
    const TypeInfo* const known = argument == nullptr ? nullptr : FindType(argument->type.oid);
    if (argument != nullptr && (known == nullptr || !known->is_pseudo)) {
      HELIOS_TRY(bound, context.types().CoerceAssignment(std::move(bound), {argument->type.oid},
                                                         argument->name, -1));
    }
    resolved->arguments.push_back(std::move(bound));
  }
  return Status::Ok();
}

}  // namespace

Status CoerceArguments(BindContext& context, ResolvedCall* resolved, int location) {
  TypeRules& types = context.types();
  Callable& callable = resolved->callable;
  if (!callable.defaults.empty()) HELIOS_TRY(AddDefaults(context, resolved));
  if (!callable.order.empty()) {
    std::vector<ExprPtr> ordered;
    for (size_t from : callable.order) ordered.push_back(std::move(resolved->arguments[from]));
    resolved->arguments = std::move(ordered);
  }
  std::vector<Oid> actual;
  for (const ExprPtr& argument : resolved->arguments) actual.push_back(argument->type.oid);
  std::vector<Oid> declared = callable.arguments;
  HELIOS_TRY(resolved->result,
             context.resolver().ResolvePolymorphic(actual, &declared, callable.result, location));
  // What asks for a type, or finds one itself, is not to be told that a literal is text.
  const bool asks_type = (callable.scalar != nullptr && callable.scalar->name == "pg_typeof") ||
                         (callable.aggregate != nullptr && callable.aggregate->is_hypothetical);
  for (size_t i = 0; i < resolved->arguments.size(); ++i) {
    if (asks_type && resolved->arguments[i]->kind == ExprKind::kConstant) continue;
    HELIOS_TRY(resolved->arguments[i],
               types.CoerceArgument(std::move(resolved->arguments[i]), declared[i]));
  }
  if (callable.expanded_variadic) {
    const Oid element = declared[callable.fixed_count];
    auto array = std::make_unique<expr::ArrayExpr>(SqlType{types.ArrayOf(element), -1}, element);
    array->location = location;
    for (size_t i = callable.fixed_count; i < resolved->arguments.size(); ++i) {
      array->children.push_back(std::move(resolved->arguments[i]));
    }
    resolved->arguments.resize(callable.fixed_count);
    resolved->arguments.push_back(std::move(array));
  }
  for (const ExprPtr& argument : resolved->arguments) resolved->types.push_back(argument->type);
  return Status::Ok();
}

ExprPtr MakeScalarCall(const TypeRules& types, ResolvedCall resolved, int location) {
  const SqlType type{resolved.result, -1};
  const Callable& callable = resolved.callable;
  std::unique_ptr<expr::FunctionExpr> call =
      callable.routine == nullptr
          ? std::make_unique<expr::FunctionExpr>(callable.scalar, type)
          : std::make_unique<expr::RoutineCallExpr>(callable.scalar, type, callable.routine);
  call->children = std::move(resolved.arguments);
  call->location = location;
  return types.Typed(std::move(call));
}

Status RequireEquality(TypeRules& types, Oid type, int location) {
  if (types.Equality(type) != nullptr) return Status::Ok();
  return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownOperator)
      .Message("could not identify an equality operator for type {}", types.Name(type))
      .Position(PositionOf(location));
}

Result<plan::SortKey> MakeSortKey(TypeRules& types, ExprPtr expr, const ast::SortItem& item) {
  plan::SortKey key;
  HELIOS_TRY(key.expression, types.ResolveUnknown(std::move(expr)));
  const Oid type = key.expression->type.oid;
  if (types.Less(type) == nullptr) {
    return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownOperator)
        .Message("could not identify an ordering operator for type {}", types.Name(type))
        .Hint("Use an explicit ordering operator or modify the query.")
        .Position(PositionOf(item.expr->location));
  }
  if (const FormulaRules* const rules = FormulaRulesOf(types.rules()))
    HELIOS_TRY(rules->CheckSortKey(*key.expression));
  key.descending = item.direction == ast::SortDirection::kDescending;
  if (item.direction == ast::SortDirection::kUsing) {
    const std::string& op = item.using_op.back();
    if (op != "<" && op != ">" && op != "<=" && op != ">=") {
      return Error(ErrorCode::kWrongObjectType)
          .Message("operator {} is not a valid ordering operator", op)
          .Hint("Ordering operators must be \"<\" or \">\" members of btree operator families.")
          .Position(PositionOf(item.location));
    }
    key.descending = op[0] == '>';
  }
  key.nulls_first = item.nulls == ast::NullsOrder::kFirst ||
                    (item.nulls == ast::NullsOrder::kDefault && key.descending);
  return key;
}

std::vector<ExprPtr> CloneAll(std::span<const ExprPtr> values) {
  std::vector<ExprPtr> copies;
  copies.reserve(values.size());
  for (const ExprPtr& value : values) copies.push_back(value->Clone());
  return copies;
}

}  // namespace helios::sql::binder
