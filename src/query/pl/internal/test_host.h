// A session without a server, for tests: it evaluates a few expressions and has one table, t(v
// int).
//
// It knows what follows SELECT, `SELECT x AS a, ... [FROM t | FROM series(1, 3)]`, `INSERT INTO t
// VALUES (x) [RETURNING ...]`, `DELETE FROM t`, `CALL f(...)`, and as functions the routines of
// `functions`, coalesce, upper, row, and fail(sqlstate, message), which fails.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/type_lookup.h"
#include "query/pl/host.h"
#include "query/pl/program.h"
#include "query/pl/routine.h"

namespace helios::pl {

class TestHost : public Host {
 public:
  using Rowset = std::vector<std::vector<Value>>;
  // What an expression is evaluated over: the variables, and the row that the query is at.
  struct Inputs {
    std::span<const Value> values;
    std::span<const Value> row;
  };
  using Node = std::function<Result<Value>(const Inputs&)>;

  std::vector<int32_t> table;             // The values of t.
  std::vector<std::string> messages;      // As in "NOTICE 00000 text".
  std::vector<std::string> contexts;      // Of the messages.
  std::vector<std::string> transactions;  // COMMIT, ROLLBACK.
  struct Function {
    Routine* routine = nullptr;
    Signature signature;
  };
  std::map<std::string, Function> functions;
  std::map<std::string, RowShapePtr> types;  // Composite ones, by name; OIDs count from 20000.
  std::map<std::string, SqlType> domains;    // Over these types, without NULL; from 21000.
  int prepared_count = 0;
  int steps_left = INT32_MAX;  // Until the statement is canceled.
  bool goes_stale = false;     // The next evaluation finds a stale plan.

  Result<SqlType> ResolveType(std::string_view text) override;
  const TextFormat& text_format() override;
  Status Cast(SqlType type, Value* value) override;
  Result<std::unique_ptr<Query>> Prepare(const QueryText& text, const Scope& scope) override;
  Status Evaluate(Query& query, std::span<const Value> values, Value* out) override;
  Result<std::unique_ptr<Rows>> Start(Query& query, std::span<const Value> values) override;
  Status Within(const std::function<Status()>& body) override;
  Status EndTransaction(bool commit, bool chain) override;
  MemoryTracker& memory() override { return memory_; }
  Status CheckInterrupts() override;
  Status Report(Severity severity, std::string_view sqlstate, const ErrorInfo& info) override;
  Result<std::string> OpenCursor(const CursorOptions& options, Query& query,
                                 std::span<const Value> values) override;
  Result<std::unique_ptr<Rows>> FetchCursor(std::string_view name, CursorStep step) override;
  Result<int64_t> MoveCursor(std::string_view name, CursorStep step) override;
  Status CloseCursor(std::string_view name) override;
  CallStack& call_stack() override { return call_stack_; }

 private:
  class Lookup : public TypeLookup {
   public:
    explicit Lookup(TestHost& host) : host_(host) {}
    const UserType* FindUserType(Oid oid) const override;
    std::optional<int64_t> EnumKey(Oid, std::string_view) const override { return std::nullopt; }
    std::optional<std::string> EnumLabel(Oid, int64_t) const override { return std::nullopt; }
    Result<Oid> ResolveName(Oid, std::string_view text) const override {
      return Error(ErrorCode::kUndefinedObject).Message("\"{}\" does not exist", text);
    }
    std::optional<std::string> NameOf(Oid, Oid) const override { return std::nullopt; }

   private:
    TestHost& host_;
    mutable std::map<Oid, UserType> known_;
  };

  struct Cursor {
    RowShapePtr shape;
    Rowset rows;
    int64_t position = 0;  // Of the current row, from 1; 0: before the first.
  };

  // Moves a cursor and returns the rows that it passes.
  Result<Rowset> Step(std::string_view name, CursorStep step, RowShapePtr* shape);

  Lookup lookup_{*this};
  TextFormat format_;
  CallStack call_stack_;
  MemoryTracker memory_{"test", size_t{16} << 20};
  std::map<std::string, Cursor, std::less<>> cursors_;
};

// `1`, `NULL`, `(1,a)`.
std::string Show(const Value& value, TestHost& host);

// A parsed routine with its host's session.
std::unique_ptr<Routine> MakeRoutine(TestHost& host, std::string_view body,
                                     const Signature& signature);
// The value that the body of a function of these arguments returns, or `42601 message`.
std::string RunFunction(TestHost& host, std::string_view body, SqlType result,
                        std::vector<Argument> arguments = {}, std::vector<Value> values = {});
// The messages of a DO block, one for each line, and its error.
std::string RunBlock(TestHost& host, std::string_view body);
// The same with a host of its own.
std::string RunBlock(std::string_view body);

}  // namespace helios::pl
