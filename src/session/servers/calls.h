// The calls of SessionHub, as they travel to the hub (docs/formats/hub.md). Each names its `Reply`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "hub/codec.h"
#include "hub/frames.h"
#include "session/locks/advisory_locks.h"
#include "session/servers/questions.h"

namespace helios::compute {

auto Fields(hub::Is<AdvisoryLocks::Key> auto& it) {
  return std::tie(it.database, it.is_pair, it.value);
}
auto Fields(hub::Is<AdvisoryLocks::State> auto& it) {
  return std::tie(it.process_id, it.key, it.shared, it.granted);
}

namespace hub_call {

// Stands for what the hub keeps for a server: a claim, a commit that notifies, or a snapshot.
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
auto Fields(hub::Is<Lock> auto& it) {
  return std::tie(it.process_id, it.key, it.shared, it.of_transaction, it.wait, it.timeout_us);
}

struct Unlock {
  using Reply = hub::Nothing;
  int32_t process_id = 0;
  std::optional<AdvisoryLocks::Key> key;  // None: all of the session.
  bool shared = false;
};
auto Fields(hub::Is<Unlock> auto& it) { return std::tie(it.process_id, it.key, it.shared); }

struct ReleaseTransactionTo {
  using Reply = hub::Nothing;
  int32_t process_id = 0;
  uint64_t mark = 0;
};
auto Fields(hub::Is<ReleaseTransactionTo> auto& it) { return std::tie(it.process_id, it.mark); }

struct HandOver {
  using Reply = hub::Nothing;
  int32_t process_id = 0;
  uint64_t txn = 0;
};
auto Fields(hub::Is<HandOver> auto& it) { return std::tie(it.process_id, it.txn); }

struct ReleasePrepared {
  using Reply = hub::Nothing;
  uint64_t txn = 0;
};
auto Fields(hub::Is<ReleasePrepared> auto& it) { return std::tie(it.txn); }

struct ListLocks {
  using Reply = std::vector<AdvisoryLocks::State>;
};

struct Wait {
  int32_t process_id = 0;
  std::vector<int32_t> blockers;
};
auto Fields(hub::Is<Wait> auto& it) { return std::tie(it.process_id, it.blockers); }
struct ListWaits {
  using Reply = std::vector<Wait>;
};

struct UseDatabase {
  using Reply = hub::Nothing;
  Oid database = kInvalidOid;
  bool enters = false;  // Otherwise a session leaves.
};
auto Fields(hub::Is<UseDatabase> auto& it) { return std::tie(it.database, it.enters); }

struct ClaimDatabase {
  using Reply = Ticket;
  Oid database = kInvalidOid;
  bool is_copy = false;
};
auto Fields(hub::Is<ClaimDatabase> auto& it) { return std::tie(it.database, it.is_copy); }

struct CountOthers {
  using Reply = uint64_t;
  Ticket claim = 0;
  uint64_t own_count = 0;
};
auto Fields(hub::Is<CountOthers> auto& it) { return std::tie(it.claim, it.own_count); }

struct BeginNotifying {
  using Reply = Ticket;
  question::Notify notify;
};
auto Fields(hub::Is<BeginNotifying> auto& it) { return std::tie(it.notify); }

// Gives the ticket back.
struct EndNotifying {
  using Reply = hub::Nothing;
  Ticket commit = 0;
  std::optional<Timestamp> timestamp;  // None: it is in doubt.
};
auto Fields(hub::Is<EndNotifying> auto& it) { return std::tie(it.commit, it.timestamp); }

struct HoldSnapshot {
  using Reply = std::optional<Ticket>;
  Timestamp timestamp = 0;
};
auto Fields(hub::Is<HoldSnapshot> auto& it) { return std::tie(it.timestamp); }

struct GiveBack {
  using Reply = hub::Nothing;
  Ticket ticket = 0;
};
auto Fields(hub::Is<GiveBack> auto& it) { return std::tie(it.ticket); }

struct AskOthers {
  using Reply = std::vector<hub::Answer>;
  std::string question;
  std::optional<hub::ServerNumber> only;
};
auto Fields(hub::Is<AskOthers> auto& it) { return std::tie(it.question, it.only); }

// The position is the number on the wire: new ones come last.
using Any = std::variant<Lock, Unlock, ReleaseTransactionTo, HandOver, ReleasePrepared, ListLocks,
                         ListWaits, UseDatabase, ClaimDatabase, CountOthers, BeginNotifying,
                         EndNotifying, HoldSnapshot, GiveBack, AskOthers>;

}  // namespace hub_call
}  // namespace helios::compute
