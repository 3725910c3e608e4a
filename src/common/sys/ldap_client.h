#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::sys {

struct LdapUrl {
  std::string host;
  uint16_t port = 0;
  bool is_ldaps = false;
  bool operator==(const LdapUrl&) const = default;
};
// "ldap://host", "ldaps://host:636". F0000 for anything else.
Result<LdapUrl> ParseLdapUrl(const std::string& text);

// A text as a value in a distinguished name (RFC 4514) or in a filter (RFC 4515).
std::string EscapeForLdap(std::string_view text);

// One conversation with a directory, through OpenLDAP's library. It follows no referral. All calls
// give 08006 when the directory fails, or does not answer before the deadline.
//
// Thread safety: none.
class LdapClient {
 public:
  struct Options {
    LdapUrl url;
    bool starts_tls = true;        // For ldap://. With TLS, the certificate must name the host.
    std::string authorities_file;  // PEM. Empty: the system's.
    int64_t deadline_us = 0;       // For the whole conversation.
  };
  static Result<std::unique_ptr<LdapClient>> Connect(const Options& options);
  ~LdapClient();

  // A simple bind. 28P01 when the directory refuses it, and for an empty name or password, which
  // directories take as anonymous.
  Status Bind(const std::string& name, std::string_view password);
  // The names of the entries at or below `base` that pass the filter: two of them at most.
  Result<std::vector<std::string>> Search(const std::string& base, const std::string& filter);

 private:
  struct Impl;
  explicit LdapClient(std::unique_ptr<Impl> impl);

  const std::unique_ptr<Impl> impl_;
};

}  // namespace helios::sys
