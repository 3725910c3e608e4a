#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "dialect/snowflake/statements/answers.h"
#include "dialect/snowflake/statements/reading.h"
#include "dialect/snowflake/statements/services.h"
#include "dialect/snowflake/statements/session_state.h"
#include "dialect/snowflake/statements/tokens.h"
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
  // `values` stand for $1, $2 and so on.
  Result<std::string> Ask(const char* postgresql, const std::vector<std::string>& values) const;
  // A statement of the API's own in Snowflake's dialect: see TokensOf.
  Result<gateway::ResultPtr> Execute(const char* words, const std::vector<Tokens>& parts) const;
  // The result that a query of these columns would have. None: all.
  Result<gateway::ResultPtr> DescribeTable(const Names& table, const Names& columns = {}) const;
};

// The same of any result.
Result<std::string> FirstValueOf(const gateway::StoredResult& result);
// What may follow SHOW and its object: LIKE 'a%' leaves the rows whose name fits, in any case.
void ReadLike(Parser& parser, size_t name_column, std::vector<TextRow>* rows);

}  // namespace helios::protocol::snowflake
