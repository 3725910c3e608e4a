#include "common/expr/number_program.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <limits>

#include "common/types/numeric/scaled.h"

namespace helios::expr {
namespace {

using Op = NumberProgram::Op;
using Step = NumberProgram::Step;

// The largest power of ten that 64 bits hold, and all below it.
constexpr auto kPowersOfTen = [] {
  std::array<int64_t, 19> powers{1};
  for (size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();

// Keeps the low bits that an integer type has, and extends their sign.
int64_t Cut(int64_t value, uint8_t shift) {
  return static_cast<int64_t>(static_cast<uint64_t>(value) << shift) >> shift;
}
bool Fits(int64_t value, uint8_t shift) { return Cut(value, shift) == value; }

double FloatOf(const Number& number) { return std::bit_cast<double>(number.bits); }

void SetInteger(int64_t value, Number* to) {
  to->bits = value;
  to->is_null = false;
}
void SetFloat(double value, Number* to) { SetInteger(std::bit_cast<int64_t>(value), to); }

// `compute(a, b, &to)` is false where the general evaluator has to answer.
template <typename Compute>
bool FromTwo(const Step& step, Number* registers, Compute compute) {
  const Number& a = registers[step.a];
  const Number& b = registers[step.b];
  Number& to = registers[step.to];
  if (a.is_null || b.is_null) {
    to.is_null = true;
    return true;
  }
  return compute(a, b, &to);
}
template <typename Compute>
bool FromOne(const Step& step, Number* registers, Compute compute) {
  const Number& a = registers[step.a];
  Number& to = registers[step.to];
  if (a.is_null) {
    to.is_null = true;
    return true;
  }
  return compute(a, &to);
}

// --- integers

// `compute(a, b, &result)` returns whether 64 bits were too few.
template <typename Compute>
bool Integers(const Step& step, Number* registers, Compute compute) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    int64_t result = 0;
    if (compute(a.bits, b.bits, &result) || !Fits(result, step.shift)) [[unlikely]]
      return false;
    SetInteger(result, to);
    return true;
  });
}
bool Add(const Step& step, Number* registers) {
  return Integers(step, registers, [](int64_t a, int64_t b, int64_t* result) {
    return __builtin_add_overflow(a, b, result);
  });
}
bool Subtract(const Step& step, Number* registers) {
  return Integers(step, registers, [](int64_t a, int64_t b, int64_t* result) {
    return __builtin_sub_overflow(a, b, result);
  });
}
bool Multiply(const Step& step, Number* registers) {
  return Integers(step, registers, [](int64_t a, int64_t b, int64_t* result) {
    return __builtin_mul_overflow(a, b, result);
  });
}
// Processors divide 32 bits several times faster than 64.
bool AreShort(int64_t a, int64_t b) { return (static_cast<uint64_t>(a | b) >> 32) == 0; }
bool Divide(const Step& step, Number* registers) {
  return Integers(step, registers, [](int64_t a, int64_t b, int64_t* result) {
    if (b == 0 || (b == -1 && a == std::numeric_limits<int64_t>::min())) return true;
    *result = AreShort(a, b) ? static_cast<uint32_t>(a) / static_cast<uint32_t>(b) : a / b;
    return false;
  });
}
bool Modulo(const Step& step, Number* registers) {
  return Integers(step, registers, [](int64_t a, int64_t b, int64_t* result) {
    if (b == 0) return true;
    if (AreShort(a, b)) {
      *result = static_cast<uint32_t>(a) % static_cast<uint32_t>(b);
    } else {
      *result = b == -1 ? 0 : a % b;
    }
    return false;
  });
}
template <typename Compute>
bool Bits(const Step& step, Number* registers, Compute compute) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    SetInteger(compute(a.bits, b.bits), to);
    return true;
  });
}
bool BitAnd(const Step& step, Number* registers) { return Bits(step, registers, std::bit_and<>()); }
bool BitOr(const Step& step, Number* registers) { return Bits(step, registers, std::bit_or<>()); }
bool BitXor(const Step& step, Number* registers) { return Bits(step, registers, std::bit_xor<>()); }
// The count is taken modulo the width of int, or of bigint.
int64_t ShiftCount(int64_t count, uint8_t shift) { return count & (shift == 0 ? 63 : 31); }
bool ShiftLeft(const Step& step, Number* registers) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    const uint64_t shifted = static_cast<uint64_t>(a.bits) << ShiftCount(b.bits, step.shift);
    SetInteger(Cut(static_cast<int64_t>(shifted), step.shift), to);
    return true;
  });
}
bool ShiftRight(const Step& step, Number* registers) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    SetInteger(a.bits >> ShiftCount(b.bits, step.shift), to);
    return true;
  });
}
bool Negate(const Step& step, Number* registers) {
  return FromOne(step, registers, [&](const Number& a, Number* to) {
    int64_t result = 0;
    if (__builtin_sub_overflow(int64_t{0}, a.bits, &result) || !Fits(result, step.shift)) {
      return false;
    }
    SetInteger(result, to);
    return true;
  });
}
bool Abs(const Step& step, Number* registers) {
  if (!registers[step.a].is_null && registers[step.a].bits < 0) return Negate(step, registers);
  registers[step.to] = registers[step.a];
  return true;
}
bool BitNot(const Step& step, Number* registers) {
  return FromOne(step, registers, [](const Number& a, Number* to) {
    SetInteger(~a.bits, to);
    return true;
  });
}
bool Not(const Step& step, Number* registers) {
  return FromOne(step, registers, [](const Number& a, Number* to) {
    SetInteger(a.bits ^ 1, to);
    return true;
  });
}
bool Narrow(const Step& step, Number* registers) {
  return FromOne(step, registers, [&](const Number& a, Number* to) {
    if (!Fits(a.bits, step.shift)) return false;
    SetInteger(a.bits, to);
    return true;
  });
}

template <typename Test>
bool CompareIntegers(const Step& step, Number* registers, Test test) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    SetInteger(test(a.bits, b.bits) ? 1 : 0, to);
    return true;
  });
}
bool Equal(const Step& step, Number* registers) {
  return CompareIntegers(step, registers, std::equal_to<>());
}
bool NotEqual(const Step& step, Number* registers) {
  return CompareIntegers(step, registers, std::not_equal_to<>());
}
bool Less(const Step& step, Number* registers) {
  return CompareIntegers(step, registers, std::less<>());
}
bool LessEqual(const Step& step, Number* registers) {
  return CompareIntegers(step, registers, std::less_equal<>());
}

// --- double precision: what is not finite, and a product that is too small, goes the general way.

template <typename Compute>
bool Floats(const Step& step, Number* registers, Compute compute) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    const double result = compute(FloatOf(a), FloatOf(b));
    if (!std::isfinite(result)) return false;
    SetFloat(result, to);
    return true;
  });
}
constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();
bool FloatAdd(const Step& step, Number* registers) {
  return Floats(step, registers, std::plus<>());
}
bool FloatSubtract(const Step& step, Number* registers) {
  return Floats(step, registers, std::minus<>());
}
bool FloatMultiply(const Step& step, Number* registers) {
  return Floats(step, registers, [](double a, double b) {
    const double result = a * b;
    return result == 0 && a != 0 && b != 0 ? kUnknown : result;
  });
}
bool FloatDivide(const Step& step, Number* registers) {
  return Floats(step, registers, [](double a, double b) {
    if (b == 0) return kUnknown;
    const double result = a / b;
    return result == 0 && a != 0 ? kUnknown : result;
  });
}
template <typename Test>
bool CompareFloats(const Step& step, Number* registers, Test test) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    const double left = FloatOf(a);
    const double right = FloatOf(b);
    if (std::isunordered(left, right)) return false;
    SetInteger(test(left, right) ? 1 : 0, to);
    return true;
  });
}
bool FloatEqual(const Step& step, Number* registers) {
  return CompareFloats(step, registers, std::equal_to<>());
}
bool FloatNotEqual(const Step& step, Number* registers) {
  return CompareFloats(step, registers, std::not_equal_to<>());
}
bool FloatLess(const Step& step, Number* registers) {
  return CompareFloats(step, registers, std::less<>());
}
bool FloatLessEqual(const Step& step, Number* registers) {
  return CompareFloats(step, registers, std::less_equal<>());
}
bool FloatNegate(const Step& step, Number* registers) {
  return FromOne(step, registers, [](const Number& a, Number* to) {
    SetFloat(-FloatOf(a), to);
    return true;
  });
}
bool FloatAbs(const Step& step, Number* registers) {
  return FromOne(step, registers, [](const Number& a, Number* to) {
    SetFloat(std::fabs(FloatOf(a)), to);
    return true;
  });
}
bool FloatSqrt(const Step& step, Number* registers) {
  return FromOne(step, registers, [](const Number& a, Number* to) {
    if (!(FloatOf(a) >= 0)) return false;
    SetFloat(std::sqrt(FloatOf(a)), to);
    return true;
  });
}
bool IntegerToFloat(const Step& step, Number* registers) {
  return FromOne(step, registers, [](const Number& a, Number* to) {
    SetFloat(static_cast<double>(a.bits), to);
    return true;
  });
}
bool FloatToInteger(const Step& step, Number* registers) {
  return FromOne(step, registers, [&](const Number& a, Number* to) {
    constexpr double kEnd = 0x1p63;
    const double rounded = std::nearbyint(FloatOf(a));
    if (!(rounded >= -kEnd && rounded < kEnd)) return false;
    const auto result = static_cast<int64_t>(rounded);
    if (!Fits(result, step.shift)) return false;
    SetInteger(result, to);
    return true;
  });
}

// --- numerics

// The coefficients at the larger of both scales. False: one would not fit.
bool Align(const Number& a, const Number& b, int64_t* left, int64_t* right) {
  *left = a.bits;
  *right = b.bits;
  const int32_t raised_by = a.scale - b.scale;
  if (raised_by == 0) [[likely]]
    return true;
  const auto count = static_cast<size_t>(std::abs(raised_by));
  if (count >= kPowersOfTen.size()) return false;
  int64_t* const lower = raised_by < 0 ? left : right;
  return !__builtin_mul_overflow(*lower, kPowersOfTen[count], lower);
}
template <typename Compute>
bool SumNumerics(const Step& step, Number* registers, Compute compute) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    int64_t left;
    int64_t right;
    int64_t result = 0;
    if (!Align(a, b, &left, &right) || compute(left, right, &result)) return false;
    *to = {result, std::max(a.scale, b.scale), false};
    return true;
  });
}
bool NumericAdd(const Step& step, Number* registers) {
  return SumNumerics(step, registers, [](int64_t a, int64_t b, int64_t* result) {
    return __builtin_add_overflow(a, b, result);
  });
}
bool NumericSubtract(const Step& step, Number* registers) {
  return SumNumerics(step, registers, [](int64_t a, int64_t b, int64_t* result) {
    return __builtin_sub_overflow(a, b, result);
  });
}
bool NumericMultiply(const Step& step, Number* registers) {
  return FromTwo(step, registers, [](const Number& a, const Number& b, Number* to) {
    const int32_t scale = a.scale + b.scale;
    int64_t result = 0;
    if (__builtin_mul_overflow(a.bits, b.bits, &result) || scale > kScaledScaleMax) return false;
    *to = {result, scale, false};
    return true;
  });
}
template <typename Test>
bool CompareNumerics(const Step& step, Number* registers, Test test) {
  return FromTwo(step, registers, [&](const Number& a, const Number& b, Number* to) {
    int64_t left;
    int64_t right;
    if (!Align(a, b, &left, &right)) return false;
    *to = {test(left, right) ? 1 : 0, 0, false};
    return true;
  });
}
bool NumericEqual(const Step& step, Number* registers) {
  return CompareNumerics(step, registers, std::equal_to<>());
}
bool NumericNotEqual(const Step& step, Number* registers) {
  return CompareNumerics(step, registers, std::not_equal_to<>());
}
bool NumericLess(const Step& step, Number* registers) {
  return CompareNumerics(step, registers, std::less<>());
}
bool NumericLessEqual(const Step& step, Number* registers) {
  return CompareNumerics(step, registers, std::less_equal<>());
}
bool NumericNegate(const Step& step, Number* registers) {
  registers[step.to].scale = registers[step.a].scale;
  return Negate(step, registers);
}
bool NumericAbs(const Step& step, Number* registers) {
  registers[step.to].scale = registers[step.a].scale;
  return Abs(step, registers);
}
// Rounding is left to the general way.
bool NumericToInteger(const Step& step, Number* registers) {
  return FromOne(step, registers, [&](const Number& a, Number* to) {
    if (a.scale != 0 || !Fits(a.bits, step.shift)) return false;
    *to = {a.bits, 0, false};
    return true;
  });
}

bool NumericFit(const Step& step, Number* registers) {
  return FromOne(step, registers, [&](const Number& a, Number* to) {
    const int32_t scale = step.b;
    const auto distance = static_cast<size_t>(std::abs(a.scale - scale));
    if (distance >= kPowersOfTen.size()) return false;
    const int64_t factor = kPowersOfTen[distance];
    int64_t result = a.bits;
    if (a.scale > scale) {
      // Halves go away from zero.
      const int64_t rest = result % factor;
      result /= factor;
      if (std::abs(rest) * 2 >= factor) result += rest < 0 ? -1 : 1;
    } else if (__builtin_mul_overflow(result, factor, &result)) {
      return false;
    }
    // More digits than the table knows are more than 64 bits have.
    const auto bits = static_cast<uint64_t>(result);
    const uint64_t magnitude = result < 0 ? -bits : bits;
    if (step.target < kPowersOfTen.size() &&
        magnitude >= static_cast<uint64_t>(kPowersOfTen[step.target])) {
      return false;
    }
    *to = {result, scale, false};
    return true;
  });
}

// --- NULL and others

// Whether a condition is known and is `truth`.
bool Says(const Number& number, bool truth) {
  return !number.is_null && (number.bits != 0) == truth;
}

bool Move(const Step& step, Number* registers) {
  registers[step.to] = registers[step.a];
  return true;
}
// `decisive` is what one side needs to decide the result.
bool Join(const Step& step, Number* registers, bool decisive) {
  const Number& a = registers[step.a];
  const Number& b = registers[step.b];
  const bool is_decided = Says(a, decisive) || Says(b, decisive);
  const bool is_null = !is_decided && (a.is_null || b.is_null);
  registers[step.to] = {is_decided == decisive ? 1 : 0, 0, is_null};
  return true;
}
bool And(const Step& step, Number* registers) { return Join(step, registers, false); }
bool Or(const Step& step, Number* registers) { return Join(step, registers, true); }
bool SetTruth(const Step& step, Number* registers, bool truth) {
  registers[step.to] = {truth ? 1 : 0, 0, false};
  return true;
}
bool IsNull(const Step& step, Number* registers) {
  return SetTruth(step, registers, registers[step.a].is_null);
}
bool IsNotNull(const Step& step, Number* registers) {
  return SetTruth(step, registers, !registers[step.a].is_null);
}
bool IsTrue(const Step& step, Number* registers) {
  return SetTruth(step, registers, Says(registers[step.a], true));
}
bool IsFalse(const Step& step, Number* registers) {
  return SetTruth(step, registers, Says(registers[step.a], false));
}
bool SetNull(const Step& step, Number* registers) {
  registers[step.to] = Number();
  return true;
}
bool CheckNotNull(const Step& step, Number* registers) { return !registers[step.a].is_null; }
bool CheckPositive(const Step& step, Number* registers) {
  return !registers[step.a].is_null && registers[step.a].bits > 0;
}

}  // namespace

bool ConvertNumber(SqlType type, Value* value) {
  std::optional<Step> step = FindConversion(value->type(), type);
  Number registers[2];
  if (!step || !NumberOf(*value, value->type(), &registers[0])) return false;
  step->to = 1;
  const auto convert = [&] {
    switch (step->op) {
      case Op::kNarrow:
        return Narrow(*step, registers);
      case Op::kIntegerToFloat:
        return IntegerToFloat(*step, registers);
      case Op::kFloatToInteger:
        return FloatToInteger(*step, registers);
      case Op::kNumericToInteger:
        return NumericToInteger(*step, registers);
      case Op::kNumericFit:
        return NumericFit(*step, registers);
      default:
        return Move(*step, registers);
    }
  };
  if (!convert()) return false;
  *value = ValueOf(registers[1], type);
  return true;
}

bool NumberProgram::Load(std::span<const Value> parameters, std::vector<Number>* registers) const {
  for (const Variable& variable : variables_) {
    if (variable.slot >= parameters.size() ||
        !NumberOf(parameters[variable.slot], variable.type, &(*registers)[variable.at])) {
      return false;
    }
  }
  return true;
}

// Steps that compute a register and go on to the next.
#define HELIOS_COMPUTING_STEPS(X) \
  X(Add);                         \
  X(Subtract);                    \
  X(Multiply);                    \
  X(Divide);                      \
  X(Modulo);                      \
  X(BitAnd);                      \
  X(BitOr);                       \
  X(BitXor);                      \
  X(ShiftLeft);                   \
  X(ShiftRight);                  \
  X(Equal);                       \
  X(NotEqual);                    \
  X(Less);                        \
  X(LessEqual);                   \
  X(FloatAdd);                    \
  X(FloatSubtract);               \
  X(FloatMultiply);               \
  X(FloatDivide);                 \
  X(FloatEqual);                  \
  X(FloatNotEqual);               \
  X(FloatLess);                   \
  X(FloatLessEqual);              \
  X(NumericAdd);                  \
  X(NumericSubtract);             \
  X(NumericMultiply);             \
  X(NumericEqual);                \
  X(NumericNotEqual);             \
  X(NumericLess);                 \
  X(NumericLessEqual);            \
  X(Negate);                      \
  X(Abs);                         \
  X(BitNot);                      \
  X(Not);                         \
  X(Narrow);                      \
  X(FloatNegate);                 \
  X(FloatAbs);                    \
  X(FloatSqrt);                   \
  X(IntegerToFloat);              \
  X(FloatToInteger);              \
  X(NumericNegate);               \
  X(NumericAbs);                  \
  X(NumericToInteger);            \
  X(NumericFit);                  \
  X(Move);                        \
  X(And);                         \
  X(Or);                          \
  X(IsNull);                      \
  X(IsNotNull);                   \
  X(IsTrue);                      \
  X(IsFalse);                     \
  X(SetNull);                     \
  X(CheckNotNull);                \
  X(CheckPositive);
#define HELIOS_COMPUTE(name)          \
  case Op::k##name:                   \
    if (!name(*step, r)) [[unlikely]] \
      return Outcome::kFailed;        \
    ++step;                           \
    continue
#define HELIOS_JUMP(name, condition)                      \
  case Op::k##name:                                       \
    step = (condition) ? first + step->target : step + 1; \
    continue

NumberProgram::Outcome NumberProgram::Run(std::vector<Number>* registers, Place* place) const {
  const Step* const first = steps_.data();
  const Step* step = first + place->step;
  Number* const r = registers->data();
  for (;;) {
    switch (step->op) {
      HELIOS_COMPUTING_STEPS(HELIOS_COMPUTE);
      HELIOS_JUMP(Jump, true);
      HELIOS_JUMP(JumpIfTrue, Says(r[step->a], true));
      HELIOS_JUMP(JumpIfFalse, Says(r[step->a], false));
      HELIOS_JUMP(JumpIfNotTrue, !Says(r[step->a], true));
      HELIOS_JUMP(JumpIfNotFalse, !Says(r[step->a], false));
      HELIOS_JUMP(JumpIfNotNull, !r[step->a].is_null);
      case Op::kCountUp:
      case Op::kCountDown: {
        const int64_t count = r[step->a].bits;
        const int64_t last = r[step->b].bits;
        if (step->op == Op::kCountUp ? count > last : count < last) {
          step = first + step->target;
          continue;
        }
        SetInteger(count, &r[step->to]);
        ++step;
        continue;
      }
      case Op::kAdvance:
        r[step->to].bits += r[step->a].bits;
        [[fallthrough]];
      case Op::kRepeat: {
        const int32_t pause_at = step->pause_at;
        step = first + step->target;
        if (--place->repeats_left > pause_at) [[likely]]
          continue;
        place->step = static_cast<uint32_t>(step - first);
        return Outcome::kPaused;
      }
      case Op::kFail:
        return Outcome::kFailed;
      case Op::kStop:
        place->stop = step->target;
        return Outcome::kStopped;
      case Op::kDone:
        return Outcome::kDone;
    }
  }
}

#undef HELIOS_COMPUTING_STEPS
#undef HELIOS_COMPUTE
#undef HELIOS_JUMP

}  // namespace helios::expr
