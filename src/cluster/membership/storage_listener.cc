#include "cluster/membership/storage_listener.h"

#include <mutex>
#include <utility>

#include "cluster/membership/storage_frames.h"
#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "common/base/check.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"

namespace helios::cluster {
namespace {

// Heartbeats that a request is still served. Who waits gives up after 3 s without one.
constexpr int64_t kHeartbeatIntervalUs = sys::kMicrosPerSecond / 2;
// A server that was cut off for a moment comes back to what it holds.
constexpr int64_t kAbsenceUsMax = 3 * sys::kMicrosPerSecond;
constexpr int64_t kServingPauseUs = 500;

}  // namespace

// A connection with the request that is served on it, if there is one.
//
// Thread safety: GiveHeartbeat and Shutdown, from any thread.
class StorageListener::Connection final : public hidb::AnswerSink {
 public:
  explicit Connection(rpc::Channel& channel) : channel_(channel) {}

  // Until the other side is gone.
  void ServeRequests(StorageListener& listener) {
    while (true) {
      const auto request = ReadMessage(channel_, sys::kNoDeadline);
      if (!request.ok() || request->kind != static_cast<uint8_t>(FrameKind::kStorageRequest)) {
        return;
      }
      {
        const std::lock_guard lock(mutex_);
        is_serving_ = true;
        written_us_ = MonotonicUs();
        peer->heard_us.store(written_us_, std::memory_order_relaxed);
      }
      if (!listener.BeginRequest(request->body)) break;
      peer->served->Serve(request->body, *this);
      listener.EndRequest();
    }
    const std::lock_guard lock(mutex_);
    is_serving_ = false;
    if (unsent_.empty()) Answer(channel_, FrameKind::kRedirect, "");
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
  rpc::Channel& channel_;
  sys::Mutex mutex_;  // Guards the rest, and who writes to the channel.
  bool is_serving_ = false;
  bool is_broken_ = false;
  int64_t written_us_ = 0;
  std::string unsent_;  // The rest of a heartbeat.
};

StorageListener::StorageListener() = default;

StorageListener::~StorageListener() { Close(); }

void StorageListener::Open(hidb::StorageService& storage, hidb::StorageHost::Options options) {
  releases_ = std::make_unique<sys::ElasticPool>(sys::ElasticPool::Options{.name = "release"});
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(!host_.has_value());
    is_stopping_ = false;
    admission_ = Admission::kAll;
    name_ = options.name;
    host_.emplace(storage, std::move(options));
  }
  thread_ = sys::Thread("storage calls", [this] { Run(); });
}

void StorageListener::Close() {
  std::map<std::string, std::shared_ptr<Peer>> peers;
  {
    const sys::MutexLock lock(mutex_);
    if (!host_.has_value()) return;
    host_.reset();
    is_stopping_ = true;
    admission_ = Admission::kNone;
    admission_changed_.notify_all();
    for (Connection* connection : connections_) connection->Shutdown();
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

void StorageListener::SetAdmission(Admission admission) {
  const sys::MutexLock lock(mutex_);
  if (!host_.has_value()) return;
  admission_ = admission;
  admission_changed_.notify_all();
}

void StorageListener::HoldNewTransactions() { SetAdmission(Admission::kKnownTransactions); }

void StorageListener::TurnAway(int64_t deadline_us) {
  SetAdmission(Admission::kNone);
  while (serving_count_ > 0 && MonotonicUs() < deadline_us) sys::Pause(kServingPauseUs);
}

void StorageListener::Resume() { SetAdmission(Admission::kAll); }

bool StorageListener::BeginRequest(std::string_view request) {
  if (admission_ == Admission::kKnownTransactions && hidb::BringsTransaction(request)) {
    sys::MutexLock lock(mutex_);
    while (admission_ == Admission::kKnownTransactions) admission_changed_.Wait(lock);
  }
  // Counted first: TurnAway sees the request, or the request sees TurnAway.
  ++serving_count_;
  if (admission_ != Admission::kNone) return true;
  EndRequest();
  return false;
}

void StorageListener::EndRequest() { --serving_count_; }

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
  if (!host_.has_value() || admission_ == Admission::kNone) {
    return Error(ErrorCode::kCannotConnectNow).Message("its storage is not open yet");
  }
  if (from.cluster != name_.cluster || from.group != name_.group) {
    return Error(ErrorCode::kConfigFileError)
        .Message("this server belongs to group {} of another cluster, or to another group",
                 name_.group);
  }
  if (from.lease == Lease::kGoesOn && !peers_.contains(from.sender)) {
    return Error(ErrorCode::kConnectionFailure).Message("the lease of this server has ended");
  }
  std::shared_ptr<Peer>& peer = peers_[from.sender];
  if (peer == nullptr) {
    peer = std::make_shared<Peer>();
    peer->served = host_->Admit();
    peer->has_lease = from.lease != Lease::kNone;
    peer->heard_us = MonotonicUs();
  }
  ++peer->connection_count;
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
    ReleaseAbsent(now_us);
  }
}

void StorageListener::ReleaseAbsent(int64_t now_us) {
  for (auto entry = peers_.begin(); entry != peers_.end();) {
    const std::shared_ptr<Peer> peer = entry->second;
    const bool is_present =
        peer->has_lease ? now_us < peer->heard_us.load(std::memory_order_relaxed) + kLeaseUs
                        : peer->connection_count > 0 || now_us < peer->left_us + kAbsenceUsMax;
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
