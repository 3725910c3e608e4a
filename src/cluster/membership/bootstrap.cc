#include "cluster/membership/bootstrap.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "cluster/membership/cluster_file.h"
#include "cluster/membership/timing.h"
#include "common/rpc/backoff.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"

namespace helios::cluster {
namespace {

constexpr int64_t kAskTimeoutUs = 2 * sys::kMicrosPerSecond;
constexpr int64_t kPauseUs = sys::kMicrosPerSecond / 20;
constexpr int64_t kAskPauseUsMax = 3 * sys::kMicrosPerSecond;

Error ConfigError() { return Error(ErrorCode::kConfigFileError); }

// Data that belong to a cluster keep the name by which it knows them.
std::string NameOfData(const std::string& directory) {
  ClusterFile file;
  const auto has_file = ClusterFile::Load(directory, &file);
  return has_file.ok() && *has_file ? file.data : RandomName();
}

}  // namespace

Bootstrap::Bootstrap(BootstrapView own, std::string directory, const sys::TlsContext* tls)
    : own_(std::move(own)), directory_(std::move(directory)), tls_(tls) {}

Membership Bootstrap::MembershipFor(std::string_view group, std::string_view self,
                                    bool has_data) const {
  Membership membership{.group = std::string(group), .began_with_data = has_data};
  for (const std::string& address : own_.members) {
    const raft::MemberId id = membership.members.size() + 1;
    membership.members.push_back({id, address, address == own_.witness});
    membership.last_id = id;
    if (address == self) membership.self = id;
  }
  return membership;
}

Status Bootstrap::CheckView(const BootstrapView& other) const {
  if (other.members != own_.members || other.witness != own_.witness) {
    return ConfigError()
        .Message("{} was started for another group than {}", other.self, own_.self)
        .Detail("It has the members {} with the witness {}; this server has {} with {}.",
                fmt::join(other.members, ","), other.witness, fmt::join(own_.members, ","),
                own_.witness)
        .Hint("Give all of them the same --group-members and --witness.");
  }
  if (other.self == own_.self) {
    return ConfigError().Message("two servers say that they are {}", own_.self);
  }
  return Status::Ok();
}

bool Bootstrap::IsFounder(const std::vector<BootstrapView>& others) const {
  if (own_.has_data) return true;
  if (std::ranges::any_of(others, &BootstrapView::has_data)) return false;
  const auto first = std::ranges::find_if(
      own_.members, [this](const std::string& address) { return address != own_.witness; });
  return *first == own_.self;
}

Result<std::vector<BootstrapView>> Bootstrap::AskAll() {
  std::vector<BootstrapView> views;
  for (const std::string& address : own_.members) {
    if (address == own_.self) continue;
    const int64_t deadline_us = DeadlineAfter(kAskTimeoutUs);
    auto channel = rpc::Channel::Connect(address, tls_, deadline_us);
    if (!channel.ok()) {
      // A server of another release. Waiting does not help, unlike for one that has not started.
      if (channel.status().Is(ErrorCode::kProtocolViolation)) return channel.status();
      LogMissing(address, channel.status());
      return std::vector<BootstrapView>();
    }
    auto answer = Ask(**channel, FrameKind::kBootstrapView, Encode(own_), deadline_us);
    if (!answer.ok()) {
      if (answer.status().Is(ErrorCode::kConfigFileError)) return answer.status();
      return std::vector<BootstrapView>();
    }
    HELIOS_TRY(BootstrapView view, DecodeView(answer->body));
    HELIOS_TRY(CheckView(view));
    views.push_back(std::move(view));
  }
  return views;
}

void Bootstrap::LogMissing(const std::string& address, const Status& reason) {
  std::string missing = address + reason.info().message;
  if (missing == missing_) return;
  missing_ = std::move(missing);
  sys::Log(sys::LogLevel::kWarning, "the new group waits for a member",
           {{"member", address}, {"reason", reason.info().message}});
}

Result<Membership> Bootstrap::Run(const std::atomic<bool>& stop) {
  sys::Log(sys::LogLevel::kInfo, "waiting for all members of the new group",
           {{"members", fmt::format("{}", fmt::join(own_.members, ","))}});
  for (int64_t ask_us = 0; !stop.load(); sys::Pause(kPauseUs)) {
    {
      const sys::MutexLock lock(mutex_);
      if (!membership_.group.empty()) return membership_;
    }
    const int64_t begun_us = MonotonicUs();
    if (begun_us < ask_us) continue;
    HELIOS_TRY(std::optional<Membership> founded, TryToFound());
    if (founded.has_value()) return *std::move(founded);
    ask_us = DeadlineAfter(rpc::BackoffUs(MonotonicUs() - begun_us, kAskPauseUsMax));
  }
  return Error(ErrorCode::kAdminShutdown).Message("the server was told to stop");
}

Result<std::optional<Membership>> Bootstrap::TryToFound() {
  HELIOS_TRY(const std::vector<BootstrapView> others, AskAll());
  if (others.size() + 1 != own_.members.size()) return std::optional<Membership>();
  // Those whom it has told already may have begun, and look as if they had data.
  if (!drawn_name_.empty()) return TellAll(others);
  if (std::ranges::count_if(others, &BootstrapView::has_data) + (own_.has_data ? 1 : 0) > 1) {
    return ConfigError()
        .Message("more than one server of the new group has data")
        .Hint("Keep the directory whose data the group shall have, and empty the others.");
  }
  if (IsFounder(others)) return FoundGroup(others);
  const bool is_late = std::ranges::any_of(
      others, [](const BootstrapView& view) { return !view.group.empty() && view.log_end > 0; });
  // The founder may have told this server while it asked the others.
  const sys::MutexLock lock(mutex_);
  if (!is_late || !membership_.group.empty()) return std::optional<Membership>();
  return ConfigError()
      .Message("the group is there already, and {} has an empty data directory", own_.self)
      .Hint("Have it join as a new member: --group-join with the address of another one.");
}

Result<std::optional<Membership>> Bootstrap::FoundGroup(const std::vector<BootstrapView>& others) {
  std::string group;
  for (const BootstrapView& view : others) {
    if (view.group.empty()) continue;
    if (view.log_end > 0) {
      return ConfigError()
          .Message("the group is there already, and {} has an empty data directory", own_.self)
          .Hint("Have it join as a new member: --group-join with the address of another one.");
    }
    group = view.group;  // This server was interrupted when it founded the group.
  }
  drawn_name_ = group.empty() ? NameOfData(directory_) : group;
  return TellAll(others);
}

Result<std::optional<Membership>> Bootstrap::TellAll(const std::vector<BootstrapView>& others) {
  const auto tell = [&](const std::string& address) -> Status {
    const int64_t deadline_us = DeadlineAfter(kAskTimeoutUs);
    HELIOS_TRY(const auto channel, rpc::Channel::Connect(address, tls_, deadline_us));
    return Ask(*channel, FrameKind::kBootstrapped,
               MembershipFor(drawn_name_, address, own_.has_data).Encode(), deadline_us)
        .status();
  };
  for (const BootstrapView& view : others) {
    const Status told = tell(view.self);
    if (told.Is(ErrorCode::kConfigFileError)) return told;
    if (told.ok()) continue;
    LogMissing(view.self, told);
    return std::optional<Membership>();
  }
  Membership membership = MembershipFor(drawn_name_, own_.self, own_.has_data);
  HELIOS_TRY(membership.Store(directory_));
  return std::optional(std::move(membership));
}

void Bootstrap::Serve(const rpc::Frame& question, rpc::Channel& channel) {
  if (question.kind == static_cast<uint8_t>(FrameKind::kBootstrapView)) {
    const sys::MutexLock lock(mutex_);
    BootstrapView view = own_;
    view.group = membership_.group;
    Answer(channel, FrameKind::kBootstrapView, Encode(view));
    return;
  }
  const auto take = [&]() -> Status {
    HELIOS_TRY(Membership membership, Membership::Decode(question.body));
    const sys::MutexLock lock(mutex_);
    if (!membership_.group.empty() && membership_.group != membership.group) {
      return ConfigError().Message("{} belongs to another group already", own_.self);
    }
    HELIOS_TRY(membership.Store(directory_));
    membership_ = std::move(membership);
    return Status::Ok();
  };
  const Status taken = take();
  taken.ok() ? Answer(channel, FrameKind::kDone, "") : Refuse(channel, taken);
}

}  // namespace helios::cluster
