#include "server/machine_config.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string_view>

#include "server/config.h"
#include "server/node_config.h"

namespace helios::server {
namespace {

constexpr uint32_t kGroupCountMax = 1'024;
// 48 shards, the usual number, go round them evenly, and so do they round 3, 4, 6 or 8 machines.
constexpr uint32_t kUsualGroupCount = 12;
constexpr uint64_t kCopyRateMin = uint64_t{1} << 20;
constexpr int64_t kRepairAfterUsMin = 5'000'000;
constexpr size_t kZoneBytesMax = 63;

Error Invalid() { return Error(ErrorCode::kConfigFileError); }

Result<uint32_t> ParseCount(std::string_view text, uint32_t lowest, uint32_t highest) {
  uint32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  const bool is_number = error == std::errc() && end == text.data() + text.size();
  if (is_number && count >= lowest && count <= highest) return count;
  return Invalid().Message("\"{}\" is not a number from {} to {}", text, lowest, highest);
}

Status SetZone(std::string_view text, ServerConfig* config) {
  config->machine.zone = text;
  const auto is_visible = [](unsigned char byte) { return byte > ' ' && byte < 127; };
  if (!text.empty() && text.size() <= kZoneBytesMax && std::ranges::all_of(text, is_visible)) {
    return Status::Ok();
  }
  return Invalid().Message("a zone has 1 to {} characters of ASCII, and no blanks", kZoneBytesMax);
}

Status SetReadFrom(std::string_view text, ServerConfig* config) {
  config->machine.reads_followers = text == "follower";
  if (text == "follower" || text == "leader") return Status::Ok();
  return Invalid().Message("\"{}\" is neither leader nor follower", text);
}

Status SetGroupCount(std::string_view text, ServerConfig* config) {
  HELIOS_TRY(config->machine.placement.group_count, ParseCount(text, 0, kGroupCountMax));
  return Status::Ok();
}

Status SetCopyCount(std::string_view text, ServerConfig* config) {
  HELIOS_TRY(config->machine.placement.copy_count, ParseCount(text, 1, 3));
  return Status::Ok();
}

Status SetCopyRate(std::string_view text, ServerConfig* config) {
  uint64_t& rate = config->machine.placement.copy_bytes_per_second;
  HELIOS_TRY(rate, ParseSize(text, /*whole=*/0));
  if (rate >= kCopyRateMin) return Status::Ok();
  return Invalid().Message("\"{}\" is less than 1MB", text);
}

Status SetRepairAfter(std::string_view text, ServerConfig* config) {
  int64_t& after_us = config->machine.placement.repair_after_us;
  HELIOS_TRY(after_us, ParseDuration(text));
  if (after_us >= kRepairAfterUsMin) return Status::Ok();
  return Invalid().Message("\"{}\" is less than 5s", text);
}

// The option of the first of these keys that is given; empty: none is.
std::string_view FirstGiven(const ServerConfig& config,
                            std::initializer_list<std::string_view> keys) {
  for (const Setting& setting : AllSettings()) {
    const bool is_meant = std::ranges::find(keys, setting.key) != keys.end();
    if (is_meant && config.given.contains(setting.key)) return setting.option;
  }
  return "";
}

}  // namespace

void AddMachineSettings(std::vector<Setting>* settings) {
  settings->insert(
      settings->end(),
      {{"cluster.join", "--join", "ADDR,...",
        "Form or join a cluster: its first three or five nodes, the same on every node", SetJoin},
       {"cluster.read_from", "--read-from", "leader|follower",
        "Which replicas of data groups scan for this node's sessions (default leader)",
        SetReadFrom},
       {"cluster.zone", "--zone", "NAME",
        "Availability zone: nodes of one zone may fail together, so a group's members avoid each "
        "other's",
        SetZone},
       {"cluster.group_count", "--data-group-count", "N",
        "Data groups that the metadata group creates on storage nodes (default 12 with --join or "
        "--roles "
        "metadata, else 0)",
        SetGroupCount},
       {"cluster.copies", "--copies", "1|2|3",
        "Replicas in each data group; two replicas have a witness (default 3 with --join, else 2)",
        SetCopyCount},
       {"cluster.copy_rate", "--copy-rate", "SIZE",
        "Bandwidth of rebalancing for each node, in bytes per second (default 100MB)", SetCopyRate},
       {"cluster.repair_after", "--repair-after", "TIME",
        "Time after which the replicas of a silent node are rebuilt (default 5min)",
        SetRepairAfter}});
}

bool HasDataGroups(const ServerConfig& config) {
  return config.only_metadata || !config.machine.join.empty() || !config.data_groups.empty() ||
         config.given.contains("cluster.group_count");
}

Status CheckMachine(ServerConfig* config) {
  MachineConfig& machine = config->machine;
  machine.is_machine = config->only_stores && config->group == 0;
  if (!machine.is_machine && machine.join.empty() && !machine.zone.empty()) {
    return Invalid().Message("--zone is for machines: --roles storage without --group");
  }
  if (machine.reads_followers && !config->only_computes && machine.join.empty())
    return Invalid().Message("--read-from needs --join, or --roles compute");
  const std::string_view of_first = FirstGiven(
      *config,
      {"cluster.group_count", "cluster.copies", "cluster.copy_rate", "cluster.repair_after"});
  if (!of_first.empty() && !config->cluster.empty()) {
    return Invalid()
        .Message("{} is for the servers of the metadata group", of_first)
        .Hint("Give it to those that --cluster names.");
  }
  const bool has_usual_groups = (config->only_metadata || !machine.join.empty()) &&
                                config->data_groups.empty() &&
                                !config->given.contains("cluster.group_count");
  if (has_usual_groups) machine.placement.group_count = kUsualGroupCount;
  if (!of_first.empty() && !HasDataGroups(*config)) {
    return Invalid().Message("{} needs --data-group-count", of_first);
  }
  const std::string_view of_group = FirstGiven(
      *config,
      {"group.members", "group.witness", "group.join", "group.replace", "cluster.lost_data"});
  if (of_group.empty() || !machine.is_machine) return Status::Ok();
  return Invalid()
      .Message("{} needs --group", of_group)
      .Hint("Without --group this server is a machine, and the cluster chooses its groups.");
}

}  // namespace helios::server
