#include "query/session/frames.h"

#include <algorithm>

namespace helios::compute {

bool Frames::IsInUse(Oid table) const {
  const StatementFrame* statement = statement_;
  const RoutineFrame* routine = routine_;
  while (true) {
    for (; statement != nullptr; statement = statement->outer) {
      if (std::ranges::find(statement->plan->locks, table, &sql::plan::TableLockNeed::object) !=
          statement->plan->locks.end()) {
        return true;
      }
    }
    if (routine == nullptr) return false;
    statement = routine->caller;
    routine = routine->outer;
  }
}

}  // namespace helios::compute
