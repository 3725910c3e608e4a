#include "common/s3/signature.h"

#include <fmt/chrono.h>

#include <algorithm>
#include <cstdlib>

#include "common/sys/crypto.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"

namespace helios::s3 {
namespace {

constexpr size_t kCredentialsBytesMax = 1 << 20;

std::string_view WithoutBlanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

Result<Credentials> ReadCredentialsFile(const std::string& file) {
  HELIOS_TRY(const std::string text, sys::ReadFile(file, kCredentialsBytesMax));
  HELIOS_TRY(sys::CheckFileIsPrivate(file));
  std::string profile = VariableText("AWS_PROFILE");
  if (profile.empty()) profile = "default";
  Credentials credentials = ParseCredentials(text, profile);
  if (!credentials.key_id.empty() && !credentials.secret.empty()) return credentials;
  return Error(ErrorCode::kConfigFileError)
      .Message("file \"{}\" has no credentials for profile \"{}\"", file, profile)
      .Hint("It needs the lines aws_access_key_id = ... and aws_secret_access_key = ...");
}

}  // namespace

std::string VariableText(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

Credentials ParseCredentials(std::string_view text, std::string_view profile) {
  Credentials credentials;
  std::string_view section = "default";
  while (!text.empty()) {
    const std::string_view whole = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(whole.size() + 1, text.size()));
    const std::string_view line = WithoutBlanks(whole);
    if (line.starts_with('[') && line.ends_with(']')) section = line.substr(1, line.size() - 2);
    const size_t equals = line.find('=');
    if (section != profile || equals == line.npos) continue;
    const std::string_view name = WithoutBlanks(line.substr(0, equals));
    const std::string_view value = WithoutBlanks(line.substr(equals + 1));
    if (name == "aws_access_key_id") credentials.key_id = value;
    if (name == "aws_secret_access_key") credentials.secret = value;
    if (name == "aws_session_token") credentials.session_token = value;
  }
  return credentials;
}

Result<Credentials> ReadCredentials(const std::string& file) {
  if (!file.empty()) return ReadCredentialsFile(file);
  Credentials credentials{VariableText("AWS_ACCESS_KEY_ID"), VariableText("AWS_SECRET_ACCESS_KEY"),
                          VariableText("AWS_SESSION_TOKEN")};
  if (!credentials.key_id.empty() && !credentials.secret.empty()) return credentials;
  const std::string shared = VariableText("AWS_SHARED_CREDENTIALS_FILE");
  if (!shared.empty()) return ReadCredentialsFile(shared);
  return Error(ErrorCode::kConfigFileError)
      .Message("there are no credentials for the archive's store")
      .Hint(
          "Name a file with --archive-credentials-file, or set AWS_ACCESS_KEY_ID and "
          "AWS_SECRET_ACCESS_KEY.");
}

std::string EncodeUri(std::string_view text, bool keeps_slashes) {
  std::string encoded;
  for (const char c : text) {
    const bool is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                          (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_' || c == '~';
    if (is_plain || (keeps_slashes && c == '/')) {
      encoded.push_back(c);
    } else {
      encoded += fmt::format("%{:02X}", static_cast<uint8_t>(c));
    }
  }
  return encoded;
}

void Sign(const Credentials& credentials, std::string_view region, int64_t unix_s,
          std::string_view body, SignedRequest* request) {
  const std::string time = fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(unix_s));
  const std::string day = time.substr(0, time.find('T'));
  const std::string body_hash = sys::HexEncode(sys::Sha256(body));
  request->headers["x-amz-date"] = time;
  request->headers["x-amz-content-sha256"] = body_hash;
  if (!credentials.session_token.empty()) {
    request->headers["x-amz-security-token"] = credentials.session_token;
  }
  std::string lines;
  std::string names;
  for (const auto& [name, value] : request->headers) {
    lines += fmt::format("{}:{}\n", name, value);
    names += names.empty() ? name : ";" + name;
  }
  const std::string canonical = fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request->method,
                                            request->path, request->query, lines, names, body_hash);
  const std::string scope = fmt::format("{}/{}/s3/aws4_request", day, region);
  std::string key = sys::HmacSha256("AWS4" + credentials.secret, day);
  key = sys::HmacSha256(key, region);
  key = sys::HmacSha256(key, "s3");
  key = sys::HmacSha256(key, "aws4_request");
  const std::string signature =
      sys::HmacSha256(key, fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope,
                                       sys::HexEncode(sys::Sha256(canonical))));
  request->headers["authorization"] =
      fmt::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                  credentials.key_id, scope, names, sys::HexEncode(signature));
}

}  // namespace helios::s3
