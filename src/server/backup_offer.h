// helios_backup(): which kind of backup a server takes.
#pragma once

#include <string>

#include "common/base/status.h"

namespace helios::compute {
struct BackupOrder;
}
namespace helios::hidb {
class DataGroups;
class Groups;
}  // namespace helios::hidb
namespace helios::storage {
class Node;
}

namespace helios::server {

// What a server that runs SQL has of the data. It has a node, or groups, or both.
struct BackupSources {
  storage::Node* node = nullptr;                  // Null: it has no storage.
  hidb::Groups* groups = nullptr;                 // Null: there are no other groups.
  const hidb::DataGroups* data_groups = nullptr;  // The same.
};

// As EngineOptions::take_backup: a backup of the cluster, or a plain one of the node.
Result<std::string> TakeOrderedBackup(const BackupSources& sources,
                                      const compute::BackupOrder& order);

}  // namespace helios::server
