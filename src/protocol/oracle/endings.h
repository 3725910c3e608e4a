// The messages that end the answer to a call.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "dialect/oracle/errors/messages.h"

namespace helios::protocol::oracle {

// The number by which clients learn that a cursor has no more rows.
inline constexpr int32_t kNoMoreRows = 1403;

struct RowError {
  uint32_t row = 0;
  helios::oracle::Message message;
};

struct Ending {
  uint8_t sequence = 0;  // Of the call.
  bool is_in_transaction = false;
  uint32_t cursor_id = 0;
  uint64_t row_count = 0;         // Changed by the call, or fetched from the cursor so far.
  helios::oracle::Message error;  // Number 0: none.
  std::vector<RowError> row_errors;
};

void AppendEnding(const Ending& ending, std::string* out);
// The short one, for calls that name no cursor and have succeeded.
void AppendStatus(bool is_in_transaction, std::string* out);
// Before the ending of an execution. `row_counts` null: the client has not asked for them.
void AppendExecutionFacts(uint32_t cursor_id, const std::vector<uint64_t>* row_counts,
                          std::string* out);

}  // namespace helios::protocol::oracle
