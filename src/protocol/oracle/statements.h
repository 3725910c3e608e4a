#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "dialect/oracle/conversation.h"
#include "protocol/oracle/calls.h"
#include "protocol/oracle/columns.h"
#include "protocol/oracle/endings.h"
#include "protocol/oracle/lobs.h"

namespace helios::protocol::oracle {

inline constexpr size_t kCursorCountMax = 1000;

// The cursors of a connection, and the calls that parse, execute and fetch on them.
//
// Thread safety: none. Lifetime: all that it is given outlives it.
class Statements {
 public:
  // What it needs of its connection.
  class Host {
   public:
    virtual ~Host() = default;
    // The answer so far.
    virtual std::string& answer() = 0;
    // May send that, if it is long.
    virtual Status SendSome() = 0;
    // 57014, if the call is to end.
    virtual Status CheckInterruption() const = 0;
    virtual const TextFormat& text_format() const = 0;
  };

  Statements(Host& host, helios::oracle::Conversation& conversation, Lobs& lobs, ClientForm form)
      : host_(host), conversation_(conversation), lobs_(lobs), form_(form) {}

  struct Request {
    StatementCall call;
    helios::oracle::StatementPtr statement;  // If the call has a text.
    BindRows values;
  };
  // Changes no cursor. After an error, the rest of the message has not been read.
  Result<Request> Read(Function function, Reader& reader);
  // Writes the answer, and fills in the ending but for the error that it returns.
  Status Run(Request request, Ending* ending);

  void Close(uint32_t cursor_id) { cursors_.erase(cursor_id); }
  // The statement stays.
  void DropRows(uint32_t cursor_id);

 private:
  struct Cursor {
    helios::oracle::StatementPtr statement;  // Null: it is a REF CURSOR.
    std::vector<WireFormat> binds;
    std::vector<bool> is_output;       // Of each bind of a block: an execution has assigned to it.
    std::vector<bool> is_only_output;  // And it came as NULL with its format.
    bool counts_rows = false;
    std::vector<WireColumn> columns;  // As the client has last heard of them.
    std::vector<WireFormat> formats;  // In which it wants them.
    helios::oracle::CursorPtr rows;   // Null: there are no more.
    bool is_exhausted = false;        // Otherwise they were lost, or never there.
    uint64_t fetched_count = 0;
  };

  // --- statements.cc
  // For each placeholder, whether values come for it.
  std::vector<bool> FindSent(const StatementCall& call,
                             const helios::oracle::Statement& statement) const;
  // Corrects `is_sent` by the number of values that have come. `reader` stands before them.
  Status FindSentByCount(const StatementCall& call, Reader reader,
                         std::vector<bool>* is_sent) const;
  Result<helios::oracle::StatementPtr> Prepare(const std::string& text);
  // Closes the cursor, and keeps its statement for the next call with that text.
  void Park(uint32_t cursor_id, const std::string& text);
  Result<uint32_t> OpenCursor();
  Status DescribeAlone(const Request& request);
  Status RunSteps(const Request& request, Cursor& cursor, Ending* ending);
  Result<std::vector<helios::oracle::Bind>> BindsOf(const Cursor& cursor, const BindRows& values,
                                                    size_t row) const;
  Status ExecuteQuery(const Request& request, Cursor& cursor, bool* is_described);
  Status ExecuteRows(const Request& request, Cursor& cursor, Ending* ending);
  Result<uint64_t> ExecuteRow(const Request& request, Cursor& cursor, size_t row);

  // --- rows.cc
  void SendDescription(Cursor& cursor, std::vector<WireColumn> columns);
  void SendReturningDirections(const Cursor& cursor);
  static void Adopt(Cursor& cursor, std::vector<WireColumn> columns);
  static Status Define(Cursor& cursor, std::span<const WireFormat> defines);
  Status Fetch(Cursor& cursor, uint32_t row_count, Ending* ending);
  Status AppendRow(const Cursor& cursor, const Chunk& rows, size_t row);
  // `sent`: what the client has sent in the same bind.
  Status AppendValue(const WireFormat& format, const Vector& values, size_t row,
                     std::string_view sent);
  Status AppendOutput(const WireFormat& format, const Value& value, std::string_view sent);
  Status AppendRefCursor(const helios::oracle::CursorPtr& rows, std::string_view sent);
  Status AppendOutputs(Cursor& cursor, std::span<const helios::oracle::Bind> binds,
                       const BindRows& values, size_t row);

  Host& host_;
  helios::oracle::Conversation& conversation_;
  Lobs& lobs_;
  const ClientForm form_;
  std::map<uint32_t, Cursor> cursors_;
  std::map<std::string, helios::oracle::StatementPtr> parked_;  // By their texts.
  uint32_t last_cursor_id_ = 0;
  std::string scratch_;  // One value.
};

}  // namespace helios::protocol::oracle
