#pragma once

#include "common/base/status.h"
#include "server/backup_command.h"

namespace helios::server {

// heliosdb restore for a directory with backups of a cluster: lists, verifies or restores them, and
// prints what it has done.
Status RestoreFromCluster(const RestoreOrder& order);

}  // namespace helios::server
