#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/gateway/query.h"

namespace helios::protocol::gateway {

class HeldSession;

// A parameter as clients send it. kUnknown or kInvalidOid: its place in the statement gives the
// type.
struct Parameter {
  Oid type = kInvalidOid;
  std::optional<std::string> text;  // As PostgreSQL reads the type. None: NULL.
};
using Parameters = std::vector<Parameter>;

// Appends the next piece for COPY FROM STDIN. False: there is no more.
using CopySource = std::function<Result<bool>(std::string* data)>;

// What an API's work may do while its query runs. Each call is a message to the session, and
// fails with 57014 once the query is canceled. Errors leave the session usable.
//
// Thread safety: the thread of the work. Lifetime: until the work returns.
class QueryRun {
 public:
  QueryRun(HeldSession& held, Query& query) : held_(held), query_(query) {}

  // Until UseDatabase.
  compute::Session& session();
  const Query& query() const { return query_; }

  // `tree`, here and below: what the API has read from `sql` itself. Null: the session reads it.
  //
  // Runs one statement. With several lists of parameters it runs once for each, all or none; the
  // result then has the sum of the affected rows. 53400: there is no room for the result.
  Result<ResultPtr> Execute(std::string_view sql, std::span<const Parameters> lists = {},
                            const sql::ast::Statement* tree = nullptr);
  // The same, but all results go to the sink as they come, and none is stored.
  Status ExecuteInto(std::string_view sql, std::span<const Parameters> lists,
                     compute::ResultSink& sink);
  // The result that the statement would have, without rows. `parameter_types` may be null.
  Result<ResultPtr> Describe(std::string_view sql, std::vector<Oid>* parameter_types = nullptr,
                             const sql::ast::Statement* tree = nullptr);
  // A statement of the API's own, in PostgreSQL's dialect. It runs for a canceled query too, so
  // that it can clean up.
  Result<ResultPtr> ExecutePostgreSql(std::string_view sql);
  // The same from a tree. `text`: for the log.
  Result<ResultPtr> ExecuteOwn(sql::ast::StatementPtr statement, std::string_view text,
                               CopySource copy_source = nullptr);
  // If the work fails, all that its statements have done is undone. Calls may nest.
  Status AllOrNone(const std::function<Status()>& work);
  // A result of the API's own. Each value is a text that the field's type reads.
  using TextRow = std::vector<std::optional<std::string>>;
  Result<ResultPtr> MakeResult(std::span<const std::pair<std::string, Oid>> fields,
                               std::span<const TextRow> rows,
                               const compute::StatementFacts& facts = {});
  // Makes it the query's next result. The results above are the API's alone until then.
  void Keep(ResultPtr result);

  // As Session::SetPolicy, but Execute and UseDatabase know of it.
  void SetPolicy(const compute::SessionPolicy& policy);
  const std::string& database() const;
  // Replaces the session by one in this database, with `settings` beside those of its login.
  // Temporary tables go. 25001 inside a transaction; after an error the old session stays.
  Status UseDatabase(std::string database,
                     std::vector<std::pair<std::string, std::string>> settings = {});

 private:
  Status ExecuteAll(std::string_view sql, const sql::ast::Statement* tree,
                    std::span<const Parameters> lists, compute::ResultSink& sink);
  Status ExecuteEach(std::string_view sql, const sql::ast::Statement* tree,
                     std::span<const Parameters> lists, compute::ResultSink& sink);

  HeldSession& held_;
  Query& query_;
};

using Work = std::function<Status(QueryRun& run)>;

}  // namespace helios::protocol::gateway
