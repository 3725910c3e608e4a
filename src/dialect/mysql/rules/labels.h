// Texts that have a number too: values of a SET column, and variables, parameters and results that
// are declared as ENUM or SET. An ENUM column has a type of its own, which is no text.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/sql/resolve/type_rules.h"

namespace helios::sql::mysql {

struct Labels {
  enum class Kind : uint8_t { kEnum, kSet };
  // MySQL takes the number of each of these in other places.
  enum class Owner : uint8_t { kColumn, kVariable, kResult };

  Kind kind = Kind::kEnum;
  Owner owner = Owner::kColumn;
  std::vector<std::string> texts;
};

// As a declared type: enum('a','b') of a result, and enum('a','b') variable.
std::string FormatDeclaredLabels(const Labels& labels);
// Nothing: it is another type.
std::optional<Labels> ParseDeclaredLabels(std::string_view declared);

// Nothing: the value has no number but that which its text spells.
std::optional<Labels> LabelsOf(const binder::TypeRules& types, const expr::Expr& value);

}  // namespace helios::sql::mysql
