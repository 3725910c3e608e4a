#include "query/session/compute_nodes/node_handler.h"

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "cluster/sessions/codec.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "query/session/compute_nodes/calls.h"
#include "query/session/compute_nodes/questions.h"
#include "query/session/engine_core.h"

namespace helios::compute {
namespace {

static_assert(ServerOfProcess(INT32_MAX) == sessions::kServerNumberMax);

using coordinator_call::Ticket;
using sessions::Nothing;
using Flag = const std::atomic<bool>;

class NodeHandler final : public sessions::Handler {
 public:
  NodeHandler(EngineCore& core, SessionCoordinator& own, PreparedSweeper& sweeper,
              sessions::ServerNumber server)
      : core_(core), own_(own), sweeper_(sweeper), server_(server) {}

  ~NodeHandler() override {
    core_.advisory_locks.ReleaseIf([this](int32_t process_id) { return IsOwn(process_id); });
    const sys::MutexLock lock(mutex_);
    for (const auto& [database, count] : session_counts_) {
      for (size_t left = count; left > 0; --left) own_.LeaveDatabase(database);
    }
    sweeper_.SuspectAll();
  }

  Result<std::string> Call(std::string_view request, Flag& canceled) override {
    HELIOS_TRY(coordinator_call::Any any, sessions::Decode<coordinator_call::Any>(request));
    return std::visit(
        [&]<typename Request>(Request& call) -> Result<std::string> {
          if constexpr (requires { call.process_id; }) {
            if (!IsOwn(call.process_id)) return sessions::Damaged();
          }
          const Result<typename Request::Reply> reply = this->Run(call, canceled);
          HELIOS_TRY(reply.status());
          return sessions::Encode(*reply);
        },
        any);
  }

  // Other commits wait for those that the server has begun.
  void Expire() override {
    sys::MutexLock lock(mutex_);
    is_expired_ = true;
    const std::map<Ticket, Kept> kept = std::exchange(kept_, {});
    lock.Unlock();
    for (const auto& [ticket, one] : kept) {
      if (one.commit != nullptr) one.commit->Doubt();
    }
  }

 private:
  // One of them. Shared with the calls that use it.
  struct Kept {
    std::shared_ptr<DatabaseClaim> claim;
    std::shared_ptr<NotifyingCommit> commit;
    std::shared_ptr<hidb::SnapshotLease> snapshot;
  };

  bool IsOwn(int32_t process_id) const { return ServerOfProcess(process_id) == server_; }

  Result<Ticket> Keep(Kept kept) {
    const sys::MutexLock lock(mutex_);
    if (is_expired_) return sessions::Lost();
    kept_[++last_ticket_] = std::move(kept);
    return last_ticket_;
  }

  // Empty: there is no such ticket.
  Kept Take(Ticket ticket) {
    const sys::MutexLock lock(mutex_);
    auto node = kept_.extract(ticket);
    return node.empty() ? Kept() : std::move(node.mapped());
  }

  // --- advisory locks

  Result<bool> Run(const coordinator_call::Lock& call, Flag& canceled) {
    constexpr int64_t kTimeoutUsMax = INT64_MAX / 2;
    if (call.timeout_us < 0 || call.timeout_us > kTimeoutUsMax) return sessions::Damaged();
    return own_.Lock(call.process_id, {.key = call.key,
                                       .shared = call.shared,
                                       .of_transaction = call.of_transaction,
                                       .wait = call.wait,
                                       .timeout_us = call.timeout_us,
                                       .canceled = &canceled});
  }

  Nothing Run(const coordinator_call::Unlock& call, Flag&) {
    if (call.key.has_value()) {
      own_.Unlock(call.process_id, *call.key, call.shared);
    } else {
      own_.UnlockSession(call.process_id);
    }
    return {};
  }

  Nothing Run(const coordinator_call::ReleaseTransactionTo& call, Flag&) {
    own_.ReleaseTransactionTo(call.process_id, call.mark);
    return {};
  }

  Result<Nothing> Run(const coordinator_call::HandOver& call, Flag&) {
    HELIOS_TRY(own_.HandOver(call.process_id, TxnId(call.txn)));
    return Nothing();
  }

  Nothing Run(const coordinator_call::ReleasePrepared& call, Flag&) {
    own_.ReleasePrepared(TxnId(call.txn));
    return {};
  }

  Result<std::vector<AdvisoryLocks::State>> Run(coordinator_call::ListLocks, Flag&) {
    return own_.ListLocks();
  }

  std::vector<coordinator_call::Wait> Run(coordinator_call::ListWaits, Flag&) {
    std::vector<coordinator_call::Wait> waits;
    for (auto& [process_id, blockers] : own_.Waits()) {
      waits.push_back({process_id, std::move(blockers)});
    }
    return waits;
  }

  // --- databases

  Result<Nothing> Run(const coordinator_call::UseDatabase& call, Flag& canceled) {
    if (call.enters) {
      HELIOS_TRY(core_.databases.Enter(call.database, &canceled));
      const sys::MutexLock lock(mutex_);
      ++session_counts_[call.database];
      return Nothing();
    }
    const sys::MutexLock lock(mutex_);
    const auto found = session_counts_.find(call.database);
    if (found == session_counts_.end()) return sessions::Damaged();
    if (--found->second == 0) session_counts_.erase(found);
    own_.LeaveDatabase(call.database);
    return Nothing();
  }

  Result<Ticket> Run(const coordinator_call::ClaimDatabase& call, Flag& canceled) {
    using Purpose = DatabaseUses::Purpose;
    const Purpose purpose = call.is_copy ? Purpose::kCopy : Purpose::kChange;
    HELIOS_TRY(std::unique_ptr<DatabaseClaim> claim,
               own_.ClaimDatabase(call.database, purpose, canceled));
    return Keep({.claim = std::move(claim)});
  }

  Result<uint64_t> Run(const coordinator_call::CountOthers& call, Flag& canceled) {
    sys::MutexLock lock(mutex_);
    const auto found = kept_.find(call.claim);
    if (found == kept_.end() || found->second.claim == nullptr) return sessions::Damaged();
    const std::shared_ptr<DatabaseClaim> claim = found->second.claim;
    lock.Unlock();
    return claim->CountOthers(call.own_count, canceled);
  }

  // --- the rest

  Result<Ticket> Run(coordinator_call::BeginNotifying& call, Flag&) {
    HELIOS_TRY(std::unique_ptr<NotifyingCommit> commit,
               own_.BeginNotifying(call.notify.database, std::move(call.notify.notifications)));
    return Keep({.commit = std::move(commit)});
  }

  Result<Nothing> Run(const coordinator_call::EndNotifying& call, Flag&) {
    const Kept kept = Take(call.commit);
    if (kept.commit == nullptr) return sessions::Damaged();
    if (call.timestamp.has_value()) {
      kept.commit->Deliver(*call.timestamp);
    } else {
      kept.commit->Doubt();
    }
    return Nothing();
  }

  Result<std::optional<Ticket>> Run(const coordinator_call::HoldSnapshot& call, Flag&) {
    HELIOS_TRY(std::shared_ptr<hidb::SnapshotLease> lease, own_.HoldSnapshot(call.timestamp));
    if (lease == nullptr) return std::optional<Ticket>();
    HELIOS_TRY(const Ticket ticket, Keep({.snapshot = std::move(lease)}));
    return std::optional(ticket);
  }

  Result<bool> Run(const coordinator_call::Reclaim& call, Flag& canceled) {
    bool has_all = true;
    for (const coordinator_call::Lock& lock : call.locks) {
      if (!IsOwn(lock.process_id)) return sessions::Damaged();
      const AdvisoryLocks::Request request{.key = lock.key,
                                           .shared = lock.shared,
                                           .of_transaction = lock.of_transaction,
                                           .wait = false};
      HELIOS_TRY(const bool is_granted, core_.advisory_locks.Lock(lock.process_id, request));
      has_all &= is_granted;
    }
    for (const Oid database : call.databases)
      HELIOS_TRY(Run(coordinator_call::UseDatabase{database, /*enters=*/true}, canceled));
    return core_.options.coordinator.host->NoteReclaimed(server_) && has_all;
  }

  Nothing Run(const coordinator_call::GiveBack& call, Flag&) {
    Take(call.ticket);
    return {};
  }

  std::vector<sessions::Answer> Run(const coordinator_call::AskOthers& call, Flag&) {
    sessions::Host& host = *core_.options.coordinator.host;
    const sessions::Host::Asked asked =
        host.Ask(call.question, {.only = call.only, .except = server_});
    std::vector<sessions::Answer> answers;
    if (call.only.value_or(own_.server()) == own_.server()) {
      answers.push_back(sessions::AnswerOf(question::AnswerBytes(core_, call.question)));
    }
    for (sessions::Answer& answer : host.Await(asked)) answers.push_back(std::move(answer));
    return answers;
  }

  EngineCore& core_;
  SessionCoordinator& own_;
  PreparedSweeper& sweeper_;
  const sessions::ServerNumber server_;
  sys::Mutex mutex_;
  bool is_expired_ HELIOS_GUARDED_BY(mutex_) = false;
  Ticket last_ticket_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::map<Ticket, Kept> kept_ HELIOS_GUARDED_BY(mutex_);
  std::map<Oid, size_t> session_counts_ HELIOS_GUARDED_BY(mutex_);  // By database.
};

}  // namespace

std::unique_ptr<sessions::Handler> MakeNodeHandler(EngineCore& core, SessionCoordinator& own,
                                                   PreparedSweeper& sweeper,
                                                   sessions::ServerNumber server) {
  return std::make_unique<NodeHandler>(core, own, sweeper, server);
}

}  // namespace helios::compute
