#include "server/backup_offer.h"

#include <fmt/core.h>

#include <cstdint>
#include <set>
#include <vector>

#include "backup/full/placements.h"
#include "backup/full/taker.h"
#include "common/sys/files.h"
#include "common/sys/log.h"
#include "query/session/engine_options.h"
#include "server/backup_command.h"
#include "storage/node/node.h"
#include "storage_api/data_groups.h"

namespace helios::server {
namespace {

// Whether a copy of the node alone is asked for, and has all data. Errors: no backup can be taken.
Result<bool> IsPlain(const BackupSources& sources, const std::string& directory) {
  if (sources.node == nullptr) return false;
  HELIOS_TRY(const std::vector<hidb::CatalogRecord> catalog, sources.node->LoadCatalog());
  HELIOS_TRY(const backup::Placements placements, backup::FindPlacements(catalog));
  const uint32_t last_group = *placements.Groups().rbegin();
  if (sources.groups == nullptr) {
    if (last_group == 0) return true;
    return Error(ErrorCode::kConnectionFailure)
        .Message("tables lie in g{}, which is not known here", last_group)
        .Hint("A backup needs all groups. Start this server as a part of its cluster.");
  }
  if (sources.node->is_follower()) {
    if (last_group == 0) return true;
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("a server that follows takes no backup of a cluster")
        .Hint("Ask the leader of the metadata group, with target_session_attrs=read-write.");
  }
  if (last_group != 0 || backup::IsClusterDirectory(directory)) return false;
  const bool has_plain_backups = sys::PathExists(directory + "/meta");
  return has_plain_backups || sources.data_groups == nullptr || sources.data_groups->List().empty();
}

}  // namespace

Result<std::string> TakeOrderedBackup(const BackupSources& sources,
                                      const compute::BackupOrder& order) {
  HELIOS_TRY(const bool is_plain, IsPlain(sources, order.directory));
  if (is_plain) {
    HELIOS_TRY(const kv::Backup taken,
               sources.node->TakeBackup({.directory = order.directory,
                                         .note = {},
                                         .keep_count = order.keep_count,
                                         .is_canceled = order.is_canceled}));
    return DescribeTaken(taken, order.directory);
  }
  HELIOS_TRY(
      const backup::Taken taken,
      backup::TakeBackup(*sources.groups, {order.directory, order.keep_count, order.is_canceled}));
  const backup::Manifest& manifest = taken.manifest;
  const std::string told =
      fmt::format("{}, from {} group{}",
                  DescribeTaken({.number = manifest.number,
                                 .byte_count = manifest.byte_count(),
                                 .new_byte_count = manifest.new_byte_count()},
                                order.directory),
                  manifest.parts.size(), manifest.parts.size() == 1 ? "" : "s");
  if (taken.pruning.ok()) return told;
  const std::string& reason = taken.pruning.info().message;
  sys::Log(sys::LogLevel::kWarning, "files of older backups could not be removed",
           {{"directory", order.directory}, {"reason", reason}});
  return fmt::format("{}; files of older backups stay: {}", told, reason);
}

}  // namespace helios::server
