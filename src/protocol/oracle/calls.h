// What a client asks within a session. Each decoder begins behind the call's sequence number, and
// leaves its errors in the reader.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/oracle/values.h"
#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {

enum class Function : uint8_t {
  kExecuteAgain = 4,
  kFetch = 5,
  kLogoff = 9,
  kCommit = 14,
  kRollback = 15,
  kVersion = 59,
  kExecuteAgainAndFetch = 78,
  kExecute = 94,
  kLob = 96,
  kDescribe = 98,
  kCloseCursors = 105,
  kAuthenticate = 115,
  kSessionKey = 118,
  kDescribeObject = 119,
  kCancelCursors = 120,
  kSetTags = 135,
  kPing = 147,
  kSetSchema = 152,
};

// The functions that parse, describe, execute or fetch.
struct StatementCall {
  Function function = Function::kExecute;
  uint32_t cursor_id = 0;  // 0: a new one.
  std::optional<std::string> text;
  bool describes = false;
  bool executes = false;
  bool commits = false;
  bool collects_errors = false;     // The rows behind one that fails are executed too.
  bool sends_returning = false;     // A NULL comes for each bind behind RETURNING.
  std::optional<bool> counts_rows;  // Of each execution. None: as the cursor did last.
  uint32_t execution_count = 1;     // Unless it is a query.
  uint32_t fetch_count = 0;
  std::vector<WireFormat> binds;    // Empty: as the cursor had them last.
  std::vector<WireFormat> defines;  // How the columns are wanted. Empty: as before.
};
// All but the values of binds, which only the statement can tell apart.
StatementCall DecodeStatementCall(Function function, Reader& reader, ClientForm form);

// The values of binds for some executions. That of a LOB is its locator, and that of a REF CURSOR
// is its id in big-endian bytes.
class BindRows {
 public:
  // `is_sent`: false for a bind that has no values.
  static BindRows Decode(Reader& reader, std::span<const WireFormat> formats,
                         const std::vector<bool>& is_sent, bool is_block, size_t row_count);

  // Empty: NULL.
  std::string_view At(size_t row, size_t bind_index) const;

 private:
  static constexpr size_t kNotSent = SIZE_MAX;

  std::vector<size_t> places_;  // For each bind: where it comes within a row.
  size_t sent_count_ = 0;
  std::string bytes_;
  std::vector<uint32_t> ends_{0};
};

struct LobCall {
  uint64_t operation = 0;
  std::string locator;  // Several, if they are to be freed.
  std::string second_locator;
  uint64_t offset = 0;  // From 1.
  uint64_t second_offset = 0;
  std::optional<uint64_t> amount;
  std::optional<uint64_t> charset;
  bool wants_flag = false;
  std::string data;
};
inline constexpr uint64_t kWriteLob = 0x40;
LobCall DecodeLobCall(Reader& reader);

std::vector<uint32_t> DecodeCursorIds(Reader& reader);
// What an application says about its work: names of settings, with their new values.
std::vector<std::pair<std::string, std::string>> DecodeTags(Reader& reader, ClientForm form);

}  // namespace helios::protocol::oracle
