#pragma once

#include <string>

#include "common/base/status.h"

namespace helios::archive {

// Where an archive lies. Empty fields of a store like S3 are taken from the AWS_* variables.
struct Location {
  std::string url;               // A directory, or s3://BUCKET/PREFIX.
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

// Fills in what the environment says, and checks the result without asking the store. F0000: it is
// incomplete or wrong, or there are no credentials.
Result<Location> CompleteLocation(Location location);
// Whether it is no directory, or one with an archive.
bool MayBeArchive(const Location& location);

}  // namespace helios::archive
