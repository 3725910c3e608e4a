// Statements that the protocol carries out, since a session cannot do so by itself.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "query/sql/ast/base.h"

namespace helios::sql::dialect::databricks {

struct UseCatalog {
  std::string catalog;
  std::string schema;
};
struct SetAutocommit {
  std::optional<bool> is_on;  // None: it only asks.
};
using OwnStatement = std::variant<std::monostate, UseCatalog, SetAutocommit>;

// std::monostate: the text is another statement.
OwnStatement ReadOwnStatement(std::string_view text);

// USE SCHEMA, for the name that a request has.
ast::StatementPtr MakeUseSchema(std::string_view name);

}  // namespace helios::sql::dialect::databricks
