// Arithmetic and comparisons of numerics, done on scaled integers by the functions of bigint. What
// has no scaled form, and what would overflow, goes to the functions of numeric.

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "common/expr/function_registry.h"
#include "common/expr/internal/eval_node.h"
#include "common/expr/internal/hot_loop.h"
#include "common/expr/internal/number_steps.h"
#include "common/types/numeric/scaled.h"
#include "common/types/sized_types.h"

namespace helios::expr {
namespace {

// The function of bigints that does the same on scaled coefficients.
struct ScaledTwin {
  enum class Scale : uint8_t {
    kCommon,  // Both sides are brought to the larger scale, which is the result's.
    kSum,     // The result's scale is the sum of both.
  };
  const ScalarFunction* function = nullptr;
  Scale scale = Scale::kCommon;
};

const ScaledTwin* FindTwin(const ScalarFunction& function) {
  static const auto* const twins = [] {
    struct Pair {
      std::string_view of_numeric;
      std::string_view of_bigint;
      ScaledTwin::Scale scale;
    };
    using enum ScaledTwin::Scale;
    static constexpr Pair kPairs[] = {
        {"numeric_add", "int8pl", kCommon}, {"numeric_sub", "int8mi", kCommon},
        {"numeric_mul", "int8mul", kSum},   {"numeric_eq", "int8eq", kCommon},
        {"numeric_ne", "int8ne", kCommon},  {"numeric_lt", "int8lt", kCommon},
        {"numeric_le", "int8le", kCommon},  {"numeric_gt", "int8gt", kCommon},
        {"numeric_ge", "int8ge", kCommon},  {"numeric_mod", "int8mod", kCommon},
    };
    auto* const map = new std::unordered_map<const ScalarFunction*, ScaledTwin>();
    constexpr Oid kNumerics[] = {type_oid::kNumeric, type_oid::kNumeric};
    constexpr Oid kBigints[] = {type_oid::kInt8, type_oid::kInt8};
    for (const Pair& pair : kPairs) {
      const ScalarFunction* const twin = FindFunction(pair.of_bigint, kBigints);
      HELIOS_CHECK(twin != nullptr);
      map->emplace(FindFunction(pair.of_numeric, kNumerics), ScaledTwin{twin, pair.scale});
    }
    return map;
  }();
  const auto found = twins->find(&function);
  return found == twins->end() ? nullptr : &found->second;
}

// After values without a scaled form so many chunks are not tried.
constexpr int kChunksWithoutTry = 15;

// A node whose own result may be scaled.
class ScalingNode : public EvalNode {
 public:
  using EvalNode::EvalNode;

  Status DoEvaluate(const Chunk& input, Vector* out) final {
    HELIOS_TRY(DoEvaluateNumbers(input, out));
    EncodeNumbers(input.row_count(), out);
    out->SetType(expr_.type);
    return Status::Ok();
  }
};

// A function or a cast that has a NumberStep.
class StepNode : public ScalingNode {
 public:
  StepNode(const Expr& expr, EvalContext& context, const ScalarFunction& function, NumberStep step)
      : ScalingNode(expr, context),
        step_(step),
        kernel_(function, expr.type, expr.physical, TypesOf(expr.children), context) {}

  Status DoEvaluateNumbers(const Chunk& input, Vector* out) override {
    std::array<Vector, 2> both;
    const std::span<Vector> values(both.data(), kernel_.function().arguments.size());
    if (input.row_count() > 1 && !std::exchange(has_told_child_, true)) TellRounding();
    for (size_t i = 0; i < child_count(); ++i)
      HELIOS_TRY(child(i).EvaluateNumbers(input, &values[i]));
    if (child_count() < values.size()) values[1] = Value::Int4(expr_.type.typmod).ToConstant();
    if (rounded_to_ >= 0 && DivideForRounding(values, input.row_count(), rounded_to_, out))
      return Status::Ok();
    if (!std::ranges::all_of(values, &Vector::is_constant) &&
        step_(values, input.row_count(), out)) {
      return Status::Ok();
    }
    for (Vector& value : values) EncodeNumbers(input.row_count(), &value);
    return kernel_.Call(ArgumentList(values), input.row_count(), out);
  }

 private:
  // A quotient that is only rounded needs few digits.
  void TellRounding() {
    constexpr std::string_view kRounding[] = {"round",   "trunc", "floor", "ceil",
                                              "ceiling", "int4",  "int8"};
    auto* const quotient = dynamic_cast<StepNode*>(&child(0));
    if (quotient == nullptr || quotient->kernel_.function().name != "numeric_div" ||
        std::ranges::count(kRounding, kernel_.function().name) == 0)
      return;
    if (child_count() == 1) {
      quotient->rounded_to_ = 0;
    } else if (expr_.children[1]->kind == ExprKind::kConstant) {
      const Value& digits = As<ConstantExpr>(*expr_.children[1]).value;
      if (!digits.is_null()) quotient->rounded_to_ = digits.As<int32_t>();
    }
  }

  const NumberStep step_;
  FunctionCaller kernel_;
  bool has_told_child_ = false;
  int32_t rounded_to_ = -1;  // Of a quotient: the scale that its parent keeps.
};

// Null: the function has no step.
std::unique_ptr<EvalNode> MakeStepNode(const Expr& expr, EvalContext& context,
                                       const ScalarFunction& function) {
  const NumberStep step = function.oid < kFirstUserOid && !function.is_of_dialect
                              ? FindNumberStep(function.name)
                              : nullptr;
  return step == nullptr ? nullptr : std::make_unique<StepNode>(expr, context, function, step);
}

// The kernel of extract() takes a scaled vector as leave to give one.
class ExtractNode : public ScalingNode {
 public:
  ExtractNode(const FunctionExpr& expr, EvalContext& context)
      : ScalingNode(expr, context),
        kernel_(*expr.function, ScaledType(0), PhysicalType::kInt64, TypesOf(expr.children),
                context) {}

  Status DoEvaluateNumbers(const Chunk& input, Vector* out) override {
    std::vector<Vector> values;
    HELIOS_TRY(EvaluateChildren(input, &values));
    return kernel_.Call(ArgumentList(values), input.row_count(), out);
  }
  void DoForget() override { kernel_.Forget(); }

 private:
  FunctionCaller kernel_;
};

class NumberNode : public ScalingNode {
 public:
  NumberNode(const FunctionExpr& expr, EvalContext& context, const ScaledTwin& twin)
      : ScalingNode(expr, context),
        twin_(twin),
        scaled_(*twin.function, {twin.function->result}, PhysicalTypeOf(twin.function->result),
                {{type_oid::kInt8}, {type_oid::kInt8}}, context, &expr),
        encoded_(*expr.function, expr.type, expr.physical, TypesOf(expr.children), context, &expr),
        gives_number_(expr.type.oid == type_oid::kNumeric) {}

  Status DoEvaluateNumbers(const Chunk& input, Vector* out) override {
    const size_t row_count = input.row_count();
    HELIOS_TRY(const bool is_scaled, EvaluateArguments(input));
    if (is_scaled) {
      Status status = scaled_.Call(ArgumentList(values_), row_count, out);
      if (status.ok()) {
        if (gives_number_) out->SetType(ScaledType(scale_));
        return status;
      }
      // A result needs more than 64 bits.
      if (!status.Is(ErrorCode::kNumericOutOfRange)) return status;
      EncodeArguments(row_count);
    }
    return encoded_.Call(ArgumentList(values_), row_count, out);
  }

  Status DoSelect(const Chunk& input, Selection* out) override {
    const size_t row_count = input.row_count();
    HELIOS_TRY(const bool is_scaled, EvaluateArguments(input));
    const ArgumentList arguments(values_);
    const bool all_constant = values_[0].is_constant() && values_[1].is_constant();
    const auto is_null = [](const Vector& value) { return value.is_constant() && value.IsNull(0); };
    if (std::ranges::any_of(values_, is_null)) {
      out->clear();
      return Status::Ok();
    }
    if (is_scaled && !all_constant && twin_.function->select != nullptr) {
      twin_.function->select(arguments, row_count, out);
      return Status::Ok();
    }
    Vector result;
    HELIOS_TRY((is_scaled ? scaled_ : encoded_).Call(arguments, row_count, &result));
    SelectTrue(result, row_count, out);
    return Status::Ok();
  }

  void DoForget() override {
    values_.clear();
    scaled_.Forget();
    encoded_.Forget();
    chunks_without_try_ = 0;
  }

 private:
  // True: both are scaled, as the twin wants them. False: both are encoded.
  Result<bool> EvaluateArguments(const Chunk& input) {
    values_.resize(2);
    for (size_t i = 0; i < values_.size(); ++i) {
      HELIOS_TRY(child(i).EvaluateNumbers(input, &values_[i]));
    }
    if (ScaleArguments(input.row_count())) return true;
    EncodeArguments(input.row_count());
    return false;
  }

  bool ScaleArguments(size_t row_count) {
    if (chunks_without_try_ > 0) {
      --chunks_without_try_;
      return false;
    }
    if (!ScaleNumbers(row_count, &values_[0]) || !ScaleNumbers(row_count, &values_[1])) {
      chunks_without_try_ = kChunksWithoutTry;
      return false;
    }
    const int32_t left = ScaleOf(values_[0]);
    const int32_t right = ScaleOf(values_[1]);
    if (twin_.scale == ScaledTwin::Scale::kSum) {
      scale_ = left + right;
      return scale_ <= kScaledScaleMax;
    }
    scale_ = std::max(left, right);
    return RaiseScale(scale_, row_count, &values_[left < right ? 0 : 1]);
  }

  void EncodeArguments(size_t row_count) {
    for (Vector& value : values_) EncodeNumbers(row_count, &value);
  }

  const ScaledTwin& twin_;
  FunctionCaller scaled_;
  FunctionCaller encoded_;
  const bool gives_number_;
  std::vector<Vector> values_;
  int32_t scale_ = 0;  // Of the scaled result.
  int chunks_without_try_ = 0;
};

// An integer as a numeric: the same integer, with scale 0.
template <typename T>
class IntegerToNumericNode : public ScalingNode {
 public:
  using ScalingNode::ScalingNode;

  Status DoEvaluateNumbers(const Chunk& input, Vector* out) override {
    Vector value;
    HELIOS_TRY(child(0).Evaluate(input, &value));
    if constexpr (sizeof(T) == sizeof(int64_t)) {
      *out = std::move(value);
      out->SetType(ScaledType(0));
      return Status::Ok();
    }
    const size_t count = value.is_constant() ? 1 : input.row_count();
    Vector result(ScaledType(0), PhysicalType::kInt64, count);
    int64_t* const to = result.template Data<int64_t>();
    std::copy_n(FixedArgument<T>(value, count).data, count, to);
    for (size_t row = 0; row < count && !value.validity().AllValid(); ++row) {
      if (value.IsNull(row)) result.SetNull(row);
    }
    if (value.is_constant()) result.MakeConstant();
    *out = std::move(result);
    return Status::Ok();
  }
};

}  // namespace

std::unique_ptr<EvalNode> MakeNumberNode(const FunctionExpr& expr, EvalContext& context) {
  const std::vector<Oid>& arguments = expr.function->arguments;
  if (expr.function->name == "extract" && expr.function->oid < kFirstUserOid) {
    return std::make_unique<ExtractNode>(expr, context);
  }
  if (arguments.empty() || arguments[0] != type_oid::kNumeric) return nullptr;
  const ScaledTwin* const twin = FindTwin(*expr.function);
  return twin == nullptr ? MakeStepNode(expr, context, *expr.function)
                         : std::make_unique<NumberNode>(expr, context, *twin);
}

std::unique_ptr<EvalNode> MakeNumberCastNode(const CastExpr& expr, EvalContext& context) {
  if (expr.method == CastExpr::Method::kLength) {
    static constexpr Oid kArguments[] = {type_oid::kNumeric, type_oid::kInt4};
    static const ScalarFunction* const fit = FindFunction("numeric", kArguments);
    return expr.type.oid == type_oid::kNumeric && expr.type.typmod >= 0 && expr.type != kUnsigned64
               ? MakeStepNode(expr, context, *fit)
               : nullptr;
  }
  if (expr.function->arguments[0] == type_oid::kNumeric)
    return MakeStepNode(expr, context, *expr.function);
  if (expr.type.oid != type_oid::kNumeric || expr.type.typmod >= 0) return nullptr;
  switch (expr.function->arguments[0]) {
    case type_oid::kInt2:
      return std::make_unique<IntegerToNumericNode<int16_t>>(expr, context);
    case type_oid::kInt4:
      return std::make_unique<IntegerToNumericNode<int32_t>>(expr, context);
    case type_oid::kInt8:
      return std::make_unique<IntegerToNumericNode<int64_t>>(expr, context);
    default:
      return nullptr;
  }
}

}  // namespace helios::expr
