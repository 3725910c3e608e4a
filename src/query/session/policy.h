#pragma once

#include <cstdint>

namespace helios::compute {

// What a dialect decides of its sessions beside the language. The defaults are PostgreSQL's.
struct SessionPolicy {
  // When a transaction ends that no BEGIN has begun.
  enum class ImplicitEnd : uint8_t {
    kMessage,    // With the client's message: all statements of a text are one.
    kStatement,  // With each statement (MySQL, SQL Server).
    kCommit,     // Only COMMIT and ROLLBACK end it (Oracle, DB2).
  };
  ImplicitEnd implicit_end = ImplicitEnd::kMessage;
  // How much an error undoes.
  enum class ErrorScope : uint8_t {
    kTransaction,  // All of it. After a BEGIN, only ROLLBACK goes then.
    kStatement,    // What the statement has done. The transaction goes on.
  };
  ErrorScope error_scope = ErrorScope::kTransaction;
  // For StatementFacts::unchanged_rows. An UPDATE then compares each row with what it was.
  bool counts_unchanged_rows = false;
  // Whether ExecuteSimple takes a text of several statements. Otherwise nothing of it runs (42601).
  bool takes_several_statements = true;
  // REPEATABLE READ as InnoDB has it: queries keep their snapshot, and statements that write or
  // lock work on the newest rows, under range locks. Otherwise these fail where a row has changed
  // (40001).
  bool writes_see_newest = false;
  // New tables and types belong to the owner of their schema, if whoever makes them has its rights.
  // A role `shop.*` owns a new schema `shop`, and its members may make that.
  bool schemas_own_tables = false;
  // A prepared statement gives the columns that it has when it is bound. Otherwise a change of them
  // is an error.
  bool results_may_change = false;
  uint64_t dialect_modes = 0;  // sql::Modes::bits

  // A read-only transaction may create and drop temporary tables, which T-SQL's variables are.
  bool readers_define_temporary_tables = false;
};

}  // namespace helios::compute
