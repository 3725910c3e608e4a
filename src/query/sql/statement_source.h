#pragma once

#include <functional>

#include "query/sql/parser/parser.h"

namespace helios::sql {

// The statements of a client's text, one after the other.
//
// Thread safety: none. Lifetime: the text outlives it.
class StatementSource {
 public:
  using Visit = std::function<void(const ast::Statement&)>;

  virtual ~StatementSource() = default;
  virtual bool AtEnd() const = 0;
  // Requires: !AtEnd().
  virtual Result<RawStatement> Next() = 0;
};

}  // namespace helios::sql
