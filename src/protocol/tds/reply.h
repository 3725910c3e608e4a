#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "dialect/tsql/conversation.h"
#include "protocol/tds/channel.h"
#include "protocol/tds/row_encoder.h"
#include "protocol/tds/tokens.h"

namespace helios::protocol::tds {

// The answer to one request. Each DONE says whether more follows, so it is held back until that is
// known. Columns are held back until their first rows (row_encoder.h).
//
// Thread safety: none. Lifetime: channel, host and the transaction's number outlive it.
class Reply final : public tsql::BatchSink {
 public:
  // `transaction_number`: of the connection's last transaction. Each new one raises it.
  Reply(Channel& channel, tsql::SessionHost& host, uint64_t* transaction_number)
      : channel_(channel), host_(host), transaction_number_(transaction_number) {}

  Status OnColumns(std::span<const tsql::Column> columns) override;
  Status OnRows(const Chunk& rows) override;
  Status OnDone(const tsql::Done& done) override;
  Status OnMessage(const tsql::Message& message) override;
  Status OnTransaction(tsql::TransactionChange change) override;
  Status OnDatabase(std::string_view old_name, std::string_view new_name) override;
  Status OnProcedureEnd(std::optional<int32_t> return_code) override;

  // Statements count as those of a procedure from now on.
  void BeginCall() { is_in_call_ = true; }
  // `return_code` none: it has failed. Those of the arguments that are outputs are sent.
  Status EndCall(std::optional<int32_t> return_code, std::span<const tsql::Argument> arguments,
                 bool has_failed = false);
  // For other tokens, which come behind all that was held back.
  std::string& Tokens();
  Status FlushIfLarge();
  // Ends the statement or the call that is under way as failed. `message` null: without a word.
  void Fail(const tsql::Message* message);
  // Sends the rest, with a last DONE.
  Status Finish(int64_t deadline_us = sys::kNoDeadline);

  // Whether the client is gone.
  bool is_broken() const { return is_broken_; }
  uint64_t error_count() const { return error_count_; }

 private:
  void SendHeldDone();
  void SendHeldColumns(const Chunk* first_rows);
  Status NoteOutcome(Status status);

  Channel& channel_;
  tsql::SessionHost& host_;
  uint64_t* const transaction_number_;
  std::optional<DoneToken> held_done_;
  std::optional<std::vector<tsql::Column>> held_columns_;
  std::optional<RowEncoder> encoder_;  // Of the result that is open.
  bool is_in_call_ = false;
  bool has_open_error_ = false;  // No DONE has told of it yet.
  bool is_broken_ = false;
  uint64_t error_count_ = 0;
};

// 57014, for a request that its client has canceled.
Status Interrupted();

}  // namespace helios::protocol::tds
