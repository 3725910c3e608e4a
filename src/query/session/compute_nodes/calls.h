// The calls of SessionCoordinator, as they travel to the coordinator
// (docs/formats/session-coordinator.md). Each names its `Reply`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "cluster/sessions/codec.h"
#include "cluster/sessions/frames.h"
#include "common/base/ids.h"
#include "query/session/compute_nodes/questions.h"
#include "query/session/locks/advisory_locks.h"

namespace helios::compute {

auto Fields(sessions::Is<AdvisoryLocks::Key> auto& it) {
  return std::tie(it.database, it.is_pair, it.value);
}
auto Fields(sessions::Is<AdvisoryLocks::State> auto& it) {
  return std::tie(it.process_id, it.key, it.shared, it.granted);
}

namespace coordinator_call {

// Stands for what the coordinator keeps for a server: a claim, a commit that notifies, or a
// snapshot.
using Ticket = uint64_t;

struct Lock {
  using Reply = bool;
  int32_t process_id = 0;
  AdvisoryLocks::Key key;
  bool shared = false;
  bool of_transaction = false;
  bool wait = false;
  int64_t timeout_us = 0;
};
auto Fields(sessions::Is<Lock> auto& it) {
  return std::tie(it.process_id, it.key, it.shared, it.of_transaction, it.wait, it.timeout_us);
}

struct Unlock {
  using Reply = sessions::Nothing;
  int32_t process_id = 0;
  std::optional<AdvisoryLocks::Key> key;  // None: all of the session.
  bool shared = false;
};
auto Fields(sessions::Is<Unlock> auto& it) { return std::tie(it.process_id, it.key, it.shared); }

struct ReleaseTransactionTo {
  using Reply = sessions::Nothing;
  int32_t process_id = 0;
  uint64_t mark = 0;
};
auto Fields(sessions::Is<ReleaseTransactionTo> auto& it) {
  return std::tie(it.process_id, it.mark);
}

struct HandOver {
  using Reply = sessions::Nothing;
  int32_t process_id = 0;
  uint64_t txn = 0;
};
auto Fields(sessions::Is<HandOver> auto& it) { return std::tie(it.process_id, it.txn); }

struct ReleasePrepared {
  using Reply = sessions::Nothing;
  uint64_t txn = 0;
};
auto Fields(sessions::Is<ReleasePrepared> auto& it) { return std::tie(it.txn); }

struct ListLocks {
  using Reply = std::vector<AdvisoryLocks::State>;
};

struct Wait {
  int32_t process_id = 0;
  std::vector<int32_t> blockers;
};
auto Fields(sessions::Is<Wait> auto& it) { return std::tie(it.process_id, it.blockers); }
struct ListWaits {
  using Reply = std::vector<Wait>;
};

struct UseDatabase {
  using Reply = sessions::Nothing;
  Oid database = kInvalidOid;
  bool enters = false;  // Otherwise a session leaves.
};
auto Fields(sessions::Is<UseDatabase> auto& it) { return std::tie(it.database, it.enters); }

struct ClaimDatabase {
  using Reply = Ticket;
  Oid database = kInvalidOid;
  bool is_copy = false;
};
auto Fields(sessions::Is<ClaimDatabase> auto& it) { return std::tie(it.database, it.is_copy); }

struct CountOthers {
  using Reply = uint64_t;
  Ticket claim = 0;
  uint64_t own_count = 0;
};
auto Fields(sessions::Is<CountOthers> auto& it) { return std::tie(it.claim, it.own_count); }

struct BeginNotifying {
  using Reply = Ticket;
  question::Notify notify;
};
auto Fields(sessions::Is<BeginNotifying> auto& it) { return std::tie(it.notify); }

// Gives the ticket back.
struct EndNotifying {
  using Reply = sessions::Nothing;
  Ticket commit = 0;
  std::optional<Timestamp> timestamp;  // None: it is in doubt.
};
auto Fields(sessions::Is<EndNotifying> auto& it) { return std::tie(it.commit, it.timestamp); }

struct HoldSnapshot {
  using Reply = std::optional<Ticket>;
  Timestamp timestamp = 0;
};
auto Fields(sessions::Is<HoldSnapshot> auto& it) { return std::tie(it.timestamp); }

struct GiveBack {
  using Reply = sessions::Nothing;
  Ticket ticket = 0;
};
auto Fields(sessions::Is<GiveBack> auto& it) { return std::tie(it.ticket); }

struct AskOthers {
  using Reply = std::vector<sessions::Answer>;
  std::string question;
  std::optional<sessions::ServerNumber> only;
};
auto Fields(sessions::Is<AskOthers> auto& it) { return std::tie(it.question, it.only); }

// The first call of a server that has had sessions under another coordinator.
struct Reclaim {
  using Reply = bool;  // Whether others were kept from these locks in between.
  std::vector<Lock> locks;
  std::vector<Oid> databases;  // One for each session.
};
auto Fields(sessions::Is<Reclaim> auto& it) { return std::tie(it.locks, it.databases); }

// The position is the number on the wire: new ones come last.
using Any = std::variant<Lock, Unlock, ReleaseTransactionTo, HandOver, ReleasePrepared, ListLocks,
                         ListWaits, UseDatabase, ClaimDatabase, CountOthers, BeginNotifying,
                         EndNotifying, HoldSnapshot, GiveBack, AskOthers, Reclaim>;

}  // namespace coordinator_call
}  // namespace helios::compute
