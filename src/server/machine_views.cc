#include "server/machine_views.h"

#include <string>

#include "cluster/placement/messages.h"

namespace helios::server {

std::vector<compute::ServerViewRow> MachineViewRows(std::string_view view,
                                                    cluster::ClusterLink* link) {
  std::vector<compute::ServerViewRow> rows;
  if (link == nullptr) return rows;
  const Result<placement::Overview> overview = link->DescribeMachines();
  if (!overview.ok()) return rows;
  if (view == "helios_machines") {
    for (const placement::MachineOverview& shown : overview->machines) {
      rows.push_back({{"address", shown.machine.address},
                      {"zone", shown.machine.zone},
                      {"state", shown.StateName()},
                      {"copies", std::to_string(shown.copy_count)},
                      {"witnesses", std::to_string(shown.witness_count)},
                      {"leaders", std::to_string(shown.lead_count)},
                      {"bytes", std::to_string(shown.bytes)},
                      {"free_bytes", std::to_string(shown.free_bytes)},
                      {"release", shown.release}});
    }
  } else {
    for (const placement::CopyOverview& copy : overview->copies) {
      rows.push_back({{"tablespace", "g" + std::to_string(copy.group)},
                      {"machine", copy.member.machine},
                      {"role", copy.RoleName()},
                      {"state", copy.state},
                      {"bytes", std::to_string(copy.bytes)},
                      {"calls_per_second", std::to_string(copy.calls_per_second)},
                      {"problem", copy.problem}});
    }
  }
  for (compute::ServerViewRow& row : rows) {
    std::erase_if(row, [](const auto& column) { return column.second.empty(); });
  }
  return rows;
}

}  // namespace helios::server
