#include "cluster/membership/cluster_link.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>
#include <utility>
#include <vector>

#include "cluster/membership/admission.h"
#include "cluster/membership/identity.h"
#include "cluster/membership/leader_client.h"
#include "cluster/membership/membership.h"
#include "cluster/membership/storage_transport.h"
#include "cluster/membership/timing.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/metrics.h"
#include "common/sys/net.h"
#include "storage_api/remote_storage.h"

namespace helios::cluster {
namespace {

constexpr int64_t kAskTimeoutUs = 2 * sys::kMicrosPerSecond;
constexpr int64_t kWatchIntervalUs = sys::kMicrosPerSecond;
constexpr int64_t kFirstFrameTimeoutUs = 10 * sys::kMicrosPerSecond;
// A server that is stopped may end a connection like this, but not so often in a row.
constexpr int kSilentEndsMax = 20;

static_assert(static_cast<int>(FrameKind::kCoordinatorGreeting) ==
              static_cast<int>(sessions::FrameKind::kGreeting));
static_assert(static_cast<int>(FrameKind::kRedirect) ==
              static_cast<int>(sessions::FrameKind::kRedirect));

Error ConfigError() { return Error(ErrorCode::kConfigFileError); }

}  // namespace

ClusterLink::ClusterLink(ClusterOptions options) : options_(std::move(options)) {}

Result<std::unique_ptr<ClusterLink>> ClusterLink::Open(ClusterOptions options) {
  std::unique_ptr<ClusterLink> link(new ClusterLink(std::move(options)));
  HELIOS_TRY(link->tls_, ReadSecret({.secret_file = link->options_.secret_file}));
  link->remotes_ = link->options_.remotes;
  if (link->options_.group == 0) {
    link->placement_ = std::make_unique<PlacementService>(
        link->options_.placement, link->options_.groups,
        [&to = *link](const GroupAddresses& groups) { to.LearnGroups(groups); });
  }
  if (link->remotes_ == nullptr) {
    link->remotes_ = std::make_shared<RemoteGroups>(link->tls_.get());
    link->watch_ = sys::Thread("groups", [&to = *link] { to.WatchGroups(); });
  }
  const std::string& address = link->options_.address;
  if (address.empty()) return link;
  HELIOS_TRY(const rpc::Address own, rpc::ParseAddress(address));
  if (link->tls_ == nullptr && !sys::IsLoopbackHost(own.host)) {
    return ConfigError()
        .Message("a cluster over a network needs --group-secret-file")
        .Hint("All servers of the cluster have the same file, readable by the server alone.");
  }
  HELIOS_TRY(link->acceptor_,
             rpc::Acceptor::Open(address, link->tls_.get(), [&to = *link](rpc::Channel& channel) {
               const auto first = channel.Read(DeadlineAfter(kFirstFrameTimeoutUs));
               if (first.ok()) to.Serve(*first, channel);
             }));
  return link;
}

ClusterLink::~ClusterLink() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  stopping_.notify_all();
  watch_.Join();
  sys::Metrics().RemoveCallbacks(this);
  CloseStorage();
  if (acceptor_ != nullptr) acceptor_->Stop();
}

void ClusterLink::Serve(const rpc::Frame& first, rpc::Channel& channel) {
  switch (static_cast<FrameKind>(first.kind)) {
    case FrameKind::kStorageGreeting:
      return listener_.Serve(first, channel);
    case FrameKind::kCoordinatorGreeting:
      return coordinator_.Serve(first, channel);
    case FrameKind::kClusterQuestion:
      return AnswerQuestion(first, channel);
    case FrameKind::kMachineReport:
    case FrameKind::kClusterCommand:
      if (placement_ != nullptr) return placement_->Serve(first, channel);
      return Refuse(channel, NotFirstGroup());
    default:
      Refuse(channel, ConfigError()
                          .Message("{} is no member of a group with copies", options_.address)
                          .Hint("Compare --group-members with the servers that it names."));
  }
}

// --- who takes part

// The file, with what the membership of the group says, if there is one.
Result<ClusterFile> ClusterLink::ReadFile(std::vector<std::string>* members) const {
  ClusterFile file{.group = options_.group};
  HELIOS_TRY(const bool has_file, ClusterFile::Load(options_.directory, &file));
  if (has_file && file.group != options_.group) {
    return ConfigError()
        .Message("data directory \"{}\" belongs to {}, and not to {}", options_.directory,
                 GroupTitle(file.group), GroupTitle(options_.group))
        .Hint("Compare --data-dir, --roles and --group.");
  }
  Membership membership;
  HELIOS_TRY(const bool is_member, Membership::Load(options_.directory, &membership));
  if (is_member) {
    file.data = membership.group;
    for (const GroupMember& member : membership.members) members->push_back(member.address);
  } else {
    if (file.data.empty()) file.data = RandomName();
    members->push_back(options_.address);
  }
  if (options_.group == 0) file.cluster = file.data;
  return file;
}

Status ClusterLink::Identify() {
  const sys::MutexLock identifying(identify_mutex_);
  std::vector<std::string> members;
  HELIOS_TRY(ClusterFile file, ReadFile(&members));
  GroupAddresses groups = options_.groups;
  if (options_.group != 0) {
    // Before group 0 registers the name: a server that ends in between keeps it.
    HELIOS_TRY(file.Store(options_.directory));
    HELIOS_TRY(ClusterAnswer answer, AskFirstGroup({.cluster = file.cluster,
                                                    .group = options_.group,
                                                    .data = file.data,
                                                    .members = members,
                                                    .lost = options_.lost_data}));
    file.cluster = answer.cluster;
    groups = std::move(answer.groups);
  }
  HELIOS_TRY(file.Store(options_.directory));
  {
    const sys::MutexLock lock(mutex_);
    file_ = std::move(file);
  }
  // A machine learns them for all of its groups.
  if (options_.remotes == nullptr) LearnGroups(groups);
  return Status::Ok();
}

void ClusterLink::LearnGroups(const GroupAddresses& groups) {
  const sys::MutexLock lock(mutex_);
  remotes_->Update(file_.cluster, groups);
  if (on_groups_ != nullptr) on_groups_(remotes_->addresses());
}

void ClusterLink::FollowGroups(std::function<void(const GroupAddresses& groups)> on_groups) {
  const sys::MutexLock lock(mutex_);
  on_groups_ = std::move(on_groups);
  if (on_groups_ != nullptr) on_groups_(remotes_->addresses());
}

Result<placement::Overview> ClusterLink::DescribeMachines() {
  if (placement_ != nullptr) return placement_->Describe();
  return LeaderClient(options_.groups.at(0), tls_.get()).Send({});
}

Status ClusterLink::NotFirstGroup() const {
  return ConfigError()
      .Message("{} belongs to {}, and not to the metadata group", options_.address,
               GroupTitle(options_.group))
      .Hint("--cluster names the servers of the metadata group.");
}

Result<ClusterAnswer> ClusterLink::AskFirstGroup(const ClusterQuestion& question) {
  std::vector<std::string> servers = WayToFirstGroup().addresses;
  std::deque<std::string> candidates(servers.begin(), servers.end());
  std::set<std::string> asked;
  Status problem = Error(ErrorCode::kConnectionFailure).Message("the metadata group has no leader");
  while (!candidates.empty()) {
    const std::string address = std::move(candidates.front());
    candidates.pop_front();
    if (!asked.insert(address).second) continue;
    const Result<rpc::Frame> answer = AskServer(address, question);
    if (!answer.ok()) {
      problem = answer.status();
      // Another secret looks like a broken connection, and may be corrected there.
      if (problem.Is(ErrorCode::kConfigFileError)) return problem;
      continue;
    }
    if (answer->kind == static_cast<uint8_t>(FrameKind::kClusterAnswer)) {
      HELIOS_TRY(ClusterAnswer decoded, DecodeClusterAnswer(answer->body));
      // The leader first: each connection to a server that hangs would cost its whole timeout.
      std::rotate(servers.begin(), std::ranges::find(servers, address), servers.end());
      decoded.groups[0] = std::move(servers);
      return decoded;
    }
    if (!answer->body.empty()) candidates.push_front(answer->body);
  }
  return problem;
}

Result<rpc::Frame> ClusterLink::AskServer(const std::string& address,
                                          const ClusterQuestion& question) {
  const int64_t deadline_us = DeadlineAfter(kAskTimeoutUs);
  const auto channel = rpc::Channel::Connect(address, tls_.get(), deadline_us);
  if (channel.status().Is(ErrorCode::kProtocolViolation)) {
    // A server of another release. Waiting does not help.
    return ConfigError()
        .Message("{}: {}", address, channel.status().info().message)
        .Hint("{}", channel.status().info().hint);
  }
  HELIOS_TRY(channel.status());
  Result<rpc::Frame> answer =
      Ask(**channel, FrameKind::kClusterQuestion, Encode(question), deadline_us);
  const bool is_silent_end = !answer.ok() && (*channel)->HasInput();
  silent_end_count_ = is_silent_end ? silent_end_count_ + 1 : 0;
  if (silent_end_count_ < kSilentEndsMax) return answer;
  return ConfigError()
      .Message("{} knows no data groups: its version is too old", address)
      .Hint("Update the servers of the metadata group first.");
}

Result<ClusterAnswer> ClusterLink::Admit(const ClusterQuestion& question) {
  if (options_.group != 0) return NotFirstGroup();
  const sys::MutexLock admission(admission_mutex_);
  hidb::StorageService* storage = nullptr;
  std::string cluster;
  {
    const sys::MutexLock lock(mutex_);
    storage = storage_;
    cluster = file_.cluster;
  }
  if (storage == nullptr) {
    return Error(ErrorCode::kCannotConnectNow).Message("the metadata group is starting up");
  }
  return AdmitGroup(
      question, cluster, remotes_->addresses(), [storage](const ClusterQuestion& from) {
        return storage->across_groups().RegisterData({from.group, from.data, from.lost});
      });
}

void ClusterLink::AnswerQuestion(const rpc::Frame& question, rpc::Channel& channel) {
  const auto answer = [&]() -> Result<ClusterAnswer> {
    HELIOS_TRY(const ClusterQuestion from, DecodeClusterQuestion(question.body));
    return Admit(from);
  }();
  if (answer.ok()) {
    Answer(channel, FrameKind::kClusterAnswer, Encode(*answer));
    return;
  }
  sys::Log(sys::LogLevel::kWarning, "a data group was turned away",
           {{"reason", answer.status().info().message}});
  Refuse(channel, answer.status());
}

// --- this server's storage

void ClusterLink::OpenStorage(hidb::StorageService& storage) {
  hidb::GroupName name{.group = options_.group};
  if (placement_ != nullptr && !storage.is_follower()) {
    sys::MutexLock lock(mutex_);
    const std::string cluster = file_.cluster;
    lock.Unlock();
    // First: nobody is to hear of fewer groups than there are.
    placement_->Open(storage, cluster);
  }
  {
    const sys::MutexLock lock(mutex_);
    storage_ = &storage;
    leads_ = !storage.is_follower();
    name.cluster = file_.cluster;
  }
  if ((storage.is_follower() && options_.group == 0) || options_.group == kNoGroup) return;
  coordinator_.Expect(listener_.Open(
      storage, {.name = std::move(name), .term = storage.Replication().term, .memory = &memory_}));
}

void ClusterLink::CloseStorage() {
  {
    const sys::MutexLock lock(mutex_);
    storage_ = nullptr;
    leads_ = false;
  }
  // Whoever has found it there has done with it then.
  { const sys::MutexLock admission(admission_mutex_); }
  if (placement_ != nullptr) placement_->Close();
  listener_.Close();
}

Status ClusterLink::status() const {
  const sys::MutexLock lock(mutex_);
  if (storage_ != nullptr) return Status::Ok();
  return Error(ErrorCode::kCannotConnectNow).Message("the storage is starting up");
}

// --- the other groups

Result<hidb::StorageService*> ClusterLink::Find(hidb::GroupId group) {
  if (group == (options_.group == kNoGroup ? 0 : options_.group)) {
    const sys::MutexLock lock(mutex_);
    if (storage_ == nullptr)
      return Error(ErrorCode::kCannotConnectNow).Message("the storage is starting up");
    if (leads_ || group == 0) return storage_;
  }
  // Group 0 may know of a group that is newer than this server.
  const bool may_be_new = options_.group != 0 && options_.remotes == nullptr;
  if (may_be_new && !remotes_->Knows(group)) static_cast<void>(Identify().ok());
  Result<hidb::StorageService*> storage = remotes_->Find(group);
  if (!storage.ok()) {
    const sys::MutexLock lock(mutex_);
    const auto shown = is_reachable_.find(group);
    if (shown != is_reachable_.end()) shown->second = false;
    return storage;
  }
  if (options_.protocol_version_min == 0) return storage;
  const auto& remote = dynamic_cast<const hidb::RemoteStorage&>(**storage);
  if (remote.protocol_version() >= options_.protocol_version_min) return storage;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} is too old for a server with the role compute", GroupTitle(group))
      .Hint("Update its servers.");
}

StorageTransport::Options ClusterLink::WayToFirstGroup() const {
  const GroupAddresses known = remotes_->addresses();
  const sys::MutexLock lock(mutex_);
  return {.name = {.cluster = file_.cluster, .group = 0},
          .addresses = known.contains(0) ? known.at(0) : options_.groups.at(0),
          .tls = tls_.get()};
}

// A server that hangs keeps its connections, so somebody has to ask it something.
bool ClusterLink::Answers(hidb::GroupId group) {
  const Result<hidb::StorageService*> storage = Find(group);
  return storage.ok() && (*storage)->across_groups().OldestBranch().ok();
}

void ClusterLink::CheckGroups(bool is_leading) {
  for (const auto& [group, addresses] : remotes_->addresses()) {
    sys::MutexLock lock(mutex_);
    if (is_stopping_) return;
    const auto [entry, is_new] = is_reachable_.try_emplace(group, false);
    std::atomic<bool>& is_reachable = entry->second;
    lock.Unlock();
    if (is_new) {
      sys::Metrics().AddCallback(
          "heliosdb_data_group_reachable",
          "1 while the server that leads the metadata group reaches the data group", this,
          [&is_reachable] { return is_reachable.load() ? 1 : 0; },
          {{"group", fmt::format("g{}", group)}});
    }
    is_reachable = is_leading && Answers(group);
  }
}

void ClusterLink::WatchGroups() {
  while (true) {
    bool is_leading = false;
    bool is_identified = false;
    {
      const int64_t deadline_us = DeadlineAfter(kWatchIntervalUs);
      sys::MutexLock lock(mutex_);
      while (!is_stopping_ && stopping_.WaitUntil(lock, deadline_us)) {
      }
      if (is_stopping_) return;
      is_leading = leads_;
      is_identified = !file_.cluster.empty();
    }
    if (options_.group == 0) {
      CheckGroups(is_leading);
    } else if (is_identified) {
      // Groups on machines come, and move. Who gets no answer keeps the addresses that it has.
      static_cast<void>(Identify().ok());
    }
  }
}

}  // namespace helios::cluster
