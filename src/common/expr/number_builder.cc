#include "common/expr/number_builder.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/stack.h"
#include "common/expr/function.h"

namespace helios::expr {
namespace {

using Op = NumberProgram::Op;

// Larger programs are not worth their memory.
constexpr size_t kStepsMax = 1 << 14;
constexpr size_t kRegistersMax = 1 << 14;

enum class Family : uint8_t { kInteger, kFloat, kNumeric, kBool, kOther };

Family FamilyOf(SqlType type) {
  if (IsIntegerType(type.oid)) return Family::kInteger;
  if (type.oid == type_oid::kFloat8) return Family::kFloat;
  if (type.oid == type_oid::kNumeric) return Family::kNumeric;
  return type.oid == type_oid::kBool ? Family::kBool : Family::kOther;
}

// The steps of a function, for each family of arguments; kFail: none. Comparisons of conditions are
// those of integers.
struct Known {
  std::string_view name;
  Op integer = Op::kFail;
  Op floating = Op::kFail;
  Op numeric = Op::kFail;
  bool is_comparison = false;
  bool is_swapped = false;  // a > b is b < a.
};
constexpr Known kBinary[] = {
    {"pl", Op::kAdd, Op::kFloatAdd},
    {"add", Op::kFail, Op::kFail, Op::kNumericAdd},
    {"mi", Op::kSubtract, Op::kFloatSubtract},
    {"sub", Op::kFail, Op::kFail, Op::kNumericSubtract},
    {"mul", Op::kMultiply, Op::kFloatMultiply, Op::kNumericMultiply},
    {"div", Op::kDivide, Op::kFloatDivide},
    {"mod", Op::kModulo},
    {"and", Op::kBitAnd},
    {"or", Op::kBitOr},
    {"xor", Op::kBitXor},
    {"shl", Op::kShiftLeft},
    {"shr", Op::kShiftRight},
    {"eq", Op::kEqual, Op::kFloatEqual, Op::kNumericEqual, true},
    {"ne", Op::kNotEqual, Op::kFloatNotEqual, Op::kNumericNotEqual, true},
    {"lt", Op::kLess, Op::kFloatLess, Op::kNumericLess, true},
    {"le", Op::kLessEqual, Op::kFloatLessEqual, Op::kNumericLessEqual, true},
    {"gt", Op::kLess, Op::kFloatLess, Op::kNumericLess, true, true},
    {"ge", Op::kLessEqual, Op::kFloatLessEqual, Op::kNumericLessEqual, true, true},
};
constexpr Known kUnary[] = {
    {"um", Op::kNegate, Op::kFloatNegate},
    {"uminus", Op::kFail, Op::kFail, Op::kNumericNegate},
    {"abs", Op::kAbs, Op::kFloatAbs, Op::kNumericAbs},
    {"not", Op::kBitNot},
    {"sqrt", Op::kFail, Op::kFloatSqrt},
    {"dsqrt", Op::kFail, Op::kFloatSqrt},
};

// PostgreSQL names the functions of operators after their types: int84pl, float8lt, numeric_add.
std::string_view WithoutType(std::string_view name) {
  if (name.starts_with("int")) {
    const size_t end = name.find_first_not_of("248", 3);
    return end == std::string_view::npos ? name : name.substr(end);
  }
  for (const std::string_view prefix : {"float8", "numeric_", "bool"}) {
    if (name.starts_with(prefix)) return name.substr(prefix.size());
  }
  return name;
}

const Known* Find(std::span<const Known> known, std::string_view name) {
  const auto found = std::ranges::find(known, name, &Known::name);
  return found == known.end() ? nullptr : &*found;
}

Op OpFor(const Known& known, Family family) {
  switch (family) {
    case Family::kInteger:
      return known.integer;
    case Family::kFloat:
      return known.floating;
    case Family::kNumeric:
      return known.numeric;
    case Family::kBool:
      return known.is_comparison ? known.integer : Op::kFail;
    case Family::kOther:
      break;
  }
  return Op::kFail;
}

}  // namespace

NumberBuilder::Register NumberBuilder::NewRegister() {
  if (program_.registers_.size() == kRegistersMax) {
    is_too_large_ = true;
    return 0;
  }
  program_.registers_.emplace_back();
  return static_cast<Register>(program_.registers_.size() - 1);
}

uint32_t NumberBuilder::Append(Step step) {
  redirectable_ = UINT32_MAX;
  if (program_.steps_.size() == kStepsMax) {
    is_too_large_ = true;
    return kStepsMax - 1;
  }
  program_.steps_.push_back(step);
  return position() - 1;
}

void NumberBuilder::LandHere(uint32_t step) {
  program_.steps_[step].target = position();
  redirectable_ = UINT32_MAX;
}

void NumberBuilder::Truncate(uint32_t position) {
  program_.steps_.resize(position);
  redirectable_ = UINT32_MAX;
}

NumberProgram NumberBuilder::Finish() {
  HELIOS_CHECK(!program_.steps_.empty());
  return std::move(program_);
}

NumberBuilder::Operand NumberBuilder::Temporary(SqlType type) { return {NewRegister(), type}; }

NumberBuilder::Operand NumberBuilder::Compute(Step step, SqlType type) {
  const Operand result = Temporary(type);
  step.to = result.at;
  redirectable_ = Append(step);
  return result;
}

std::optional<NumberBuilder::Operand> NumberBuilder::Variable(uint32_t slot, SqlType type) {
  if (!HasNumbers(type)) return std::nullopt;
  const auto found = std::ranges::find(program_.variables_, slot, &NumberProgram::Variable::slot);
  if (found == program_.variables_.end()) {
    const Operand made = Temporary(type);
    program_.variables_.push_back({slot, type, made.at});
    return made;
  }
  if (found->type.oid != type.oid) return std::nullopt;
  return Operand{found->at, found->type};
}

std::optional<NumberBuilder::Operand> NumberBuilder::Constant(const Value& value) {
  Number number;
  if (!HasNumbers(value.type()) || !NumberOf(value, value.type(), &number)) return std::nullopt;
  const Operand made = Temporary(value.type());
  program_.registers_[made.at] = number;
  return made;
}

NumberBuilder::Operand NumberBuilder::Integer(int64_t value, SqlType type) {
  const Operand made = Temporary(type);
  program_.registers_[made.at] = {value, 0, false};
  return made;
}

std::optional<NumberBuilder::Operand> NumberBuilder::Convert(Operand from, SqlType to) {
  std::optional<Step> step = FindConversion(from.type, to);
  if (!step) return std::nullopt;
  // An integer has no scale to overwrite that of a numeric: it has to be moved as a whole.
  const bool changes_family = FamilyOf(from.type) != FamilyOf(to);
  if (step->op == Op::kMove && !changes_family) return Operand{from.at, to};
  step->a = from.at;
  return Compute(*step, to);
}

void NumberBuilder::NoteWritten(Operand variable) {
  for (NumberProgram::Variable& known : program_.variables_) {
    if (known.at == variable.at) known.is_written = true;
  }
}

void NumberBuilder::Assign(Operand to, Operand value) {
  NoteWritten(to);
  if (redirectable_ < position() && program_.steps_[redirectable_].to == value.at) {
    program_.steps_[redirectable_].to = to.at;
    redirectable_ = UINT32_MAX;
    return;
  }
  Append({.op = Op::kMove, .to = to.at, .a = value.at});
}

void NumberBuilder::SetNull(Operand to) {
  NoteWritten(to);
  Append({.op = Op::kSetNull, .to = to.at});
}

std::optional<NumberBuilder::Operand> NumberBuilder::Add(const Expr& expr) {
  if (StackIsLow() || is_too_large_) return std::nullopt;
  switch (expr.kind) {
    case ExprKind::kConstant:
      return Constant(As<ConstantExpr>(expr).value);
    case ExprKind::kParameter:
      return Variable(As<ParameterExpr>(expr).slot, expr.type);
    case ExprKind::kFunction:
      return AddFunction(As<FunctionExpr>(expr));
    case ExprKind::kAnd:
    case ExprKind::kOr:
      return AddLogic(expr, expr.kind == ExprKind::kOr);
    case ExprKind::kNot:
    case ExprKind::kIsNull:
    case ExprKind::kIsBool:
      return AddTest(expr);
    case ExprKind::kCase:
      return AddCase(expr);
    case ExprKind::kCoalesce:
      return AddCoalesce(expr);
    case ExprKind::kMinMax:
      return AddMinMax(As<MinMaxExpr>(expr));
    case ExprKind::kCast:
      return AddCast(As<CastExpr>(expr));
    default:
      return std::nullopt;
  }
}

std::optional<NumberBuilder::Operand> NumberBuilder::AddFunction(const FunctionExpr& call) {
  const ScalarFunction& function = *call.function;
  const size_t count = call.children.size();
  if (function.oid >= kFirstUserOid || !function.strict || count == 0 || count > 2) {
    return std::nullopt;
  }
  const Known* const known =
      Find(count == 1 ? std::span<const Known>(kUnary) : kBinary, WithoutType(function.name));
  if (known == nullptr || !HasNumbers(call.type)) return std::nullopt;
  const Found a = Add(*call.children[0]);
  if (!a) return std::nullopt;
  const Found b = count == 1 ? a : Add(*call.children[1]);
  if (!b || FamilyOf(a->type) != FamilyOf(b->type)) return std::nullopt;
  Step step;
  step.op = OpFor(*known, FamilyOf(a->type));
  if (step.op == Op::kFail) return std::nullopt;
  step.shift = IntegerShift(call.type);
  step.a = known->is_swapped ? b->at : a->at;
  step.b = known->is_swapped ? a->at : b->at;
  return Compute(step, call.type);
}

// Each child may decide the result. Those behind it are then passed over, with their errors.
std::optional<NumberBuilder::Operand> NumberBuilder::AddLogic(const Expr& expr, bool decisive) {
  const Operand result = Temporary(expr.type);
  std::vector<uint32_t> jumps;
  for (size_t i = 0; i < expr.children.size(); ++i) {
    if (i > 0) {
      jumps.push_back(
          Append({.op = decisive ? Op::kJumpIfTrue : Op::kJumpIfFalse, .a = result.at}));
    }
    const Found value = Add(*expr.children[i]);
    if (!value || value->type.oid != type_oid::kBool) return std::nullopt;
    if (i == 0) {
      Assign(result, *value);
    } else {
      Append(
          {.op = decisive ? Op::kOr : Op::kAnd, .to = result.at, .a = result.at, .b = value->at});
    }
  }
  for (const uint32_t jump : jumps) LandHere(jump);
  return result;
}

std::optional<NumberBuilder::Operand> NumberBuilder::AddTest(const Expr& expr) {
  const Found value = Add(*expr.children[0]);
  if (!value) return std::nullopt;
  Step step;
  step.a = value->at;
  bool is_negated = false;
  if (expr.kind == ExprKind::kIsNull) {
    step.op = As<IsNullExpr>(expr).negated ? Op::kIsNotNull : Op::kIsNull;
  } else if (value->type.oid != type_oid::kBool) {
    return std::nullopt;
  } else if (expr.kind == ExprKind::kNot) {
    step.op = Op::kNot;
  } else {
    const auto& test = As<IsBoolExpr>(expr);
    step.op = test.test == IsBoolExpr::Test::kTrue    ? Op::kIsTrue
              : test.test == IsBoolExpr::Test::kFalse ? Op::kIsFalse
                                                      : Op::kIsNull;
    is_negated = test.negated;
  }
  const Operand result = Compute(step, expr.type);
  return is_negated ? Compute({.op = Op::kNot, .a = result.at}, expr.type) : result;
}

std::optional<NumberBuilder::Operand> NumberBuilder::AddCase(const Expr& expr) {
  if (!HasNumbers(expr.type)) return std::nullopt;
  const Operand result = Temporary(expr.type);
  std::vector<uint32_t> ends;
  const auto take = [&](const Expr& branch) {
    const Found value = Add(branch);
    if (!value || value->type.oid != expr.type.oid) return false;
    Assign(result, *value);
    return true;
  };
  const size_t count = expr.children.size();
  for (size_t i = 0; i + 1 < count; i += 2) {
    const Found condition = Add(*expr.children[i]);
    if (!condition || condition->type.oid != type_oid::kBool) return std::nullopt;
    const uint32_t next = Append({.op = Op::kJumpIfNotTrue, .a = condition->at});
    if (!take(*expr.children[i + 1])) return std::nullopt;
    ends.push_back(Append({.op = Op::kJump}));
    LandHere(next);
  }
  if (count % 2 == 0) {
    SetNull(result);
  } else if (!take(*expr.children.back())) {
    return std::nullopt;
  }
  for (const uint32_t end : ends) LandHere(end);
  return result;
}

std::optional<NumberBuilder::Operand> NumberBuilder::AddCoalesce(const Expr& expr) {
  if (!HasNumbers(expr.type)) return std::nullopt;
  const Operand result = Temporary(expr.type);
  std::vector<uint32_t> ends;
  for (const ExprPtr& child : expr.children) {
    const Found value = Add(*child);
    if (!value || value->type.oid != expr.type.oid) return std::nullopt;
    Assign(result, *value);
    ends.push_back(Append({.op = Op::kJumpIfNotNull, .a = result.at}));
  }
  for (const uint32_t end : ends) LandHere(end);
  return result;
}

// A child wins if it is beyond the best one so far, or if there is none yet.
std::optional<NumberBuilder::Operand> NumberBuilder::AddMinMax(const MinMaxExpr& expr) {
  const Op less = OpFor(*Find(kBinary, "lt"), FamilyOf(expr.type));
  if (less == Op::kFail) return std::nullopt;
  const Operand best = Temporary(expr.type);
  for (size_t i = 0; i < expr.children.size(); ++i) {
    const Found value = Add(*expr.children[i]);
    if (!value || value->type.oid != expr.type.oid) return std::nullopt;
    if (i == 0) {
      Assign(best, *value);
      continue;
    }
    Step compare{.op = less, .a = value->at, .b = best.at};
    if (expr.greatest) std::swap(compare.a, compare.b);
    const Operand wins = Compute(compare, {type_oid::kBool});
    const uint32_t take = Append({.op = Op::kJumpIfTrue, .a = wins.at});
    const uint32_t keep = Append({.op = Op::kJumpIfNotNull, .a = best.at});
    LandHere(take);
    Append({.op = Op::kMove, .to = best.at, .a = value->at});
    LandHere(keep);
  }
  return best;
}

std::optional<NumberBuilder::Operand> NumberBuilder::AddCast(const CastExpr& cast) {
  const bool is_function = cast.method == CastExpr::Method::kFunction && cast.function != nullptr &&
                           cast.function->oid < kFirstUserOid;
  // To the precision and the scale of a numeric.
  const bool is_length =
      cast.method == CastExpr::Method::kLength && cast.type.oid == type_oid::kNumeric;
  if (!is_function && !is_length) return std::nullopt;
  const Found value = Add(*cast.children[0]);
  return value ? Convert(*value, cast.type) : std::nullopt;
}

}  // namespace helios::expr
