// For fuzzers and tests.
#pragma once

#include "query/sql/ast/util.h"
#include "query/sql/dialect.h"

namespace helios::sql::dialect::warehouse {

// Reads the statements of a text up to the first error. Stops the process if a tree is not equal to
// its copy.
inline void ReadAllStatements(const Dialect& dialect, std::string_view text) {
  auto opened = dialect.Open(text, {}, [](const ast::Statement&) {});
  while (opened.ok() && !(*opened)->AtEnd()) {
    const auto next = (*opened)->Next();
    if (!next.ok()) return;
    HELIOS_CHECK(ast::Equal(*ast::Clone(*next->statement), *next->statement));
  }
}

}  // namespace helios::sql::dialect::warehouse
