#include "cluster/membership/remote_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cluster/membership/call_metrics.h"
#include "cluster/membership/storage_transport.h"
#include "storage_api/remote_storage.h"

namespace helios::cluster {
namespace {

// A remote storage owns its transport. This one passes requests on to a transport that stays.
class Forwarder final : public hidb::Transport {
 public:
  explicit Forwarder(StorageTransport& to) : to_(to) {}
  Result<std::unique_ptr<hidb::Exchange>> Send(std::string request) override {
    return to_.Send(std::move(request));
  }

 private:
  StorageTransport& to_;
};

}  // namespace

// Another group: the way there, and, from the first answer on, its storage.
class RemoteGroups::Remote {
 public:
  explicit Remote(StorageTransport::Options options)
      : name_(options.name),
        calls_(fmt::format("g{}", name_.group)),
        transport_(std::move(options)) {}

  Result<hidb::StorageService*> Find() {
    // Without the mutex: who waits for an answer holds up nobody else.
    HELIOS_TRY(transport_.CheckReachable());
    const uint64_t loss_count = transport_.loss_count();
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

  StorageTransport& transport() { return transport_; }

 private:
  Status Open() HELIOS_REQUIRES(mutex_) {
    greeted_loss_count_ = transport_.loss_count();
    HELIOS_TRY(storage_, hidb::RemoteStorage::Open(std::make_unique<Forwarder>(transport_),
                                                   {.name = name_, .listener = &calls_}));
    return Status::Ok();
  }

  const hidb::GroupName name_;
  CallMetrics calls_;
  StorageTransport transport_;
  sys::Mutex mutex_;
  std::unique_ptr<hidb::RemoteStorage> storage_;  // Made once, under the mutex.
  // Of the transport, before the last greeting.
  uint64_t greeted_loss_count_ HELIOS_GUARDED_BY(mutex_) = 0;
};

RemoteGroups::RemoteGroups(const sys::TlsContext* tls) : tls_(tls) {}

RemoteGroups::~RemoteGroups() = default;

void RemoteGroups::Update(const std::string& cluster, const GroupAddresses& groups) {
  const sys::MutexLock lock(mutex_);
  cluster_ = cluster;
  for (const auto& [group, addresses] : groups) {
    addresses_[group] = addresses;
    for (const bool is_follower : {false, true}) {
      const auto remote = remotes_.find({group, is_follower});
      if (remote != remotes_.end()) remote->second->transport().SetAddresses(addresses);
    }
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

Result<hidb::StorageService*> RemoteGroups::Find(hidb::GroupId group, bool wants_follower) {
  sys::MutexLock lock(mutex_);
  const auto listed = addresses_.find(group);
  if (listed == addresses_.end()) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("{} is not known here", GroupTitle(group))
        .Hint(
            "Start the machine that has its data, or the servers of the metadata group with "
            "--data-group "
            "g{}=host:port.",
            group);
  }
  std::unique_ptr<Remote>& entry = remotes_[{group, wants_follower}];
  if (entry == nullptr) {
    entry = std::make_unique<Remote>(
        StorageTransport::Options{.name = {.cluster = cluster_, .group = group},
                                  .addresses = listed->second,
                                  .tls = tls_,
                                  .wants_follower = wants_follower});
  }
  Remote& remote = *entry;
  lock.Unlock();
  return remote.Find();
}

}  // namespace helios::cluster
