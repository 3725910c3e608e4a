#include "cluster/membership/joining.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "cluster/membership/data_copy.h"
#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "cluster/raft/log_store.h"
#include "common/rpc/channel.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"
#include "storage/node/data_store.h"

namespace helios::cluster {
namespace {

constexpr int64_t kAskTimeoutUs = 5 * sys::kMicrosPerSecond;
constexpr int64_t kVoteTimeoutUs = 60 * sys::kMicrosPerSecond;
constexpr int64_t kPauseUs = sys::kMicrosPerSecond / 5;

Status Stopped() { return Error(ErrorCode::kAdminShutdown).Message("the server was told to stop"); }

// Asks the leader. Begins with the member at `*address`, follows redirects, and leaves the leader's
// address there. 08006: nobody answers, or nobody leads.
Result<rpc::Frame> AskLeader(std::string* address, FrameKind kind, std::string_view body,
                             const sys::TlsContext* tls, int64_t timeout_us) {
  const int64_t deadline_us = DeadlineAfter(timeout_us);
  constexpr int kRedirectsMax = 3;
  for (int redirect = 0; redirect <= kRedirectsMax; ++redirect) {
    HELIOS_TRY(const auto channel, rpc::Channel::Connect(*address, tls, deadline_us));
    HELIOS_TRY(rpc::Frame answer, Ask(*channel, kind, body, deadline_us));
    if (answer.kind != static_cast<uint8_t>(FrameKind::kRedirect)) return answer;
    if (answer.body.empty()) break;
    *address = answer.body;
  }
  return Error(ErrorCode::kConnectionFailure).Message("no member leads the group now");
}

}  // namespace

Result<Membership> JoinGroup(const JoinRequest& request, const std::atomic<bool>& stop) {
  // Creates an empty store, which a copy replaces.
  HELIOS_TRY(
      storage::DataStore::Open({.directory = request.directory, .encryption = request.encryption})
          .status());
  std::string_view untried;
  while (!stop.load()) {
    if (untried.empty()) untried = request.group_members;
    std::string leader(untried.substr(0, untried.find(',')));
    untried.remove_prefix(std::min(leader.size() + 1, untried.size()));
    const auto join = [&]() -> Result<Membership> {
      HELIOS_TRY(
          const rpc::Frame answer,
          AskLeader(&leader, request.is_witness ? FrameKind::kJoinAsWitness : FrameKind::kJoin,
                    request.self, request.tls, kAskTimeoutUs));
      HELIOS_TRY(Membership membership, Membership::Decode(answer.body));
      if (request.is_witness) {
        HELIOS_TRY(membership.Store(request.directory));
        return membership;
      }
      sys::Log(sys::LogLevel::kInfo, "copying the data of the group", {{"from", leader}});
      HELIOS_TRY(const auto channel,
                 rpc::Channel::Connect(leader, request.tls, DeadlineAfter(kAskTimeoutUs)));
      HELIOS_TRY(FetchCopy(*channel, request.directory, request.encryption.get(), request.pace));
      HELIOS_TRY(ScheduleCopy(request.directory, {}));
      HELIOS_TRY(membership.Store(request.directory));
      return membership;
    };
    Result<Membership> joined = join();
    if (joined.ok() || joined.status().Is(ErrorCode::kConfigFileError)) return joined;
    sys::Log(sys::LogLevel::kInfo, "waiting for the group",
             {{"reason", joined.status().info().message}});
    sys::Pause(kPauseUs);
  }
  return Stopped();
}

Status BecomeVoter(const Membership& membership, const std::string& replaced,
                   const sys::TlsContext* tls, const std::atomic<bool>& stop) {
  std::string leader;
  for (const GroupMember& member : membership.members) {
    if (member.id != membership.self && member.address != replaced) leader = member.address;
  }
  const std::string any = leader;
  while (!stop.load()) {
    const auto answer = AskLeader(&leader, FrameKind::kAddVoter,
                                  membership.own().address + "\n" + replaced, tls, kVoteTimeoutUs);
    if (answer.ok()) return Status::Ok();
    if (answer.status().Is(ErrorCode::kConfigFileError)) return answer.status();
    leader = any;
    sys::Pause(kPauseUs);
  }
  return Stopped();
}

Status CopyFoundersData(const Membership& membership, const JoinRequest& request,
                        const std::atomic<bool>& stop) {
  const size_t empty_count =
      membership.members.size() - membership.Ids(/*only_witnesses=*/true).size() - 1;
  if (!membership.began_with_data || membership.own().is_witness ||
      2 * empty_count <= membership.members.size())
    return Status::Ok();
  HELIOS_TRY(const bool is_copied, InstallCopy(request.directory));
  raft::HardState own;
  {
    HELIOS_TRY(const auto data, storage::DataStore::Open({.directory = request.directory,
                                                          .encryption = request.encryption}));
    if (is_copied) return AdoptCopy(data->store(), request.directory);
    raft::LogStore log(data->store());
    HELIOS_TRY(log.Load());
    if (log.last_index() > 0) return Status::Ok();
    own = log.hard_state();
  }
  sys::Log(sys::LogLevel::kInfo, "copying the data that the group was founded with");
  for (size_t turn = 0; !stop.load(); ++turn) {
    const GroupMember& from = membership.members[turn % membership.members.size()];
    if (from.id == membership.self) {
      sys::Pause(kPauseUs);
      continue;
    }
    const auto channel =
        rpc::Channel::Connect(from.address, request.tls, DeadlineAfter(kAskTimeoutUs));
    if (!channel.ok()) continue;
    const Status fetched =
        FetchCopy(**channel, request.directory, request.encryption.get(), request.pace);
    if (fetched.ok()) return ScheduleCopy(request.directory, own);
    if (fetched.Is(ErrorCode::kDiskFull)) return fetched;
  }
  return Stopped();
}

}  // namespace helios::cluster
