#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/kv/kv_store.h"
#include "storage/node/internal/gaps.h"
#include "storage/node/internal/read_point.h"
#include "storage/node/internal/row_cache.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Walks the keys of one space, in key order or backwards. It shows for each key the version that
// the read point sees, and skips deleted keys unless it is asked for them.
//
// Thread safety: none. Lifetime: shorter than the store's and the read point's.
class VersionCursor {
 public:
  // `bounds` covers every range that Seek will be asked for. `gaps` may be null: none are known.
  VersionCursor(kv::KvStore& store, hidb::SpaceId space, const ReadPoint& read_point,
                const hidb::KeyRange& bounds, bool reverse, Gaps* gaps = nullptr);

  // Goes to the first (reverse: last) visible key of the range.
  void Seek(const hidb::KeyRange& range);
  bool Valid() const { return valid_; }
  void Next();  // Requires: Valid().
  // Shows deleted keys too. Requires: forwards, without gaps, and before the first Seek.
  void ShowDeleted() { shows_deleted_ = true; }
  // Takes rows from the cache where their keys are consecutive, as serial ids are. That passes by
  // the old versions of rows that change often. Requires: forwards, and nobody asks for version()
  // of rows that are no stubs.
  void UseCache(RowCache* cache);
  bool is_deleted() const { return is_deleted_; }
  // Without the space's prefix. Valid until the next move.
  std::string_view key() const { return std::string_view(key_).substr(kSpacePrefixBytes); }
  std::string_view value() const { return value_; }
  // The timestamp that the shown version is stored under.
  Timestamp version() const { return version_; }
  Status status() const;

  // Versions passed over because they are deletions or older than a visible one.
  uint64_t dead_count() const { return dead_count_; }

 private:
  using GapMove = std::optional<Timestamp> (Gaps::*)(Timestamp, std::string*) const;

  void OpenIterator();
  bool JumpGap(GapMove move, std::string* bound);
  void SeekFrom(std::string_view begin);
  void SeekBeforeEnd();
  bool NextByCache();
  void FindForward();
  bool NoteUnseen();
  void EndUnseen(std::string_view key);
  void FindBackward();
  void SkipOlderVersions();
  void SkipNewerVersions();
  bool ReadBackward(bool* present);
  void SearchBackward();
  bool Decode(std::string_view stored, bool* present);
  // The store stops at its own bound: no need to look again where it is the range's.
  bool IsPastEnd(std::string_view user) const { return !end_is_stored_ && user >= range_end_; }

  kv::KvStore& store_;
  const hidb::SpaceId space_;
  const ReadPoint& read_point_;
  const bool reverse_;
  const std::string prefix_;
  const std::string space_end_;
  Gaps* const gaps_;
  std::unique_ptr<kv::Iterator> iterator_;
  std::string range_begin_;  // Of the current range, with the space's prefix.
  std::string range_end_;
  std::string stored_begin_;  // The store's bounds.
  std::string stored_end_;
  bool end_is_stored_ = false;
  bool is_behind_range_ = false;  // The iterator stands at the first key behind the range.
  bool valid_ = false;
  bool malformed_ = false;
  Status search_status_;
  std::string key_;  // Of the shown entry, with the space's prefix.
  std::string_view value_;
  Timestamp version_ = 0;
  bool shows_deleted_ = false;
  bool is_deleted_ = false;  // The shown key. It has no value.
  std::string value_copy_;   // Backwards, the iterator has moved on from the shown version.
  std::string seek_key_;
  uint64_t dead_count_ = 0;

  RowCache* cache_ = nullptr;
  int cache_tries_left_ = 0;
  uint64_t cached_run_ = 0;  // Rows from the cache since the iterator has moved.

  // Forwards: deleted keys in a row up to here. From unseen_begin_ on (empty: from the next key)
  // nobody sees any. Backwards there is none from here to unseen_end_.
  uint64_t unseen_count_ = 0;
  std::string unseen_begin_;
  std::string unseen_end_;
  std::string newer_key_;           // The last with versions that are not seen.
  std::optional<Gaps::Look> look_;  // The row is long, and is being noted.

  static constexpr size_t kSpacePrefixBytes = 6;
};

}  // namespace helios::storage
