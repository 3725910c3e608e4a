#include "cluster/membership/first_group_lease.h"

#include <string>
#include <utility>

#include "cluster/membership/storage_frames.h"
#include "cluster/membership/timing.h"
#include "storage_api/transport.h"

namespace helios::cluster {
namespace {

constexpr int64_t kReleaseDelayUs = 1'000;
constexpr int64_t kRenewalIntervalUs = kLeaseUs / 12;
// Less than the lease, because the leader's clock may run faster.
constexpr int64_t kTrustedUs = kLeaseUs * 2 / 3;

}  // namespace

class FirstGroupLease::WatchedExchange final : public hidb::Exchange {
 public:
  WatchedExchange(FirstGroupLease& lease, std::shared_ptr<StorageTransport> transport,
                  std::unique_ptr<hidb::Exchange> exchange)
      : lease_(lease), transport_(std::move(transport)), exchange_(std::move(exchange)) {}

  Result<std::string> Next() override {
    Result<std::string> answer = exchange_->Next();
    if (!answer.ok()) return lease_.NoteFailure(transport_.get(), answer.status());
    return answer;
  }

 private:
  FirstGroupLease& lease_;
  const std::shared_ptr<StorageTransport> transport_;
  const std::unique_ptr<hidb::Exchange> exchange_;
};

class FirstGroupLease::WatchedTransport final : public hidb::Transport {
 public:
  explicit WatchedTransport(FirstGroupLease& lease) : lease_(lease) {}

  Result<std::unique_ptr<hidb::Exchange>> Send(std::string request) override {
    sys::MutexLock lock(lease_.mutex_);
    HELIOS_TRY(lease_.end_);
    const std::shared_ptr<StorageTransport> transport = lease_.transport_;
    lock.Unlock();
    Result<std::unique_ptr<hidb::Exchange>> exchange = transport->Send(std::move(request));
    if (!exchange.ok()) return lease_.NoteFailure(transport.get(), exchange.status());
    return std::make_unique<WatchedExchange>(lease_, transport, std::move(exchange).value());
  }

 private:
  FirstGroupLease& lease_;
};

Result<std::unique_ptr<FirstGroupLease>> FirstGroupLease::Open(StorageTransport::Options way) {
  way.has_lease = true;
  std::unique_ptr<FirstGroupLease> lease(new FirstGroupLease(std::move(way)));
  HELIOS_TRY(lease->Begin());
  return lease;
}

Status FirstGroupLease::Reopen() {
  thread_.Join();
  Status status = Begin();
  if (!status.ok()) static_cast<void>(End(status).ok());
  return status;
}

Status FirstGroupLease::Begin() {
  auto transport = std::make_shared<StorageTransport>(way_);
  HELIOS_TRY(transport->CheckReachable());
  {
    const sys::MutexLock lock(mutex_);
    transport_.swap(transport);
    end_ = Status::Ok();
    has_ended_ = false;
  }
  if (storage_ == nullptr) {
    HELIOS_TRY(storage_, hidb::RemoteStorage::Open(std::make_unique<WatchedTransport>(*this),
                                                   {.name = way_.name,
                                                    .remembers_catalog_version = true,
                                                    .listener = &calls_,
                                                    .release_delay_us = kReleaseDelayUs}));
  } else {
    HELIOS_TRY(storage_->Greet());
  }
  if (storage_->protocol_version() < kComputeNodesVersion) {
    return Error(ErrorCode::kConfigFileError)
        .Message("the metadata group serves no other compute nodes: its version is too old")
        .Hint("Update the servers of the metadata group first.");
  }
  HELIOS_TRY(leader_, storage_->across_groups().AskLeader());
  thread_ = sys::Thread("lease", [this] { Renew(); });
  return Status::Ok();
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

Status FirstGroupLease::NoteFailure(const StorageTransport* transport, const Status& cause) {
  // A request is lost, but the transport has found a leader that knows the lease.
  if (cause.Is(ErrorCode::kSerializationFailure)) return cause;
  const sys::MutexLock lock(mutex_);
  return transport == transport_.get() ? EndLocked(cause) : cause;
}

Status FirstGroupLease::End(const Status& cause) {
  const sys::MutexLock lock(mutex_);
  return EndLocked(cause);
}

Status FirstGroupLease::EndLocked(const Status& cause) {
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
