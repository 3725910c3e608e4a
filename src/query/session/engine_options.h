#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "query/exec/spill.h"
#include "query/session/server_views.h"
#include "query/session/settings/server_settings.h"
#include "storage_api/data_groups.h"
#include "storage_api/storage_service.h"

namespace helios::sessions {
class Host;
}
namespace helios::sys {
class TlsContext;
}
namespace helios::telemetry {
class Tracer;
}

namespace helios::compute {

class AuditLog;
class SystemLibrary;

struct BackupOrder {
  std::string directory;
  uint32_t keep_count = 0;  // Older backups than the newest so many go. 0: all stay.
  std::function<bool()> is_canceled;
};

class StorageLease;

// How the engine meets the other compute nodes of a cluster (servers/session_coordinator.h).
struct CoordinatorOptions {
  // For people: where this server takes clients, empty if it takes none, and its release.
  std::string own_address;
  std::string own_version;

  // --- of a server of group 0
  // Where others join while it leads. Outlives the engine; null: nobody does.
  sessions::Host* host = nullptr;
  // Another lease on a snapshot that some server keeps. Null: it may be collected by now.
  std::function<std::unique_ptr<hidb::SnapshotLease>(Timestamp timestamp)> hold_snapshot;

  // --- of a server that only runs SQL
  std::vector<std::string> addresses;     // Of the servers of group 0. Empty: it is one of them.
  const sys::TlsContext* tls = nullptr;   // Outlives the engine; null: in clear.
  StorageLease* storage_lease = nullptr;  // Outlives the engine.
};

struct EngineOptions {
  hidb::StorageService* storage = nullptr;  // Outlives the engine.
  // Where tables may lie, beside the group that this server belongs to. Outlives the engine; null:
  // nowhere else.
  hidb::DataGroups* data_groups = nullptr;
  // Another server leads group 0. This one asks it for changes of the catalog, and leaves to it
  // what is done in the background for all.
  bool has_remote_catalog = false;
  // Group 0 takes no tables of users, but for temporary ones.
  bool keeps_tables_in_data_groups = false;
  // The system tables and functions of the dialects that sessions speak; never null.
  const SystemLibrary* library = nullptr;
  exec::SpillArea* spill = nullptr;  // Outlives the engine; null: queries that must spill fail.
  const sys::Clock* clock = &sys::SystemClock();
  size_t memory_limit_bytes = 0;  // For all queries together; 0: none.
  size_t thread_count = 1;        // Threads that one query may use, its own included.
  size_t session_count_max = 10000;
  size_t reserved_session_count = 0;    // So many more, for superusers.
  AuditLog* audit = nullptr;            // Outlives the engine; null: nothing is audited.
  telemetry::Tracer* tracer = nullptr;  // Outlives the engine; null: nothing is traced.
  // What the configuration says about parameters; never null.
  std::shared_ptr<ServerSettings> settings = std::make_shared<ServerSettings>();
  // Has the server read its configuration again, soon. Null: it cannot.
  void (*ask_for_reload)() = nullptr;
  // Asked once, when the catalog is empty: the password of the first superuser, `helios`. Empty:
  // none.
  std::function<Result<std::string>()> first_password;
  // Takes a backup of all data into a directory of this machine and says in a sentence what it has
  // done. Null: there are none.
  std::function<Result<std::string>(const BackupOrder&)> take_backup;
  // Begins a new key for data at rest, and says in a sentence what it has done. Null: data are not
  // encrypted.
  std::function<Result<std::string>()> rotate_key;
  // Returns when the archive has all commits so far and, if asked for, a new base copy. Says in a
  // sentence what it has done. Null: there is no archive.
  std::function<Result<std::string>(bool with_base, const std::function<bool()>& is_canceled)>
      archive_now;
  CoordinatorOptions coordinator;
  ReadServerView read_server_view;  // Null: those views are empty.
};

}  // namespace helios::compute
