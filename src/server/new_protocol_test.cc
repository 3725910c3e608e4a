// A protocol and a dialect of our own, made from what every new one gets: the server greets, a line
// is a statement, and `get t` and `put t 1, 'x'` are the whole language.
#include <gtest/gtest.h>

#include "common/sys/stream.h"
#include "dialect/pg/library.h"
#include "protocol/common/listener.h"
#include "protocol/common/session_connection.h"
#include "query/engine/test_client.h"
#include "query/sql/dialect.h"
#include "storage/node/node.h"

namespace helios::server {
namespace {

// --- the dialect

class OneStatement final : public sql::StatementSource {
 public:
  explicit OneStatement(sql::RawStatement statement) : statement_(std::move(statement)) {}
  bool AtEnd() const override { return statement_.statement == nullptr; }
  Result<sql::RawStatement> Next() override { return std::move(statement_); }

 private:
  sql::RawStatement statement_;
};

class LineDialect final : public sql::Dialect {
 public:
  Result<std::unique_ptr<sql::StatementSource>> Open(
      std::string_view text, sql::Modes, const sql::StatementSource::Visit& visit) const override {
    std::string sql;
    if (text.starts_with("get ")) sql = fmt::format("SELECT * FROM {} ORDER BY 1", text.substr(4));
    if (text.starts_with("put ")) {
      const size_t end = std::min(text.find(' ', 4), text.size());
      sql = fmt::format("INSERT INTO {} VALUES ({})", text.substr(4, end - 4), text.substr(end));
    }
    if (sql.empty()) return Error(ErrorCode::kSyntaxError).Message("no such verb").Position(1);
    HELIOS_TRY(std::vector<sql::RawStatement> parsed, sql::Parse(sql));
    visit(*parsed.front().statement);
    parsed.front().text = text;
    return std::unique_ptr<sql::StatementSource>(
        std::make_unique<OneStatement>(std::move(parsed.front())));
  }
  std::optional<sql::NormalizedStatement> Normalize(std::string_view, sql::Modes) const override {
    return std::nullopt;
  }
  std::vector<std::string> FindCutNames(std::string_view, sql::Modes) const override { return {}; }
  const sql::binder::Rules& rules(sql::Modes) const override {
    return sql::binder::PostgreSqlRules();
  }
};

// --- the protocol

// Answers with the rows, then "ok" and a count, or an error.
class LineConnection final : public protocol::SessionConnection, private compute::ResultSink {
 public:
  LineConnection(sys::Socket socket, compute::Engine& engine, const sql::Dialect& dialect)
      : SessionConnection(std::move(socket)), engine_(engine), dialect_(dialect) {}

  bool ServerSpeaksFirst() const override { return true; }
  Next Serve(Reason reason, sys::WakeEvent&) override {
    sys::PlainStream stream(socket().fd());
    if (reason == Reason::kStarted) {
      using Policy = compute::SessionPolicy;
      const Status opened =
          OpenSession(engine_, {.user = "helios",
                                .database = "helios",
                                .dialect = &dialect_,
                                .policy = {.implicit_end = Policy::ImplicitEnd::kStatement,
                                           .error_scope = Policy::ErrorScope::kStatement}});
      if (!opened.ok()) return Close();
      out_ = "welcome\n";
    } else {
      char bytes[256];
      auto read = stream.Read(bytes, sizeof(bytes), 0);
      if (!read.ok() || read->outcome != sys::ReadOutcome::kBytes) return Leave();
      in_.append(bytes, read->byte_count);
      for (size_t end = in_.find('\n'); end != std::string::npos; end = in_.find('\n')) {
        const Status status = session()->ExecuteSimple(in_.substr(0, end), *this);
        in_.erase(0, end + 1);
        if (status.ok()) continue;
        out_ += fmt::format("error {} {}\n", SqlState(status.code()), status.info().message);
      }
    }
    if (!stream.Write(std::exchange(out_, {}), sys::kNoDeadline).ok()) return Leave();
    return Park(sys::kNoDeadline, false);
  }
  void OnNotification() override {}

 private:
  Next Leave() {
    CloseSession();
    return Close();
  }

  // --- ResultSink
  Status OnFields(std::span<const compute::FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk& rows) override {
    for (size_t row = 0; row < rows.row_count(); ++row) {
      for (const Vector& column : rows.columns()) {
        if (!column.IsNull(row)) {
          HELIOS_TRY(FormatText(column, row, session()->text_format(), &out_));
        }
        out_ += &column == &rows.columns().back() ? '\n' : ',';
      }
    }
    return Status::Ok();
  }
  Status OnComplete(const compute::StatementFacts& facts) override {
    out_ += fmt::format("ok {}\n", facts.affected_rows.value_or(facts.returned_rows));
    return Status::Ok();
  }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const compute::Notice&) override { return Status::Ok(); }
  Status OnCopyIn(const compute::CopyFormat&) override { return NoCopy(); }
  Result<bool> ReadCopyData(std::string*) override { return NoCopy(); }
  Status OnCopyOut(const compute::CopyFormat&) override { return NoCopy(); }
  Status OnCopyData(std::string_view) override { return NoCopy(); }
  Status OnCopyOutDone() override { return NoCopy(); }
  static Status NoCopy() { return Error(ErrorCode::kFeatureNotSupported).Message("no COPY"); }

  compute::Engine& engine_;
  const sql::Dialect& dialect_;
  std::string in_, out_;
};

TEST(NewProtocolTest, NeedsNothingOfTheLayersBelow) {
  const int64_t deadline_us = sys::SystemClock().MonotonicMicros() + 60 * sys::kMicrosPerSecond;
  const LineDialect dialect;
  const auto node = storage::OpenNode({.background_maintenance = false}).value();
  const auto engine =
      compute::CreateEngine({.storage = node.get(), .library = &compute::PostgreSqlLibrary()})
          .value();
  compute::test::TestClient(*engine).Sql("create table t(a int primary key, b text)");
  sys::Reactor reactor;
  protocol::ConnectionRunner runner(reactor, {.thread_count_max = 2});
  protocol::Listener listener(
      reactor, runner, sys::ListenTcp("127.0.0.1", 0).value(), {},
      [&](sys::ListeningSocket::Accepted accepted, protocol::Admission::Ticket, int64_t) {
        return std::make_shared<LineConnection>(std::move(accepted.socket), *engine, dialect);
      });
  {
    const sys::Socket client = sys::ConnectTcp("127.0.0.1", listener.port(), deadline_us).value();
    sys::PlainStream stream(client.fd());
    // Sends a line, and reads up to the end of `answer`, or as far as it agrees.
    const auto hear = [&](std::string_view line, std::string_view answer) {
      EXPECT_TRUE(line.empty() || stream.Write(std::string(line) + '\n', deadline_us).ok());
      std::string heard;
      char byte;
      while (heard.size() < answer.size() && answer.starts_with(heard)) {
        auto read = stream.Read(&byte, 1, deadline_us);
        if (!read.ok() || read->outcome != sys::ReadOutcome::kBytes) break;
        heard += byte;
      }
      EXPECT_EQ(heard, answer) << line;
    };
    hear("", "welcome\n");
    hear("put t 1, 'one'", "ok 1\n");
    hear("put t 2, null", "ok 1\n");
    hear("put t 1, 'again'",
         "error 23505 duplicate key value violates unique constraint \"t_pkey\"\n");
    hear("dance", "error 42601 no such verb\n");
    hear("get t", "1,one\n2,\nok 2\n");
  }
  listener.Stop();
  runner.Stop();
  reactor.Stop();
}

}  // namespace
}  // namespace helios::server
