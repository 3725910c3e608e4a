#include "cluster/remote_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cluster/call_metrics.h"
#include "cluster/storage_carrier.h"
#include "hidb/remote_storage.h"

namespace helios::cluster {
namespace {

// A remote storage owns its carrier. This one passes requests on to a carrier that stays.
class Forwarder final : public hidb::Carrier {
 public:
  explicit Forwarder(StorageCarrier& to) : to_(to) {}
  Result<std::unique_ptr<hidb::Exchange>> Send(std::string request) override {
    return to_.Send(std::move(request));
  }

 private:
  StorageCarrier& to_;
};

}  // namespace

// Another group: the way there, and, from the first answer on, its storage.
class RemoteGroups::Remote {
 public:
  explicit Remote(StorageCarrier::Options options)
      : name_(options.name),
        calls_(fmt::format("g{}", name_.group)),
        carrier_(std::move(options)) {}

  Result<hidb::StorageService*> Find() {
    // Without the mutex: who waits for an answer holds up nobody else.
    HELIOS_TRY(carrier_.CheckReachable());
    const uint64_t loss_count = carrier_.loss_count();
    {
      const sys::MutexLock lock(mutex_);
      if (storage_ == nullptr) HELIOS_TRY(Open());
      if (greeted_loss_count_ >= loss_count) return storage_.get();
    }
    HELIOS_TRY(storage_->Greet());
    const sys::MutexLock lock(mutex_);
    greeted_loss_count_ = std::max(greeted_loss_count_, loss_count);
    return storage_.get();
  }

  StorageCarrier& carrier() { return carrier_; }

 private:
  Status Open() HELIOS_REQUIRES(mutex_) {
    greeted_loss_count_ = carrier_.loss_count();
    HELIOS_TRY(storage_, hidb::RemoteStorage::Open(std::make_unique<Forwarder>(carrier_),
                                                   {.name = name_, .listener = &calls_}));
    return Status::Ok();
  }

  const hidb::GroupName name_;
  CallMetrics calls_;
  StorageCarrier carrier_;
  sys::Mutex mutex_;
  std::unique_ptr<hidb::RemoteStorage> storage_;  // Made once, under the mutex.
  // Of the carrier, before the last greeting.
  uint64_t greeted_loss_count_ HELIOS_GUARDED_BY(mutex_) = 0;
};

RemoteGroups::RemoteGroups(const sys::TlsContext* tls) : tls_(tls) {}

RemoteGroups::~RemoteGroups() = default;

void RemoteGroups::Update(const std::string& cluster, const GroupAddresses& groups) {
  const sys::MutexLock lock(mutex_);
  cluster_ = cluster;
  for (const auto& [group, addresses] : groups) {
    addresses_[group] = addresses;
    const auto remote = remotes_.find(group);
    if (remote != remotes_.end()) remote->second->carrier().SetAddresses(addresses);
  }
}

GroupAddresses RemoteGroups::addresses() const {
  const sys::MutexLock lock(mutex_);
  return addresses_;
}

bool RemoteGroups::Knows(hidb::GroupId group) const {
  const sys::MutexLock lock(mutex_);
  return addresses_.contains(group);
}

Result<hidb::StorageService*> RemoteGroups::Find(hidb::GroupId group) {
  sys::MutexLock lock(mutex_);
  const auto listed = addresses_.find(group);
  if (listed == addresses_.end()) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("{} is not known here", GroupTitle(group))
        .Hint(
            "Start the machine that has its data, or the servers of group 0 with --data-group "
            "g{}=host:port.",
            group);
  }
  std::unique_ptr<Remote>& entry = remotes_[group];
  if (entry == nullptr) {
    entry = std::make_unique<Remote>(StorageCarrier::Options{
        .name = {.cluster = cluster_, .group = group}, .addresses = listed->second, .tls = tls_});
  }
  Remote& remote = *entry;
  lock.Unlock();
  return remote.Find();
}

}  // namespace helios::cluster
