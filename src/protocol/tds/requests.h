// What a client asks once it has logged in. All errors are 08P01, or those of value_decoder.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "dialect/tsql/conversation.h"
#include "protocol/tds/fields.h"
#include "protocol/tds/value_decoder.h"

namespace helios::protocol::tds {

Result<std::string> DecodeBatch(std::string_view message);

// A request to the transaction manager, as the batch of T-SQL that does the same. 0A000 for those
// about distributed transactions.
Result<std::string> DecodeTransactionRequest(std::string_view message);

// The procedures that a client may call by number.
enum class Procedure : uint8_t {
  kOther = 0,
  kCursor = 1,
  kCursorOpen = 2,
  kCursorPrepare = 3,
  kCursorExecute = 4,
  kCursorPrepExec = 5,
  kCursorUnprepare = 6,
  kCursorFetch = 7,
  kCursorOption = 8,
  kCursorClose = 9,
  kExecuteSql = 10,
  kPrepare = 11,
  kExecute = 12,
  kPrepExec = 13,
  kPrepExecRpc = 14,
  kUnprepare = 15,
};

struct Call {
  Procedure procedure = Procedure::kOther;  // Also if the client has sent its name.
  std::string name;
  bool knows_columns = false;  // The client does not want those of a cursor again.
  std::vector<tsql::Argument> arguments;
};

// The calls of one message, one at a time.
//
// Thread safety: none. Lifetime: the message outlives it.
class CallReader {
 public:
  static constexpr size_t kArgumentCountMax = 2100;

  explicit CallReader(std::string_view message) : reader_(message) {}
  // None: there are no more. Requires: no call has failed.
  Result<std::optional<Call>> Next();

 private:
  Status ReadArguments(Call* call);

  FieldReader reader_;
  bool is_first_ = true;
};

// The rows of a bulk load, while they arrive.
//
// Thread safety: none.
class BulkRows final : public tsql::Conversation::RowSource {
 public:
  // `column_count`: as INSERT BULK has announced.
  BulkRows(FieldReader::Supply supply, size_t column_count)
      : reader_(std::move(supply)), column_count_(column_count) {}
  Result<bool> Next(std::vector<Value>* row) override;

 private:
  Status ReadColumns();
  Status ReadRow(std::string_view null_bits, std::vector<Value>* row);

  FieldReader reader_;
  const size_t column_count_;
  std::vector<ClientType> types_;
};

}  // namespace helios::protocol::tds
