#pragma once

#include <memory>
#include <string>

#include "cluster/membership/group_options.h"
#include "cluster/membership/membership.h"
#include "common/base/status.h"
#include "common/sys/tls.h"

namespace helios::cluster {

// Who this server is in its group, and how it proves that. All errors are F0000.

// The encryption that the secret file stands for. Null: there is no such file.
Result<std::unique_ptr<sys::TlsContext>> ReadSecret(const GroupOptions& options);

// This server's address among those of a new group: the one that `self` or `port` names, else the
// only one that can be opened here.
Result<std::string> FindOwnAddress(const GroupOptions& options);

// Whether the options describe the group that the data directory belongs to. They may name members
// that have been replaced since.
Status CheckOptions(const GroupOptions& options, const Membership& membership);

}  // namespace helios::cluster
