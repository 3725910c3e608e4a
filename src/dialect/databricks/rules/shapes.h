// What Databricks' structs, maps and arrays hold, as texts: "struct<a:int,b:array<string>>". The
// values are jsonb, so these texts alone give their parts a type.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/sql/resolve/type_rules.h"

namespace helios::sql::dialect::databricks {

// Each gives an empty text where the shape is none of that kind. The results point into it.
std::string_view ElementShape(std::string_view shape);
std::string_view KeyShape(std::string_view shape);
std::string_view ValueShape(std::string_view shape);
struct ShapeField {
  std::string_view name;
  std::string_view shape;
};
std::vector<ShapeField> FieldsOfShape(std::string_view shape);
// A list "a INT, b STRING" is a struct too. None: it is a struct without that field.
std::optional<std::string_view> FieldShape(std::string_view shape, std::string_view name);

// The type that holds such values: jsonb, unless they are plain ones or arrays of plain ones.
SqlType TypeOfShape(const binder::TypeRules& types, std::string_view shape);
std::string ShapeOfType(const binder::TypeRules& types, SqlType type);

}  // namespace helios::sql::dialect::databricks
