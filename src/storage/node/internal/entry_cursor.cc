// Each word has a list of row keys, and a search for several words merges their lists.
//
// All of the words: one list names a key, and the others leap there. Whichever leaps beyond it
// names the next one. Lists that do so often come to the front, so the rarest words are asked
// first.
//
// Some of the words: a row counts when enough lists have its key. The smallest key that may be so
// is the n-th smallest one that the lists are at. All lists below it leap there. With any of the
// words this is the usual merge.
#include "storage/node/internal/entry_cursor.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/internal/leaping_cursor.h"
#include "storage/node/internal/posting_cursor.h"
#include "storage_api/outside_values.h"

namespace helios::storage {
namespace {

// A list that has almost every row that it is asked for says nothing: it is dropped.
constexpr int kAsksMin = 16;
constexpr int kMissingPart = 8;

// The rows with one word: those of its posting lists, and what single entries have changed since.
class WordCursor final : public EntryCursor {
 public:
  // The entries are opened first: see PostingMerger. They are not opened again, as gaps would have
  // it.
  WordCursor(const EntrySource& source, std::string_view word)
      : word_bytes_(word.size()),
        target_(word),
        entries_(source.environment.store, source.space, source.read_point, source.view,
                 {std::string(word), KeyPrefixEnd(word)}, /*gaps=*/nullptr),
        postings_(source.environment.store, source.space, source.read_point, source.view, word),
        has_posting_(postings_.Next()) {
    if (has_posting_) entries_.ShowDeleted();
    NextEntry();
  }

  bool Next() override {
    if (!is_started_) {
      is_started_ = true;
      return Settle();
    }
    if (!shows_entry_) {
      has_posting_ = postings_.Next();
    } else {
      if (has_posting_ && postings_.row_key() == entry_row()) has_posting_ = postings_.Next();
      NextEntry();
    }
    return Settle();
  }
  bool SkipTo(std::string_view row_key) override {
    is_started_ = true;
    if (has_posting_ && postings_.row_key() < row_key) has_posting_ = postings_.SkipTo(row_key);
    if (has_entry_ && entry_row() < row_key) {
      target_.resize(word_bytes_);
      target_.append(row_key);
      NoteEntry(entries_.SkipTo(target_));
    }
    return Settle();
  }
  std::string_view row_key() const override {
    return shows_entry_ ? entry_row() : postings_.row_key();
  }
  Status status() const override {
    HELIOS_TRY(postings_.status());
    return entries_.status();
  }
  EntryCounts counts() const override { return {entry_count_, entries_.dead_count()}; }

 private:
  std::string_view entry_row() const { return entries_.key().substr(word_bytes_); }

  void NextEntry() { NoteEntry(entries_.Next()); }
  void NoteEntry(bool has_entry) {
    has_entry_ = has_entry;
    entry_count_ += has_entry ? 1 : 0;
    // What is in the lists may be deleted.
    if (!has_entry && !entries_.status().ok()) has_posting_ = false;
  }
  // From where both are to the first row that has the word. Single entries are newer than lists.
  bool Settle() {
    for (; has_entry_; NextEntry()) {
      const int order = has_posting_ ? postings_.row_key().compare(entry_row()) : 1;
      shows_entry_ = order >= 0;
      if (!shows_entry_ || !entries_.is_deleted()) return true;
      if (order == 0) has_posting_ = postings_.Next();
    }
    shows_entry_ = false;
    return has_posting_;
  }

  const size_t word_bytes_;
  std::string target_;
  LeapingCursor entries_;
  PostingCursor postings_;
  bool has_posting_;        // It is at a row.
  bool has_entry_ = false;  // The same of `entries_`.
  uint64_t entry_count_ = 0;
  bool shows_entry_ = false;
  bool is_started_ = false;
};

// The rows with some word of many: they are all read first, and sorted.
class GatheringCursor final : public EntryCursor {
 public:
  GatheringCursor(const EntrySource& source, std::vector<hidb::KeyRange> ranges)
      : source_(source), ranges_(std::move(ranges)) {}

  bool Next() override {
    if (!is_gathered_) {
      Gather();
    } else if (at_ < keys_.size()) {
      ++at_;
    }
    return at_ < keys_.size();
  }
  bool SkipTo(std::string_view row_key) override {
    if (!is_gathered_) Gather();
    const auto from = keys_.begin() + static_cast<ptrdiff_t>(at_);
    at_ = static_cast<size_t>(std::lower_bound(from, keys_.end(), row_key) - keys_.begin());
    return at_ < keys_.size();
  }
  std::string_view row_key() const override { return keys_[at_]; }
  Status status() const override { return status_; }
  EntryCounts counts() const override { return counts_; }

 private:
  void Gather() {
    is_gathered_ = true;
    status_ = Read();
    if (!status_.ok()) keys_.clear();
    std::ranges::sort(keys_);
    keys_.erase(std::unique(keys_.begin(), keys_.end()), keys_.end());
  }
  Status Read() {
    std::vector<hidb::KeyRange> list_ranges;
    for (const hidb::KeyRange& range : ranges_) {
      list_ranges.push_back({hidb::PostingPrefix(range.begin),
                             range.end.empty() ? "" : hidb::PostingPrefix(range.end)});
    }
    // The entries are opened first, as in a WordCursor.
    MergeCursor entries(source_.environment.store, source_.space, source_.read_point, source_.view,
                        ranges_, /*reverse=*/false);
    MergeCursor lists(source_.environment.store, hidb::OutsideSpace(source_.space),
                      source_.read_point, source_.view, std::move(list_ranges), /*reverse=*/false);
    const bool has_lists = lists.Next();
    HELIOS_TRY(ReadEntries(has_lists, entries));
    for (bool more = has_lists; more; more = lists.Next()) HELIOS_TRY(ReadList(lists));
    return lists.status();
  }
  // Notes what single entries say of rows that a list may have.
  Status ReadEntries(bool has_lists, MergeCursor& entries) {
    if (has_lists) entries.ShowDeleted();
    while (entries.Next()) {
      ++counts_.entry_count;
      if (has_lists) newer_.emplace_back(entries.key());
      if (entries.is_deleted()) continue;
      ByteReader reader(entries.value());
      HELIOS_TRY(const uint64_t word_bytes, reader.Varint());
      if (word_bytes > entries.key().size()) return MalformedEntry();
      keys_.emplace_back(entries.key().substr(word_bytes));
    }
    counts_.dead_count = entries.dead_count();
    return entries.status();
  }
  // Lists come in the order of their words and rows, as single entries do.
  Status ReadList(const MergeCursor& lists) {
    if (!reader_.Open(lists.value())) return MalformedEntry();
    std::string entry(hidb::WordOfPostings(lists.key(), lists.value()));
    const size_t word_bytes = entry.size();
    while (reader_.Next()) {
      if (next_newer_ < newer_.size()) {
        entry.resize(word_bytes);
        entry.append(reader_.row_key());
        while (next_newer_ < newer_.size() && newer_[next_newer_] < entry) ++next_newer_;
        if (next_newer_ < newer_.size() && newer_[next_newer_] == entry) continue;
      }
      keys_.emplace_back(reader_.row_key());
    }
    return reader_.is_malformed() ? MalformedEntry() : Status::Ok();
  }

  const EntrySource source_;
  const std::vector<hidb::KeyRange> ranges_;
  hidb::PostingReader reader_;
  std::vector<std::string> newer_;  // Keys of single entries, also deleted ones.
  size_t next_newer_ = 0;
  std::vector<std::string> keys_;
  size_t at_ = 0;
  bool is_gathered_ = false;
  EntryCounts counts_;
  Status status_;
};

// What several lists say together.
class JoiningCursor : public EntryCursor {
 public:
  JoiningCursor(const EntrySource& source, const hidb::EntryQuery& query) {
    for (const hidb::EntryQuery& part : query.parts) {
      parts_.push_back(MakeEntryCursor(source, part));
    }
  }

  std::string_view row_key() const override { return row_key_; }
  Status status() const override {
    for (const auto& part : parts_) HELIOS_TRY(part->status());
    return Status::Ok();
  }
  EntryCounts counts() const override {
    EntryCounts sum;
    for (const auto& part : parts_) {
      const EntryCounts counts = part->counts();
      sum.entry_count += counts.entry_count;
      sum.dead_count += counts.dead_count;
    }
    return sum;
  }

 protected:
  std::vector<std::unique_ptr<EntryCursor>> parts_;
  std::string row_key_;
};

// The rows that all lists have.
class CommonCursor final : public JoiningCursor {
 public:
  CommonCursor(const EntrySource& source, const hidb::EntryQuery& query)
      : JoiningCursor(source, query), may_drop_(!query.is_exact) {
    for (const auto& part : parts_) live_.push_back({part.get()});
  }

  bool Next() override {
    return Move([](EntryCursor& list) { return list.Next(); });
  }
  bool SkipTo(std::string_view row_key) override {
    return Move([row_key](EntryCursor& list) { return list.SkipTo(row_key); });
  }

 private:
  struct List {
    EntryCursor* cursor;
    int asked = 0;  // For rows that others have,
    int had = 0;    // and had them.

    bool SaysNothing() const { return asked >= kAsksMin && (asked - had) * kMissingPart <= asked; }
  };

  // Moves the first list, and the others after it. At first, all have to be at some row.
  template <typename MoveList>
  bool Move(MoveList move) {
    const size_t count = is_started_ ? 1 : live_.size();
    is_started_ = true;
    for (size_t at = 0; at < count; ++at) {
      if (!move(*live_[at].cursor)) return false;
    }
    return Find();
  }
  // From the first list's key to the first one that all lists have.
  bool Find() {
    row_key_.assign(live_.front().cursor->row_key());
    for (size_t at = 0; at < live_.size();) {
      List& list = live_[at];
      int order = list.cursor->row_key().compare(row_key_);
      if (order < 0) {
        if (!list.cursor->SkipTo(row_key_)) return false;
        order = list.cursor->row_key().compare(row_key_);
        ++list.asked;
        list.had += order == 0 ? 1 : 0;
        // The list that has named the key stays.
        if (may_drop_ && list.SaysNothing()) {
          live_.erase(live_.begin() + static_cast<ptrdiff_t>(at));
          continue;
        }
      }
      if (order == 0) {
        ++at;
        continue;
      }
      row_key_.assign(list.cursor->row_key());
      if (at > 0) std::swap(live_[at], live_[at - 1]);
      at = 0;
    }
    return true;
  }

  const bool may_drop_;  // The rows are looked at again.
  std::vector<List> live_;
  bool is_started_ = false;
};

// The rows that at least so many lists have, but not all.
class CountingCursor final : public JoiningCursor {
 public:
  CountingCursor(const EntrySource& source, const hidb::EntryQuery& query)
      : JoiningCursor(source, query), count_(query.count) {
    for (const auto& part : parts_) live_.push_back(part.get());
  }

  bool Next() override {
    // A copy: the lists that show the key move on.
    last_ = row_key_;
    const bool is_first = !is_started_;
    is_started_ = true;
    const bool ok = MoveEach([&](EntryCursor& list) {
      return (is_first || list.row_key() == last_) ? list.Next() : true;
    });
    return ok && Find();
  }
  bool SkipTo(std::string_view row_key) override {
    const bool is_first = !is_started_;
    is_started_ = true;
    const bool ok = MoveEach([&](EntryCursor& list) {
      return is_first || list.row_key() < row_key ? list.SkipTo(row_key) : true;
    });
    return ok && Find();
  }

 private:
  // Drops the lists that have ended. False: no row can be in enough of the others.
  template <typename Move>
  bool MoveEach(Move move) {
    std::erase_if(live_, [&](EntryCursor* list) { return !move(*list); });
    return live_.size() >= count_;
  }
  // From where the lists are to the first key that enough of them have.
  bool Find() {
    while (true) {
      // The lists ascend by their keys up to the one that decides.
      const auto decides = live_.begin() + static_cast<ptrdiff_t>(count_ - 1);
      std::ranges::nth_element(live_, decides, {}, &EntryCursor::row_key);
      row_key_.assign((*decides)->row_key());
      const bool is_found = std::all_of(live_.begin(), decides, [this](const EntryCursor* list) {
        return list->row_key() == row_key_;
      });
      if (is_found) return true;
      const bool ok = MoveEach([this](EntryCursor& list) {
        return list.row_key() >= row_key_ || list.SkipTo(row_key_);
      });
      if (!ok) return false;
    }
  }

  const size_t count_;
  std::vector<EntryCursor*> live_;
  std::string last_;
  bool is_started_ = false;
};

class EmptyCursor final : public EntryCursor {
 public:
  bool Next() override { return false; }
  bool SkipTo(std::string_view) override { return false; }
  std::string_view row_key() const override { return {}; }
  Status status() const override { return Status::Ok(); }
  EntryCounts counts() const override { return {}; }
};

}  // namespace

std::unique_ptr<EntryCursor> MakeEntryCursor(const EntrySource& source,
                                             const hidb::EntryQuery& query) {
  using Kind = hidb::EntryQuery::Kind;
  switch (query.kind) {
    case Kind::kWord:
      return std::make_unique<WordCursor>(source, query.word);
    case Kind::kRanges:
      return std::make_unique<GatheringCursor>(source, query.ranges);
    case Kind::kAtLeast:
      if (query.count == query.parts.size()) return std::make_unique<CommonCursor>(source, query);
      return std::make_unique<CountingCursor>(source, query);
    case Kind::kEvery:
    case Kind::kNone:
      break;
  }
  HELIOS_CHECK(query.kind == Kind::kNone);
  return std::make_unique<EmptyCursor>();
}

}  // namespace helios::storage
