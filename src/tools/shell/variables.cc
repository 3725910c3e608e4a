#include "tools/shell/internal/variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace helios::shell {
namespace {

std::string Lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

// What a variable that steers the shell may be.
struct Steering {
  std::string_view name;
  std::string_view initial;
  enum class Kind : unsigned char { kSwitch, kNumber, kChoice } kind;
  std::span<const std::string_view> choices;  // Beside on and off where `kind` is a switch.
};

using Kind = Steering::Kind;

constexpr std::string_view kRollbackChoices[] = {"on", "off", "interactive"};
constexpr std::string_view kEchoChoices[] = {"none", "errors", "queries", "all"};
constexpr std::string_view kHiddenChoices[] = {"on", "off", "noexec"};
constexpr std::string_view kVerbosityChoices[] = {"default", "verbose", "terse", "sqlstate"};
constexpr std::string_view kContextChoices[] = {"never", "errors", "always"};

constexpr Steering kSteering[] = {
    {"AUTOCOMMIT", "on", Kind::kSwitch, {}},
    {"ECHO", "none", Kind::kChoice, kEchoChoices},
    {"ECHO_HIDDEN", "off", Kind::kChoice, kHiddenChoices},
    {"HISTSIZE", "2000", Kind::kNumber, {}},
    {"ON_ERROR_ROLLBACK", "off", Kind::kChoice, kRollbackChoices},
    {"ON_ERROR_STOP", "off", Kind::kSwitch, {}},
    {"QUIET", "off", Kind::kSwitch, {}},
    {"SHOW_CONTEXT", "errors", Kind::kChoice, kContextChoices},
    {"VERBOSITY", "default", Kind::kChoice, kVerbosityChoices},
};

const Steering* FindSteering(std::string_view name) {
  const auto* found = std::ranges::find(kSteering, name, &Steering::name);
  return found != std::end(kSteering) ? found : nullptr;
}

bool IsVariableName(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           static_cast<unsigned char>(c) >= 0x80;
  });
}

}  // namespace

std::optional<bool> ReadSwitch(std::string_view word) {
  const std::string lower = Lower(word);
  for (const std::string_view yes : {"on", "true", "yes", "1"}) {
    if (lower == yes) return true;
  }
  for (const std::string_view no : {"off", "false", "no", "0"}) {
    if (lower == no) return false;
  }
  return std::nullopt;
}

Variables::Variables() {
  for (const Steering& steering : kSteering) values_.emplace(steering.name, steering.initial);
  values_["LAST_ERROR_MESSAGE"] = "";
  values_["LAST_ERROR_SQLSTATE"] = "00000";
}

std::string Variables::Set(const std::string& name, const std::string& value) {
  if (!IsVariableName(name)) return fmt::format("invalid variable name: \"{}\"", name);
  std::string& place = values_[name];
  const Steering* steering = FindSteering(name);
  if (steering == nullptr) {
    place = value;
    return "";
  }
  if (steering->kind == Kind::kNumber) {
    constexpr size_t kDigitsMax = 9;
    const bool is_number = !value.empty() && value.size() <= kDigitsMax &&
                           value.find_first_not_of("0123456789") == std::string::npos;
    if (!is_number) {
      return fmt::format("invalid value \"{}\" for \"{}\": integer expected", value, name);
    }
    place = value;
    return "";
  }
  // \set NAME alone switches it on.
  const std::optional<bool> on = value.empty() ? std::optional(true) : ReadSwitch(value);
  if (steering->kind == Kind::kSwitch) {
    if (!on)
      return fmt::format("unrecognized value \"{}\" for \"{}\": Boolean expected", value, name);
    place = *on ? "on" : "off";
    return "";
  }
  const std::string lower = Lower(value);
  const auto has = [&](std::string_view choice) {
    return std::ranges::find(steering->choices, choice) != steering->choices.end();
  };
  if (has(lower)) {
    place = lower;
  } else if (on && has(*on ? "on" : "off")) {
    place = *on ? "on" : "off";
  } else {
    return fmt::format("unrecognized value \"{}\" for \"{}\"\nAvailable values are: {}.", value,
                       name, fmt::join(steering->choices, ", "));
  }
  return "";
}

void Variables::Unset(const std::string& name) {
  const Steering* steering = FindSteering(name);
  if (steering == nullptr) {
    values_.erase(name);
  } else {
    values_[name] = steering->kind == Kind::kSwitch ? "off" : steering->initial;
  }
}

std::optional<std::string> Variables::Find(std::string_view name) const {
  const auto found = values_.find(name);
  return found != values_.end() ? std::optional(found->second) : std::nullopt;
}

}  // namespace helios::shell
