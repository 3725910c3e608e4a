// Runs single statements on the session, and keeps their plans.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "dialect/oracle/procedural/internal/rows.h"
#include "dialect/oracle/procedural/internal/transaction.h"
#include "dialect/oracle/procedural/parser/program.h"

namespace helios::oracle {

namespace ast = sql::ast;
namespace plsql = sql::dialect::plsql;

// What the session has prepared of one statement, for each list of types that it has come with.
struct Plans {
  struct Variant {
    std::vector<Oid> types;
    std::vector<size_t> nulls;  // Parameters in whose place the tree has the literal NULL.
    compute::PreparedPtr prepared;
  };
  std::vector<Variant> variants;
};

// A statement with the values of its inputs.
struct Call {
  const plsql::Sql& sql;
  Plans& plans;
  Row values;
};

// Thread safety: none. Lifetime: the session outlives it.
class EngineSession {
 public:
  explicit EngineSession(compute::Session& session) : transaction_(session) {}

  Transaction& transaction() { return transaction_; }

  // Empty: it gives no rows.
  Result<std::vector<compute::FieldDescription>> Describe(Call call);
  // Requires: it is a query.
  Result<std::shared_ptr<Rows>> Open(Call call);
  // The first rows of a query, at most so many.
  Result<std::vector<Row>> Select(Call call, int64_t row_count_max);
  // Any statement but a query. Gives the count of changed rows, and appends those of RETURNING.
  Result<uint64_t> Change(Call call, std::vector<Row>* returned);

  // As an assignment does. The result has exactly that type, also if it is NULL.
  Result<Value> Convert(Value value, SqlType type);

  // A query over the catalog in PostgreSQL's words, with texts as its parameters.
  Result<std::vector<Row>> Query(const std::string& query, const std::vector<std::string>& texts);
  // Statements in PostgreSQL's words, which have nothing of a client but literals, quoted names and
  // deparsed trees.
  Status RunScript(const std::string& script, std::string_view text);
  // Commits before and after it.
  Status Define(const std::function<Status()>& run);

 private:
  compute::Session& session() { return transaction_.session(); }
  Result<compute::PreparedPtr> Prepare(const Call& call, const Plans::Variant& variant);
  Result<compute::PreparedPtr> FindPlan(const Call& call);
  Result<compute::PortalPtr> Bind(const compute::PreparedPtr& prepared, Row values);
  Result<compute::PortalPtr> Bind(Call call);
  Result<compute::StatementFacts> Execute(compute::PortalHandle& portal, int64_t row_count_max,
                                          std::vector<Row>* rows);
  // With the time that FOR UPDATE WAIT allows.
  Status WithLockWait(const plsql::Sql& sql, const std::function<Status()>& run);

  Transaction transaction_;
  // By the type of the value, whether it is a DATE, and the type and modifier that it is to get.
  std::map<std::tuple<Oid, bool, Oid, int32_t>, compute::PreparedPtr> conversions_;
  std::map<std::string, compute::PreparedPtr> queries_;  // Their texts are the server's own.
};

bool IsText(Oid type);
// An empty text is NULL.
Value TextOrNull(std::string text);

}  // namespace helios::oracle
