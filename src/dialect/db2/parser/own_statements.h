// Statements that the protocol must know of, or answers itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/sql/ast/base.h"

namespace helios::sql::dialect::db2 {

struct Argument {
  enum class Kind : uint8_t { kNull, kNumber, kText, kBytes };
  Kind kind = Kind::kNull;
  std::string text;  // Numbers and times as PostgreSQL reads them.

  bool operator==(const Argument&) const = default;
};

struct OwnStatement {
  enum class Kind : uint8_t {
    kOther,
    kCommit,
    kRollback,
    kRollbackToSavepoint,
    kSetRegister,
    kSetIsolation,  // It commits.
    kSetTimeout,    // For the next statement alone.
    kSetSchemaToParameter,
    kCallForMessage,  // SYSIBM.SQLCAMESSAGE
    kCallForRows,     // The other procedures of SYSIBM.
  };
  Kind kind = Kind::kOther;
  std::string procedure;  // In lower case.
  // None: a parameter.
  std::vector<std::optional<Argument>> arguments;

  size_t parameter_count() const;
};

// By its first words. The dialect checks the rest, except for calls.
Result<OwnStatement> ReadOwnStatement(std::string_view text);

// SET SCHEMA with the value of its parameter.
ast::StatementPtr MakeSetSchema(std::string_view name);

}  // namespace helios::sql::dialect::db2
