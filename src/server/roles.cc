#include "server/roles.h"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

namespace helios::server {
namespace {

Error Invalid() { return Error(ErrorCode::kConfigFileError); }

// The first setting that is given and begins with one of `prefixes`; null: there is none.
const Setting* FindGiven(const ServerConfig& config, std::span<const std::string_view> prefixes) {
  for (const Setting& setting : AllSettings()) {
    const auto begins = [&](std::string_view prefix) { return setting.key.starts_with(prefix); };
    if (config.given.contains(setting.key) && std::ranges::any_of(prefixes, begins))
      return &setting;
  }
  return nullptr;
}

}  // namespace

Status SetRoles(std::string_view text, ServerConfig* config) {
  const std::vector<std::string> roles = SplitList(text);
  const auto is_only = [&roles](std::string_view role) {
    return roles.size() == 1 && roles.front() == role;
  };
  config->only_stores = is_only("storage");
  config->only_computes = is_only("compute");
  config->only_metadata = is_only("metadata");
  if (config->only_stores || config->only_computes || config->only_metadata) return Status::Ok();
  for (const std::string& role : roles) {
    if (role == "embedded") continue;
    if (role == "witness") {
      return Invalid()
          .Message("this version cannot run role \"witness\" by itself")
          .Hint("--witness says which member of a group is one.");
    }
    if (role != "compute" && role != "storage" && role != "metadata") {
      return Invalid().Message("unknown role \"{}\"", role);
    }
    return Invalid()
        .Message("this version cannot run role \"{}\" beside others", role)
        .Hint("Name one role. Or leave roles out, and one process plays all of them.");
  }
  return Status::Ok();
}

Status CheckComputeRole(const ServerConfig& config) {
  if (config.cluster.empty()) {
    return Invalid()
        .Message("the role compute needs --cluster")
        .Hint(
            "As in: --roles compute --cluster db1:7432,db2:7432, the servers of the metadata "
            "group.");
  }
  constexpr std::string_view kOfData[] = {"data_dir",
                                          "ports.hidb",
                                          "group.members",
                                          "group.witness",
                                          "group.self",
                                          "group.join",
                                          "group.replace",
                                          "group.log",
                                          "group.name",
                                          "cluster.lost",
                                          "cluster.data_groups",
                                          "archive.",
                                          "auth.superuser_password_file"};
  const Setting* const setting = FindGiven(config, kOfData);
  if (setting == nullptr) return Status::Ok();
  return Invalid()
      .Message("{} says nothing to a server with the role compute", setting->option)
      .Hint("Leave it out: this server has no data. Its temporary files go where TMPDIR says.");
}

Status CheckMetadataRole(ServerConfig* config) {
  const bool wants_pg = config->given.contains("ports.pg") && config->pg.is_open;
  if (wants_pg || !OtherSqlPortOption(*config).empty()) {
    return Invalid()
        .Message("a server with the role metadata serves no SQL")
        .Hint("Leave {} out. Clients connect to servers with --roles compute.",
              wants_pg ? "--pg-port" : OtherSqlPortOption(*config));
  }
  constexpr std::string_view kOfClients[] = {
      "socket_dir", "unix_socket_permissions", "auth.method", "ldap.", "oidc.", "tls.", "mysql."};
  if (const Setting* const setting = FindGiven(*config, kOfClients)) {
    return Invalid()
        .Message("{} says nothing to a server with the role metadata", setting->option)
        .Hint("Leave it out: this server has no clients.");
  }
  config->pg = {};
  config->tls = TlsSetting::kOff;
  config->serves_http_clients = false;
  return Status::Ok();
}

}  // namespace helios::server
