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
    configured_ = std::move(*values);
    Publish();
  }
  load_time_us_.store(sys::SystemClock().UnixMicros(), std::memory_order_relaxed);

  return Status::Ok();
}

std::shared_ptr<const ServerSettings::Values> ServerSettings::Current() const {
  const std::lock_guard lock(mutex_);
  return values_;
}

void ServerSettings::Override(const std::map<std::string, std::string>& texts) {
  Values values;
  for (const auto& [name, text] : texts) {
    const auto value = Settings().Canonical(name, text);
    if (value.ok()) values[LowerSettingName(name)] = *value;
  }
  const std::lock_guard lock(mutex_);
  if (values == overrides_) return;
  overrides_ = std::move(values);
  Publish();
}

void ServerSettings::Publish() {
  auto values = std::make_shared<Values>(overrides_);
  values->insert(configured_.begin(), configured_.end());
  values_ = std::move(values);
  version_.fetch_add(1, std::memory_order_release);
}

}  // namespace helios::compute
