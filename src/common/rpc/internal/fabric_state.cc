#include "common/rpc/internal/fabric_state.h"

#include <utility>

#include "common/rpc/internal/bulk_channel.h"
#include "common/rpc/internal/libfabric.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/peer.h"
#include "common/sys/randomness.h"

namespace helios::rpc::internal {
namespace {

constexpr int64_t kAvoidUs = 600 * sys::kMicrosPerSecond;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

// One for the process, as the library is.
std::atomic<std::shared_ptr<FabricState>>& CurrentState() {
  static std::atomic<std::shared_ptr<FabricState>> state;
  return state;
}

}  // namespace

FabricState::FabricState(const Fabric::Options& options)
    : options_(options),
      hello_{.providers = options.providers,
             .process = sys::SecureRandomBytes(16),
             .neighbourhood = sys::NeighbourhoodName()},
      bulk_channel_gauge_(sys::Metrics().AddGauge(
          "heliosdb_fabric_lanes", "Bulk channels over libfabric that hold a buffer here")),
      failure_counter_(
          sys::Metrics().AddCounter("heliosdb_fabric_failures_total",
                                    "Bulk channels over libfabric that did not open, or broke")) {}

std::shared_ptr<FabricState> FabricState::Current() { return CurrentState().load(); }

void FabricState::SetCurrent(std::shared_ptr<FabricState> state) {
  CurrentState().store(std::move(state));
}

Status FabricState::Load() {
  HELIOS_TRY(LoadLibfabric());
  RemoveSharedLitter();
  is_loaded_.store(true);
  return Status::Ok();
}

void FabricState::Stop() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  thread_.Join();
}

bool FabricState::MayOpenBulkChannel(const std::string& process) {
  const sys::MutexLock lock(mutex_);
  if (is_stopping_) return false;
  if (!std::exchange(is_started_, true)) thread_ = sys::Thread("fabric", [this] { Run(); });
  const auto avoided = avoided_until_us_.find(process);
  return is_loaded_.load() && (avoided == avoided_until_us_.end() || avoided->second <= NowUs());
}

void FabricState::NoteFailure(const std::string& process, const std::string& host,
                              Provider provider, const Status& cause) {
  failure_counter_.Add();
  const int64_t now_us = NowUs();
  {
    const sys::MutexLock lock(mutex_);
    std::erase_if(avoided_until_us_, [&](const auto& entry) { return entry.second <= now_us; });
    if (!avoided_until_us_.emplace(process, now_us + kAvoidUs).second) return;
  }
  sys::Log(sys::LogLevel::kInfo, "bulk data go over the ordinary transport",
           {{"peer", host}, {"fabric", ProviderName(provider)}, {"reason", cause.info().message}});
}

FabricState::Permit FabricState::TakePermit() {
  const int count_before = bulk_channel_count_.fetch_add(1);
  bulk_channel_gauge_.Add(1);
  Permit permit(this);
  if (count_before >= options_.bulk_channel_count_max) return nullptr;
  // With the lock, so that the thread is not between its look at the count and its wait.
  const sys::MutexLock lock(mutex_);
  if (count_before == 0) changed_.notify_all();
  return permit;
}

void FabricState::ReturnPermit::operator()(FabricState* state) const {
  state->bulk_channel_gauge_.Add(-1);
  state->bulk_channel_count_.fetch_sub(1);
}

void FabricState::AddSweeper(const void* owner, std::function<void()> close_idle) {
  const sys::MutexLock lock(sweep_mutex_);
  sweepers_[owner] = std::move(close_idle);
}

void FabricState::RemoveSweeper(const void* owner) {
  const sys::MutexLock lock(sweep_mutex_);
  sweepers_.erase(owner);
}

void FabricState::Run() {
  if (const Status loaded = Load(); !loaded.ok()) {
    sys::Log(sys::LogLevel::kInfo, "bulk data go over the ordinary transport",
             {{"reason", loaded.info().message}});
    return;
  }
  while (true) {
    {
      sys::MutexLock lock(mutex_);
      if (is_stopping_) return;
      const bool has_bulk_channels = bulk_channel_count_.load() > 0;
      (void)changed_.WaitUntil(
          lock, has_bulk_channels ? NowUs() + options_.idle_us / 2 : sys::kNoDeadline);
    }
    const sys::MutexLock lock(sweep_mutex_);
    for (const auto& [owner, close_idle] : sweepers_) close_idle();
  }
}

}  // namespace helios::rpc::internal
