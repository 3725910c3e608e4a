// Statements that the protocol carries out, since a session cannot do so by itself.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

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

}  // namespace helios::sql::dialect::databricks
