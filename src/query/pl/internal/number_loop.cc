#include "query/pl/internal/number_loop.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/stack.h"
#include "common/expr/number_builder.h"

namespace helios::pl {
namespace {

using expr::NumberBuilder;
using expr::NumberProgram;
using Op = NumberProgram::Op;
using Operand = NumberBuilder::Operand;

constexpr SqlType kBool = {type_oid::kBool};
constexpr SqlType kInt4 = {type_oid::kInt4};

// An inner loop pauses when all repeats are used up. The outer one pauses earlier, so that it gets
// a new mark however long its inner loops run.
constexpr int32_t kOuterPause = kNumberRepeats / 2;

class Compiler {
 public:
  explicit Compiler(RoutineState& routine)
      : routine_(routine), tree_(routine.tree()), made_(std::make_unique<NumberLoop>()) {}

  std::unique_ptr<NumberLoop> Compile(const Statement& loop);

 private:
  // A loop or block that is open at the place where steps are appended.
  struct Level {
    LabelId id = 0;
    bool is_for = false;
    std::vector<uint32_t> exits;      // Jumps behind it.
    std::vector<uint32_t> continues;  // Jumps to the end of its step.
  };

  // A place between statements.
  struct Spot {
    uint32_t step = 0;
    size_t level_count = 0;
  };
  Spot Here() const { return {builder_.position(), levels_.size()}; }
  // The run ends when it reaches the place, instead of what was appended there.
  void FailFrom(Spot begin);

  // Each of these returns false if there is something that a program cannot do. A statement that
  // has never run may be one that it can do: until that is known, the run ends there.
  bool AddBody(const StatementList& body);
  // Statements behind a condition. They may be anything.
  void AddBranch(const StatementList& body);
  bool AddStatement(const Statement& statement);
  bool AddAssign(const Assign& assign);
  bool AddBranches(const std::vector<If::Branch>& branches, const StatementList* otherwise);
  bool AddBlock(const Block& block);
  bool AddExit(const Exit& leave);
  void AddStop(const Statement& statement);
  bool AddLoop(const Loop& loop);
  bool AddWhile(const While& loop);
  bool AddFor(const ForInteger& loop);
  // The steps from the test of a FOR loop to its end.
  bool AddForSteps(const ForInteger& loop, Operand next, Operand last, Operand step);

  std::optional<Operand> AddExpression(const Expression& expression);
  std::optional<Operand> AddCondition(const Expression& expression);
  // An integer that must not be NULL.
  std::optional<Operand> AddBound(const Expression& expression);
  // Nothing for variables whose type may change, and those that a domain guards.
  std::optional<Operand> FindVariable(VariableId variable);
  bool SetVariable(VariableId variable, Operand value);
  // The jump from the end of a step to `top`.
  void AddRepeat(NumberProgram::Step repeat, uint32_t top);
  void Land(const std::vector<uint32_t>& jumps) {
    for (const uint32_t jump : jumps) builder_.LandHere(jump);
  }
  // Whether there is a FOR loop inside `level`.
  bool LeavesFor(std::vector<Level>::const_iterator level) const {
    return std::any_of(level + 1, levels_.end(), [](const Level& inner) { return inner.is_for; });
  }

  RoutineState& routine_;
  const Tree& tree_;
  std::unique_ptr<NumberLoop> made_;
  NumberBuilder builder_;
  std::vector<Level> levels_;
};

std::unique_ptr<NumberLoop> Compiler::Compile(const Statement& loop) {
  const auto add = [&] {
    switch (loop.kind) {
      case StatementKind::kLoop:
        return AddLoop(As<Loop>(loop));
      case StatementKind::kWhile:
        return AddWhile(As<While>(loop));
      case StatementKind::kForInteger: {
        const Operand next = builder_.Temporary({type_oid::kInt8});
        const Operand last = builder_.Temporary({type_oid::kInt8});
        const Operand step = builder_.Temporary({type_oid::kInt8});
        made_->next = next.at;
        made_->last = last.at;
        made_->step = step.at;
        return AddForSteps(As<ForInteger>(loop), next, last, step);
      }
      default:
        return false;
    }
  };
  if (!add()) return nullptr;
  builder_.Append({.op = Op::kDone});
  if (builder_.is_too_large()) return nullptr;
  made_->program = builder_.Finish();
  made_->registers = made_->program.MakeRegisters();
  return std::move(made_);
}

bool Compiler::AddBody(const StatementList& body) {
  if (StackIsLow()) return false;
  for (const auto& statement : body) {
    const Spot begin = Here();
    const bool was_partial = std::exchange(made_->is_partial, false);
    const bool is_added = AddStatement(*statement);
    const bool is_unknown = made_->is_partial;
    made_->is_partial |= was_partial;
    if (is_added) continue;
    if (!is_unknown) return false;
    FailFrom(begin);
    break;
  }
  return true;
}

void Compiler::AddBranch(const StatementList& body) {
  const Spot begin = Here();
  if (!AddBody(body)) FailFrom(begin);
}

void Compiler::FailFrom(Spot begin) {
  builder_.Truncate(begin.step);
  levels_.resize(begin.level_count);
  for (Level& level : levels_) {
    std::erase_if(level.exits, [begin](uint32_t jump) { return jump >= begin.step; });
    std::erase_if(level.continues, [begin](uint32_t jump) { return jump >= begin.step; });
  }
  builder_.Append({.op = Op::kFail});
}

bool Compiler::AddStatement(const Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kAssign:
      return AddAssign(As<Assign>(statement));
    case StatementKind::kIf:
      return AddBranches(As<If>(statement).branches, &As<If>(statement).otherwise);
    case StatementKind::kCase: {
      const auto& choice = As<Case>(statement);
      if (choice.operand_variable != kNone) return false;
      return AddBranches(choice.branches, choice.has_else ? &choice.otherwise : nullptr);
    }
    case StatementKind::kBlock:
      return AddBlock(As<Block>(statement));
    case StatementKind::kLoop:
      return AddLoop(As<Loop>(statement));
    case StatementKind::kWhile:
      return AddWhile(As<While>(statement));
    case StatementKind::kForInteger:
      return AddFor(As<ForInteger>(statement));
    case StatementKind::kExit:
      return AddExit(As<Exit>(statement));
    case StatementKind::kReturn:
      AddStop(statement);
      return true;
    case StatementKind::kRaise:
      if (As<Raise>(statement).severity) return false;
      AddStop(statement);
      return true;
    default:
      return false;
  }
}

// --- expressions

std::optional<Operand> Compiler::FindVariable(VariableId variable) {
  const VariableType& type = routine_.type(variable);
  if (type.is_record || type.domain.valid()) return std::nullopt;
  return builder_.Variable(variable, type.type);
}

std::optional<Operand> Compiler::AddExpression(const Expression& expression) {
  if (expression.variable != kNone) return FindVariable(expression.variable);
  if (expression.constant) return builder_.Constant(*expression.constant);
  if (tree_.queries[expression.query].kind != QueryKind::kExpression) return std::nullopt;
  const PreparedQuery& prepared = routine_.query(expression.query);
  if (prepared.query == nullptr) {
    made_->is_partial = true;
    return std::nullopt;
  }
  if (!prepared.assumptions.empty()) return std::nullopt;
  auto found = routine_.host().FindExpression(*prepared.query);
  if (found == nullptr) return std::nullopt;
  const std::optional<Operand> value = builder_.Add(*found);
  made_->sources.push_back({expression.query, std::move(found)});
  return value;
}

std::optional<Operand> Compiler::AddCondition(const Expression& expression) {
  const std::optional<Operand> value = AddExpression(expression);
  return value && value->type.oid == type_oid::kBool ? value : std::nullopt;
}

std::optional<Operand> Compiler::AddBound(const Expression& expression) {
  const std::optional<Operand> value = AddExpression(expression);
  const std::optional<Operand> bound = value ? builder_.Convert(*value, kInt4) : std::nullopt;
  if (!bound) return std::nullopt;
  // The body may change a variable that is a bound.
  const Operand kept = builder_.Temporary(kInt4);
  builder_.Assign(kept, *bound);
  builder_.Append({.op = Op::kCheckNotNull, .a = kept.at});
  return kept;
}

bool Compiler::SetVariable(VariableId variable, Operand value) {
  const std::optional<Operand> to = FindVariable(variable);
  if (!to || tree_.variables[variable].restriction) return false;
  // What the variable accepts, not what its register was first read as.
  const std::optional<Operand> converted = builder_.Convert(value, routine_.type(variable).type);
  if (!converted) return false;
  if (tree_.variables[variable].is_not_null) {
    builder_.Append({.op = Op::kCheckNotNull, .a = converted->at});
  }
  builder_.Assign(*to, *converted);
  return true;
}

// --- statements

bool Compiler::AddAssign(const Assign& assign) {
  if (!assign.place.field.empty()) return false;
  const std::optional<Operand> value = AddExpression(assign.value);
  return value && SetVariable(assign.place.variable, *value);
}

bool Compiler::AddBranches(const std::vector<If::Branch>& branches,
                           const StatementList* otherwise) {
  std::vector<uint32_t> ends;
  for (const If::Branch& branch : branches) {
    const std::optional<Operand> condition = AddCondition(branch.condition);
    if (!condition) {
      // The first one always runs.
      if (&branch == &branches.front()) return false;
      builder_.Append({.op = Op::kFail});
      Land(ends);
      return true;
    }
    const uint32_t next = builder_.Append({.op = Op::kJumpIfNotTrue, .a = condition->at});
    AddBranch(branch.body);
    const bool is_last = &branch == &branches.back() && otherwise != nullptr && otherwise->empty();
    if (!is_last) ends.push_back(builder_.Append({.op = Op::kJump}));
    builder_.LandHere(next);
  }
  if (otherwise == nullptr) {
    builder_.Append({.op = Op::kFail});  // A CASE without the case.
  } else {
    AddBranch(*otherwise);
  }
  Land(ends);
  return true;
}

bool Compiler::AddBlock(const Block& block) {
  if (!block.handlers.empty()) return false;
  for (const VariableId variable : block.variables) {
    const VariableDeclaration& declaration = tree_.variables[variable];
    if (declaration.cursor != nullptr) return false;
    if (declaration.initial.exists()) {
      const std::optional<Operand> value = AddExpression(declaration.initial);
      if (!value || !SetVariable(variable, *value)) return false;
    } else {
      const std::optional<Operand> to = FindVariable(variable);
      if (!to) return false;
      builder_.SetNull(*to);
    }
  }
  levels_.push_back({.id = block.id});
  const bool is_added = AddBody(block.body);
  Land(levels_.back().exits);
  levels_.pop_back();
  return is_added;
}

void Compiler::AddStop(const Statement& statement) {
  made_->stops.push_back({&statement, LeavesFor(levels_.begin())});
  builder_.Append({.op = Op::kStop, .target = static_cast<uint32_t>(made_->stops.size() - 1)});
}

bool Compiler::AddExit(const Exit& leave) {
  uint32_t next = UINT32_MAX;
  if (leave.condition.exists()) {
    const std::optional<Operand> condition = AddCondition(leave.condition);
    if (!condition) return false;
    next = builder_.Append({.op = Op::kJumpIfNotTrue, .a = condition->at});
  }
  const auto target = std::ranges::find(levels_, leave.target, &Level::id);
  if (target == levels_.end()) {
    AddStop(leave);
  } else {
    if (LeavesFor(target)) {
      // A FOR loop that is left in the middle of a step has run.
      const std::optional<Operand> found = FindVariable(tree_.found);
      if (!found) return false;
      builder_.Assign(*found, builder_.Integer(1, kBool));
    }
    (leave.is_continue ? target->continues : target->exits)
        .push_back(builder_.Append({.op = Op::kJump}));
  }
  if (next != UINT32_MAX) builder_.LandHere(next);
  return true;
}

// --- loops

void Compiler::AddRepeat(NumberProgram::Step repeat, uint32_t top) {
  Land(levels_.back().continues);
  repeat.target = top;
  repeat.pause_at = levels_.size() == 1 ? kOuterPause : 0;
  builder_.Append(repeat);
}

bool Compiler::AddLoop(const Loop& loop) {
  levels_.push_back({.id = loop.id});
  const uint32_t top = builder_.position();
  if (!AddBody(loop.body)) return false;
  AddRepeat({.op = Op::kRepeat}, top);
  Land(levels_.back().exits);
  levels_.pop_back();
  return true;
}

bool Compiler::AddWhile(const While& loop) {
  levels_.push_back({.id = loop.id});
  const uint32_t top = builder_.position();
  const std::optional<Operand> condition = AddCondition(loop.condition);
  if (!condition) return false;
  levels_.back().exits.push_back(builder_.Append({.op = Op::kJumpIfNotTrue, .a = condition->at}));
  if (!AddBody(loop.body)) return false;
  AddRepeat({.op = Op::kRepeat}, top);
  Land(levels_.back().exits);
  levels_.pop_back();
  return true;
}

bool Compiler::AddFor(const ForInteger& loop) {
  const std::optional<Operand> next = AddBound(loop.lower);
  const std::optional<Operand> last = next ? AddBound(loop.upper) : std::nullopt;
  if (!last) return false;
  std::optional<Operand> step = builder_.Integer(loop.is_reverse ? -1 : 1, kInt4);
  if (loop.step.exists()) {
    step = AddBound(loop.step);
    if (!step) return false;
    builder_.Append({.op = Op::kCheckPositive, .a = step->at});
    if (loop.is_reverse) builder_.Append({.op = Op::kNegate, .to = step->at, .a = step->at});
  }
  // FOUND becomes whether there is a first step. Nothing may look at it before the end.
  const Operand has_run = builder_.Temporary(kBool);
  builder_.Append({.op = Op::kLessEqual,
                   .to = has_run.at,
                   .a = loop.is_reverse ? last->at : next->at,
                   .b = loop.is_reverse ? next->at : last->at});
  if (!AddForSteps(loop, *next, *last, *step)) return false;
  const std::optional<Operand> found = FindVariable(tree_.found);
  if (!found) return false;
  builder_.Assign(*found, has_run);
  return true;
}

bool Compiler::AddForSteps(const ForInteger& loop, Operand next, Operand last, Operand step) {
  const std::optional<Operand> variable = FindVariable(loop.variable);
  if (!variable) return false;
  levels_.push_back({.id = loop.id, .is_for = true});
  const uint32_t top = builder_.position();
  builder_.NoteWritten(*variable);
  levels_.back().exits.push_back(
      builder_.Append({.op = loop.is_reverse ? Op::kCountDown : Op::kCountUp,
                       .to = variable->at,
                       .a = next.at,
                       .b = last.at}));
  if (!AddBody(loop.body)) return false;
  AddRepeat({.op = Op::kAdvance, .to = next.at, .a = step.at}, top);
  Land(levels_.back().exits);
  levels_.pop_back();
  return true;
}

}  // namespace

bool NumberLoop::Holds(RoutineState& routine) const {
  return std::ranges::all_of(sources, [&routine](const Source& source) {
    const PreparedQuery& prepared = routine.query(source.query);
    return prepared.query != nullptr &&
           routine.host().FindExpression(*prepared.query) == source.expression;
  });
}

std::unique_ptr<NumberLoop> CompileNumberLoop(RoutineState& routine, const Statement& loop) {
  return Compiler(routine).Compile(loop);
}

}  // namespace helios::pl
