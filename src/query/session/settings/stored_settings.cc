#include "query/session/settings/stored_settings.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>

#include "common/catalog/built_in_grants.h"

namespace helios::compute {

namespace {

// Names of settings have no slash.
bool IsFor(std::string_view key, std::string_view mark) {
  return key.starts_with(mark) && key.find('/', mark.size()) == std::string_view::npos;
}

// Where releases before connection_limit kept the limit.
constexpr std::string_view kOldConnectionLimit = "limit/connections";
constexpr std::string_view kCollate = "locale/collate";
constexpr std::string_view kCtype = "locale/ctype";
constexpr std::string_view kProvider = "locale/provider";
constexpr std::string_view kOfProvider = "locale/of_provider";
constexpr std::string_view kUsualLocale = "C.UTF-8";

}  // namespace

std::string ForRole(Oid role) { return std::to_string(role) + "/"; }

SettingMap SettingsFor(const catalog::Database& database, std::string_view mark) {
  SettingMap settings;
  for (const auto& [key, value] : database.settings) {
    if (IsFor(key, mark)) settings[key.substr(mark.size())] = value;
  }
  return settings;
}

void SetSettingsFor(catalog::Database* database, std::string_view mark,
                    const SettingMap& settings) {
  std::erase_if(database->settings, [&](const auto& entry) { return IsFor(entry.first, mark); });
  for (const auto& [name, value] : settings) {
    database->settings[std::string(mark) + name] = value;
  }
}

int32_t ConnectionLimitOf(const catalog::Database& database) {
  const auto found = database.settings.find(std::string(kOldConnectionLimit));
  if (found == database.settings.end()) return database.connection_limit;
  return static_cast<int32_t>(std::strtol(found->second.c_str(), nullptr, 10));
}

void SetConnectionLimit(catalog::Database* database, int32_t limit) {
  database->settings.erase(std::string(kOldConnectionLimit));
  database->connection_limit = limit;
}

DatabaseLocale LocaleOf(const catalog::Database& database) {
  const auto part = [&database](std::string_view key, std::string_view usual) {
    const auto found = database.settings.find(std::string(key));
    return found == database.settings.end() ? std::string(usual) : found->second;
  };
  return {part(kCollate, kUsualLocale), part(kCtype, kUsualLocale), part(kProvider, "libc"),
          part(kOfProvider, "")};
}

void SetLocale(catalog::Database* database, const DatabaseLocale& locale) {
  if (locale.collate != kUsualLocale) database->settings[std::string(kCollate)] = locale.collate;
  if (locale.ctype != kUsualLocale) database->settings[std::string(kCtype)] = locale.ctype;
  if (locale.of_provider.empty()) return;
  database->settings[std::string(kProvider)] = locale.provider;
  database->settings[std::string(kOfProvider)] = locale.of_provider;
}

void MoveCommonPart(catalog::Database* from, catalog::Database* to) {
  SetSettingsFor(to, kForAllRoles, SettingsFor(*from, kForAllRoles));
  SetSettingsFor(from, kForAllRoles, {});
  std::vector<catalog::DefaultPrivileges>& grants = from->default_privileges;
  std::ranges::copy_if(grants, std::back_inserter(to->default_privileges),
                       catalog::IsOfAllDatabases);
  std::erase_if(grants, catalog::IsOfAllDatabases);
}

}  // namespace helios::compute
