#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "dialect/snowflake/statements/answers.h"
#include "dialect/snowflake/statements/reading.h"
#include "dialect/snowflake/statements/services.h"
#include "dialect/snowflake/statements/session_state.h"
#include "protocol/gateway/query_run.h"

namespace helios::protocol::snowflake {

using TextRow = gateway::QueryRun::TextRow;

// What a statement of the API's own works with. Thread safety and lifetime: as the QueryRun.
struct Scope {
  gateway::QueryRun& run;
  SessionState& state;
  Services& services;
  std::string_view origin;  // Of the request, for links.

  StageStore::Owner owner() const { return {state.role(), state.id()}; }
  bool IsInTransaction() const {
    return run.session().transaction_status() != compute::TransactionStatus::kIdle;
  }

  // The columns are named as clients see them.
  Result<Answer> Table(StatementType type, std::vector<std::pair<std::string, Oid>> columns,
                       std::span<const TextRow> rows) const;
  // One row in the column "status".
  Result<Answer> Say(StatementType type,
                     std::string text = "Statement executed successfully.") const;
  // The first value of a query in PostgreSQL's dialect, as text. Empty: NULL, or no row.
  Result<std::string> Ask(std::string_view postgresql) const;
};

// The same of any result.
Result<std::string> FirstValueOf(const gateway::StoredResult& result);
// A text as PostgreSQL's dialect reads it back.
std::string PostgreSqlText(std::string_view text);
// What may follow SHOW and its object: LIKE 'a%' leaves the rows whose name fits, in any case.
void ReadLike(Parser& parser, size_t name_column, std::vector<TextRow>* rows);

}  // namespace helios::protocol::snowflake
