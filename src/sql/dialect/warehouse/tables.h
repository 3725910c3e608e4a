// The words that Snowflake's and Databricks' grammars share.
#pragma once

#include <memory>
#include <vector>

#include "sql/dialect/core/syntax.h"

namespace helios::sql::dialect::warehouse {

// What binds more strongly than a sign: casts, paths and subscripts.
inline constexpr uint8_t kStepPower = 110;

// A Syntax of the shared tables and a dialect's own. An entry of the dialect replaces a shared one.
//
// Thread safety: any thread. Lifetime: the dialect's statements outlive it.
class JoinedSyntax {
 public:
  JoinedSyntax(const Syntax::Tables& own, const Hooks& hooks);

  const Syntax& syntax() const { return *syntax_; }

 private:
  std::vector<Infix> infixes_;
  std::vector<Prefix> prefixes_;
  std::unique_ptr<const Syntax> syntax_;
};

}  // namespace helios::sql::dialect::warehouse
