#include "server/embedded.h"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "cdc/subscriber/launcher.h"
#include "cdc/subscriber/new_history.h"
#include "cluster/membership/first_group_lease.h"
#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/machine.h"
#include "dialect/all/dialects.h"
#include "query/engine/engine.h"
#include "query/exec/step_executor.h"
#include "query/exec/worker_pool.h"
#include "server/alerts.h"
#include "server/archive_service.h"
#include "server/backup_offer.h"
#include "server/cluster_config.h"
#include "server/cluster_storage.h"
#include "server/compute_lease.h"
#include "server/coordinator_options.h"
#include "server/encryption_report.h"
#include "server/first_password.h"
#include "server/local_groups.h"
#include "server/machine_views.h"
#include "server/spill_directory.h"
#include "server/storage_metrics.h"
#include "server/storage_only.h"
#include "server/watchers.h"
#include "storage/node/data_store.h"
#include "storage/node/node.h"
#include "storage_api/local_transport.h"

namespace helios::server {
namespace {

// Of the memory limit: caches and write buffers of storage, its lock table, and the rest for
// queries.
constexpr uint64_t kStoragePercent = 45;
constexpr uint64_t kLockPercent = 5;
constexpr uint64_t kLockBytesMax = uint64_t{1} << 30;
// Without storage, queries get so much. The rest is for messages, and for what nobody counts.
constexpr uint64_t kComputePercent = 85;

class Embedded final : public EmbeddedNode {
 public:
  explicit Embedded(cluster::ClusterLink* link) : link_(link) {}
  ~Embedded() override {
    subscriptions_.reset();
    engine_.reset();
    through_bytes_.reset();
    cluster_storage_.reset();
    if (groups_ != nullptr) groups_->Close();
  }

  Status Open(const ServerConfig& config, uint16_t pg_port, WriteState* writes,
              cluster::ClusterLink* cluster, const OpenStorage& open_storage) {
    pg_port_ = pg_port;
    const uint64_t percent_bytes = config.memory_limit_bytes / 100;
    const uint64_t lock_bytes = std::min(percent_bytes * kLockPercent, kLockBytesMax);
    const uint64_t storage_bytes = StorageBytes(config);
    storage::NodeOptions node_options;
    node_options.directory = config.data_dir;
    node_options.encryption = encryption_ = config.encryption;
    node_options.memory_bytes = storage_bytes;
    node_options.lock_memory_bytes = lock_bytes;
    node_options.is_archived = config.archive.is_on();
    node_options.keeps_only_metadata = config.only_metadata;
    if (cluster != nullptr) {
      HELIOS_TRY(cluster->Identify());
      node_options.groups = cluster;
    } else {
      HELIOS_TRY(MakeGroups(&node_options));
    }
    HELIOS_TRY(spill_, SpillDirectory::Open(config.data_dir + "/spill",
                                            /*encrypts=*/config.encryption != nullptr));
    if (node_options.groups != nullptr) {
      // The engine, with threads of its own, is opened later.
      workers_.emplace(config.thread_count - 1);
      steps_.emplace(exec::StepExecutor::Options{.workers = &*workers_, .spill = spill_.get()});
      node_options.steps = &*steps_;
    }
    HELIOS_TRY(node_, open_storage(node_options));
    HELIOS_TRY(const bool through_bytes, cluster != nullptr ? Result<bool>(false) : WantsBytes());
    if (groups_ != nullptr) HELIOS_TRY(groups_->Open(*node_, node_options, through_bytes));
    if (cluster != nullptr) {
      cluster_storage_ = std::make_unique<ClusterStorage>(*cluster, DataGroupsOf(config));
      HELIOS_TRY(cluster_storage_->Open(*node_));
    }
    compute::EngineOptions options;
    HELIOS_TRY(options.storage, ConnectStorage(through_bytes));
    options.keeps_tables_in_data_groups = config.only_metadata;
    options.memory_limit_bytes = config.memory_limit_bytes - storage_bytes - lock_bytes;
    options.first_password = [&config] { return FirstPassword(config); };
    options.coordinator = OfferCoordinator(config, pg_port, cluster, *node_);
    OfferBackups(config, node_options.groups, &options);
    if (encryption_ != nullptr) options.rotate_key = [this] { return RotateKey(*encryption_); };
    HELIOS_TRY(OpenEngine(config, std::move(options)));
    if (!node_->is_follower() && sys::PathExists(config.data_dir + storage::kCopyName)) {
      HELIOS_TRY(subscriber::BeginNewHistory(*engine_));
      HELIOS_TRY(sys::RemoveFile(config.data_dir + storage::kCopyName));
      HELIOS_TRY(sys::SyncDirectory(config.data_dir));
    }
    // Not earlier: the first base copy of new data has to hold their first catalog.
    HELIOS_TRY(archive_, ArchiveService::Open(config, *node_));
    metrics_.emplace(*node_, *spill_, *writes, config.data_dir);
    watch_.emplace(*node_, config.data_dir, writes);
    subscriptions_ = subscriber::StartLauncher(*engine_);
    return Status::Ok();
  }

  // For the role compute.
  Status OpenWithoutData(const ServerConfig& config, uint16_t pg_port,
                         cluster::ClusterLink& cluster) {
    pg_port_ = pg_port;
    encryption_ = config.encryption;
    HELIOS_TRY(cluster.Identify());
    HELIOS_TRY(lease_, cluster::FirstGroupLease::Open(cluster.WayToFirstGroup()));
    HELIOS_TRY(spill_, SpillDirectory::Open(config.data_dir + "/spill",
                                            /*encrypts=*/config.encryption != nullptr));
    cluster_storage_ = std::make_unique<ClusterStorage>(cluster, DataGroupsOf(config));
    HELIOS_TRY(cluster_storage_->Open(*lease_, config.machine.reads_followers));
    compute::EngineOptions options;
    options.storage = &cluster_storage_->storage();
    options.has_remote_catalog = true;
    options.coordinator = JoinCoordinator(
        config, pg_port, cluster, compute_lease_.emplace(*lease_, cluster_storage_->storage()));
    options.keeps_tables_in_data_groups = lease_->leader().keeps_only_metadata;
    options.memory_limit_bytes = config.memory_limit_bytes / 100 * kComputePercent;
    options.first_password = []() -> Result<std::string> {
      return Error(ErrorCode::kCannotConnectNow).Message("the metadata group has no catalog yet");
    };
    OfferBackups(config, &cluster, &options);
    return OpenEngine(config, std::move(options));
  }

  Status status() const override {
    return compute_lease_.has_value() ? compute_lease_->failure() : Status::Ok();
  }

  compute::Engine* engine() override { return engine_.get(); }

  Status Configure(const ServerConfig& config) override {
    watchers_.Reload();
    return settings_->Replace(
        {{"port", std::to_string(pg_port_)},
         {"data_directory", config.data_dir},
         {"listen_addresses", fmt::format("{}", fmt::join(config.listen, ","))},
         {"max_connections", std::to_string(config.connection_count_max)},
         {"superuser_reserved_connections", std::to_string(config.reserved_connection_count)},
         {"max_prepared_transactions", std::to_string(config.prepared_count_max)},
         {"unix_socket_directories", fmt::format("{}", fmt::join(config.socket_dirs, ","))},
         {"unix_socket_permissions", fmt::format("{:04o}", config.socket_permissions)},
         {"ssl", config.tls == TlsSetting::kOff ? "off" : "on"}},
        config.session_settings);
  }

 private:
  // `options` has what depends on the roles.
  Status OpenEngine(const ServerConfig& config, compute::EngineOptions options) {
    HELIOS_TRY(Configure(config));
    if (groups_ != nullptr) options.data_groups = &groups_->tables();
    if (cluster_storage_ != nullptr) options.data_groups = &cluster_storage_->groups();
    options.library = &sql::SystemLibraryOfDialects();
    options.spill = spill_.get();
    options.thread_count = config.thread_count;
    options.session_count_max = config.connection_count_max;
    options.reserved_session_count = config.reserved_connection_count;
    HELIOS_TRY(watchers_.Open(config, &options));
    options.settings = settings_;
    options.ask_for_reload = &sys::ServerSignals::AskForReload;
    options.read_server_view = [this](std::string_view view) {
      if (view == "helios_encryption") return EncryptionRows(encryption_.get());
      if (view == "helios_alerts") return AlertRows(sys::Metrics());
      if (view == "helios_machines" || view == "helios_copies") return MachineViewRows(view, link_);
      if (node_ == nullptr) return std::vector<compute::ServerViewRow>();
      if (view == "pg_stat_archiver") return archive_->PgStatArchiverRows();
      if (view == "helios_archive") return archive_->ArchiveRows();
      if (view == "helios_vector_indexes") return VectorIndexRows(*node_);
      return std::vector<compute::ServerViewRow>();
    };
    HELIOS_TRY(engine_, compute::CreateEngine(std::move(options)));
    return Status::Ok();
  }

  void OfferBackups(const ServerConfig& config, hidb::Groups* groups,
                    compute::EngineOptions* options) {
    if (config.archive.is_on()) {
      options->archive_now = [this](bool with_base, const std::function<bool()>& is_canceled) {
        return archive_->ArchiveNow(with_base, is_canceled);
      };
    }
    BackupSources sources{.node = node_.get(), .groups = groups};
    if (groups_ != nullptr) sources.data_groups = &groups_->tables();
    if (cluster_storage_ != nullptr) sources.data_groups = &cluster_storage_->groups();
    options->take_backup = [this, sources](const compute::BackupOrder& order) {
      Result<std::string> told = TakeOrderedBackup(sources, order);
      if (told.ok() && archive_ != nullptr) archive_->NoteBackup();
      return told;
    };
  }

  // For tests that ask for them: several groups in this process share the memory of one.
  Status MakeGroups(storage::NodeOptions* options) {
    const char* const wish = std::getenv("HELIOSDB_GROUPS");
    const char* const shards = std::getenv("HELIOSDB_SHARDS");
    if (wish == nullptr && shards == nullptr) return Status::Ok();
    HELIOS_TRY(groups_,
               LocalGroups::Make(wish == nullptr ? "" : wish, shards == nullptr ? "" : shards));
    sys::Log(sys::LogLevel::kWarning, "tables lie in several groups of this process, for a test");
    options->groups = groups_.get();
    options->background_maintenance = false;
    options->memory_bytes /= groups_->count();
    options->lock_memory_bytes /= groups_->count();
    return Status::Ok();
  }

  // Whether a test asks for messages where calls would go straight to a node.
  static Result<bool> WantsBytes() {
    const char* const fragments = std::getenv("HELIOSDB_FRAGMENTS");
    if (fragments == nullptr) return false;
    if (std::string_view(fragments) != "bytes") {
      return Error(ErrorCode::kConfigFileError)
          .Message("HELIOSDB_FRAGMENTS is \"{}\", and can only be \"bytes\"", fragments)
          .Hint("It is for tests of HeliosDB itself. Leave it out.");
    }
    sys::Log(sys::LogLevel::kWarning,
             "every call of storage is written to bytes and read back, for a test");
    return true;
  }

  Result<hidb::StorageService*> ConnectStorage(bool through_bytes) {
    if (cluster_storage_ != nullptr) return &cluster_storage_->storage();
    // The messages of several groups begin behind the router: they do not say which row has which
    // slot.
    if (groups_ != nullptr) return &groups_->router();
    if (!through_bytes) return node_.get();
    HELIOS_TRY(through_bytes_, hidb::StorageThroughBytes(*node_, &message_memory_));
    return through_bytes_.get();
  }

  cluster::ClusterLink* const link_;  // Null: there are no other groups.
  // Closed in reverse: the engine, then what it stands on.
  std::shared_ptr<kv::Encryption> encryption_;  // Null: files are plain.
  std::unique_ptr<SpillDirectory> spill_;
  std::optional<exec::WorkerPool> workers_;  // Of `steps_`.
  std::optional<exec::StepExecutor> steps_;  // Nothing: there are no other groups.
  std::unique_ptr<LocalGroups> groups_;      // Null but in tests.
  std::unique_ptr<storage::Node> node_;
  std::unique_ptr<ArchiveService> archive_;
  std::unique_ptr<cluster::FirstGroupLease> lease_;  // Instead of the node, with the role compute.
  std::unique_ptr<ClusterStorage> cluster_storage_;  // Null: there are no other groups.
  std::optional<ComputeLease> compute_lease_;
  MemoryTracker message_memory_{"messages", /*limit_bytes=*/size_t{1} << 30};
  std::unique_ptr<hidb::StorageService> through_bytes_;  // Null: compute calls the node.
  Watchers watchers_;
  std::unique_ptr<compute::Engine> engine_;
  std::unique_ptr<subscriber::Launcher> subscriptions_;  // Null: another server runs them.
  std::optional<StorageMetrics> metrics_;
  std::optional<StorageWatch> watch_;
  const std::shared_ptr<compute::ServerSettings> settings_ =
      std::make_shared<compute::ServerSettings>();
  uint16_t pg_port_ = 0;
};

}  // namespace

size_t StorageBytes(const ServerConfig& config) {
  return config.memory_limit_bytes / 100 * kStoragePercent;
}

Result<std::unique_ptr<EmbeddedNode>> EmbeddedNode::Open(const ServerConfig& config,
                                                         uint16_t pg_port, WriteState* writes,
                                                         cluster::ClusterLink* cluster,
                                                         const OpenStorage& open_storage) {
  if (config.only_stores) return OpenStorageOnly(config, writes, *cluster, open_storage);
  auto node = std::make_unique<Embedded>(cluster);
  HELIOS_TRY(config.only_computes ? node->OpenWithoutData(config, pg_port, *cluster)
                                  : node->Open(config, pg_port, writes, cluster, open_storage));
  return std::unique_ptr<EmbeddedNode>(std::move(node));
}

}  // namespace helios::server
