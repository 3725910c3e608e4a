// What runs in a session now. Functions in a statement run statements of their own, so that both
// kinds nest; each frame lies on the stack of the session's thread and points to the one around it.
#pragma once

#include <memory>
#include <utility>

#include "common/base/memory.h"
#include "query/sql/dialect.h"
#include "query/sql/plan/plan.h"
#include "storage_api/storage_service.h"
#include "storage_api/write_set.h"

namespace helios::compute {

// A planned statement while it does something. What it reads must stay as it is, whatever the
// statements inside it do.
struct StatementFrame {
  std::shared_ptr<hidb::SnapshotLease> lease;   // Keeps the versions that it reads.
  hidb::CommandId reads_before = 0;             // It sees the transaction's writes before these.
  std::shared_ptr<const sql::plan::Plan> plan;  // Shared with its execution.
  const StatementFrame* outer = nullptr;        // In the same routine.
};

// A function, procedure or DO block.
struct RoutineFrame {
  // The statement that calls it; null: an expression outside of any, or CALL and DO.
  const StatementFrame* caller = nullptr;
  // STABLE and IMMUTABLE functions read what their caller reads, and write nothing.
  bool is_read_only = false;
  // Whether COMMIT and ROLLBACK go: procedures and DO that clients call outside of a block.
  bool may_end_transaction = false;
  // A procedure whose statements are like those of a client: each ends its transaction where the
  // client's would, and may begin one.
  bool acts_as_client = false;
  // Of its text. Null: PostgreSQL's.
  const sql::Dialect* dialect = nullptr;
  sql::Modes modes = {};
  Oid caller_role = kInvalidOid;    // Where `acts_as_client`: the current one before the call.
  MemoryTracker* memory = nullptr;  // Of the caller: what runs inside counts there too.
  const RoutineFrame* outer = nullptr;
};

// The innermost frames of a session.
//
// Thread safety: none; the session's thread.
class Frames {
 public:
  // Of the innermost routine; null: none runs there now.
  const StatementFrame* statement() const { return statement_; }
  const RoutineFrame* routine() const { return routine_; }

  // Whether a statement under way, in any routine, has locked the table for its use.
  bool IsInUse(Oid table) const;

  // While one lives, the statement runs.
  class StatementScope {
   public:
    StatementScope(Frames& frames, StatementFrame& frame) : frames_(frames) {
      frame.outer = std::exchange(frames.statement_, &frame);
    }
    ~StatementScope() { frames_.statement_ = frames_.statement_->outer; }
    StatementScope(const StatementScope&) = delete;

   private:
    Frames& frames_;
  };

  // While one lives, the routine runs. Sets the frame's callers.
  class RoutineScope {
   public:
    RoutineScope(Frames& frames, RoutineFrame& frame) : frames_(frames) {
      frame.caller = std::exchange(frames.statement_, nullptr);
      frame.outer = std::exchange(frames.routine_, &frame);
    }
    ~RoutineScope() {
      frames_.statement_ = frames_.routine_->caller;
      frames_.routine_ = frames_.routine_->outer;
    }
    RoutineScope(const RoutineScope&) = delete;

   private:
    Frames& frames_;
  };

 private:
  const StatementFrame* statement_ = nullptr;
  const RoutineFrame* routine_ = nullptr;
};

}  // namespace helios::compute
