// Statements that the protocol must know of, or answers itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "protocol/drda/values.h"

namespace helios::protocol::drda {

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
  std::vector<std::optional<WireValue>> arguments;

  size_t parameter_count() const;
};

// By its first words. The dialect checks the rest, except for calls.
Result<OwnStatement> ReadOwnStatement(std::string_view text);

// The query in DB2's dialect that gives the rows of a call. 0A000: there is no such procedure.
// Requires: there is a value for each parameter.
Result<std::string> QueryOfCall(const OwnStatement& call, const std::vector<WireValue>& parameters);

// As DB2's dialect reads it.
std::string QuoteText(std::string_view text);

}  // namespace helios::protocol::drda
