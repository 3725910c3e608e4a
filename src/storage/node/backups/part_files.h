// Where the parts of a backup of a cluster lie, and what they have beside the files of their stores
// (docs/formats/cluster-backup.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/kv/backup.h"
#include "storage_api/backup_parts.h"

namespace helios::storage {

// Exists while the attempt goes on. A group that does not find it looks at another directory.
std::string AttemptPath(const hidb::BackupAttempt& attempt);
// Whether an attempt may have this name. It becomes a part of paths.
bool IsAttemptName(std::string_view name);
// A directory of backups (storage/kv/backup.h), each of which is a part.
std::string PartsPath(const std::string& directory, uint32_t group);

// The files of a part are from a little later than the timestamp of the backup. Its *cut* says
// which of their content belongs to the backup.
struct Cut {
  std::string attempt;  // Its name.
  uint32_t group = 0;
  int data_format = 0;
  Timestamp timestamp = 0;
  // Staged timestamps up to there whose transactions were not committed by then, ascending.
  std::vector<Timestamp> hidden;
  // Of group 0: the catalog and the sequences as they were then, by their keys in `local`.
  std::map<std::string, std::string> records;
};
std::string EncodeCut(const Cut& cut);
// XX001 for anything that EncodeCut did not write.
Result<Cut> DecodeCut(std::string_view bytes);
std::vector<hidb::CatalogRecord> CatalogOf(const Cut& cut);

// One part in a directory.
struct PartName {
  hidb::BackupAttempt attempt;
  uint32_t group = 0;
  uint32_t number = 0;
};

// Encrypted as the other files of the part are.
Status WriteCut(const PartName& part, const Cut& cut, const kv::Encryption* encryption);
// Also checks that the list of the part's files is there. XX001 names the group: the part is
// missing, damaged, or another attempt's. F0000: `encryption` lacks its master key, or a newer
// server wrote it.
Result<Cut> ReadCut(const PartName& part, const kv::Encryption* encryption);
// Reads all of the part. Errors as of ReadCut.
Status VerifyPart(const PartName& part, const kv::Encryption* encryption);
// Names the part in an error about its files.
Status DamagedPart(const PartName& part, const Status& cause);
// Removes the group's parts with other numbers. Requires: nobody else writes there.
Status KeepOnlyParts(const std::string& directory, uint32_t group,
                     const std::vector<uint32_t>& kept, const kv::Encryption* encryption);

}  // namespace helios::storage
