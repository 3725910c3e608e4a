#include "cluster/membership/first_group_lease.h"

#include <string>
#include <utility>

#include "cluster/membership/storage_frames.h"
#include "cluster/membership/timing.h"
#include "storage_api/transport.h"

namespace helios::cluster {
namespace {

constexpr int64_t kRenewalIntervalUs = kLeaseUs / 12;
// Less than the lease, because the leader's clock may run faster.
constexpr int64_t kTrustedUs = kLeaseUs * 2 / 3;

}  // namespace

class FirstGroupLease::WatchedExchange final : public hidb::Exchange {
 public:
  WatchedExchange(FirstGroupLease& lease, std::unique_ptr<hidb::Exchange> exchange)
      : lease_(lease), exchange_(std::move(exchange)) {}

  Result<std::string> Next() override {
    Result<std::string> answer = exchange_->Next();
    if (!answer.ok()) return lease_.End(answer.status());
    return answer;
  }

 private:
  FirstGroupLease& lease_;
  const std::unique_ptr<hidb::Exchange> exchange_;
};

class FirstGroupLease::WatchedTransport final : public hidb::Transport {
 public:
  WatchedTransport(FirstGroupLease& lease, StorageTransport::Options way)
      : lease_(lease), transport_(std::move(way)) {}

  Result<std::unique_ptr<hidb::Exchange>> Send(std::string request) override {
    HELIOS_TRY(lease_.status());
    Result<std::unique_ptr<hidb::Exchange>> exchange = transport_.Send(std::move(request));
    if (!exchange.ok()) return lease_.End(exchange.status());
    return std::make_unique<WatchedExchange>(lease_, std::move(exchange).value());
  }

 private:
  FirstGroupLease& lease_;
  StorageTransport transport_;
};

Result<std::unique_ptr<FirstGroupLease>> FirstGroupLease::Open(StorageTransport::Options way) {
  std::unique_ptr<FirstGroupLease> lease(new FirstGroupLease());
  way.has_lease = true;
  hidb::RemoteStorage::Options options{
      .name = way.name, .remembers_catalog_version = true, .listener = &lease->calls_};
  HELIOS_TRY(lease->storage_,
             hidb::RemoteStorage::Open(std::make_unique<WatchedTransport>(*lease, std::move(way)),
                                       std::move(options)));
  if (lease->storage_->protocol_version() < kComputeNodesVersion) {
    return Error(ErrorCode::kConfigFileError)
        .Message("the metadata group serves no other compute nodes: its version is too old")
        .Hint("Update the servers of the metadata group first.");
  }
  HELIOS_TRY(lease->leader_, lease->storage_->across_groups().AskLeader());
  lease->thread_ = sys::Thread("lease", [&own = *lease] { own.Renew(); });
  return lease;
}

FirstGroupLease::~FirstGroupLease() {
  static_cast<void>(End(Error(ErrorCode::kAdminShutdown).Message("it is given up")).ok());
  thread_.Join();
}

Status FirstGroupLease::status() const {
  if (!has_ended_.load(std::memory_order_acquire)) return Status::Ok();
  const sys::MutexLock lock(mutex_);
  return end_;
}

Status FirstGroupLease::End(const Status& cause) {
  const sys::MutexLock lock(mutex_);
  if (!end_.ok()) return end_;
  const ErrorInfo& info = cause.info();
  end_ = Error(ErrorCode::kConnectionFailure)
             .Message("the metadata group cannot be reached")
             .Detail("{}", info.detail.empty() ? info.message : info.detail)
             .Hint("Connect again, to this server or to another one.");
  has_ended_.store(true, std::memory_order_release);
  ended_.notify_all();
  return end_;
}

Status FirstGroupLease::Check() {
  HELIOS_TRY(status());
  if (MonotonicUs() < confirmed_us_.load(std::memory_order_relaxed) + kTrustedUs) {
    return Status::Ok();
  }
  return storage_->across_groups().AskLeader().status();
}

void FirstGroupLease::Renew() {
  while (status().ok()) {
    const int64_t sent_us = MonotonicUs();
    if (const Status asked = storage_->across_groups().AskLeader().status(); !asked.ok()) {
      static_cast<void>(End(asked).ok());
      return;
    }
    confirmed_us_.store(sent_us, std::memory_order_relaxed);
    sys::MutexLock lock(mutex_);
    while (end_.ok() && ended_.WaitUntil(lock, sent_us + kRenewalIntervalUs)) {
    }
  }
}

}  // namespace helios::cluster
