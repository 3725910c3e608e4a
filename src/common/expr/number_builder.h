// Compiles expressions and control flow into a NumberProgram.
#pragma once

#include <cstdint>
#include <optional>

#include "common/expr/expr.h"
#include "common/expr/number_program.h"

namespace helios::expr {

// Appends steps. Each call that finds something a program cannot do returns nothing; the steps that
// it has appended by then are harmless, or go by a Truncate.
//
// Thread safety: none.
class NumberBuilder {
 public:
  using Op = NumberProgram::Op;
  using Step = NumberProgram::Step;
  using Register = NumberProgram::Register;

  // A value of an expression: the register that has it, and its type.
  struct Operand {
    Register at = 0;
    SqlType type;
  };

  // The steps that compute an expression. Its parameters are variables.
  std::optional<Operand> Add(const Expr& expr);
  // The register of parameter `slot`.
  std::optional<Operand> Variable(uint32_t slot, SqlType type);
  std::optional<Operand> Constant(const Value& value);
  Operand Integer(int64_t value, SqlType type);
  // A register for a result.
  Operand Temporary(SqlType type);
  std::optional<Operand> Convert(Operand from, SqlType to);
  // Gives a variable or a temporary register the value, which is of its type.
  void Assign(Operand to, Operand value);
  void SetNull(Operand to);
  // The caller appends steps that write the variable.
  void NoteWritten(Operand variable);

  // Returns the position of the step.
  uint32_t Append(Step step);
  uint32_t position() const { return static_cast<uint32_t>(program_.steps_.size()); }
  // Lets the jump at `step` lead to the next step that is appended.
  void LandHere(uint32_t step);
  void Truncate(uint32_t position);

  // Whether it has grown too large: then the program must not be used.
  bool is_too_large() const { return is_too_large_; }
  // Requires: the last step is kDone, kFail, kStop or a jump that is always taken.
  NumberProgram Finish();

 private:
  using Found = std::optional<Operand>;

  Register NewRegister();
  Found AddFunction(const FunctionExpr& call);
  Found AddLogic(const Expr& expr, bool decisive);
  Found AddTest(const Expr& expr);  // NOT, IS NULL, IS TRUE.
  Found AddCase(const Expr& expr);
  Found AddCoalesce(const Expr& expr);
  Found AddMinMax(const MinMaxExpr& expr);
  Found AddCast(const CastExpr& cast);
  // The step with a register of its own for the result.
  Operand Compute(Step step, SqlType type);

  NumberProgram program_;
  // The last step, if it computes a temporary register and nothing jumps behind it. Its result may
  // then go to another register.
  uint32_t redirectable_ = UINT32_MAX;
  bool is_too_large_ = false;
};

}  // namespace helios::expr
