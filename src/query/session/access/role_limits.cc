#include "query/session/access/role_limits.h"

#include <cstdlib>

#include "common/base/ascii.h"
#include "query/session/access/role_share.h"
#include "query/session/engine_core.h"
#include "query/session/settings/settings.h"

namespace helios::compute {
namespace {

constexpr std::string_view kMemoryLimit = "role_memory_limit";
constexpr std::string_view kThreadLimit = "role_max_threads";
constexpr std::string_view kStatementLimit = "role_max_statements";

// In the setting's own unit.
size_t StoredLimit(const catalog::Role& role, std::string_view name) {
  const auto found = role.settings.find(std::string(name));
  if (found == role.settings.end()) return 0;
  const Result<std::string> number = Settings().Canonical(name, found->second);
  return number.ok() ? std::strtoull(number->c_str(), nullptr, 10) : 0;
}

}  // namespace

bool IsRoleLimit(std::string_view setting) {
  return EqualsIgnoringCase(setting, kMemoryLimit) || EqualsIgnoringCase(setting, kThreadLimit) ||
         EqualsIgnoringCase(setting, kStatementLimit);
}

RoleLimits LimitsOf(const catalog::Role& role) {
  if (role.settings.empty()) return {};
  return {.memory_bytes = StoredLimit(role, kMemoryLimit) * 1024,
          .thread_count = StoredLimit(role, kThreadLimit),
          .statement_count = StoredLimit(role, kStatementLimit)};
}

std::shared_ptr<RoleShare> RoleShares::Join(EngineCore& core, std::string_view user) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = core.catalog.Shared();
  const catalog::Role* const role = snapshot->FindRole(user);
  const RoleLimits limits = role == nullptr ? RoleLimits() : LimitsOf(*role);
  if (role == nullptr || limits == RoleLimits()) return nullptr;
  const sys::MutexLock lock(mutex_);
  const std::pair key(role->oid, limits);
  if (std::shared_ptr<RoleShare> share = shares_[key].lock()) return share;
  std::erase_if(shares_, [](const auto& entry) { return entry.second.expired(); });
  auto share = std::make_shared<RoleShare>(core, role->name, limits);
  shares_[key] = share;
  return share;
}

std::vector<std::shared_ptr<RoleShare>> RoleShares::SharesOf(Oid role) {
  std::vector<std::shared_ptr<RoleShare>> found;
  const sys::MutexLock lock(mutex_);
  for (auto at = shares_.lower_bound({role, {}}); at != shares_.end() && at->first.first == role;
       ++at) {
    if (std::shared_ptr<RoleShare> share = at->second.lock()) found.push_back(std::move(share));
  }
  return found;
}

}  // namespace helios::compute
