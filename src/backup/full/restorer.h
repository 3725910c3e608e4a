#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "backup/full/manifest.h"
#include "backup/full/placements.h"
#include "common/base/status.h"
#include "storage/kv/encryption.h"

namespace helios::backup {

// Makes the data directories of a new cluster from one backup. Each may be made by another process,
// on another machine: with the same backup and merges, they fit together.
//
// Thread safety: none. Errors: XX001 names a part that is damaged or missing. F0000: a master key
// is missing, or a directory is not empty.
class Restorer {
 public:
  struct Options {
    std::string directory;
    uint32_t number = 0;           // 0: the newest.
    std::optional<Merges> merges;  // Nothing: all groups become one single server.
    // Opens encrypted parts, and encrypts the new directories. May be null.
    std::shared_ptr<kv::Encryption> encryption;
  };
  static Result<Restorer> Open(Options options);

  const Manifest& manifest() const { return manifest_; }
  // The groups of the new cluster that have data, group 0 too.
  std::set<uint32_t> Groups() const;
  // The name under which the new group 0 expects the data of a group. It follows from the backup
  // and the merges, so a directory of another restore is refused, and so is an empty one.
  std::string DataNameOf(uint32_t group) const;
  // Reads only the parts that the group needs. Requires: it is among Groups. After an error the
  // directory is empty.
  Status Restore(uint32_t group, const std::string& data_dir) const;

 private:
  Restorer() = default;

  Options options_;
  Merges merges_;
  Manifest manifest_;
  storage::Cut first_cut_;
  Placements placements_;
};

// Checks that all parts of a backup are there, or also reads all of their files.
enum class Check : uint8_t { kPresence, kContent };
Status CheckParts(const std::string& directory, const Manifest& manifest, Check check,
                  const kv::Encryption* encryption);

}  // namespace helios::backup
