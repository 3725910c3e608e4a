#pragma once

#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Long stretches of keys that nobody sees any more, as a large DELETE leaves them. The first reader
// that has walked over one notes it, and the next ones jump over it. Keys are stored ones without
// their version (internal/key_format.h).
//
// A gap holds for readers at its timestamp and later, until a row is put into it. So that no row is
// missed, a walk begins with a Look. The walk meets the rows that were stored before the Look, and
// the Look is told of those stored later.
//
// Thread safety: all calls, from any thread; a Look belongs to one.
class Gaps {
 public:
  // A walk over keys of one space, which goes on with an iterator that was made after this.
  // Lifetime: shorter than that of the gaps.
  class Look {
   public:
    Look(Gaps& gaps, std::string_view space_prefix);
    ~Look();
    Look(const Look&) = delete;
    Look& operator=(const Look&) = delete;

    // Readers at `timestamp` and later see no key from `begin` to before `end`.
    void Add(std::string begin, std::string end, Timestamp timestamp);

   private:
    friend class Gaps;
    using Range = std::pair<std::string, std::string>;  // Both included.

    Gaps& gaps_;
    const std::string space_prefix_;
    std::vector<Range> puts_;  // Guarded by mutex_, as the next.
    bool has_missed_puts_ = false;
  };

  // Whether there is nothing to ask for in a space: mostly so, and cheap to know.
  bool IsEmpty(std::string_view space_prefix) const {
    return CountOf(space_prefix).load(std::memory_order_relaxed) == 0;
  }
  // If the begin of a reader's range lies in a gap, moves it to the far side. MoveEnd does so with
  // the end. Returns the timestamp up to which the reader has thereby seen deletions; none: it lies
  // in no gap.
  std::optional<Timestamp> MoveBegin(Timestamp snapshot, std::string* begin) const;
  std::optional<Timestamp> MoveEnd(Timestamp snapshot, std::string* end) const;

  // Rows were stored, none below `first` or above `last`. To be called when the store has them, and
  // before anybody may see them.
  void NotePut(std::string_view first, std::string_view last) {
    // The store's write comes first for who makes a Look: else both might miss the other.
    std::atomic_thread_fence(std::memory_order_seq_cst);
    if (!IsEmpty(first)) Close(first, last);
  }
  // Of a space that was dropped.
  void Forget(hidb::SpaceId space);

 private:
  struct Gap {
    std::string end;
    Timestamp timestamp = 0;
  };
  using Map = std::map<std::string, Gap, std::less<>>;  // By their beginnings; none overlap.

  // Gaps and looks in the spaces that share an entry.
  const std::atomic<uint32_t>& CountOf(std::string_view key) const;
  std::atomic<uint32_t>& CountOf(std::string_view key);
  void Close(std::string_view first, std::string_view last);
  Map::iterator Erase(Map::iterator gap);
  void Insert(std::string begin, Gap gap);

  mutable sys::Mutex mutex_;
  Map gaps_;                  // Guarded by mutex_.
  std::vector<Look*> looks_;  // Guarded by mutex_.
  std::array<std::atomic<uint32_t>, 64> counts_{};
};

}  // namespace helios::storage
