// The engine's own AdvisoryLocks mirror what its sessions hold at the coordinator, so a transaction
// without such locks makes no call. A lock comes into the mirror after the coordinator has granted
// it, and leaves it before the coordinator is told. So nothing there is ever in the way of a lock
// that the coordinator grants.
//
// This server hears of DDL only from storage. So it asks for news after each call that may have
// waited for another session, which may have changed the schema meanwhile.
#include "query/session/compute_nodes/remote_coordinator.h"

#include <atomic>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/sessions/codec.h"
#include "cluster/sessions/link.h"
#include "common/sys/mutex.h"
#include "query/session/compute_nodes/calls.h"
#include "query/session/compute_nodes/link_keeper.h"
#include "query/session/compute_nodes/questions.h"
#include "query/session/engine_core.h"

namespace helios::compute {
namespace {

using LinkPtr = LinkKeeper::LinkPtr;
using Holdings = LinkKeeper::Holdings;

// For calls that give something back. They fail only with the link, which gives back everything.
template <typename Call>
void TellCoordinator(const LinkPtr& link, Call call) {
  (void)CallCoordinator(*link, std::move(call)).ok();
}

class RemoteClaim final : public DatabaseClaim {
 public:
  RemoteClaim(LinkKeeper& keeper, LinkPtr link, const CatalogStore& catalog,
              coordinator_call::Ticket ticket)
      : keeper_(keeper), link_(std::move(link)), catalog_(catalog), ticket_(ticket) {}
  ~RemoteClaim() override {
    keeper_.Change([](Holdings& holdings) { --holdings.claim_count; });
    TellCoordinator(link_, coordinator_call::GiveBack{ticket_});
  }

  Result<size_t> CountOthers(size_t own_count, const std::atomic<bool>& canceled) override {
    HELIOS_TRY(
        const size_t count,
        CallCoordinator(*link_, coordinator_call::CountOthers{ticket_, own_count}, &canceled));
    HELIOS_TRY(catalog_.CatchUp());
    return count;
  }

 private:
  LinkKeeper& keeper_;
  const LinkPtr link_;
  const CatalogStore& catalog_;
  const coordinator_call::Ticket ticket_;
};

class RemoteCommit final : public NotifyingCommit {
 public:
  RemoteCommit(LinkKeeper& keeper, question::Notify notify)
      : keeper_(keeper), call_{std::move(notify)} {}
  ~RemoteCommit() override {
    if (link_ != nullptr) TellCoordinator(link_, coordinator_call::GiveBack{ticket_});
  }

  Status Begin() {
    HELIOS_TRY(ticket_, keeper_.Take(call_, nullptr, [this](Holdings&, const LinkPtr& link, auto) {
      link_ = link;
    }));
    return Status::Ok();
  }
  void Deliver(Timestamp timestamp) override { End(timestamp); }
  void Doubt() override { End(std::nullopt); }

 private:
  // Listeners outlive a switchover, so the next coordinator finishes what the last one has not.
  void End(std::optional<Timestamp> timestamp) {
    do {
      const LinkPtr link = std::exchange(link_, nullptr);
      if (link->has_successor()) continue;
      const bool is_told =
          CallCoordinator(*link, coordinator_call::EndNotifying{ticket_, timestamp}).ok();
      if (is_told || !link->has_successor()) return;
      timestamp.reset();  // Some may have got the notifications.
    } while (Begin().ok());
  }

  LinkKeeper& keeper_;
  const coordinator_call::BeginNotifying call_;
  LinkPtr link_;  // Null: there is no ticket.
  coordinator_call::Ticket ticket_ = 0;
};

class HeldSnapshot final : public hidb::SnapshotLease {
 public:
  HeldSnapshot(LinkPtr link, coordinator_call::Ticket ticket, Timestamp timestamp)
      : link_(std::move(link)), ticket_(ticket), timestamp_(timestamp) {}
  ~HeldSnapshot() override { TellCoordinator(link_, coordinator_call::GiveBack{ticket_}); }

  Timestamp timestamp() const override { return timestamp_; }

 private:
  const LinkPtr link_;
  const coordinator_call::Ticket ticket_;
  const Timestamp timestamp_;
};

class RemoteCoordinator final : public SessionCoordinator {
 public:
  explicit RemoteCoordinator(EngineCore& core) : core_(core), keeper_(core) {}

  Status Start() override { return keeper_.Start(); }
  uint32_t server() const override { return keeper_.server(); }
  Status CheckLease() const override {
    const LinkPtr link = keeper_.Current();
    const Status status = link->CheckLease();
    return !status.ok() && link->has_successor() ? keeper_.Current()->CheckLease() : status;
  }
  void NoteBusy(int32_t process_id) override { keeper_.NoteBusy(process_id); }
  void NoteIdle(int32_t process_id) override {
    keeper_.Change([process_id](Holdings& holdings) {
      holdings.busy.erase(process_id);
      holdings.preparing.erase(process_id);
    });
  }

  Result<bool> Lock(int32_t process_id, AdvisoryLocks::Request request) override {
    const coordinator_call::Lock call{.process_id = process_id,
                                      .key = request.key,
                                      .shared = request.shared,
                                      .of_transaction = request.of_transaction,
                                      .wait = request.wait,
                                      .timeout_us = request.timeout_us};
    request.wait = false;
    bool is_mirrored = false;
    const auto mirror = [&](Holdings&, const LinkPtr&, bool is_granted) {
      is_mirrored = is_granted && core_.advisory_locks.Lock(process_id, request).value();
    };
    HELIOS_TRY(const bool is_granted, keeper_.Take(call, request.canceled, mirror));
    if (!is_granted) return false;
    if (!is_mirrored) return sessions::Damaged();
    HELIOS_TRY(core_.catalog.CatchUp());
    return true;
  }

  bool Unlock(int32_t process_id, const AdvisoryLocks::Key& key, bool shared) override {
    bool was_held = false;
    const LinkPtr link = keeper_.Change(
        [&](Holdings&) { was_held = core_.advisory_locks.Unlock(process_id, key, shared); });
    if (!was_held) return false;
    TellCoordinator(link, coordinator_call::Unlock{process_id, key, shared});
    return true;
  }

  void UnlockSession(int32_t process_id) override {
    bool was_held = false;
    const LinkPtr link = keeper_.Change(
        [&](Holdings&) { was_held = core_.advisory_locks.UnlockSession(process_id); });
    if (was_held) TellCoordinator(link, coordinator_call::Unlock{.process_id = process_id});
  }

  void ReleaseTransactionTo(int32_t process_id, size_t mark) override {
    if (core_.advisory_locks.Mark(process_id) <= mark) return;
    const LinkPtr link = keeper_.Change(
        [&](Holdings&) { core_.advisory_locks.ReleaseTransactionTo(process_id, mark); });
    TellCoordinator(link, coordinator_call::ReleaseTransactionTo{process_id, mark});
  }

  Status HandOver(int32_t process_id, TxnId prepared) override {
    if (core_.advisory_locks.Mark(process_id) == 0) return Status::Ok();
    const auto let_go = [&](Holdings& holdings, auto&&...) {
      core_.advisory_locks.ReleaseTransactionTo(process_id, 0);
      holdings.preparing.insert(process_id);
    };
    return keeper_.Take(coordinator_call::HandOver{process_id, prepared.value()}, nullptr, let_go)
        .status();
  }

  void ReleasePrepared(TxnId prepared) override {
    (void)keeper_.Ask(coordinator_call::ReleasePrepared{prepared.value()}).ok();
  }

  Result<std::vector<AdvisoryLocks::State>> ListLocks() override {
    return keeper_.Ask(coordinator_call::ListLocks());
  }

  WaitGraph Waits() override {
    WaitGraph graph;
    Result<std::vector<coordinator_call::Wait>> waits = keeper_.Ask(coordinator_call::ListWaits());
    if (!waits.ok()) return graph;  // The statement that asks is about to be ended.
    for (coordinator_call::Wait& wait : *waits) graph[wait.process_id] = std::move(wait.blockers);
    return graph;
  }

  Status EnterDatabase(Oid database) override {
    const auto note = [database](Holdings& holdings, auto&&...) {
      holdings.databases.insert(database);
    };
    Status status =
        keeper_.Take(coordinator_call::UseDatabase{database, /*enters=*/true}, nullptr, note)
            .status();
    if (status.ok()) {
      status = core_.catalog.CatchUp();
      if (!status.ok()) LeaveDatabase(database);
    }
    if (!status.Is(ErrorCode::kAdminShutdown)) return status;
    return Error(ErrorCode::kCannotConnectNow)
        .Message("this server has lost the leader of the metadata group, and is looking for it");
  }

  void LeaveDatabase(Oid database) override {
    const LinkPtr link =
        keeper_.Change([database](Holdings& holdings) { holdings.databases.extract(database); });
    TellCoordinator(link, coordinator_call::UseDatabase{database, /*enters=*/false});
  }

  Result<std::unique_ptr<DatabaseClaim>> ClaimDatabase(Oid database, DatabaseUses::Purpose purpose,
                                                       const std::atomic<bool>& canceled) override {
    const coordinator_call::ClaimDatabase call{database, purpose == DatabaseUses::Purpose::kCopy};
    std::unique_ptr<DatabaseClaim> claim;
    const auto keep = [&](Holdings& holdings, const LinkPtr& link,
                          coordinator_call::Ticket ticket) {
      ++holdings.claim_count;
      claim = std::make_unique<RemoteClaim>(keeper_, link, core_.catalog, ticket);
    };
    HELIOS_TRY(keeper_.Take(call, &canceled, keep));
    HELIOS_TRY(core_.catalog.CatchUp());
    return claim;
  }

  Result<std::unique_ptr<NotifyingCommit>> BeginNotifying(
      Oid database, std::vector<Notification> notifications) override {
    auto commit = std::make_unique<RemoteCommit>(
        keeper_, question::Notify{database, std::move(notifications)});
    HELIOS_TRY(commit->Begin());
    return commit;
  }

  Result<std::shared_ptr<hidb::SnapshotLease>> HoldSnapshot(Timestamp timestamp) override {
    // After a switchover only its exporter keeps it. Reads fail once that has ended.
    std::shared_ptr<hidb::SnapshotLease> held;
    const auto keep = [&](Holdings&, const LinkPtr& link,
                          std::optional<coordinator_call::Ticket> ticket) {
      if (ticket.has_value()) held = std::make_shared<HeldSnapshot>(link, *ticket, timestamp);
    };
    HELIOS_TRY(keeper_.Take(coordinator_call::HoldSnapshot{timestamp}, nullptr, keep));
    return held;
  }

  bool is_alone() const override { return false; }

  Result<std::vector<Result<std::string>>> AskOthers(std::string question,
                                                     std::optional<uint32_t> only) override {
    HELIOS_TRY(std::vector<sessions::Answer> answers,
               keeper_.Ask(coordinator_call::AskOthers{std::move(question), only}));
    std::vector<Result<std::string>> results;
    for (sessions::Answer& answer : answers)
      results.push_back(sessions::ResultOf(std::move(answer)));
    return results;
  }

 private:
  EngineCore& core_;
  mutable LinkKeeper keeper_;
};

}  // namespace

std::unique_ptr<SessionCoordinator> MakeRemoteCoordinator(EngineCore& core) {
  return std::make_unique<RemoteCoordinator>(core);
}

}  // namespace helios::compute
