// Settings, and the time zones that one of them may name.

#include <algorithm>

#include "common/types/datetime/datetime.h"
#include "common/types/datetime/zone.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/access/privileges.h"
#include "query/session/settings/session_settings.h"

namespace helios::compute {

Status FillPgSettings(SessionCatalog& catalog, SystemRowBuilder& rows) {
  constexpr const char* kKinds[] = {"bool", "integer", "real", "string", "enum"};
  constexpr const char* kContexts[] = {"internal",          "postmaster", "sighup",
                                       "superuser-backend", "superuser",  "user"};
  for (const SettingDefinition& definition : AllSettings()) {
    if (!MayExamine(catalog, definition.name)) continue;
    const char* unit = "";
    if (definition.unit == SettingUnit::kMilliseconds) unit = "ms";
    if (definition.unit == SettingUnit::kSeconds) unit = "s";
    if (definition.unit == SettingUnit::kMinutes) unit = "min";
    if (definition.unit == SettingUnit::kKilobytes) unit = "kB";
    if (definition.unit == SettingUnit::kBlocks) unit = "8kB";
    const std::string& value = catalog.state().settings().Raw(definition.name);
    rows.Set("name", definition.name);
    rows.Set("setting", value);
    rows.SetOrNull("unit", unit);
    rows.Set("category", "HeliosDB");
    rows.Set("short_desc", definition.description);
    rows.Set("context", kContexts[static_cast<int>(definition.context)]);
    rows.Set("vartype", kKinds[static_cast<int>(definition.kind)]);
    rows.Set("source", value == definition.default_value ? "default" : "session");
    const bool numeric =
        definition.kind == SettingKind::kInteger || definition.kind == SettingKind::kReal;
    if (numeric) {
      rows.Set("min_val", fmt::format("{}", definition.minimum));
      rows.Set("max_val", fmt::format("{}", definition.maximum));
    }
    if (definition.kind == SettingKind::kEnum) {
      std::vector<std::string> choices;
      std::string_view rest = definition.choices;
      while (!rest.empty()) {
        const size_t comma = std::min(rest.find(','), rest.size());
        choices.emplace_back(rest.substr(0, comma));
        rest.remove_prefix(std::min(comma + 1, rest.size()));
      }
      rows.Set("enumvals", choices);
    }
    rows.Set("boot_val", definition.default_value);
    rows.Set("reset_val", catalog.state().settings().ResetValue(definition.name));
    rows.Set("pending_restart", false);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgTimezoneNames(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const int64_t now_us = catalog.state().NowMicros();
  for (const std::string& name : TimeZone::AllNames()) {
    const TimeZone* zone = TimeZone::Find(name);
    if (zone == nullptr) continue;
    const TimeZone::Offset offset = zone->AtUtc(now_us);
    Interval interval{};
    interval.microseconds = int64_t{offset.seconds_east} * 1000000;
    rows.Set("name", name);
    rows.Set("abbrev", zone->AbbreviationAtUtc(now_us));
    rows.Set("utc_offset", interval);
    rows.Set("is_dst", offset.is_dst);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgTimezoneAbbrevs(SessionCatalog&, SystemRowBuilder& rows) {
  for (const TimeZone::Abbreviation& abbreviation : TimeZone::Abbreviations()) {
    Interval interval{};
    interval.microseconds = int64_t{abbreviation.seconds_east} * 1000000;
    rows.Set("abbrev", abbreviation.name);
    rows.Set("utc_offset", interval);
    rows.Set("is_dst", abbreviation.is_dst);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
