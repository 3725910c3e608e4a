// What a publisher sends in a stream of changes, and what it gets back. PostgreSQL's manual
// specifies them: "Streaming Replication Protocol" and "Logical Replication Message Formats".
//
// Views point into the decoded bytes. Times are microseconds since 2000-01-01 UTC.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/status.h"

namespace helios::subscriber {

// --- the outer protocol

struct Frame {
  bool is_keepalive = false;
  // Of a keepalive: all transactions that committed before it were sent. Else that of the message.
  uint64_t lsn = 0;
  int64_t send_us = 0;
  bool wants_reply = false;
  std::string_view message;
};
// 08P01 for malformed bytes.
Result<Frame> DecodeFrame(std::string_view bytes);

struct Feedback {
  uint64_t received_lsn = 0;
  uint64_t confirmed_lsn = 0;  // The slot may forget what committed before it.
  int64_t now_us = 0;
  bool wants_reply = false;
};
std::string EncodeFeedback(const Feedback& feedback);

// --- pgoutput, versions 1 and 2

struct BeginMessage {
  uint64_t commit_lsn = 0;
  uint32_t xid = 0;
};

struct CommitMessage {
  uint64_t commit_lsn = 0;
  uint64_t end_lsn = 0;
  int64_t commit_us = 0;
};

struct RelationMessage {
  struct Column {
    std::string name;
    bool is_identity = false;
  };
  uint32_t relation = 0;
  std::string schema;
  std::string name;
  bool is_identity_full = false;
  std::vector<Column> columns;
};

struct Field {
  enum class Kind : char { kNull = 'n', kUnchanged = 'u', kText = 't', kBinary = 'b' };
  Kind kind = Kind::kNull;
  std::string_view bytes;
  bool operator==(const Field&) const = default;
};

struct RowMessage {
  enum class Kind : char { kInsert = 'I', kUpdate = 'U', kDelete = 'D' };
  Kind kind = Kind::kInsert;
  uint32_t relation = 0;
  bool has_old = false;  // An update without it has left the identity as it was.
  std::vector<Field> old_row;
  std::vector<Field> new_row;
};

struct TruncateMessage {
  std::vector<uint32_t> relations;
  bool restarts_identity = false;
};

// A large transaction comes in pieces before its commit, each between a start and a stop.
struct PieceStartMessage {
  uint32_t xid = 0;
  bool is_first = false;
};
struct PieceStopMessage {};
struct PiecesCommitMessage {
  uint32_t xid = 0;
  CommitMessage commit;
};
struct PiecesAbortMessage {
  uint32_t xid = 0;
  uint32_t aborted_xid = 0;  // `xid`, or a subtransaction of it.
};

// Origins, names of types, and what pg_logical_emit_message writes.
struct IgnoredMessage {};

struct Message {
  uint32_t xid = 0;  // Inside a piece: the transaction or subtransaction that it belongs to.
  std::variant<IgnoredMessage, BeginMessage, CommitMessage, RelationMessage, RowMessage,
               TruncateMessage, PieceStartMessage, PieceStopMessage, PiecesCommitMessage,
               PiecesAbortMessage>
      body;
};
// 08P01 for malformed bytes.
Result<Message> DecodeMessage(std::string_view bytes, bool is_in_piece);

// 08P01: the publisher has broken a rule of the protocol.
Status Violation(std::string_view what);

}  // namespace helios::subscriber
