#include "query/session/settings/session_settings.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/role_members.h"
#include "query/session/access/built_ins.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace {

Status NoRole(std::string_view name) {
  return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kRoleNotUsable)
      .Message("role \"{}\" does not exist", name);
}

Status MayNotBeUser(std::string_view name) {
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to set session authorization \"{}\"", name);
}

Status BecomeRole(SessionCatalog& catalog, const std::string& name, bool local) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (name == "none") {
    catalog.state().settings().SetInternal("role", "none", local);
    catalog.state().SetRole(catalog.state().session_role(), local);
    return Status::Ok();
  }
  const catalog::Role* role = snapshot->FindRole(name);
  if (role == nullptr) return NoRole(name);
  if (!RoleOrNobody(*snapshot, catalog.state().session_role()).superuser &&
      !catalog::MayBecome(*snapshot, catalog.state().session_role(), role->oid)) {
    return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kRoleNotUsable)
        .Message("permission denied to set role \"{}\"", name);
  }
  catalog.state().settings().SetInternal("role", name, local);
  catalog.state().SetRole(role->oid, local);
  return Status::Ok();
}

Status BecomeUser(SessionCatalog& catalog, const std::string& name, bool local) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Role* role = snapshot->FindRole(name);
  if (role == nullptr) return NoRole(name);
  // What counts is who has logged in, not who the session has become since.
  const Oid login = catalog.state().GetActivity().role;
  if (role->oid != login && !RoleOrNobody(*snapshot, login).superuser) return MayNotBeUser(name);
  catalog.state().SetSessionRole(role->oid, local);
  return Status::Ok();
}

std::string Lower(std::string_view name) {
  std::string lower(name);
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return lower;
}

bool IsRole(std::string_view lower) { return lower == "role" || lower == "session_authorization"; }

Status RequireFreeRole(SessionCatalog& catalog, std::string_view name) {
  const SessionState::Bounds bounds = catalog.state().bounds();
  if (!IsRole(Lower(name)) || (!bounds.keeps_role && !bounds.keeps_session)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("cannot set parameter \"{}\" within {}", name,
               bounds.keeps_role ? "security-definer function" : "security-restricted operation");
}

// Whether the current role may change the setting, as far as that is asked: most are free to all.
bool MaySet(SessionCatalog& catalog, const std::string& name) {
  const SettingDefinition* const definition = FindSetting(name);
  const bool is_free = definition == nullptr || definition->context == SettingContext::kUser;
  return is_free || MaySetAll(catalog, name);
}

Status MayNotSet(std::string_view setting) {
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to set parameter \"{}\"", setting);
}

// Tells of a role that later sessions or calls could not become now. They may then.
void WarnOfRole(SessionCatalog& catalog, std::string_view setting, const std::string& name) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Role* const role = snapshot->FindRole(name);
  const auto warn = [&catalog](const char* code, std::string message) {
    catalog.state().SendNotice(Notice::Severity::kNotice, code, std::move(message));
  };
  if (setting == "role" && name == "none") return;
  if (role == nullptr) return warn("42704", fmt::format("role \"{}\" does not exist", name));
  const Oid login = catalog.state().GetActivity().role;
  const Oid user = setting == "role" ? catalog.state().session_role() : login;
  if (RoleOrNobody(*snapshot, user).superuser) return;
  if (setting == "role") {
    if (catalog::MayBecome(*snapshot, user, role->oid)) return;
    return warn("42501", fmt::format("permission will be denied to set role \"{}\"", name));
  }
  if (role->oid == login) return;
  warn("42501", fmt::format("permission will be denied to set session authorization \"{}\"", name));
}

}  // namespace

Status SetSetting(SessionCatalog& catalog, const std::string& name, const std::string& value,
                  bool local) {
  const std::string lower = Lower(name);
  HELIOS_TRY(RequireFreeRole(catalog, name));
  if (lower == "role") return BecomeRole(catalog, value, local);
  if (lower == "session_authorization") return BecomeUser(catalog, value, local);
  return catalog.state().settings().Set(name, value, local, MaySet(catalog, name));
}

Status ResetSetting(SessionCatalog& catalog, const std::string& name, bool local) {
  const std::string lower = Lower(name);
  HELIOS_TRY(RequireFreeRole(catalog, name));
  if (lower == "session_authorization")
    catalog.state().SetSessionRole(catalog.state().GetActivity().role, local);
  if (IsRole(lower)) {
    HELIOS_TRY(BecomeRole(catalog, "none", local));
    BecomeUsualRole(catalog, local);
    return Status::Ok();
  }
  return catalog.state().settings().Reset(name, local, MaySet(catalog, name));
}

void BecomeUsualRole(SessionCatalog& catalog, bool local) {
  const std::string role = catalog.state().settings().ResetValue("role");
  // Who may not be it, or no longer, goes on as itself.
  if (!role.empty()) static_cast<void>(BecomeRole(catalog, role, local).ok());
}

Status TakeStartSettings(SessionCatalog& catalog, const catalog::Role& user,
                         const std::vector<std::pair<std::string, std::string>>& wanted) {
  Settings& settings = catalog.state().settings();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const std::string* role = nullptr;
  for (const auto& [name, value] : wanted) {
    const std::string lower = Lower(name);
    if (lower == "session_authorization") {
      // Whoever may give another one than its own gets its own all the same.
      const catalog::Role* const other = snapshot->FindRole(value);
      if (other == nullptr) return NoRole(value);
      if (other->oid != user.oid && !user.superuser) return MayNotBeUser(value);
      continue;
    }
    if (lower == "role") role = &value;
    HELIOS_TRY(settings.SetAtStart(name, value, MaySet(catalog, name)));
  }
  if (role != nullptr) return BecomeRole(catalog, *role, false);
  BecomeUsualRole(catalog);
  return Status::Ok();
}

Status CheckKeptSetting(SessionCatalog& catalog, const std::string& name,
                        const std::string& value) {
  const std::string lower = Lower(name);
  if (IsRole(lower)) {
    WarnOfRole(catalog, lower, value);
    return Status::Ok();
  }
  Settings trial;  // Nobody uses it.
  HELIOS_TRY(trial.Set(name, value, false, MaySetAll(catalog, name)));
  // What is unknown may be a setting of superusers one day.
  return FindSetting(name) != nullptr || MaySetAll(catalog, name) ? Status::Ok() : MayNotSet(name);
}

Status CheckForgottenSetting(SessionCatalog& catalog, const std::string& name) {
  if (IsRole(Lower(name))) return Status::Ok();
  if (FindSetting(name) == nullptr) return CheckKeptSetting(catalog, name, "");
  return Settings().Reset(name, false, MaySetAll(catalog, name));
}

bool MayExamine(SessionCatalog& catalog, std::string_view name) {
  static constexpr std::string_view kOfServer[] = {"data_directory", "session_preload_libraries",
                                                   "shared_preload_libraries",
                                                   "unix_socket_directories"};
  return std::find(std::begin(kOfServer), std::end(kOfServer), Lower(name)) ==
             std::end(kOfServer) ||
         HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadAllSettings);
}

Result<std::string> ShowSetting(SessionCatalog& catalog, std::string_view name) {
  if (MayExamine(catalog, name)) return catalog.state().settings().Show(name);
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("must be superuser or have privileges of pg_read_all_settings to examine \"{}\"",
               Lower(name));
}

}  // namespace helios::compute
