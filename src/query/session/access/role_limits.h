// What all sessions of a role may take together. The limits are settings in the role's record,
// which only a superuser can give, and only by ALTER ROLE ... SET (ADR 66).
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "common/catalog/objects.h"
#include "common/sys/mutex.h"

namespace helios::compute {

class RoleShare;
struct EngineCore;

// 0: no limit.
struct RoleLimits {
  size_t memory_bytes = 0;
  size_t thread_count = 0;  // Of one query, its own included.
  size_t statement_count = 0;
  auto operator<=>(const RoleLimits&) const = default;
};

// Whether the setting is one of the limits. Case does not matter.
bool IsRoleLimit(std::string_view setting);
RoleLimits LimitsOf(const catalog::Role& role);

// The shares of the roles that have limits and sessions.
//
// Thread safety: all calls, from any thread.
class RoleShares {
 public:
  // The share of a new session of this user, which it holds with the role's other sessions. After a
  // change of the limits, new sessions get a new share. Null: no limits, or no such role.
  std::shared_ptr<RoleShare> Join(EngineCore& core, std::string_view user);
  std::vector<std::shared_ptr<RoleShare>> SharesOf(Oid role);

 private:
  sys::Mutex mutex_;
  std::map<std::pair<Oid, RoleLimits>, std::weak_ptr<RoleShare>> shares_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::compute
