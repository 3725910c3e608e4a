// Brings rows of texts into a table, by COPY FROM STDIN in the client's session.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

// Replaces the row by the next, with texts as PostgreSQL reads them. False: there is none.
using NextRow = std::function<Result<bool>(TextRow* row)>;

// Gives the count of rows. An error of `next` is the load's.
Result<uint64_t> LoadRows(const Scope& scope, const Names& table, const Names& columns,
                          const NextRow& next);

// Temporary tables that hold rows for one statement, and are dropped with this object.
//
// Thread safety and lifetime: as the scope.
class ScratchTables {
 public:
  explicit ScratchTables(const Scope& scope) : scope_(scope) {}
  ~ScratchTables();
  ScratchTables(const ScratchTables&) = delete;

  // Gives its name. Requires: the types are built in.
  Result<Names> Add(const Names& columns, std::span<const SqlType> types, const NextRow& next);

 private:
  const Scope& scope_;
  std::vector<Names> tables_;
};

}  // namespace helios::protocol::snowflake
