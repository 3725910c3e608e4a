#include "cluster/router/two_phase_commit.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "cluster/router/internal/group_gate.h"
#include "cluster/router/internal/participant.h"
#include "cluster/router/internal/transactions.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"

namespace helios::router {
namespace {

using Outcome = hidb::Decision::Outcome;

// How often somebody asks for the outcome of a commit whose answer was lost.
constexpr std::chrono::milliseconds kOutcomeInterval(20);
// A group keeps a decision for twice this time. Later, a missing one may have been forgotten.
constexpr int64_t kAbsenceProvesUs = 30 * sys::kMicrosPerSecond;

// Whether the commit may have taken place all the same.
bool IsLost(const Status& status) {
  return status.Is(ErrorCode::kStatementCompletionUnknown) ||
         status.Is(ErrorCode::kConnectionFailure);
}

// A group on another machine hears of a transaction only with its first call there. One that is to
// decide must know it before any branch is prepared. Otherwise it would tell whoever meets a branch
// that the transaction was rolled back, and commit it afterwards.
Status MakeKnown(TxnId txn, hidb::StorageService& group) {
  // The highest mark says that an answer was lost.
  const uint64_t mark = group.LockMark(txn);
  if (mark > 0 && mark < UINT64_MAX) return Status::Ok();
  return group.LockRows({.txn = txn, .snapshot = kTimestampMax}).status();
}

sys::Counter& OutcomeCounter(const char* outcome) {
  return sys::Metrics().AddCounter("heliosdb_two_phase_commits_total",
                                   "Commits over several groups, by their outcome",
                                   {{"outcome", outcome}});
}

}  // namespace

TwoPhaseCommit::TwoPhaseCommit(Environment environment)
    : environment_(std::move(environment)),
      committed_(OutcomeCounter("committed")),
      rolled_back_(OutcomeCounter("rolled_back")),
      unknown_(OutcomeCounter("unknown")),
      second_phase_failures_(
          sys::Metrics().AddCounter("heliosdb_two_phase_second_phase_failures_total",
                                    "Decisions that did not reach a participant")),
      seconds_(sys::Metrics().AddHistogram("heliosdb_two_phase_commit_seconds",
                                           "Time from the first phase to the durable decision")) {}

Result<Timestamp> TwoPhaseCommit::Commit(const hidb::CommitRequest& request, Transaction* txn,
                                         std::span<Participant> participants) {
  // Group 0 never prepares. Otherwise, the largest share is the one that is not logged twice.
  const auto bytes = [](const Participant& participant) {
    return participant.writes == nullptr ? size_t{0} : participant.writes->bytes();
  };
  const auto decider =
      std::ranges::max_element(participants, [&](const Participant& a, const Participant& b) {
        const auto rank = [&](const Participant& participant) {
          return std::tuple(participant.changes(), participant.group == 0, bytes(participant));
        };
        return rank(a) < rank(b);
      });
  hidb::CommitRequest end;
  end.txn = request.txn;
  end.durable = request.durable;
  if (!decider->changes()) {
    // What the transaction has seen in data groups is durable: nothing is left but its locks. The
    // client has relied on those, so each group must still know the transaction.
    HELIOS_TRY(environment_.on_each(txn->joined, [this, txn](hidb::GroupId group) -> Status {
      HELIOS_TRY(hidb::StorageService* const service, environment_.gate.Find(group));
      HELIOS_TRY(service->LockRows({.txn = txn->id, .snapshot = kTimestampMax}).status());
      service->Abort(txn->id);
      return Status::Ok();
    }));
    return environment_.metadata.Commit(end);
  }
  const int64_t begin_us = environment_.clock.MonotonicMicros();
  HELIOS_TRY(Prepare(request, txn, *decider, participants));
  std::vector<hidb::GroupId> branches;
  for (const Participant& participant : participants) {
    if (participant.group != decider->group && participant.group != 0)
      branches.push_back(participant.group);
  }
  HELIOS_TRY(const Timestamp timestamp, Decide(request, txn, *decider, branches));
  if (!branches.empty()) {
    committed_.Add();
    seconds_.ObserveMicros(environment_.clock.MonotonicMicros() - begin_us);
  }
  if (IsValidated(request)) {
    // While a branch guards its reads, it would refuse the same client's next transaction.
    EndBranches(txn->id, {Outcome::kCommitted, timestamp}, branches);
  } else {
    EndBranchesBeside(txn->id, timestamp, branches);
  }
  end.is_decided = true;
  // It is committed, whatever becomes of its locks on tables.
  if (decider->group != 0 && !environment_.metadata.Commit(end).ok())
    environment_.metadata.Abort(txn->id);
  return timestamp;
}

Status TwoPhaseCommit::PrepareForClient(hidb::PrepareRequest request,
                                        const hidb::CommitRequest& commit, Transaction* txn,
                                        std::span<Participant> participants) {
  const Participant& decider = participants.front();
  HELIOS_CHECK(decider.group == 0);
  HELIOS_TRY(Prepare(commit, txn, decider, participants));
  for (const Participant& branch : participants.subspan(1))
    request.branches.push_back(branch.group);
  MemoryTracker memory("no writes", 0);
  hidb::WriteSet nothing(&memory);
  if (!decider.has_writes()) request.writes = &nothing;
  if (decider.writes != nullptr) request.writes = decider.writes.get();
  if (!IsValidated(commit)) request.reads = nullptr;
  Status status = environment_.metadata.prepared().Prepare(request);
  txn->is_unknown = IsLost(status);
  return status;
}

Status TwoPhaseCommit::EndForClient(TxnId txn, bool commits) {
  hidb::PreparedTransactions& prepared = environment_.metadata.prepared();
  HELIOS_TRY(const std::vector<hidb::PreparedTransaction> listed, prepared.List());
  HELIOS_TRY(commits ? prepared.Commit(txn) : prepared.Rollback(txn));
  const auto ended = std::ranges::find(listed, txn, &hidb::PreparedTransaction::txn);
  if (ended == listed.end() || ended->branches.empty()) return Status::Ok();
  (commits ? committed_ : rolled_back_).Add();
  const Result<hidb::Decision> decision = environment_.metadata.across_groups().AskOutcome(txn, 0);
  if (decision.ok()) EndBranches(txn, *decision, ended->branches);
  ReportSecondPhase(txn, decision.status());
  return Status::Ok();
}

// The first phase, in all groups but that which decides, and group 0, which has locks alone then.
Status TwoPhaseCommit::Prepare(const hidb::CommitRequest& request, Transaction* txn,
                               const Participant& decider, std::span<Participant> participants) {
  std::vector<hidb::GroupId> branches;
  for (const Participant& participant : participants) {
    // Here, because calls for one transaction come one at a time.
    HELIOS_TRY(environment_.join(txn, participant.group));
    if (participant.group != decider.group && participant.group != 0)
      branches.push_back(participant.group);
  }
  if (branches.empty()) return Status::Ok();
  if (decider.group != 0) {
    HELIOS_TRY(hidb::StorageService* const service, environment_.gate.Find(decider.group));
    HELIOS_TRY(MakeKnown(txn->id, *service));
  }
  txn->may_be_prepared = true;
  return environment_.on_each(branches, [&](hidb::GroupId group) -> Status {
    Participant& participant = *std::ranges::find(participants, group, &Participant::group);
    HELIOS_TRY(hidb::StorageService* const service, environment_.gate.Find(group));
    hidb::BranchRequest branch;
    branch.txn = txn->id;
    branch.decider = decider.group;
    branch.branches = branches;
    branch.writes = participant.writes.get();
    branch.dropped_spaces = participant.dropped_spaces;
    branch.dropped_columns = participant.dropped_columns;
    if (IsValidated(request)) {
      branch.reads = request.reads;
      branch.snapshot = request.snapshot;
    }
    return service->across_groups().Prepare(branch);
  });
}

Result<Timestamp> TwoPhaseCommit::Decide(const hidb::CommitRequest& request, Transaction* txn,
                                         const Participant& decider,
                                         const std::vector<hidb::GroupId>& branches) {
  hidb::CommitRequest decision = request;
  // Branches end durably, so a power loss must not take their decision back.
  decision.durable = request.durable || !branches.empty();
  if (decider.writes != nullptr) {
    decision.writes = decider.writes.get();
  } else if (!decider.has_writes()) {
    decision.writes = nullptr;
  }
  if (!IsValidated(request)) decision.reads = nullptr;
  decision.dropped_spaces = decider.dropped_spaces;
  decision.dropped_columns = decider.dropped_columns;
  HELIOS_TRY(hidb::StorageService* const service, environment_.join(txn, decider.group));
  const int64_t sent_us = environment_.clock.MonotonicMicros();
  Result<Timestamp> timestamp = service->across_groups().Decide(decision, branches);
  if (timestamp.ok() || !IsLost(timestamp.status())) return timestamp;
  return FindOutcome(txn, decider.group, sent_us, std::move(timestamp).status());
}

// The answer of the deciding group was lost, or the group has lost its leader.
Result<Timestamp> TwoPhaseCommit::FindOutcome(Transaction* txn, hidb::GroupId decider,
                                              int64_t sent_us, Status lost) {
  const auto ask = [&]() -> Result<hidb::Decision> {
    HELIOS_TRY(hidb::StorageService* const service, environment_.gate.Find(decider));
    // If the request has not come through, it must not do so later.
    service->Abort(txn->id);
    return service->across_groups().AskOutcome(txn->id, 0);
  };
  // Group 0 is here: its log is lost, and it will not say more.
  const int64_t deadline_us =
      environment_.clock.MonotonicMicros() + environment_.outcome_patience_us;
  while (decider != 0 && environment_.clock.MonotonicMicros() < deadline_us) {
    sys::Pause(std::chrono::microseconds(kOutcomeInterval).count());
    const Result<hidb::Decision> decision = ask();
    if (!decision.ok() || decision->outcome == Outcome::kUndecided) continue;
    if (decision->outcome == Outcome::kCommitted) return decision->timestamp;
    if (environment_.clock.MonotonicMicros() - sent_us > kAbsenceProvesUs) break;
    return Error(ErrorCode::kSerializationFailure)
        .Message("could not commit: a server that took part was replaced")
        .Hint("The transaction might succeed if retried.");
  }
  txn->is_unknown = true;
  if (txn->may_be_prepared) unknown_.Add();
  sys::Log(sys::LogLevel::kWarning, "the outcome of a commit is unknown",
           {{"transaction", txn->id.value()}, {"deciding_group", decider}});
  if (lost.Is(ErrorCode::kStatementCompletionUnknown)) return lost;
  return Error(ErrorCode::kStatementCompletionUnknown)
      .Message("it is unknown whether the transaction was committed: a group does not answer")
      .Detail("{}", lost.info().message);
}

// The second phase. Where it fails, readers and the group itself find out what to do.
void TwoPhaseCommit::EndBranches(TxnId txn, const hidb::Decision& decision,
                                 std::span<const hidb::GroupId> branches) {
  const auto end = [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, environment_.gate.Find(group));
    return service->across_groups().End(txn, decision);
  };
  ReportSecondPhase(txn, environment_.on_each(branches, end));
}

// The client has its answer meanwhile.
void TwoPhaseCommit::EndBranchesBeside(TxnId txn, Timestamp timestamp,
                                       std::span<const hidb::GroupId> branches) {
  for (const hidb::GroupId group : branches) {
    const auto end = [this, txn, timestamp, group] {
      EndBranches(txn, {Outcome::kCommitted, timestamp}, {&group, 1});
    };
    if (!environment_.run_beside(end)) end();
  }
}

void TwoPhaseCommit::RollBack(const Transaction& txn) {
  const auto end = [&txn](hidb::StorageService& service) -> Status {
    if (txn.may_be_prepared && !txn.is_unknown) {
      HELIOS_TRY(service.across_groups().End(txn.id, {Outcome::kRolledBack}));
    }
    service.Abort(txn.id);
    return Status::Ok();
  };
  // A group that does not answer ends it by itself, once group 0 does not know it any more.
  const Status status = environment_.on_each(txn.joined, [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, environment_.gate.Find(group));
    return end(*service);
  });
  if (!txn.may_be_prepared || txn.is_unknown) return;
  rolled_back_.Add();
  ReportSecondPhase(txn.id, status);
}

void TwoPhaseCommit::ReportSecondPhase(TxnId txn, const Status& status) {
  if (status.ok()) return;
  second_phase_failures_.Add();
  sys::Log(sys::LogLevel::kWarning, "a participant of a two-phase commit has missed the decision",
           {{"transaction", txn.value()}, {"reason", status.info().message}});
}

}  // namespace helios::router
