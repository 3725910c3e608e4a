// Makes a data directory from parts of a backup of a cluster.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "storage/node/backups/part_files.h"
#include "storage/node/data_store.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// A space that the new directory gets.
struct MergedSpace {
  bool has_rows = false;  // Else the entries of an index.
  // Its row ids are a count with a slot behind it (docs/formats/shards.md).
  bool ids_have_slots = false;
  // Whose parts have keys of it. No key is in two of them.
  std::set<uint32_t> groups;
  std::set<uint16_t> dropped_columns;
};

// What only the directory of group 0 gets.
struct FirstGroupRecords {
  std::vector<hidb::CatalogRecord> catalog;
  std::set<hidb::SpaceId> sequences;           // Of those in the cut, these stay.
  std::map<uint32_t, std::string> data_names;  // By data group, as of RegisterData.
};

struct MergePlan {
  std::vector<PartName> parts;
  std::map<hidb::SpaceId, MergedSpace> spaces;  // All others are left out.
  std::optional<FirstGroupRecords> first;
};

// The directory gets one version of each key, that of the backup's timestamp, and nothing of
// transactions, logs or members. `first_cut` is that of group 0. F0000: the directory is not empty.
// Other errors as of ReadCut, and the disk's. After an error the directory is empty.
Status MergeParts(const MergePlan& plan, const Cut& first_cut, const DataStoreOptions& target);

}  // namespace helios::storage
