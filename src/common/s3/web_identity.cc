#include "common/s3/web_identity.h"

#include <string>
#include <vector>

#include "common/s3/xml.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"

namespace helios::s3 {
namespace {

constexpr int64_t kSessionSeconds = 3'600;
constexpr size_t kWebTokenBytesMax = 1 << 16;

}  // namespace

bool WebIdentity::AppliesTo(const Location& location) {
  return location.credentials_file.empty() &&
         !VariableText("AWS_WEB_IDENTITY_TOKEN_FILE").empty() && !ReadCredentials("").ok();
}

Result<Credentials> WebIdentity::Get(const Location& location, sys::HttpClient& client) {
  const int64_t now_us = sys::SystemClock().UnixMicros();
  if (now_us < renewal_us_) return credentials_;
  const std::string service = VariableText("AWS_ENDPOINT_URL_STS");
  const std::string role = VariableText("AWS_ROLE_ARN");
  if (service.empty() || role.empty()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("a web identity needs AWS_ROLE_ARN and AWS_ENDPOINT_URL_STS");
  }
  HELIOS_TRY(std::string token,
             sys::ReadFile(VariableText("AWS_WEB_IDENTITY_TOKEN_FILE"), kWebTokenBytesMax));
  token.erase(token.find_last_not_of(" \r\n") + 1);
  const std::string form = fmt::format(
      "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=heliosdb&"
      "DurationSeconds={}&RoleArn={}&WebIdentityToken={}",
      kSessionSeconds, EncodeUri(role, false), EncodeUri(token, false));
  HELIOS_TRY(const sys::HttpResponse response,
             client.Send({.method = "POST",
                          .url = service,
                          .headers = {{"Content-Type", "application/x-www-form-urlencoded"}},
                          .body = form,
                          .authorities_file = location.authorities_file,
                          .proxy = location.proxy}));
  const auto field = [&response](std::string_view element) {
    const std::vector<std::string> texts = XmlTexts(response.body, element);
    return texts.empty() ? std::string() : texts[0];
  };
  if (response.status != 200 || field("SecretAccessKey").empty()) {
    return Error(response.status >= 500 ? ErrorCode::kConnectionFailure : ErrorCode::kIoError)
        .Message("the token service answers {} {:.100}", response.status, field("Code"));
  }
  credentials_ = {field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken")};
  renewal_us_ = now_us + kSessionSeconds / 2 * sys::kMicrosPerSecond;
  return credentials_;
}

}  // namespace helios::s3
