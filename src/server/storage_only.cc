#include "server/storage_only.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "query/exec/step_executor.h"
#include "query/exec/worker_pool.h"
#include "server/spill_directory.h"
#include "server/storage_metrics.h"
#include "storage/node/node.h"

namespace helios::server {
namespace {

// Of the memory limit. The rest is for requests, for what queries do here, and for what nobody
// counts.
constexpr uint64_t kStoragePercent = 75;
constexpr uint64_t kLockPercent = 5;
constexpr uint64_t kLockBytesMax = uint64_t{1} << 30;
// What a step of a scan may hold before it goes to disk.
constexpr uint64_t kOperatorPercent = 5;
constexpr uint64_t kOperatorBytesMin = uint64_t{8} << 20;
constexpr uint64_t kOperatorBytesMax = uint64_t{256} << 20;

class StorageOnly final : public EmbeddedNode {
 public:
  explicit StorageOnly(cluster::ClusterLink& cluster) : cluster_(cluster) {}
  ~StorageOnly() override { cluster_.CloseStorage(); }

  Status Open(const ServerConfig& config, WriteState* writes, const OpenStorage& open_storage) {
    HELIOS_TRY(cluster_.Identify());
    const uint64_t percent_bytes = config.memory_limit_bytes / 100;
    storage::NodeOptions options;
    options.directory = config.data_dir;
    options.encryption = config.encryption;
    options.memory_bytes = percent_bytes * kStoragePercent;
    options.lock_memory_bytes = std::min(percent_bytes * kLockPercent, kLockBytesMax);
    options.groups = &cluster_;
    options.group = config.group;
    HELIOS_TRY(spill_, SpillDirectory::Open(config.data_dir + "/spill",
                                            /*encrypts=*/config.encryption != nullptr));
    workers_.emplace(config.thread_count - 1);
    steps_.emplace(exec::StepExecutor::Options{
        .workers = &*workers_,
        .spill = spill_.get(),
        .operator_memory_bytes =
            std::clamp(percent_bytes * kOperatorPercent, kOperatorBytesMin, kOperatorBytesMax)});
    options.steps = &*steps_;
    HELIOS_TRY(node_, open_storage(options));
    sys::MetricLabels labels;
    if (config.machine.is_machine) labels.emplace_back("group", "g" + std::to_string(config.group));
    metrics_.emplace(*node_, *spill_, *writes, config.data_dir, std::move(labels));
    watch_.emplace(*node_, config.data_dir, writes);
    cluster_.OpenStorage(*node_);
    return Status::Ok();
  }

  compute::Engine* engine() override { return nullptr; }
  // There are no sessions.
  Status Configure(const ServerConfig&) override { return Status::Ok(); }

 private:
  cluster::ClusterLink& cluster_;
  // Closed in reverse.
  std::unique_ptr<SpillDirectory> spill_;
  std::optional<exec::WorkerPool> workers_;
  std::optional<exec::StepExecutor> steps_;
  std::unique_ptr<storage::Node> node_;
  std::optional<StorageMetrics> metrics_;
  std::optional<StorageWatch> watch_;
};

}  // namespace

Result<std::unique_ptr<EmbeddedNode>> OpenStorageOnly(
    const ServerConfig& config, WriteState* writes, cluster::ClusterLink& cluster,
    const EmbeddedNode::OpenStorage& open_storage) {
  auto node = std::make_unique<StorageOnly>(cluster);
  HELIOS_TRY(node->Open(config, writes, open_storage));
  return std::unique_ptr<EmbeddedNode>(std::move(node));
}

void SetMemoryBounds(uint64_t limit_bytes, storage::SharedMemory* memory) {
  memory->storage_bytes = limit_bytes / 100 * kStoragePercent;
  memory->lock_bytes = std::min(limit_bytes / 100 * kLockPercent, kLockBytesMax);
}

}  // namespace helios::server
