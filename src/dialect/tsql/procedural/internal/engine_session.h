// How a conversation runs single statements on its session.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/tsql/conversation.h"
#include "dialect/tsql/procedural/batch.h"
#include "query/session/taking_sink.h"
#include "query/sql/derivation.h"

namespace helios::tsql {

namespace ast = sql::ast;
namespace syntax = sql::dialect::tsql;

using Row = std::vector<Value>;
using compute::Collect;
using compute::RowAt;

// Counts the rows that it takes.
//
// Thread safety: none.
class RowSink : public compute::TakingSink {
 public:
  // With a `row_limit` above 0, a query is left after so many rows, and has no facts.
  explicit RowSink(Take take = nullptr, int32_t row_limit = 0)
      : TakingSink(std::move(take)), row_limit_(row_limit) {}

  int32_t row_limit() const { return row_limit_; }
  uint64_t row_count() const { return row_count_; }

  Status OnRows(const Chunk& rows) override {
    row_count_ += rows.row_count();
    return TakingSink::OnRows(rows);
  }

 private:
  const int32_t row_limit_;
  uint64_t row_count_ = 0;
};

// Thread safety: none. Lifetime: the host outlives it.
class EngineSession {
 public:
  explicit EngineSession(SessionHost& host) : host_(host) {}

  SessionHost& host() { return host_; }
  compute::Session& session() { return host_.current_session(); }

  // `bound` sees the columns of the result before it runs; null: it gives none.
  using Bound = std::function<void(const std::vector<compute::FieldDescription>*)>;
  Status Run(const compute::PreparedPtr& prepared, Row parameters, RowSink& sink,
             const Bound& bound = nullptr);
  // Without parameters. `text`: for the log.
  Status Run(ast::StatementPtr statement, std::string_view text, RowSink& sink);
  // Ends what a statement that was only prepared has begun.
  Status EndStatement();

  // PostgreSQL's text, which has nothing of a client.
  Status Execute(std::string_view statement);
  // One that gives no rows. `text`: for the log.
  Status Execute(ast::StatementPtr statement, std::string_view text);
  // Calls `read` once or more, inside a statement.
  Status ReadCatalog(ast::Derivation::Steps read);

 private:
  SessionHost& host_;
};

// Empty for NULL. Requires: a text.
inline std::string TextIn(const Value& value) { return value.is_null() ? "" : value.bytes(); }

}  // namespace helios::tsql
