// The settings of logins: rules, client certificates, the directory and the token provider
// (docs/security/authentication.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "protocol/auth/login_rules.h"

namespace helios::server {

struct ServerConfig;
struct Setting;

struct LoginConfig {
  protocol::LoginOptions options;
  std::string client_authorities_file;
  std::string revocation_file;
  std::string search_password_file;
};

std::vector<Setting> LoginSettings();
// One key of an [[auth.rules]] in the file, with its text or texts. F0000.
Status SetRulePart(std::string_view key, const std::vector<std::string>& texts,
                   protocol::LoginRule* rule);
// Checks the settings together, and reads the password for searches. F0000.
Status FinishLoginConfig(ServerConfig* config);

}  // namespace helios::server
