#include "server/machine.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/membership/cluster_file.h"
#include "cluster/membership/identity.h"
#include "cluster/membership/leader_client.h"
#include "cluster/membership/timing.h"
#include "cluster/placement/codec.h"
#include "common/rpc/acceptor.h"
#include "common/rpc/backoff.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/machine.h"
#include "common/sys/metrics.h"
#include "common/sys/net.h"
#include "common/sys/pause.h"
#include "common/sys/process_usage.h"
#include "server/cluster_config.h"
#include "server/machine_copy.h"
#include "server/storage_only.h"
#include "server/version.h"

namespace helios::server {
namespace {

constexpr int64_t kReportIntervalUs = sys::kMicrosPerSecond / 4;
constexpr int64_t kRetryPauseUsMax = 2 * sys::kMicrosPerSecond;
constexpr int64_t kStopPauseUs = sys::kMicrosPerSecond / 100;

// The file MACHINE. It has the form of the file CLUSTER, with group 0 for none.
Result<cluster::ClusterFile> LoadIdentity(const std::string& directory) {
  const std::string path = directory + "/MACHINE";
  if (!sys::PathExists(path)) return cluster::ClusterFile{.data = cluster::RandomName()};
  HELIOS_TRY(const std::string text, sys::ReadFile(path));
  Result<cluster::ClusterFile> identity = cluster::ClusterFile::Decode(text);
  if (identity.ok()) return identity;
  return Error(ErrorCode::kDataCorrupted)
      .Message("the file MACHINE of the data directory is damaged")
      .Hint("Remove it: the cluster knows the machine by its address, too.");
}

class RunningMachine final : public Machine {
 public:
  explicit RunningMachine(Callbacks callbacks) : callbacks_(std::move(callbacks)) {}

  ~RunningMachine() override {
    is_stopping_ = true;
    thread_.Join();
    sys::Metrics().RemoveCallbacks(this);
    copies_.clear();
    if (acceptor_ != nullptr) acceptor_->Stop();
  }

  Status Open(const ServerConfig& config, rpc::Routes* port) {
    shared_.config = config;
    SetMemoryBounds(config.memory_limit_bytes, &shared_.memory);
    HELIOS_TRY(shared_.address, ReachableAddress(config, config.cluster));
    HELIOS_TRY(tls_, cluster::ReadSecret({.secret_file = config.group_secret_file}));
    HELIOS_TRY(const rpc::Address own, rpc::ParseAddress(shared_.address));
    if (tls_ == nullptr && !sys::IsLoopbackHost(own.host)) {
      return Error(ErrorCode::kConfigFileError)
          .Message("a cluster over a network needs --group-secret-file")
          .Hint("All servers of the cluster have the same file, readable by the server alone.");
    }
    shared_.routes = port == nullptr ? &own_port_ : port;
    if (port == nullptr) {
      HELIOS_TRY(acceptor_,
                 rpc::Acceptor::Open(shared_.address, tls_.get(),
                                     [this](rpc::Channel& channel) { own_port_.Serve(channel); }));
    }
    HELIOS_TRY(identity_, LoadIdentity(config.data_dir));
    HELIOS_TRY(sys::MakeDirectories(config.data_dir + "/groups"));
    HELIOS_TRY(StoreIdentity());
    shared_.remotes = std::make_shared<cluster::RemoteGroups>(tls_.get());
    coordinator_.emplace(config.cluster, tls_.get());
    HELIOS_TRY(FindFolders());
    AddMetrics();
    thread_ = sys::Thread("machine", [this] { Run(); });
    return Status::Ok();
  }

 private:
  Status StoreIdentity() const {
    return sys::WriteFileAtomically(shared_.config.data_dir + "/MACHINE", identity_.Encode());
  }

  Status FindFolders() {
    HELIOS_TRY(const std::vector<std::string> names,
               sys::ListDirectory(shared_.config.data_dir + "/groups"));
    for (const std::string& name : names) {
      const Result<uint32_t> group = ParseGroupName(name);
      if (group.ok()) copies_[*group] = std::make_unique<MachineCopy>(shared_, *group);
    }
    return Status::Ok();
  }

  void Run() {
    std::string last_problem;
    while (!is_stopping_) {
      const int64_t begun_us = cluster::MonotonicUs();
      const Status status = Exchange();
      if (status.Is(ErrorCode::kConfigFileError)) {
        callbacks_.fail(status);
        break;
      }
      const std::string problem = status.ok() ? "" : status.info().message;
      if (std::exchange(last_problem, problem) != problem && !status.ok()) {
        sys::Log(sys::LogLevel::kWarning, "waiting for the metadata group", {{"reason", problem}});
      }
      const int64_t backoff_us =
          status.ok() ? 0 : rpc::BackoffUs(cluster::MonotonicUs() - begun_us, kRetryPauseUsMax);
      sys::Pause(std::max(kReportIntervalUs, backoff_us));
    }
    // The coordinator is to send no leads here meanwhile.
    if (last_problem.empty()) static_cast<void>(coordinator_->Report(MakeReport()).ok());
    for (const auto& [group, copy] : copies_) copy->Stop();
    for (const auto& [group, copy] : copies_) {
      while (!copy->has_ended()) sys::Pause(kStopPauseUs);
    }
  }

  placement::MachineReport MakeReport() {
    std::erase_if(copies_, [](const auto& entry) { return entry.second->has_ended(); });
    const std::string& directory = shared_.config.data_dir;
    const Result<uint64_t> free_bytes = sys::FreeDiskBytes(directory);
    placement::MachineReport report{.cluster = identity_.cluster,
                                    .machine = {.address = shared_.address,
                                                .name = identity_.data,
                                                .zone = shared_.config.machine.zone},
                                    .release = kSourceVersion,
                                    .disk_bytes = sys::DiskBytes(directory),
                                    .free_bytes = free_bytes.ok() ? *free_bytes : 0,
                                    .is_stopping = is_stopping_};
    cluster::GroupNode::Proposals commits;
    for (const auto& [group, copy] : copies_) {
      report.copies.push_back(copy->Report());
      const cluster::GroupNode::Proposals own = copy->TakeProposals();
      commits.count += own.count;
      commits.us += own.us;
    }
    uint64_t disk_bytes = 0;
    for (const placement::CopyReport& copy : report.copies) disk_bytes += copy.bytes;
    shared_.memory.disk_bytes = disk_bytes;
    shared_.pace.Observe(commits.count, commits.us);
    return report;
  }

  Status Exchange() {
    HELIOS_TRY(placement::Orders orders, coordinator_->Report(MakeReport()));
    if (identity_.cluster.empty()) {
      identity_.cluster = orders.cluster;
      if (const Status stored = StoreIdentity(); !stored.ok()) callbacks_.fail(stored);
    }
    // A leader of group 0 that has been replaced may still answer.
    if (orders.map_version < map_version_) return Status::Ok();
    const bool is_first = std::exchange(map_version_, orders.map_version) == 0;
    if (is_first || !orders.places.empty()) {
      cluster::GroupAddresses groups{{0, shared_.config.cluster}};
      for (placement::GroupPlace& place : orders.places) {
        groups.emplace(place.group, std::move(place.addresses));
      }
      shared_.remotes->Update(identity_.cluster, groups);
    }
    shared_.pace.SetLimit(orders.copy_bytes_per_second);
    shared_.copy_count_max = std::max<uint64_t>(orders.copy_count_max, 1);
    for (placement::CopyOrder& order : orders.copies) {
      const bool is_there = copies_.contains(order.group);
      if (!is_there && order.kind == placement::CopyOrder::Kind::kKeep) continue;
      std::unique_ptr<MachineCopy>& copy = copies_[order.group];
      if (!is_there) copy = std::make_unique<MachineCopy>(shared_, order.group);
      copy->Obey(std::move(order));
    }
    for (const uint32_t group : orders.erased) {
      if (const auto found = copies_.find(group); found != copies_.end()) found->second->Erase();
    }
    if (is_first) callbacks_.on_ready();
    return Status::Ok();
  }

  void AddMetrics() {
    const placement::CopyPace& pace = shared_.pace;
    sys::Metrics().AddCounterCallback(
        "heliosdb_machine_copied_bytes_total",
        "Bytes of groups' data that have left or reached this machine", this,
        [&pace] { return static_cast<double>(pace.copied_bytes()); });
    sys::Metrics().AddCallback("heliosdb_machine_copy_rate_bytes",
                               "Bytes per second that they may take now; less while commits suffer",
                               this,
                               [&pace] { return static_cast<double>(pace.bytes_per_second()); });
  }

  const Callbacks callbacks_;
  std::unique_ptr<sys::TlsContext> tls_;  // Null: no encryption.
  rpc::Routes own_port_;
  MachineCopy::Shared shared_;
  std::unique_ptr<rpc::Acceptor> acceptor_;
  std::atomic<bool> is_stopping_{false};
  // --- of the thread
  cluster::ClusterFile identity_;
  std::optional<cluster::LeaderClient> coordinator_;
  uint64_t map_version_ = 0;
  std::map<uint32_t, std::unique_ptr<MachineCopy>> copies_;
  sys::Thread thread_;
};

}  // namespace

Result<std::unique_ptr<Machine>> Machine::Open(const ServerConfig& config, Callbacks callbacks,
                                               rpc::Routes* port) {
  auto machine = std::make_unique<RunningMachine>(std::move(callbacks));
  HELIOS_TRY(machine->Open(config, port));
  return std::unique_ptr<Machine>(std::move(machine));
}

}  // namespace helios::server
