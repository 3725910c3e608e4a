#include "storage_api/internal/expression_decoder.h"

#include <algorithm>
#include <iterator>
#include <unordered_map>
#include <utility>

#include "common/expr/collation.h"
#include "common/expr/function_registry.h"
#include "common/expr/internal_functions.h"
#include "common/expr/routine_call.h"
#include "storage_api/internal/expression_check.h"

namespace helios::hidb {
namespace {

using expr::Expr;
using expr::ExprPtr;
using expr::ScalarFunction;

// A call that ends in an error which compute has met.
struct FailedCall : ScalarFunction {
  Status status;
};

Status Fail(expr::FunctionCall& call, std::span<const Vector* const>, size_t, Vector*) {
  return static_cast<const FailedCall*>(call.function)->status;
}

ExprPtr MakeFailure(Status status, SqlType type) {
  auto failed = std::make_shared<FailedCall>();
  failed->oid = kInvalidOid;
  failed->name = "failed_call";
  failed->result = type.oid;
  failed->strict = false;
  failed->volatility = expr::Volatility::kStable;
  failed->kernel = Fail;
  failed->status = std::move(status);
  const ScalarFunction* const function = failed.get();
  // It keeps what it calls.
  return std::make_unique<expr::RoutineCallExpr>(function, type, std::move(failed));
}

Result<const ScalarFunction*> DecodeFunction(const messages::Function& function) {
  const ScalarFunction* const found = FindFunction(function.oid());
  if (found == nullptr) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("storage has no function with OID {}", function.oid())
        .Hint("All servers must run the same release.");
  }
  // The session is not here, and nothing may have an effect, or another value for each row.
  if (found->needs_session || found->kernel == nullptr ||
      found->volatility == expr::Volatility::kVolatile) {
    return Malformed("function");
  }
  return function.spreads_array() ? expr::WithSpreadArray(found) : found;
}

ExprPtr MakeOperation(messages::Node::Operation operation, SqlType type) {
  using messages::Node;
  switch (operation) {
    case Node::AND:
      return std::make_unique<expr::AndExpr>();
    case Node::OR:
      return std::make_unique<expr::OrExpr>();
    case Node::NOT:
      return std::make_unique<expr::NotExpr>();
    case Node::CASE:
      return std::make_unique<expr::CaseExpr>(type);
    case Node::COALESCE:
      return std::make_unique<expr::CoalesceExpr>(type);
    case Node::GREATEST:
    case Node::LEAST:
      return std::make_unique<expr::MinMaxExpr>(type, operation == Node::GREATEST);
    case Node::IS_NULL:
    case Node::IS_NOT_NULL:
      return std::make_unique<expr::IsNullExpr>(operation == Node::IS_NOT_NULL);
    default:
      return nullptr;  // Of a later release.
  }
}

}  // namespace

const ScalarFunction* FindFunction(Oid oid) {
  static const auto* const functions = [] {
    auto* by_oid = new std::unordered_map<Oid, const ScalarFunction*>();
    for (const ScalarFunction* function : expr::AllScalarFunctions()) {
      by_oid->emplace(function->oid, function);
    }
    for (const ScalarFunction* function : expr::CollationFunctions()) {
      by_oid->emplace(function->oid, function);
    }
    return by_oid;
  }();
  const auto found = functions->find(oid);
  return found == functions->end() ? nullptr : found->second;
}

Result<ExprPtr> ExpressionDecoder::Decode(const messages::Expression& expression) const {
  struct Built {
    ExprPtr node;
    int height;
  };
  std::vector<Built> open;  // Nodes without a parent so far.
  for (const messages::Node& node : expression.nodes()) {
    const size_t child_count = node.child_count();
    if (child_count > open.size()) return Malformed("expression");
    HELIOS_TRY(const TypeForm form, DecodeType(node.type()));
    int height = 1;
    std::vector<ExprPtr> children;
    for (auto child = open.end() - static_cast<ptrdiff_t>(child_count); child != open.end();
         ++child) {
      height = std::max(height, child->height + 1);
      children.push_back(std::move(child->node));
    }
    open.resize(open.size() - child_count);
    if (height > kExpressionDepthMax) return Malformed("expression");
    HELIOS_TRY(ExprPtr made, MakeNode(node, form, children));
    if (made == nullptr) return Malformed("expression");
    made->type = form.type;
    made->physical = form.physical;
    made->children = std::move(children);
    if (!node.has_error() && !IsSound(*made, columns_, lookup_)) return Malformed("expression");
    open.push_back({std::move(made), height});
  }
  if (open.size() != 1) return Malformed("expression");
  return std::move(open.front().node);
}

Result<ExprPtr> ExpressionDecoder::DecodeInner(const messages::Expression& expression,
                                               const TypeForm& input) const {
  if (nesting_ == kExpressionNestingMax) return Malformed("expression");
  ExpressionDecoder inner({&input, 1}, parameters_, lookup_);
  inner.nesting_ = nesting_ + 1;
  return inner.Decode(expression);
}

Result<ExprPtr> ExpressionDecoder::MakeNode(const messages::Node& node, const TypeForm& form,
                                            std::span<const ExprPtr> children) const {
  using messages::Node;
  const SqlType type = form.type;
  switch (node.kind_case()) {
    case Node::kConstant: {
      HELIOS_TRY(Value value, DecodeValue(node.constant(), lookup_));
      return std::make_unique<expr::ConstantExpr>(std::move(value));
    }
    case Node::kColumn:
      return std::make_unique<expr::ColumnExpr>(node.column(), type);
    case Node::kParameter: {
      if (node.parameter() >= parameters_.size()) return Malformed("parameter");
      if (!ServesAs(parameters_[node.parameter()], form, lookup_)) return Malformed("parameter");
      return std::make_unique<expr::ParameterExpr>(node.parameter(), type);
    }
    case Node::kCall: {
      HELIOS_TRY(const ScalarFunction* function, DecodeFunction(node.call().function()));
      auto call = std::make_unique<expr::FunctionExpr>(function, type);
      call->operator_name = node.call().operator_name();
      call->collation = node.call().collation();
      return call;
    }
    case Node::kOperation:
      return MakeOperation(node.operation(), type);
    case Node::kTruthTest: {
      HELIOS_TRY(const auto test,
                 ToEnum(node.truth_test().test(), expr::IsBoolExpr::Test::kUnknown));
      return std::make_unique<expr::IsBoolExpr>(test, node.truth_test().negated());
    }
    case Node::kEquality:
      return MakeEquality(node.equality(), type);
    case Node::kArrayComparison: {
      const Node::ArrayComparison& from = node.array_comparison();
      HELIOS_TRY(const ScalarFunction* function, DecodeFunction(from.function()));
      auto comparison = std::make_unique<expr::ScalarArrayOpExpr>(function, from.all());
      comparison->operator_name = from.operator_name();
      return comparison;
    }
    case Node::kCast:
      return MakeCast(node.cast(), type, children);
    case Node::kArray: {
      auto array = std::make_unique<expr::ArrayExpr>(type, node.array().element());
      array->nested = node.array().nested();
      return array;
    }
    case Node::kRow: {
      auto row = std::make_unique<expr::RowExpr>(type);
      row->field_names.assign(node.row().field_names().begin(), node.row().field_names().end());
      return row;
    }
    case Node::kField:
      return std::make_unique<expr::FieldSelectExpr>(type, node.field());
    case Node::kSubscript: {
      auto subscript = std::make_unique<expr::SubscriptExpr>(type);
      subscript->slice = node.subscript().slice();
      subscript->omitted.assign(node.subscript().omitted().begin(),
                                node.subscript().omitted().end());
      return subscript;
    }
    case Node::kError:
      if (!children.empty()) return Malformed("expression");
      return MakeFailure(DecodeError(node.error()), type);
    case Node::KIND_NOT_SET:
      break;
  }
  return Malformed("expression");
}

Result<ExprPtr> ExpressionDecoder::MakeEquality(const messages::Node::Equality& equality,
                                                SqlType type) const {
  using messages::Node;
  HELIOS_TRY(const ScalarFunction* function, DecodeFunction(equality.function()));
  switch (equality.use()) {
    case Node::Equality::IS_DISTINCT:
    case Node::Equality::IS_NOT_DISTINCT:
      return std::make_unique<expr::IsDistinctExpr>(
          function, equality.use() == Node::Equality::IS_NOT_DISTINCT);
    case Node::Equality::NULL_IF:
      return std::make_unique<expr::NullIfExpr>(type, function);
    case Node::Equality::IN:
    case Node::Equality::NOT_IN:
      return std::make_unique<expr::InListExpr>(function, equality.use() == Node::Equality::NOT_IN);
    default:
      return Malformed("expression");
  }
}

Result<ExprPtr> ExpressionDecoder::MakeCast(const messages::Node::Cast& cast, SqlType type,
                                            std::span<const ExprPtr> children) const {
  if (children.size() != 1) return Malformed("expression");
  HELIOS_TRY(const auto method, ToEnum(cast.method(), expr::CastExpr::Method::kDomain));
  auto made = std::make_unique<expr::CastExpr>(type, method, cast.is_explicit());
  if (cast.has_function()) {
    HELIOS_TRY(made->function, DecodeFunction(cast.function()));
  }
  const Expr& value = *children[0];
  if (cast.has_element()) {
    const Oid element = ElementTypeOf(value.type.oid, lookup_);
    const TypeForm input{{element}, PhysicalTypeOf(element, lookup_)};
    HELIOS_TRY(made->element, DecodeInner(cast.element(), input));
  }
  const TypeForm input{value.type, value.physical};
  for (const messages::Node::Cast::Condition& condition : cast.conditions()) {
    expr::CastExpr::DomainCondition& to = made->conditions.emplace_back();
    to.constraint = condition.constraint();
    if (!condition.has_condition()) continue;
    HELIOS_TRY(ExprPtr test, DecodeInner(condition.condition(), input));
    if (test->physical != PhysicalType::kBool) return Malformed("domain");
    to.condition = std::move(test);
  }
  return made;
}

}  // namespace helios::hidb
