#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/procedural/events.h"
#include "dialect/mysql/procedural/program.h"

namespace helios::sql::mysql {

// As the catalog keeps it.
std::string StoredProgram(std::string_view written, Modes modes);

// Reads one stored program, from behind its name to the end of its body. Errors are the parser's.
//
// Thread safety: none. Lifetime: the parser outlives it.
class ProgramReader {
 public:
  ProgramReader(Parser& parser, ProgramKind kind) : parser_(parser), kind_(kind) {}

  // Of a trigger, before Read: which rows it has, and whether it may change the new one.
  struct Rows {
    bool has_new = true, has_old = true, may_change = true;
  };
  void set_rows(Rows rows) { rows_ = rows; }

  // Call it once.
  Program Read();

  // Of an event, after Read.
  EventChange TakeSchedule() { return std::move(schedule_); }

 private:
  struct Label {
    std::string name;
    uint32_t number = 0;
    bool is_loop = false;
  };

  // --- program_head.cc: what comes before the statements
  void ReadParameters();
  void ReadCharacteristics();
  void ReadSchedule();
  void ReadType(ProgramVariable* variable);
  // `first`: of the variables of the same block, whose names are taken.
  uint32_t Declare(ProgramVariable variable, uint32_t first);
  uint32_t FindVariable(std::string_view name, ProgramVariable::Kind kind) const;
  void ReadDeclaration(uint32_t first, Step* block);
  Step ReadHandler();
  ProgramCondition ReadCondition();
  Step ReadSignal();
  Step ReadDiagnostics();
  void Fail(std::string_view sqlstate, uint16_t number, const std::string& message);

  // --- program_steps.cc
  void ReadStep(std::vector<Step>* steps);
  // Each with its semicolon, up to END and the like.
  void ReadSteps(std::vector<Step>* steps);
  Step ReadLabeled(std::string label);
  void ReadBlock(Step* block);
  Step ReadIf();
  Step ReadCase();
  Step ReadJump();
  Step ReadCursorStep();
  void ReadSet(std::vector<Step>* steps);
  Step ReadCommand();
  Piece ReadValue();
  Piece ReadTest();
  ProgramTarget ReadTarget();
  ProgramTarget TargetNamed(const std::string& name);
  void CheckRows(const ast::Expr& expr);

  Parser& parser_;
  const ProgramKind kind_;
  Rows rows_;
  Program program_;
  uint32_t newest_ = kNoVariable;
  std::vector<Label> labels_;
  std::vector<std::pair<std::string, ProgramCondition>> conditions_;
  bool has_return_ = false;
  EventChange schedule_;
};

}  // namespace helios::sql::mysql
