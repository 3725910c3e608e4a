#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <string>
#include <unordered_map>

#include "common/sys/clock.h"
#include "protocol/gateway/query.h"
#include "query/exec/spill.h"

namespace helios::protocol::gateway {

// The queries that clients may ask for, and the room that their results take. Where room is short,
// the user who takes most loses the ended query that has lain unused for longest.
//
// Thread safety: all calls, from any thread. Lifetime: the spill area and the clock outlive it.
class QueryTable {
 public:
  struct Room {
    uint64_t memory_bytes = 0;
    uint64_t disk_bytes = 0;
  };
  struct Options {
    Room room{.memory_bytes = uint64_t{256} << 20, .disk_bytes = uint64_t{8} << 30};
    int64_t unused_us_max = 3600 * sys::kMicrosPerSecond;
  };
  QueryTable(exec::SpillArea& spill, const sys::Clock& clock, Options options)
      : spill_(spill), clock_(clock), options_(options) {}

  // Null: there is none, or it is another user's.
  QueryPtr Find(std::string_view id, Oid role);
  // Null: there is none with this secret.
  QueryPtr FindBySecret(std::string_view id, std::string_view secret);
  // Cancels it and deletes its results. Nothing happens if it is forgotten already.
  void Forget(Query& query);

  // 53400 when the queries that run leave no room.
  Status Add(QueryPtr query, size_t text_bytes);
  // Counts room for a query until it is forgotten. 53400 as above; 57014 if it is forgotten.
  Status Charge(const Query& query, Room room);
  // Its time of lying unused begins. Without results it takes no disk any more.
  void NoteEnd(const Query& query, bool has_results);
  void ForgetUnused();
  exec::SpillArea& spill() const { return spill_; }
  Room used() const;

 private:
  struct Entry {
    QueryPtr query;
    Room room;
    int64_t used_us = 0;
  };
  using Entries = std::list<Entry>;
  struct Account {
    Entries entries;  // The one that was used last is the last.
    Room room;
  };

  // These require the mutex. Forgotten queries go to `gone`, to die outside of it.
  QueryPtr Use(Entries::iterator entry);
  void Remove(Entries::iterator entry, std::vector<QueryPtr>* gone);
  Status MakeRoom(uint64_t Room::*kind, uint64_t byte_count, std::vector<QueryPtr>* gone);

  exec::SpillArea& spill_;
  const sys::Clock& clock_;
  const Options options_;
  mutable std::mutex mutex_;         // Guards all below. Taken before a query's.
  std::map<Oid, Account> accounts_;  // By role.
  std::unordered_map<std::string_view, Entries::iterator> entries_;  // By id.
  Room used_;
};

}  // namespace helios::protocol::gateway
