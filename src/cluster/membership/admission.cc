#include "cluster/membership/admission.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

namespace helios::cluster {
namespace {

Error ConfigError() { return Error(ErrorCode::kConfigFileError); }

}  // namespace

Result<ClusterAnswer> AdmitGroup(const ClusterQuestion& question, const std::string& cluster,
                                 const GroupAddresses& groups, const RegisterData& register_data) {
  const uint32_t group = question.group;
  if (!question.cluster.empty() && question.cluster != cluster) {
    if (group == kNoGroup) {
      return ConfigError()
          .Message("another cluster answers at the addresses of --cluster than before")
          .Hint("Compare --cluster with the servers that this one was started for.");
    }
    return ConfigError()
        .Message("the data of g{} belong to another cluster", group)
        .Hint("Compare --cluster with the servers that these data were made for.");
  }
  if (group == kNoGroup) return ClusterAnswer{.cluster = cluster, .groups = groups};
  const auto listed = groups.find(group);
  if (listed == groups.end()) {
    return ConfigError()
        .Message("the cluster has no data group g{}", group)
        .Hint("Start the servers of the metadata group with --data-group g{}={}.", group,
              fmt::join(question.members, ","));
  }
  const bool is_listed = std::ranges::any_of(question.members, [&](const std::string& address) {
    return std::ranges::find(listed->second, address) != listed->second.end();
  });
  if (!is_listed) {
    return ConfigError()
        .Message("the cluster has another data group g{}", group)
        .Detail("Its servers are {}, and not {}.", fmt::join(listed->second, ","),
                fmt::join(question.members, ","))
        .Hint("Give this group a name of its own, or correct --data-group at the metadata group.");
  }
  HELIOS_TRY(const std::string known, register_data(question));
  if (known == question.data) return ClusterAnswer{.cluster = cluster, .groups = groups};
  return ConfigError()
      .Message("g{} comes with other data than it had", group)
      .Hint(
          "Start it with its old data directory. If that is lost, and its tables with it, start it "
          "with --lost-data {}.",
          known);
}

}  // namespace helios::cluster
