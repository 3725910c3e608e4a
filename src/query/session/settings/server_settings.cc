#include "query/session/settings/server_settings.h"

#include "common/sys/clock.h"
#include "query/session/settings/settings.h"

namespace helios::compute {

Status ServerSettings::Check(std::string_view name, std::string_view value) {
  const SettingDefinition* const definition = FindSetting(name);
  if (definition != nullptr && (definition->context == SettingContext::kInternal ||
                                definition->context == SettingContext::kServer)) {
    return Error(ErrorCode::kCannotChangeRuntimeParameter)
        .Message("parameter \"{}\" cannot be set here", definition->name)
        .Hint("docs/reference/configuration.md names the options of the server itself.");
  }
  if (definition == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("unrecognized configuration parameter \"{}\"", name);
  }
  return Settings().SetDefault(name, value);
}

Status ServerSettings::Replace(const Texts& facts, const Texts& configured) {
  Settings canonical;
  auto values = std::make_shared<Values>();
  const auto add = [&](const std::string& name, const std::string& value) -> Status {
    HELIOS_TRY(canonical.SetDefault(name, value));
    (*values)[LowerSettingName(name)] = canonical.Raw(name);
    return Status::Ok();
  };
  for (const auto& [name, value] : facts) HELIOS_TRY(add(name, value));
  for (const auto& [name, value] : configured) {
    HELIOS_TRY(Check(name, value));
    HELIOS_TRY(add(name, value));
  }
  {
    const std::lock_guard lock(mutex_);
    values_ = std::move(values);
  }
  load_time_us_.store(sys::SystemClock().UnixMicros(), std::memory_order_relaxed);
  version_.fetch_add(1, std::memory_order_release);
  return Status::Ok();
}

std::shared_ptr<const ServerSettings::Values> ServerSettings::Current() const {
  const std::lock_guard lock(mutex_);
  return values_;
}

}  // namespace helios::compute
