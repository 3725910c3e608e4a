#include "common/types/json/members.h"

#include "common/types/json/json.h"
#include "common/types/text.h"

namespace helios {

Status CheckJsonObject(std::string_view body) {
  HELIOS_TRY(ValidateUtf8(body));
  HELIOS_TRY(ValidateJson(body));
  HELIOS_TRY(CheckJsonStrings(body));
  if (JsonTypeOf(body) == JsonType::kObject) return Status::Ok();
  return Error(ErrorCode::kInvalidTextRepresentation).Message("the request is no JSON object");
}

std::string_view MemberOf(std::string_view json, std::string_view key) {
  if (JsonTypeOf(json) != JsonType::kObject) return "null";
  return JsonField(json, key).value_or("null");
}

std::optional<std::string> ScalarOf(std::string_view json) { return JsonToText(json).value(); }

std::string TextMemberOf(std::string_view json, std::string_view key) {
  return ScalarOf(MemberOf(json, key)).value_or("");
}

}  // namespace helios
