#include "storage/node/internal/posting_merger.h"

#include <algorithm>

#include "common/base/codec.h"
#include "storage/node/internal/posting_cursor.h"
#include "storage/node/internal/version_writer.h"
#include "storage_api/outside_values.h"
#include "storage_api/posting_list.h"

namespace helios::storage {
namespace {

// Fewer are not worth a list,
constexpr size_t kChangesMin = 8;
// and a list is not worth being written anew for fewer than this part of its rows.
constexpr size_t kChangedPart = 8;
// So many are moved at once.
constexpr size_t kChangesMax = 20'000;

std::string_view EntryOf(std::string_view stored) {
  return WithoutVersion(stored).substr(kSpacePrefixBytes);
}

}  // namespace

PostingMerger::PostingMerger(kv::KvStore& store, hidb::SpaceId index, Timestamp watermark)
    : store_(store),
      index_(index),
      watermark_(watermark),
      lists_prefix_(SpacePrefix(hidb::OutsideSpace(index)) + hidb::PostingPrefix({})),
      entries_(store.NewIterator(
          FamilyOf(index),
          {.lower = SpacePrefix(index), .upper = SpaceEnd(index), .fill_cache = false})),
      lists_(OpenLists()) {
  entries_->SeekToFirst();
}

std::unique_ptr<kv::Iterator> PostingMerger::OpenLists() const {
  return store_.NewIterator(
      kv::Family::kToast,
      {.lower = lists_prefix_, .upper = SpaceEnd(hidb::OutsideSpace(index_)), .fill_cache = false});
}

Result<bool> PostingMerger::Next() {
  if (entries_->Valid() && !is_too_new_) {
    HELIOS_TRY(MergePart());
    return true;
  }
  HELIOS_TRY(entries_->status());
  return false;
}

Status PostingMerger::MergePart() {
  if (!IsVersionKey(entries_->key())) return MalformedEntry();
  const std::string first(EntryOf(entries_->key()));
  HELIOS_TRY(const bool is_found, FindPart(first));
  if (is_too_new_) return Status::Ok();
  if (!is_found) {
    // A deletion that no list needs: the collector removes it.
    while (entries_->Valid() && EntryOf(entries_->key()) == first) entries_->Next();
    return entries_->status();
  }
  HELIOS_TRY(TakeChanges());
  if (!IsWorthwhile()) {
    left_count_ += taken_.size();
    return Status::Ok();
  }
  // Entries behind the last list join it while there is room.
  if (!list_.has_value()) {
    HELIOS_TRY(list_, FindListBefore(first));
  }
  return Write();
}

// Sets the word and the list of the part that begins with this entry. False: its word is not known.
Result<bool> PostingMerger::FindPart(std::string_view entry) {
  lists_->Seek(lists_prefix_ + std::string(entry));
  HELIOS_TRY(list_, ReadList(*lists_, entry));
  if (list_.has_value()) {
    word_ = hidb::WordOfPostings(hidb::PostingPrefix(list_->end), list_->value);
    is_too_new_ = VersionOf(list_->versions.front()) > watermark_;
    return true;
  }
  bool present = false;
  std::string_view value;
  if (!DecodeVersionValue(entries_->value(), &present, &value)) return MalformedEntry();
  if (!present) return false;
  HELIOS_TRY(const uint64_t word_bytes, ByteReader(value).Varint());
  if (word_bytes > entry.size()) return MalformedEntry();
  word_ = entry.substr(0, word_bytes);
  return true;
}

Result<std::optional<PostingMerger::List>> PostingMerger::ReadList(kv::Iterator& lists,
                                                                   std::string_view entry) const {
  if (!lists.Valid()) {
    HELIOS_TRY(lists.status());
    return std::optional<List>();
  }
  if (!IsVersionKey(lists.key())) return MalformedEntry();
  List list;
  bool present = false;
  std::string_view value;
  const std::string key(EntryOf(lists.key()));
  if (!DecodeVersionValue(lists.value(), &present, &value) || !present) return MalformedEntry();
  const std::string_view word = hidb::WordOfPostings(key, value);
  if (word.empty()) return MalformedEntry();
  if (!entry.starts_with(word)) return std::optional<List>();
  list.value = value;
  list.end = key.substr(hidb::PostingPrefix({}).size());
  for (; lists.Valid() && EntryOf(lists.key()) == key; lists.Next()) {
    list.versions.emplace_back(lists.key());
  }
  HELIOS_TRY(lists.status());
  return std::optional<List>(std::move(list));
}

// The last list of the word, as it is now, if there is room in it.
Result<std::optional<PostingMerger::List>> PostingMerger::FindListBefore(
    std::string_view entry) const {
  const std::unique_ptr<kv::Iterator> lists = OpenLists();
  lists->SeekForPrev(lists_prefix_ + std::string(entry));
  if (lists->Valid() && IsVersionKey(lists->key())) {
    // From its oldest version to its newest.
    std::string newest(WithoutVersion(lists->key()));
    AppendVersion(&newest, kTimestampMax);
    lists->Seek(newest);
  }
  HELIOS_TRY(std::optional<List> list, ReadList(*lists, entry));
  if (list.has_value() && list->value.size() >= hidb::kPostingBytesMax / 2) list.reset();
  return list;
}

// What has changed in the part up to the watermark, by row.
Status PostingMerger::TakeChanges() {
  changes_.clear();
  taken_.clear();
  for (; entries_->Valid(); entries_->Next()) {
    const std::string_view stored = entries_->key();
    if (!IsVersionKey(stored)) return MalformedEntry();
    const std::string_view entry = EntryOf(stored);
    if (!entry.starts_with(word_) || (list_.has_value() && entry > list_->end)) break;
    const std::string_view row = entry.substr(word_.size());
    const bool is_older = !changes_.empty() && changes_.back().row == row;
    if (!is_older && changes_.size() >= kChangesMax && !list_.has_value()) break;
    if (VersionOf(stored) > watermark_) {
      ++left_count_;
      continue;
    }
    if (!is_older) changes_.push_back({std::string(row), !IsDeletion(entries_->value())});
    taken_.emplace_back(stored);
  }
  return entries_->status();
}

bool PostingMerger::IsWorthwhile() const {
  if (changes_.size() < kChangesMin) return false;
  hidb::PostingReader reader;
  return !list_.has_value() || !reader.Open(list_->value) ||
         changes_.size() >= reader.row_count() / kChangedPart;
}

// Of a row that is in both, the change says whether it stays.
Status PostingMerger::Write() {
  const hidb::SpaceId space = hidb::OutsideSpace(index_);
  const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
  VersionWriter versions(batch.get());
  hidb::PostingWriter writer;
  hidb::PostingReader reader;
  std::string key;
  std::string value;
  const auto end_list = [&] {
    if (writer.empty()) return;
    writer.MakeEntry(word_, &key, &value);
    versions.Add(space, key, watermark_, value);
    writer.Clear();
  };
  const auto add = [&](std::string_view row) {
    if (writer.is_full()) end_list();
    writer.Add(row);
  };
  if (list_.has_value()) {
    for (const std::string& version : list_->versions) batch->Delete(FamilyOf(space), version);
    if (!reader.Open(list_->value)) return MalformedEntry();
  }
  auto change = changes_.begin();
  while (reader.Next()) {
    for (; change != changes_.end() && change->row < reader.row_key(); ++change) {
      if (change->is_there) add(change->row);
    }
    if (change == changes_.end() || change->row != reader.row_key()) add(reader.row_key());
  }
  if (reader.is_malformed()) return MalformedEntry();
  for (; change != changes_.end(); ++change) {
    if (change->is_there) add(change->row);
  }
  end_list();
  for (const std::string& entry : taken_) batch->Delete(FamilyOf(index_), entry);
  moved_count_ += taken_.size();
  return store_.Write(batch.get(), false);
}

}  // namespace helios::storage
