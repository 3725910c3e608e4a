#pragma once

#include <functional>
#include <string>

#include "cluster/membership/storage_frames.h"
#include "common/base/status.h"

namespace helios::cluster {

// What group 0 knows of the data that somebody comes with: as GroupTransactions::RegisterData.
using RegisterData = std::function<Result<std::string>(const ClusterQuestion& question)>;

// What group 0 of the cluster says to a data group that wants to take part. `groups` are those that
// it was told of. The data are registered if nothing else is wrong. F0000: the group is refused,
// with the cause.
Result<ClusterAnswer> AdmitGroup(const ClusterQuestion& question, const std::string& cluster,
                                 const GroupAddresses& groups, const RegisterData& register_data);

}  // namespace helios::cluster
