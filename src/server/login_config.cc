#include "server/login_config.h"

#include <algorithm>

#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/net.h"
#include "server/config.h"

namespace helios::server {
namespace {

using protocol::Directory;
using protocol::LoginMethod;
using protocol::LoginRule;

constexpr size_t kSearchPasswordBytesMax = 4096;
constexpr std::pair<std::string_view, LoginMethod> kMethodNames[] = {
    {"scram", LoginMethod::kStored}, {"cert", LoginMethod::kCertificate},
    {"ldap", LoginMethod::kLdap},    {"oidc", LoginMethod::kOidc},
    {"trust", LoginMethod::kTrust},  {"reject", LoginMethod::kReject}};

Error BadLogins() { return Error(ErrorCode::kConfigFileError); }

template <std::string LoginConfig::*kMember>
Status SetLoginFile(std::string_view text, ServerConfig* config) {
  config->logins.*kMember = text;
  return Status::Ok();
}

template <std::string Directory::Options::*kMember>
Status SetLdapText(std::string_view text, ServerConfig* config) {
  config->logins.options.ldap.*kMember = text;
  return Status::Ok();
}

template <std::string protocol::TokenProvider::Options::*kMember>
Status SetOidcText(std::string_view text, ServerConfig* config) {
  config->logins.options.oidc.*kMember = text;
  return Status::Ok();
}

Status SetPositiveTime(std::string_view text, int64_t* to_us) {
  HELIOS_TRY(*to_us, ParseDuration(text));
  return *to_us > 0 ? Status::Ok() : BadLogins().Message("the time must not be 0").ToStatus();
}

Status SetLdapUrls(std::string_view text, ServerConfig* config) {
  std::vector<sys::LdapUrl>& urls = config->logins.options.ldap.urls;
  urls.clear();
  for (const std::string& part : SplitList(text)) {
    HELIOS_TRY(sys::LdapUrl url, sys::ParseLdapUrl(part));
    urls.push_back(std::move(url));
  }
  return Status::Ok();
}

Status SetStartTls(std::string_view text, ServerConfig* config) {
  config->logins.options.ldap.starts_tls = text == "on";
  if (text == "on" || text == "off") return Status::Ok();
  return BadLogins().Message("\"{}\" is not one of: on, off", text);
}

template <bool protocol::TokenProvider::Options::*kField>
Status SetOidcSwitch(std::string_view text, ServerConfig* config) {
  config->logins.options.oidc.*kField = text == "on";
  if (text == "on" || text == "off") return Status::Ok();
  return BadLogins().Message("\"{}\" is not one of: on, off", text);
}

Status SetRuleAddresses(const std::vector<std::string>& texts, LoginRule* rule) {
  for (const std::string& text : texts) {
    if (text == "local") {
      rule->names_unix_sockets = true;
    } else if (const std::optional<sys::AddressRange> range = sys::AddressRange::Parse(text)) {
      rule->addresses.push_back(*range);
    } else {
      return BadLogins().Message("\"{}\" is not local, an IP address or a range as 10.0.0.0/8",
                                 text);
    }
  }
  return Status::Ok();
}

Status CheckRule(const LoginRule& rule, const LoginConfig& logins) {
  const bool is_local = (rule.names_unix_sockets || !rule.addresses.empty()) &&
                        std::ranges::all_of(rule.addresses, &sys::AddressRange::IsLoopback);
  if (rule.method == LoginMethod::kTrust && !is_local) {
    return BadLogins().Message("the method trust needs addresses that are local or loopback");
  }
  if (rule.method == LoginMethod::kCertificate && logins.client_authorities_file.empty()) {
    return BadLogins().Message("the method cert needs tls.client_ca_file");
  }
  if (rule.method == LoginMethod::kLdap && logins.options.ldap.urls.empty()) {
    return BadLogins().Message("the method ldap needs ldap.url");
  }
  if (rule.method == LoginMethod::kOidc && logins.options.oidc.issuer.empty()) {
    return BadLogins().Message("the method oidc needs oidc.issuer");
  }
  return Status::Ok();
}

Status FinishLdap(const ServerConfig& config, Directory::Options* ldap) {
  if (ldap->urls.empty()) return Status::Ok();
  for (const sys::LdapUrl& url : ldap->urls) {
    if (url.is_ldaps || ldap->starts_tls || sys::IsLoopbackHost(url.host)) continue;
    return BadLogins().Message("ldap.start_tls = off would send passwords to {} in clear",
                               url.host);
  }
  const std::string& password_file = config.logins.search_password_file;
  const bool searches = !ldap->search_base.empty() || !ldap->search_name.empty() ||
                        config.given.contains("ldap.search_filter");
  if (ldap->bind_name.empty() ? ldap->search_base.empty() : searches) {
    return BadLogins().Message(
        "ldap.url needs either ldap.bind_dn or a search in ldap.search_base");
  }
  if (!(searches ? ldap->search_filter : ldap->bind_name).contains(Directory::kUserMark)) {
    return BadLogins().Message("{} must have {} in it",
                               searches ? "ldap.search_filter" : "ldap.bind_dn",
                               Directory::kUserMark);
  }
  if (ldap->search_name.empty() != password_file.empty()) {
    return BadLogins().Message("ldap.search_dn and ldap.search_password_file belong together");
  }
  if (password_file.empty()) return Status::Ok();
  HELIOS_TRY(const std::string text, sys::ReadFile(password_file, kSearchPasswordBytesMax));
  HELIOS_TRY(sys::CheckFileIsPrivate(password_file));
  ldap->search_password = text.substr(0, text.find_first_of("\r\n"));
  if (!ldap->search_password.empty()) return Status::Ok();
  return BadLogins().Message("ldap.search_password_file: \"{}\" is empty", password_file);
}

Status CheckOidc(const protocol::TokenProvider::Options& oidc) {
  if (oidc.issuer.empty() != oidc.audience.empty()) {
    return BadLogins().Message("oidc.issuer and oidc.audience belong together");
  }
  if (oidc.issuer.empty() || protocol::TokenProvider::IsSafeUrl(oidc.issuer)) return Status::Ok();
  return BadLogins().Message("oidc.issuer: \"{}\" is not an https URL", oidc.issuer);
}

}  // namespace

std::vector<Setting> LoginSettings() {
  using Ldap = Directory::Options;
  using Oidc = protocol::TokenProvider::Options;
  using Text = std::string_view;
  std::vector<Setting> settings = {
      {"tls.client_ca_file", "--tls-client-ca-file", "FILE",
       "Authorities that sign the certificates of clients, PEM (default none)",
       SetLoginFile<&LoginConfig::client_authorities_file>},
      {"tls.client_crl_file", "--tls-client-crl-file", "FILE",
       "Their lists of revoked certificates, PEM (default none)",
       SetLoginFile<&LoginConfig::revocation_file>},
      {"ldap.url", "--ldap-url", "LIST", "Servers of the directory, as ldaps://host", SetLdapUrls},
      {"ldap.start_tls", "--ldap-start-tls", "on|off",
       "Whether ldap:// is encrypted; off only for loopback (default on)", SetStartTls},
      {"ldap.ca_file", "--ldap-ca-file", "FILE",
       "Authorities that sign the directory's certificate (default: the system's)",
       SetLdapText<&Ldap::authorities_file>},
      {"ldap.bind_dn", "--ldap-bind-dn", "DN", "The name of a user's entry, with {user} in it",
       SetLdapText<&Ldap::bind_name>},
      {"ldap.search_base", "--ldap-search-base", "DN", "Or: where a user's entry is searched for",
       SetLdapText<&Ldap::search_base>},
      {"ldap.search_filter", "--ldap-search-filter", "FILTER",
       "What finds the entry (default (uid={user}))", SetLdapText<&Ldap::search_filter>},
      {"ldap.search_dn", "--ldap-search-dn", "DN", "Who searches (default: anonymous)",
       SetLdapText<&Ldap::search_name>},
      {"ldap.search_password_file", "--ldap-search-password-file", "FILE",
       "Holds the password for searches", SetLoginFile<&LoginConfig::search_password_file>},
      {"ldap.timeout", "--ldap-timeout", "TIME", "Time that each server gets (default 5s)",
       [](Text text, ServerConfig* c) {
         return SetPositiveTime(text, &c->logins.options.ldap.timeout_us);
       }},
      {"oidc.issuer", "--oidc-issuer", "URL", "The OpenID Connect provider, as its tokens name it",
       SetOidcText<&Oidc::issuer>},
      {"oidc.audience", "--oidc-audience", "NAME", "Whom tokens must be meant for",
       SetOidcText<&Oidc::audience>},
      {"oidc.role_claim", "--oidc-role-claim", "NAME",
       "The claim that names the role (default sub)", SetOidcText<&Oidc::role_claim>},
      {"oidc.audience_claim", "--oidc-audience-claim", "NAME",
       "The claim that has the audience (default aud)", SetOidcText<&Oidc::audience_claim>},
      {"oidc.trust_email", "--oidc-trust-email", "on|off",
       "Whether an email counts without email_verified (default off)",
       SetOidcSwitch<&Oidc::trusts_email>},
      {"oidc.lower_case", "--oidc-lower-case", "on|off",
       "Whether the role is the claim in lower case (default off)",
       SetOidcSwitch<&Oidc::lowers_role>},
      {"oidc.proxy", "--oidc-proxy", "URL",
       "The proxy through which the provider is reached (default none)", SetOidcText<&Oidc::proxy>},
      {"oidc.ca_file", "--oidc-ca-file", "FILE",
       "Authorities that sign the provider's certificate (default: the system's)",
       SetOidcText<&Oidc::authorities_file>},
      {"oidc.timeout", "--oidc-timeout", "TIME", "Time for a request to the provider (default 5s)",
       [](Text text, ServerConfig* c) {
         return SetPositiveTime(text, &c->logins.options.oidc.timeout_us);
       }},
      {"oidc.key_refresh", "--oidc-key-refresh", "TIME",
       "Age at which the provider's keys are fetched again (default 10min)",
       [](Text text, ServerConfig* c) {
         return SetPositiveTime(text, &c->logins.options.oidc.refresh_us);
       }},
  };
  for (Setting& setting : settings) setting.reloads = true;
  return settings;
}

Status SetRulePart(std::string_view key, const std::vector<std::string>& texts, LoginRule* rule) {
  if (key == "method") {
    for (const auto& [name, method] : kMethodNames) {
      if (texts.size() != 1 || texts.front() != name) continue;
      rule->method = method;
      return Status::Ok();
    }
    return BadLogins().Message("expected one of: scram, cert, ldap, oidc, trust, reject");
  }
  if (key != "roles" && key != "databases" && key != "addresses") {
    return BadLogins().Message("a rule has roles, databases, addresses and method, nothing else");
  }
  // Taken as a name, pg_hba.conf's word would make a rule that holds for nobody.
  if (texts.empty() || std::ranges::count(texts, "all") + std::ranges::count(texts, "") > 0) {
    return BadLogins().Message("expected names; a rule without this key holds for all");
  }
  if (key == "addresses") return SetRuleAddresses(texts, rule);
  (key == "roles" ? rule->roles : rule->databases) = texts;
  return Status::Ok();
}

Status FinishLoginConfig(ServerConfig* config) {
  LoginConfig& logins = config->logins;
  if (!logins.client_authorities_file.empty() && config->tls == TlsSetting::kOff &&
      !config->only_stores) {
    return BadLogins().Message("tls.client_ca_file needs TLS, and tls.mode is off");
  }
  if (!logins.revocation_file.empty() && logins.client_authorities_file.empty()) {
    return BadLogins().Message("tls.client_crl_file needs tls.client_ca_file");
  }
  HELIOS_TRY(FinishLdap(*config, &logins.options.ldap));
  HELIOS_TRY(CheckOidc(logins.options.oidc));
  size_t number = 0;
  for (const LoginRule& rule : logins.options.rules) {
    ++number;
    const Status checked = CheckRule(rule, logins);
    if (!checked.ok()) return BadLogins().Message("rule {}: {}", number, checked.info().message);
  }
  return Status::Ok();
}

}  // namespace helios::server
