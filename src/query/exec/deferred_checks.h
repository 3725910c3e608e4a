#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/growing_reservation.h"
#include "common/base/status.h"
#include "common/types/value.h"
#include "storage_api/write_set.h"

namespace helios::sql::plan {
struct Plan;
struct WriteTarget;
}  // namespace helios::sql::plan

namespace helios::exec {

struct ExecutionContext;

// Constraint checks of one transaction that wait for COMMIT or SET CONSTRAINTS ... IMMEDIATE.
//
// Thread safety: none. Lifetime: that of its transaction.
class DeferredChecks {
 public:
  // What waits is counted there.
  explicit DeferredChecks(MemoryTracker* memory) : reservation_(memory) {}

  struct Check {
    enum class Kind : uint8_t {
      kReference,     // The row of `target` at `row_key` must have its parent.
      kReferencedBy,  // No child may hold `key`, unless a row with that key is there again.
      kUnique,        // At most one live entry with the parts `key` in the index.
    };
    Kind kind = Kind::kReference;
    std::shared_ptr<const sql::plan::Plan> plan;  // Owns what `target` points to.
    const sql::plan::WriteTarget* target = nullptr;
    int32_t index = 0;  // In target->references, referenced_by or indexes.
    std::string row_key;
    std::vector<Value> key;  // Old key values (kReferencedBy), all columns (kUnique).
    hidb::CommandId command = 0;
    Oid role = kInvalidOid;  // Of a trigger: TriggerCall::role.
  };

  // 53200: no memory to keep it.
  Status Add(Check check);
  // Whether a deferrable constraint waits now.
  bool IsDeferred(const std::string& constraint, bool initially_deferred) const;
  // SET CONSTRAINTS: all of them, or one by name. After switching to immediate call Run.
  void SetAll(bool deferred);
  void SetOne(const std::string& constraint, bool deferred);
  // Takes back the checks of commands >= `first`: ROLLBACK TO SAVEPOINT, a statement that runs
  // again.
  void RollbackTo(hidb::CommandId first);
  bool empty() const { return checks_.empty(); }
  // Whether a trigger or a foreign key waits because of a row of the table. Unique constraints do
  // not count: they are noted for all new rows, also for those that are like no other.
  bool WaitsFor(Oid table) const;
  // What SET CONSTRAINTS has said so far, which a savepoint keeps.
  struct Modes {
    bool has_all = false;
    bool all_deferred = false;
    std::map<std::string, bool> by_name;
  };
  const Modes& modes() const { return modes_; }
  void set_modes(Modes modes) { modes_ = std::move(modes); }

  // Checks what waits, except constraints still deferred unless `all`, and forgets what passed.
  // 23503 or 23505 as the statement would have said. `context.command` is a new command's.
  Status Run(const ExecutionContext& context, bool all);

 private:
  template <typename Goes>
  void Erase(Goes goes);

  std::vector<Check> checks_;
  GrowingReservation reservation_;
  Modes modes_;
};

}  // namespace helios::exec
