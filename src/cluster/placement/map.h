// Which machines a cluster has, and which of them hold each data group.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace helios::placement {

// `Fields` lists what travels or is stored, in order (cluster/placement/codec.h). New fields go
// last.

enum class MachineState : uint8_t {
  kServing,
  kDraining,  // Its copies move elsewhere. It stays, and may serve again.
  kLeaving,   // The same, but then it is removed.
  kRemoved,   // Its directory is refused from now on.
};

// A process that holds copies of data groups.
struct Machine {
  std::string address;  // "host:port"
  std::string name;     // Random, of its data directory.
  std::string zone;     // Machines of one zone may fail together. Empty: it shares none.
  MachineState state = MachineState::kServing;

  static auto Fields(auto& self) {
    return std::tie(self.address, self.name, self.zone, self.state);
  }
  bool operator==(const Machine&) const = default;
};

struct Member {
  std::string machine;
  bool is_witness = false;

  static auto Fields(auto& self) { return std::tie(self.machine, self.is_witness); }
  bool operator==(const Member&) const = default;
};

// A new member of a group, and whose place it takes.
struct Move {
  // Empty: the group grows. The same as `to`: that machine has lost its copy.
  std::string from;
  Member to;                 // Without a machine: nothing moves.
  bool is_canceled = false;  // The group returns to the members that it had, if it still can.

  bool is_under_way() const { return !to.machine.empty(); }
  static auto Fields(auto& self) { return std::tie(self.from, self.to, self.is_canceled); }
  bool operator==(const Move&) const = default;
};

struct Group {
  uint32_t number = 0;
  std::vector<Member> members;
  // Of the group's own list of members, when that was equal to `members`. 0: it has had no leader.
  uint64_t version = 0;
  Move move;
  // Its only member is to go on without the others, under `version`.
  bool is_recovering = false;

  // Null: the machine is no member.
  const Member* Find(std::string_view machine) const;
  // Whether the machine is a member, or becomes one.
  bool Uses(std::string_view machine) const;
  static auto Fields(auto& self) {
    return std::tie(self.number, self.members, self.version, self.move, self.is_recovering);
  }
  bool operator==(const Group&) const = default;
};

struct Map {
  uint64_t version = 0;  // Rises with each change.
  std::vector<Machine> machines;
  std::vector<Group> groups;  // By number.

  // Null: there is none.
  const Machine* FindMachine(std::string_view address) const;
  Machine* FindMachine(std::string_view address);
  const Group* FindGroup(uint32_t number) const;
  static auto Fields(auto& self) { return std::tie(self.version, self.machines, self.groups); }
  bool operator==(const Map&) const = default;
};

// Where other servers reach a machine's member of a group: "db4:7432/g2".
std::string MemberAddress(std::string_view machine, uint32_t group);

}  // namespace helios::placement
