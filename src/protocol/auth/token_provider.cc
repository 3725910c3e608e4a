#include "protocol/auth/token_provider.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/sys/address_range.h"
#include "common/sys/http_client.h"
#include "common/sys/log.h"
#include "common/types/json/json.h"
#include "common/types/json/members.h"

namespace helios::protocol {
namespace {

// Forged tokens must not make the server flood the provider.
constexpr int64_t kFetchPauseUs = 2 * sys::kMicrosPerSecond;
// While the provider is away, its keys hold so long past their time to be refreshed.
constexpr int64_t kOverdueUsMax = 3600 * sys::kMicrosPerSecond;
constexpr size_t kDocumentBytesMax = 1 << 20;

bool NamesAudience(std::string_view claim, const std::string& audience) {
  if (JsonTypeOf(claim) != JsonType::kArray) return ScalarOf(claim) == audience;
  return std::ranges::any_of(JsonMembers(claim), [&audience](const JsonMember& element) {
    return ScalarOf(element.value) == audience;
  });
}

}  // namespace

bool TokenProvider::IsSafeUrl(std::string_view url) {
  if (url.starts_with("https://")) return true;
  if (!url.starts_with("http://")) return false;
  std::string_view host = url.substr(std::string_view("http://").size());
  host = host.substr(0, host.find('/'));
  if (host.contains('@')) return false;
  host =
      host.starts_with('[') ? host.substr(1, host.find(']') - 1) : host.substr(0, host.find(':'));
  const std::optional<sys::AddressRange> address = sys::AddressRange::Parse(host);
  return host == "localhost" || (address.has_value() && address->IsLoopback());
}

Result<std::string> TokenProvider::CheckClaims(const Options& options, const WebToken& token,
                                               int64_t now_unix_us) {
  const std::string_view claims = token.claims;
  HELIOS_TRY(CheckValidity(token, now_unix_us));
  if (TextMemberOf(claims, "iss") != options.issuer) return BadToken("is of another issuer");
  if (!NamesAudience(MemberOf(claims, options.audience_claim), options.audience)) {
    return BadToken("is for another audience");
  }
  // With many providers, users can enter any address.
  const bool is_verified = MemberOf(claims, "email_verified") == "null"
                               ? options.trusts_email
                               : TextMemberOf(claims, "email_verified") == "true";
  if (options.role_claim == "email" && !is_verified) {
    return BadToken("has an email address that is not verified");
  }
  const std::string_view role = MemberOf(claims, options.role_claim);
  if (JsonTypeOf(role) != JsonType::kString || role == "\"\"") {
    return BadToken(fmt::format("has no text in the claim \"{}\"", options.role_claim));
  }
  const std::string name = TextMemberOf(claims, options.role_claim);
  return options.lowers_role ? AsciiLower(name) : name;
}

Result<std::string> TokenProvider::FindOwner(const WebToken& token) {
  HELIOS_TRY(std::string role, CheckClaims(options_, token, clock_.UnixMicros()));
  const auto is_signed_by = [&token](const Fetched& fetched) {
    return fetched.keys != nullptr && fetched.keys->HasSigned(token);
  };
  const Fetched known = Cached();
  if (is_signed_by(known)) {
    if (clock_.MonotonicMicros() - known.at_us < options_.refresh_us) return role;
    // One login waits for the provider, and the others go on with the keys that there are.
    if (!fetch_mutex_.try_lock()) return role;
  } else {
    fetch_mutex_.lock();
  }
  const Status refreshed = Refresh();
  fetch_mutex_.unlock();
  const Fetched newest = Cached();
  if (is_signed_by(newest)) return role;
  if (newest.keys == nullptr) HELIOS_TRY(refreshed);
  return BadToken("is signed by no key of the provider");
}

TokenProvider::Fetched TokenProvider::Cached() {
  const sys::MutexLock lock(mutex_);
  const int64_t age_us = clock_.MonotonicMicros() - fetched_.at_us;
  return age_us < options_.refresh_us + kOverdueUsMax ? fetched_ : Fetched();
}

Status TokenProvider::Refresh() {
  if (clock_.MonotonicMicros() < next_try_us_) return last_try_;
  Result<KeySet> keys = Fetch();
  next_try_us_ = clock_.MonotonicMicros() + kFetchPauseUs;
  if (!keys.ok()) {
    const std::string& reason = keys.status().info().message;
    sys::Log(sys::LogLevel::kWarning, "could not fetch the keys of the token provider",
             {{"issuer", options_.issuer}, {"reason", reason}});
    last_try_ = Error(ErrorCode::kConnectionFailure).Message("{}", reason);
    return last_try_;
  }
  last_try_ = Status::Ok();
  const sys::MutexLock lock(mutex_);
  fetched_ = {std::make_shared<const KeySet>(std::move(keys).value()), clock_.MonotonicMicros()};
  return last_try_;
}

Result<KeySet> TokenProvider::Fetch() const {
  sys::HttpClient client;
  const auto get = [&](const std::string& url) -> Result<std::string> {
    HELIOS_TRY(sys::HttpResponse response,
               client.Send({.url = url,
                            .timeout_us = options_.timeout_us,
                            .response_bytes_max = kDocumentBytesMax,
                            .authorities_file = options_.authorities_file,
                            .proxy = options_.proxy}));
    if (response.status == 200) return std::move(response.body);
    return Error(ErrorCode::kConnectionFailure)
        .Message("{} answers with the status {}", url, response.status);
  };
  const std::string& issuer = options_.issuer;
  HELIOS_TRY(const std::string discovery,
             get(issuer + (issuer.ends_with('/') ? "" : "/") + ".well-known/openid-configuration"));
  if (!CheckJsonObject(discovery).ok() || TextMemberOf(discovery, "issuer") != issuer) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("the discovery document is not that of this issuer");
  }
  const std::string keys_url = TextMemberOf(discovery, "jwks_uri");
  if (!IsSafeUrl(keys_url) || (issuer.starts_with("https:") && !keys_url.starts_with("https:"))) {
    return Error(ErrorCode::kConnectionFailure).Message("the keys are not offered by https");
  }
  HELIOS_TRY(const std::string keys, get(keys_url));
  return KeySet::Parse(keys);
}

}  // namespace helios::protocol
