#pragma once

#include <cstddef>
#include <cstdint>

#include "common/base/status.h"
#include "common/catalog/routine.h"
#include "query/session/session_catalog.h"
#include "query/session/transactions/transaction.h"

namespace helios::compute {

// Numbers of the session's settings around a routine and, with its own SET, inside: plans that were
// made there are good when both are the same again.
struct SettingsInside {
  uint64_t around = 0;
  uint64_t inside = 0;
};

// The values of SET, while a routine runs or is looked at. The current role must have the right to
// set them.
//
// Thread safety: none; the session's thread.
class RoutineSettings {
 public:
  // `known`: of the last call; kept up.
  RoutineSettings(SessionCatalog& catalog, const catalog::Routine& routine, SettingsInside* known);
  // The session is again as it was, but for what SET without LOCAL has changed inside.
  ~RoutineSettings();
  RoutineSettings(const RoutineSettings&) = delete;

  // Why a value could not be set.
  const Status& status() const { return status_; }

 private:
  SessionState& state_;
  const Transaction::Roles roles_;
  bool sets_role_ = false;
  // Of the settings' log, before and behind the routine's own.
  const size_t mark_;
  size_t own_mark_;
  const uint64_t generation_;  // Before.
  Status status_;
};

}  // namespace helios::compute
