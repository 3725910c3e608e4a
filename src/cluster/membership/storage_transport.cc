#include "cluster/membership/storage_transport.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

#include "cluster/membership/storage_frames.h"
#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"
#include "common/sys/randomness.h"

namespace helios::cluster {
namespace {

constexpr int64_t kConnectTimeoutUs = sys::kMicrosPerSecond;
constexpr int64_t kWriteTimeoutUs = 10 * sys::kMicrosPerSecond;
constexpr int64_t kReadTimeoutUs = 10 * sys::kMicrosPerSecond;
// Storage sends a heartbeat twice a second while it works (storage_listener.cc).
constexpr int64_t kSilenceUsMax = 3 * sys::kMicrosPerSecond;
// A group with copies has elected another leader by then.
constexpr int64_t kLeaderSilenceUsMax = 3 * sys::kMicrosPerSecond / 2;
// So long requests wait for the next leader of a group, and so often they look.
constexpr int64_t kElectionUsMax = 3 * sys::kMicrosPerSecond;
constexpr int64_t kElectionPauseUs = 10'000;
constexpr int64_t kTakeoverUsMax =
    10 * sys::kMicrosPerSecond;  // For a leader that says it is starting.
// Each has a thread at the other side.
constexpr size_t kIdleCountMax = 64;

}  // namespace

std::string GroupTitle(uint32_t group) {
  return group == 0 ? "the metadata group" : fmt::format("data group g{}", group);
}

// A request on its connection, which goes back once the last answer is there. If nobody waits for
// that, the connection ends, and storage with it.
class StorageTransport::ChannelExchange final : public hidb::Exchange {
 public:
  ChannelExchange(StorageTransport& transport, std::unique_ptr<rpc::Channel> channel,
                  std::string request)
      : transport_(transport),
        request_(std::move(request)),
        channel_(std::move(channel)),
        leader_change_count_(transport.leader_change_count_.load()),
        heard_us_(MonotonicUs()) {}

  Result<std::string> Next() override {
    const bool has_copies = transport_.options_.addresses.size() > 1;
    const int64_t silence_us_max = has_copies ? kLeaderSilenceUsMax : kSilenceUsMax;
    while (channel_ != nullptr) {
      const auto has_input = channel_->AwaitInput(heard_us_ + silence_us_max);
      if (!has_input.ok()) return Lose(has_input.status());
      if (!*has_input) {
        transport_.NoteSilence(leader_change_count_);
        return Lose(Error(ErrorCode::kConnectionFailure).Message("it does not answer any more"));
      }
      auto frame = ReadMessage(*channel_, DeadlineAfter(kReadTimeoutUs));
      if (!frame.ok()) return Lose(frame.status());
      heard_us_ = MonotonicUs();
      const auto kind = static_cast<FrameKind>(frame->kind);
      if (kind == FrameKind::kStorageHeartbeat) continue;
      if (kind == FrameKind::kRedirect) {
        HELIOS_TRY(SendAgain());
        continue;
      }
      if (kind == FrameKind::kStorageLastAnswer) {
        transport_.GiveBack(std::move(channel_));
      } else if (kind != FrameKind::kStorageAnswer) {
        return Lose(Error(ErrorCode::kProtocolViolation).Message("its answer makes no sense"));
      }
      return std::move(frame->body);
    }
    return Error(ErrorCode::kConnectionFailure).Message("storage has no more to answer");
  }

 private:
  Status Lose(const Status& cause) {
    channel_.reset();
    ++transport_.loss_count_;
    transport_.CloseIdle();
    if (!transport_.changes_leader_ || !transport_.CheckReachable().ok()) {
      return transport_.Unreachable(cause);
    }
    // Not 08006, after which drivers give their connection up.
    return Error(ErrorCode::kSerializationFailure)
        .Message("{} has lost a request, because its leader has changed",
                 GroupTitle(transport_.options_.name.group))
        .Hint("The transaction might succeed if retried.");
  }

  // The leader hands over, and has not carried the request out.
  Status SendAgain() {
    channel_.reset();
    ++transport_.loss_count_;
    transport_.CloseIdle();
    HELIOS_TRY(channel_, transport_.Write(request_));
    heard_us_ = MonotonicUs();
    return Status::Ok();
  }

  StorageTransport& transport_;
  const std::string request_;
  std::unique_ptr<rpc::Channel> channel_;  // Null after the last answer, and when it has broken.
  const uint64_t leader_change_count_;     // When the request was sent.
  int64_t heard_us_;
};

StorageTransport::StorageTransport(Options options)
    : options_(std::move(options)),
      changes_leader_(options_.addresses.size() > 1 ||
                      std::ranges::any_of(options_.addresses,
                                          [](const std::string& address) {
                                            return rpc::WithoutRoute(address) != address;
                                          })),
      sender_(sys::SecureRandomBytes(16)),
      addresses_(options_.addresses) {}

StorageTransport::~StorageTransport() = default;

void StorageTransport::SetAddresses(std::vector<std::string> addresses) {
  const sys::MutexLock lock(mutex_);
  addresses_ = std::move(addresses);
}

Result<std::unique_ptr<hidb::Exchange>> StorageTransport::Send(std::string request) {
  HELIOS_TRY(std::unique_ptr<rpc::Channel> channel, Write(request));
  return std::make_unique<ChannelExchange>(*this, std::move(channel), std::move(request));
}

Result<std::unique_ptr<rpc::Channel>> StorageTransport::Write(std::string_view request) {
  while (true) {
    std::unique_ptr<rpc::Channel> channel = TakeIdle();
    const bool is_new = channel == nullptr;
    if (is_new) {
      HELIOS_TRY(channel, Connect());
    }
    const Status written =
        WriteMessage(*channel, FrameKind::kStorageRequest, request, DeadlineAfter(kWriteTimeoutUs));
    if (written.ok()) return channel;
    ++loss_count_;
    // The request has not arrived whole. An old connection may have broken before.
    if (is_new) return Unreachable(written);
  }
}

Status StorageTransport::CheckReachable() {
  std::unique_ptr<rpc::Channel> channel = TakeIdle();
  if (channel == nullptr) {
    HELIOS_TRY(channel, Connect());
  }
  GiveBack(std::move(channel));
  return Status::Ok();
}

std::unique_ptr<rpc::Channel> StorageTransport::TakeIdle() {
  std::vector<std::unique_ptr<rpc::Channel>> ended;  // Closed without the lock.
  const sys::MutexLock lock(mutex_);
  while (!idle_.empty()) {
    std::unique_ptr<rpc::Channel> channel = std::move(idle_.back());
    idle_.pop_back();
    // Storage says nothing unasked: this is the end of the connection.
    if (!channel->HasInput()) return channel;
    ++loss_count_;
    ended.push_back(std::move(channel));
  }
  return nullptr;
}

void StorageTransport::GiveBack(std::unique_ptr<rpc::Channel> channel) {
  const sys::MutexLock lock(mutex_);
  if (idle_.size() < kIdleCountMax) idle_.push_back(std::move(channel));
}

void StorageTransport::CloseIdle() {
  std::vector<std::unique_ptr<rpc::Channel>> closing;
  const sys::MutexLock lock(mutex_);
  closing.swap(idle_);
}

void StorageTransport::NoteSilence(uint64_t leader_change_count) {
  const sys::MutexLock lock(mutex_);
  if (leader_change_count == leader_change_count_.load()) is_leader_silent_ = true;
}

Result<std::unique_ptr<rpc::Channel>> StorageTransport::Connect() {
  const int64_t started_us = MonotonicUs();
  bool waits = false;
  {
    const sys::MutexLock lock(mutex_);
    if (!failure_.ok() && started_us < retry_us_) return failure_;
    // Nobody waits for a group that is known to be away.
    waits = changes_leader_ && !options_.wants_follower && failure_.ok();
  }
  int64_t tried_us = started_us;
  Result<std::unique_ptr<rpc::Channel>> channel = FindLeader();
  int64_t deadline_us = started_us + kElectionUsMax;
  while (!channel.ok() && waits && !channel.status().Is(ErrorCode::kAdminShutdown)) {
    if (channel.status().Is(ErrorCode::kCannotConnectNow))
      deadline_us = started_us + kTakeoverUsMax;
    if (MonotonicUs() >= deadline_us) break;
    sys::Pause(kElectionPauseUs + (MonotonicUs() - started_us) / 8);
    tried_us = MonotonicUs();
    channel = FindLeader();
  }
  if (channel.ok()) return channel;
  const Status failure = Unreachable(channel.status());
  const sys::MutexLock lock(mutex_);
  if (failure_.ok()) {
    sys::Log(
        sys::LogLevel::kWarning, "storage cannot be reached",
        {{"group", GroupTitle(options_.name.group)}, {"reason", channel.status().info().message}});
  }
  failure_ = failure;
  // Who has waited in vain saves others the same wait.
  retry_us_ = 2 * MonotonicUs() - tried_us;
  return failure_;
}

Result<std::unique_ptr<rpc::Channel>> StorageTransport::FindLeader() {
  std::deque<std::string> candidates;
  {
    const sys::MutexLock lock(mutex_);
    candidates.assign(addresses_.begin(), addresses_.end());
    if (is_leader_silent_) {
      // To ask it first would take the whole of kConnectTimeoutUs.
      std::erase(candidates, leader_);
      candidates.push_back(leader_);
    } else if (!leader_.empty()) {
      candidates.push_front(leader_);
    }
  }
  Status problem = Error(ErrorCode::kConnectionFailure).Message("none of its servers leads it now");
  std::set<std::string> asked;
  while (!candidates.empty()) {
    const std::string address = std::move(candidates.front());
    candidates.pop_front();
    if (!asked.insert(address).second) continue;
    std::string leader;
    auto channel = Greet(address, &leader);
    // The leader knows no lease of this server.
    if (channel.status().Is(ErrorCode::kAdminShutdown)) return channel;
    if (!channel.ok()) {
      if (!problem.Is(ErrorCode::kCannotConnectNow)) problem = channel.status();
      continue;
    }
    if (*channel == nullptr) {
      if (!leader.empty()) candidates.push_front(std::move(leader));
      continue;
    }
    const sys::MutexLock lock(mutex_);
    if (leader_ != address || !failure_.ok()) {
      sys::Log(sys::LogLevel::kInfo, "connected to storage",
               {{"group", GroupTitle(options_.name.group)}, {"server", address}});
    }
    if (leader_ != address) ++leader_change_count_;
    leader_ = address;
    has_connected_ = true;
    is_leader_silent_ = false;
    failure_ = Status::Ok();
    return channel;
  }
  return problem;
}

Result<std::unique_ptr<rpc::Channel>> StorageTransport::Greet(const std::string& address,
                                                              std::string* leader) const {
  const int64_t deadline_us = DeadlineAfter(kConnectTimeoutUs);
  HELIOS_TRY(std::unique_ptr<rpc::Channel> channel,
             rpc::Channel::Connect(address, options_.tls, deadline_us));
  StorageGreeting greeting{.cluster = options_.name.cluster,
                           .group = options_.name.group,
                           .sender = sender_,
                           .wants_follower = options_.wants_follower};
  if (options_.has_lease) greeting.lease = has_connected_ ? Lease::kGoesOn : Lease::kBegins;
  HELIOS_TRY(const rpc::Frame answer,
             Ask(*channel, FrameKind::kStorageGreeting, Encode(greeting), deadline_us));
  if (answer.kind != static_cast<uint8_t>(FrameKind::kRedirect)) return channel;
  *leader = answer.body;
  return std::unique_ptr<rpc::Channel>();
}

Status StorageTransport::Unreachable(const Status& cause) const {
  const sys::MutexLock lock(mutex_);
  return Error(ErrorCode::kConnectionFailure)
      .Message("{} cannot be reached", GroupTitle(options_.name.group))
      .Detail("{}: {}.", fmt::join(addresses_, ","), cause.info().message)
      .Hint("Statements that need no data there go on. Try again once the group is back.");
}

}  // namespace helios::cluster
