#include "test/sim/cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace helios::sim {
namespace {

constexpr int64_t kMs = 1'000;
constexpr int64_t kDisturbedUs = 2'500 * kMs;
// How long the group may take once nothing stands in its way, and after the loss of one machine.
constexpr int64_t kRecoveryUs = 10'000 * kMs;
constexpr int64_t kFailoverUs = 3'000 * kMs;
// Until a member that was replaced knows it, once nothing stands in the way.
constexpr int64_t kNewsUs = 5'000 * kMs;
constexpr uint64_t kEntriesUnderWay = 100;

}  // namespace

// Hands records on to the replica, but for what a mutant loses.
class Cluster::WatchedReplica final : public raft::StateMachine {
 public:
  WatchedReplica(storage::Replica& replica, Fibers& fibers, bool loses_records)
      : replica_(replica), fibers_(fibers), loses_records_(loses_records) {}
  Status Apply(std::span<const std::string_view> records, const Write& write) override {
    if (loses_records_ && records.size() > 1 && fibers_.Chance(20)) records = records.subspan(1);
    return replica_.Apply(records, write);
  }
  size_t WeightOf(std::string_view record) const override { return replica_.WeightOf(record); }
  std::string MakeNote() override { return replica_.MakeNote(); }
  void TakeNote(std::string_view note) override { replica_.TakeNote(note); }

 private:
  storage::Replica& replica_;
  Fibers& fibers_;
  const bool loses_records_;
};

Cluster::Cluster(uint64_t seed, Mutant mutant) : fibers_(seed), mutant_(mutant) {
  for (int number = 0; number < kMachineCount; ++number) {
    Machine& machine = machines_[number];
    machine.disk = std::make_unique<Disk>(fibers_);
    machine.disk->SetLying(mutant == Mutant::kLyingDisk);
    const bool is_slow = mutant == Mutant::kSlowClock && number == 0;
    const double rate = is_slow ? 0.3 : 0.97 + static_cast<double>(fibers_.Random() % 60) / 1000;
    machine.clock = std::make_unique<SkewedClock>(
        fibers_, static_cast<int64_t>(fibers_.Random() % 4'000'000) - 2'000'000, rate);
  }
  machines_[2].is_witness = mutant != Mutant::kNone || !fibers_.Chance(4);
  for (int number = 0; number < kSpare; ++number) machines_[number].membership.machines = {0, 1, 2};
  // From some entries to some hundred: logs are cut while members are away.
  log_bytes_min_ = uint64_t{1} << (9 + fibers_.Random() % 4);
}

void Cluster::Fail(std::string problem) {
  if (problem_.empty()) {
    problem_ = fmt::format("{} (at {} ms){}", problem, fibers_.MonotonicMicros() / kMs, Describe());
  }
}

std::string Cluster::Describe() const {
  std::string text;
  for (int number = 0; number < kMachineCount; ++number) {
    const Process* const process = machines_[number].process;
    text += fmt::format("\n  machine {}: ", number);
    if (process == nullptr || process->member == nullptr) {
      text += "down";
      continue;
    }
    const raft::MemberStatus status = process->member->status();
    text += fmt::format(
        "role {}, term {}, leader {}, log to {} of term {}, applied {}{}{}{}",
        static_cast<int>(status.role), status.term, status.leader, status.last.index,
        status.last.term, status.applied.index, status.is_serving ? ", serving" : "",
        status.is_degraded ? ", degraded" : "", process->node == nullptr ? "" : ", open");
    for (const raft::MemberStatus::Peer& peer : status.peers) {
      text += fmt::format(", {} has {}", peer.id, peer.matched);
    }
  }
  return text;
}

raft::MemberOptions Cluster::OptionsOf(int number, Process* process) {
  Machine& machine = machines_[number];
  raft::MemberOptions options;
  options.id = static_cast<raft::MemberId>(number) + 1;
  for (const int other : machine.membership.machines) options.voters.push_back(other + 1);
  options.witnesses = WitnessesOf(number);
  options.clock = machine.clock.get();
  options.seed = fibers_.Random();
  options.log_bytes_min = log_bytes_min_;
  options.log_bytes_max = 4 * log_bytes_min_;
  options.part_bytes = size_t{64} << (number + log_bytes_min_ % 7) % 4;
  options.bytes_per_second_min = 1'000;  // A record is as long as a large one on a real disk.
  options.send = [this](raft::Message message) { Deliver(std::move(message)); };
  options.on_change = [this, number, &machine](const raft::MemberStatus& status) {
    if (status.term < machine.highest_term) {
      Fail(fmt::format("machine {} went back from term {} to {}", number, machine.highest_term,
                       status.term));
    }
    machine.highest_term = status.term;
    if (status.role != raft::Role::kLeader) return;
    const auto [leader, is_new] = leaders_.emplace(status.term, number);
    if (!is_new && leader->second != number) {
      Fail(fmt::format("machines {} and {} lead in term {}", leader->second, number, status.term));
    }
  };
  options.on_left_behind = [process](raft::MemberId leader) { process->copy_from = leader; };
  options.on_failure = [this, number](const Status& status) { StopMachine(number, status); };
  return options;
}

void Cluster::StartMachine(int number) {
  Machine& machine = machines_[number];
  if (machine.process != nullptr || machine.has_left || machine.membership.machines.empty()) return;
  auto* const process = new Process();  // A crash leaves it as it is.
  machine.process = process;
  fibers_.StartOn(number, "start", [this, number, process, &machine] {
    if (machine.copy.has_value()) InstallCopy(number);
    process->data = storage::DataStore::Over(machine.disk->Open());
    if (!machine.is_witness) {
      process->replica = std::make_unique<storage::Replica>(*process->data);
      if (const Status loaded = process->replica->Load(); !loaded.ok()) {
        return StopMachine(number, loaded);
      }
      process->watched = std::make_unique<WatchedReplica>(*process->replica, fibers_,
                                                          mutant_ == Mutant::kLostRecord);
    }
    auto member = raft::Member::Open(OptionsOf(number, process), process->data->store(),
                                     process->watched.get());
    if (!member.ok()) return StopMachine(number, member.status());
    process->member = std::move(member).value();
    if (process->replica != nullptr) {
      process->replica->Connect(process->member.get(), [] { return hidb::ReplicationState(); });
      process->replica->AllowPacking([this] { return fibers_.Chance(8); }, /*bytes_min=*/64);
    }
    fibers_.Start("inbox", [this, process] {
      while (true) {
        (void)fibers_.Wait([process] { return !process->inbox.empty(); }, sys::kNoDeadline);
        raft::Message message = std::move(process->inbox.front());
        process->inbox.pop_front();
        process->member->Receive(std::move(message));
      }
    });
    fibers_.Start("membership", [this, number] { AskForMembership(number); });
    if (!machine.is_witness) FollowRole(number, process);
  });
}

// What src/cluster/membership/group_node.cc does with a whole engine.
void Cluster::FollowRole(int number, Process* process) {
  while (true) {
    if (process->copy_from != 0) CopyData(number, process);
    if (process->log_is_kept_until_us < fibers_.MonotonicMicros()) process->member->KeepLogFrom(0);
    const raft::MemberStatus status = process->member->status();
    const bool fits = process->node != nullptr && status.is_serving == process->leads &&
                      (!process->leads || status.term == process->term);
    if (!fits) {
      CloseNode(process);
      storage::NodeOptions options;
      options.memory_bytes = 1 << 20;
      options.lock_memory_bytes = 1 << 20;
      options.clock = machines_[number].clock.get();
      options.background_maintenance = false;
      auto node = process->replica->OpenNode(options, status.is_serving ? status.term : 0);
      if (node.ok()) {
        process->leads = status.is_serving;
        process->term = status.term;
        process->is_canceled = false;
        process->node = std::move(node).value();
      } else {
        process->replica->DetachNode();
      }
    } else if (fibers_.Chance(20)) {
      process->node->RunMaintenance();
    }
    fibers_.Sleep(10 * kMs);
  }
}

void Cluster::CloseNode(Process* process) {
  process->is_canceled = true;
  (void)fibers_.Wait([process] { return process->session_count == 0; }, sys::kNoDeadline);
  process->replica->DetachNode();
  process->node.reset();
}

void Cluster::CrashMachine(int number) {
  Machine& machine = machines_[number];
  if (machine.process == nullptr) return;
  fibers_.Crash(number);
  machine.disk->Crash(/*keeps_unsynced=*/fibers_.Chance(2));
  machine.process = nullptr;
}

// A server ends on a damaged file, and is started again. It has no other reason to end.
void Cluster::StopMachine(int number, const Status& cause) {
  if (!cause.Is(ErrorCode::kDataCorrupted) || !machines_[number].was_damaged) {
    return Fail(fmt::format("machine {} stopped: {}", number, cause.info().message));
  }
  const int64_t now_us = fibers_.MonotonicMicros();
  fibers_.At(now_us, [this, number] { CrashMachine(number); });
  fibers_.At(now_us + 100 * kMs, [this, number] { StartMachine(number); });
}

void Cluster::Deliver(raft::Message message) {
  const auto from = static_cast<int>(message.from) - 1;
  const auto to = static_cast<int>(message.to) - 1;
  if (is_cut_[from][to] || (loss_ != 0 && fibers_.Chance(loss_))) return;
  const int copies = loss_ != 0 && fibers_.Chance(loss_) ? 2 : 1;
  for (int copy = 0; copy < copies; ++copy) {
    const int64_t delay_us =
        lag_us_ + 100 + static_cast<int64_t>(fibers_.Random() % (loss_ != 0 ? 20'000 : 400));
    fibers_.At(fibers_.MonotonicMicros() + delay_us, [this, from, to, message,
                                                      sender = machines_[from].process] {
      Process* const process = machines_[to].process;
      // What a machine had not sent out yet may go with it.
      if (machines_[from].process != sender && fibers_.Chance(2)) return;
      // A cut takes what is on its way, too.
      if (process == nullptr || process->member == nullptr || is_cut_[from][to]) return;
      if (!machines_[to].membership.machines.contains(from) && mutant_ != Mutant::kUntold) {
        return SendMembership(to, from);
      }
      process->inbox.push_back(message);
      const bool reaches = process->member->status().last.index >= message.last_entry;
      if (mutant_ == Mutant::kMissedCut && reaches &&
          message.kind == raft::MessageKind::kSnapshot) {
        process->inbox.back().kind = raft::MessageKind::kOther;
      }
    });
  }
}

void Cluster::CutOff(int number, bool is_cut) {
  for (int peer = 0; peer < kMachineCount; ++peer) {
    if (peer != number) is_cut_[number][peer] = is_cut_[peer][number] = is_cut;
  }
}

int64_t Cluster::LeaveAlone(int number, int64_t lasts_us) {
  const int64_t end_us = fibers_.MonotonicMicros() + 600 * kMs + 2 * lasts_us;
  CutOff(number, true);
  fibers_.At(end_us, [this, number] { CutOff(number, false); });
  for (int noter = 0; is_open_ && noter < kNoterCount; ++noter) {
    fibers_.StartOn(-1, "noter", [this, number] { WriteOnce(number, /*moves_money=*/false); });
  }
  return end_us;
}

void Cluster::Disturb() {
  if (is_calm_) return;
  // The leader more often than others.
  const auto leader = std::ranges::find_if(machines_, [](const Machine& machine) {
    return machine.process != nullptr && machine.process->leads;
  });
  const auto number = static_cast<int>(leader != machines_.end() && fibers_.Chance(2)
                                           ? leader - machines_.begin()
                                           : fibers_.Random() % kMachineCount);
  const auto other = static_cast<int>((number + 1 + fibers_.Random() % 2) % kMachineCount);
  const int64_t now_us = fibers_.MonotonicMicros();
  const int64_t lasts_us = (50 + static_cast<int64_t>(fibers_.Random() % 900)) * kMs;
  int64_t next_us = now_us + (20 + static_cast<int64_t>(fibers_.Random() % 400)) * kMs;
  switch (fibers_.Random() % (mutant_ == Mutant::kNone ? 10 : 9)) {
    case 0:
    case 1:
      CrashMachine(number);
      fibers_.At(now_us + lasts_us, [this, number] { StartMachine(number); });
      break;
    case 2: {
      const bool is_leader =
          machines_[number].process != nullptr && machines_[number].process->leads;
      const int64_t end_us = LeaveAlone(number, lasts_us);
      // Most other faults would bring a leader back, or stop the others, before they cut their log.
      if (is_open_ && is_leader && !fibers_.Chance(4)) next_us = end_us;
      break;
    }
    case 3:  // One way only.
      is_cut_[number][other] = true;
      break;
    case 4:
      loss_ = loss_ == 0 ? 5 + fibers_.Random() % 20 : 0;
      break;
    case 5:
      machines_[number].disk->SetFull(true);
      fibers_.At(now_us + lasts_us, [this, number] { machines_[number].disk->SetFull(false); });
      break;
    case 6:
      machines_[number].disk->SetSlow(true);
      fibers_.At(now_us + lasts_us, [this, number] { machines_[number].disk->SetSlow(false); });
      break;
    case 7:  // Answers may take longer than a lease lasts.
      lag_us_ = lag_us_ == 0 ? static_cast<int64_t>(fibers_.Random() % (300 * kMs)) : 0;
      break;
    case 9:
      machines_[number].was_damaged = true;
      machines_[number].disk->SetDamaged(true);
      fibers_.At(now_us + lasts_us, [this, number] { machines_[number].disk->SetDamaged(false); });
      break;
    default:
      is_cut_ = {};
      break;
  }
  fibers_.At(next_us, [this] { Disturb(); });
}

void Cluster::Heal() {
  is_calm_ = true;
  is_cut_ = {};
  loss_ = 0;
  lag_us_ = 0;
  for (int number = 0; number < kMachineCount; ++number) {
    machines_[number].disk->SetFull(false);
    machines_[number].disk->SetDamaged(false);
    machines_[number].disk->SetSlow(false);
    StartMachine(number);
  }
}

Cluster::Process* Cluster::Leader() {
  for (const Machine& machine : machines_) {
    Process* const process = machine.process;
    if (process != nullptr && process->node != nullptr && process->leads && !process->is_canceled &&
        process->member->status().is_serving) {
      return process;
    }
  }
  return nullptr;
}

// Whether all are there and up to date, but for what clients write just now: any one may go.
bool Cluster::IsWhole() {
  Process* const leader = Leader();
  if (leader == nullptr) return false;
  const raft::MemberStatus status = leader->member->status();
  return !status.is_degraded &&
         std::ranges::all_of(status.peers, [&](const raft::MemberStatus::Peer& peer) {
           return peer.matched > 0 && peer.matched + kEntriesUnderWay >= status.last.index;
         });
}

// A session lives in its server's process, and dies with it.
void Cluster::RunSession(int machine,
                         const std::function<void(storage::Node& node, Process& process)>& work) {
  Process* const process = machines_[machine].process;
  if (process == nullptr || process->node == nullptr || process->is_canceled) return;
  const auto is_done = std::make_shared<bool>(false);
  ++process->session_count;
  fibers_.StartOn(machine, "session", [process, is_done, work] {
    work(*process->node, *process);
    --process->session_count;
    *is_done = true;
  });
  (void)fibers_.Wait([this, machine, process,
                      is_done] { return *is_done || machines_[machine].process != process; },
                     sys::kNoDeadline);
}

void Cluster::WriteOnce(int machine, bool moves_money) {
  if (machines_[machine].process == nullptr || !machines_[machine].process->leads) return;
  const uint64_t number = next_entry_++;
  const auto from = static_cast<int>(fibers_.Random() % kAccountCount);
  const auto to =
      static_cast<int>((from + 1 + fibers_.Random() % (kAccountCount - 1)) % kAccountCount);
  in_doubt_.insert(number);
  RunSession(machine, [=, this](storage::Node& node, Process& its) {
    if (!its.leads) return;
    Status status = is_open_ ? Status::Ok() : OpenLedger(node, its.is_canceled);
    if (status.ok()) {
      is_open_ = true;
      status =
          moves_money ? Transfer(node, from, to, number, its.is_canceled) : AddEntry(node, number);
    }
    const bool is_unknown = status.Is(ErrorCode::kStatementCompletionUnknown);
    if (status.ok() || (is_unknown && mutant_ == Mutant::kHastyAnswer)) {
      acknowledged_.insert(number);
    } else if (!is_unknown) {
      refused_.insert(number);
    }
    if (!is_unknown) in_doubt_.erase(number);
  });
}

bool Cluster::IsCopy(int number) const {
  const Machine& machine = machines_[number];
  return !machine.is_witness && !machine.has_left && !machine.membership.machines.empty();
}

void Cluster::LookOnce() {
  const auto machine = static_cast<int>(fibers_.Random() % kMachineCount);
  if (!IsCopy(machine)) return;
  const std::set<uint64_t> before = acknowledged_;
  RunSession(machine, [this, before, machine](storage::Node& node, Process& process) {
    const bool leads = process.leads;
    const auto state = ReadLedger(node);
    if (!state.ok() || state->account_count == 0) return;
    if (state->sum != kAccountCount * kAccountStart || state->sum_by_key != state->sum) {
      Fail(fmt::format("machine {}, which {}, shows {} accounts with {} and {} in all", machine,
                       leads ? "leads" : "follows", state->account_count, state->sum,
                       state->sum_by_key));
    }
    if (!leads) return;
    for (const uint64_t number : before) {
      if (!state->entries.contains(number)) {
        return Fail(fmt::format("machine {} leads and does not show entry {}", machine, number));
      }
    }
  });
}

void Cluster::RunClient() {
  while (true) {
    fibers_.Sleep(static_cast<int64_t>(fibers_.Random() % (20 * kMs)));
    if (fibers_.Chance(3)) {
      LookOnce();
    } else {
      // Any one that believes to lead: others may have deposed it.
      for (int machine = 0; machine < kMachineCount; ++machine) {
        WriteOnce(machine, /*moves_money=*/true);
      }
    }
  }
}

void Cluster::Await(const std::function<bool()>& is_reached, int64_t time_us,
                    std::string_view what) {
  if (!problem_.empty()) return;
  const bool is_over = fibers_.Run([&] { return !problem_.empty() || is_reached(); }, time_us);
  if (!is_over) Fail(fmt::format("{} within {} ms", what, time_us / kMs));
}

std::string Cluster::Run() {
  for (int number = 0; number < kMachineCount; ++number) StartMachine(number);
  for (int client = 0; client < kClientCount; ++client) {
    fibers_.StartOn(-1, "client", [this] { RunClient(); });
  }
  const bool has_operator = fibers_.Chance(3);
  if (has_operator) fibers_.StartOn(-1, "operator", [this] { ReplaceOne(); });
  fibers_.At(fibers_.MonotonicMicros() + 700 * kMs, [this] { Disturb(); });
  (void)fibers_.Run([this] { return !problem_.empty(); }, kDisturbedUs);
  Heal();
  if (has_operator) {
    Await([this] { return replaced_ >= 0; }, kRecoveryUs, "no member was replaced");
    Await([this] { return machines_[replaced_].has_left; }, kNewsUs,
          "a member that was replaced does not know it");
  }
  Await([this] { return is_open_ && IsWhole(); }, kRecoveryUs, "the group did not become whole");
  // Any one of three may go, at any moment of its work.
  (void)fibers_.Run([] { return false; }, static_cast<int64_t>(fibers_.Random() % (50 * kMs)));
  Await([this] { return IsWhole(); }, kRecoveryUs, "the group did not stay whole");
  int lost = -1;
  for (int number = 0; number < kMachineCount && problem_.empty(); ++number) {
    if (machines_[number].process == Leader()) lost = number;
  }
  if (lost >= 0) {
    CrashMachine(lost);
    const size_t before = acknowledged_.size();
    Await([&] { return acknowledged_.size() > before; }, kFailoverUs,
          "no commit after the loss of the leader");
    StartMachine(lost);
  }
  Await([this] { return IsWhole(); }, kRecoveryUs, "the group did not become whole again");
  CheckEnd();
  return problem_;
}

void Cluster::CheckEnd() {
  if (!problem_.empty()) return;
  std::map<int, LedgerState> copies;
  // Clients go on: each copy is read once it has what was there at this moment.
  const std::set<uint64_t> acknowledged = acknowledged_;
  const uint64_t next_entry = next_entry_;
  const uint64_t applied = Leader()->member->status().applied.index;
  fibers_.StartOn(-1, "check", [this, &copies, applied] {
    for (int number = 0; number < kMachineCount; ++number) {
      while (IsCopy(number) && !copies.contains(number)) {
        RunSession(number, [&copies, number, applied](storage::Node& node, Process& process) {
          if (process.member->status().applied.index < applied) return;
          const auto state = ReadLedger(node);
          if (state.ok()) copies[number] = *state;
        });
        fibers_.Sleep(kMs);
      }
    }
  });
  const auto is_read = [&] {
    for (int number = 0; number < kMachineCount; ++number) {
      if (IsCopy(number) && !copies.contains(number)) return false;
    }
    return true;
  };
  Await(is_read, kRecoveryUs, "the copies could not be read");
  if (!problem_.empty()) return;
  for (const auto& [number, state] : copies) {
    if (state.sum != kAccountCount * kAccountStart) Fail("a copy has lost money");
    for (const uint64_t entry : refused_) {
      if (state.entries.contains(entry)) {
        Fail(fmt::format("entry {} was refused, and machine {} has it", entry, number));
      }
    }
    for (const uint64_t entry : acknowledged) {
      // A follower shows the last ones a moment after it has applied them.
      if (entry + 50 < next_entry && !state.entries.contains(entry)) {
        Fail(fmt::format("entry {} was acknowledged, and machine {} lacks it", entry, number));
      }
    }
  }
}

}  // namespace helios::sim
