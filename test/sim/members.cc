// How machines of the simulation get copies of the data and take each other's place: what
// src/cluster/membership does with files and connections.
#include <algorithm>
#include <utility>

#include "test/sim/cluster.h"

namespace helios::sim {
namespace {

constexpr int64_t kMs = 1'000;
// A member that has got a copy goes on from the log within this time.
constexpr int64_t kCatchUpUs = 1'000 * kMs;
constexpr int64_t kMembershipUs = 300;

}  // namespace

std::optional<Disk::Contents> Cluster::FetchCopy(int from, int to) {
  Process* const sender = machines_[from].process;
  const auto is_connected = [&] {
    return sender != nullptr && machines_[from].process == sender && sender->member != nullptr &&
           !is_cut_[to][from] && !is_cut_[from][to];
  };
  if (!is_connected()) return std::nullopt;
  sender->member->KeepLogFrom(std::max<uint64_t>(sender->member->status().applied.index, 1));
  sender->log_is_kept_until_us = fibers_.MonotonicMicros() + kCatchUpUs;
  Disk::Contents contents = machines_[from].disk->contents();
  fibers_.Sleep(static_cast<int64_t>(fibers_.Random() % (200 * kMs)));
  if (!is_connected()) return std::nullopt;
  return contents;
}

// Up to where the log is applied there.
raft::Position Cluster::EndOf(const Disk::Contents& contents) {
  Disk scratch(fibers_);
  scratch.Replace(contents);
  const std::unique_ptr<kv::KvStore> store = scratch.Open();
  raft::LogStore log(*store);
  if (const Status status = log.Load(); !status.ok()) Fail(status.info().message);
  return log.applied();
}

// For a member whose log does not reach the leader's. The machine starts anew with the copy.
void Cluster::CopyData(int number, Process* process) {
  const int from = static_cast<int>(std::exchange(process->copy_from, 0)) - 1;
  std::optional<Disk::Contents> contents = FetchCopy(from, number);
  if (!contents.has_value()) return;
  CloseNode(process);
  const raft::HardState own = process->member->Stop();
  // Meanwhile another leader may have gone on from the machine's own log.
  if (process->member->Lacks(EndOf(*contents))) machines_[number].copy = {*contents, own};
  fibers_.At(fibers_.MonotonicMicros(), [this, number, process] {
    if (machines_[number].process != process) return;
    CrashMachine(number);
    StartMachine(number);
  });
  (void)fibers_.Wait([] { return false; }, sys::kNoDeadline);
}

void Cluster::InstallCopy(int number) {
  Machine& machine = machines_[number];
  machine.disk->Replace(machine.copy->contents);
  const std::unique_ptr<kv::KvStore> store = machine.disk->Open();
  raft::LogStore log(*store);
  Status status = log.Load();
  if (status.ok()) status = log.Adopt(machine.copy->own);
  if (!status.ok()) return Fail(status.info().message);
  machine.copy.reset();
}

std::vector<raft::MemberId> Cluster::WitnessesOf(int number) const {
  std::vector<raft::MemberId> witnesses;
  for (const int other : machines_[number].membership.machines) {
    if (!machines_[other].is_witness) continue;
    if (mutant_ != Mutant::kEagerWitness || other == number) witnesses.push_back(other + 1);
  }
  return witnesses;
}

void Cluster::SendMembership(int from, int to) {
  fibers_.At(fibers_.MonotonicMicros() + kMembershipUs,
             [this, from, to, membership = machines_[from].membership] {
               const Process* const process = machines_[to].process;
               if (is_cut_[from][to] || process == nullptr || process->member == nullptr) return;
               AdoptMembership(to, from, membership);
             });
}

void Cluster::AdoptMembership(int number, int from, const Membership& membership) {
  Machine& machine = machines_[number];
  if (membership.version < machine.membership.version) return SendMembership(number, from);
  if (membership.version == machine.membership.version) return;
  if (!membership.machines.contains(number)) {
    machine.has_left = true;
    return CrashMachine(number);
  }
  const Membership before = std::exchange(machine.membership, membership);
  fibers_.StartOn(number, "membership", [this, number, process = machine.process] {
    process->member->SetWitnesses(WitnessesOf(number));
  });
  for (int other = 0; other < kMachineCount; ++other) {
    const bool is_known = before.machines.contains(other) &&
                          (membership.machines.contains(other) || mutant_ != Mutant::kUntold);
    if (is_known && other != number) SendMembership(number, other);
  }
}

void Cluster::AskForMembership(int number) {
  while (mutant_ != Mutant::kUntold) {
    fibers_.Sleep(1'000 * kMs);
    const Machine& machine = machines_[number];
    if (machine.process->member->status().is_called) continue;
    for (const int other : machine.membership.machines) {
      if (other != number) SendMembership(number, other);
    }
  }
}

// An operator has the spare machine take the place of a member that does not lead.
void Cluster::ReplaceOne() {
  fibers_.Sleep((700 + static_cast<int64_t>(fibers_.Random() % 2'000)) * kMs);
  Machine& spare = machines_[kSpare];
  int leaving = -1;
  while (replaced_ < 0) {
    fibers_.Sleep(20 * kMs);
    const Process* const process = Leader();
    if (process == nullptr) continue;
    int leader = 0;
    while (machines_[leader].process != process) ++leader;
    if (leaving < 0) {
      leaving = static_cast<int>((leader + 1 + fibers_.Random() % 2) % kSpare);
      spare.is_witness = machines_[leaving].is_witness;
      // Its files are damaged for good, so it takes no part in its replacement. A witness has no
      // rows, so a group with one needs `cluster recover` if its other copy loses power meanwhile.
      const bool is_survived = !machines_[2].is_witness || spare.is_witness || is_calm_;
      if (mutant_ == Mutant::kNone && is_survived && fibers_.Chance(3)) {
        machines_[leaving].has_left = true;
        fibers_.At(fibers_.MonotonicMicros(), [this, leaving] { CrashMachine(leaving); });
      }
    }
    if (leader == leaving) {
      // Stopped first, while the other copy has all: that one leads when it comes back.
      if (!IsWhole()) continue;
      fibers_.At(fibers_.MonotonicMicros(), [this, leaving] { CrashMachine(leaving); });
      fibers_.Sleep(1'500 * kMs);
      fibers_.At(fibers_.MonotonicMicros(), [this, leaving] { StartMachine(leaving); });
      continue;
    }
    if (spare.membership.machines.empty()) {
      Membership next = machines_[leader].membership;
      ++next.version;
      next.machines.insert(kSpare);
      std::optional<Disk::Contents> contents;
      if (!spare.is_witness) {
        contents = FetchCopy(leader, kSpare);
        if (!contents.has_value()) continue;
        spare.copy = {std::move(*contents), {}};
      }
      if (machines_[leader].process != process) continue;
      AdoptMembership(leader, leader, next);
      spare.membership = next;
      StartMachine(kSpare);
    } else if (machines_[leader].membership.machines.contains(kSpare) &&
               AddVoter(leader, leaving)) {
      replaced_ = leaving;
      // Stopped first, or lost before: it comes back and must learn that it has no place any more.
      fibers_.At(fibers_.MonotonicMicros(), [this, leaving] { StartMachine(leaving); });
    }
  }
}

bool Cluster::AddVoter(int leader, int leaving) {
  Process* const process = machines_[leader].process;
  const auto is_done = std::make_shared<bool>(false);
  const auto is_given = std::make_shared<bool>(false);
  fibers_.StartOn(leader, "vote", [=, this] {
    const int64_t deadline_us = machines_[leader].clock->MonotonicMicros() + 3'000 * kMs;
    const Status changed =
        process->member->ChangeMembers(kSpare + 1, /*as_voter=*/true, leaving + 1, deadline_us);
    *is_given = changed.ok();
    *is_done = true;
  });
  (void)fibers_.Wait([=, this] { return *is_done || machines_[leader].process != process; },
                     sys::kNoDeadline);
  if (!*is_given || machines_[leader].process != process) return false;
  Membership next = machines_[leader].membership;
  ++next.version;
  next.machines.erase(leaving);
  AdoptMembership(leader, leader, next);
  return true;
}

}  // namespace helios::sim
