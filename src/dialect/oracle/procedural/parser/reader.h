// The reader of PL/SQL. Expressions and statements of SQL are left to the dialect's parser.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/parser.h"
#include "dialect/oracle/procedural/parser/program.h"

namespace helios::sql::dialect::plsql {

// As with its parser, all functions go on after an error, and what they give means nothing then.
//
// Thread safety: none. Lifetime: the text outlives it.
class Reader {
 public:
  explicit Reader(std::string_view text);

  // --- requests.cc
  Result<Request> ReadWhole();
  // From PROCEDURE or FUNCTION on.
  Result<Program> ReadWholeRoutine();

 private:
  // A name that can be seen.
  struct Entry {
    std::string name;
    VariableId variable = kNone;
    std::string label;  // Of its block, loop or routine.
  };
  struct OpenLoop {
    std::string label;
    uint32_t number = 0;
  };

  void ReadPlainStatement();
  void NumberBindsByPlace(Step* step);
  void ReadCallStatement();
  // Whether the text is about an object of PL/SQL. Then its first words are read.
  bool TakeDefinitionHead(Definition* definition);
  void ReadDefinition(Definition* definition);
  void ReadRoutine();
  void ReadRoutineOptions();
  void ReadTrigger(Definition* definition);
  std::string ReadTriggerEvents();
  void ReadTriggerRows();
  Status ErrorOfPlSql() const;

  // --- names.cc
  VariableId Add(Variable variable);
  VariableId Declare(Variable variable);
  // `label` empty: in any block.
  VariableId Find(std::string_view name, std::string_view label = {}) const;
  VariableId FindBind(const std::string& name);
  std::optional<Place> Resolve(const ast::NameList& names) const;
  VariableId ReadVariable(std::initializer_list<Variable::Kind> kinds);
  Place ReadTarget();
  std::vector<Place> ReadTargets();
  // Those behind INTO of the statement that has just been read.
  std::vector<Place> TakeInto(int location);
  Place CheckTarget(const ast::NameList& names, int location);
  SqlId AddSql(SqlKind kind, ast::StatementPtr statement, std::string_view text);
  SqlId AddValue(ast::ExprPtr value, std::string_view text);
  SqlId ReadValue();
  SqlId ReadSql();
  SqlId ReadSelect();
  std::vector<Argument> ReadOptionalArguments();
  void Complain(int location, std::string_view what);
  void FailUndeclared(int location, const ast::NameList& names);
  int LineAt(size_t byte_offset);

  // --- declarations.cc
  void ReadDeclarations(Step* block);
  void ReadDeclaration(Step* block);
  void ReadCursor(Step* block);
  void ReadTypeDeclaration();
  void ReadRecordType(Variable* type);
  void ReadPragma();
  std::vector<VariableId> ReadOptionalParameters();
  void ReadTypeOf(Variable* variable);
  void ReadAnchoredType(Variable* variable);
  void ReadOptionalDefault(Variable* variable);
  void SetPlainType(ast::TypeName type, Variable* variable);

  // --- steps.cc
  // From the declarations on, to the name behind END.
  void ReadBlock(Step* block);
  void ReadHandlers(Step* block);
  void ReadSteps(std::vector<Step>* steps);
  // False: it does nothing.
  bool ReadStep(Step* step);
  void ReadIf(Step* step);
  void ReadCase(Step* step);
  void ReadLoopBody(Step* step);
  void ReadFor(Step* step);
  bool IsQueryOfLoop();
  void ReadExit(Step* step);
  void ReadReturn(Step* step);
  void ReadRaise(Step* step);
  void ReadSqlStep(Step* step);
  void ReadExecute(Step* step);
  std::vector<Argument> ReadOptionalUsing();
  void ReadOpen(Step* step);
  void ReadFetch(Step* step);
  void ReadAssignmentOrCall(Step* step);
  void ReadAssignedValue(Step* step);

  const std::string_view text_;
  Parser parser_;
  Program program_;
  std::vector<Entry> visible_;  // The innermost last.
  size_t block_begin_ = 0;      // In `visible_`.
  std::string label_;           // Of what is being declared.
  std::vector<OpenLoop> loops_;
  uint32_t loop_count_ = 0;
  int open_handlers_ = 0;
  bool is_plain_ = false;   // One statement of SQL: no name is a variable.
  bool is_stored_ = false;  // It has no binds.
  size_t line_offset_ = 0;  // Lines have been counted up to this byte.
  int line_ = 1;
};

// The names of the exceptions that every program knows. 0: it is none of them.
int32_t NumberOfException(std::string_view name);

// What follows the name in CREATE FUNCTION or PROCEDURE. If PL/pgSQL cannot do what the program
// does, its body only says so. `source`: the definition from PROCEDURE or FUNCTION on.
std::string WriteRoutine(const Program& program, std::string_view source);
// The same for a trigger's function. 0A000: PL/pgSQL cannot do it.
Result<std::string> WriteTrigger(const Program& program, SqlId condition, std::string_view source);

}  // namespace helios::sql::dialect::plsql
