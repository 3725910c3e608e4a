// Requests to a store like S3, signed by AWS Signature Version 4.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::s3 {

struct Credentials {
  std::string key_id;
  std::string secret;
  std::string session_token;  // Empty: none.
};

// From the file or, without one, from AWS_ACCESS_KEY_ID and its like, or else from the file in
// AWS_SHARED_CREDENTIALS_FILE. Nobody else is asked. F0000: there are none.
Result<Credentials> ReadCredentials(const std::string& file);
// The section `profile` of such a file. What it lacks stays empty.
Credentials ParseCredentials(std::string_view text, std::string_view profile);

// Of the environment. Empty: it is not set.
std::string VariableText(const char* name);

// With %XX for all but letters, digits and -._~, and slashes if they are kept.
std::string EncodeUri(std::string_view text, bool keeps_slashes);

struct SignedRequest {
  std::string method;
  std::string path;                            // Encoded.
  std::string query;                           // Encoded, its parameters sorted by name.
  std::map<std::string, std::string> headers;  // Names in lower case; "host" is among them.
};
// Adds the headers that prove who asks. They cover all other headers, and the body.
void Sign(const Credentials& credentials, std::string_view region, int64_t unix_s,
          std::string_view body, SignedRequest* request);

}  // namespace helios::s3
