// What machines and operators say to the coordinator, and what it answers.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "cluster/placement/map.h"

namespace helios::placement {

// A member of a group, as the group's leader sees it.
struct MemberReport {
  Member member;
  bool votes = false;
  bool is_current = false;  // It answers, and has all but the newest records.

  static auto Fields(auto& self) { return std::tie(self.member, self.votes, self.is_current); }
};

// A folder of a group on a machine.
struct CopyReport {
  static constexpr const char* kNotOpenYet = "it is not open yet";  // A `problem` that passes.

  uint32_t group = 0;
  bool is_seed = false;  // Restored data, which belong to no group with members yet.
  uint64_t version = 0;  // Of its list of members; 0: it has none yet.
  uint64_t bytes = 0;
  std::string problem;  // Why it does not run; empty: it does, or is about to.
  // --- of the leader
  uint64_t term = 0;  // 0: it does not lead.
  std::vector<MemberReport> members;
  bool has_strays = false;        // The consensus has members that the list lacks.
  uint64_t calls_per_second = 0;  // Reads and commits.
  // --- of each member
  uint64_t applied_index = 0;  // In its log.

  static auto Fields(auto& self) {
    return std::tie(self.group, self.is_seed, self.version, self.bytes, self.problem, self.term,
                    self.members, self.has_strays, self.calls_per_second, self.applied_index);
  }
};

struct MachineReport {
  std::string cluster;  // That it belongs to; empty: to none yet.
  Machine machine;      // Without a state.
  std::string release;
  uint64_t disk_bytes = 0;
  uint64_t free_bytes = 0;
  std::vector<CopyReport> copies;
  bool is_stopping = false;  // It hands its groups over, and wants no others.

  // Null: it has no folder of the group.
  const CopyReport* Find(uint32_t group) const;
  static auto Fields(auto& self) {
    return std::tie(self.cluster, self.machine, self.release, self.disk_bytes, self.free_bytes,
                    self.copies, self.is_stopping);
  }
};

// What a machine is to do for a group.
struct CopyOrder {
  enum class Kind : uint8_t {
    kKeep,   // It has a copy, and runs it.
    kFound,  // It begins the group together with the other `members`.
    kJoin,   // It gets a copy from the `members`.
  };
  uint32_t group = 0;
  Kind kind = Kind::kKeep;
  bool is_witness = false;
  std::vector<Member> members;
  // --- for the leader: machines, or empty
  std::string add;        // Votes as soon as it has joined and caught up.
  std::string remove;     // Leaves the group then.
  std::string successor;  // Takes the lead over.
  // A member whose list of members is older goes on alone, under this version.
  uint64_t recovery_version = 0;

  static auto Fields(auto& self) {
    return std::tie(self.group, self.kind, self.is_witness, self.members, self.add, self.remove,
                    self.successor, self.recovery_version);
  }
};

struct GroupPlace {
  uint32_t group = 0;
  std::vector<std::string> addresses;  // Of its members with rows.

  static auto Fields(auto& self) { return std::tie(self.group, self.addresses); }
};

// The answer to a MachineReport.
struct Orders {
  std::string cluster;
  uint64_t map_version = 0;
  // Of all data groups. Empty: as in the last answer on this connection.
  std::vector<GroupPlace> places;
  uint64_t copy_count_max = 0;  // The machine divides its memory among so many copies with rows.
  uint64_t copy_bytes_per_second = 0;
  std::vector<CopyOrder> copies;
  std::vector<uint32_t> erased;  // Groups that no longer need the machine's folder.

  static auto Fields(auto& self) {
    return std::tie(self.cluster, self.map_version, self.places, self.copy_count_max,
                    self.copy_bytes_per_second, self.copies, self.erased);
  }
};

// What an operator asks for. The answer is an Overview.
struct Command {
  enum class Kind : uint8_t { kList, kAdd, kDrain, kRemove, kRecover };

  Kind kind = Kind::kList;
  std::string machine;
  uint32_t group = 0;  // To recover.

  static auto Fields(auto& self) { return std::tie(self.kind, self.machine, self.group); }
};

struct MachineOverview {
  Machine machine;
  bool is_up = false;
  std::string release;
  uint64_t copy_count = 0;  // With rows.
  uint64_t witness_count = 0;
  uint64_t lead_count = 0;
  uint64_t bytes = 0;
  uint64_t free_bytes = 0;

  // As operators read it: "serving", "down", "draining", "drained", "leaving".
  std::string StateName() const;
  static auto Fields(auto& self) {
    return std::tie(self.machine, self.is_up, self.release, self.copy_count, self.witness_count,
                    self.lead_count, self.bytes, self.free_bytes);
  }
};

struct CopyOverview {
  uint32_t group = 0;
  Member member;
  bool leads = false;
  // "current", "behind", "down", "founding", "arriving", "leaving"
  std::string state;
  uint64_t bytes = 0;
  uint64_t calls_per_second = 0;
  std::string problem;

  std::string RoleName() const {
    return member.is_witness ? "witness" : leads ? "leader" : "follower";
  }
  static auto Fields(auto& self) {
    return std::tie(self.group, self.member, self.leads, self.state, self.bytes,
                    self.calls_per_second, self.problem);
  }
};

struct Overview {
  std::vector<MachineOverview> machines;  // Without those that were removed.
  std::vector<CopyOverview> copies;
  uint64_t group_count = 0;
  uint64_t leaderless_count = 0;  // Of groups, as are the next two.
  uint64_t degraded_count = 0;    // They have a leader, and a member that is down or behind.
  uint64_t moving_count = 0;
  // What the cluster still does or waits for; empty: all groups are whole, and nothing will move.
  std::string pending;

  static auto Fields(auto& self) {
    return std::tie(self.machines, self.copies, self.group_count, self.leaderless_count,
                    self.degraded_count, self.moving_count, self.pending);
  }
};

}  // namespace helios::placement
