#include "test/sim/several_groups.h"

#include <fmt/format.h>

#include <utility>

namespace helios::sim {
namespace {

using Outcome = hidb::TransactionOutcome;

constexpr int64_t kMs = 1'000;
constexpr int64_t kDisturbedUs = 600 * kMs;
// Decisions that nobody needs are kept for a minute.
constexpr int64_t kNightUs = 80'000 * kMs;
constexpr int64_t kDuskUs = 500 * kMs;
// How long it may take to end all that faults have left.
constexpr int64_t kRecoveryUs = 20'000 * kMs;

}  // namespace

SeveralGroups::SeveralGroups(uint64_t seed, Mutant mutant)
    : fibers_(seed), network_(fibers_, mutant) {
  // Minutes are more than any group remembers a decision.
  const int64_t skew_us = (fibers_.Chance(3) ? 300'000 : 2'000) * kMs;
  for (Machine& machine : machines_) {
    machine.disk = std::make_unique<Disk>(fibers_);
    const double rate = 0.97 + static_cast<double>(fibers_.Random() % 60) / 1000;
    machine.clock = std::make_unique<SkewedClock>(
        fibers_, static_cast<int64_t>(fibers_.Random() % (2 * skew_us)) - skew_us, rate);
  }
  PlaceBank(spaces_);
}

void SeveralGroups::Fail(const std::string& problem) {
  if (problem_.empty()) {
    problem_ = fmt::format("{} (at {} ms)", problem, fibers_.MonotonicMicros() / kMs);
  }
}

// --- servers

void SeveralGroups::Start(hidb::GroupId group) {
  Machine& machine = machines_[group];
  if (machine.process != nullptr) return;
  auto* const process = new Process();  // A crash leaves it as it is.
  machine.process = process;
  process->server.number = ++start_count_;
  process->server.group = group;
  network_.Start(&process->server);
  fibers_.StartOn(static_cast<int>(group), "server", [this, &machine, process] {
    process->server.group == kSqlMachine ? ServeSql(machine, process) : Serve(machine, process);
  });
}

void SeveralGroups::Crash(hidb::GroupId group) {
  Machine& machine = machines_[group];
  if (machine.process == nullptr) return;
  fibers_.Crash(static_cast<int>(group));
  machine.disk->Crash(/*keeps_unsynced=*/fibers_.Chance(2));
  machine.process = nullptr;
  network_.End(group);
}

void SeveralGroups::Serve(Machine& machine, Process* process) {
  process->data = storage::DataStore::Over(machine.disk->Open());
  process->groups = network_.GroupsOf(&process->server);
  storage::NodeOptions options;
  options.memory_bytes = 1 << 20;
  options.lock_memory_bytes = 1 << 20;
  options.clock = machine.clock.get();
  options.background_maintenance = false;
  options.data = process->data.get();
  options.groups = process->groups.get();
  options.group = process->server.group;
  while (process->node == nullptr) {
    // Data groups wait for group 0, which has the clock.
    Result<std::unique_ptr<storage::Node>> node = storage::OpenNode(options);
    if (node.ok()) {
      process->node = std::move(*node);
    } else {
      fibers_.Sleep(10 * kMs);
    }
  }
  
  network_.Open(&process->server, process->node.get());
  if (process->server.group == 0) OpenRouter(machine, process, process->node->across_groups().AskLeader()->first_txn);
  while (true) {
    fibers_.Sleep((is_night_ ? 5'000 : 100) * kMs);
    process->node->RunMaintenance();
  }
}

// As the role compute: each lease has a process of its own here.
void SeveralGroups::ServeSql(Machine& machine, Process* process) {
  process->groups = network_.GroupsOf(&process->server);
  const Result<hidb::StorageService*> first = process->groups->Find(0);
  if (first.ok()) {
    const Result<hidb::LeaderState> leader = (*first)->across_groups().AskLeader();
    if (leader.ok()) OpenRouter(machine, process, leader->first_txn);
  }
  if (process->router != nullptr) {
    (void)fibers_.Wait([process] { return process->server.has_lost_lease; }, sys::kNoDeadline);
  }
  // Its sessions go on for a while.
  const uint64_t pause_ms = is_night_ ? 5'000 : 1 + fibers_.Random() % 30;
  fibers_.At(fibers_.MonotonicMicros() + static_cast<int64_t>(pause_ms) * kMs,
             [this, &machine, process] {
               if (machine.process != process) return;
               Crash(kSqlMachine);
               Start(kSqlMachine);
             });
}

void SeveralGroups::OpenRouter(Machine& machine, Process* process, TxnId first_txn) {
  router::RouterOptions routes;
  routes.groups = process->groups.get();
  routes.spaces = &spaces_;
  routes.clock = machine.clock.get();
  routes.first_txn = first_txn;
  routes.deadlock_patience_us = 100 * kMs;
  routes.outcome_patience_us = 300 * kMs;
  routes.run_beside = [this](std::function<void()> task) {
    fibers_.Start("beside", std::move(task));
    return true;
  };
  Result<std::unique_ptr<router::Router>> router = router::Router::Open(routes);
  if (router.ok()) {
    process->router = std::move(*router);
  } else if (process->server.group == 0) {
    Fail(router.status().info().message);
  }
}

// --- faults

void SeveralGroups::Disturb() {
  if (is_calm_) return;
  const auto group = static_cast<hidb::GroupId>(fibers_.Random() % kMachineCount);
  const int64_t now_us = fibers_.MonotonicMicros();
  const int64_t lasts_us = static_cast<int64_t>(fibers_.Random() % 150) * kMs;
  switch (fibers_.Random() % 8) {
    case 0:
    case 1:
      Crash(group);
      fibers_.At(now_us + lasts_us, [this, group] { Start(group); });
      break;
    case 2:
      network_.SetAway(group, true);
      fibers_.At(now_us + lasts_us, [this, group] { network_.SetAway(group, false); });
      break;
    case 3:
      network_.EndLease();
      break;
    case 4:
      network_.EndLeaseAtDraw();
      break;
    case 5: case 6: SwitchOver(group % kGroupCount); break;
default:
      network_.SetLoss(fibers_.Chance(3) ? 0 : 5 + fibers_.Random() % 50);
      break;
  }
  fibers_.At(now_us + static_cast<int64_t>(fibers_.Random() % 200) * kMs, [this] { Disturb(); });
}

// The next process on the same disk stands for the next leader.
void SeveralGroups::SwitchOver(hidb::GroupId group) {
Process* const process = machines_[group].process;
if (process == nullptr || process->server.host == nullptr || process->server.is_leaving) return;
process->server.is_leaving = true;
fibers_.StartOn(static_cast<int>(group), "switchover", [this, group, process] {
network_.HandOver(&process->server);
fibers_.At(fibers_.MonotonicMicros(), [this, group, process] { if (machines_[group].process != process) return; Crash(group); Start(group); }); });
}

void SeveralGroups::LiveThroughNight() {
  const auto has_failed = [this] { return !problem_.empty(); };
  network_.CutAtDecision();
  (void)fibers_.Run([&] { return has_failed() || network_.has_cut(); }, kDuskUs);
  is_night_ = true;
  (void)fibers_.Run(has_failed, kNightUs);
}

void SeveralGroups::Heal() {
  is_calm_ = true;
  is_night_ = false;
  network_.SetLoss(0);
  for (hidb::GroupId group = 0; group < kMachineCount; ++group) {
    network_.SetAway(group, false);
    Start(group);
  }
}

// --- clients

bool SeveralGroups::RunSession(const std::function<void(router::Router& router)>& work,
                               hidb::GroupId machine) {
  Process* const process = machines_[machine].process;
  if (process == nullptr || process->router == nullptr) return false;
  const auto is_done = std::make_shared<bool>(false);
  fibers_.StartOn(static_cast<int>(machine), "session", [process, is_done, work] {
    work(*process->router);
    *is_done = true;
  });
  (void)fibers_.Wait([this, machine, process,
                      is_done] { return *is_done || machines_[machine].process != process; },
                     sys::kNoDeadline);
  return *is_done;
}

void SeveralGroups::RunClient() {
  while (!is_over_) {
    const uint64_t pause_ms = is_night_ ? 10'000 : 5;
    fibers_.Sleep(static_cast<int64_t>(fibers_.Random() % (pause_ms * kMs)));
    if (!is_open_) {
      (void)RunSession([this](router::Router& router) { is_open_ |= OpenBank(router).ok(); });
    } else if (fibers_.Chance(3)) {
      Look();
    } else if (fibers_.Chance(3)) {
      const hidb::GroupId group = fibers_.Chance(4) ? 2 : 1;
      (void)RunSession(
          [this, group](router::Router& router) { (void)Count(router, fibers_, group).ok(); },
          ChooseSqlServer());
    } else if (fibers_.Chance(4)) {
const auto draw = [this](router::Router& router) { CommitPrepared(router); const Result<int64_t> ticket = DrawTicket(router, fibers_); if (ticket.ok() && !tickets_.insert(*ticket).second) Fail("a ticket was given twice"); };
(void)RunSession(draw, ChooseSqlServer());
} else if (fibers_.Chance(12)) {
      (void)RunSession([this](router::Router& router) {
        const Result<bool> has_lost = LosesLock(router, fibers_);
        if (has_lost.ok() && *has_lost) Fail("a transaction has committed without its row lock");
      });
    } else {
      PayOnce();
    }
  }
  --client_count_;
}

void SeveralGroups::RunMover() {
  while (!is_over_) {
    const uint64_t pause_ms = is_night_ ? 10'000 : 10;
    fibers_.Sleep(static_cast<int64_t>(fibers_.Random() % (pause_ms * kMs)));
    if (fibers_.Chance(5)) {
      // Without its lease, that server may read what it likes. But it must commit nothing.
      (void)RunSession([this](router::Router& router) { (void)moving_.Pay(router).ok(); },
                       kSqlMachine);
    } else {
      (void)RunSession([this](router::Router& router) { moving_.Act(router); });
    }
    if (!moving_.problem().empty()) Fail(moving_.problem());
  }
  --client_count_;
}

void SeveralGroups::PayOnce() {
  const uint64_t number = attempts_.size() + 1;
  Attempt* const attempt = &attempts_[number];
  const Payment payment = DrawPayment(fibers_, number);
  (void)RunSession(
      [this, number, attempt, payment](router::Router& router) {
        const Status status = Pay(router, payment, &attempt->kept);
        if (status.ok()) {
          attempt->state = Attempt::State::kAcknowledged;
          if (payment.is_durable) acknowledged_.insert(number);
        } else if (!status.Is(ErrorCode::kStatementCompletionUnknown)) {
          attempt->state = Attempt::State::kRefused;
        }
      },
      ChooseSqlServer());
  AskOutcome(attempt);
}

void SeveralGroups::AskOutcome(Attempt* attempt) {
  if (!attempt->kept.valid()) return;
  (void)RunSession([this, attempt](router::Router& router) {
    const Result<Outcome> outcome = router.OutcomeOf(attempt->kept);
    if (!outcome.ok() || *outcome == Outcome::kInProgress) return;
    // A loss of power may take the promise to know of a transaction that was rolled back.
    if (*outcome == Outcome::kUnknown && attempt->told != Outcome::kCommitted) return;
    const Outcome before = std::exchange(attempt->told, *outcome);
    if (before == Outcome::kUnknown || before == *outcome) return;
    Fail(fmt::format("an outcome has changed from {} to {}", static_cast<int>(before),
                     static_cast<int>(*outcome)));
  });
}

void SeveralGroups::Look() {
  (void)RunSession(
      [this, before = acknowledged_](router::Router& router) {
        const Result<BankState> state = ReadBank(router);
        if (state.ok()) Compare(*state, before);
      },
      ChooseSqlServer());
}

void SeveralGroups::Compare(const BankState& state, const std::set<uint64_t>& acknowledged) {
  if (!state.problem.empty()) Fail(state.problem);
  for (const uint64_t number : acknowledged) {
    if (!state.payments.contains(number)) {
      return Fail(fmt::format("payment {} was acknowledged, and does not show", number));
    }
  }
}

// --- the history

void SeveralGroups::Await(const std::function<bool()>& is_reached, std::string_view what) {
  if (!problem_.empty()) return;
  const bool is_over = fibers_.Run([&] { return !problem_.empty() || is_reached(); }, kRecoveryUs);
  if (!is_over) Fail(fmt::format("{} within {} ms", what, kRecoveryUs / kMs));
}

std::string SeveralGroups::Run() {
  for (hidb::GroupId group = 0; group < kMachineCount; ++group) Start(group);
  client_count_ = kClientCount + kMoverCount;
  for (int mover = 0; mover < kMoverCount; ++mover) {
    fibers_.StartOn(-1, "mover", [this] { RunMover(); });
  }
  for (int client = 0; client < kClientCount; ++client) {
    fibers_.StartOn(-1, "client", [this] { RunClient(); });
  }
  Await([this] { return is_open_; }, "the accounts were not made");
  fibers_.At(fibers_.MonotonicMicros() + static_cast<int64_t>(fibers_.Random() % (100 * kMs)),
             [this] { Disturb(); });
  const auto has_failed = [this] { return !problem_.empty(); };
  (void)fibers_.Run(has_failed, kDisturbedUs);
  if (fibers_.Chance(4)) {
    Heal();
    LiveThroughNight();
  }
  Heal();
  is_over_ = true;
  Await([this] { return client_count_ == 0; }, "clients did not get an answer");
  CheckEnd();
  return problem_;
}

void SeveralGroups::CheckEnd() {
  bool is_free = false;
  bool is_read = false;
  fibers_.StartOn(-1, "check", [this, &is_free, &is_read] {
    while (!is_free) {
      fibers_.Sleep(100 * kMs);
      (void)RunSession([&is_free](router::Router& router) { is_free = LockBank(router).ok(); });
    }
    for (auto& [number, attempt] : attempts_) AskOutcome(&attempt);
    (void)RunSession([this, &is_read](router::Router& router) {
      const Result<BankState> state = ReadBank(router);
      if (!state.ok()) return Fail(state.status().info().message);
      Compare(*state, acknowledged_);
      for (const auto& [number, attempt] : attempts_) {
        const bool is_there = state->payments.contains(number);
        if (attempt.state == Attempt::State::kRefused && is_there) {
          Fail(fmt::format("payment {} was refused, and shows", number));
        }
        const bool is_known = attempt.told != Outcome::kUnknown;
        if (is_known && is_there != (attempt.told == Outcome::kCommitted)) {
          Fail(fmt::format("payment {} {}, and storage says otherwise", number,
                           is_there ? "shows" : "does not show"));
        }
      }
      is_read = true;
    });
  });
  Await([&] { return is_free; }, "locks were not released");
  Await([&] { return is_read; }, "the accounts could not be read");
}

}  // namespace helios::sim
