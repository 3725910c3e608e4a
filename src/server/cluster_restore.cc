#include "server/cluster_restore.h"

#include <fmt/chrono.h>
#include <fmt/core.h>

#include <cstdint>
#include <cstdio>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "backup/full/restorer.h"
#include "cluster/membership/cluster_file.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/owner_only.h"
#include "server/cluster_config.h"

namespace helios::server {
namespace {

Error WrongOrder() { return Error(ErrorCode::kConfigFileError); }

Result<uint32_t> ParseRestoredGroup(std::string_view text) {
  if (text == "g0") return uint32_t{0};
  return ParseGroupName(text);
}

template <typename Groups>
std::string NamesOf(const Groups& groups) {
  std::string names;
  for (const uint32_t group : groups)
    names += fmt::format("{}g{}", names.empty() ? "" : ",", group);
  return names;
}

// "g3=g1", "g4=g0".
Result<backup::Merges> ParseMerges(const std::vector<std::string>& texts) {
  backup::Merges merges;
  for (const std::string_view text : texts) {
    const size_t sign = text.find('=');
    if (sign == std::string_view::npos) {
      return WrongOrder()
          .Message("\"{}\" says no merge of groups", text)
          .Hint("--merge g3=g1 puts the tables of g3 into g1.");
    }
    HELIOS_TRY(const uint32_t from, ParseGroupName(text.substr(0, sign)));
    HELIOS_TRY(const uint32_t to, ParseRestoredGroup(text.substr(sign + 1)));
    if (!merges.emplace(from, to).second) return WrongOrder().Message("g{} is merged twice", from);
  }
  for (const auto& [from, to] : merges) {
    if (!merges.contains(to)) continue;
    return WrongOrder().Message("g{} cannot take in g{}: it is merged itself", to, from);
  }
  return merges;
}

Result<std::set<uint32_t>> ChooseGroups(const std::vector<std::string>& names,
                                        const backup::Restorer& restorer) {
  std::set<uint32_t> groups;
  for (const std::string& name : names) {
    HELIOS_TRY(const uint32_t group, ParseRestoredGroup(name));
    if (!restorer.Groups().contains(group)) {
      return WrongOrder()
          .Message("backup {} has no tables for g{}", restorer.manifest().number, group)
          .Detail("It has data for {}.", NamesOf(restorer.Groups()))
          .Hint("Any other group begins with an empty data directory.");
    }
    groups.insert(group);
  }
  return groups;
}

Status RestoreGroup(const backup::Restorer& restorer, uint32_t group, const std::string& data_dir) {
  HELIOS_TRY(restorer.Restore(group, data_dir));
  // Group 0 names the new cluster at its first start. Others learn the name from it.
  if (group == 0) return Status::Ok();
  return cluster::ClusterFile{.group = group, .data = restorer.DataNameOf(group)}.Store(data_dir);
}

// Each group becomes a seed, from which group 0 founds the group.
Status RestoreMachine(const backup::Restorer& restorer, const RestoreOrder& order) {
  std::set<uint32_t> groups = restorer.Groups();
  groups.erase(0);
  if (order.groups != std::vector<std::string>{"all"}) {
    HELIOS_TRY(groups, ChooseGroups(order.groups, restorer));
  }
  if (groups.contains(0)) {
    return WrongOrder()
        .Message("g0 does not lie on a machine with data groups")
        .Hint("Restore it into a directory of its own, with --group g0.");
  }
  HELIOS_TRY(sys::MakeDirectories(order.data_dir));
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(order.data_dir));
  for (const std::string& name : names) {
    if (name == "groups") continue;  // Of an earlier call.
    return WrongOrder()
        .Message("directory \"{}\" is not empty", order.data_dir)
        .Detail("It holds \"{}\".", name);
  }
  sys::CloseToOthers(order.data_dir);
  HELIOS_TRY(sys::CreateDirectory(order.data_dir + "/groups"));
  for (const uint32_t group : groups) {
    HELIOS_TRY(RestoreGroup(restorer, group, fmt::format("{}/groups/g{}", order.data_dir, group)));
  }
  return Status::Ok();
}

Status RestoreDirectories(const RestoreOrder& order,
                          const std::shared_ptr<kv::Encryption>& encryption) {
  const bool is_single = order.group.empty() && order.groups.empty();
  if (is_single && !order.merges.empty()) {
    return WrongOrder()
        .Message("--merge needs --group or --groups")
        .Hint("Without any of them, all groups become one single server.");
  }
  backup::Restorer::Options options{
      .directory = order.backups, .number = order.number, .encryption = encryption};
  if (!is_single) {
    HELIOS_TRY(options.merges, ParseMerges(order.merges));
  }
  HELIOS_TRY(const backup::Restorer restorer, backup::Restorer::Open(options));
  std::string role;
  if (!order.groups.empty()) {
    HELIOS_TRY(RestoreMachine(restorer, order));
    role = " --roles storage --cluster ...";
  } else {
    HELIOS_TRY(const std::set<uint32_t> one,
               ChooseGroups({is_single ? "g0" : order.group}, restorer));
    HELIOS_TRY(RestoreGroup(restorer, *one.begin(), order.data_dir));
    if (!is_single) role = " ...";
    if (*one.begin() != 0) role = fmt::format(" --roles storage --group {} ...", order.group);
  }
  const backup::Manifest& manifest = restorer.manifest();
  fmt::print("Restored backup {} of {:%Y-%m-%d %H:%M:%S} UTC", manifest.number,
             fmt::gmtime(manifest.taken_at_s));
  if (is_single) {
    fmt::print(" into one single server.\n");
  } else {
    fmt::print(" here. The new cluster needs {},\nall with --backup {}{}.\n",
               NamesOf(restorer.Groups()), manifest.number,
               order.merges.empty() ? "" : " and the same --merge");
  }
  fmt::print("Start it with\n\n  heliosdb start --data-dir {}{}{}\n", order.data_dir,
             KeyOptionOf(order.keys), role);
  return Status::Ok();
}

// One line for each backup. Fails with the flaw of the newest one that has any.
Status ListAndCheck(const RestoreOrder& order, const kv::Encryption* encryption) {
  HELIOS_TRY(const std::vector<uint32_t> numbers, backup::ListManifests(order.backups));
  if (numbers.empty()) return backup::ReadManifest(order.backups, 0).status();
  const backup::Check check = order.is_verify ? backup::Check::kContent : backup::Check::kPresence;
  Status last_flaw;
  for (const uint32_t number : numbers) {
    const Result<backup::Manifest> manifest = backup::ReadManifest(order.backups, number);
    const Status flaw = manifest.ok()
                            ? backup::CheckParts(order.backups, *manifest, check, encryption)
                            : manifest.status();
    if (flaw.ok()) {
      std::vector<uint32_t> groups;
      for (const auto& [group, part] : manifest->parts) groups.push_back(group);
      fmt::print("{:>6}  {:%Y-%m-%d %H:%M:%S} UTC  {:>9}, {} of it new  {}\n", number,
                 fmt::gmtime(manifest->taken_at_s), SizeText(manifest->byte_count()),
                 SizeText(manifest->new_byte_count()), NamesOf(groups));
      continue;
    }
    if (flaw.Is(ErrorCode::kConfigFileError)) return flaw;  // A key is missing.
    fmt::print("{:>6}  not whole: {}\n", number, flaw.info().message);
    last_flaw = flaw;
  }
  if (order.is_verify && last_flaw.ok()) fmt::print("All backups are whole.\n");
  std::fflush(stdout);
  return last_flaw;
}

}  // namespace

Status RestoreFromCluster(const RestoreOrder& order) {
  HELIOS_TRY(const std::shared_ptr<kv::Encryption> encryption, OpenEncryption(order.keys));
  if (order.is_list || order.is_verify) return ListAndCheck(order, encryption.get());
  return RestoreDirectories(order, encryption);
}

}  // namespace helios::server
