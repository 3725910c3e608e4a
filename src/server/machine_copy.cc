#include "server/machine_copy.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "cluster/membership/membership.h"
#include "cluster/membership/recovery.h"
#include "cluster/membership/switchover.h"
#include "cluster/membership/timing.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/machine.h"
#include "common/sys/pause.h"
#include "server/member_host.h"
#include "server/storage_only.h"

namespace helios::server {
namespace {

using Kind = placement::CopyOrder::Kind;

constexpr uint64_t kCopyMemoryBytesMin = uint64_t{32} << 20;
constexpr size_t kWitnessMemoryBytes = size_t{8} << 20;
constexpr int64_t kRetryPauseUs = 2 * sys::kMicrosPerSecond;
constexpr int64_t kPacePauseUsMax = sys::kMicrosPerSecond / 10;
// The load is a mean over about so long.
constexpr double kLoadSeconds = 10;

}  // namespace

MachineCopy::MachineCopy(Shared& shared, uint32_t group)
    : shared_(shared), group_(group), config_(shared.config) {
  config_.data_dir = fmt::format("{}/groups/g{}", shared.config.data_dir, group);
  config_.group = group;
  thread_ = sys::Thread("copy", [this] { Run(); });
}

MachineCopy::~MachineCopy() {
  Stop();
  thread_.Join();
}

void MachineCopy::Obey(placement::CopyOrder order) {
  const sys::MutexLock lock(mutex_);
  order_ = std::move(order);
  changed_.notify_all();
}

void MachineCopy::Stop() {
  const sys::MutexLock lock(mutex_);
  is_stopping_ = true;
  changed_.notify_all();
}

void MachineCopy::Erase() {
  is_erasing_ = true;
  Stop();
}

void MachineCopy::Run() {
  while (true) {
    sys::MutexLock lock(mutex_);
    while (!is_stopping_ && !order_.has_value() && failure_.ok()) changed_.Wait(lock);
    if (is_stopping_) break;
    const std::optional<placement::CopyOrder> order = std::exchange(order_, std::nullopt);
    const Status failure = failure_;
    lock.Unlock();
    if (failure.ok()) {
      CarryOut(*order);
      continue;
    }
    Close();
    retry_us_ = cluster::DeadlineAfter(kRetryPauseUs);
    lock.Lock();
    failure_ = Status::Ok();
    if (std::exchange(problem_, failure.info().message) == failure.info().message) continue;
    sys::Log(sys::LogLevel::kWarning, "a copy is closed",
             {{"directory", config_.data_dir}, {"reason", problem_}});
  }
  HandOver("");
  Close();
  if (is_erasing_) {
    const Status removed = RemoveFolder();
    sys::Log(removed.ok() ? sys::LogLevel::kInfo : sys::LogLevel::kWarning,
             removed.ok() ? "a copy is erased" : "could not erase a copy",
             {{"directory", config_.data_dir},
              {"reason", removed.ok() ? "its group has other members" : removed.info().message}});
  }
  has_ended_ = true;
}

void MachineCopy::CarryOut(const placement::CopyOrder& order) {
  if (order.recovery_version > recovery_version_) Close();
  if (member_ == nullptr) {
    if (cluster::MonotonicUs() < retry_us_) return;
    if (const Status opened = Open(order); !opened.ok()) Fail(opened);
    return;
  }
  // After an error, the next order takes the step again.
  const Result<bool> must_leave = member_->Steer(order.add, order.remove);
  if ((must_leave.ok() && *must_leave) || !order.successor.empty()) HandOver(order.successor);
}

Status MachineCopy::Open(const placement::CopyOrder& order) {
  const bool is_member = sys::PathExists(config_.data_dir + "/GROUP");
  if (!is_member && IsSeed() && order.kind != Kind::kFound) {
    return Error(ErrorCode::kConfigFileError)
        .Message("it has restored data of g{}, and the group is there already", group_);
  }
  if (!is_member && order.kind == Kind::kKeep) {
    // Its first start was interrupted. Without the folder, it is ordered to join.
    is_erasing_ = true;
    is_stopping_ = true;
    return Status::Ok();
  }
  HELIOS_TRY(sys::MakeDirectories(config_.data_dir));
  HELIOS_TRY(sys::SyncDirectory(shared_.config.data_dir + "/groups"));
  config_.memory_limit_bytes =
      std::max(shared_.config.memory_limit_bytes / shared_.copy_count_max, kCopyMemoryBytesMin);
  HELIOS_TRY(cluster::RecoverAlone(OptionsFor(order), order.recovery_version));
  recovery_version_ = order.recovery_version;
  HELIOS_TRY(link_, cluster::ClusterLink::Open({.directory = config_.data_dir,
                                                .group = group_,
                                                .groups = {{0, config_.cluster}},
                                                .secret_file = config_.group_secret_file,
                                                .remotes = shared_.remotes}));
  is_closing_ = false;
  HELIOS_TRY(auto member, cluster::GroupNode::Open(OptionsFor(order), *this, is_stopping_));
  if (order.is_witness) ForgetProblem();
  const sys::MutexLock lock(member_mutex_);
  member_ = std::move(member);
  return Status::Ok();
}

cluster::GroupOptions MachineCopy::OptionsFor(const placement::CopyOrder& order) {
  cluster::GroupOptions options = GroupOptionsOf(config_);
  options.self = placement::MemberAddress(shared_.address, group_);
  options.routes = shared_.routes;
  options.route = fmt::format("g{}", group_);
  options.pace = [this](size_t byte_count) { return Pace(byte_count); };
  if (order.is_witness) options.storage_bytes = kWitnessMemoryBytes;
  std::vector<std::string> addresses;
  for (const placement::Member& member : order.members) {
    addresses.push_back(placement::MemberAddress(member.machine, group_));
    if (member.is_witness && order.kind == Kind::kFound) options.witness = addresses.back();
  }
  if (order.kind == Kind::kFound) options.members = addresses;
  if (order.kind == Kind::kJoin) {
    std::erase(addresses, options.self);
    options.join = fmt::format("{}", fmt::join(addresses, ","));
    if (order.is_witness) options.witness = options.self;
  }
  return options;
}

Status MachineCopy::Pace(size_t byte_count) {
  const int64_t until_us = shared_.pace.Take(byte_count, cluster::MonotonicUs());
  while (!is_stopping_ && !is_closing_) {
    const int64_t left_us = until_us - cluster::MonotonicUs();
    if (left_us <= 0) return Status::Ok();
    sys::Pause(std::min(left_us, kPacePauseUsMax));
  }
  return Error(ErrorCode::kAdminShutdown).Message("the copy is being closed");
}

void MachineCopy::HandOver(const std::string& successor) {
  if (member_ == nullptr || !member_->HasSuccessor()) return;
  const Status status = cluster::SwitchOver(*member_, *link_, {successor, is_stopping_});
  if (!status.ok()) Fail(status);
  // An order that has come meanwhile was made for the old leader.
  const sys::MutexLock lock(mutex_);
  order_.reset();
}

void MachineCopy::Close() {
  is_closing_ = true;
  sys::MutexLock lock(member_mutex_);
  std::unique_ptr<cluster::GroupNode> member = std::move(member_);
  lock.Unlock();
  member.reset();
  link_.reset();
}

Status MachineCopy::RemoveFolder() const {
  if (!sys::PathExists(config_.data_dir)) return Status::Ok();
  // First: what a crash leaves must not look like a seed.
  HELIOS_TRY(sys::RemoveFile(config_.data_dir + "/CLUSTER"));
  HELIOS_TRY(sys::SyncDirectory(config_.data_dir));
  return sys::RemoveTree(config_.data_dir);
}

bool MachineCopy::IsSeed() const {
  // In this order: a member stores GROUP first, and loses it last.
  return sys::PathExists(config_.data_dir + "/CLUSTER") &&
         !sys::PathExists(config_.data_dir + "/GROUP") &&
         sys::PathExists(config_.data_dir + "/CLUSTER");
}

// --- what the group asks for

Status MachineCopy::OpenEngine(const OpenStorage& open_storage) {
  const storage::Node* node = nullptr;
  const auto open = [&](storage::NodeOptions options) {
    options.shared_memory = &shared_.memory;
    Result<std::unique_ptr<storage::Node>> opened = open_storage(options);
    if (opened.ok()) node = opened->get();
    return opened;
  };
  auto storage = OpenStorageOnly(config_, &writes_, *link_, open);
  if (!storage.ok()) {
    // Another leader would be refused by the cluster for the same reason.
    if (storage.status().Is(ErrorCode::kConfigFileError)) Fail(storage.status());
    return storage.status();
  }
  storage_ = std::move(storage).value();
  ForgetProblem();
  const sys::MutexLock lock(node_mutex_);
  node_ = node;
  return Status::Ok();
}

void MachineCopy::CloseEngine() {
  {
    const sys::MutexLock lock(node_mutex_);
    node_ = nullptr;
  }
  storage_.reset();
}

void MachineCopy::ServeGroup(const rpc::Frame& first, rpc::Channel& channel) {
  link_->Serve(first, channel);
}

void MachineCopy::ForgetProblem() {
  const sys::MutexLock lock(mutex_);
  problem_.clear();
}

void MachineCopy::Fail(const Status& cause) {
  const sys::MutexLock lock(mutex_);
  if (failure_.ok()) failure_ = cause;
  changed_.notify_all();
}

// --- reports

std::optional<storage::NodeMetrics> MachineCopy::ReadMetrics() {
  const sys::MutexLock lock(node_mutex_);
  if (node_ == nullptr) return std::nullopt;
  return node_->GetMetrics();
}

placement::CopyReport MachineCopy::Report() {
  placement::CopyReport report{.group = group_};
  sys::MutexLock lock(member_mutex_);
  if (member_ != nullptr) {
    member_->Report(&report);
  } else {
    cluster::Membership stored;
    const Result<bool> is_member = cluster::Membership::Load(config_.data_dir, &stored);
    if (is_member.ok() && *is_member) report.version = stored.version;
    report.is_seed = IsSeed();
    report.problem = placement::CopyReport::kNotOpenYet;
  }
  lock.Unlock();
  const std::optional<storage::NodeMetrics> metrics = ReadMetrics();
  // It leads for others only once its storage is open.
  if (!metrics.has_value()) report.term = 0;
  const uint64_t count =
      report.term == 0 ? 0 : metrics->commits + metrics->scans + metrics->point_reads;
  const int64_t now_us = cluster::MonotonicUs();
  const double seconds = static_cast<double>(now_us - counted_us_) / sys::kMicrosPerSecond;
  if (count < call_count_ || count == 0) {
    calls_per_second_ = 0;
  } else if (seconds > 0) {
    const double newest = static_cast<double>(count - call_count_) / seconds;
    const double weight = call_count_ == 0 ? 1 : std::min(seconds / kLoadSeconds, 1.0);
    calls_per_second_ += weight * (newest - calls_per_second_);
  }
  call_count_ = count;
  counted_us_ = now_us;
  report.calls_per_second = static_cast<uint64_t>(calls_per_second_);
  const sys::MutexLock problem_lock(mutex_);
  if (!problem_.empty()) report.problem = problem_;
  if (report.problem.empty() && metrics.has_value()) report.problem = writes_.Obstacle();
  return report;
}

cluster::GroupNode::Proposals MachineCopy::TakeProposals() {
  const sys::MutexLock lock(member_mutex_);
  if (member_ == nullptr) return {};
  const cluster::GroupNode::Proposals before = std::exchange(taken_, member_->proposals());
  // The member has begun anew.
  if (taken_.count < before.count || taken_.us < before.us) return taken_;
  return {taken_.count - before.count, taken_.us - before.us};
}

}  // namespace helios::server
