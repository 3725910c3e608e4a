#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/sorter.h"
#include "query/exec/internal/write/index_encoder.h"
#include "storage_api/posting_list.h"
#include "storage_api/shards.h"

namespace helios::exec {

// The posting lists of a new inverted index, from the rows of a table or of a part of it.
//
// Rows come in the order of their keys, so each word's rows are a list as they come. Only the lists
// are sorted, which are far fewer than the entries. When memory is short, they go to the sorter
// early and a word gets more of them.
//
// Thread safety: none.
class PostingBuilder {
 public:
  // An entry as it is stored. Valid until the next call of Next.
  struct Entry {
    std::string_view key;
    std::string_view value;
  };

  explicit PostingBuilder(QueryState& query);

  // Requires: the row keys are above those of earlier calls, and ascend.
  Status Add(const IndexEncoder& encoder, const IndexEncoder::Entries& entries,
             const Vector& row_keys);
  // No more rows come. The next list is the first.
  Status Finish();
  // The next lists, by word and rows; none: the end.
  Result<std::span<const Entry>> Next();

 private:
  struct Word {
    std::string word;
    hidb::PostingWriter rows;
  };
  // Where a word is, in a hash table with open addressing.
  struct Place {
    uint32_t hash = 0;    // The upper half of it.
    uint32_t number = 0;  // In words_, from 1; 0: none.
  };

  void FindPlaces();
  uint32_t FindWord(const std::string& word, uint64_t hash);
  void Grow();
  Status AddRow(Word* word, std::string_view row_key);
  Status HandOn(std::string_view word, hidb::PostingWriter* list);
  Status HandAllOn();
  Status Flush();

  QueryState& query_;
  Sorter sorter_;
  std::vector<Word> words_;
  std::vector<Place> places_;  // A power of two.
  size_t words_bytes_ = 0;     // What they take in memory, roughly.
  MemoryReservation reservation_;
  std::vector<std::string> row_words_;  // Of the row at hand,
  std::vector<uint64_t> row_hashes_;
  std::vector<uint32_t> row_numbers_;  // and where they are in words_.
  Chunk chunk_;                        // Not handed to the sorter yet.
  std::string key_;
  std::string value_;
  Chunk given_;
  std::vector<Entry> batch_;  // Of `given_`.
};

// Takes a list, with the slot of one of its rows.
using WriteList = std::function<Status(const PostingBuilder::Entry& list, hidb::Slot slot)>;

// Gives the lists of all parts of a table to `write`, by word. The parts are in the order of their
// rows. Short lists of a word that follow each other become one. With `shards`, which may be null,
// each list has rows of one group alone.
Status WritePostings(std::span<PostingBuilder* const> parts, const hidb::ShardMap* shards,
                     const WriteList& write);

}  // namespace helios::exec
