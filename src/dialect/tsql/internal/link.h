// How a conversation runs single statements on its session.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/tsql/conversation.h"
#include "sql/dialect/tsql/batch.h"

namespace helios::tsql {

namespace ast = sql::ast;
namespace syntax = sql::dialect::tsql;

using Row = std::vector<Value>;

// Takes the result of one statement, and drops what `take` does not get.
//
// Thread safety: none.
class RowSink : public compute::ResultSink {
 public:
  using Take = std::function<Status(const Chunk&)>;
  // With a `row_limit` above 0, a query is left after so many rows, and has no facts.
  explicit RowSink(Take take = nullptr, int32_t row_limit = 0)
      : take_(std::move(take)), row_limit_(row_limit) {}

  const compute::StatementFacts& facts() const { return facts_; }
  int32_t row_limit() const { return row_limit_; }
  uint64_t row_count() const { return row_count_; }

  Status OnFields(std::span<const compute::FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk& rows) override {
    row_count_ += rows.row_count();
    return take_ ? take_(rows) : Status::Ok();
  }
  Status OnComplete(const compute::StatementFacts& facts) override {
    facts_ = facts;
    return Status::Ok();
  }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const compute::Notice&) override { return Status::Ok(); }
  // T-SQL has no COPY.
  Status OnCopyIn(const compute::CopyFormat&) override { return NoCopy(); }
  Result<bool> ReadCopyData(std::string*) override { return NoCopy(); }
  Status OnCopyOut(const compute::CopyFormat&) override { return NoCopy(); }
  Status OnCopyData(std::string_view) override { return NoCopy(); }
  Status OnCopyOutDone() override { return NoCopy(); }

 private:
  static Status NoCopy() {
    return Error(ErrorCode::kFeatureNotSupported).Message("COPY is not supported in T-SQL");
  }

  const Take take_;
  const int32_t row_limit_;
  uint64_t row_count_ = 0;
  compute::StatementFacts facts_;
};

Row RowAt(const Chunk& rows, size_t index);
// Appends the rows that it gets. 54000 when they take more than a session may keep outside the
// engine.
RowSink::Take Collect(std::vector<Row>* rows);

// Thread safety: none. Lifetime: the host outlives it.
class Link {
 public:
  explicit Link(SessionHost& host) : host_(host) {}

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

  // PostgreSQL's text, which has nothing of a client but literals and quoted names.
  Status Execute(std::string_view statement);
  // Several statements as one: all of them or none.
  Status ExecuteAll(const std::string& statements, std::string_view text);
  // A query over the catalog, under PostgreSQL's rules.
  Result<std::vector<Row>> Query(const std::string& query);

  // Before the session is replaced.
  void ForgetQueries() { queries_.clear(); }

 private:
  SessionHost& host_;
  std::map<std::string, compute::PreparedPtr> queries_;  // Each EXEC asks for its procedure.
};

// Empty for NULL. Requires: a text.
inline std::string TextIn(const Value& value) { return value.is_null() ? "" : value.bytes(); }

}  // namespace helios::tsql
