#include "query/exec/internal/write/posting_builder.h"

#include <algorithm>
#include <map>

#include "common/base/hash.h"
#include "query/exec/internal/write/merged_parts.h"

namespace helios::exec {
namespace {

constexpr SqlType kTypes[] = {{type_oid::kBytea}, {type_oid::kBytea}};
constexpr PhysicalType kPhysicals[] = {PhysicalType::kVarlen, PhysicalType::kVarlen};

// A word without its bytes, with its place in a table that is a third full.
constexpr size_t kWordOverheadBytes =
    sizeof(std::string) + sizeof(hidb::PostingWriter) + 3 * sizeof(uint64_t);
constexpr size_t kFirstPlaceCount = 1024;

}  // namespace

PostingBuilder::PostingBuilder(QueryState& query)
    : query_(query),
      sorter_(query, kTypes, kPhysicals, {{0, {}}}),
      reservation_(query.memory()),
      chunk_(kTypes) {}

Status PostingBuilder::Add(const IndexEncoder& encoder, const IndexEncoder::Entries& entries,
                           const Vector& row_keys) {
  for (size_t row = 0; row < entries.parts.size(); ++row) {
    if (!entries.Has(row)) continue;
    row_words_.clear();
    HELIOS_TRY(encoder.AppendWordsOf(entries, row, &row_words_));
    const std::string_view row_key = row_keys.View(row);
    FindPlaces();
    for (const uint32_t number : row_numbers_) HELIOS_TRY(AddRow(&words_[number], row_key));
  }
  const bool is_full = words_bytes_ > query_.context.operator_memory_bytes ||
                       query_.memory()->WouldExceed(words_bytes_ / 8);
  if (is_full && query_.context.spill != nullptr) return HandAllOn();
  if (words_bytes_ <= reservation_.bytes()) return Status::Ok();
  return reservation_.Resize(words_bytes_);
}

// Most of the time of a build goes into waiting for memory: so all words of a row are asked for
// before the first one is needed.
void PostingBuilder::FindPlaces() {
  while (places_.size() < 2 * (words_.size() + row_words_.size())) Grow();
  row_hashes_.clear();
  for (const std::string& word : row_words_) {
    row_hashes_.push_back(HashBytes(word));
    __builtin_prefetch(&places_[row_hashes_.back() & (places_.size() - 1)]);
  }
  for (const uint64_t hash : row_hashes_) {
    const Place& place = places_[hash & (places_.size() - 1)];
    if (place.number != 0) __builtin_prefetch(&words_[place.number - 1]);
  }
  row_numbers_.clear();
  for (size_t i = 0; i < row_words_.size(); ++i) {
    row_numbers_.push_back(FindWord(row_words_[i], row_hashes_[i]));
  }
}

// The word's place in words_. A new one is added.
uint32_t PostingBuilder::FindWord(const std::string& word, uint64_t hash) {
  const auto upper = static_cast<uint32_t>(hash >> 32);
  for (size_t at = hash;; ++at) {
    Place& place = places_[at & (places_.size() - 1)];
    if (place.number == 0) {
      words_.push_back({word, {}});
      words_bytes_ += kWordOverheadBytes + word.size();
      place = {upper, static_cast<uint32_t>(words_.size())};
      return place.number - 1;
    }
    if (place.hash == upper && words_[place.number - 1].word == word) return place.number - 1;
  }
}

void PostingBuilder::Grow() {
  places_.assign(std::max(kFirstPlaceCount, 2 * places_.size()), Place());
  for (uint32_t number = 1; number <= words_.size(); ++number) {
    const uint64_t hash = HashBytes(words_[number - 1].word);
    size_t at = hash;
    while (places_[at & (places_.size() - 1)].number != 0) ++at;
    places_[at & (places_.size() - 1)] = {static_cast<uint32_t>(hash >> 32), number};
  }
}

Status PostingBuilder::AddRow(Word* word, std::string_view row_key) {
  hidb::PostingWriter& list = word->rows;
  // Not before the next row comes: a row may have a word twice, but is listed once.
  if (list.is_full() && list.last() != row_key) {
    words_bytes_ -= list.byte_count();
    HELIOS_TRY(HandOn(word->word, &list));
  }
  const size_t bytes_before = list.byte_count();
  list.Add(row_key);
  words_bytes_ += list.byte_count() - bytes_before;
  return Status::Ok();
}

Status PostingBuilder::HandOn(std::string_view word, hidb::PostingWriter* list) {
  list->MakeEntry(word, &key_, &value_);
  list->Clear();
  if (chunk_.row_count() == kVectorRowsMax) HELIOS_TRY(Flush());
  const size_t at = chunk_.row_count();
  chunk_.column(0).SetString(at, key_);
  chunk_.column(1).SetString(at, value_);
  chunk_.SetRowCount(at + 1);
  return Status::Ok();
}

Status PostingBuilder::HandAllOn() {
  reservation_.ReleaseAll();  // The sorter counts what it gets.
  words_bytes_ = 0;
  for (Word& word : words_) {
    if (!word.rows.empty()) HELIOS_TRY(HandOn(word.word, &word.rows));
    word = Word();
  }
  words_.clear();
  places_.clear();
  return Flush();
}

Status PostingBuilder::Flush() {
  if (chunk_.row_count() == 0) return Status::Ok();
  HELIOS_TRY(sorter_.Add(chunk_));
  chunk_ = Chunk(kTypes);
  return Status::Ok();
}

Status PostingBuilder::Finish() {
  HELIOS_TRY(HandAllOn());
  return sorter_.Finish();
}

Result<std::span<const PostingBuilder::Entry>> PostingBuilder::Next() {
  HELIOS_TRY(query_.CheckCanceled());
  HELIOS_TRY(sorter_.Next(std::size(kTypes), kVectorRowsMax, &given_));
  batch_.clear();
  for (size_t row = 0; row < given_.row_count(); ++row) {
    batch_.push_back({given_.column(0).View(row), given_.column(1).View(row)});
  }
  return std::span<const Entry>(batch_);
}

namespace {

// Makes new lists of those that come, by word and rows: each with the rows of one group.
class DividedPostings {
 public:
  DividedPostings(const hidb::ShardMap& shards, const WriteList& write)
      : shards_(shards), write_(write) {}

  Status Add(const PostingBuilder::Entry& entry) {
    const std::string_view word = hidb::WordOfPostings(entry.key, entry.value);
    HELIOS_CHECK(!word.empty());
    if (word != word_) {
      HELIOS_TRY(Finish());
      word_ = word;
    }
    hidb::PostingReader rows;
    HELIOS_CHECK(rows.Open(entry.value));
    while (rows.Next()) {
      const hidb::Slot slot = shards_.SlotOfRow(rows.row_key());
      List& list = lists_[shards_.NextGroupOfSlot(slot)];
      if (list.rows.is_full()) HELIOS_TRY(Write(&list));
      list.rows.Add(rows.row_key());
      list.slot = slot;
    }
    return Status::Ok();
  }
  // Writes what is left of the word.
  Status Finish() {
    for (auto& [group, list] : lists_) {
      if (!list.rows.empty()) HELIOS_TRY(Write(&list));
    }
    return Status::Ok();
  }

 private:
  struct List {
    hidb::PostingWriter rows;
    hidb::Slot slot = 0;
  };
  Status Write(List* list) {
    list->rows.MakeEntry(word_, &key_, &value_);
    list->rows.Clear();
    return write_({key_, value_}, list->slot);
  }

  const hidb::ShardMap& shards_;
  const WriteList& write_;
  std::string word_;
  std::map<uint32_t, List> lists_;  // By group.
  std::string key_;
  std::string value_;
};

}  // namespace

Status WritePostings(std::span<PostingBuilder* const> parts, const hidb::ShardMap* shards,
                     const WriteList& write) {
  if (shards != nullptr) {
    DividedPostings lists(*shards, write);
    HELIOS_TRY(
        ForEachMerged(parts, [&](const PostingBuilder::Entry& entry) { return lists.Add(entry); }));
    return lists.Finish();
  }
  // The list before, which may take in the next one.
  std::string key;
  std::string value;
  HELIOS_TRY(ForEachMerged(parts, [&](const PostingBuilder::Entry& entry) -> Status {
    const std::string_view word = hidb::WordOfPostings(entry.key, entry.value);
    HELIOS_CHECK(!word.empty());
    if (!key.empty()) {
      if (hidb::WordOfPostings(key, value) == word &&
          hidb::JoinPostings(word, entry.value, &key, &value)) {
        return Status::Ok();
      }
      HELIOS_TRY(write({key, value}, /*slot=*/0));
    }
    key.assign(entry.key);
    value.assign(entry.value);
    return Status::Ok();
  }));
  return key.empty() ? Status::Ok() : write({key, value}, /*slot=*/0);
}

}  // namespace helios::exec
