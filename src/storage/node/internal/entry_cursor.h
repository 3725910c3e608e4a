#pragma once

#include <memory>
#include <string_view>

#include "storage/node/internal/merge_cursor.h"
#include "storage/node/internal/scan_stream.h"
#include "storage_api/inverted_index.h"

namespace helios::storage {

// What a search had to read of an inverted index besides its posting lists.
struct EntryCounts {
  uint64_t entry_count = 0;  // Single entries.
  uint64_t dead_count = 0;   // Dead versions of them, which it had to pass over.
};

// The keys of the rows that a search in an inverted index finds, ascending, each once.
//
// Thread safety: none. Lifetime: shorter than that of what it was made with.
class EntryCursor {
 public:
  virtual ~EntryCursor() = default;

  // Goes to the next key, at first to the first one. False at the end and after an error.
  virtual bool Next() = 0;
  // Goes to the first key that is not below this one, which is above the present one.
  virtual bool SkipTo(std::string_view row_key) = 0;
  // Of the present row. Valid until the next move.
  virtual std::string_view row_key() const = 0;
  virtual Status status() const = 0;
  virtual EntryCounts counts() const = 0;
};

// What the cursors of a search read.
struct EntrySource {
  const ScanEnvironment& environment;
  hidb::SpaceId space;
  const ReadPoint& read_point;
  const hidb::ReadView& view;
};

// Requires: the query finds less than every row.
std::unique_ptr<EntryCursor> MakeEntryCursor(const EntrySource& source,
                                             const hidb::EntryQuery& query);

}  // namespace helios::storage
