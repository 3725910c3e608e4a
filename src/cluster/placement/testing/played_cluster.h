#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/placement/codec.h"
#include "cluster/placement/coordinator.h"
#include "common/sys/clock.h"
#include "common/sys/randomness.h"

namespace helios::placement {

// A coordinator with machines and groups that only play their parts, one step for each report.
class PlayedCluster final : private MapStore {
 public:
  struct PlayedMachine {
    Machine machine;
    bool is_running = true;
    bool seems_current = false;  // Leaders have not noticed yet that folders are missing.
    uint64_t free_bytes = uint64_t{1} << 40;
    std::map<uint32_t, uint64_t> folders;  // With the version of each one's list of members.
    std::set<uint32_t> seeds;
    std::optional<Orders> delayed;
    std::string refusal;
  };
  struct PlayedGroup {
    std::vector<MemberReport> members;
    uint64_t version = 1;
    uint64_t term = 0;
    std::string leader;
    uint64_t bytes = 1 << 20;
    uint64_t calls_per_second = 0;
  };

  explicit PlayedCluster(const Settings& settings) { Restart(settings); }

  // Another coordinator takes over.
  void Restart(const Settings& settings) {
    coordinator_ = Coordinator::Open({"cluster", settings, {}, this, &clock_}).value();
  }
  // With empty directories.
  void Start(const std::vector<std::string>& addresses, const std::string& zone = "") {
    for (const std::string& address : addresses) {
      machines_[address] = {.machine = {address, std::to_string(++name_count_), zone}};
    }
  }
  // From now on, machines carry some orders out long after they got them.
  void DelayOrders(uint64_t seed) { random_.emplace(seed); }

  void Run(int64_t duration_us) {
    constexpr int64_t kRoundUs = sys::kMicrosPerSecond / 4;
    for (int64_t run_us = 0; run_us < duration_us; run_us += kRoundUs) {
      clock_.Advance(kRoundUs);
      for (auto& [number, group] : groups_) Elect(number, &group);
      for (auto& [address, machine] : machines_) {
        if (machine.is_running) Exchange(&machine);
      }
    }
  }
  // What is still pending after a long time.
  std::string Settle() {
    for (int round = 0; round < 20; ++round) {
      Run(5 * sys::kMicrosPerSecond);
      if (Describe().pending.empty()) break;
    }
    random_.reset();
    Run(5 * sys::kMicrosPerSecond);
    return Describe().pending;
  }

  Status Obey(const Command& command) { return coordinator_->Obey(command).status(); }
  Overview Describe() { return coordinator_->Describe(); }
  const Map& map() const { return coordinator_->map(); }
  PlayedMachine& machine(const std::string& address) { return machines_.at(address); }
  PlayedGroup& group(uint32_t number) { return groups_.at(number); }
  std::set<uint32_t>& known_data() { return known_data_; }
  int move_count() const { return move_count_; }

 private:
  Result<std::string> Read() override { return stored_; }
  Status Replace(const std::string& old_bytes, const std::string& new_bytes) override {
    EXPECT_EQ(old_bytes, stored_);
    stored_ = new_bytes;
    return Status::Ok();
  }
  Result<bool> KnowsData(uint32_t group) override { return known_data_.contains(group); }

  static MemberReport* Find(PlayedGroup* group, const std::string& address) {
    const auto found = std::ranges::find_if(
        group->members, [&](const MemberReport& seen) { return seen.member.machine == address; });
    return found == group->members.end() ? nullptr : &*found;
  }

  void Elect(uint32_t number, PlayedGroup* group, const std::string& other_than = "") {
    std::string candidate;
    bool stays = false;
    for (MemberReport& seen : group->members) {
      PlayedMachine& home = machine(seen.member.machine);
      seen.is_current = home.is_running && home.folders.contains(number);
      if (!seen.is_current) {
        seen.is_current = home.seems_current;
        continue;
      }
      home.folders[number] = group->version;
      if (!seen.votes || seen.member.is_witness || seen.member.machine == other_than) continue;
      candidate = seen.member.machine;
      stays |= candidate == group->leader;
    }
    if (stays || (candidate.empty() && !other_than.empty())) return;
    group->leader = candidate;
    ++group->term;
  }

  MachineReport MakeReport(const PlayedMachine& played) {
    MachineReport report{.machine = played.machine,
                         .disk_bytes = uint64_t{1} << 40,
                         .free_bytes = played.free_bytes};
    for (const uint32_t number : played.seeds) report.copies.push_back({number, /*is_seed=*/true});
    for (const auto& [number, version] : played.folders) {
      CopyReport& copy =
          report.copies.emplace_back(CopyReport{.group = number, .version = version});
      const PlayedGroup& own = group(number);
      if (own.leader != played.machine.address) continue;
      copy.version = own.version;
      copy.term = own.term;
      copy.members = own.members;
      copy.bytes = own.bytes;
      copy.calls_per_second = own.calls_per_second;
    }
    return report;
  }

  void Exchange(PlayedMachine* played) {
    if (!played->delayed.has_value()) {
      const Result<Orders> answer =
          coordinator_->TakeReport(Decode<MachineReport>(Encode(MakeReport(*played))).value());
      played->refusal = answer.ok() ? "" : answer.status().info().message;
      if (!answer.ok()) return;
      played->delayed = Decode<Orders>(Encode(*answer)).value();
    }
    if (random_.has_value() && random_->Below(3) != 0) return;
    const Orders orders = *std::exchange(played->delayed, std::nullopt);
    for (const CopyOrder& order : orders.copies) CarryOut(order, played);
    for (const uint32_t number : orders.erased) {
      const MemberReport* const seen = Find(&group(number), played->machine.address);
      EXPECT_FALSE(seen != nullptr && seen->votes) << "a voter of g" << number << " is erased";
      played->folders.erase(number);
    }
  }

  void CarryOut(const CopyOrder& order, PlayedMachine* played) {
    const std::string& address = played->machine.address;
    PlayedGroup& own = groups_[order.group];
    const bool has_folder = played->folders.contains(order.group);
    if (!has_folder && order.kind == CopyOrder::Kind::kFound) {
      played->seeds.erase(order.group);
      played->folders[order.group] = 1;
      if (!own.members.empty()) return;
      for (const Member& member : order.members) own.members.push_back({member, /*votes=*/true});
    } else if (!has_folder && order.kind == CopyOrder::Kind::kJoin && !own.leader.empty()) {
      Remove(&own, address);
      own.members.push_back({{address, order.is_witness}});
      played->folders[order.group] = ++own.version;
      ++move_count_;
    } else if (own.leader == address) {
      Steer(order, &own);
    }
  }

  static void Remove(PlayedGroup* group, const std::string& address) {
    group->version += std::erase_if(
        group->members, [&](const MemberReport& seen) { return seen.member.machine == address; });
  }

  void Steer(const CopyOrder& order, PlayedGroup* group) {
    if (!order.successor.empty()) {
      EXPECT_NE(order.successor, group->leader);
      group->leader = order.successor;
      ++group->term;
    }
    MemberReport* const added = Find(group, order.add);
    if (!order.add.empty() && (added == nullptr || (!added->votes && !added->is_current))) return;
    if (added != nullptr) added->votes = true;
    if (order.remove.empty() || order.remove == order.add) return;
    if (order.remove == group->leader) return Elect(order.group, group, order.remove);
    Remove(group, order.remove);
  }

  sys::ManualClock clock_;
  std::string stored_;
  std::set<uint32_t> known_data_;
  std::unique_ptr<Coordinator> coordinator_;
  std::map<std::string, PlayedMachine> machines_;
  std::map<uint32_t, PlayedGroup> groups_;
  std::optional<sys::Random> random_;
  int name_count_ = 0;
  int move_count_ = 0;
};

}  // namespace helios::placement
