#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/types/codec/row_codec.h"
#include "storage/node/internal/leaping_cursor.h"
#include "storage/node/internal/outside_reader.h"
#include "storage/node/internal/read_point.h"
#include "storage/node/internal/row_reader.h"
#include "storage/node/internal/scan_stream.h"

namespace helios::storage {

// Reads the rows that a statement wants to change or lock. Such a statement needs their keys, and
// all columns as they are stored. Segments only tell which rows match; this reads those by key.
//
// Thread safety: none. Lifetime: shorter than the environment's.
class MatchedRows {
 public:
  // Whether the columns of the table decide which rows match.
  static bool CanSearch(const hidb::ScanRequest& request);
  // Requires: CanSearch(request).
  MatchedRows(const ScanEnvironment& environment, hidb::ScanRequest request);

  // What is to be searched for: the same rows, with the columns that decide it, and their keys.
  hidb::ScanRequest Search() const;
  const hidb::ScanRequest& request() const { return request_; }

  // Takes the keys of rows that are found, the last column of `*found`, and leaves that empty.
  // Requires: all earlier ones were read.
  void Take(Chunk* found);
  bool AtEnd() const { return next_ == found_.row_count(); }
  // Fills `out` with the next of these rows. Requires: there are some.
  Status Next(Chunk* out);

 private:
  Result<std::string_view> Read(std::string_view key);

  const ScanEnvironment& environment_;
  const hidb::ScanRequest request_;
  const ReadPoint read_point_;
  // Where the matches are much of the table, it is read as a scan reads it.
  std::optional<LeapingCursor> walk_;
  RowReader rows_;
  RowDecoder decoder_;
  OutsideReader outside_;
  Chunk found_;  // Row keys; those from `next_` on are to be read.
  size_t next_ = 0;
  std::string last_key_;  // Of found_.
  size_t batch_rows_;
};

}  // namespace helios::storage
