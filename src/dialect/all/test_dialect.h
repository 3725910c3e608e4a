#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "query/engine/test_client.h"

namespace helios::compute::test {

// A client of a dialect, and one of PostgreSQL beside it, on an engine of their own.
//
// Thread safety: none.
class DialectTest : public ::testing::Test {
 protected:
  DialectTest(std::unique_ptr<hidb::StorageService> storage, const SystemLibrary& library,
              const sql::Dialect& dialect)
      : dialect_(dialect),
        storage_(std::move(storage)),
        engine_(CreateEngine({.storage = storage_.get(), .library = &library}).value()) {}

  Rows Sql(std::string_view sql) { return client_.Sql(sql); }
  // For statements that give no rows.
  void Do(std::string_view sql) { EXPECT_EQ(Sql(sql), Rows()) << sql; }
  // The first five characters of the answer: the SQLSTATE, if it is an error.
  std::string StateOf(std::string_view sql) {
    const Rows rows = Sql(sql);
    return rows.empty() ? "" : rows.back().substr(0, 5);
  }
  // As the doors have it: each statement commits, and an error undoes only its statement.
  SessionOptions OptionsOf(std::string user) const {
    SessionOptions options{.user = std::move(user), .database = "helios", .dialect = &dialect_};
    options.policy.implicit_end = SessionPolicy::ImplicitEnd::kStatement;
    options.policy.error_scope = SessionPolicy::ErrorScope::kStatement;
    return options;
  }

  const sql::Dialect& dialect_;
  std::unique_ptr<hidb::StorageService> storage_;
  std::unique_ptr<Engine> engine_;
  TestClient client_{*engine_, OptionsOf("helios")};
  TestClient postgresql_{*engine_};
};

}  // namespace helios::compute::test
