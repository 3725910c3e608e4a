#include "backup/archive/location.h"

#include <cstdlib>
#include <initializer_list>

#include "backup/archive/internal/objects.h"
#include "common/s3/signature.h"
#include "common/s3/web_identity.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"

namespace helios::archive {
namespace {

void TakeVariable(std::initializer_list<const char*> names, std::string* field) {
  for (const char* name : names) {
    const char* const value = std::getenv(name);
    if (field->empty() && value != nullptr) *field = value;
  }
}

void TrimSlashes(std::string* text) {
  while (text->size() > 1 && text->ends_with('/')) text->pop_back();
}

Status CheckEndpoint(const std::string& endpoint) {
  if (endpoint.empty()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("the archive's store has no endpoint")
        .Hint("Name it with --archive-endpoint https://HOST, or in AWS_ENDPOINT_URL.");
  }
  // The text is not shown: it may hold a password.
  if (!s3::IsEndpoint(endpoint)) {
    return Error(ErrorCode::kConfigFileError)
        .Message("the archive's endpoint is not of the form https://HOST or https://HOST:PORT");
  }
  return Status::Ok();
}

}  // namespace

Result<Location> CompleteLocation(Location location) {
  if (!location.is_s3()) {
    if (location.url.empty() || location.url.find("://") != std::string::npos) {
      return Error(ErrorCode::kConfigFileError)
          .Message("archive \"{}\" is neither a directory nor s3://BUCKET/PREFIX", location.url);
    }
    if (location.has_s3_options()) {
      return Error(ErrorCode::kConfigFileError)
          .Message(
              "an archive in a directory has no endpoint, region, credentials or other options of "
              "S3");
    }
    location.url = sys::AbsolutePath(location.url);
    TrimSlashes(&location.url);
    return location;
  }
  TrimSlashes(&location.url);
  if (!location.is_s3() || location.url.starts_with("s3:///")) {
    return Error(ErrorCode::kConfigFileError).Message("the archive's address names no bucket");
  }
  TakeVariable({"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}, &location.endpoint);
  TakeVariable({"AWS_REGION", "AWS_DEFAULT_REGION"}, &location.region);
  TakeVariable({"AWS_CA_BUNDLE"}, &location.authorities_file);
  if (location.region.empty()) location.region = "us-east-1";
  TrimSlashes(&location.endpoint);
  HELIOS_TRY(CheckEndpoint(location.endpoint));
  if (!location.addressing.empty() && location.addressing != "path" &&
      location.addressing != "virtual") {
    return Error(ErrorCode::kConfigFileError)
        .Message("the archive's addressing is neither path nor virtual");
  }
  if (!s3::WebIdentity::AppliesTo(location))
    HELIOS_TRY(s3::ReadCredentials(location.credentials_file));
  return location;
}

bool MayBeArchive(const Location& location) {
  const auto has = [&location](std::string_view name) {
    return sys::PathExists(fmt::format("{}/{}", location.url, name));
  };
  return location.url.find("://") != std::string::npos || has(kIdentityName) || has(kPartFolder);
}

}  // namespace helios::archive
