#include "query/session/compute_nodes/local_coordinator.h"

#include <set>
#include <utility>

#include "cluster/sessions/codec.h"
#include "cluster/sessions/host.h"
#include "query/session/compute_nodes/node_handler.h"
#include "query/session/compute_nodes/questions.h"
#include "query/session/compute_nodes/remote_coordinator.h"
#include "query/session/engine_core.h"
#include "query/session/transactions/prepared_transactions.h"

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
  OwnCommit(EngineCore& core, sessions::Host* host, question::Notify notify)
      : core_(core),
        host_(host),
        notify_(std::move(notify)),
        order_(std::in_place, core.notifications) {}

  void Deliver(Timestamp timestamp) override {
    sessions::Host::Asked asked;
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
  sessions::Host::Asked TellAll(Question question) {
    question::Answer(core_, question);
    if (host_ == nullptr || !host_->has_members()) return nullptr;
    return host_->Ask(sessions::Encode(question::Any(std::move(question))));
  }

  EngineCore& core_;
  sessions::Host* const host_;
  question::Notify notify_;
  std::optional<NotificationOrder::Commit> order_;
};

}  // namespace

std::unique_ptr<SessionCoordinator> MakeSessionCoordinator(EngineCore& core) {
  if (!core.options.coordinator.addresses.empty()) return MakeRemoteCoordinator(core);
  return std::make_unique<LocalCoordinator>(core);
}

LocalCoordinator::~LocalCoordinator() {
  if (!is_open_) return;
  sweeper_.Stop();
  core_.options.coordinator.host->Close();
}

Status LocalCoordinator::Start() {
  HELIOS_TRY(RestorePreparedLocks(core_));
  is_open_ = core_.options.coordinator.host != nullptr && !core_.storage.is_follower();
  if (!is_open_) return Status::Ok();
  core_.options.coordinator.host->Open([this](sessions::ServerNumber server) {
    return MakeNodeHandler(core_, *this, sweeper_, server);
  });
  return Status::Ok();
}

void LocalCoordinator::AwaitReclaims() {
  if (is_open_) core_.options.coordinator.host->AwaitReclaims();
}

// --- advisory locks

Result<bool> LocalCoordinator::Lock(int32_t process_id, AdvisoryLocks::Request request) {
  AwaitReclaims();
  request.is_in_circle = [this, process_id] { return IsInCircle(ReadWaits(core_), process_id); };
  return core_.advisory_locks.Lock(process_id, request);
}

bool LocalCoordinator::Unlock(int32_t process_id, const AdvisoryLocks::Key& key, bool shared) {
  return core_.advisory_locks.Unlock(process_id, key, shared);
}

void LocalCoordinator::UnlockSession(int32_t process_id) {
  core_.advisory_locks.UnlockSession(process_id);
}

void LocalCoordinator::ReleaseTransactionTo(int32_t process_id, size_t mark) {
  core_.advisory_locks.ReleaseTransactionTo(process_id, mark);
}

Status LocalCoordinator::HandOver(int32_t process_id, TxnId prepared) {
  core_.advisory_locks.HandOver(process_id, prepared);
  return Status::Ok();
}

void LocalCoordinator::ReleasePrepared(TxnId prepared) {
  core_.advisory_locks.ReleasePrepared(prepared);
}

Result<std::vector<AdvisoryLocks::State>> LocalCoordinator::ListLocks() {
  return core_.advisory_locks.List();
}

WaitGraph LocalCoordinator::Waits() { return core_.advisory_locks.Waits(); }

// --- databases

Status LocalCoordinator::EnterDatabase(Oid database) { return core_.databases.Enter(database); }

void LocalCoordinator::LeaveDatabase(Oid database) { core_.databases.Leave(database); }

Result<std::unique_ptr<DatabaseClaim>> LocalCoordinator::ClaimDatabase(
    Oid database, DatabaseUses::Purpose purpose, const std::atomic<bool>& canceled) {
  AwaitReclaims();
  auto claim = std::make_unique<OwnClaim>(core_.databases, database, purpose);
  HELIOS_TRY(claim->Take(canceled));
  return claim;
}

// --- the rest

Result<std::unique_ptr<NotifyingCommit>> LocalCoordinator::BeginNotifying(
    Oid database, std::vector<Notification> notifications) {
  AwaitReclaims();
  question::Notify notify{database, std::move(notifications)};
  if (is_open_) {
    // After the commit it would be too late to refuse them.
    size_t bytes = 0;
    for (const Notification& one : notify.notifications) {
      bytes += one.channel.size() + one.payload.size() + sizeof(uint64_t);
    }
    HELIOS_TRY(sessions::CheckSize(bytes));
  }
  return std::make_unique<OwnCommit>(core_, is_open_ ? core_.options.coordinator.host : nullptr,
                                     std::move(notify));
}

Result<std::shared_ptr<hidb::SnapshotLease>> LocalCoordinator::HoldSnapshot(Timestamp timestamp) {
  return std::shared_ptr<hidb::SnapshotLease>(core_.options.coordinator.hold_snapshot(timestamp));
}

bool LocalCoordinator::is_alone() const {
  return !is_open_ || !core_.options.coordinator.host->has_members();
}

Result<std::vector<Result<std::string>>> LocalCoordinator::AskOthers(std::string question,
                                                                     std::optional<uint32_t> only) {
  std::vector<Result<std::string>> results;
  if (!is_open_) return results;
  sessions::Host& host = *core_.options.coordinator.host;
  for (sessions::Answer& answer : host.Await(host.Ask(std::move(question), {.only = only}))) {
    results.push_back(sessions::ResultOf(std::move(answer)));
  }
  return results;
}

}  // namespace helios::compute
