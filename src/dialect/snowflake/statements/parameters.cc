#include "dialect/snowflake/statements/parameters.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/datetime/zone.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "dialect/snowflake/statements/json.h"

namespace helios::protocol::snowflake {
namespace {

enum class ParameterType : uint8_t { kBoolean, kNumber, kString, kFormat };
enum class Effect : uint8_t { kActs, kSticks, kClient, kFixed, kForced };

struct ParameterLine {
  std::string_view name;
  ParameterType type;
  Effect effect;
  std::string_view default_value;
  std::string_view description;
};
constexpr ParameterLine kParameters[] = {
#define HELIOS_PARAMETER(name, type, effect, default_value, description) \
  {#name, ParameterType::type, Effect::effect, default_value, description},
#include "dialect/snowflake/statements/parameters.def"
#undef HELIOS_PARAMETER
};
static_assert(std::ranges::is_sorted(kParameters, {}, &ParameterLine::name));

// Beside those in the table, drivers have many parameters of their own.
constexpr ParameterLine kOfDriver = {.type = ParameterType::kString, .effect = Effect::kClient};
constexpr std::string_view kDriverPrefixes[] = {"CLIENT_", "JDBC_", "JS_", "ODBC_", "PYTHON_"};
constexpr size_t kValueCountMax = 256;
constexpr size_t kValueBytesMax = 2000;

// Null: it is unknown.
const ParameterLine* FindParameter(std::string_view name) {
  const auto* line = std::ranges::lower_bound(kParameters, name, {}, &ParameterLine::name);
  if (line != std::ranges::end(kParameters) && line->name == name) return line;
  const bool is_of_driver = std::ranges::any_of(
      kDriverPrefixes, [&](std::string_view prefix) { return name.starts_with(prefix); });
  return is_of_driver && name.size() <= kValueBytesMax ? &kOfDriver : nullptr;
}

bool IsInRange(std::string_view name, int32_t number) {
  constexpr int32_t kWeekSeconds = 604'800;
  if (name.starts_with("WEEK_")) return number >= 0 && number <= (name == "WEEK_START" ? 7 : 1);
  if (name == "JSON_INDENT") return number >= 0 && number <= 16;
  if (name == "SESSION_TOKEN_VALIDITY") return number >= 1 && number <= 3600;
  return number >= 0 && (!name.contains("TIMEOUT") || number <= kWeekSeconds);
}

// None: the parameter cannot have this value.
std::optional<std::string> CanonicalValue(const ParameterLine& line, const std::string& value) {
  switch (line.type) {
    case ParameterType::kBoolean: {
      const Result<bool> is_true = ParseBool(value);
      if (!is_true.ok()) return std::nullopt;
      return *is_true ? "true" : "false";
    }
    case ParameterType::kNumber: {
      const Result<int32_t> number = ParseInt32(value);
      if (!number.ok() || !IsInRange(line.name, *number)) return std::nullopt;
      return std::to_string(*number);
    }
    case ParameterType::kFormat:
      if (EqualsIgnoringCase(value, "json")) return "JSON";
      if (AsciiUpper(value).starts_with("ARROW")) return "ARROW";
      return std::nullopt;
    case ParameterType::kString:
      break;
  }
  if (value.size() > kValueBytesMax) return std::nullopt;
  if (line.name != "TIMEZONE") return value;
  const TimeZone* zone = TimeZone::Find(value);
  if (zone == nullptr) return std::nullopt;
  return zone->name();
}

std::string_view TypeNameOf(ParameterType type) {
  return type == ParameterType::kBoolean  ? "BOOLEAN"
         : type == ParameterType::kNumber ? "NUMBER"
                                          : "STRING";
}

}  // namespace

Status SessionParameters::Set(std::string_view given_name, std::optional<std::string> value) {
  const std::string name = AsciiUpper(given_name);
  const ParameterLine* line = FindParameter(name);
  if (line == nullptr) {
    return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kUnknownSessionParameter)
        .Message("invalid parameter '{}'", name)
        .Hint("SHOW PARAMETERS lists those that HeliosDB has.");
  }
  if (!value.has_value()) {
    values_.erase(name);
    return Status::Ok();
  }
  std::optional<std::string> canonical = CanonicalValue(*line, *value);
  if (!canonical.has_value()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value [{}] for parameter '{}'", *value, name);
  }
  if (line->effect == Effect::kFixed && !EqualsIgnoringCase(*canonical, line->default_value)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} = {} is not supported", name, *value)
        .Detail("It is always {}.", line->default_value);
  }
  if (line->effect == Effect::kFixed || line->effect == Effect::kForced) return Status::Ok();
  if (values_.size() >= kValueCountMax && !IsSet(name)) {
    return Error(ErrorCode::kProgramLimitExceeded).Message("too many session parameters");
  }
  values_[name] = std::move(*canonical);
  return Status::Ok();
}

Status SessionParameters::SetAll(std::string_view json, Origin origin) {
  if (JsonTypeOf(json) != JsonType::kObject) return Status::Ok();
  for (const JsonMember& member : JsonMembers(json)) {
    const std::string name = AsciiUpper(ScalarOf(member.key).value_or(""));
    const ParameterLine* line = FindParameter(name);
    if (line == nullptr) continue;
    const std::string before(Text(name));
    HELIOS_TRY(Set(name, ScalarOf(member.value)));
    if (origin == Origin::kQuery && line->effect == Effect::kSticks && Text(name) != before) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("{} for one statement is not supported", name)
          .Hint("Use ALTER SESSION.");
    }
  }
  return Status::Ok();
}

std::string_view SessionParameters::Text(std::string_view name) const {
  const auto found = values_.find(name);
  return found != values_.end() ? found->second : FindParameter(name)->default_value;
}

int64_t SessionParameters::Number(std::string_view name) const {
  return ParseInt64(Text(name)).value();
}

std::optional<bool> SessionParameters::WantsArrow() const {
  for (const auto& [name, value] : values_) {
    if (name.ends_with("QUERY_RESULT_FORMAT")) return value == "ARROW";
  }
  return std::nullopt;
}

std::string SessionParameters::ToJson() const {
  std::vector<std::string> items;
  const auto add = [&](std::string_view name, std::string_view json) {
    items.push_back(JsonBuilder().Text("name", name).Raw("value", json).Finish());
  };
  for (const ParameterLine& line : kParameters) {
    const bool is_told = IsSet(line.name) || line.effect == Effect::kClient ||
                         line.effect == Effect::kForced || line.name == "AUTOCOMMIT" ||
                         line.name == "TIMEZONE" || line.name == "BINARY_OUTPUT_FORMAT";
    if (!is_told) continue;
    const std::string_view value = Text(line.name);
    add(line.name, TypeNameOf(line.type) == "STRING" ? JsonString(value) : std::string(value));
  }
  for (const auto& [name, value] : values_) {
    if (FindParameter(name) != &kOfDriver) continue;
    const std::string lower = AsciiLower(value);
    const Result<int32_t> number = ParseInt32(value);
    add(name, lower == "true" || lower == "false" ? lower
              : number.ok()                       ? std::to_string(*number)
                                                  : JsonString(value));
  }
  return JsonArray(items);
}

std::vector<gateway::QueryRun::TextRow> SessionParameters::Show() const {
  std::vector<gateway::QueryRun::TextRow> rows;
  const auto add = [&](std::string_view name, const ParameterLine& line) {
    rows.push_back({std::string(name), std::string(Text(name)), std::string(line.default_value),
                    IsSet(name) ? "SESSION" : "", std::string(line.description),
                    std::string(TypeNameOf(line.type))});
  };
  for (const ParameterLine& line : kParameters) add(line.name, line);
  for (const auto& [name, value] : values_) {
    if (FindParameter(name) == &kOfDriver) add(name, kOfDriver);
  }
  std::ranges::sort(rows);
  return rows;
}

}  // namespace helios::protocol::snowflake
