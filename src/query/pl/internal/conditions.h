// The names that EXCEPTION and RAISE give to SQLSTATEs.
#pragma once

#include <string_view>
#include <vector>

namespace helios::pl {

// What the language itself raises, beside the codes of common/base/error_codes.def.
inline constexpr std::string_view kRaiseException = "P0001";
inline constexpr std::string_view kNoDataFound = "P0002";
inline constexpr std::string_view kTooManyRows = "P0003";
inline constexpr std::string_view kAssertFailure = "P0004";
inline constexpr std::string_view kCaseNotFound = "20000";
inline constexpr std::string_view kNoReturnStatement = "2F005";
inline constexpr std::string_view kNoActiveHandler = "0Z002";

// The SQLSTATEs of a condition, in lower case; empty if there is no such condition.
std::vector<std::string_view> FindCondition(std::string_view name);

}  // namespace helios::pl
