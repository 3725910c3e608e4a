#include "common/expr/in_place.h"

#include <vector>

#include "common/expr/bounded.h"
#include "common/expr/internal/eval_node.h"
#include "common/expr/internal_functions.h"
#include "common/types/array.h"
#include "common/types/array_edit.h"
#include "common/types/geometry/shapes.h"

namespace helios::expr {
namespace {

constexpr Oid kArrayAppend = 378;
constexpr Oid kTextConcatenation = 1258;
constexpr size_t kTextBytesMax = 0x3fffffff;

// A Value shows its bytes for reading. This one is a variable, whose owner asks for the change.
std::string& BytesOf(Value* variable) { return const_cast<std::string&>(variable->bytes()); }

}  // namespace

struct InPlaceChange::Call {
  const Expr* variable;
  FunctionCaller caller;
  std::vector<std::unique_ptr<EvalNode>> nodes;  // Of all arguments but the variable.
  std::vector<Vector> arguments;
};

InPlaceChange::InPlaceChange(Kind kind, const FunctionExpr& expr, EvalContext& context)
    : kind_(kind),
      call_(new Call{.variable = expr.children[0].get(),
                     .caller = {*expr.function, expr.type, expr.physical, TypesOf(expr.children),
                                context, &expr},
                     .nodes = {},
                     .arguments = std::vector<Vector>(expr.children.size())}) {
  for (size_t i = 1; i < expr.children.size(); ++i) {
    call_->nodes.push_back(EvalNode::Make(*expr.children[i], context));
  }
}

InPlaceChange::~InPlaceChange() = default;

std::unique_ptr<InPlaceChange> InPlaceChange::Make(const Expr& expr, uint32_t slot,
                                                   EvalContext& context) {
  if (expr.kind != ExprKind::kFunction || expr.children.empty()) return nullptr;
  const auto& function = As<FunctionExpr>(expr);
  const Expr& variable = *expr.children[0];
  if (variable.kind != ExprKind::kParameter || As<ParameterExpr>(variable).slot != slot ||
      variable.type.oid != expr.type.oid || expr.physical != PhysicalType::kVarlen) {
    return nullptr;
  }
  Kind kind;
  if (function.function == GetInternalFunction(InternalFunction::kArraySetElement)) {
    // Points and boxes have parts like arrays, but lie otherwise.
    if (geometry::PartTypeOf(expr.type.oid) != kInvalidOid) return nullptr;
    kind = Kind::kSetElement;
  } else if (function.function->oid == kArrayAppend) {
    kind = Kind::kAppendElement;
  } else if (function.function->oid == kTextConcatenation) {
    kind = Kind::kAppendText;
  } else {
    return nullptr;
  }
  return std::unique_ptr<InPlaceChange>(new InPlaceChange(kind, function, context));
}

bool InPlaceChange::Change(Value* variable) const {
  if (variable->is_null()) return false;
  const std::vector<Vector>& arguments = call_->arguments;
  std::string& bytes = BytesOf(variable);
  if (kind_ == Kind::kAppendText) {
    if (arguments[1].IsNull(0)) return false;
    const std::string_view more = arguments[1].View(0);
    if (bytes.size() + more.size() > kTextBytesMax) return false;
    bytes.append(more);
    return true;
  }
  int32_t subscripts[kArrayDimensionsMax];
  size_t count = arguments.size() - 2;
  if (kind_ == Kind::kAppendElement) {
    const ArrayReader array(bytes);
    if (array.dimension_count() != 1) return false;
    const int64_t next = int64_t{array.lower_bound(0)} + array.dimension(0);
    if (next > INT32_MAX) return false;
    subscripts[0] = static_cast<int32_t>(next);
    count = 1;
  } else {
    if (count > kArrayDimensionsMax) return false;
    for (size_t i = 0; i < count; ++i) {
      if (arguments[i + 2].IsNull(0)) return false;
      subscripts[i] = arguments[i + 2].At<int32_t>(0);
    }
  }
  return EditArrayElement({subscripts, count}, arguments[1], 0, &bytes);
}

Result<bool> InPlaceChange::Apply(Value* variable, Value* out) {
  bool is_changed = false;
  const auto apply = [&]() -> Status {
    Chunk row;
    row.SetRowCount(1);
    for (size_t i = 1; i < call_->arguments.size(); ++i) {
      HELIOS_TRY(call_->nodes[i - 1]->Evaluate(row, &call_->arguments[i]));
    }
    is_changed = Change(variable);
    if (is_changed) return Status::Ok();
    call_->arguments[0] = ShowInPlace(*variable, *call_->variable);
    Vector result;
    HELIOS_TRY(call_->caller.Call(ArgumentList(call_->arguments), 1, &result));
    *out = Value::FromVector(result, 0);
    return Status::Ok();
  };
  Status status = RunBounded(LimitsOf(call_->nodes[0]->context()), apply);
  // Long values are not kept until the next call, which may never come.
  for (Vector& argument : call_->arguments) argument = Vector();
  HELIOS_TRY(std::move(status));
  return is_changed;
}

}  // namespace helios::expr
