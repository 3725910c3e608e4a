#include "query/session/settings/supported_values.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/names.h"

namespace helios::compute {

namespace {

Status Invalid(const SettingDefinition& definition, std::string_view value, std::string detail) {
  return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kInvalidSettingValue)
      .Message("invalid value for parameter \"{}\": \"{}\"", definition.name, value)
      .Detail("{}", detail);
}

// default_tablespace and temp_tablespaces.
Status CheckTablespace(const SettingDefinition& definition, std::string_view name,
                       bool is_temporary, const hidb::DataGroups* groups) {
  if (name.empty() || name == "pg_default") return Status::Ok();
  const bool is_there = groups != nullptr &&
                        std::ranges::any_of(groups->List(), [name](const hidb::DataGroup& group) {
                          return group.name == name;
                        });
  if (!is_temporary) {
    return is_there
               ? Status::Ok()
               : Invalid(definition, name, fmt::format("Tablespace \"{}\" does not exist.", name));
  }
  if (!is_there) {
    return Error(ErrorCode::kUndefinedObject).Message("tablespace \"{}\" does not exist", name);
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("temporary tables cannot be placed in tablespace \"{}\"", name);
}

}  // namespace

Status CheckSupported(const SettingDefinition& definition, std::string_view canonical,
                      const hidb::DataGroups* groups) {
  const std::string_view name = definition.name;
  const bool is_temporary = name == "temp_tablespaces";
  if (is_temporary || name == "default_tablespace") {
    return CheckTablespace(definition, canonical, is_temporary, groups);
  }
  if (name == "createrole_self_grant") {
    HELIOS_TRY(const std::vector<std::string> words, catalog::ParseNameList(canonical));
    for (const std::string& word : words) {
      if (word == "set" || word == "inherit") continue;
      return Invalid(definition, canonical, fmt::format("Unrecognized key word: \"{}\".", word));
    }
  }
  struct Only {
    std::string_view name;
    std::string_view value;
  };
  constexpr Only kOnly[] = {
      {"array_nulls", "on"},
      {"client_connection_check_interval", "0"},
      {"default_table_access_method", "heap"},
      {"default_with_oids", "off"},
      {"exit_on_error", "off"},
      {"standard_conforming_strings", "on"},
      {"transform_null_equals", "off"},
  };
  const auto* const only = std::ranges::find(kOnly, name, &Only::name);
  if (only == std::end(kOnly) || only->value == canonical) return Status::Ok();
  return Invalid(definition, canonical, "HeliosDB does not support this value.");
}

}  // namespace helios::compute
