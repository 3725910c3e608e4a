// Replication slots: how far each reader of the change log has come. A slot is durable, belongs to
// no transaction, and is the same for all servers of a group or a cluster.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/session/changes/change.h"

namespace helios::hidb {
class SnapshotLease;
}

namespace helios::compute {

struct EngineCore;
class SessionState;

struct ReplicationSlot {
  std::string name;
  std::string plugin;
  Oid database = kInvalidOid;
  bool is_temporary = false;  // It ends with the session that has made it.
  Lsn confirmed = 0;          // Its reader needs no transaction that ends up to here.
  bool is_lost = false;       // The log no longer has all that comes after `confirmed`.
  int32_t holder = 0;         // The process that reads it; 0: none does.
};

// 42501 unless the current role is a superuser or has REPLICATION. The functions below ask it.
Status CheckMayUseSlots(SessionState& state);

struct NewSlot {
  ReplicationSlot slot;
  // Shows exactly the transactions that end up to `slot.confirmed`.
  std::shared_ptr<hidb::SnapshotLease> snapshot;
};
// In the session's database. The first slot there waits for the transactions that write now.
// 42602 for a bad name, 42710 if it is taken, 58P01 for an unknown plugin, 53400 beyond
// max_replication_slots, 25001 in a transaction that has written, 55000 on a follower.
Result<NewSlot> CreateSlot(SessionState& state, std::string_view name, std::string_view plugin,
                           bool is_temporary);
// 42704 if there is none. 55006 if another session holds it, unless the caller `waits`.
Status DropSlot(SessionState& state, std::string_view name, bool waits);
// Of all databases, by name.
Result<std::vector<ReplicationSlot>> ListSlots(EngineCore& core);

// Keeps other sessions from a slot while it lives.
//
// Thread safety: none. Lifetime: the session outlives it.
class HeldSlot {
 public:
  // 42704 if there is none, 55006 if another session holds it, 55000 if it is lost or belongs to
  // another database.
  static Result<std::unique_ptr<HeldSlot>> Acquire(SessionState& state, std::string_view name);
  ~HeldSlot();
  HeldSlot(const HeldSlot&) = delete;

  const ReplicationSlot& slot() const { return slot_; }
  // Moves `confirmed` forward, never back and never beyond the end of the log. Each move is a
  // commit.
  Status Confirm(Lsn position);

 private:
  explicit HeldSlot(SessionState& state, std::string_view name);

  SessionState& state_;
  ReplicationSlot slot_;
};

}  // namespace helios::compute
