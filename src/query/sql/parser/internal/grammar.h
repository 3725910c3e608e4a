// Runs PostgreSQL's grammar.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "query/sql/parser/internal/pg_tree.h"

namespace helios::sql::pg {

struct NameHandling {
  bool cuts = false;                               // To 63 bytes.
  std::vector<std::string>* long_names = nullptr;  // Gets those that are longer.
};

using TreeReader = std::function<void(const ::List* statements)>;

// Calls `read` with the RawStmt nodes of the text, which live during the call. Errors are
// PostgreSQL's. A text that is right only with the keywords of version 15 is read with those.
// Requires: `read` does not run the grammar.
Status ReadTree(const std::string& text, NameHandling names, const TreeReader& read);

}  // namespace helios::sql::pg
