#pragma once

#include <string>

#include "common/sys/http_client.h"

namespace helios::s3 {

// A prefix in a bucket, and the way to its store.
struct Location {
  std::string url;               // s3://BUCKET/PREFIX.
  std::string endpoint;          // As https://host:port.
  std::string region;            // Without any: us-east-1.
  std::string credentials_file;  // In the format of ~/.aws/credentials; read for each request.
  std::string authorities_file;  // Who may sign the store's certificate. Empty: the system's.
  std::string proxy;             // Its URL. Empty: none.
  std::string addressing;  // "virtual": the bucket is part of the host's name. Else of the path.
  std::string store_encryption;  // The value of x-amz-server-side-encryption. Empty: none.
  // For a request that a busy store refuses. The pauses between them double from 20 ms on.
  int attempts_max = 3;

  bool has_s3_options() const {
    return !(endpoint + region + credentials_file + authorities_file + proxy + addressing +
             store_encryption)
                .empty();
  }
  bool is_s3() const { return url.starts_with("s3://"); }
};

// Whether the text is https://HOST or https://HOST:PORT, or the same with http.
inline bool IsEndpoint(const std::string& text) {
  return sys::IsHttpUrl(text) &&
         text.find_first_of("/@?# ", text.find("//") + 2) == std::string::npos;
}

}  // namespace helios::s3
