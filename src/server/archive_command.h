// heliosdb restore, for an archive.
#pragma once

#include "common/base/status.h"
#include "server/backup_command.h"

namespace helios::server {

// Lists, verifies or restores, as the order says, and prints what it has found or done.
Status RestoreFromArchive(const RestoreOrder& order);

}  // namespace helios::server
