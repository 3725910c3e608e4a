// Errors as T-SQL numbers them, and what each ends.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "dialect/tsql/conversation.h"

namespace helios::tsql {

// What an error ends, unless XACT_ABORT is on.
enum class Reach : uint8_t {
  kNothing,  // RAISERROR, which XACT_ABORT does not heed either.
  kStatement,
  kScope,  // The batch or procedure, whose own CATCH does not get it: a name means nothing.
  kBatch,
  kTransaction,  // And the batch.
};
Reach ReachOf(int32_t number);

// The text of RAISERROR with its arguments.
Result<std::string> FormatMessage(std::string_view format, std::span<const Value> arguments);

}  // namespace helios::tsql
