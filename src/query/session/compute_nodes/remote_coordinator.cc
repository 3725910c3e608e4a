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
#include "common/sys/log.h"
#include "common/sys/mutex.h"
#include "query/session/compute_nodes/calls.h"
#include "query/session/compute_nodes/questions.h"
#include "query/session/engine_core.h"

namespace helios::compute {
namespace {

template <typename Call>
Result<typename Call::Reply> CallCoordinator(sessions::Link& link, Call call,
                                             const std::atomic<bool>* canceled = nullptr) {
  HELIOS_TRY(const std::string reply,
             link.Call(sessions::Encode(coordinator_call::Any(std::move(call))), canceled));
  return sessions::Decode<typename Call::Reply>(reply);
}

// For calls that give something back. They fail only with the link, which gives back everything.
template <typename Call>
void TellCoordinator(sessions::Link& link, Call call) {
  (void)CallCoordinator(link, std::move(call)).ok();
}

class RemoteClaim final : public DatabaseClaim {
 public:
  RemoteClaim(sessions::Link& link, const CatalogStore& catalog, coordinator_call::Ticket ticket)
      : link_(link), catalog_(catalog), ticket_(ticket) {}
  ~RemoteClaim() override { TellCoordinator(link_, coordinator_call::GiveBack{ticket_}); }

  Result<size_t> CountOthers(size_t own_count, const std::atomic<bool>& canceled) override {
    HELIOS_TRY(
        const size_t count,
        CallCoordinator(link_, coordinator_call::CountOthers{ticket_, own_count}, &canceled));
    HELIOS_TRY(catalog_.CatchUp());
    return count;
  }

 private:
  sessions::Link& link_;
  const CatalogStore& catalog_;
  const coordinator_call::Ticket ticket_;
};

class RemoteCommit final : public NotifyingCommit {
 public:
  RemoteCommit(sessions::Link& link, coordinator_call::Ticket ticket)
      : link_(link), ticket_(ticket) {}
  ~RemoteCommit() override {
    if (!has_ended_) TellCoordinator(link_, coordinator_call::GiveBack{ticket_});
  }

  void Deliver(Timestamp timestamp) override { End(timestamp); }
  void Doubt() override { End(std::nullopt); }

 private:
  void End(std::optional<Timestamp> timestamp) {
    has_ended_ = true;
    TellCoordinator(link_, coordinator_call::EndNotifying{ticket_, timestamp});
  }

  sessions::Link& link_;
  const coordinator_call::Ticket ticket_;
  bool has_ended_ = false;
};

class HeldSnapshot final : public hidb::SnapshotLease {
 public:
  HeldSnapshot(sessions::Link& link, coordinator_call::Ticket ticket, Timestamp timestamp)
      : link_(link), ticket_(ticket), timestamp_(timestamp) {}
  ~HeldSnapshot() override { TellCoordinator(link_, coordinator_call::GiveBack{ticket_}); }

  Timestamp timestamp() const override { return timestamp_; }

 private:
  sessions::Link& link_;
  const coordinator_call::Ticket ticket_;
  const Timestamp timestamp_;
};

class RemoteCoordinator final : public SessionCoordinator {
 public:
  explicit RemoteCoordinator(EngineCore& core) : core_(core) {}

  Status Start() override {
    // Questions wait for it: answers name this server.
    const sys::MutexLock lock(start_mutex_);
    const CoordinatorOptions& options = core_.options.coordinator;
    sessions::Link::Options link{
        .addresses = options.addresses,
        .tls = options.tls,
        .answer = [this](std::string_view question) { return Answer(question); },
        .on_lost = [this](const Status& cause) { EndSessions(cause); }};
    HELIOS_TRY(link_, sessions::Link::Join(std::move(link)));
    server_ = link_->server();
    core_.sessions.SetServer(server_);
    return Status::Ok();
  }
  uint32_t server() const override { return server_; }
  Status CheckLease() const override { return link_->CheckLease(); }

  Result<bool> Lock(int32_t process_id, AdvisoryLocks::Request request) override {
    const coordinator_call::Lock call{.process_id = process_id,
                                      .key = request.key,
                                      .shared = request.shared,
                                      .of_transaction = request.of_transaction,
                                      .wait = request.wait,
                                      .timeout_us = request.timeout_us};
    HELIOS_TRY(const bool is_granted, CallCoordinator(*link_, call, request.canceled));
    if (!is_granted) return false;
    request.wait = false;
    HELIOS_TRY(const bool is_mirrored, core_.advisory_locks.Lock(process_id, request));
    if (!is_mirrored) return sessions::Damaged();
    HELIOS_TRY(core_.catalog.CatchUp());
    return true;
  }

  bool Unlock(int32_t process_id, const AdvisoryLocks::Key& key, bool shared) override {
    if (!core_.advisory_locks.Unlock(process_id, key, shared)) return false;
    TellCoordinator(*link_, coordinator_call::Unlock{process_id, key, shared});
    return true;
  }

  void UnlockSession(int32_t process_id) override {
    if (!core_.advisory_locks.UnlockSession(process_id)) return;
    TellCoordinator(*link_, coordinator_call::Unlock{.process_id = process_id});
  }

  void ReleaseTransactionTo(int32_t process_id, size_t mark) override {
    if (core_.advisory_locks.Mark(process_id) <= mark) return;
    core_.advisory_locks.ReleaseTransactionTo(process_id, mark);
    TellCoordinator(*link_, coordinator_call::ReleaseTransactionTo{process_id, mark});
  }

  Status HandOver(int32_t process_id, TxnId prepared) override {
    if (core_.advisory_locks.Mark(process_id) == 0) return Status::Ok();
    core_.advisory_locks.ReleaseTransactionTo(process_id, 0);
    return CallCoordinator(*link_, coordinator_call::HandOver{process_id, prepared.value()})
        .status();
  }

  void ReleasePrepared(TxnId prepared) override {
    TellCoordinator(*link_, coordinator_call::ReleasePrepared{prepared.value()});
  }

  Result<std::vector<AdvisoryLocks::State>> ListLocks() override {
    return CallCoordinator(*link_, coordinator_call::ListLocks());
  }

  WaitGraph Waits() override {
    WaitGraph graph;
    Result<std::vector<coordinator_call::Wait>> waits =
        CallCoordinator(*link_, coordinator_call::ListWaits());
    if (!waits.ok()) return graph;  // The statement that asks is about to be ended.
    for (coordinator_call::Wait& wait : *waits) graph[wait.process_id] = std::move(wait.blockers);
    return graph;
  }

  Status EnterDatabase(Oid database) override {
    Status status =
        CallCoordinator(*link_, coordinator_call::UseDatabase{database, /*enters=*/true}).status();
    if (status.ok()) {
      status = core_.catalog.CatchUp();
      if (!status.ok()) LeaveDatabase(database);
    }
    if (!status.Is(ErrorCode::kAdminShutdown)) return status;
    return Error(ErrorCode::kCannotConnectNow)
        .Message("this server has lost the leader of the metadata group, and is looking for it");
  }

  void LeaveDatabase(Oid database) override {
    TellCoordinator(*link_, coordinator_call::UseDatabase{database, /*enters=*/false});
  }

  Result<std::unique_ptr<DatabaseClaim>> ClaimDatabase(Oid database, DatabaseUses::Purpose purpose,
                                                       const std::atomic<bool>& canceled) override {
    const coordinator_call::ClaimDatabase call{database, purpose == DatabaseUses::Purpose::kCopy};
    HELIOS_TRY(const coordinator_call::Ticket ticket, CallCoordinator(*link_, call, &canceled));
    auto claim = std::make_unique<RemoteClaim>(*link_, core_.catalog, ticket);
    HELIOS_TRY(core_.catalog.CatchUp());
    return claim;
  }

  Result<std::unique_ptr<NotifyingCommit>> BeginNotifying(
      Oid database, std::vector<Notification> notifications) override {
    coordinator_call::BeginNotifying call{{database, std::move(notifications)}};
    HELIOS_TRY(const coordinator_call::Ticket ticket, CallCoordinator(*link_, std::move(call)));
    return std::make_unique<RemoteCommit>(*link_, ticket);
  }

  Result<std::shared_ptr<hidb::SnapshotLease>> HoldSnapshot(Timestamp timestamp) override {
    HELIOS_TRY(const std::optional<coordinator_call::Ticket> ticket,
               CallCoordinator(*link_, coordinator_call::HoldSnapshot{timestamp}));
    if (!ticket.has_value()) return std::shared_ptr<hidb::SnapshotLease>();
    return std::make_shared<HeldSnapshot>(*link_, *ticket, timestamp);
  }

  bool is_alone() const override { return false; }

  Result<std::vector<Result<std::string>>> AskOthers(std::string question,
                                                     std::optional<uint32_t> only) override {
    HELIOS_TRY(std::vector<sessions::Answer> answers,
               CallCoordinator(*link_, coordinator_call::AskOthers{std::move(question), only}));
    std::vector<Result<std::string>> results;
    for (sessions::Answer& answer : answers)
      results.push_back(sessions::ResultOf(std::move(answer)));
    return results;
  }

 private:
  Result<std::string> Answer(std::string_view question) {
    { const sys::MutexLock lock(start_mutex_); }
    return question::AnswerBytes(core_, question);
  }

  void EndSessions(const Status& cause) {
    sys::Log(sys::LogLevel::kWarning, "the leader of the metadata group is lost: all sessions end",
             {{"reason", cause.info().message}});
    const Status reason = sessions::Lost();
    core_.sessions.TerminateIf([](SessionState&) { return true; }, reason);
    if (core_.options.coordinator.on_lost != nullptr) core_.options.coordinator.on_lost(reason);
  }

  EngineCore& core_;
  sys::Mutex start_mutex_;
  uint32_t server_ = 0;
  std::unique_ptr<sessions::Link> link_;  // Null before Start.
};

}  // namespace

std::unique_ptr<SessionCoordinator> MakeRemoteCoordinator(EngineCore& core) {
  return std::make_unique<RemoteCoordinator>(core);
}

}  // namespace helios::compute
