// The dialects beside PostgreSQL's, as the engine knows them
// (docs/adr/0091-registered-dialects.md).
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "query/sql/dialect.h"
#include "query/sql/psm.h"

namespace helios::catalog {
struct Routine;
struct Table;
}  // namespace helios::catalog

namespace helios::sql {

namespace binder {
class ExprRules;
}

// How the catalog tells what a dialect has made. Part of the format on disk. Empty: it has no such
// mark.
struct CatalogMarks {
  std::string_view dialect;           // Its name in views and routines, and in messages.
  std::string_view rules_schema;      // Qualifies its binder::kOwnRulesCall.
  std::string_view view_option;       // Its views have it, with their text as it was written.
  bool view_option_is_query = false;  // The dialect reads it again, so it must be one query.
  bool views_bind_late = false;       // They find their tables by name, each time they are read.
  std::string_view option_prefix;     // Of its options of tables and views.
  std::string_view type_schema;       // Qualifies the names of integer ranges and sized types.
  std::string_view
      default_on_null;  // Ends the declared type of a column that takes its default for NULL.
  std::string_view routine_language;  // Of its routines in SQL/PSM.
  std::string_view routine_prefix;    // Begins its routines in PL/pgSQL.
  // Earlier releases have made a primary key over texts whose case does not count a unique key.
  std::string_view primary_key_suffix;  // Ends the name of such a key.
  std::string_view primary_key_option;  // Of its table, with the name of the key.
  std::string_view set_prefix;          // Begins the name of the domain of a SET column.
  std::string_view
      date_result;  // Stands in the body of a function that returns the dialect's DATE.
};

// Functions, so that a dialect that nobody uses is never set up. Null: it has no such part. A build
// that leaves a dialect out registers its marks alone, and refuses what has them.
struct DialectParts {
  CatalogMarks marks;
  const Dialect& (*parser)() = nullptr;
  const binder::Rules& (*stored_rules)() = nullptr;  // Of its views, and of calls of its formulas.
  const binder::ExprRules& (*expression_rules)() = nullptr;  // Of calls in its schema.
  const Dialect& (*routine_parser)() = nullptr;              // Reads the SQL in its routines.
  bool handlers_keep_writes = false;  // A caught exception undoes one statement, not the block.
  Result<psm::Program> (*read_program)(const catalog::Routine& routine) = nullptr;
  const std::string* (*user_variable_of)(const ast::Expr& expr) = nullptr;

  // 0A000 if this build has left it out.
  Status CheckBuilt() const;
};

// Requires: no other thread runs, and no statement has been bound.
void RegisterDialect(const DialectParts& parts);

// Thread safety of all below: any thread. Their results live for ever.
std::span<const DialectParts> RegisteredDialects();
// The first dialect that has the mark, with a value that `fits`. Null: none.
template <typename Fits>
const DialectParts* FindDialectIf(std::string_view CatalogMarks::*mark, const Fits& fits) {
  for (const DialectParts& parts : RegisteredDialects()) {
    if (!(parts.marks.*mark).empty() && fits(parts.marks.*mark)) return &parts;
  }
  return nullptr;
}
const DialectParts* FindDialect(std::string_view CatalogMarks::*mark, std::string_view value);
// Null: PostgreSQL's.
const DialectParts* DialectOfView(const catalog::Table& view);
const DialectParts* DialectOfRoutine(const catalog::Routine& routine);
bool IsPsmLanguage(std::string_view language);
// The name of the session's variable that the expression is; null: it is none.
const std::string* UserVariableOf(const ast::Expr& expr);

}  // namespace helios::sql
