// The directory of a cluster's backups, and the manifests in it (docs/formats/cluster-backup.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/node/backups/part_files.h"
#include "storage_api/backup_parts.h"

namespace helios::backup {

// Whoever writes to the directory locks this file in it.
inline constexpr std::string_view kLockName = "cluster.lock";

// Makes the parts of all groups one backup. It is written last, and has nothing secret.
struct Manifest {
  uint32_t number = 0;     // Rises from 1.
  std::string attempt;     // Its name, which each part has too.
  int64_t taken_at_s = 0;  // Since 1970.
  Timestamp timestamp = 0;
  uint64_t catalog_version = 0;                // The catalog lies in the part of group 0.
  std::map<uint32_t, hidb::BackupPart> parts;  // By group. Group 0 always has one.

  // Of all parts.
  uint64_t byte_count() const;
  uint64_t new_byte_count() const;
  // Requires: the group has a part.
  storage::PartName PartOf(const std::string& directory, uint32_t group) const;
};

std::string EncodeManifest(const Manifest& manifest);
// XX001 for anything that EncodeManifest did not write.
Result<Manifest> DecodeManifest(std::string_view text);

// Whether a cluster has written there, be it without success.
bool IsClusterDirectory(const std::string& directory);
// The numbers of the backups, ascending.
Result<std::vector<uint32_t>> ListManifests(const std::string& directory);
std::string ManifestPath(const std::string& directory, uint32_t number);
// Number 0 is the newest. F0000: there is no such backup. XX001 names the file.
Result<Manifest> ReadManifest(const std::string& directory, uint32_t number);

}  // namespace helios::backup
