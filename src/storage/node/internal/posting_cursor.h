#pragma once

#include <string>
#include <string_view>

#include "storage/node/internal/leaping_cursor.h"
#include "storage_api/posting_list.h"

namespace helios::storage {

// The error of an entry that nobody could have written.
Status MalformedEntry();

// The rows in the posting lists of one word, ascending. The single entries above the lists tell
// which of these rows still have the word.
//
// Thread safety: none. Lifetime: shorter than the store's and the read point's.
class PostingCursor {
 public:
  PostingCursor(kv::KvStore& store, hidb::SpaceId index, const ReadPoint& read_point,
                const hidb::ReadView& view, std::string_view word);

  // Goes to the next row, at first to the first one. False at the end and after an error.
  bool Next() { return reader_.Next() || OpenNext(); }
  // Goes to the first row that is not below this one. Requires: Next was true.
  bool SkipTo(std::string_view row_key);
  // Valid until the next move.
  std::string_view row_key() const { return reader_.row_key(); }
  Status status() const;

 private:
  bool OpenNext();
  bool Open();

  const std::string prefix_;
  std::string target_;
  LeapingCursor lists_;
  hidb::PostingReader reader_;
};

// Looks for single entries in the posting lists of their index, in whatever snapshots those are
// visible.
//
// Thread safety: none. Lifetime: shorter than the store's.
class PostingLookup {
 public:
  PostingLookup(kv::KvStore& store, hidb::SpaceId index);
  // Whether a list has the row and the word of the entry with this key.
  Result<bool> Has(std::string_view entry_key);

 private:
  const std::string prefix_;  // Of all lists of the index, as they are stored.
  std::string target_;
  std::unique_ptr<kv::Iterator> iterator_;  // Null: there are no lists.
  hidb::PostingReader reader_;
};

}  // namespace helios::storage
