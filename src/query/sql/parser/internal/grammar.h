// Runs libpg_query's grammar.
#pragma once

#include <pg_query/pg_query.pb-c.h>

#include <functional>
#include <optional>
#include <string>

namespace helios::sql::pg {

struct SyntaxError {
  std::string message;
  int position = 0;  // In characters, from 1; 0: none.
};

using TreeReader = std::function<void(const PgQuery__ParseResult&)>;

// Calls `read` with the tree of the text, unless that is empty or wrong. The tree lives during the
// call. Requires: `read` does not run the grammar.
std::optional<SyntaxError> ReadTree(const std::string& text, bool cuts_names,
                                    const TreeReader& read);

}  // namespace helios::sql::pg
