#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/types/charset.h"
#include "dialect/mysql/errors/errors.h"
#include "protocol/mysql/channel.h"
#include "protocol/mysql/columns.h"
#include "protocol/mysql/messages.h"
#include "protocol/mysql/row_encoder.h"
#include "query/session/session.h"

namespace helios::protocol::mysql {

using sql::mysql::WireError;

// What SHOW WARNINGS has of the last statement.
struct Condition {
  std::string_view level;  // "Note", "Warning", "Error"
  uint16_t number = 0;
  std::string message;
};

// The client's character set.
struct ClientCharset {
  WireCharset wire;
  const Charset* encoding = nullptr;  // Null: UTF-8.
};

// Sends a text's results to the client as they come.
//
// Thread safety: none. Lifetime: one command.
class MySqlSink final : public compute::ResultSink {
 public:
  struct Options {
    uint32_t capabilities = 0;
    const ClientCharset& charset;  // A statement may change it.
    // Called when a statement is complete. Returns what it has changed of the session, for
    // Ok::changes.
    std::function<std::string(const compute::StatementFacts&)> on_complete;
    std::function<uint16_t()> status;  // Of the session now, for Ok::status.
    std::vector<Condition>& conditions;
    std::string_view text;        // The client's, which names the files of LOAD DATA LOCAL.
    const std::string& database;  // The current one.
    // Whether the statement is to end, while it waits for its client.
    const std::atomic<bool>* is_canceled = nullptr;
    sys::WakeEvent* wake = nullptr;
    uint64_t rows_max = UINT64_MAX;  // Of each result: sql_select_limit.
  };
  MySqlSink(Channel& channel, compute::Session& session, Options options)
      : channel_(channel), session_(session), options_(std::move(options)) {}

  // --- descriptions of columns
  // In the client's character set.
  ColumnDefinition Define(const compute::FieldDescription& field) const;
  void SendFields(std::span<const compute::FieldDescription> fields);
  // What stands behind them for clients that want it.
  void EndFields();

  // The rows to come have these fields, which outlive them. They are told with the first rows, or
  // at the end: until then an error comes alone.
  void ExpectRows(RowKind kind, const std::vector<compute::FieldDescription>& fields);
  // Results that come unannounced, as those of a procedure, have rows of this kind.
  void set_row_kind(RowKind kind) { row_kind_ = kind; }
  // The same as ExpectRows for rows of a cursor, whose fields the client knows.
  void ContinueRows(const std::vector<compute::FieldDescription>& fields);
  // Tells the fields, and that a cursor has the rows.
  Status SendCursor(const std::vector<compute::FieldDescription>& fields);
  // Appends what ends the last result. It waits for this because a commit may fail behind it.
  // `flags`: more of the session's status.
  void Finish(uint16_t flags = 0);

  Status OnFields(std::span<const compute::FieldDescription> fields) override;
  Status OnOutputFields(std::span<const compute::FieldDescription> fields) override;
  Status OnRows(const Chunk& rows) override;
  Status OnComplete(const compute::StatementFacts& facts) override;
  Status OnEmptyQuery() override;
  Status OnNotice(const compute::Notice& notice) override;
  Status OnCopyIn(const compute::CopyFormat& format) override;
  Result<bool> ReadCopyData(std::string* data) override;
  Status OnCopyOut(const compute::CopyFormat& format) override;
  Status OnCopyData(std::string_view data) override;
  Status OnCopyOutDone() override;

  // The statement has ended with this error: SHOW WARNINGS has it too.
  void NoteError(const WireError& error);
  // Reads what the client still sends of its file, after an error.
  void SkipFile();
  // Of the last statement that is complete.
  uint64_t returned_rows() const { return returned_rows_; }
  // Whether the client is gone, or out of step with us: the connection cannot go on.
  bool is_broken() const { return is_broken_; }

 private:
  Status Check(Status status);
  // A result's first packets: the count of the fields, then what they are.
  void SendHead(std::span<const compute::FieldDescription> fields);
  // Before any event of a statement: forgets the conditions of the last one.
  void BeginStatement();
  // Those of ExpectRows, if they have not been told.
  void SendExpected();
  void SendRowsEnd(std::string_view changes, uint16_t flags);
  void SendEnd(std::string_view changes, const compute::StatementFacts& facts, uint16_t flags);

  Channel& channel_;
  compute::Session& session_;
  const Options options_;
  // Of the result that is under way; null: it has no rows.
  std::unique_ptr<RowEncoder> rows_;
  const std::vector<compute::FieldDescription>* expected_ = nullptr;  // Not told yet.
  RowKind expected_kind_ = RowKind::kText;
  RowKind row_kind_ = RowKind::kText;
  bool is_new_ = true;  // The next event is the first one of a statement.
  struct End {
    std::string changes;
    compute::StatementFacts facts;
  };
  std::optional<End> end_;
  uint64_t returned_rows_ = 0;
  size_t file_count_ = 0;  // That the client was asked for.
  bool reads_file_ = false;
  bool is_broken_ = false;
};

}  // namespace helios::protocol::mysql
