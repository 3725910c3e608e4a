// Posting lists: the rows that have a word, many in one entry (docs/formats/keys.md,
// docs/adr/0033-inverted-indexes.md). The lists of an inverted index lie in its OutsideSpace. What
// was written since they were made stands above them, as single entries in the index's own space.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace helios::hidb {

// A list of so many bytes is full. A search reads lists as a whole, so it is small.
inline constexpr size_t kPostingBytesMax = 2 << 10;

// What the keys of a word's lists begin with; with the word's beginning, that of several words. The
// last row key of the list follows.
std::string PostingPrefix(std::string_view word);

// Makes a list.
//
// Thread safety: none.
class PostingWriter {
 public:
  // Requires: `row_key` is above the one before. Of an equal one nothing is added.
  void Add(std::string_view row_key);
  bool empty() const { return count_ == 0; }
  std::string_view last() const { return last_; }
  bool is_full() const { return bytes_.size() >= kPostingBytesMax; }
  size_t byte_count() const { return bytes_.size(); }
  // The entry with what was added. Requires: not empty.
  void MakeEntry(std::string_view word, std::string* key, std::string* value) const;
  void Clear();

 private:
  std::string last_;
  std::string bytes_;
  uint32_t count_ = 0;
};

// Reads a list from front to back.
//
// Thread safety: none. Lifetime: shorter than that of the bytes.
class PostingReader {
 public:
  // Begins with the value of an entry, in front of its first row. False: it is malformed.
  bool Open(std::string_view value);
  // Goes to the next row. False at the end, and where the bytes are malformed.
  bool Next();
  // Stays at the present row, or goes on to the first one that is not below this one. False as of
  // Next. Requires: Next was true.
  bool SkipTo(std::string_view row_key);
  // Valid until the next move.
  std::string_view row_key() const { return {key_.data(), key_bytes_}; }
  size_t word_bytes() const { return word_bytes_; }
  // Of the whole list.
  uint64_t row_count() const { return row_count_; }
  bool is_malformed() const { return is_malformed_; }

 private:
  bool ReadShort();
  bool ReadAny();
  bool ReadLength(size_t* length);

  std::string_view rest_;
  std::string key_;  // Its first bytes are the row key. It never shrinks, and has room for a step.
  size_t key_bytes_ = 0;
  size_t word_bytes_ = 0;
  uint64_t row_count_ = 0;
  bool is_malformed_ = false;
};

// The word of a list. Empty: the entry is malformed.
std::string_view WordOfPostings(std::string_view key, std::string_view value);
// Appends the rows of the list `value` to those of the list `*joined`, which come before them.
// False: together they are too many for one list. Requires: `word` is not a part of `*joined_key`.
bool JoinPostings(std::string_view word, std::string_view value, std::string* joined_key,
                  std::string* joined);

}  // namespace helios::hidb
