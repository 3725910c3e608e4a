// Snowflake's functions over arrays and objects.
#include <algorithm>
#include <cmath>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/types/json/json.h"
#include "common/types/text.h"
#include "dialect/common/functions/kernels/families.h"
#include "dialect/snowflake/functions/kernels/families.h"

namespace helios::expr {
namespace {

using Members = std::vector<std::pair<std::string, std::string>>;

Result<std::vector<std::string>> ElementsOf(std::string_view json) {
  if (JsonTypeOf(json) != JsonType::kArray)
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("not an array: {}", JsonTypeName(JsonTypeOf(json)));
  std::vector<std::string> elements;
  for (const JsonMember& member : JsonMembers(json)) elements.emplace_back(member.value);
  return elements;
}

Result<std::optional<std::string>> FlattenArrays(std::string_view json) {
  HELIOS_TRY(const auto arrays, ElementsOf(json));
  std::vector<std::string> all;
  for (const std::string& array : arrays) {
    if (array == "null") return std::optional<std::string>();
    HELIOS_TRY(auto elements, ElementsOf(array));
    std::ranges::move(elements, std::back_inserter(all));
  }
  return std::optional(JsonbFromElements(all));
}

// A place beyond either end leaves empty elements in between.
Result<std::string> InsertElement(FunctionCall& call, std::string_view json, int32_t position,
                                  std::string_view element) {
  HELIOS_TRY(auto elements, ElementsOf(json));
  const int64_t place = position < 0 ? std::ssize(elements) + position : position;
  HELIOS_TRY(call.context.CheckMemory(static_cast<size_t>(std::abs(place)) * sizeof(std::string)));
  if (place < 0) elements.insert(elements.begin(), static_cast<size_t>(-place), "null");
  if (place > std::ssize(elements)) elements.resize(static_cast<size_t>(place), "null");
  elements.emplace(elements.begin() + std::max<int64_t>(place, 0), element);
  return JsonbFromElements(elements);
}

Result<std::string> ObjectOfArrays(std::string_view key_array, std::string_view value_array) {
  HELIOS_TRY(const auto keys, ElementsOf(key_array));
  HELIOS_TRY(const auto values, ElementsOf(value_array));
  if (keys.size() != values.size())
    return Error(ErrorCode::kInvalidParameterValue).Message("an object needs a value for each key");
  Members members;
  for (size_t at = 0; at < keys.size(); ++at) {
    if (keys[at] == "null") continue;
    if (JsonTypeOf(keys[at]) != JsonType::kString)
      return Error(ErrorCode::kInvalidParameterValue).Message("keys must be strings");
    HELIOS_TRY(std::string key, JsonUnescape(keys[at]));
    members.emplace_back(std::move(key), values[at]);
  }
  return JsonbFromMembers(std::move(members));
}

Result<std::string> ZipArrays(std::string_view json) {
  HELIOS_TRY(const auto arrays, ElementsOf(json));
  std::vector<std::vector<std::string>> columns;
  size_t length = 1;
  for (const std::string& array : arrays) {
    HELIOS_TRY(columns.emplace_back(), ElementsOf(array));
    length = std::max(length, columns.back().size());
  }
  const bool are_empty = std::ranges::all_of(columns, &std::vector<std::string>::empty);
  std::vector<std::string> rows;
  while (rows.size() < length) {
    Members members;
    for (size_t at = 0; at < columns.size() && !are_empty; ++at) {
      members.emplace_back(fmt::format("${}", at + 1),
                           rows.size() < columns[at].size() ? columns[at][rows.size()] : "null");
    }
    rows.push_back(JsonbFromMembers(std::move(members)));
  }
  return JsonbFromElements(rows);
}

// Cuts off what follows the first separator.
std::optional<std::string_view> TakeBehind(std::string_view* text, char separator,
                                           size_t from = 0) {
  const size_t at = text->find(separator, from);
  if (at == std::string_view::npos) return std::nullopt;
  return std::exchange(*text, text->substr(0, at)).substr(at + 1);
}

std::string StringOrNull(std::optional<std::string_view> text) {
  return text.has_value() ? JsonString(*text) : "null";
}

Result<std::string> ParseUrl(std::string_view scheme, bool is_permissive) {
  std::optional<std::string_view> path = TakeBehind(&scheme, ':');
  if (!path.has_value() || scheme.empty() ||
      scheme.find_first_of("/?#") != std::string_view::npos) {
    if (is_permissive) return JsonbFromMembers({{"error", JsonString("scheme not specified")}});
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("Error parsing URL: scheme not specified");
  }
  const auto fragment = TakeBehind(&*path, '#');
  const auto query = TakeBehind(&*path, '?');
  std::optional<std::string_view> host, port;
  if (path->starts_with("//")) {
    host = path->substr(2);
    path = TakeBehind(&*host, '/');
    port = TakeBehind(&*host, ':', host->find_last_of("@]") + 1);
  }
  Members parameters;
  for (auto rest = query; rest.has_value();) {
    std::string_view name = *rest;
    rest = TakeBehind(&name, '&');
    const auto value = TakeBehind(&name, '=');
    if (!name.empty()) parameters.emplace_back(name, StringOrNull(value));
  }
  return JsonbFromMembers(
      {{"scheme", JsonString(scheme)},
       {"host", StringOrNull(host)},
       {"port", StringOrNull(port)},
       {"path", StringOrNull(path)},
       {"query", StringOrNull(query)},
       {"fragment", StringOrNull(fragment)},
       {"parameters", query.has_value() ? JsonbFromMembers(std::move(parameters)) : "null"}});
}

}  // namespace

std::span<const KernelEntry> SnowflakeVariantKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"snowflake_flatten", Map<FlattenArrays>}, {"snowflake_insert", Map<InsertElement>},
      {"snowflake_object", Map<ObjectOfArrays>}, {"snowflake_zip", Map<ZipArrays>},
      {"snowflake_url", Map<ParseUrl>},
  };
  return kKernels;
}

}  // namespace helios::expr
