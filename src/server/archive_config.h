// The settings of the continuous archive (docs/operate/backup-and-pitr.md).
#pragma once

#include <cstdint>
#include <vector>

#include "backup/archive/location.h"
#include "common/base/status.h"

namespace helios::server {

// Zeros leave the archiver its defaults.
struct ArchiveConfig {
  archive::Location location;  // Without a URL there is no archive.
  int64_t interval_us = 0;
  int64_t base_interval_us = 0;
  int64_t keep_us = 0;
  bool keep_lacks_unit = false;
  uint64_t queue_bytes_max = 0;

  bool is_on() const { return !location.url.empty(); }
};

struct Setting;
struct ServerConfig;
void AddArchiveSettings(std::vector<Setting>* settings);
// Completes the location, and refuses a server that cannot have an archive. Requires: the data
// directory is an absolute path.
Status CheckArchive(ServerConfig* config);

}  // namespace helios::server
