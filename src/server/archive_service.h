#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "backup/archive/archiver.h"
#include "common/base/status.h"
#include "query/session/server_views.h"
#include "server/config.h"
#include "storage/node/node.h"

namespace helios::server {

// The archive of a node, as SQL and the metrics show it. Only a node that takes writes has an
// archiver; for the others, and without an archive, the views say so.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than the node.
class ArchiveService {
 public:
  // Errors: those of archive::Archiver::Start.
  static Result<std::unique_ptr<ArchiveService>> Open(const ServerConfig& config,
                                                      storage::Node& node);
  ~ArchiveService();

  // As EngineOptions::archive_now.
  Result<std::string> ArchiveNow(bool with_base, const std::function<bool()>& is_canceled);
  // `heliosdb backup` has succeeded just now.
  void NoteBackup();
  std::vector<compute::ServerViewRow> PgStatArchiverRows() const;
  std::vector<compute::ServerViewRow> ArchiveRows() const;

 private:
  ArchiveService() = default;
  void AddMetrics();

  std::string url_;                              // Empty: there is no archive.
  std::shared_ptr<kv::Encryption> encryption_;   // Shared with the stores; may be null.
  std::unique_ptr<archive::Archiver> archiver_;  // May be null.
  const int64_t opened_us_ = sys::SystemClock().UnixMicros();
  std::atomic<int64_t> backup_us_{0};
};

}  // namespace helios::server
