// Reads the members of JSON objects that come from outside.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios {

// 22P02 or 22021 unless the body is one object. The calls below require such checked text.
Status CheckJsonObject(std::string_view body);
// "null" when there is no such member, or `json` is no object.
std::string_view MemberOf(std::string_view json, std::string_view key);
// A string without its quotes, any other value as it is written. None: null.
std::optional<std::string> ScalarOf(std::string_view json);
// Empty when it is absent.
std::string TextMemberOf(std::string_view json, std::string_view key);

}  // namespace helios
