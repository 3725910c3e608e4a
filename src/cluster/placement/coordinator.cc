#include "cluster/placement/coordinator.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "cluster/placement/codec.h"
#include "cluster/placement/overview.h"
#include "cluster/placement/planner.h"
#include "common/sys/log.h"

namespace helios::placement {
namespace {

constexpr int64_t kStepIntervalUs = sys::kMicrosPerSecond / 5;
// Machines that are started together have all reported by then. Who plans earlier moves twice.
constexpr int64_t kGatheringUs = sys::kMicrosPerSecond;
// A machine that is restarted goes on with its move. After so long, another one is chosen.
constexpr int64_t kTargetSilenceUsMax = 10 * sys::kMicrosPerSecond;

// A recovery puts its list of members ahead of all that a lost member may still have.
constexpr uint64_t kRecoveryVersionStep = 1'000;

Error Refusal() { return Error(ErrorCode::kConfigFileError); }

bool IsServing(const Machine& machine) { return machine.state == MachineState::kServing; }

std::string Name(const Group& group) { return fmt::format("g{}", group.number); }

// Whether the group's leader counts the machine among the members.
bool IsListed(const Survey::Leader* leader, const std::string& machine) {
  return leader != nullptr &&
         std::ranges::any_of(leader->report.members, [&machine](const MemberReport& seen) {
           return seen.member.machine == machine;
         });
}

// The member that a whole group has too many; empty: none. It is the same whoever leads.
std::string FindSurplus(const CopyReport& report, uint32_t copy_count) {
  if (report.members.size() <= MemberCount(copy_count)) return "";
  std::vector<std::string> copies;
  std::vector<std::string> witnesses;
  for (const MemberReport& seen : report.members) {
    if (!seen.votes || !seen.is_current) return "";
    (seen.member.is_witness ? witnesses : copies).push_back(seen.member.machine);
  }
  return witnesses.size() > MemberCount(copy_count) - copy_count ? witnesses.back() : copies.back();
}

}  // namespace

Coordinator::Coordinator(Options options)
    : options_(std::move(options)),
      survey_(options_.clock->MonotonicMicros(), options_.settings.repair_after_us),
      newest_machine_us_(options_.clock->MonotonicMicros()) {}

Result<std::unique_ptr<Coordinator>> Coordinator::Open(Options options) {
  std::unique_ptr<Coordinator> coordinator(new Coordinator(std::move(options)));
  HELIOS_TRY(coordinator->Load());
  for (const Group& group : coordinator->map_.groups) {
    if (!coordinator->options_.foreign_groups.contains(group.number)) continue;
    return Refusal()
        .Message("{} lies on machines, and --data-group names it too", Name(group))
        .Hint("Give the group with servers of its own another number.");
  }
  return coordinator;
}

Status Coordinator::Load() {
  HELIOS_TRY(std::string stored, options_.store->Read());
  Result<Map> map = Decode<Map>(stored);
  if (!map.ok()) return Error(ErrorCode::kDataCorrupted).Message("the map of machines is damaged");
  map_ = std::move(map).value();
  stored_ = std::move(stored);
  is_stale_ = false;
  return Status::Ok();
}

Status Coordinator::Store(Map next) {
  if (next == map_) return Status::Ok();
  ++next.version;
  std::string bytes = Encode(next);
  is_stale_ = true;
  HELIOS_TRY(options_.store->Replace(stored_, bytes));
  is_stale_ = false;
  map_ = std::move(next);
  stored_ = std::move(bytes);
  return Status::Ok();
}

// --- machines

Status Coordinator::Admit(const MachineReport& report) {
  const Machine& own = report.machine;
  if (!report.cluster.empty() && report.cluster != options_.cluster) {
    return Refusal()
        .Message("the data of {} belong to another cluster", own.address)
        .Hint("Compare --cluster with the servers that these data were made for.");
  }
  for (const Machine& other : map_.machines) {
    if (other.name != own.name) continue;
    if (other.state == MachineState::kRemoved) {
      return Refusal()
          .Message("{} has been removed from the cluster", other.address)
          .Hint("To bring it back, empty its data directory, or run: heliosdb cluster add {}",
                other.address);
    }
    if (other.address != own.address) {
      return Refusal()
          .Message("the cluster knows this data directory as {}", other.address)
          .Hint("A machine keeps its address. Correct --group-self, or use an empty directory.");
    }
    if (other.zone == own.zone) return Status::Ok();
  }
  Map next = map_;
  Machine* machine = next.FindMachine(own.address);
  if (machine == nullptr) machine = &next.machines.emplace_back(Machine{.address = own.address});
  if (machine->name != own.name && survey_.Up(own.address) != nullptr) {
    // Not F0000: the other one may just have ended.
    return Error(ErrorCode::kObjectInUse).Message("another machine says it is {}", own.address);
  }
  if (machine->state == MachineState::kRemoved) machine->state = MachineState::kServing;
  machine->name = own.name;
  machine->zone = own.zone;
  sys::Log(sys::LogLevel::kInfo, "a machine has come",
           {{"machine", own.address}, {"zone", own.zone}});
  return Store(std::move(next));
}

Result<Orders> Coordinator::TakeReport(MachineReport report) {
  survey_.SetTime(now_us_ = options_.clock->MonotonicMicros());
  if (is_stale_) HELIOS_TRY(Load());
  HELIOS_TRY(Admit(report));
  const std::string address = report.machine.address;
  if (survey_.Last(address) == nullptr) newest_machine_us_ = now_us_;
  survey_.Take(report);
  if (now_us_ >= stepped_us_ + kStepIntervalUs) HELIOS_TRY(Step());

  const Settings& settings = options_.settings;
  const size_t group_count = std::max<size_t>({map_.groups.size(), settings.group_count, 1});
  const size_t machine_count = std::max<size_t>(std::ranges::count_if(map_.machines, IsServing), 1);
  // Twice its share, so that it can take over from others.
  const size_t share = (group_count * settings.copy_count + machine_count - 1) / machine_count;
  Orders orders{.cluster = options_.cluster,
                .map_version = map_.version,
                .copy_count_max = std::min(group_count, 2 * share),
                .copy_bytes_per_second = settings.copy_bytes_per_second};
  for (const Group& group : map_.groups) {
    const CopyReport* const copy = report.Find(group.number);
    // The other copies stay until the group serves again.
    if (group.is_recovering && !group.Uses(address)) continue;
    if (IsBeyondRepair(group, address, copy) || IsNextToGetRows(group, address)) {
      orders.erased.push_back(group.number);  // The planner then replaces a lost copy.
      continue;
    }
    // A late order may have made it a member, and even the leader.
    if (group.Uses(address) || IsListed(survey_.LeaderOf(group.number), address)) {
      orders.copies.push_back(OrderFor(group, report));
    } else if (copy != nullptr && !copy->is_seed && copy->version <= group.version) {
      // A newer list of members may have the machine, and the leader's report of it is to come.
      orders.erased.push_back(group.number);
    }
  }
  return orders;
}

// Whether the copy has not run for too long, while all other members have everything.
bool Coordinator::IsBeyondRepair(const Group& group, const std::string& address,
                                 const CopyReport* copy) {
  const Survey::Leader* const leader = survey_.LeaderOf(group.number);
  const auto is_as_expected = [&address](const MemberReport& seen) {
    return seen.votes && seen.is_current == (seen.member.machine != address);
  };
  if (copy == nullptr || copy->is_seed || copy->problem.empty() ||
      copy->problem == CopyReport::kNotOpenYet || group.move.is_under_way() ||
      !IsListed(leader, address) || leader->machine == address ||
      !std::ranges::all_of(leader->report.members, is_as_expected)) {
    damaged_since_us_.erase({group.number, address});
    return false;
  }
  const int64_t since_us =
      damaged_since_us_.try_emplace({group.number, address}, now_us_).first->second;
  return now_us_ - since_us > options_.settings.repair_after_us;
}

// Where three copies are wanted, witnesses give way to copies, in one group at a time.
bool Coordinator::IsNextToGetRows(const Group& group, const std::string& address) const {
  const Member* const member = group.Find(address);
  if (options_.settings.copy_count != 3 || member == nullptr || !member->is_witness) return false;
  for (const Group& other : map_.groups) {
    const bool is_earlier =
        other.number < group.number && std::ranges::any_of(other.members, &Member::is_witness);
    if (is_earlier || other.move.is_under_way()) return false;
  }
  const Survey::Leader* const leader = survey_.LeaderOf(group.number);
  return leader != nullptr && group.version > 0 &&
         Planner(map_, survey_, options_.settings.copy_count)
             .HasRoom(address, group, /*is_witness=*/false) &&
         std::ranges::all_of(leader->report.members, &MemberReport::is_current);
}

CopyOrder Coordinator::OrderFor(const Group& group, const MachineReport& report) const {
  const std::string& address = report.machine.address;
  const Move& move = group.move;
  const bool arrives = move.to.machine == address;
  const Member* const member = arrives ? &move.to : group.Find(address);
  CopyOrder order{.group = group.number, .is_witness = member != nullptr && member->is_witness};
  if (group.is_recovering) order.recovery_version = group.version;
  if (group.version == 0 || (arrives && !move.is_canceled)) {
    order.kind = group.version == 0 ? CopyOrder::Kind::kFound : CopyOrder::Kind::kJoin;
    order.members = group.members;
  }
  const Survey::Leader* const leader = survey_.LeaderOf(group.number);
  if (leader == nullptr || leader->machine != address) return order;
  // It has joined after its move was canceled. No other move can end while it is there.
  for (const MemberReport& seen : leader->report.members) {
    if (seen.votes || group.Uses(seen.member.machine)) continue;
    order.remove = seen.member.machine;
    return order;
  }
  if (move.is_under_way()) {
    order.add = move.is_canceled ? move.from : move.to.machine;
    order.remove = move.is_canceled ? move.to.machine : move.from;
    return order;
  }
  order.remove = FindSurplus(leader->report, options_.settings.copy_count);
  // The plan may be older than the hand-over. The successor would then give the lead back.
  const auto found = successors_.find(group.number);
  if (found != successors_.end() && found->second != address) order.successor = found->second;
  return order;
}

// --- the map

Status Coordinator::Step() {
  stepped_us_ = now_us_;
  Map next = map_;
  for (Group& group : next.groups) FollowLeader(&group);
  for (Machine& machine : next.machines) {
    const auto uses = [&machine](const Group& group) { return group.Uses(machine.address); };
    if (machine.state != MachineState::kLeaving || std::ranges::any_of(next.groups, uses)) continue;
    // One that runs erases its folders first.
    const MachineReport* const report = survey_.Up(machine.address);
    const auto is_seed = [](const CopyReport& copy) { return copy.is_seed; };
    if (report != nullptr && !std::ranges::all_of(report->copies, is_seed)) continue;
    machine.state = MachineState::kRemoved;
    survey_.Forget(machine.address);
    sys::Log(sys::LogLevel::kInfo, "a machine is removed", {{"machine", machine.address}});
  }
  if (now_us_ >= newest_machine_us_ + kGatheringUs) {
    HELIOS_TRY(FoundGroups(&next));
    PlanMoves(&next);
  }
  HELIOS_TRY(Store(std::move(next)));
  successors_ = Planner(map_, survey_, options_.settings.copy_count).PlanLeaders();
  return Status::Ok();
}

// The group itself knows its members. The map follows when the group has ended a change.
void Coordinator::FollowLeader(Group* group) const {
  const Survey::Leader* const leader = survey_.LeaderOf(group->number);
  Move& move = group->move;
  if (move.is_under_way() && move.from != move.to.machine) {
    const Machine* const target = map_.FindMachine(move.to.machine);
    // A late order may have taken it out again. It joins anew once its folder is erased.
    const MachineReport* const last = survey_.Last(target->address);
    const CopyReport* const copy = last == nullptr ? nullptr : last->Find(group->number);
    const bool is_expelled = copy != nullptr && copy->version > 0 && leader != nullptr &&
                             leader->report.version > copy->version &&
                             !IsListed(leader, target->address);
    if (is_expelled || !IsServing(*target) ||
        survey_.SilentUs(target->address) > kTargetSilenceUsMax) {
      move.is_canceled = true;
    }
  } else if (move.is_under_way() && survey_.SilentUs(move.from) > kTargetSilenceUsMax) {
    move = {};
  }
  if (leader == nullptr) return;
  const CopyReport& report = leader->report;
  const bool is_settled =
      !report.has_strays && std::ranges::all_of(report.members, &MemberReport::votes);
  if (!is_settled || report.version < group->version) return;
  Group seen{.number = group->number, .version = report.version};
  for (const MemberReport& member : report.members) seen.members.push_back(member.member);
  if (move.is_under_way()) {
    const bool has_new = seen.Find(move.to.machine) != nullptr && seen.version > group->version;
    const bool has_old = move.from != move.to.machine && seen.Find(move.from) != nullptr;
    // The copy was not lost: the machine's report was older than its folder. The leader alone
    // cannot tell, since it takes an erased member for current until that has been silent for a
    // while.
    const MachineReport* const last = survey_.Last(move.from);
    const CopyReport* const copy = last == nullptr ? nullptr : last->Find(group->number);
    const bool has_copy = copy != nullptr && copy->version > 0 && copy->version <= report.version;
    const bool is_needless = move.from == move.to.machine && has_copy &&
                             std::ranges::all_of(report.members, &MemberReport::is_current);
    const bool has_ended = has_new ? !has_old : move.is_canceled || is_needless;
    if (!has_ended) return;
    sys::Log(sys::LogLevel::kInfo, has_new ? "a copy has moved" : "a move is given up",
             {{"group", Name(*group)}, {"from", move.from}, {"to", move.to.machine}});
  }
  *group = std::move(seen);
}

// All at once: a table that is created meanwhile would be spread over some of them.
Status Coordinator::FoundGroups(Map* next) {
  std::map<uint32_t, std::string> wanted;  // With the machine that has the seed.
  for (uint32_t number = 1; wanted.size() < options_.settings.group_count; ++number) {
    if (!options_.foreign_groups.contains(number)) wanted[number];
  }
  for (const Machine& machine : next->machines) {
    const MachineReport* const report = survey_.Up(machine.address);
    if (report == nullptr) continue;
    for (const CopyReport& copy : report->copies) {
      const bool is_usable = copy.group != 0 && !options_.foreign_groups.contains(copy.group);
      if (copy.is_seed && is_usable) wanted[copy.group] = machine.address;
    }
  }
  std::erase_if(wanted, [next](const auto& entry) { return next->FindGroup(entry.first); });
  founding_obstacle_.clear();
  if (wanted.empty()) return Status::Ok();
  Map grown = *next;
  for (const auto& [number, seed] : wanted) {
    HELIOS_TRY(const bool has_data, options_.store->KnowsData(number));
    if (has_data && seed.empty()) {
      founding_obstacle_ = fmt::format("g{} waits for the machine with its data", number);
      return Status::Ok();
    }
    const uint32_t copy_count = options_.settings.copy_count;
    std::vector<Member> members = Planner(grown, survey_, copy_count).PlanGroup(number, seed);
    if (members.empty()) {
      founding_obstacle_ = fmt::format("new groups wait for {} machines with free disk space",
                                       MemberCount(copy_count));
      return Status::Ok();
    }
    grown.groups.insert(std::ranges::upper_bound(grown.groups, number, {}, &Group::number),
                        {.number = number, .members = std::move(members)});
  }
  sys::Log(sys::LogLevel::kInfo, "new data groups are founded", {{"count", wanted.size()}});
  *next = std::move(grown);
  return Status::Ok();
}

void Coordinator::PlanMoves(Map* next) const {
  while (auto planned = Planner(*next, survey_, options_.settings.copy_count).PlanMove()) {
    Group& group = *std::ranges::find(next->groups, planned->group, &Group::number);
    group.move = std::move(planned->move);
    sys::Log(sys::LogLevel::kInfo, group.move.to.is_witness ? "a witness moves" : "a copy moves",
             {{"group", Name(group)},
              {"from", group.move.from},
              {"to", group.move.to.machine},
              {"reason", planned->reason}});
  }
}

// --- operators

Status Coordinator::CheckDispensable(const Machine& machine) const {
  const auto others = static_cast<size_t>(std::ranges::count_if(
      map_.machines, [&](const Machine& other) { return &other != &machine && IsServing(other); }));
  for (const Group& group : map_.groups) {
    if (!group.Uses(machine.address) || others >= group.members.size()) continue;
    return Refusal()
        .Message("the cluster cannot do without {}", machine.address)
        .Hint("{} needs {} machines, and {} would be left. Add one first.", Name(group),
              group.members.size(), others);
  }
  return Status::Ok();
}

Status Coordinator::Recover(uint32_t number) {
  survey_.SetTime(now_us_ = options_.clock->MonotonicMicros());
  Map next = map_;
  const auto group = std::ranges::find(next.groups, number, &Group::number);
  if (group == next.groups.end())
    return Refusal().Message("the machines hold no group g{}", number);
  if (survey_.LeaderOf(number) != nullptr) {
    return Refusal().Message("g{} has a leader, and needs no recovery", number);
  }
  // Not F0000, so the command asks again.
  if (now_us_ < newest_machine_us_ + 2 * kGatheringUs) {
    return Error(ErrorCode::kCannotConnectNow).Message("the machines are still reporting");
  }
  const CopyReport* newest = nullptr;
  Member survivor;
  size_t running_count = 0;
  for (const Member& member : group->members) {
    const MachineReport* const report = survey_.Up(member.machine);
    const CopyReport* const copy = report == nullptr ? nullptr : report->Find(number);
    if (copy == nullptr || copy->applied_index == 0 || member.is_witness) continue;
    ++running_count;
    if (newest != nullptr && newest->applied_index >= copy->applied_index) continue;
    newest = copy;
    survivor = member;
  }
  if (newest == nullptr) {
    return Refusal()
        .Message("no replica of g{} with rows is running", number)
        .Hint("Start a machine that has one, or restore a backup.");
  }
  if (running_count > 1 && 2 * running_count > group->members.size()) {
    return Refusal().Message("g{} has a majority, and will elect a leader", number);
  }
  sys::Log(sys::LogLevel::kWarning, "a group is recovered from one copy; commits may be lost",
           {{"group", Name(*group)}, {"machine", survivor.machine}});
  *group = {.number = number,
            .members = {survivor},
            .version = std::max(group->version, newest->version) + kRecoveryVersionStep,
            .is_recovering = true};
  return Store(std::move(next));
}

Result<Overview> Coordinator::Obey(const Command& command) {
  if (is_stale_) HELIOS_TRY(Load());
  if (command.kind == Command::Kind::kList) return Describe();
  if (command.kind == Command::Kind::kRecover) {
    HELIOS_TRY(Recover(command.group));
    return Describe();
  }
  if (command.kind > Command::Kind::kRemove) {
    return Refusal().Message("this release does not know the command");
  }
  const Machine* const machine = map_.FindMachine(command.machine);
  const bool adds = command.kind == Command::Kind::kAdd;
  // It is added when it reports.
  if (machine == nullptr && adds) return Describe();
  if (machine == nullptr) {
    return Refusal()
        .Message("the cluster has no machine {}", command.machine)
        .Hint("heliosdb cluster list shows their addresses.");
  }
  if (machine->state == MachineState::kRemoved && !adds) return Describe();
  if (!adds) HELIOS_TRY(CheckDispensable(*machine));
  Map next = map_;
  next.FindMachine(command.machine)->state =
      adds ? MachineState::kServing
           : (command.kind == Command::Kind::kDrain ? MachineState::kDraining
                                                    : MachineState::kLeaving);
  HELIOS_TRY(Store(std::move(next)));
  return Describe();
}

Overview Coordinator::Describe() {
  survey_.SetTime(now_us_ = options_.clock->MonotonicMicros());
  Overview overview = MakeOverview(map_, survey_);
  overview.pending = Pending(overview);
  return overview;
}

std::string Coordinator::Pending(const Overview& overview) const {
  if (overview.machines.empty()) return "no machine has come yet";
  if (!founding_obstacle_.empty()) return founding_obstacle_;
  const auto groups = [&overview](uint64_t count, std::string_view what) {
    return fmt::format("{} of {} groups {}", count, overview.group_count, what);
  };
  if (overview.leaderless_count > 0) return groups(overview.leaderless_count, "without a leader");
  if (overview.moving_count > 0) return groups(overview.moving_count, "moving");
  const Planner planner(map_, survey_, options_.settings.copy_count);
  if (std::string obstacle = planner.FindObstacle(); !obstacle.empty()) return obstacle;
  if (overview.degraded_count > 0) {
    return groups(overview.degraded_count, "with a member that is down or behind");
  }
  const auto small_count = std::ranges::count_if(map_.groups, [this](const Group& group) {
    return group.members.size() < MemberCount(options_.settings.copy_count);
  });
  if (small_count > 0) return groups(small_count, "with too few members");
  const auto is_leaving = [](const Machine& machine) {
    return machine.state == MachineState::kLeaving;
  };
  const auto will_change = [this](const Group& group) {
    const uint32_t copy_count = options_.settings.copy_count;
    return group.version == 0 || group.is_recovering ||
           group.members.size() > MemberCount(copy_count) ||
           (copy_count == 3 && std::ranges::any_of(group.members, &Member::is_witness));
  };
  const bool plans = stepped_us_ < newest_machine_us_ + kGatheringUs ||
                     planner.PlanMove().has_value() ||
                     std::ranges::any_of(map_.groups, will_change) ||
                     std::ranges::any_of(map_.machines, is_leaving);
  if (plans) return "the next step is being planned";
  return planner.PlanLeaders().empty() ? "" : "leaders are handing over";
}

}  // namespace helios::placement
