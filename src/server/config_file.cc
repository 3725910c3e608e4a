#include <toml++/toml.h>

#include <algorithm>

#include "common/sys/files.h"
#include "server/config.h"

namespace helios::server {
namespace {

constexpr size_t kConfigFileBytesMax = 1 << 20;

const Setting* FindByKey(std::string_view key) {
  for (const Setting& setting : AllSettings()) {
    if (setting.key == key) return &setting;
  }
  return nullptr;
}

const Setting* FindByOption(std::string_view option) {
  for (const Setting& setting : AllSettings()) {
    if (setting.option == option) return &setting;
  }
  return nullptr;
}

bool IsSection(std::string_view key) {
  for (const Setting& setting : AllSettings()) {
    if (setting.key.starts_with(key) && setting.key.substr(key.size()).starts_with('.'))
      return true;
  }
  return false;
}

// What a value would be on the command line; lists are joined by commas.
Result<std::string> ValueText(const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* truth = node.as_boolean()) return std::string(truth->get() ? "on" : "off");
  if (const auto* number = node.as_integer()) {
    // 0o770 is a file mode.
    const bool is_octal = number->flags() == toml::value_flags::format_as_octal;
    return is_octal ? fmt::format("{:o}", number->get()) : std::to_string(number->get());
  }
  if (const auto* list = node.as_array()) {
    std::string joined;
    for (const toml::node& element : *list) {
      HELIOS_TRY(const std::string part, ValueText(element));
      if (!joined.empty()) joined += ",";
      joined += part;
    }
    return joined;
  }
  return Error(ErrorCode::kConfigFileError).Message("expected a text, a number or a list of them");
}

Status AtLine(std::string_view file_name, const toml::source_region& where, std::string_view key,
              const Status& problem) {
  Status status = problem;
  status.mutable_info().message =
      fmt::format("{}, line {}: {}: {}", file_name, where.begin.line, key, problem.info().message);
  return status;
}

// What to write instead of a key that is not known, or not in this place.
std::string HintFor(std::string_view key, bool in_settings) {
  const Setting* similar = SimilarSetting(key);
  if (similar == nullptr) return "heliosdb start --help names all settings and their keys.";
  const size_t dot = similar->key.find('.');
  const std::string place =
      dot == std::string_view::npos
          ? fmt::format("\"{}\"{}", similar->key, in_settings ? " above all sections" : "")
          : fmt::format("\"{}\" in the section [{}]", similar->key.substr(dot + 1),
                        similar->key.substr(0, dot));
  return fmt::format("{} {}, or {} on the command line{}", in_settings ? "It is" : "Did you mean",
                     place, similar->option, in_settings ? "." : "?");
}

// The section [settings]: parameters of sessions by their names, of any kind.
Status ApplySessionSettings(const toml::table& table, const std::string& prefix,
                            std::string_view file_name, ServerConfig* config) {
  for (const auto& [name, node] : table) {
    const std::string key = prefix + std::string(name.str());
    // hnsw.ef_search = 100
    if (const auto* section = node.as_table()) {
      HELIOS_TRY(ApplySessionSettings(*section, key + ".", file_name, config));
      continue;
    }
    std::string value;
    if (const auto* number = node.as_floating_point()) {
      value = fmt::format("{}", number->get());
    } else {
      auto text = ValueText(node);
      if (!text.ok()) return AtLine(file_name, node.source(), key, text.status());
      value = std::move(text).value();
    }
    const Status checked = compute::ServerSettings::Check(key, value);
    if (!checked.ok()) {
      Status problem = AtLine(file_name, node.source(), key, checked);
      std::string& hint = problem.mutable_info().hint;
      const bool is_of_server =
          checked.Is(ErrorCode::kCannotChangeRuntimeParameter) && SimilarSetting(key) != nullptr;
      if (is_of_server) hint = HintFor(key, true);
      return problem;
    }
    config->session_settings.emplace_back(key, std::move(value));
  }
  return Status::Ok();
}

// One text, or a list of them.
Result<std::vector<std::string>> TextsOfNode(const toml::node& node) {
  if (const auto* text = node.as_string()) return std::vector<std::string>{text->get()};
  const auto* const list = node.as_array();
  if (list == nullptr || !(list->empty() || list->is_homogeneous<std::string>())) {
    return Error(ErrorCode::kConfigFileError).Message("expected a text or a list of them");
  }
  std::vector<std::string> texts;
  for (const toml::node& element : *list) texts.push_back(element.as_string()->get());
  return texts;
}

// The sections [[auth.rules]].
Status ApplyLoginRules(const toml::node& rules, std::string_view file_name, ServerConfig* config) {
  if (!rules.is_array_of_tables()) {
    return AtLine(file_name, rules.source(), "auth.rules",
                  Error(ErrorCode::kConfigFileError).Message("expected sections [[auth.rules]]"));
  }
  for (const toml::node& section : *rules.as_array()) {
    protocol::LoginRule& rule = config->logins.options.rules.emplace_back();
    for (const auto& [name, node] : *section.as_table()) {
      const Result<std::vector<std::string>> texts = TextsOfNode(node);
      const Status set = texts.ok() ? SetRulePart(name.str(), *texts, &rule) : texts.status();
      if (!set.ok()) return AtLine(file_name, node.source(), name.str(), set);
    }
    if (section.as_table()->contains("method")) continue;
    return AtLine(file_name, section.source(), "auth.rules",
                  Error(ErrorCode::kConfigFileError).Message("the rule has no method"));
  }
  return Status::Ok();
}

Status ApplyTable(const toml::table& table, const std::string& prefix, std::string_view file_name,
                  ServerConfig* config) {
  for (const auto& [name, node] : table) {
    const std::string key = prefix + std::string(name.str());
    if (key == "auth.rules") {
      HELIOS_TRY(ApplyLoginRules(node, file_name, config));
      continue;
    }
    if (key == "settings") {
      const auto* const section = node.as_table();
      if (section == nullptr) {
        return AtLine(file_name, node.source(), key,
                      Error(ErrorCode::kConfigFileError).Message("expected a section"));
      }
      HELIOS_TRY(ApplySessionSettings(*section, "", file_name, config));
      continue;
    }
    if (const auto* section = node.as_table(); section != nullptr && IsSection(key)) {
      HELIOS_TRY(ApplyTable(*section, key + ".", file_name, config));
      continue;
    }
    const Setting* setting = FindByKey(key);
    auto text = ValueText(node);
    if (setting == nullptr) {
      const bool is_parameter = text.ok() && compute::ServerSettings::Check(key, *text).ok();
      return Error(ErrorCode::kConfigFileError)
          .Message("{}, line {}: unknown setting \"{}\"", file_name, name.source().begin.line, key)
          .Hint("{}", is_parameter ? "Parameters of sessions stand in the section [settings]."
                                   : HintFor(key, false));
    }
    if (!text.ok()) return AtLine(file_name, node.source(), key, text.status());
    const Status set = setting->set(*text, config);
    if (!set.ok()) return AtLine(file_name, node.source(), key, set);
    config->given[key] = *text;
  }
  return Status::Ok();
}

// For a text that was written without quotes; else empty.
std::string HintForLine(std::string_view text, uint32_t line) {
  for (uint32_t above = 1; above < line; ++above) {
    text.remove_prefix(std::min(text.find('\n') + 1, text.size()));
  }
  text = text.substr(0, text.find_first_of("\r\n#"));
  const size_t equals = text.find('=');
  const size_t begin = text.find_first_not_of(" \t", std::min(equals, text.size() - 1) + 1);
  if (equals == std::string_view::npos || begin == std::string_view::npos) return "";
  const std::string_view value = text.substr(begin, text.find_last_not_of(" \t") + 1 - begin);
  if (value.find_first_of("\"'[{=") != std::string_view::npos) return "";
  return fmt::format("Texts stand in quotes: {} \"{}\"", text.substr(0, equals + 1), value);
}

Status Named(std::string_view option, const Status& problem) {
  Status status = problem;
  status.mutable_info().message = fmt::format("{}: {}", option, problem.info().message);
  return status;
}

}  // namespace

Status ApplyToml(std::string_view text, std::string_view file_name, ServerConfig* config) {
  toml::table table;
  try {
    table = toml::parse(text);
  } catch (const toml::parse_error& failure) {
    const uint32_t line = failure.source().begin.line;
    return Error(ErrorCode::kConfigFileError)
        .Message("{}, line {}: {}", file_name, line, failure.description())
        .Hint("{}", HintForLine(text, line));
  }
  return ApplyTable(table, "", file_name, config);
}

Result<ServerConfig> MakeConfig(const SettingTexts& options) {
  ServerConfig config;
  config.options = options;
  for (const auto& [option, text] : options) {
    if (option == "--config") config.config_file = text;
  }
  if (!config.config_file.empty()) {
    auto text = sys::ReadFile(config.config_file, kConfigFileBytesMax);
    if (!text.ok()) return Named("--config", text.status());
    HELIOS_TRY(ApplyToml(*text, config.config_file, &config));
  }
  for (const auto& [option, text] : options) {
    if (option == "--config") continue;
    const Setting* setting = FindByOption(option);
    HELIOS_CHECK(setting != nullptr);
    const Status status = setting->set(text, &config);
    if (!status.ok()) return Named(option, status);
    config.given[std::string(setting->key)] = text;
  }
  HELIOS_TRY(FinishConfig(&config));
  return config;
}

}  // namespace helios::server
