// MySQL's system variables: what @@name and SET know.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "query/sql/ast/base.h"

namespace helios::sql::dialect {
class Parser;
}

namespace helios::sql::mysql {

enum class VariableKind : uint8_t { kNumber, kSwitch, kReal, kText };
enum class VariableScope : uint8_t {
  kGlobal,    // Of the server alone.
  kSession,   // Of a session alone.
  kBoth,      // A session begins with the server's.
  kConstant,  // Of the server, and never changed.
};

struct SystemVariable {
  std::string_view name;
  VariableKind kind;
  VariableScope scope;
  std::string_view value;  // Before anybody sets it. kSwitch: "ON" or "OFF".
};

// In order of their names. Live for ever.
std::span<const SystemVariable> SystemVariables();
// In any case; null: there is none.
const SystemVariable* FindSystemVariable(std::string_view name);

// @@name as an expression.
ast::ExprPtr ReadSystemVariable(dialect::Parser& parser);

}  // namespace helios::sql::mysql
