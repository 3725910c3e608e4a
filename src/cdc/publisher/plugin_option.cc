#include "cdc/publisher/plugin_option.h"

#include "common/types/io.h"

namespace helios::publisher {

Result<bool> PluginOption::AsBool() const {
  if (!value.has_value()) return true;
  Result<bool> parsed = ParseBool(*value);
  if (parsed.ok()) return parsed;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("could not parse value \"{}\" for parameter \"{}\"", *value, name);
}

Status PluginOption::RequireOff() const {
  HELIOS_TRY(const bool is_on, AsBool());
  if (!is_on) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported).Message("option \"{}\" is not supported", name);
}

Status PluginOption::Unknown() const {
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("option \"{}\" = \"{}\" is unknown", name, value.value_or("(null)"));
}

}  // namespace helios::publisher
