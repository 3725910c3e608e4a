#include "query/engine/statements/statement_facts.h"

#include "query/session/statement_names.h"

namespace helios::compute {

StatementFacts FactsOf(const sql::ast::Statement& statement, const Portal& portal, uint64_t rows) {
  if (IsPlannable(statement)) {
    StatementFacts facts{.kind = statement.kind, .name = StatementName(statement)};
    facts.returned_rows = rows;
    if (statement.kind != sql::ast::StatementKind::kSelect) {
      facts.affected_rows = portal.rows == nullptr ? 0 : portal.rows->affected_rows();
    }
    return facts;
  }
  StatementFacts facts = portal.facts;
  // EXECUTE has counted the rows of what it ran.
  if (facts.returned_rows == 0) facts.returned_rows = rows;
  return facts;
}

}  // namespace helios::compute
