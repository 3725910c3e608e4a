#pragma once

#include <string>

#include "common/base/status.h"
#include "server/config.h"

namespace helios::server {

// What can be wrong with a data directory when a server starts.

// An error of the data directory, with what to do where another user owns it.
Status DescribeDirectory(const Status& status, const std::string& directory);
// Files that this start makes would keep the owner's own server out later.
void WarnOfOtherOwner(const std::string& directory);
// A server that runs goes on by itself once there is space. One that starts has ended.
Status DescribeStart(Status status, const std::string& directory);
// F0000 if the directory holds what is not ours.
Status RefuseForeignDirectory(const ServerConfig& config);

}  // namespace helios::server
