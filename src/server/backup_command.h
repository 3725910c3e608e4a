// heliosdb backup and heliosdb restore.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/location.h"
#include "server/encryption_config.h"
#include "storage/kv/backup.h"

namespace helios::server {

// Asks a running server for a backup, as a client: argv[0] is the command's name. Returns the exit
// status.
int Backup(int argc, char** argv);

struct RestoreOrder {
  std::string backups;
  std::string data_dir;
  uint32_t number = 0;  // 0: the newest.
  bool is_list = false;
  bool is_verify = false;  // For an archive, or a cluster.
  // For a cluster: the one group that the directory gets, or the groups of a machine. Neither: all
  // become one single server.
  std::string group;
  std::vector<std::string> groups;
  std::vector<std::string> merges;  // "g3=g1"
  // For an archive.
  std::optional<std::string> until;
  archive::Location store;  // Its URL is `backups`.
  EncryptionConfig keys;
};
// Makes a data directory from a backup or an archive, without a server. Returns the exit status.
int Restore(const RestoreOrder& order);

// "1.2 GB".
std::string SizeText(uint64_t bytes);
// "backup 3 in /srv/backup: 1.2 GB, 30 MB of it new".
std::string DescribeTaken(const kv::Backup& backup, const std::string& directory);

}  // namespace helios::server
