#include "storage/node/internal/posting_cursor.h"

#include "common/types/codec/key_codec.h"
#include "storage/node/internal/key_format.h"
#include "storage_api/outside_values.h"

namespace helios::storage {

Status MalformedEntry() {
  return Error(ErrorCode::kIndexCorrupted)
      .Message("malformed entry of an inverted index")
      .Hint("Rebuild the index with REINDEX.");
}

PostingCursor::PostingCursor(kv::KvStore& store, hidb::SpaceId index, const ReadPoint& read_point,
                             const hidb::ReadView& view, std::string_view word)
    : prefix_(hidb::PostingPrefix(word)),
      lists_(store, hidb::OutsideSpace(index), read_point, view, {prefix_, KeyPrefixEnd(prefix_)},
             /*gaps=*/nullptr) {}

bool PostingCursor::OpenNext() { return !reader_.is_malformed() && lists_.Next() && Open(); }

bool PostingCursor::Open() { return reader_.Open(lists_.value()) && reader_.Next(); }

// The key of a list ends in its last row, so the first list whose key is not below the wanted one
// has the row, if any list does.
bool PostingCursor::SkipTo(std::string_view row_key) {
  if (lists_.key().substr(prefix_.size()) < row_key) {
    target_.assign(prefix_).append(row_key);
    if (!lists_.SkipTo(target_) || !Open()) return false;
  }
  while (!reader_.SkipTo(row_key)) {
    if (!OpenNext()) return false;
  }
  return true;
}

Status PostingCursor::status() const {
  return reader_.is_malformed() ? MalformedEntry() : lists_.status();
}

PostingLookup::PostingLookup(kv::KvStore& store, hidb::SpaceId index)
    : prefix_(SpacePrefix(hidb::OutsideSpace(index)) + hidb::PostingPrefix({})) {
  iterator_ = store.NewIterator(
      kv::Family::kToast,
      {.lower = prefix_, .upper = SpaceEnd(hidb::OutsideSpace(index)), .fill_cache = false});
  iterator_->SeekToFirst();
  if (!iterator_->Valid() && iterator_->status().ok()) iterator_ = nullptr;
}

Result<bool> PostingLookup::Has(std::string_view entry_key) {
  if (iterator_ == nullptr) return false;
  target_.assign(prefix_).append(entry_key);
  iterator_->Seek(target_);
  if (!iterator_->Valid()) {
    HELIOS_TRY(iterator_->status());
    return false;
  }
  if (!IsVersionKey(iterator_->key())) return MalformedEntry();
  bool present = false;
  std::string_view value;
  const std::string_view list = WithoutVersion(iterator_->key()).substr(kSpacePrefixBytes);
  if (!DecodeVersionValue(iterator_->value(), &present, &value)) return MalformedEntry();
  if (!present) return true;  // Somebody may still see the version below.
  const std::string_view word = hidb::WordOfPostings(list, value);
  if (word.empty() || !reader_.Open(value)) return MalformedEntry();
  if (!entry_key.starts_with(word)) return false;
  while (reader_.Next()) {
    if (reader_.row_key() >= entry_key.substr(word.size())) break;
  }
  if (reader_.is_malformed()) return MalformedEntry();
  return reader_.row_key() == entry_key.substr(word.size());
}

}  // namespace helios::storage
