#include "cluster/membership/identity.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "common/rpc/channel.h"
#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/machine.h"
#include "common/sys/net.h"

namespace helios::cluster {
namespace {

constexpr size_t kSecretBytesMin = 16;

Error ConfigError() { return Error(ErrorCode::kConfigFileError); }

std::vector<std::string> Sorted(std::vector<std::string> texts) {
  std::ranges::sort(texts);
  return texts;
}

}  // namespace

Result<std::unique_ptr<sys::TlsContext>> ReadSecret(const GroupOptions& options) {
  if (options.secret_file.empty()) return std::unique_ptr<sys::TlsContext>();
  HELIOS_TRY(sys::CheckFileIsPrivate(options.secret_file));
  HELIOS_TRY(std::string secret, sys::ReadFile(options.secret_file));
  // An editor may have added the end of the line on one machine.
  while (!secret.empty() && (secret.back() == '\n' || secret.back() == '\r')) secret.pop_back();
  if (secret.size() < kSecretBytesMin) {
    return ConfigError()
        .Message("the secret in \"{}\" has fewer than {} characters", options.secret_file,
                 kSecretBytesMin)
        .Hint("Make one with: head -c 32 /dev/urandom | base64");
  }
  return sys::TlsContext::CreateForSecret(secret);
}

Result<std::string> FindOwnAddress(const GroupOptions& options) {
  if (!options.self.empty()) {
    if (std::ranges::find(options.members, options.self) == options.members.end()) {
      return ConfigError().Message("--group-self names {}, which is not among --group-members",
                                   options.self);
    }
    HELIOS_TRY(const rpc::Address parsed, rpc::ParseAddress(options.self));
    if (!options.port.has_value() || parsed.port == *options.port) return options.self;
    return ConfigError().Message("--group-self says {}, and --hidb-port {}", options.self,
                                 *options.port);
  }
  std::vector<std::string> own;
  Status problem;
  for (const std::string& address : options.members) {
    HELIOS_TRY(const rpc::Address parsed, rpc::ParseAddress(address));
    if (options.port.has_value() && parsed.port != *options.port) continue;
    const auto sockets = sys::ListenTcp(parsed.host, parsed.port);
    if (sockets.ok()) {
      own.push_back(address);
    } else {
      problem = sockets.status();
    }
  }
  if (own.size() == 1) return own.front();
  if (own.empty()) {
    return ConfigError()
        .Message("none of the addresses in --group-members can be opened here")
        .Detail("{}", problem.ok() ? "None has the port of --hidb-port." : problem.info().message)
        .Hint("Another server may run with this address; --group-self says which one is meant.");
  }
  return ConfigError()
      .Message("several addresses in --group-members are this machine's: {}", fmt::join(own, ","))
      .Hint("--hidb-port, or --group-self, says which one is meant.");
}

Status CheckOptions(const GroupOptions& options, const Membership& membership) {
  if (options.members.empty()) return Status::Ok();
  std::vector<std::string> members;
  std::string witness;
  for (const GroupMember& member : membership.members) {
    members.push_back(member.address);
    if (member.is_witness) witness = member.address;
  }
  if (Sorted(members) == Sorted(options.members) && witness == options.witness) {
    return Status::Ok();
  }
  if (membership.version > 1 &&
      std::ranges::find(options.members, membership.own().address) != options.members.end()) {
    sys::Log(sys::LogLevel::kWarning,
             "the group has other members now than --group-members says; the directory is right",
             {{"members", fmt::format("{}", fmt::join(members, ","))}});
    return Status::Ok();
  }
  return ConfigError()
      .Message("data directory \"{}\" belongs to another group", options.directory)
      .Detail("Its members are {}, with the witness {}; --group-members says {}, --witness {}.",
              fmt::join(members, ","), witness, fmt::join(options.members, ","), options.witness)
      .Hint("Leave these options out: the directory knows its group.");
}

}  // namespace helios::cluster
