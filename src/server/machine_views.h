#pragma once

#include <string_view>
#include <vector>

#include "cluster/membership/cluster_link.h"
#include "query/session/server_views.h"

namespace helios::server {

// The rows of helios_machines or helios_copies. None without a `link`, and while it reaches no
// leader of group 0.
std::vector<compute::ServerViewRow> MachineViewRows(std::string_view view,
                                                    cluster::ClusterLink* link);

}  // namespace helios::server
