#include "storage_api/internal/expression_encoder.h"

#include <algorithm>

#include "common/base/stack.h"
#include "common/expr/function.h"
#include "common/expr/internal_functions.h"
#include "common/types/reg_type.h"
#include "storage_api/internal/content.h"
#include "storage_api/internal/expression_check.h"
#include "storage_api/internal/expression_decoder.h"

namespace helios::hidb {
namespace {

using expr::As;
using expr::CastExpr;
using expr::Expr;
using expr::ExprKind;
using expr::ScalarFunction;

// age(xid) compares with the own transaction, which the session knows.
constexpr Oid kAgeOfXid = 1181;

bool HasColumns(const Expr& expression) {
  bool found = false;
  expr::Walk(expression, [&found](const Expr& node) {
    found |= node.kind == ExprKind::kColumn;
    return !found;
  });
  return found;
}

// Whether a function of these arguments may write this one as text: those of any type do.
bool MayWriteAsText(const std::vector<Oid>& declared, size_t argument) {
  const TypeInfo* const type =
      FindType(argument < declared.size() ? declared[argument] : Oid{type_oid::kAny});
  return type != nullptr && type->is_pseudo;
}

const ScalarFunction* FunctionOf(const Expr& node) {
  switch (node.kind) {
    case ExprKind::kFunction:
      return As<expr::FunctionExpr>(node).function;
    case ExprKind::kScalarArrayOp:
      return As<expr::ScalarArrayOpExpr>(node).function;
    case ExprKind::kCast:
      return As<CastExpr>(node).function;
    default:
      return nullptr;
  }
}

void EncodeFunction(const ScalarFunction& function, messages::Function* out) {
  out->set_oid(function.oid);
  out->set_spreads_array(FindFunction(function.oid) != &function);
}

// Of a node that is told by its kind and one more bit.
messages::Node::Operation OperationOf(const Expr& node) {
  using messages::Node;
  switch (node.kind) {
    case ExprKind::kAnd:
      return Node::AND;
    case ExprKind::kOr:
      return Node::OR;
    case ExprKind::kNot:
      return Node::NOT;
    case ExprKind::kCase:
      return Node::CASE;
    case ExprKind::kCoalesce:
      return Node::COALESCE;
    case ExprKind::kMinMax:
      return As<expr::MinMaxExpr>(node).greatest ? Node::GREATEST : Node::LEAST;
    default:
      return As<expr::IsNullExpr>(node).negated ? Node::IS_NOT_NULL : Node::IS_NULL;
  }
}

// What compares its children by an operator.
void EncodeComparison(const Expr& node, messages::Node* out) {
  using messages::Node;
  const auto set_equality = [out](Node::Equality::Use use, const ScalarFunction& equality) {
    out->mutable_equality()->set_use(use);
    EncodeFunction(equality, out->mutable_equality()->mutable_function());
  };
  switch (node.kind) {
    case ExprKind::kIsDistinct: {
      const auto& test = As<expr::IsDistinctExpr>(node);
      set_equality(test.negated ? Node::Equality::IS_NOT_DISTINCT : Node::Equality::IS_DISTINCT,
                   *test.equality);
      break;
    }
    case ExprKind::kNullIf:
      set_equality(Node::Equality::NULL_IF, *As<expr::NullIfExpr>(node).equality);
      break;
    case ExprKind::kInList: {
      const auto& list = As<expr::InListExpr>(node);
      set_equality(list.negated ? Node::Equality::NOT_IN : Node::Equality::IN, *list.equality);
      break;
    }
    case ExprKind::kScalarArrayOp: {
      const auto& comparison = As<expr::ScalarArrayOpExpr>(node);
      Node::ArrayComparison* const to = out->mutable_array_comparison();
      EncodeFunction(*comparison.function, to->mutable_function());
      to->set_all(comparison.all);
      to->set_operator_name(comparison.operator_name);
      break;
    }
    default:
      break;
  }
}

// Storage knows only the built-in configurations and dictionaries.
bool MayBeSearchObjectOfUser(const Expr& argument) {
  if (argument.type.oid != type_oid::kRegconfig && argument.type.oid != type_oid::kRegdictionary)
    return false;
  if (argument.kind != ExprKind::kConstant) return true;
  const Value& value = As<expr::ConstantExpr>(argument).value;
  return !value.is_null() && value.As<uint32_t>() >= kFirstUserOid;
}

}  // namespace

ExpressionEncoder::ExpressionEncoder(expr::EvalContext& context, std::span<const TypeForm> columns,
                                     messages::PredicatePushdownRequest* request)
    : context_(context),
      columns_(columns),
      request_(request),
      types_(context.text_format.lookup, request->mutable_surroundings()->mutable_types()) {
  for (const TypeForm& column : columns) types_.Add(column.type.oid);
}

bool ExpressionEncoder::Encode(const Expr& expression, messages::Expression* out) {
  return Add(expression, columns_, 1, out);
}

bool ExpressionEncoder::Encode(const Expr& expression, std::span<const TypeForm> columns,
                               messages::Expression* out) {
  return Add(expression, columns, 1, out);
}

bool ExpressionEncoder::Add(const Expr& node, std::span<const TypeForm> columns, int depth,
                            messages::Expression* out) {
  if (depth > kExpressionDepthMax || StackIsLow()) return false;
  const ScalarFunction* const function = FunctionOf(node);
  // One value would not do for all rows.
  if (function != nullptr && function->volatility == expr::Volatility::kVolatile) return false;
  if (NeedsCompute(node)) {
    if (HasColumns(node) || expr::ContainsVolatile(node)) return false;
    AddAnswer(node, out);
    return true;
  }
  if (!IsSound(node, columns, context_.text_format.lookup)) return false;
  for (const expr::ExprPtr& child : node.children) {
    if (!Add(*child, columns, depth + 1, out)) return false;
  }
  types_.Add(node.type.oid);
  messages::Node* const encoded = out->add_nodes();
  EncodeType(node.type, node.physical, encoded->mutable_type());
  encoded->set_child_count(static_cast<uint32_t>(node.children.size()));
  return AddDetails(node, encoded);
}

bool ExpressionEncoder::AddDetails(const Expr& node, messages::Node* out) {
  using messages::Node;
  switch (node.kind) {
    case ExprKind::kConstant:
      AddConstant(As<expr::ConstantExpr>(node).value, out);
      return true;
    case ExprKind::kColumn:
      out->set_column(As<expr::ColumnExpr>(node).index);
      return true;
    case ExprKind::kParameter:
      return AddParameter(As<expr::ParameterExpr>(node), out);
    case ExprKind::kFunction: {
      const auto& call = As<expr::FunctionExpr>(node);
      EncodeFunction(*call.function, out->mutable_call()->mutable_function());
      out->mutable_call()->set_operator_name(call.operator_name);
      out->mutable_call()->set_collation(call.collation);
      return true;
    }
    case ExprKind::kAnd:
    case ExprKind::kOr:
    case ExprKind::kNot:
    case ExprKind::kCase:
    case ExprKind::kCoalesce:
    case ExprKind::kMinMax:
    case ExprKind::kIsNull:
      out->set_operation(OperationOf(node));
      return true;
    case ExprKind::kIsBool:
      out->mutable_truth_test()->set_test(static_cast<uint32_t>(As<expr::IsBoolExpr>(node).test));
      out->mutable_truth_test()->set_negated(As<expr::IsBoolExpr>(node).negated);
      return true;
    case ExprKind::kIsDistinct:
    case ExprKind::kNullIf:
    case ExprKind::kInList:
    case ExprKind::kScalarArrayOp:
      EncodeComparison(node, out);
      return true;
    case ExprKind::kCast:
      return AddCast(As<CastExpr>(node), out->mutable_cast());
    case ExprKind::kArray:
      out->mutable_array()->set_element(As<expr::ArrayExpr>(node).element);
      out->mutable_array()->set_nested(As<expr::ArrayExpr>(node).nested);
      types_.Add(As<expr::ArrayExpr>(node).element);
      return true;
    case ExprKind::kRow:
      out->mutable_row();
      for (const std::string& name : As<expr::RowExpr>(node).field_names) {
        out->mutable_row()->add_field_names(name);
      }
      return true;
    case ExprKind::kFieldSelect:
      out->set_field(As<expr::FieldSelectExpr>(node).index);
      return true;
    case ExprKind::kSubscript: {
      const auto& subscript = As<expr::SubscriptExpr>(node);
      out->mutable_subscript()->set_slice(subscript.slice);
      for (const bool omitted : subscript.omitted) out->mutable_subscript()->add_omitted(omitted);
      return true;
    }
    case ExprKind::kSubplan:
    case ExprKind::kLet:
    case ExprKind::kLetValue:
      return false;
  }
  return false;
}

bool ExpressionEncoder::AddCast(const CastExpr& cast, messages::Node::Cast* out) {
  out->set_method(static_cast<uint32_t>(cast.method));
  out->set_is_explicit(cast.is_explicit);
  if (cast.function != nullptr) EncodeFunction(*cast.function, out->mutable_function());
  const Expr& value = *cast.children[0];
  if (cast.element != nullptr) {
    const Oid element = ElementTypeOf(value.type.oid, context_.text_format.lookup);
    const TypeForm input{{element}, PhysicalTypeOf(element, context_.text_format.lookup)};
    if (!AddInner(*cast.element, input, out->mutable_element())) return false;
  }
  const TypeForm input{value.type, value.physical};
  for (const CastExpr::DomainCondition& condition : cast.conditions) {
    messages::Node::Cast::Condition* const to = out->add_conditions();
    to->set_constraint(condition.constraint);
    if (condition.condition != nullptr &&
        !AddInner(*condition.condition, input, to->mutable_condition())) {
      return false;
    }
  }
  return true;
}

bool ExpressionEncoder::AddInner(const Expr& expression, const TypeForm& input,
                                 messages::Expression* out) {
  if (nesting_ == kExpressionNestingMax) return false;
  ++nesting_;
  const bool is_whole = Add(expression, {&input, 1}, 1, out);
  --nesting_;
  return is_whole;
}

void ExpressionEncoder::AddConstant(const Value& value, messages::Node* out) {
  EncodeValue(value, out->mutable_constant());
  types_.Add(value.type().oid);
  if (!value.is_null() && value.physical() == PhysicalType::kVarlen &&
      ContentOf(value.type().oid, context_.text_format.lookup) == Content::kRecord) {
    types_.AddContent(value.bytes());
  }
}

// The same parameter stands in the request once.
bool ExpressionEncoder::AddParameter(const expr::ParameterExpr& parameter, messages::Node* out) {
  const uint32_t slot = parameter.slot;
  if (slot >= context_.parameters.size()) return false;
  const Value& value = context_.parameters[slot];
  const TypeForm form{parameter.type, parameter.physical};
  if (!ServesAs(value, form, context_.text_format.lookup)) return false;
  const auto [place, is_new] =
      parameters_.emplace(slot, static_cast<uint32_t>(request_->parameters_size()));
  if (is_new) {
    messages::Node sent;
    AddConstant(value, &sent);
    request_->mutable_parameters()->Add(std::move(*sent.mutable_constant()));
  }
  out->set_parameter(place->second);
  return true;
}

void ExpressionEncoder::AddAnswer(const Expr& node, messages::Expression* out) {
  const Result<Value> value = expr::EvaluateConstant(node, context_);
  messages::Node* const encoded = out->add_nodes();
  EncodeType(node.type, node.physical, encoded->mutable_type());
  types_.Add(node.type.oid);
  if (value.ok()) {
    AddConstant(*value, encoded);
  } else {
    EncodeError(value.status(), encoded->mutable_error());
  }
}

// Whether the node asks the session, or the catalog for names.
bool ExpressionEncoder::NeedsCompute(const Expr& node) const {
  if (node.kind == ExprKind::kSubplan) return true;
  const ScalarFunction* const function = FunctionOf(node);
  if (function != nullptr) {
    // Internal functions are called by no OID, and those of the catalog are not there.
    if (function->needs_session || function->oid == kInvalidOid || function->oid == kAgeOfXid ||
        function->oid >= kFirstUserOid) {
      return true;
    }
    const auto is_acl = [](Oid type) {
      return type == type_oid::kAclItem || type == type_oid::kAclItemArray;
    };
    if (is_acl(function->result) || std::ranges::any_of(function->arguments, is_acl)) return true;
  }
  if (node.kind == ExprKind::kCast) {
    const auto& cast = As<CastExpr>(node);
    return cast.method != CastExpr::Method::kBinary &&
           (NamesObjects(cast.type.oid) || ShowsNames(*cast.children[0]));
  }
  if (node.kind != ExprKind::kFunction) return false;
  for (size_t i = 0; i < node.children.size(); ++i) {
    if (MayWriteAsText(function->arguments, i) && ShowsNames(*node.children[i])) return true;
    if (MayBeSearchObjectOfUser(*node.children[i])) return true;
  }
  return NamesObjects(function->result);
}

bool ExpressionEncoder::ShowsNames(const AggregateStep::Call& call) const {
  for (size_t i = 0; i < call.arguments.size(); ++i) {
    if (MayWriteAsText(call.function->arguments, i) && ShowsNames(*call.arguments[i])) return true;
  }
  return false;
}

// Whether values of the type stand for objects of the catalog, whose names they show.
bool ExpressionEncoder::NamesObjects(Oid type) const {
  if (type == type_oid::kAclItem || IsRegType(type)) return true;
  const TypeLookup* const lookup = context_.text_format.lookup;
  const Oid element = ElementTypeOf(type, lookup);
  if (element != kInvalidOid && element != type) return NamesObjects(element);
  const TypeLookup::UserType* const user =
      type < kFirstUserOid || lookup == nullptr ? nullptr : lookup->FindUserType(type);
  if (user == nullptr) return false;
  if (user->kind == TypeLookup::UserKind::kDomain) return NamesObjects(user->base.oid);
  if (user->kind == TypeLookup::UserKind::kRange) return NamesObjects(user->range.subtype);
  const std::vector<SqlType> fields = user->field_types;
  return std::ranges::any_of(fields, [this](SqlType field) { return NamesObjects(field.oid); });
}

bool ExpressionEncoder::ShowsNames(const Expr& value) const {
  if (NamesObjects(value.type.oid)) return true;
  return value.kind == ExprKind::kRow &&
         std::ranges::any_of(value.children,
                             [this](const expr::ExprPtr& field) { return ShowsNames(*field); });
}

}  // namespace helios::hidb
