#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/kv/kv_store.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Moves single entries of an inverted index into its posting lists, where a word has enough of
// them.
//
// It moves only versions below the watermark, which every reader sees alike. One batch writes a
// part of a word's lists anew, and deletes the entries that this part has taken in. A search opens
// the entries before the lists. So it finds each row in at least one of the two, and never misses a
// deletion.
//
// Thread safety: none. One at a time for each index.
class PostingMerger {
 public:
  PostingMerger(kv::KvStore& store, hidb::SpaceId index, Timestamp watermark);

  // Looks at the next part of a word. False: there is none, or some reader does not see the index
  // yet.
  Result<bool> Next();
  // Versions of single entries.
  uint64_t moved_count() const { return moved_count_; }
  uint64_t left_count() const { return left_count_; }

 private:
  // A list as it is stored.
  struct List {
    std::vector<std::string> versions;  // Its keys in the store, which all go when it is replaced.
    std::string end;                    // The entry of its last row.
    std::string value;
  };
  struct Change {
    std::string row;
    bool is_there;  // Else the row has lost the word.
  };

  Status MergePart();
  Result<bool> FindPart(std::string_view entry);
  Status TakeChanges();
  bool IsWorthwhile() const;
  Status Write();
  // The list that the iterator is at; nothing: it is another word's, or there is none.
  Result<std::optional<List>> ReadList(kv::Iterator& lists, std::string_view entry) const;
  Result<std::optional<List>> FindListBefore(std::string_view entry) const;
  std::unique_ptr<kv::Iterator> OpenLists() const;

  kv::KvStore& store_;
  const hidb::SpaceId index_;
  const Timestamp watermark_;
  const std::string lists_prefix_;
  const std::unique_ptr<kv::Iterator> entries_;
  // Shows the lists as they were at the beginning: of what lies behind, they still are.
  const std::unique_ptr<kv::Iterator> lists_;

  // The part at hand: the rows of a list behind those of the list before, or all behind the last
  // one.
  std::string word_;
  std::optional<List> list_;
  std::vector<Change> changes_;
  std::vector<std::string> taken_;  // Keys of single entries in the store.

  bool is_too_new_ = false;
  uint64_t moved_count_ = 0;
  uint64_t left_count_ = 0;
};

}  // namespace helios::storage
