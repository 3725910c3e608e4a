#include "cluster/membership/placement_service.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "cluster/placement/codec.h"
#include "cluster/placement/coordinator.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/metrics.h"
#include "storage_api/groups.h"

namespace helios::cluster {
namespace {

constexpr int64_t kNextFrameTimeoutUs = 30 * sys::kMicrosPerSecond;

}  // namespace

// Group 0 keeps a name for the data of each group, and replaces it only for who knows the old one.
// The map lies in the place of its own name. An empty name is as good as none.
class PlacementService::Store final : public placement::MapStore {
 public:
  explicit Store(hidb::StorageService& storage) : names_(storage.across_groups()) {}

  Result<std::string> Read() override { return names_.RegisterData({}); }
  Status Replace(const std::string& old_bytes, const std::string& new_bytes) override {
    HELIOS_TRY(const std::string stored, names_.RegisterData({0, new_bytes, old_bytes}));
    if (stored == new_bytes) return Status::Ok();
    return Error(ErrorCode::kSerializationFailure).Message("the map of machines has changed");
  }
  Result<bool> KnowsData(uint32_t group) override {
    HELIOS_TRY(const std::string name, names_.RegisterData({.group = group}));
    return !name.empty();
  }

 private:
  hidb::GroupTransactions& names_;
};

PlacementService::PlacementService(placement::Settings settings, GroupAddresses fixed,
                                   OnGroups on_groups)
    : settings_(settings), fixed_(std::move(fixed)), on_groups_(std::move(on_groups)) {
  AddMetrics();
}

PlacementService::~PlacementService() { sys::Metrics().RemoveCallbacks(this); }

void PlacementService::Open(hidb::StorageService& storage, std::string cluster) {
  const sys::MutexLock lock(mutex_);
  cluster_ = std::move(cluster);
  store_ = std::make_unique<Store>(storage);
  if (const Status opened = FindCoordinator().status(); !opened.ok()) {
    sys::Log(sys::LogLevel::kError, "groups on machines cannot be reached",
             {{"reason", opened.info().message}});
  }
}

void PlacementService::Close() {
  const sys::MutexLock lock(mutex_);
  coordinator_.reset();
  store_.reset();
}

Result<placement::Coordinator*> PlacementService::FindCoordinator() {
  if (coordinator_ != nullptr) return coordinator_.get();
  if (store_ == nullptr) {
    return Error(ErrorCode::kCannotConnectNow)
        .Message("this server does not lead the metadata group now");
  }
  placement::Coordinator::Options options{.cluster = cluster_,
                                          .settings = settings_,
                                          .store = store_.get(),
                                          .clock = &sys::SystemClock()};
  for (const auto& [group, addresses] : fixed_) options.foreign_groups.insert(group);
  HELIOS_TRY(coordinator_, placement::Coordinator::Open(std::move(options)));
  Announce();
  return coordinator_.get();
}

void PlacementService::Announce() {
  const placement::Map& map = coordinator_->map();
  if (std::exchange(announced_version_, map.version) == map.version) return;
  groups_ = fixed_;
  for (const placement::Group& group : map.groups) {
    std::vector<placement::Member> members = group.members;
    const placement::Move& move = group.move;
    if (move.is_under_way() && move.to.machine != move.from) members.push_back(move.to);
    for (const placement::Member& member : members) {
      if (member.is_witness) continue;
      groups_[group.number].push_back(placement::MemberAddress(member.machine, group.number));
    }
  }
  on_groups_(groups_);
}

Result<rpc::Frame> PlacementService::AnswerFrame(const rpc::Frame& question,
                                                 uint64_t* told_version) {
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(placement::Coordinator* const coordinator, FindCoordinator());
  if (question.kind == static_cast<uint8_t>(FrameKind::kClusterCommand)) {
    HELIOS_TRY(const auto command, placement::Decode<placement::Command>(question.body));
    HELIOS_TRY(const placement::Overview overview, coordinator->Obey(command));
    return rpc::Frame{static_cast<uint8_t>(FrameKind::kOverview), placement::Encode(overview)};
  }
  if (question.kind != static_cast<uint8_t>(FrameKind::kMachineReport)) {
    return Error(ErrorCode::kProtocolViolation).Message("a message about machines makes no sense");
  }
  HELIOS_TRY(auto report, placement::Decode<placement::MachineReport>(question.body));
  HELIOS_TRY(rpc::ParseAddress(report.machine.address));
  HELIOS_TRY(placement::Orders orders, coordinator->TakeReport(std::move(report)));
  Announce();
  if (std::exchange(*told_version, orders.map_version) != orders.map_version) {
    for (const auto& [group, addresses] : groups_) orders.places.push_back({group, addresses});
  }
  return rpc::Frame{static_cast<uint8_t>(FrameKind::kOrders), placement::Encode(orders)};
}

void PlacementService::Serve(const rpc::Frame& first, rpc::Channel& channel) {
  uint64_t told_version = 0;
  Result<rpc::Frame> question = first;
  for (; question.ok(); question = channel.Read(DeadlineAfter(kNextFrameTimeoutUs))) {
    const Result<rpc::Frame> answer = AnswerFrame(*question, &told_version);
    if (!answer.ok()) return Refuse(channel, answer.status());
    Answer(channel, static_cast<FrameKind>(answer->kind), answer->body);
  }
}

Result<placement::Overview> PlacementService::Describe() {
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(placement::Coordinator* const coordinator, FindCoordinator());
  return coordinator->Describe();
}

// The registry asks for one after the other, in the order of their coming: the first one reads for
// all. They are 0 at servers that do not lead.
void PlacementService::AddMetrics() {
  sys::Metrics().AddCallback("heliosdb_cluster_machines", "Machines of the cluster", this, [this] {
    const sys::MutexLock lock(mutex_);
    shown_ = coordinator_ == nullptr ? placement::Overview() : coordinator_->Describe();
    return static_cast<double>(shown_.machines.size());
  });
  sys::Metrics().AddCallback("heliosdb_cluster_machines_down",
                             "Machines that should hold copies, and do not report", this, [this] {
                               return static_cast<double>(std::ranges::count_if(
                                   shown_.machines, [](const placement::MachineOverview& machine) {
                                     return !machine.is_up && machine.StateName() != "drained";
                                   }));
                             });
  const auto add = [this](const char* name, const char* help, const uint64_t* count) {
    sys::Metrics().AddCallback(name, help, this, [count] { return static_cast<double>(*count); });
  };
  add("heliosdb_cluster_groups", "Data groups on machines", &shown_.group_count);
  add("heliosdb_cluster_groups_leaderless", "Groups on machines that nobody leads",
      &shown_.leaderless_count);
  add("heliosdb_cluster_groups_degraded", "Groups on machines with a member that is down or behind",
      &shown_.degraded_count);
  add("heliosdb_cluster_groups_moving", "Groups that get a member on another machine",
      &shown_.moving_count);
}

}  // namespace helios::cluster
