#pragma once

#include <array>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/sys/mutex.h"
#include "storage_api/layout.h"
#include "storage_api/locks.h"

namespace helios::txn {

// Which transactions hold or await which ranges of keys. Each request has a lock in the LockTable
// too, for which the others wait. So waits, deadlocks and savepoints work as they do for rows.
//
// Thread safety: all calls, from any thread.
class LockedRanges {
 public:
  struct Request {
    TxnId txn;
    hidb::KeySearch keys;
    bool is_exclusive = false;
    std::string lock;  // The key of its lock in the LockTable.
  };
  enum class Need : uint8_t {
    kNothing,  // The transaction has all of it.
    kRange,
    kSpace,  // It has very many ranges, and nobody else has any there.
  };
  Need FindNeed(const Request& request) const;
  // Returns the lock to wait for; the request is in the queue then. Empty: it is granted. A
  // transaction that holds something in the space passes the queue, which may be waiting for it.
  std::string Grant(const Request& request);
  // Granted or not. Requires: the later requests of its transaction are gone, or go too.
  void Remove(const Request& request);

 private:
  struct Piece {
    std::string end;
    std::string lock;
  };
  using Pieces = std::map<std::string, Piece>;  // Disjoint, by their first key.
  struct Space {
    std::map<TxnId, std::array<Pieces, 2>> holders;  // Shared, and exclusive.
    std::vector<Request> queue;
  };
  // The first piece that ends behind the key.
  static Pieces::const_iterator Seek(const Pieces& pieces, const std::string& key);
  static std::vector<hidb::KeyRange> FindGaps(const Pieces& pieces, hidb::KeyRange range);
  static const std::string* FindObstacle(const Space& space, const Request& request);

  mutable sys::Mutex mutex_;
  std::unordered_map<hidb::SpaceId, Space> spaces_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::txn
