#include "protocol/databricks/internal/parameters.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/json/json.h"
#include "dialect/databricks/databricks.h"
#include "protocol/databricks/internal/spark_type.h"

namespace helios::protocol::databricks {
namespace {

bool IsMap(const SparkParameter& parameter) { return parameter.type.starts_with("MAP"); }
bool IsArray(const SparkParameter& parameter) { return parameter.type.starts_with("ARRAY"); }
bool IsNull(const SparkParameter& parameter) {
  return parameter.type == "VOID" ||
         (!parameter.value.has_value() && !IsMap(parameter) && !IsArray(parameter));
}

void AppendAsJson(const SparkParameter& parameter, std::string* out) {
  if (IsNull(parameter)) {
    out->append("null");
  } else if (IsMap(parameter) || IsArray(parameter)) {
    const bool is_map = IsMap(parameter);
    out->push_back(is_map ? '{' : '[');
    for (size_t index = 0; index < parameter.parts.size(); ++index) {
      const bool is_key = is_map && index % 2 == 0;
      if (index > 0) out->push_back(is_map && !is_key ? ':' : ',');
      if (is_key) {
        JsonEscape(parameter.parts[index].value.value_or(""), out);
      } else {
        AppendAsJson(parameter.parts[index], out);
      }
    }
    out->push_back(is_map ? '}' : ']');
  } else {
    const std::string text = parameter.value.value_or("");
    const std::string bare = AsciiLower(text);
    const bool is_bare = ReadSparkType(parameter.type).scalar <= gateway::WireType::kDecimal &&
                         ValidateJson(bare).ok();
    is_bare ? void(out->append(bare)) : JsonEscape(text, out);
  }
}

// As a PostgreSQL array, whose elements are quoted as JSON's but for control characters.
gateway::Parameter ArrayOfScalars(const SparkParameter& parameter) {
  Oid element = kInvalidOid;
  std::string text = "{";
  for (const SparkParameter& part : parameter.parts) {
    if (text.size() > 1) text.push_back(',');
    if (IsNull(part)) {
      text.append("NULL");
      continue;
    }
    // Python gives each integer the smallest type that holds it.
    const Oid type = NamesOf(ReadSparkType(part.type)).oid;
    if (element == kInvalidOid || IsIntegerType(element)) {
      element = element == type_oid::kInt8 && IsIntegerType(type) ? element : type;
    }
    text.push_back('"');
    for (const char c : part.value.value_or("")) {
      if (c == '"' || c == '\\') text.push_back('\\');
      text.push_back(c);
    }
    text.push_back('"');
  }
  return {element == kInvalidOid ? kInvalidOid : FindType(element)->array, text + "}"};
}

gateway::Parameter ParameterOf(const SparkParameter& parameter) {
  if (parameter.type == "VOID") return {};
  if (IsArray(parameter) && std::ranges::none_of(parameter.parts, [](const SparkParameter& part) {
        return IsMap(part) || IsArray(part);
      })) {
    return ArrayOfScalars(parameter);
  }
  if (IsMap(parameter) || IsArray(parameter)) {
    std::string json;
    AppendAsJson(parameter, &json);
    return {type_oid::kJsonb, std::move(json)};
  }
  if (parameter.type.starts_with("INTERVAL")) return {type_oid::kInterval, parameter.value};
  return {NamesOf(ReadSparkType(parameter.type)).oid, parameter.value};
}

}  // namespace

Result<gateway::Parameters> BindParameters(std::string_view sql,
                                           std::span<const SparkParameter> given) {
  gateway::Parameters bound;
  if (given.empty() || given.front().name.empty()) {
    for (const SparkParameter& parameter : given) bound.push_back(ParameterOf(parameter));
    return bound;
  }
  for (const std::string& name : sql::dialect::databricks::ParameterNames(sql)) {
    const auto found = std::ranges::find(given, name, &SparkParameter::name);
    if (found == given.end()) {
      return Error(ErrorCode::kUndefinedParameter).Message("parameter :{} has no value", name);
    }
    bound.push_back(ParameterOf(*found));
  }
  return bound;
}

}  // namespace helios::protocol::databricks
