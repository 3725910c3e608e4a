// Whoever runs statements runs the functions of their triggers too.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "common/base/status.h"
#include "common/types/value.h"

namespace helios::catalog {
struct Trigger;
}
namespace helios::sql::plan {
struct WriteTarget;
}

namespace helios::exec {

struct TriggerCall {
  const sql::plan::WriteTarget& table;
  const catalog::Trigger& trigger;
  uint8_t event = 0;  // catalog::Trigger::kInsert and others.
  // Records of the table's columns in layout order; NULL where there is none.
  Value old_row;
  Value new_row;
  // Positions of the columns that an UPDATE sets. Null: of other events.
  const std::vector<uint32_t>* set = nullptr;
  Oid role = kInvalidOid;  // From TriggerRunner::QueueingRole, if it has waited.
};

// The rights of a role, for as long as this lives.
class LentRights {
 public:
  virtual ~LentRights() = default;
};

// Implemented by compute.
class TriggerRunner {
 public:
  virtual ~TriggerRunner() = default;
  // Whether triggers that are enabled so fire in this session.
  virtual bool Fires(const catalog::Trigger& trigger) const = 0;
  // Whether the session has switched off the foreign keys that this table has.
  virtual bool SkipsForeignKeys(Oid /*table*/) { return false; }
  // As whom a trigger will run that begins to wait now. None: as whoever is current then.
  virtual Oid QueueingRole() const = 0;
  // The row that the function wants to go on with, a record as those above; NULL: none.
  virtual Result<Value> Fire(const TriggerCall& call) = 0;
  // What a foreign key does to a table is done as its owner. 42501 when the owner has lost the
  // privilege that `event` takes, of catalog::Trigger.
  virtual Result<std::unique_ptr<LentRights>> ActAsOwner(Oid table, uint8_t event) = 0;
};

}  // namespace helios::exec
