// The SQL of TestHost: bound queries, and the binder that makes them.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/pl/internal/lexer.h"
#include "query/pl/internal/test_host.h"

namespace helios::pl {

struct BoundValue {
  TestHost::Node node;
  SqlType type;
};

struct TestQuery : Query {
  BoundValue value;   // Of an expression.
  RowShapePtr shape;  // Of a statement that returns rows.
  std::function<Status(std::span<const Value> values, TestHost::Rowset* rows, int64_t* changed)>
      run;
};

class TestBinder {
 public:
  TestBinder(TestHost& host, const QueryText& text, const Scope& scope)
      : host_(host), text_(text), scope_(scope), lexer_(text.text) {}
  Result<std::unique_ptr<Query>> Bind();

 private:
  using Combine = std::function<Result<Value>(const Value&, const Value&)>;
  struct Item {
    std::string name;
    BoundValue value;
  };

  void BindAssignment(TestQuery* query);
  void BindStatement(TestQuery* query);
  void BindSelect(TestQuery* query);
  void BindInsert(TestQuery* query);
  void BindCall(TestQuery* query);
  std::vector<Item> Items();

  BoundValue Or();
  BoundValue And();
  BoundValue Comparison();
  BoundValue Sum();
  BoundValue Product();
  BoundValue Primary();
  BoundValue Name();
  BoundValue Function(const std::string& name);
  BoundValue Array();
  std::vector<BoundValue> Arguments(std::string_view end);
  // NULL if either side is.
  BoundValue Binary(BoundValue left, BoundValue right, SqlType type, Combine combine);

  bool Take(std::string_view text);
  void Expect(std::string_view text);
  void Fail(Status status) {
    if (error_.ok()) error_ = std::move(status);
  }

  TestHost& host_;
  const QueryText& text_;
  const Scope& scope_;
  Lexer lexer_;
  bool has_row_ = false;  // Whether `v` is a column.
  Status error_;
};

}  // namespace helios::pl
