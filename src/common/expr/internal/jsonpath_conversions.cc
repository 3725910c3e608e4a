// The methods of a path that convert a scalar to another kind.
#include <fmt/format.h>

#include "common/expr/internal/jsonpath.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/numeric/numeric.h"

namespace helios::expr {

namespace {

Result<std::string> ConvertScalar(const PathNode& method, JsonType type, const std::string& text) {
  if (method.text == "string") return JsonString(text);
  if (method.text == "boolean") {
    if (type != JsonType::kNumber) {
      HELIOS_TRY(const bool truth, ParseBool(text));
      return fmt::to_string(truth);
    }
    HELIOS_TRY(const int32_t number, ParseInt32(text));
    return fmt::to_string(number != 0);
  }
  HELIOS_TRY(Numeric number, Numeric::Parse(text));
  if (!number.is_finite()) return OutOfRange("numeric");
  if (method.text == "integer" || method.text == "bigint") {
    HELIOS_TRY(const int64_t whole,
               type == JsonType::kString ? ParseInt64(text) : number.ToInt64());
    if (method.text == "integer" && whole != static_cast<int32_t>(whole))
      return OutOfRange("integer");
    return fmt::to_string(whole);
  }
  if (method.children.size() > 1) {
    HELIOS_TRY(const int32_t precision, ParseInt32(method.children[1]->text));
    HELIOS_TRY(const int32_t scale,
               ParseInt32(method.children.size() > 2 ? method.children[2]->text : "0"));
    HELIOS_TRY(const int32_t typmod, NumericTypmod(precision, scale));
    HELIOS_TRY(number, number.ApplyTypmod(typmod));
  }
  return number.ToString();
}

Result<std::string> ConvertItem(const PathNode& method, std::string_view item) {
  if (IsPathDateTime(item) && method.text == "string") return JsonOfPathDateTime(item);
  const JsonType type = IsPathDateTime(item) ? JsonType::kNull : JsonTypeOf(item);
  if (type == JsonType::kNull || type == JsonType::kArray || type == JsonType::kObject) {
    return Error(ErrorCode::kNonNumericJsonItem)
        .Message("jsonpath item method .{}() cannot be applied to this value", method.text);
  }
  HELIOS_TRY(const std::optional<std::string> text, JsonToText(item));
  Result<std::string> converted = ConvertScalar(method, type, text.value_or(""));
  if (converted.ok() || converted.status().Is(ErrorCode::kInvalidParameterValue)) return converted;
  return Error(ErrorCode::kNonNumericJsonItem)
      .Message("argument \"{}\" of jsonpath item method .{}() is invalid", text.value_or(""),
               method.text);
}

}  // namespace

std::optional<Result<std::string>> ConvertPathItem(const PathNode& method, std::string_view item) {
  for (const std::string_view name :
       {"bigint", "boolean", "decimal", "integer", "number", "string"}) {
    if (method.text == name) return ConvertItem(method, item);
  }
  return std::nullopt;
}

}  // namespace helios::expr
