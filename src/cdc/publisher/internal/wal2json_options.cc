#include "cdc/publisher/internal/wal2json_options.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/types/text.h"

namespace helios::publisher {

namespace {

using TablePattern = Wal2JsonOptions::TablePattern;

constexpr std::pair<std::string_view, bool Wal2JsonOptions::*> kWal2JsonFlags[] = {
    {"include-transaction", &Wal2JsonOptions::has_transactions},
    {"include-xids", &Wal2JsonOptions::has_xids},
    {"include-timestamp", &Wal2JsonOptions::has_times},
    {"include-lsn", &Wal2JsonOptions::has_lsns},
    {"include-schemas", &Wal2JsonOptions::has_schemas},
    {"include-types", &Wal2JsonOptions::has_types},
    {"include-typmod", &Wal2JsonOptions::has_typmods},
    {"include-type-oids", &Wal2JsonOptions::has_type_oids},
    {"include-column-positions", &Wal2JsonOptions::has_positions},
    {"include-not-null", &Wal2JsonOptions::has_optionals},
    {"include-pk", &Wal2JsonOptions::has_keys},
    {"numeric-data-types-as-string", &Wal2JsonOptions::quotes_numbers},
    {"pretty-print", &Wal2JsonOptions::is_pretty},
    {"write-in-chunks", &Wal2JsonOptions::writes_in_chunks},
};

Status MalformedList(const PluginOption& option) {
  return Error(ErrorCode::kInvalidName)
      .Message("could not parse value \"{}\" for parameter \"{}\"", option.value.value_or(""),
               option.name);
}

// A backslash takes the meaning from the character behind it, and stays in the part.
std::vector<std::string> SplitEscaped(std::string_view text, char separator) {
  std::vector<std::string> parts(1);
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == separator) {
      parts.emplace_back();
    } else if (text[i] == '\\' && i + 1 < text.size()) {
      parts.back() += text.substr(i++, 2);
    } else if (!IsSpace(text[i])) {
      parts.back() += text[i];
    }
  }
  return parts;
}

std::string Unescaped(std::string_view part) {
  std::string text;
  for (size_t i = 0; i < part.size(); ++i) {
    if (part[i] == '\\' && i + 1 < part.size()) ++i;
    text += part[i];
  }
  return text;
}

std::vector<std::string> ItemsOf(const PluginOption& option) {
  if (TrimSpaces(option.value.value_or("")).empty()) return {};
  return SplitEscaped(*option.value, ',');
}

Result<std::vector<TablePattern>> ReadTablePatterns(const PluginOption& option) {
  std::vector<TablePattern> patterns;
  for (const std::string& item : ItemsOf(option)) {
    const std::vector<std::string> parts = SplitEscaped(item, '.');
    if (parts.size() != 2) return MalformedList(option);
    TablePattern& pattern = patterns.emplace_back();
    if (parts[0] != "*") pattern.schema = Unescaped(parts[0]);
    if (parts[1] != "*") pattern.table = Unescaped(parts[1]);
  }
  return patterns;
}

std::set<std::string> WordsOf(const PluginOption& option) {
  std::set<std::string> words;
  for (const std::string& item : ItemsOf(option)) words.insert(Unescaped(item));
  return words;
}

Status TakeWal2JsonOption(const PluginOption& option, Wal2JsonOptions* read) {
  const std::string& name = option.name;
  for (const auto& [flag_name, flag] : kWal2JsonFlags) {
    if (name != flag_name) continue;
    HELIOS_TRY(read->*flag, option.AsBool());
    return Status::Ok();
  }
  if (name == "format-version") {
    if (option.value != "1" && option.value != "2") {
      return Error(ErrorCode::kFeatureNotSupported).Message("format-version must be 1 or 2");
    }
    read->format_version = option.value == "1" ? 1 : 2;
  } else if (name == "actions") {
    read->actions = WordsOf(option);
    if (!std::ranges::includes(Wal2JsonOptions().actions, read->actions)) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("could not parse value \"{}\" for parameter \"actions\"", *option.value);
    }
  } else if (name == "add-tables") {
    HELIOS_TRY(read->added_tables, ReadTablePatterns(option));
  } else if (name == "filter-tables") {
    HELIOS_TRY(read->filtered_tables, ReadTablePatterns(option));
  } else if (name == "add-msg-prefixes") {
    read->added_prefixes = WordsOf(option);
  } else if (name == "filter-msg-prefixes") {
    read->filtered_prefixes = WordsOf(option);
  } else if (name == "include-default" || name == "include-origin" ||
             name == "include-domain-data-type") {
    return option.RequireOff();
  } else {
    return option.Unknown();
  }
  return Status::Ok();
}

}  // namespace

bool Wal2JsonOptions::Wants(const compute::ChangedTable& table) const {
  const auto matches = [&table](const TablePattern& pattern) {
    return (!pattern.schema.has_value() || pattern.schema == table.schema) &&
           (!pattern.table.has_value() || pattern.table == table.name);
  };
  return std::ranges::none_of(filtered_tables, matches) &&
         (added_tables.empty() || std::ranges::any_of(added_tables, matches));
}

bool Wal2JsonOptions::WantsPrefix(const std::string& prefix) const {
  return !filtered_prefixes.contains(prefix) &&
         (added_prefixes.empty() || added_prefixes.contains(prefix));
}

Result<Wal2JsonOptions> ReadWal2JsonOptions(std::span<const PluginOption> options) {
  Wal2JsonOptions read;
  for (const PluginOption& option : options) HELIOS_TRY(TakeWal2JsonOption(option, &read));
  return read;
}

}  // namespace helios::publisher
