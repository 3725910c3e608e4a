#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/types/io.h"
#include "query/engine/engine.h"

namespace helios::compute::test {

// Rows as a client reads them, columns by "|" and NULL as "-"; or one line with an error, "SQLSTATE
// message".
using Rows = std::vector<std::string>;

// A client of an engine in the same process.
//
// Lifetime: the engine outlives it.
class TestClient final : public SessionObserver, private ResultSink {
 public:
  // `dialect` null: PostgreSQL's.
  explicit TestClient(Engine& engine, std::string user = "helios", std::string database = "helios",
                      const sql::Dialect* dialect = nullptr)
      : TestClient(engine, SessionOptions{.user = std::move(user),
                                          .database = std::move(database),
                                          .dialect = dialect}) {}
  TestClient(Engine& engine, const SessionOptions& options) {
    auto session = engine.OpenSession(options, *this);
    EXPECT_TRUE(session.ok()) << session.status().ToString();
    if (session.ok()) session_ = std::move(*session);
  }

  Session& session() { return *session_; }
  // 'I', 'T' or 'E'.
  char state() const { return static_cast<char>(session_->transaction_status()); }
  // Of the last statement.
  const StatementFacts& facts() const { return facts_; }
  // The same in a few words: "CREATE TABLE", "SELECT 2", "INSERT 2".
  std::string done() const {
    const bool reads = facts_.name == "SELECT" || facts_.name == "FETCH";
    if (!reads && !facts_.affected_rows.has_value()) return std::string(facts_.name);
    return fmt::format("{} {}", facts_.name, facts_.affected_rows.value_or(facts_.returned_rows));
  }
  // What notices said since the last call.
  Rows TakeNotices() { return std::exchange(notices_, {}); }
  // What COPY FROM STDIN reads.
  void set_copy_data(std::string data) { copy_data_ = std::move(data); }

  // A simple query: the rows of all its statements, then its error if there is one.
  Rows Sql(std::string_view sql) {
    rows_.clear();
    return Finish(session_->ExecuteSimple(sql, *this));
  }

  // --- the messages of an extended query; an error ends the implicit transaction
  Rows Prepare(std::string_view name, std::string_view sql) {
    rows_.clear();
    Result<PreparedPtr> prepared = session_->Prepare(sql, {});
    Status status = prepared.status();
    if (status.ok() && !name.empty()) status = session_->NameStatement(name, *prepared);
    if (status.ok() && name.empty()) prepared_ = std::move(*prepared);
    return Finish(status.ok() ? session_->EndMessage(*this) : status);
  }
  // Runs a prepared statement to its end.
  Rows Run(std::string_view name, std::vector<Value> parameters = {}) {
    rows_.clear();
    const PreparedPtr prepared = name.empty() ? prepared_ : session_->FindStatement(name);
    Status status = session_->Bind(prepared, std::move(parameters), &portal_);
    if (status.ok()) status = session_->Execute(*portal_, 0, *this).status();
    return Finish(status.ok() ? session_->EndMessage(*this) : status);
  }
  Rows Fetch(PortalHandle& portal, int64_t row_count) {
    rows_.clear();
    return Finish(session_->Execute(portal, row_count, *this).status());
  }
  Rows EndMessage() {
    rows_.clear();
    return Finish(session_->EndMessage(*this));
  }

  // --- SessionObserver
  void OnNotification() override {}
  void OnTerminate(Status reason) override { ADD_FAILURE() << reason.ToString(); }

 private:
  Rows Finish(const Status& status) {
    if (!status.ok()) {
      rows_.push_back(std::string(SqlState(status.code())) + " " + status.info().message);
    }
    return std::exchange(rows_, {});
  }

  // --- ResultSink
  Status OnFields(std::span<const FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk& rows) override {
    for (size_t row = 0; row < rows.row_count(); ++row) {
      std::string text;
      for (size_t column = 0; column < rows.column_count(); ++column) {
        if (column > 0) text += "|";
        if (rows.column(column).IsNull(row)) {
          text += "-";
        } else {
          HELIOS_TRY(FormatText(rows.column(column), row, session_->text_format(), &text));
        }
      }
      rows_.push_back(std::move(text));
    }
    return Status::Ok();
  }
  Status OnComplete(const StatementFacts& facts) override {
    facts_ = facts;
    return Status::Ok();
  }
  Status OnEmptyQuery() override {
    facts_ = {};
    return Status::Ok();
  }
  Status OnNotice(const Notice& notice) override {
    notices_.push_back(notice.info.message);
    return Status::Ok();
  }
  Status OnCopyIn(const CopyFormat&) override { return Status::Ok(); }
  Result<bool> ReadCopyData(std::string* data) override {
    data->append(copy_data_);
    return !std::exchange(copy_data_, {}).empty();
  }
  Status OnCopyOut(const CopyFormat&) override { return Status::Ok(); }
  Status OnCopyData(std::string_view data) override {
    rows_.emplace_back(data.substr(0, data.find_last_not_of('\n') + 1));
    return Status::Ok();
  }
  Status OnCopyOutDone() override { return Status::Ok(); }

  std::unique_ptr<Session> session_;
  PreparedPtr prepared_;  // The last without a name.
  PortalPtr portal_;
  Rows rows_;
  Rows notices_;
  StatementFacts facts_;
  std::string copy_data_;
};

}  // namespace helios::compute::test
