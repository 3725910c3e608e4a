// Names in a statement that stand for values which it is run with: the arguments of a function, the
// variables of a program.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios::sql {

struct Variable {
  uint32_t slot = 0;  // The parameter of the statement that has its value, from 0.
  SqlType type;
  // Of one that holds a record without a type of its own.
  std::vector<std::pair<std::string, SqlType>> fields;
  std::optional<uint32_t> field;   // The names go on to this field of the record.
  size_t name_count = 1;           // Names that were used. Further ones select parts of the value.
  Oid collation = kInvalidOid;     // Its own, or the field's; kInvalidOid: it has none.
  std::string declared_type = {};  // As catalog::Column::declared_type.
};

struct VariableNames {
  // What wins when a column has the name too.
  enum class Conflict : uint8_t { kError, kVariable, kColumn };
  Conflict conflict = Conflict::kColumn;
  // By all parts of a column reference, a final star apart. An error is one only if no column has
  // the name either.
  std::map<std::vector<std::string>, Result<Variable>> found;
  // The collation of the call that the statement runs for. Parameters whose type has a collation
  // get this one in its place. kInvalidOid: they keep their own.
  Oid collation = kInvalidOid;
  // The statement is stored text, where a name without a schema is one of the server's.
  bool is_stored = false;
  // False: the same holds for functions and operators, but rights are checked as ever.
  bool sees_overloads = true;
};

// Of stored text without variables, and of queries that the server writes itself.
inline const VariableNames& NamesOfStoredText() {
  static const VariableNames names = {.found = {}, .is_stored = true};
  return names;
}

}  // namespace helios::sql
