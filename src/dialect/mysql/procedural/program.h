// MySQL's stored programs as trees: procedures, functions, triggers and events.
//
// The catalog keeps a program as it was written, from behind its name on. A first line names the
// sql_mode that it was written under. SQL stays text in the tree, and is planned when it runs.
// Variables, labels, cursors and conditions are resolved.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/sql/ast/ast.h"
#include "query/sql/dialect.h"
#include "query/sql/psm.h"

namespace helios::catalog {
struct Routine;
}

namespace helios::sql::mysql {

// Of such routines in the catalog.
inline constexpr char kProgramLanguage[] = "mysql";
// Behind the names of the routines that triggers and events have.
inline constexpr std::string_view kTriggerSuffix = ".trigger", kEventSuffix = ".event";

enum class ProgramKind : uint8_t { kProcedure, kFunction, kTrigger, kEvent };

using psm::kNoVariable;
using psm::Piece;
using psm::Program;
using psm::ProgramCondition;
using psm::ProgramTarget;
using psm::ProgramVariable;
using psm::Step;

ProgramKind KindOf(const catalog::Routine& routine);
// From the catalog's text. Errors are those of CREATE.
Result<Program> ReadProgram(std::string_view stored, ProgramKind kind);
// What stands behind the first line.
std::string_view WrittenProgram(std::string_view stored);

// The name of the session's variable that the expression is; null: it is none.
const std::string* UserVariableOf(const ast::Expr& expr);

}  // namespace helios::sql::mysql
