// The envelope of every answer. Its HTTP status is 200 also for errors: drivers repeat a request
// that gets most others, until their time is up.
#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "dialect/snowflake/errors/errors.h"
#include "protocol/http/router.h"

namespace helios::protocol::snowflake {

// Codes that drivers act on.
inline constexpr std::string_view kQueryRuns = "333333";
inline constexpr std::string_view kQueryIsDetached = "333334";
inline constexpr std::string_view kBadLogin = "390100";
inline constexpr std::string_view kSessionIsGone = "390111";
inline constexpr std::string_view kTokenHasExpired = "390112";
inline constexpr std::string_view kMasterTokenHasExpired = "390114";
inline constexpr std::string_view kBadJwt = "390144";
inline constexpr std::string_view kBadRole = "390189";
inline constexpr std::string_view kBadRequest = "390400";

// `data`: a JSON value.
http::Response Success(std::string_view data = "null", std::string_view code = "");
http::Response Failure(const ShownError& error, std::string_view query_id = "");

}  // namespace helios::protocol::snowflake
