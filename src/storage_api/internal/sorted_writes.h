#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage_api/write_set.h"

namespace helios::hidb {

// One write in a write set.
struct BufferedWrite {
  std::string key;
  std::optional<std::string> value;  // Absent: deleted.
  CommandId command = 0;
  Slot slot = 0;             // Of the row that the key belongs to.
  bool is_replaced = false;  // By a later write of the same command. MarkReplaced finds that out.
};

// The writes to one space, by key. Adding only appends. The order is made when somebody reads, so
// the writes of a large statement that nobody reads are sorted once, for their commit.
//
// Thread safety: const calls beside each other. Lifetime: the writes outlive their place in it.
class SortedWrites {
 public:
  // Requires: no earlier write is of a later command.
  void Add(BufferedWrite* write);
  // Forgets the `count` newest writes. Requires: they are all the writes of commands from `first`.
  void RemoveNewest(size_t count, CommandId first);
  bool empty() const { return places_.empty(); }

  // Whether Find and Walk may be called.
  bool is_searchable() const {
    return places_.size() == (run_ends_.empty() ? 0 : run_ends_.back());
  }
  void MakeSearchable();
  // The newest write to `key` by a command before `before`, or null.
  const BufferedWrite* Find(std::string_view key, CommandId before) const;
  struct Bounds {
    std::string_view begin;
    std::string_view end;  // Empty: unbounded.
    bool reverse;
    CommandId before;
  };
  // Shows what Find would for each key within the bounds, in order, until `visit` says false.
  void Walk(const Bounds& bounds, const std::function<bool(const BufferedWrite&)>& visit) const;

  // Makes it searchable, and allows the two calls below until the next Add.
  void MergeAll();
  void MarkReplaced();
  // Shows the newest write to each key, in order.
  template <typename Visit>
  void ForEachNewest(const Visit& visit) const {
    // Writes lie in the order of their making, and long keys elsewhere again.
    constexpr size_t kAhead = 8;
    const size_t count = places_.size();
    for (size_t i = 0; i < count; ++i) {
      if (i + 2 * kAhead < count) {
        __builtin_prefetch(&places_[i + 2 * kAhead].write->key);
        __builtin_prefetch(&places_[i + 2 * kAhead].write->command);
        __builtin_prefetch(places_[i + kAhead].write->key.data());
      }
      if (i + 1 == count || !places_[i].HasKeyOf(places_[i + 1])) visit(*places_[i].write);
    }
  }

  struct Place {
    uint64_t prefix;  // The first bytes of the key, which decide most comparisons.
    BufferedWrite* write;

    bool HasKeyOf(const Place& other) const {
      return prefix == other.prefix && write->key == other.write->key;
    }
  };

 private:
  size_t RunBegin(size_t run) const { return run == 0 ? 0 : run_ends_[run - 1]; }
  void MergeLastRuns();

  // Runs, and behind them what was added since. Invariants:
  // - A run ascends by key, and the writes to one key by age.
  // - All writes of a run are newer than those of the runs before it.
  std::vector<Place> places_;
  std::vector<size_t> run_ends_;
};

}  // namespace helios::hidb
