#include "protocol/pinecone/json.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone {
namespace {

bool IsSnakeCaseOf(std::string_view given, std::string_view camel_case) {
  size_t at = 0;
  for (const char c : camel_case) {
    if (c != AsciiLower(c) && (at == given.size() || given[at++] != '_')) return false;
    if (at == given.size() || given[at++] != AsciiLower(c)) return false;
  }
  return at == given.size();
}

template <typename T>
Result<std::vector<T>> ReadNumbers(std::string_view value, std::string_view what,
                                   std::string_view kind) {
  std::vector<T> numbers;
  if (value.empty()) return numbers;
  const auto wrong = [&] { return Invalid("\"{}\" must be a list of {}", what, kind); };
  if (value.front() != '[') return wrong();
  numbers.reserve(std::ranges::count(value, ',') + 1);
  // The text is valid JSON, so a bracket ends it.
  const char* const end = value.data() + value.size();
  for (const char* at = value.data() + 1;;) {
    while (*at == ',' || IsSpace(*at)) ++at;
    if (*at == ']') return numbers;
    // By way of a double: a float that is too small to hold is 0, not an error.
    std::conditional_t<std::is_same_v<T, float>, double, T> number{};
    const std::from_chars_result read = std::from_chars(at, end, number);
    if (read.ec != std::errc()) return wrong();
    if constexpr (std::is_same_v<T, float>) {
      if (std::abs(number) >= 0x1.ffffffp127) return wrong();  // It would round to infinity.
    }
    numbers.push_back(static_cast<T>(number));
    at = read.ptr;
  }
}

}  // namespace

Result<JsonObject> JsonObject::Parse(std::string_view text) {
  text = TrimSpaces(text);
  if (text.empty()) return JsonObject();
  HELIOS_TRY(ValidateUtf8(text));
  if (Status status = ValidateJson(text); !status.ok()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("the request is not valid JSON")
        .Detail("{}", status.info().detail);
  }
  HELIOS_TRY(CheckJsonStrings(text));
  return Of(text, "the request");
}

Result<JsonObject> JsonObject::Of(std::string_view value, std::string_view what) {
  JsonObject object;
  if (value.empty()) return object;
  if (JsonTypeOf(value) != JsonType::kObject) return Invalid("{} must be an object", what);
  for (const JsonMember& member : JsonMembers(value)) {
    HELIOS_TRY(std::string name, JsonUnescape(member.key));
    object.members_.push_back({std::move(name), member.value});
  }
  return object;
}

std::string_view JsonObject::Find(std::string_view name) const {
  std::string_view found;
  for (const Member& member : members_) {
    if (member.name == name || IsSnakeCaseOf(member.name, name)) found = member.value;
  }
  return found == "null" ? std::string_view() : found;
}

Result<JsonObject> JsonObject::Object(std::string_view name) const { return Of(Find(name), name); }

Result<std::string> JsonObject::Text(std::string_view name) const {
  const std::string_view value = Find(name);
  return value.empty() ? std::string() : ReadText(value, name);
}

Result<bool> JsonObject::Flag(std::string_view name) const {
  const std::string_view value = Find(name);
  if (value.empty() || JsonTypeOf(value) == JsonType::kBool) return value == "true";
  return Invalid("\"{}\" must be true or false", name);
}

Result<std::optional<double>> JsonObject::Number(std::string_view name) const {
  const std::string_view value = Find(name);
  if (value.empty()) return std::optional<double>();
  HELIOS_TRY(const double number, ReadNumber(value, name));
  return std::optional(number);
}

Result<std::optional<uint32_t>> JsonObject::Count(std::string_view name) const {
  HELIOS_TRY(const std::optional<double> number, Number(name));
  if (!number.has_value()) return std::optional<uint32_t>();
  if (*number < 0 || *number > UINT32_MAX || *number != std::floor(*number)) {
    return Invalid("\"{}\" must be a whole number from 0 to {}", name, UINT32_MAX);
  }
  return std::optional(static_cast<uint32_t>(*number));
}

Result<std::vector<JsonMember>> JsonObject::List(std::string_view name) const {
  const std::string_view value = Find(name);
  if (value.empty()) return std::vector<JsonMember>();
  if (JsonTypeOf(value) != JsonType::kArray) return Invalid("\"{}\" must be a list", name);
  return JsonMembers(value);
}

Result<std::vector<std::string>> JsonObject::Texts(std::string_view name) const {
  HELIOS_TRY(const std::vector<JsonMember> elements, List(name));
  std::vector<std::string> texts;
  for (const JsonMember& element : elements) {
    HELIOS_TRY(texts.emplace_back(), ReadText(element.value, name));
  }
  return texts;
}

Result<std::string> ReadText(std::string_view value, std::string_view what) {
  if (JsonTypeOf(value) != JsonType::kString) return Invalid("\"{}\" takes only strings", what);
  return JsonUnescape(value);
}

Result<double> ReadNumber(std::string_view value, std::string_view what) {
  double number = 0;
  if (std::from_chars(value.data(), value.data() + value.size(), number).ec != std::errc()) {
    return Invalid("\"{}\" must be a number that fits a 64-bit float", what);
  }
  return number;
}

Result<std::vector<float>> ReadFloats(std::string_view value, std::string_view what) {
  return ReadNumbers<float>(value, what, "numbers that fit a 32-bit float");
}

Result<std::vector<uint32_t>> ReadCounts(std::string_view value, std::string_view what) {
  return ReadNumbers<uint32_t>(value, what, "integers from 0 to 4294967295");
}

void AppendFloat(float value, std::string* out) {
  constexpr float kMax = std::numeric_limits<float>::max();
  value = std::isnan(value) ? 0 : std::clamp(value, -kMax, kMax);
  char digits[32];
  const std::string_view text(digits, std::to_chars(digits, digits + sizeof(digits), value).ptr);
  *out += text;
  if (text.find_first_of(".e") == std::string_view::npos) *out += ".0";
}

void AppendFloats(std::span<const float> values, std::string* out) {
  *out += '[';
  for (size_t at = 0; at < values.size(); ++at) {
    if (at > 0) *out += ',';
    AppendFloat(values[at], out);
  }
  *out += ']';
}

JsonMap ToMap(const JsonObject& object) {
  JsonMap members;
  for (const JsonObject::Member& member : object.members()) {
    if (member.value != "null") members[member.name] = member.value;
  }
  return members;
}

std::string ToJson(const JsonMap& members) {
  std::string json = "{";
  for (const auto& [name, value] : members) {
    if (json.size() > 1) json += ',';
    JsonEscape(name, &json);
    json += ':';
    json += value;
  }
  return json + '}';
}

}  // namespace helios::protocol::pinecone
