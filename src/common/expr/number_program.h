// Arithmetic for interpreters: a flat list of steps over registers that hold numbers.
//
// An expression is compiled once. A step then costs one dispatch, and neither makes vectors nor
// allocates. Casts that change no bits cost nothing.
//
// Steps know successful answers alone. Whatever else happens (an overflow, a division by zero, a
// numeric that needs more than 64 bits) ends the run with kFailed. The caller then asks the general
// evaluator, which has the exact answer or the error. This is safe because steps have no effects.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "common/expr/expr.h"
#include "common/types/value.h"

namespace helios::expr {

// What a register holds, by the type that it was made for.
struct Number {
  int64_t bits = 0;   // An integer, 0 or 1, the bits of a double, the coefficient of a numeric.
  int32_t scale = 0;  // Of a numeric: 12.50 is 1250 with scale 2.
  bool is_null = true;
};

// Whether registers hold values of the type: bool, smallint, integer, bigint, double precision and
// numeric.
bool HasNumbers(SqlType type);
// For Step::shift: 64 less the bits of an integer type. 0 for other types.
uint8_t IntegerShift(SqlType type);
// False: the value is of another type, or a numeric that a register cannot hold.
bool NumberOf(const Value& value, SqlType type, Number* out);
Value ValueOf(const Number& number, SqlType type);
// Converts a value that is not NULL, as an assignment does. False: the general way has to do it,
// and the value is as it was.
bool ConvertNumber(SqlType type, Value* value);

// A flat program. Immutable once built by a NumberBuilder.
//
// Thread safety: all calls, from any thread. The state of a run belongs to the caller.
class NumberProgram {
 public:
  using Register = uint16_t;

  enum class Op : uint8_t {
    // `to` from `a` and `b`; NULL if either is. Integers have 64 bits in their registers, and
    // results are checked for the width of their type.
    kAdd,
    kSubtract,
    kMultiply,
    kDivide,
    kModulo,
    kBitAnd,
    kBitOr,
    kBitXor,
    kShiftLeft,
    kShiftRight,
    kEqual,
    kNotEqual,
    kLess,
    kLessEqual,
    kFloatAdd,
    kFloatSubtract,
    kFloatMultiply,
    kFloatDivide,
    kFloatEqual,
    kFloatNotEqual,
    kFloatLess,
    kFloatLessEqual,
    kNumericAdd,
    kNumericSubtract,
    kNumericMultiply,
    kNumericEqual,
    kNumericNotEqual,
    kNumericLess,
    kNumericLessEqual,
    // `to` from `a`; NULL if it is.
    kNegate,
    kAbs,
    kBitNot,
    kNot,
    kNarrow,  // Fails if the integer does not fit the type.
    kFloatNegate,
    kFloatAbs,
    kFloatSqrt,
    kIntegerToFloat,
    kFloatToInteger,
    kNumericNegate,
    kNumericAbs,
    kNumericToInteger,
    kNumericFit,  // Rounds to the scale `b`. Fails if there are more than `target` digits then.
    // Of NULL and others.
    kMove,
    kAnd,
    kOr,
    kIsNull,
    kIsNotNull,
    kIsTrue,
    kIsFalse,
    kSetNull,
    kCheckNotNull,   // Fails if `a` is NULL,
    kCheckPositive,  // or not above zero.
    // To the step `target`:
    kJump,
    kJumpIfTrue,
    kJumpIfFalse,     // NULL is neither.
    kJumpIfNotTrue,   // NULL is not true.
    kJumpIfNotFalse,  // NULL is not false.
    kJumpIfNotNull,
    kCountUp,    // If `a` is above `b`. If not, `to` becomes `a`.
    kCountDown,  // If `a` is below `b`. If not, `to` becomes `a`.
    kAdvance,    // Always, once `a` is added to `to`. The end of a loop's step.
    kRepeat,     // Always. The end of a loop's step.
    // The end:
    kFail,
    kStop,  // `target` says which.
    kDone,
  };

  struct Step {
    Op op = Op::kFail;
    uint8_t shift = 0;  // Of integers: 64 less the bits of their type.
    Register to = 0;
    Register a = 0;
    Register b = 0;
    uint32_t target = 0;  // Of jumps.
    // Of kAdvance and kRepeat: they pause once no more than so many repeats are left.
    int32_t pause_at = 0;
  };
  static_assert(sizeof(Step) == 16);

  // A register that holds a parameter.
  struct Variable {
    uint32_t slot = 0;  // Of the parameters.
    SqlType type;
    Register at = 0;
    bool is_written = false;
  };

  enum class Outcome : uint8_t { kDone, kPaused, kStopped, kFailed };
  // Where a run is. After kPaused it can go on, with new repeats.
  struct Place {
    uint32_t step = 0;
    int32_t repeats_left = 0;
    uint32_t stop = 0;  // After kStopped: which.
  };

  // Registers for a run, with the constants in them.
  std::vector<Number> MakeRegisters() const { return registers_; }
  // Reads the parameters. False: a register cannot hold one of them.
  bool Load(std::span<const Value> parameters, std::vector<Number>* registers) const;
  // Requires: registers from MakeRegisters(), after a Load that succeeded.
  Outcome Run(std::vector<Number>* registers, Place* place) const;

  const std::vector<Variable>& variables() const { return variables_; }

 private:
  friend class NumberBuilder;

  std::vector<Step> steps_;  // The last one never falls through.
  std::vector<Number> registers_;
  std::vector<Variable> variables_;
};

// The step that converts as an assignment does, without its registers; kMove if the register stays
// as it is. Nothing: the general way has to do it.
std::optional<NumberProgram::Step> FindConversion(SqlType from, SqlType to);

// One expression over parameters, which is evaluated again and again.
//
// Thread safety: none. It holds nothing of the expression.
class NumberEvaluator {
 public:
  // Null: the expression does more than a program can.
  static std::unique_ptr<NumberEvaluator> Make(const Expr& expr);
  // False: this time, the general evaluator has to do it. `*out` is as it was.
  bool Evaluate(std::span<const Value> parameters, Value* out);

 private:
  NumberProgram program_;
  std::vector<Number> registers_;
  NumberProgram::Register result_ = 0;
  SqlType type_;
  int failures_left_ = 0;
};

}  // namespace helios::expr
