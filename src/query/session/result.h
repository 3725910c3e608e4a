// What a session tells of a statement's result. Each protocol says it to its clients in its own
// words.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/types/vector.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// One column of a result as clients are told of it.
struct FieldDescription {
  std::string name;
  SqlType type;
  PhysicalType physical = PhysicalType::kVarlen;  // Of the column in chunks.
  Oid table = kInvalidOid;                        // When the column is a plain table column.
  int16_t column_number = 0;
  std::string declared_type = {};  // As catalog::Column::declared_type.
};

// The column that a field shows, for protocols that tell their clients (Session::FindOrigin).
struct FieldOrigin {
  std::string schema;
  std::string table;
  std::string column;
  std::string collation;  // Empty: the type has none.
  bool is_not_null = false;
  bool is_in_primary_key = false;
  bool is_in_unique_key = false;  // Of another unique index.
  bool is_identity = false;       // It numbers its rows: identity or serial.
};

// What a finished statement was, and what it did.
struct StatementFacts {
  // Of what ran: EXECUTE tells of the prepared statement.
  sql::ast::StatementKind kind = sql::ast::StatementKind::kSelect;
  // As SQL calls it: "CREATE TABLE". A COMMIT that could only roll back is a "ROLLBACK". Lives for
  // ever.
  std::string_view name;
  // What the sink got of the rows; where a portal gives them in parts, the last one.
  uint64_t returned_rows = 0;
  // Rows inserted, updated, deleted or copied, or passed by MOVE. None: the statement does nothing
  // of that kind.
  std::optional<uint64_t> affected_rows;
  // How many of these an UPDATE has found and left with the values that they had. Counted only if
  // SessionPolicy::counts_unchanged_rows asks for it.
  uint64_t unchanged_rows = 0;
  // The first number that the statement took from the sequence of an identity or serial column.
  std::optional<int64_t> generated_id;
  // What the statement itself has given for such a column, or said to be its number.
  std::optional<int64_t> given_id;
  uint32_t warning_count = 0;
  bool is_of_outputs = false;  // The result came by ResultSink::OnOutputFields.
  // The text has another statement behind this one, with a result or an error of its own.
  bool more_follow = false;
};

struct Notice {
  enum class Severity : uint8_t { kDebug, kLog, kInfo, kNotice, kWarning };
  Severity severity = Severity::kNotice;
  std::string sqlstate = "00000";
  ErrorInfo info;        // `info.code` is ignored.
  bool is_skip = false;  // IF EXISTS or IF NOT EXISTS has skipped something.
};

struct CopyFormat {
  bool binary = false;
  int16_t column_count = 0;
};

// Where a statement's results go: the protocol's encoder. Calls come in order on the thread that
// runs the statement. An error from a call (the client is gone) ends the statement with that error.
class ResultSink {
 public:
  virtual ~ResultSink() = default;
  // Before the first rows, once a statement that returns rows (only in simple queries; portals are
  // described by Session::DescribePortal).
  virtual Status OnFields(std::span<const FieldDescription> fields) = 0;
  // The same for the one row with the output arguments of a procedure that gives results too.
  virtual Status OnOutputFields(std::span<const FieldDescription> fields) {
    return OnFields(fields);
  }
  virtual Status OnRows(const Chunk& rows) = 0;
  virtual Status OnComplete(const StatementFacts& facts) = 0;
  virtual Status OnEmptyQuery() = 0;
  virtual Status OnNotice(const Notice& notice) = 0;

  // COPY FROM STDIN: asks the client to send.
  virtual Status OnCopyIn(const CopyFormat& format) = 0;
  // Appends the next piece of the client's data to `data`; false: the client is done. CopyFail and
  // a lost client are errors (57014, 08006). Blocks.
  virtual Result<bool> ReadCopyData(std::string* data) = 0;
  // COPY TO STDOUT: format, then one call a row (or block), then the end.
  virtual Status OnCopyOut(const CopyFormat& format) = 0;
  virtual Status OnCopyData(std::string_view data) = 0;
  virtual Status OnCopyOutDone() = 0;
};

}  // namespace helios::compute
