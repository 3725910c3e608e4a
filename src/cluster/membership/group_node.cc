#include "cluster/membership/group_node.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/data_copy.h"
#include "cluster/membership/identity.h"
#include "cluster/membership/joining.h"
#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "common/catalog/record_format.h"
#include "common/rpc/routes.h"
#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/metrics.h"
#include "common/sys/net.h"
#include "common/sys/pause.h"
#include "common/sys/randomness.h"

namespace helios::cluster {
namespace {

constexpr int64_t kTransferTimeoutUs = 2 * sys::kMicrosPerSecond;
constexpr int64_t kCopyTimeoutUs = 5 * sys::kMicrosPerSecond;
constexpr int64_t kCheckIntervalUs = sys::kMicrosPerSecond / 10;
constexpr int64_t kReleasePauseUs = 1'000;
// Within this time a member that comes back hears from its leader, or that it has been replaced.
constexpr int64_t kFirstWordUs = 2 * sys::kMicrosPerSecond;
// A machine has many logs, and each travels with the copies of its group.
constexpr uint64_t kMachineLogBytesMin = uint64_t{8} << 20;
// Where the log begins in a group whose founder brought data along.
constexpr raft::Position kBehindData{1, 1};

Error ConfigError() { return Error(ErrorCode::kConfigFileError); }

}  // namespace

GroupNode::GroupNode(const GroupOptions& options, Host& host)
    : options_(options), host_(host), instance_(sys::SecureRandomBytes(16)) {}

Result<std::unique_ptr<GroupNode>> GroupNode::Open(const GroupOptions& options, Host& host,
                                                   const std::atomic<bool>& stop) {
  std::unique_ptr<GroupNode> node(new GroupNode(options, host));
  HELIOS_TRY(node->Start(stop));
  return node;
}

Status GroupNode::Start(const std::atomic<bool>& stop) {
  HELIOS_TRY(tls_, ReadSecret(options_));
  Membership stored;
  HELIOS_TRY(const bool is_member, Membership::Load(options_.directory, &stored));
  const bool is_joining = !is_member && !options_.join.empty();
  if (is_member) {
    HELIOS_TRY(CheckOptions(options_, stored));
    self_ = stored.own().address;
    const sys::MutexLock lock(membership_mutex_);
    membership_ = std::move(stored);
  } else if (is_joining || options_.routes != nullptr) {
    self_ = options_.self;
  } else {
    HELIOS_TRY(self_, FindOwnAddress(options_));
  }
  HELIOS_TRY(const rpc::Address own, rpc::ParseAddress(rpc::WithoutRoute(self_)));
  if (tls_ == nullptr && !sys::IsLoopbackHost(own.host)) {
    return ConfigError()
        .Message("a group over a network needs --group-secret-file")
        .Hint("The file that the other members have, readable by the server alone.");
  }
  // As soon as the port is open, other members may call and send a newer membership.
  transport_ = std::make_unique<Transport>(instance_, tls_.get(), [this](Membership newer) {
    // Only noted here. To adopt it may close links, and wait for their threads: this is one.
    const sys::MutexLock lock(mutex_);
    newer_membership_ = std::move(newer);
    has_event_ = true;
  });
  HELIOS_TRY(Listen());
  const JoinRequest request{.group_members = options_.join,
                            .self = self_,
                            .directory = options_.directory,
                            .is_witness = !options_.witness.empty(),
                            .tls = tls_.get(),
                            .encryption = options_.encryption,
                            .pace = options_.pace};
  if (is_joining) {
    HELIOS_TRY(Membership joined, JoinGroup(request, stop));
    const sys::MutexLock lock(membership_mutex_);
    membership_ = std::move(joined);
  } else if (!is_member) {
    HELIOS_TRY(BootstrapGroup(stop));
  }
  is_witness_ = membership().own().is_witness;
  if (is_witness_) {
    host_.Refuse(Error(ErrorCode::kCannotConnectNow)
                     .Message("this member is a witness and holds no rows")
                     .Hint("Connect to another member of the group."));
  }
  HELIOS_TRY(CopyFoundersData(membership(), request, stop));
  HELIOS_TRY(OpenReplication());
  {
    const sys::MutexLock lock(mutex_);
    bootstrap_.reset();
  }
  {
    const sys::MutexLock lock(membership_mutex_);
    transport_->Connect(membership_);
  }
  AddMetrics();
  thread_ = sys::Thread("group role", [this] { Run(); });
  if (is_witness()) host_.OnReady();
  // On a machine, the leader gives it its vote: Steer.
  if (!is_joining || options_.routes != nullptr) return Status::Ok();
  return BecomeVoter(membership(), options_.replace, tls_.get(), stop);
}

Status GroupNode::Listen() {
  const auto serve = [this](rpc::Channel& channel) { ServeChannel(channel); };
  if (options_.routes != nullptr) {
    options_.routes->Add(options_.route, serve);
    return Status::Ok();
  }
  HELIOS_TRY(acceptor_, rpc::Acceptor::Open(self_, tls_.get(), serve));
  return Status::Ok();
}

Status GroupNode::BootstrapGroup(const std::atomic<bool>& stop) {
  const bool is_witness = self_ == options_.witness;
  BootstrapView view{.members = options_.members, .witness = options_.witness, .self = self_};
  std::ranges::sort(view.members);
  if (sys::PathExists(options_.directory + "/FORMAT")) {
    HELIOS_TRY(const auto data, storage::DataStore::Open({.directory = options_.directory,
                                                          .encryption = options_.encryption}));
    HELIOS_TRY(view.has_data, data->HasCatalog());
    // A data group has no catalog. It has data as soon as it has taken part in a cluster.
    if (!options_.has_catalog) view.has_data = sys::PathExists(options_.directory + "/CLUSTER");
    if (view.has_data) {
      // The data may come from another group. Its log means nothing here: the new one begins
      // behind the data.
      raft::LogStore log(data->store());
      HELIOS_TRY(log.Load());
      HELIOS_TRY(log.Restart(kBehindData, ""));
      HELIOS_TRY(log.Adopt({}));
    }
  }
  if (view.has_data && is_witness) {
    return ConfigError()
        .Message("the witness {} has data in \"{}\"", self_, options_.directory)
        .Hint("Name an empty directory: a witness keeps no rows.");
  }
  std::shared_ptr<Bootstrap> bootstrap;
  {
    const sys::MutexLock lock(mutex_);
    bootstrap_ = std::make_shared<Bootstrap>(std::move(view), options_.directory, tls_.get());
    bootstrap = bootstrap_;
  }
  HELIOS_TRY(Membership formed, bootstrap->Run(stop));
  const sys::MutexLock lock(membership_mutex_);
  membership_ = std::move(formed);
  sys::Log(sys::LogLevel::kInfo, "this server belongs to a group",
           {{"group", membership_.group}, {"member", self_}});
  return Status::Ok();
}

// Has a new witness begin its log behind the data that the founder has brought. Otherwise it could
// elect the other data member, whose log is empty, before that one has a copy of them.
Status GroupNode::BeginLog(kv::KvStore& store) const {
  raft::LogStore log(store);
  HELIOS_TRY(log.Load());
  const bool is_begun = log.last_index() > 0 || log.hard_state().term > 0;
  if (is_begun || !is_witness() || !membership().began_with_data) return Status::Ok();
  return log.Restart(kBehindData, "");
}

Status GroupNode::OpenReplication() {
  auto replication = std::make_shared<Replication>();
  HELIOS_TRY(const bool is_copied, InstallCopy(options_.directory));
  HELIOS_TRY(replication->data, storage::DataStore::Open({.directory = options_.directory,
                                                          .memory_bytes = options_.storage_bytes,
                                                          .encryption = options_.encryption}));
  kv::KvStore& store = replication->data->store();
  if (is_copied) {
    HELIOS_TRY(AdoptCopy(store, options_.directory));
  } else {
    HELIOS_TRY(BeginLog(store));
  }
  if (!is_witness()) {
    replication->replica = std::make_unique<storage::Replica>(*replication->data);
    HELIOS_TRY(replication->replica->Load());
  }
  raft::MemberOptions options;
  const Membership known = membership();
  options.id = known.self;
  options.voters = known.Ids(/*only_witnesses=*/false);
  options.witnesses = known.Ids(/*only_witnesses=*/true);
  options.seed = sys::SecureRandom64();
  options.log_bytes_max = options_.log_bytes;
  if (options_.routes != nullptr) options.log_bytes_min = kMachineLogBytesMin;
  options.log_bytes_min = std::min(options.log_bytes_min, options.log_bytes_max / 4);
  options.send = [this](raft::Message message) { transport_->Send(message); };
  options.knows_parts = [this] { return transport_->AllKnowParts(); };
  options.on_change = [this](const raft::MemberStatus&) { Wake(/*copy_from=*/0); };
  options.on_left_behind = [this](raft::MemberId leader) { Wake(/*copy_from=*/leader); };
  options.on_failure = [this](const Status& cause) { host_.Fail(cause); };
  HELIOS_TRY(replication->member,
             raft::Member::Open(std::move(options), store, replication->replica.get()));
  if (replication->replica != nullptr) {
    replication->replica->Connect(replication->member.get(), [this] { return Describe(); });
    replication->replica->AllowPacking([this] { return transport_->AllKnowPacking(); });
    const auto has_older = [this] { return transport_->HasMemberBelow(5); };
    replication->replica->GuardFormat(has_older, [](std::string_view record) {
      const auto object = catalog::DecodeObject(record);  // Some records are no objects.
      const bool is_new = object.ok() && catalog::NeedsFormat5(**object);
      return is_new ? catalog::RefuseFormat5(**object, "a replica") : Status::Ok();
    });
  }
  {
    const sys::MutexLock lock(mutex_);
    replication_ = replication;
  }
  // A newer membership may have come before replication_ was set.
  const sys::MutexLock lock(membership_mutex_);
  replication->member->SetWitnesses(membership_.Ids(/*only_witnesses=*/true));
  return Status::Ok();
}

void GroupNode::Wake(raft::MemberId copy_from) {
  {
    const sys::MutexLock lock(mutex_);
    if (copy_from != 0) copy_from_ = copy_from;
    has_event_ = true;
  }
  changed_.notify_all();
}

std::shared_ptr<GroupNode::Replication> GroupNode::replication() const {
  const sys::MutexLock lock(mutex_);
  return replication_;
}

GroupNode::~GroupNode() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  thread_.Join();
  // So the others need not wait until they miss their leader. A machine has tried that before.
  if (const auto open = replication(); open != nullptr && options_.routes == nullptr) {
    (void)open->member->GiveLead(DeadlineAfter(kTransferTimeoutUs));
  }
  sys::Metrics().RemoveCallbacks(this);
  if (acceptor_ != nullptr) acceptor_->Stop();
  if (options_.routes != nullptr) options_.routes->Remove(options_.route);
  CloseReplication();
  transport_.reset();
}

// Requires: no engine is open.
void GroupNode::CloseReplication() {
  std::shared_ptr<Replication> closing;
  {
    const sys::MutexLock lock(mutex_);
    closing = std::move(replication_);
  }
  if (closing == nullptr) return;
  (void)closing->member->Stop();
  // Threads that pass on a message, or send a copy, may hold it for another moment.
  while (closing.use_count() > 1) sys::Pause(kReleasePauseUs);
}

Membership GroupNode::membership() const {
  const sys::MutexLock lock(membership_mutex_);
  return membership_;
}

bool GroupNode::IsMember(raft::MemberId id) const {
  const sys::MutexLock lock(membership_mutex_);
  return membership_.Find(id) != nullptr;
}

Status GroupNode::AdoptMembership(Membership membership) {
  const sys::MutexLock lock(membership_mutex_);
  const bool is_newer =
      membership.group == membership_.group && membership.version > membership_.version;
  if (!is_newer) return Status::Ok();
  membership.self = membership_.self;
  if (membership.Find(membership.self) == nullptr) {
    return ConfigError()
        .Message("{} has left its group: another server has taken its place", self_)
        .Hint("To bring it back, empty its data directory and have it join: --group-join.");
  }
  HELIOS_TRY(membership.Store(options_.directory));
  // Over the old links, so that a member that leaves the group is told, and ends.
  transport_->Broadcast(membership);
  membership_ = std::move(membership);
  if (const auto open = replication(); open != nullptr) {
    open->member->SetWitnesses(membership_.Ids(/*only_witnesses=*/true));
  }
  transport_->Connect(membership_);
  return Status::Ok();
}

// --- this server's role

void GroupNode::Run() {
  started_us_ = MonotonicUs();
  while (true) {
    raft::MemberId copy_from = 0;
    Membership newer;
    {
      const int64_t deadline_us = DeadlineAfter(kCheckIntervalUs);
      sys::MutexLock lock(mutex_);
      while (!is_stopping_ && !has_event_ && changed_.WaitUntil(lock, deadline_us)) {
      }
      has_event_ = false;
      copy_from = std::exchange(copy_from_, 0);
      if (is_stopping_) break;
      newer = std::exchange(newer_membership_, {});
      if (log_is_kept_until_us_ != 0 && log_is_kept_until_us_ < MonotonicUs()) {
        log_is_kept_until_us_ = 0;
        replication_->member->KeepLogFrom(0);
      }
    }
    if (const Status adopted = AdoptMembership(std::move(newer)); !adopted.ok()) {
      host_.Fail(adopted);
      break;
    }
    if (copy_from != 0) CopyData(copy_from);
    // CopyData could not open the new data, and has told the server to stop.
    if (replication() == nullptr) break;
    const raft::MemberStatus status = replication()->member->status();
    AskForMembership(status);
    if (is_witness()) {
      // Nothing else would end its refusal of writes after a full disk.
      replication()->data->store().CheckDisk();
      continue;
    }
    // A member that comes back may have been replaced. It would show old data.
    if (!has_engine_ && !status.is_called && MonotonicUs() < started_us_ + kFirstWordUs) continue;
    if (has_engine_ && status.is_serving == leads_ && (!leads_ || status.term == term_)) {
      continue;
    }
    // In a new group, followers have nothing to show until the first leader has made the catalog.
    const auto has_catalog = replication()->data->HasCatalog();
    const bool is_early = options_.has_catalog && (!has_catalog.ok() || !*has_catalog);
    if (!status.is_serving && is_early) continue;
    ChangeRole(status);
  }
  CloseEngine(Error(ErrorCode::kAdminShutdown)
                  .Message("terminating connection due to administrator command"));
}

// A member that no leader calls may have been replaced, now or while it was away. It sends its
// membership to the others, and those that know a newer one answer with it.
void GroupNode::AskForMembership(const raft::MemberStatus& status) {
  if (status.is_called || MonotonicUs() < next_broadcast_us_) return;
  next_broadcast_us_ = MonotonicUs() + sys::kMicrosPerSecond;
  transport_->Broadcast(membership());
}

// A new engine for each role, so that no cache of the old one is used in the new one.
void GroupNode::ChangeRole(const raft::MemberStatus& status) {
  CloseEngine(Error(ErrorCode::kAdminShutdown)
                  .Message("terminating connection: this server's part in its group has changed")
                  .Hint("Connect again, with target_session_attrs=read-write to find the leader."));
  leads_ = status.is_serving;
  term_ = status.term;
  has_follower_engine_ = !leads_;
  const std::shared_ptr<Replication> open = replication();
  const Status opened = host_.OpenEngine([&](const storage::NodeOptions& options) {
    return open->replica->OpenNode(options, leads_ ? term_ : 0);
  });
  if (!opened.ok()) {
    // This member may have lost the lead again. Run tries again soon.
    open->replica->DetachNode();
    if (last_problem_ != opened.info().message) {
      last_problem_ = opened.info().message;
      sys::Log(sys::LogLevel::kWarning, "could not begin a new part in the group",
               {{"reason", last_problem_}});
    }
    return;
  }
  last_problem_.clear();
  has_engine_ = true;
  host_.OnReady();
  sys::Log(sys::LogLevel::kInfo, leads_ ? "this server leads its group" : "this server follows",
           {{"term", term_}, {"member", self_}});
}

void GroupNode::CloseEngine(const Status& reason) {
  host_.Refuse(Error(ErrorCode::kCannotConnectNow).Message("the database system is starting up"));
  has_follower_engine_ = false;
  if (!std::exchange(has_engine_, false)) return;
  host_.EndSessions(reason);
  replication()->replica->DetachNode();
  host_.CloseEngine();
}

void GroupNode::CopyData(raft::MemberId leader) {
  const Membership membership = this->membership();
  const GroupMember* const from = membership.Find(leader);
  if (from == nullptr) return;
  sys::Log(sys::LogLevel::kInfo, "copying the data of another member", {{"from", from->address}});
  const auto fetch = [&]() -> Result<raft::Position> {
    HELIOS_TRY(const auto channel,
               rpc::Channel::Connect(from->address, tls_.get(), DeadlineAfter(kCopyTimeoutUs)));
    HELIOS_TRY(FetchCopy(*channel, options_.directory, options_.encryption.get(), options_.pace));
    return ReadCopyEnd(options_.directory, options_.encryption);
  };
  const auto copy_end = fetch();
  if (!copy_end.ok()) {
    sys::Log(sys::LogLevel::kWarning, "could not copy the data; trying again",
             {{"reason", copy_end.status().info().message}});
    return;
  }
  CloseEngine(
      Error(ErrorCode::kAdminShutdown)
          .Message("terminating connection: this server's data are replaced by newer ones"));
  const raft::HardState hard_state = replication()->member->Stop();
  // While the copy came, a new leader may have appended to this member's own log. It counts on the
  // entries that the member has acknowledged, which the copy lacks.
  const bool is_needed = replication()->member->Lacks(*copy_end);
  CloseReplication();
  {
    // The member has asked for a copy again while this one came. A second copy would take away
    // entries that the member acknowledges from now on.
    const sys::MutexLock lock(mutex_);
    copy_from_ = 0;
  }
  Status status = is_needed ? ScheduleCopy(options_.directory, hard_state) : Status::Ok();
  if (status.ok()) status = OpenReplication();
  if (!status.ok()) {
    host_.Fail(status);
    return;
  }
  sys::Log(sys::LogLevel::kInfo,
           is_needed ? "the data are copied" : "the log has caught up; the copy is not needed",
           {{"from", from->address}});
}

}  // namespace helios::cluster
