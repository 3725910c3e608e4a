#pragma once

#include <cstdint>

#include "common/base/status.h"
#include "common/s3/location.h"
#include "common/s3/signature.h"
#include "common/sys/http_client.h"

namespace helios::s3 {

// Temporary keys for the role in AWS_ROLE_ARN, which the token service gives for the token in
// AWS_WEB_IDENTITY_TOKEN_FILE (AssumeRoleWithWebIdentity).
//
// Thread safety: none.
class WebIdentity {
 public:
  // Whether the environment names a token, and the location has no other keys.
  static bool AppliesTo(const Location& location);
  // Asks the service when half of the keys' time is over. F0000: the environment lacks a variable.
  Result<Credentials> Get(const Location& location, sys::HttpClient& client);

 private:
  Credentials credentials_;
  int64_t renewal_us_ = 0;
};

}  // namespace helios::s3
