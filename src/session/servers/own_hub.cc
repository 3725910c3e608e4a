#include "session/servers/own_hub.h"

#include <set>
#include <utility>

#include "hub/codec.h"
#include "hub/host.h"
#include "session/engine_core.h"
#include "session/servers/hub_guest.h"
#include "session/servers/questions.h"
#include "session/servers/remote_hub.h"
#include "session/transactions/prepared_transactions.h"

namespace helios::compute {
namespace {

class OwnClaim final : public DatabaseClaim {
 public:
  OwnClaim(DatabaseUses& uses, Oid database, DatabaseUses::Purpose purpose)
      : claim_(uses, database, purpose) {}

  Status Take(const std::atomic<bool>& canceled) { return claim_.Take(canceled); }
  Result<size_t> CountOthers(size_t own_count, const std::atomic<bool>& canceled) override {
    return claim_.CountOthers(own_count, canceled);
  }

 private:
  DatabaseUses::Claim claim_;
};

class OwnCommit final : public NotifyingCommit {
 public:
  // `host` null: no other server can join.
  OwnCommit(EngineCore& core, hub::Host* host, question::Notify notify)
      : core_(core),
        host_(host),
        notify_(std::move(notify)),
        order_(std::in_place, core.notifications) {}

  void Deliver(Timestamp timestamp) override {
    hub::Host::Asked asked;
    order_->Deliver(timestamp, [&] { asked = TellAll(std::move(notify_)); });
    // Later commits need not wait for the answers: each server is asked in order.
    order_.reset();
    if (asked != nullptr) (void)host_->Await(asked);
  }

  void Doubt() override {
    std::set<std::string> channels;
    for (const Notification& one : notify_.notifications) channels.insert(one.channel);
    TellAll(question::EndListeners{notify_.database, {channels.begin(), channels.end()}});
    order_.reset();
  }

 private:
  // Null: there are no other servers.
  template <typename Question>
  hub::Host::Asked TellAll(Question question) {
    question::Answer(core_, question);
    if (host_ == nullptr || !host_->has_members()) return nullptr;
    return host_->Ask(hub::Encode(question::Any(std::move(question))));
  }

  EngineCore& core_;
  hub::Host* const host_;
  question::Notify notify_;
  std::optional<NotificationOrder::Commit> order_;
};

}  // namespace

std::unique_ptr<SessionHub> MakeSessionHub(EngineCore& core) {
  if (!core.options.hub.addresses.empty()) return MakeRemoteHub(core);
  return std::make_unique<OwnHub>(core);
}

OwnHub::~OwnHub() {
  if (!is_open_) return;
  sweeper_.Stop();
  core_.options.hub.host->Close();
}

Status OwnHub::Start() {
  HELIOS_TRY(RestorePreparedLocks(core_));
  is_open_ = core_.options.hub.host != nullptr && !core_.storage.is_follower();
  if (!is_open_) return Status::Ok();
  core_.options.hub.host->Open(
      [this](hub::ServerNumber server) { return MakeHubGuest(core_, *this, sweeper_, server); });
  return Status::Ok();
}

// --- advisory locks

Result<bool> OwnHub::Lock(int32_t process_id, AdvisoryLocks::Request request) {
  request.is_in_circle = [this, process_id] { return IsInCircle(ReadWaits(core_), process_id); };
  return core_.advisory_locks.Lock(process_id, request);
}

bool OwnHub::Unlock(int32_t process_id, const AdvisoryLocks::Key& key, bool shared) {
  return core_.advisory_locks.Unlock(process_id, key, shared);
}

void OwnHub::UnlockSession(int32_t process_id) { core_.advisory_locks.UnlockSession(process_id); }

void OwnHub::ReleaseTransactionTo(int32_t process_id, size_t mark) {
  core_.advisory_locks.ReleaseTransactionTo(process_id, mark);
}

Status OwnHub::HandOver(int32_t process_id, TxnId prepared) {
  core_.advisory_locks.HandOver(process_id, prepared);
  return Status::Ok();
}

void OwnHub::ReleasePrepared(TxnId prepared) { core_.advisory_locks.ReleasePrepared(prepared); }

Result<std::vector<AdvisoryLocks::State>> OwnHub::ListLocks() {
  return core_.advisory_locks.List();
}

WaitGraph OwnHub::Waits() { return core_.advisory_locks.Waits(); }

// --- databases

Status OwnHub::EnterDatabase(Oid database) { return core_.databases.Enter(database); }

void OwnHub::LeaveDatabase(Oid database) { core_.databases.Leave(database); }

Result<std::unique_ptr<DatabaseClaim>> OwnHub::ClaimDatabase(Oid database,
                                                             DatabaseUses::Purpose purpose,
                                                             const std::atomic<bool>& canceled) {
  auto claim = std::make_unique<OwnClaim>(core_.databases, database, purpose);
  HELIOS_TRY(claim->Take(canceled));
  return claim;
}

// --- the rest

Result<std::unique_ptr<NotifyingCommit>> OwnHub::BeginNotifying(
    Oid database, std::vector<Notification> notifications) {
  question::Notify notify{database, std::move(notifications)};
  if (is_open_) {
    // After the commit it would be too late to refuse them.
    size_t bytes = 0;
    for (const Notification& one : notify.notifications) {
      bytes += one.channel.size() + one.payload.size() + sizeof(uint64_t);
    }
    HELIOS_TRY(hub::CheckSize(bytes));
  }
  return std::make_unique<OwnCommit>(core_, is_open_ ? core_.options.hub.host : nullptr,
                                     std::move(notify));
}

Result<std::shared_ptr<hidb::SnapshotLease>> OwnHub::HoldSnapshot(Timestamp timestamp) {
  return std::shared_ptr<hidb::SnapshotLease>(core_.options.hub.hold_snapshot(timestamp));
}

bool OwnHub::is_alone() const { return !is_open_ || !core_.options.hub.host->has_members(); }

Result<std::vector<Result<std::string>>> OwnHub::AskOthers(std::string question,
                                                           std::optional<uint32_t> only) {
  std::vector<Result<std::string>> results;
  if (!is_open_) return results;
  hub::Host& host = *core_.options.hub.host;
  for (hub::Answer& answer : host.Await(host.Ask(std::move(question), {.only = only}))) {
    results.push_back(hub::ResultOf(std::move(answer)));
  }
  return results;
}

}  // namespace helios::compute
