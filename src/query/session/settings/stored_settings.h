#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/catalog/objects.h"

// What ALTER ROLE and ALTER DATABASE leave for later sessions. A role's record holds its settings,
// a database's those of the database and, behind the mark of whom they are for, those of roles in
// it: "work_mem", "16400/work_mem". Those of all roles, "all/work_mem", stand in
// catalog::CommonRecord (docs/formats/catalog.md).
namespace helios::compute {

using SettingMap = std::map<std::string, std::string>;

// ALTER SYSTEM SET.
inline constexpr std::string_view kForSystem = "system/";
// ALTER ROLE ALL SET.
inline constexpr std::string_view kForAllRoles = "all/";
// ALTER ROLE r IN DATABASE d SET.
std::string ForRole(Oid role);

// The settings behind a mark; without one, the database's own.
SettingMap SettingsFor(const catalog::Database& database, std::string_view mark = "");
void SetSettingsFor(catalog::Database* database, std::string_view mark, const SettingMap& settings);

int32_t ConnectionLimitOf(const catalog::Database& database);  // -1: none.
void SetConnectionLimit(catalog::Database* database, int32_t limit);

// The locale that CREATE DATABASE named, for those who ask: all of them sort by code points.
struct DatabaseLocale {
  std::string collate;
  std::string ctype;
  std::string provider = "libc";  // Or "icu" or "builtin", whose locale then decides the order.
  std::string of_provider = {};   // That locale.
  bool operator==(const DatabaseLocale&) const = default;
};
DatabaseLocale LocaleOf(const catalog::Database& database);
void SetLocale(catalog::Database* database, const DatabaseLocale& locale);

// Moves what is said for all databases, as releases with one database kept it there, to the record
// that has it now.
void MoveCommonPart(catalog::Database* from, catalog::Database* to);

}  // namespace helios::compute
