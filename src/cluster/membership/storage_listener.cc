#include "cluster/membership/storage_listener.h"

#include <mutex>
#include <utility>

#include "cluster/membership/storage_frames.h"
#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "cluster/sessions/codec.h"
#include "common/base/check.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"
#include "storage_api/groups.h"

namespace helios::cluster {
namespace {

// Heartbeats that a request is still served. Who waits gives up after 3 s without one.
constexpr int64_t kHeartbeatIntervalUs = sys::kMicrosPerSecond / 2;
// A server that was cut off for a moment comes back to what it holds.
constexpr int64_t kAbsenceUsMax = 3 * sys::kMicrosPerSecond;
constexpr int64_t kServingPauseUs = 500;
constexpr int64_t kRequestGraceUs = sys::kMicrosPerSecond / 4;

struct HandedPeer {
  std::string sender;
  bool has_lease = false;
  std::string holdings;
};
auto Fields(sessions::Is<HandedPeer> auto& it) {
  return std::tie(it.sender, it.has_lease, it.holdings);
}

struct HandedPeers {
  std::vector<HandedPeer> peers;
  std::string note;
};
auto Fields(sessions::Is<HandedPeers> auto& it) { return std::tie(it.peers, it.note); }

}  // namespace

// A connection with the request that is served on it, if there is one.
//
// Thread safety: GiveHeartbeat, TurnAwayIfIdle and Shutdown, from any thread.
class StorageListener::Connection final : public hidb::AnswerSink {
 public:
  explicit Connection(rpc::Channel& channel) : channel_(channel) {}

  // Until the other side is gone.
  void ServeRequests(StorageListener& listener) {
    is_greeted_ = true;
    while (true) {
      const auto request = ReadMessage(channel_, sys::kNoDeadline);
      if (!request.ok() || request->kind != static_cast<uint8_t>(FrameKind::kStorageRequest)) {
        return;
      }
      {
        const std::lock_guard lock(mutex_);
        if (is_turned_away_) return;
        is_serving_ = true;
        written_us_ = MonotonicUs();
        peer->heard_us.store(written_us_, std::memory_order_relaxed);
      }
      if (!listener.ServeRequest(request->body, *this)) break;
    }
    const std::lock_guard lock(mutex_);
    is_serving_ = false;
    Redirect();
  }

  // Answers the next request in advance, so that none is lost when the connection ends.
  void TurnAwayIfIdle() {
    const std::unique_lock lock(mutex_, std::try_to_lock);
    if (lock.owns_lock() && is_greeted_ && !is_serving_) Redirect();
  }

  bool Write(std::string answer, bool is_last) override {
    const std::lock_guard lock(mutex_);
    if (is_last) is_serving_ = false;
    if (is_broken_) return false;
    Status status = channel_.WriteFrames(std::exchange(unsent_, {}), sys::kNoDeadline);
    if (status.ok()) {
      status = WriteMessage(channel_,
                            is_last ? FrameKind::kStorageLastAnswer : FrameKind::kStorageAnswer,
                            answer, sys::kNoDeadline);
    }
    written_us_ = MonotonicUs();
    is_broken_ = !status.ok();
    return status.ok();
  }

  // Tells the other side that its request is still served, without waiting. False: it is gone.
  bool GiveHeartbeat(int64_t now_us) {
    const std::unique_lock lock(mutex_, std::try_to_lock);
    if (!lock.owns_lock() || !is_serving_) return true;
    // Who waits for an answer sends nothing: this is the end of the connection.
    if (is_broken_ || channel_.HasInput()) return false;
    if (unsent_.empty()) {
      if (now_us < written_us_ + kHeartbeatIntervalUs) return true;
      rpc::Channel::AppendFrame(static_cast<uint8_t>(FrameKind::kStorageHeartbeat), "", &unsent_);
    }
    const Result<size_t> sent = channel_.WriteSome(unsent_);
    is_broken_ = !sent.ok();
    if (is_broken_) return false;
    unsent_.erase(0, *sent);
    written_us_ = now_us;
    return true;
  }

  void Shutdown() { channel_.Shutdown(); }

  // --- guarded by the listener's mutex
  std::shared_ptr<Peer> peer;  // Shared as StorageListener::peers_ says.
  bool has_left = false;       // It does not count any more.

 private:
  void Redirect() {
    if (!std::exchange(is_turned_away_, true) && unsent_.empty())
      Answer(channel_, FrameKind::kRedirect, "");
  }

  rpc::Channel& channel_;
  std::atomic<bool> is_greeted_{false};
  sys::Mutex mutex_;  // Guards the rest, and who writes to the channel.
  bool is_serving_ = false;
  bool is_broken_ = false;
  bool is_turned_away_ = false;
  int64_t written_us_ = 0;
  std::string unsent_;  // The rest of a heartbeat.
};

StorageListener::StorageListener() = default;

StorageListener::~StorageListener() { Close(); }

std::string StorageListener::Open(hidb::StorageService& storage,
                                  hidb::StorageHost::Options options) {
  const sys::MutexLock opening(switchover_mutex_);
  switchover_ = storage.across_groups().switchover();
  is_handed_over_ = false;
  std::string note;
  releases_ = std::make_unique<sys::ElasticPool>(sys::ElasticPool::Options{.name = "release"});
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(!host_.has_value());
    is_stopping_ = false;
    admission_ = Admission::kAll;
    name_ = options.name;
    is_follower_ = storage.is_follower();
    host_.emplace(storage, std::move(options));
    if (switchover_ != nullptr) note = InheritPeers();
  }
  thread_ = sys::Thread("storage calls", [this] { Run(); });
  return note;
}

void StorageListener::Close() {
  const sys::MutexLock closing(switchover_mutex_);
  switchover_ = nullptr;
  std::map<std::string, std::shared_ptr<Peer>> peers;
  {
    const sys::MutexLock lock(mutex_);
    if (!host_.has_value()) return;
    host_.reset();
    is_stopping_ = true;
    admission_ = Admission::kNone;
    admission_changed_.notify_all();
    for (Connection* connection : connections_) {
      connection->TurnAwayIfIdle();
      connection->Shutdown();
    }
    peers.swap(peers_);
  }
  wake_.notify_all();
  thread_.Join();
  releases_->Stop();
  // Ends the requests that are being served, and so the threads of their connections.
  for (const auto& [sender, peer] : peers) peer->served->Leave();
  sys::MutexLock lock(mutex_);
  while (!connections_.empty()) ended_.Wait(lock);
}

// --- switchover

bool StorageListener::Pause(int64_t deadline_us) {
  for (; MonotonicUs() < deadline_us; sys::Pause(kServingPauseUs)) {
    const sys::MutexLock lock(mutex_);
    if (!host_.has_value() || is_follower_) return false;
    admission_ = Admission::kPaused;
    bool is_quiet = true;
    for (const auto& [sender, peer] : peers_) is_quiet &= peer->served->Pause();
    if (is_quiet) return true;
  }
  return false;
}

void StorageListener::TurnAway() {
  sys::MutexLock lock(mutex_);
  // Else it was opened anew meanwhile.
  if (admission_ != Admission::kPaused) return;
  admission_ = Admission::kNone;
  admission_changed_.notify_all();
  lock.Unlock();
  const int64_t deadline_us = DeadlineAfter(kRequestGraceUs);
  while (serving_count_ > 0 && MonotonicUs() < deadline_us) sys::Pause(kServingPauseUs);
  lock.Lock();
  for (Connection* connection : connections_) connection->TurnAwayIfIdle();
}

Status StorageListener::HandOver(std::string note) {
  const sys::MutexLock logging(switchover_mutex_);
  if (switchover_ == nullptr || admission_ != Admission::kNone)
    return Error(ErrorCode::kCannotConnectNow).Message("this server has lost the lead");
  hidb::OpenWork work;
  HandedPeers handed{.note = std::move(note)};
  {
    const sys::MutexLock lock(mutex_);
    for (const auto& [sender, peer] : peers_) {
      std::string holdings = peer->served->HandOver(&work);
      if (peer->has_lease || !holdings.empty())
        handed.peers.push_back({sender, peer->has_lease, std::move(holdings)});
    }
  }
  if (handed.peers.empty()) return Status::Ok();
  work.note = sessions::Encode(handed);
  is_handed_over_ = true;
  return switchover_->Log(work);
}

Status StorageListener::Resume() {
  const sys::MutexLock logging(switchover_mutex_);
  if (switchover_ != nullptr && is_handed_over_) HELIOS_TRY(switchover_->Withdraw());
  is_handed_over_ = false;
  const sys::MutexLock lock(mutex_);
  if (!host_.has_value()) return Status::Ok();
  for (const auto& [sender, peer] : peers_) {
    peer->served->Resume();
    peer->heard_us = MonotonicUs();
    peer->is_awaited |= admission_ == Admission::kNone;
  }
  admission_ = Admission::kAll;
  admission_changed_.notify_all();
  return Status::Ok();
}

std::string StorageListener::InheritPeers() {
  const hidb::InheritedWork work = switchover_->TakeInherited();
  if (work.note.empty()) return "";
  const HandedPeers handed = sessions::Decode<HandedPeers>(work.note).value();
  for (const HandedPeer& from : handed.peers) {
    Peer& peer = *(peers_[from.sender] = std::make_shared<Peer>());
    peer.served = host_->Inherit(from.holdings, work);
    peer.has_lease = from.has_lease;
    peer.is_awaited = true;
    peer.heard_us = MonotonicUs();
  }
  sys::Log(sys::LogLevel::kInfo, "open transactions go on after a switchover",
           {{"group", name_.group}, {"transactions", work.transactions.size()}});
  return handed.note;
}

// --- serving

bool StorageListener::ServeRequest(std::string_view request, Connection& connection) {
  while (true) {
    // Counted first: TurnAway sees the request, or the request sees TurnAway.
    ++serving_count_;
    const bool is_served =
        admission_ != Admission::kNone && connection.peer->served->Serve(request, connection);
    --serving_count_;
    if (is_served) return true;
    sys::MutexLock lock(mutex_);
    while (admission_ == Admission::kPaused) admission_changed_.Wait(lock);
    if (admission_ == Admission::kNone) return false;
  }
}

size_t StorageListener::peer_count() const {
  const sys::MutexLock lock(mutex_);
  return peers_.size();
}

void StorageListener::Serve(const rpc::Frame& greeting, rpc::Channel& channel) {
  Connection connection(channel);
  if (const Status admitted = Admit(greeting, &connection); !admitted.ok()) {
    Refuse(channel, admitted);
    return;
  }
  Answer(channel, FrameKind::kDone, "");
  connection.ServeRequests(*this);
  const sys::MutexLock lock(mutex_);
  Leave(&connection);
  connection.peer.reset();
  connections_.erase(&connection);
  ended_.notify_all();
}

Status StorageListener::Admit(const rpc::Frame& greeting, Connection* connection) {
  HELIOS_TRY(const StorageGreeting from, DecodeStorageGreeting(greeting.body));
  const sys::MutexLock lock(mutex_);
  if (!host_.has_value() || admission_ == Admission::kNone || from.wants_follower != is_follower_) {
    return Error(ErrorCode::kCannotConnectNow).Message("its storage is not open yet");
  }
  if (from.cluster != name_.cluster || from.group != name_.group) {
    return Error(ErrorCode::kConfigFileError)
        .Message("this server belongs to group {} of another cluster, or to another group",
                 name_.group);
  }
  if (from.lease == Lease::kGoesOn && !peers_.contains(from.sender)) {
    return Error(ErrorCode::kAdminShutdown).Message("the lease of this server has ended");
  }
  std::shared_ptr<Peer>& peer = peers_[from.sender];
  if (peer == nullptr) {
    peer = std::make_shared<Peer>();
    peer->served = host_->Admit();
    if (admission_ == Admission::kPaused) peer->served->Pause();
    peer->has_lease = from.lease != Lease::kNone;
    peer->heard_us = MonotonicUs();
  }
  ++peer->connection_count;
  peer->is_awaited = false;
  connection->peer = peer;
  connections_.insert(connection);
  return Status::Ok();
}

void StorageListener::Leave(Connection* connection) {
  if (std::exchange(connection->has_left, true)) return;
  if (--connection->peer->connection_count == 0) connection->peer->left_us = MonotonicUs();
}

void StorageListener::Run() {
  sys::MutexLock lock(mutex_);
  while (!is_stopping_) {
    (void)wake_.WaitUntil(lock, DeadlineAfter(kHeartbeatIntervalUs));
    const int64_t now_us = MonotonicUs();
    // A request may wait for long, while nobody waits for its answer any more.
    for (Connection* connection : connections_) {
      if (!connection->GiveHeartbeat(now_us)) Leave(connection);
    }
    if (admission_ == Admission::kAll) ReleaseAbsent(now_us);
  }
}

void StorageListener::ReleaseAbsent(int64_t now_us) {
  for (auto entry = peers_.begin(); entry != peers_.end();) {
    const std::shared_ptr<Peer> peer = entry->second;
    const bool is_present = peer->has_lease
                                ? now_us < peer->heard_us.load(std::memory_order_relaxed) + kLeaseUs
                                : peer->is_awaited || peer->connection_count > 0 ||
                                      now_us < peer->left_us + kAbsenceUsMax;
    if (is_present) {
      ++entry;
      continue;
    }
    entry = peers_.erase(entry);
    // A server that hangs reads no answers, and who writes them would wait for ever.
    for (Connection* connection : connections_) {
      if (connection->peer == peer) connection->Shutdown();
    }
    // Elsewhere: it waits for requests that still run, and others need their heartbeats.
    (void)releases_->Submit([peer] { peer->served->Leave(); }, /*urgent=*/true);
    sys::Log(sys::LogLevel::kInfo, "another server is gone: what it held here is released");
  }
}

}  // namespace helios::cluster
