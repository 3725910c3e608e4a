// Loops that do nothing but compute numbers, as flat programs.
//
// A loop that has run for some steps is compiled whole, with the loops, branches and blocks in it.
// Its variables then live in registers. Programs have no effects, so they may give up anywhere: the
// variables get the values that they had at the last mark, which is the top of an earlier step, and
// the interpreter goes on from there. It finds the exact error, with its CONTEXT, or does what the
// program cannot.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "common/expr/number_program.h"
#include "query/pl/internal/routine_state.h"
#include "query/pl/internal/statements.h"

namespace helios::pl {

// Steps of loops between two looks at whether the statement is canceled.
inline constexpr int32_t kNumberRepeats = 1024;

// A compiled loop.
//
// Thread safety: none; it holds the registers of its run. Nothing that a program does can start
// another run of it.
struct NumberLoop {
  // A query of the routine, and what it stood for when the loop was compiled.
  struct Source {
    uint32_t query = kNone;
    std::shared_ptr<const expr::Expr> expression;  // Shared with the host's plan.
  };
  // A statement that ends the loop: RETURN, RAISE of an error, EXIT to a place outside.
  struct Stop {
    const Statement* statement = nullptr;
    bool leaves_for = false;  // An inner FOR, which sets FOUND.
  };

  expr::NumberProgram program;
  std::vector<Source> sources;
  std::vector<Stop> stops;
  // Some part had never run, so that its queries were unknown. Compiling again may help.
  bool is_partial = false;
  // Of a FOR loop.
  expr::NumberProgram::Register next = 0, last = 0, step = 0;

  std::vector<expr::Number> registers;
  std::vector<expr::Number> mark;

  // Whether all expressions mean what they meant.
  bool Holds(RoutineState& routine) const;
};

// Null: the loop does more than compute numbers.
std::unique_ptr<NumberLoop> CompileNumberLoop(RoutineState& routine, const Statement& loop);

}  // namespace helios::pl
