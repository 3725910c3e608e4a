// Versions of a key lie together, newest first. Forwards: the first visible version of a key is the
// answer, the rest is skipped. Backwards the oldest comes first, so candidates are copied until one
// is too new. That takes the store ten times as long as forwards, so behind many keys that nobody
// sees any more, as a large DELETE leaves them, the next one is found by halving the range and
// looking forwards. Whoever has walked over many such keys forwards notes the gap for others.
// Ranges are of keys, the store's bounds of keys with timestamps: where a bound begins with a whole
// key (as "key\0", the end of a range of one key, does), that key's versions may lie on either side
// of the bound's bytes. Keys are prefix-free, so there is at most one such key a bound. Short runs
// of unwanted versions are stepped over; long ones are jumped with a seek.
#include "storage/node/internal/version_cursor.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "storage/node/internal/key_format.h"

namespace helios::storage {
namespace {

constexpr int kStepsBeforeSeek = 8;
// Backwards: keys in a row that nobody sees, before the range is halved.
constexpr int kUnseenBeforeSearch = 200;
// Visible keys that are read on before it is halved again.
constexpr int kReadOnMax = 16;
// Forwards: keys in a row that nobody sees, before a gap is looked for or noted.
constexpr uint64_t kUnseenBeforeGap = 100;

// So often the cache may fail to save steps, until a key with many versions comes.
constexpr int kCacheTries = 3;

// How long a key must at least be that begins `end`, is shorter than it, and is not below `begin`:
// it is `begin` itself, or longer than what both have in common.
size_t ShortestCut(std::string_view begin, std::string_view end) {
  size_t common = 0;
  while (common < begin.size() && common < end.size() && begin[common] == end[common]) ++common;
  return common == begin.size() ? common : common + 1;
}

// A bound for the store, above every version of every key from `begin` up to below `end`.
std::string StoredEnd(std::string_view begin, std::string_view end) {
  const size_t shortest = ShortestCut(begin, end);
  if (shortest >= end.size()) return std::string(end);
  std::string bound(end.substr(0, shortest));
  bound.append(kv::kVersionSuffixBytes + 1, '\xff');
  return bound;
}

constexpr size_t kDigitBytes = sizeof(uint64_t);

// The bytes of a key from `at` on, as far as one digit goes.
uint64_t DigitAt(std::string_view key, size_t at) {
  char bytes[kDigitBytes] = {};
  if (at < key.size()) key.copy(bytes, kDigitBytes, at);
  return LoadBigEndian<uint64_t>(bytes);
}

// A key about half way between two, taken as fractions: above `begin` and below `end`, where an
// empty `end` is above all. `begin` if there is none that is worth looking at.
std::string KeyBetween(std::string_view begin, std::string_view end) {
  const size_t common =
      std::mismatch(begin.begin(), begin.end(), end.begin(), end.end()).first - begin.begin();
  for (size_t at = common;; at += kDigitBytes) {
    const uint64_t low = DigitAt(begin, at);
    const uint64_t high =
        at == common && !end.empty() ? DigitAt(end, at) : std::numeric_limits<uint64_t>::max();
    if (high - low <= 1 && at < begin.size()) continue;
    std::string between(begin.substr(0, at));
    between.resize(at, '\0');
    AppendBigEndian<uint64_t>(&between, low + (high - low) / 2);
    return between > begin && (end.empty() || between < end) ? between : std::string(begin);
  }
}

// The last visible key of a range, and its version.
struct LastKey {
  std::string key;
  std::string value;
  Timestamp version = 0;

  // Reads on. Whether the cursor is at its end.
  bool Follow(VersionCursor& forward, int step_count) {
    for (int step = 0; step < step_count && forward.Valid(); ++step) {
      key.assign(forward.key());
      value.assign(forward.value());
      version = forward.version();
      forward.Next();
    }
    return !forward.Valid();
  }

  // False: there is none, or the cursor has an error.
  bool Find(VersionCursor& forward, hidb::KeyRange range) {
    bool is_found = false;
    while (true) {
      const std::string middle = KeyBetween(range.begin, range.end);
      const bool is_halved = middle != range.begin;
      forward.Seek({middle, range.end});
      if (forward.Valid()) {
        is_found = true;
        if (Follow(forward, is_halved ? kReadOnMax : std::numeric_limits<int>::max())) break;
        range.begin = key + '\0';
      } else if (is_halved && forward.status().ok()) {
        range.end = middle;
      } else {
        break;
      }
    }
    return is_found && forward.status().ok();
  }
};

}  // namespace

VersionCursor::VersionCursor(kv::KvStore& store, hidb::SpaceId space, const ReadPoint& read_point,
                             const hidb::KeyRange& bounds, bool reverse, Gaps* gaps)
    : store_(store),
      space_(space),
      read_point_(read_point),
      reverse_(reverse),
      prefix_(SpacePrefix(space)),
      space_end_(SpaceEnd(space)),
      // The reader's own deletions are nobody else's yet.
      gaps_(read_point.has_own_staged() ? nullptr : gaps),
      stored_begin_(prefix_ + bounds.begin),
      stored_end_(bounds.end.empty() ? space_end_
                                     : StoredEnd(stored_begin_, prefix_ + bounds.end)) {
  OpenIterator();
}

void VersionCursor::OpenIterator() {
  iterator_ = store_.NewIterator(FamilyOf(space_), {.lower = stored_begin_, .upper = stored_end_});
}

void VersionCursor::Seek(const hidb::KeyRange& range) {
  cached_run_ = 0;
  valid_ = false;
  range_begin_.assign(prefix_).append(range.begin);
  // Of ranges that lie close together, the end of one mostly leads to the next.
  const bool follows = std::exchange(is_behind_range_, false) && range_end_ <= range_begin_;
  if (range.end.empty()) {
    range_end_ = space_end_;
  } else {
    range_end_.assign(prefix_).append(range.end);
  }
  if (gaps_ != nullptr && !gaps_->IsEmpty(prefix_)) {
    JumpGap(reverse_ ? &Gaps::MoveEnd : &Gaps::MoveBegin, reverse_ ? &range_end_ : &range_begin_);
  }
  if (range_begin_ >= range_end_) return;
  end_is_stored_ = range_end_ == stored_end_;
  if (!reverse_) {
    look_.reset();
    unseen_count_ = 0;
    if (gaps_ != nullptr) unseen_begin_ = range_begin_;
    if (!follows || WithoutVersion(iterator_->key()) < range_begin_) SeekFrom(range_begin_);
    FindForward();
  } else {
    unseen_end_ = range_end_;
    SeekBeforeEnd();
    FindBackward();
  }
}

// To the first version of the first key from `begin` on.
void VersionCursor::SeekFrom(std::string_view begin) {
  iterator_->Seek(begin);
  if (iterator_->Valid() && IsVersionKey(iterator_->key()) &&
      WithoutVersion(iterator_->key()) < begin) {
    key_.assign(WithoutVersion(iterator_->key()));
    SkipOlderVersions();
  }
}

// To the last version of the last key below the range's end.
void VersionCursor::SeekBeforeEnd() {
  if (ShortestCut(range_begin_, range_end_) < range_end_.size()) {
    iterator_->Seek(range_end_);
    if (iterator_->Valid() && IsVersionKey(iterator_->key()) &&
        WithoutVersion(iterator_->key()) < range_end_) {
      seek_key_.assign(WithoutVersion(iterator_->key()));
      AppendVersion(&seek_key_, 0);
      iterator_->SeekForPrev(seek_key_);
      return;
    }
  }
  iterator_->SeekForPrev(range_end_);
}

void VersionCursor::UseCache(RowCache* cache) {
  // The cache keeps versions by the time of their commit.
  if (cache == nullptr || read_point_.has_staged(space_)) return;
  cache_ = cache;
  cache_tries_left_ = kCacheTries;
}

// Keys are prefix-free, so none lies between two keys that differ by one as numbers. False: nothing
// has moved, and the iterator stands at key_.
bool VersionCursor::NextByCache() {
  seek_key_.assign(key_);
  size_t at = seek_key_.size();
  while (at > kSpacePrefixBytes && ++seek_key_[at - 1] == '\0') --at;
  const bool has_successor = at > kSpacePrefixBytes;
  // No later key is below the successor, without the zeros that a carry has left.
  if (has_successor && std::string_view(seek_key_).substr(0, at) >= range_end_) {
    if (cached_run_ == 0) return false;  // A step may lead to the next range.
    valid_ = false;
    return true;
  }
  if (has_successor && seek_key_ < range_end_ &&
      cache_->Find(seek_key_, read_point_.timestamp(), &value_copy_)) {
    key_.swap(seek_key_);
    read_point_.NoteSeen([this] { return cache_->FindVersion(key_); });
    value_ = value_copy_;
    ++cached_run_;
    return true;
  }
  if (cached_run_ < kStepsBeforeSeek) --cache_tries_left_;
  // Behind a row that changes often lie the store's markers of collected versions.
  if (std::exchange(cached_run_, 0) == 0 && !cache_->FindVersion(key_).has_value()) return false;
  seek_key_.assign(key_);
  AppendVersion(&seek_key_, 0);
  iterator_->Seek(seek_key_);
  FindForward();
  return true;
}

void VersionCursor::Next() {
  if (reverse_) {
    unseen_end_.assign(key_);
    FindBackward();
    return;
  }
  if (cache_tries_left_ > 0 && NextByCache()) return;
  // Mostly the next entry is the one visible version of the next key.
  valid_ = false;
  iterator_->Next();
  if (!iterator_->Valid()) return;
  const std::string_view stored = iterator_->key();
  if (!IsVersionKey(stored)) {
    malformed_ = true;
    return;
  }
  const std::string_view user = WithoutVersion(stored);
  const Timestamp version = VersionOf(stored);
  if (user == key_) {
    ++dead_count_;
    SkipOlderVersions();
  } else if (!IsPastEnd(user) && read_point_.Sees(version)) {
    key_.assign(user);
    bool present = false;
    if (!Decode(iterator_->value(), &present)) return;
    if (present || shows_deleted_) {
      is_deleted_ = !present;
      version_ = version;
      valid_ = true;
      return;
    }
    ++dead_count_;
    SkipOlderVersions();
  }
  FindForward();
}

bool VersionCursor::Decode(std::string_view stored, bool* present) {
  if (DecodeVersionValue(stored, present, &value_)) return true;
  malformed_ = true;
  return false;
}

void VersionCursor::FindForward() {
  valid_ = false;
  int steps = 0;
  while (iterator_->Valid()) {
    const std::string_view stored = iterator_->key();
    if (!IsVersionKey(stored)) {
      malformed_ = true;
      return;
    }
    const std::string_view user = WithoutVersion(stored);
    is_behind_range_ = IsPastEnd(user);
    if (is_behind_range_) break;
    const Timestamp version = VersionOf(stored);
    if (!read_point_.Sees(version)) {
      if (gaps_ != nullptr) {
        EndUnseen(user);
        newer_key_.assign(user);
      }
      // Too new, or staged by another. Many of them before a visible one: a key that is written
      // often.
      if (++steps > kStepsBeforeSeek && version > read_point_.newest()) {
        seek_key_.assign(user);
        AppendVersion(&seek_key_, read_point_.newest());
        iterator_->Seek(seek_key_);
        steps = 0;
      } else {
        iterator_->Next();
      }
      continue;
    }
    key_.assign(user);
    bool present = false;
    if (!Decode(iterator_->value(), &present)) return;
    if (present || shows_deleted_) {
      is_deleted_ = !present;
      if (gaps_ != nullptr) EndUnseen(key_);
      version_ = version;
      valid_ = true;
      return;
    }
    ++dead_count_;
    steps = 0;
    if (gaps_ == nullptr || !NoteUnseen()) SkipOlderVersions();
  }
  if (gaps_ != nullptr && iterator_->status().ok()) EndUnseen(range_end_);
}

// Moves `*bound` out of the gap in which it lies. What is deleted there counts as seen.
bool VersionCursor::JumpGap(GapMove move, std::string* bound) {
  const std::optional<Timestamp> seen = (gaps_->*move)(read_point_.timestamp(), bound);
  if (seen.has_value()) read_point_.NoteSeen([&] { return seen; });
  return seen.has_value();
}

// key_ is deleted. Behind many like it the iterator moves on over a known gap, or back to where
// they begin, to note them; then the answer is true.
bool VersionCursor::NoteUnseen() {
  if (key_ == newer_key_) return false;  // Readers to come may see it.
  if (unseen_begin_.empty()) unseen_begin_ = key_;
  if (++unseen_count_ % kUnseenBeforeGap != 0) return false;
  std::string next = key_;
  if (JumpGap(&Gaps::MoveBegin, &next)) {
    SeekFrom(next);
    return true;
  }
  if (look_.has_value()) return false;
  look_.emplace(*gaps_, prefix_);
  OpenIterator();
  SeekFrom(unseen_begin_);
  return true;
}

// `key` is the first that is not deleted, or not for all readers to come.
void VersionCursor::EndUnseen(std::string_view key) {
  if (look_.has_value()) {
    look_->Add(std::move(unseen_begin_), std::string(key), read_point_.timestamp());
    look_.reset();
  }
  unseen_begin_.clear();
  unseen_count_ = 0;
}

// From a version of key_ to the first entry of another key.
void VersionCursor::SkipOlderVersions() {
  for (int step = 0; step < kStepsBeforeSeek; ++step) {
    iterator_->Next();
    if (!iterator_->Valid() || !IsVersionKey(iterator_->key()) ||
        WithoutVersion(iterator_->key()) != key_) {
      return;
    }
    ++dead_count_;
    if (cache_ != nullptr) cache_tries_left_ = kCacheTries;
  }
  seek_key_.assign(key_);
  AppendVersion(&seek_key_, 0);
  iterator_->Seek(seek_key_);
  dead_count_ += kStepsBeforeSeek;
}

// From a version of key_ to the last entry of the key before.
void VersionCursor::SkipNewerVersions() {
  seek_key_.assign(key_);
  AppendVersion(&seek_key_, kTimestampMax);
  iterator_->SeekForPrev(seek_key_);
}

void VersionCursor::FindBackward() {
  valid_ = false;
  int unseen = 0;
  while (iterator_->Valid()) {
    const std::string_view stored = iterator_->key();
    if (!IsVersionKey(stored)) {
      malformed_ = true;
      return;
    }
    const std::string_view user = WithoutVersion(stored);
    if (user >= range_end_) {
      iterator_->Prev();
      continue;
    }
    if (user < range_begin_) return;
    key_.assign(user);
    bool present = false;
    if (ReadBackward(&present) && present) {
      valid_ = true;
      return;
    }
    if (malformed_ || !iterator_->status().ok()) return;
    if (++unseen == kUnseenBeforeSearch) return SearchBackward();
  }
}

// Finds the last visible key below unseen_end_, however many lie between.
void VersionCursor::SearchBackward() {
  hidb::KeyRange range{range_begin_.substr(kSpacePrefixBytes), {}};
  if (unseen_end_ != space_end_) range.end = unseen_end_.substr(kSpacePrefixBytes);
  VersionCursor forward(store_, space_, read_point_, range, /*reverse=*/false, gaps_);
  LastKey last;
  valid_ = last.Find(forward, range);
  search_status_ = forward.status();
  if (!valid_) return;
  key_.assign(prefix_).append(last.key);
  value_copy_ = std::move(last.value);
  value_ = value_copy_;
  version_ = last.version;
  SkipNewerVersions();
}

// Finds the visible version of key_ from its oldest one and leaves the iterator before the key.
// Returns whether there is a visible version.
bool VersionCursor::ReadBackward(bool* present) {
  bool found = false;
  for (int step = 0; step < kStepsBeforeSeek; ++step) {
    const Timestamp version = VersionOf(iterator_->key());
    if (read_point_.Sees(version)) {
      dead_count_ += found ? 1 : 0;
      found = true;
      version_ = version;
      if (!Decode(iterator_->value(), present)) return false;
      if (*present) {
        value_copy_.assign(value_);
        value_ = value_copy_;
      } else {
        ++dead_count_;
      }
    } else if (version > read_point_.newest()) {
      SkipNewerVersions();
      return found;
    }
    iterator_->Prev();
    if (!iterator_->Valid() || !IsVersionKey(iterator_->key()) ||
        WithoutVersion(iterator_->key()) != key_) {
      return found;
    }
  }
  // Many versions: look from the newest side.
  dead_count_ += kStepsBeforeSeek;
  seek_key_.assign(key_);
  AppendVersion(&seek_key_, read_point_.newest());
  iterator_->Seek(seek_key_);
  found = false;
  while (iterator_->Valid() && IsVersionKey(iterator_->key()) &&
         WithoutVersion(iterator_->key()) == key_) {
    if (read_point_.Sees(VersionOf(iterator_->key()))) {
      version_ = VersionOf(iterator_->key());
      if (!Decode(iterator_->value(), present)) return false;
      value_copy_.assign(value_);
      value_ = value_copy_;
      found = true;
      break;
    }
    iterator_->Next();
  }
  SkipNewerVersions();
  return found;
}

Status VersionCursor::status() const {
  if (malformed_) {
    return Error(ErrorCode::kDataCorrupted)
        .Message("malformed version in space {}", LoadBigEndian<uint32_t>(prefix_.data()))
        .Hint("Restore the data directory from a backup.");
  }
  HELIOS_TRY(search_status_);
  return iterator_->status();
}

}  // namespace helios::storage
