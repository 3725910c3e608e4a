#include "test/sim/network.h"

#include <deque>
#include <utility>

#include "common/sys/mutex.h"
#include "envelope.pb.h"
#include "storage_api/local_transport.h"
#include "storage_api/remote_storage.h"

namespace helios::sim {
namespace {

constexpr int64_t kMs = 1'000;
constexpr uint64_t kDelayUsMax = 300;
// A request may arrive long after its sender has given up.
constexpr uint64_t kStrayUsMax = 10 * kMs;
constexpr uint64_t kAbsenceUsMax = 1'000 * kMs;

hidb::GroupName NameOf(hidb::GroupId group) { return {.cluster = "simulation", .group = group}; }

Error Unreachable(hidb::GroupId group) {
  return Error(ErrorCode::kConnectionFailure).Message("group {} does not answer", group);
}

bool UsesLease(const Server& from, hidb::GroupId to) {
  return from.group == kSqlMachine && to == 0;
}

bool NamesCommits(const std::string& request) {
  hidb::messages::Request message;
  HELIOS_CHECK(message.ParseFromString(request));
  return !message.draw_timestamps().commits().empty();
}

}  // namespace

// A request and its answers. Shared by both sides, of which either may vanish.
struct Network::Call {
  std::deque<std::string> answers;
  bool is_lost = false;    // No answer will arrive.
  bool is_broken = false;  // The sender knows it.
};

class Network::Answers final : public hidb::AnswerSink {
 public:
  Answers(Network& network, const Server& from, const Server& to, std::shared_ptr<Call> call)
      : network_(network), from_(from), to_(to), call_(std::move(call)) {}
  bool Write(std::string answer, bool /*is_last*/) override {
    if (!network_.IsConnected(from_, to_)) call_->is_broken = true;
    if (call_->is_lost || call_->is_broken) return false;
    call_->answers.push_back(std::move(answer));
    return true;
  }

 private:
  Network& network_;
  const Server& from_;
  const Server& to_;
  const std::shared_ptr<Call> call_;
};

class Network::Reply final : public hidb::Exchange {
 public:
  Reply(Network& network, Server& from, const Server& to, std::shared_ptr<Call> call)
      : network_(network), from_(from), to_(to), call_(std::move(call)) {}
  Result<std::string> Next() override {
    const auto is_over = [this] {
      return !call_->answers.empty() || call_->is_broken || !network_.IsConnected(from_, to_);
    };
    (void)network_.fibers_.Wait(is_over, sys::kNoDeadline);
    if (call_->answers.empty()) {
      call_->is_broken = true;
      from_.has_lost_lease |= UsesLease(from_, to_.group);
      return Unreachable(to_.group);
    }
    std::string answer = std::move(call_->answers.front());
    call_->answers.pop_front();
    return answer;
  }

 private:
  Network& network_;
  Server& from_;
  const Server& to_;
  const std::shared_ptr<Call> call_;
};

class Network::Way final : public hidb::Transport {
 public:
  Way(Network& network, Server* from, hidb::GroupId to) : network_(network), from_(from), to_(to) {}
  Result<std::unique_ptr<hidb::Exchange>> Send(std::string request) override {
    Server* const server = network_.Reach(*from_, to_);
    if (UsesLease(*from_, to_)) {
      if (from_->lessor == nullptr) from_->lessor = server;
      from_->has_lost_lease |= server == nullptr || server != from_->lessor;
      if (from_->has_lost_lease) return Unreachable(to_);
    }
    if (server == nullptr) return Unreachable(to_);
    const auto call = std::make_shared<Call>();
    network_.Carry(from_, server, std::move(request), call);
    return std::make_unique<Reply>(network_, *from_, *server, call);
  }

 private:
  Network& network_;
  Server* const from_;
  const hidb::GroupId to_;
};

class Network::Links final : public hidb::Groups {
 public:
  Links(Network& network, Server* self) : network_(network), self_(self) {}
  Result<hidb::StorageService*> Find(hidb::GroupId group) override {
    if (group == self_->group) {
      if (self_->storage != nullptr) return self_->storage;
      return Error(ErrorCode::kCannotConnectNow).Message("the storage is starting up");
    }
    if (network_.Reach(*self_, group) == nullptr) return Unreachable(group);
    Remote& remote = remotes_[group];
    const sys::MutexLock lock(remote.mutex);
    if (remote.storage == nullptr) {
      HELIOS_TRY(remote.storage,
                 hidb::RemoteStorage::Open(
                     std::make_unique<Way>(network_, self_, group),
                     {.name = NameOf(group), .run_beside = &hidb::RunNothingBeside}));
    }
    return remote.storage.get();
  }

 private:
  struct Remote {
    sys::Mutex mutex;
    std::unique_ptr<hidb::RemoteStorage> storage HELIOS_GUARDED_BY(mutex);
  };

  Network& network_;
  Server* const self_;
  std::array<Remote, kGroupCount> remotes_;
};

void Network::Open(Server* server, hidb::StorageService* storage) {
  server->storage = storage;
  server->host = std::make_unique<hidb::StorageHost>(
      *storage,
      hidb::StorageHost::Options{
          .name = NameOf(server->group), .term = server->number, .memory = &server->memory}); Inherit(server); }

void Network::HandOver(Server* server) {
server->is_paused = true;
const auto pause = [server] { bool is_quiet = true; for (const auto& [number, peer] : std::map(server->peers)) is_quiet &= peer->Pause(); return is_quiet; };
while (!pause()) fibers_.Sleep(kMs);
hidb::OpenWork work{.note = "the network knows the peers"};
handed_over_[server->group].clear();
for (const auto& [number, peer] : std::map(server->peers)) handed_over_[server->group][number] = peer->HandOver(&work);
(void)server->storage->across_groups().switchover()->Log(work).ok();
if (mutant_ != Mutant::kLeakySwitchover) return;
for (const auto& [number, peer] : std::map(server->peers)) peer->Resume();
fibers_.Sleep(5 * kMs);
}

void Network::Inherit(Server* server) {
const hidb::InheritedWork work = server->storage->across_groups().switchover()->TakeInherited();
if (work.note.empty()) return;
for (const auto& [number, holdings] : handed_over_[server->group]) {
const std::shared_ptr<hidb::StoragePeer> peer = server->host->Inherit(holdings, work);
const auto owner = std::ranges::find_if(servers_, [number = number](const Server* one) { return one != nullptr && one->number == number; });
if (owner == servers_.end()) { fibers_.Start("release", [peer] { peer->Leave(); }); continue; }
server->peers[number] = peer;
if (UsesLease(**owner, server->group)) (*owner)->lessor = server;
} }

void Network::End(hidb::GroupId group) {
  Server* const gone = std::exchange(servers_[group], nullptr);
  if (gone != nullptr) Release(*gone);
}

void Network::Release(Server& absent) {
  for (Server* const server : servers_) {
    // The first request of a server with a lease may still be on its way.
    const bool is_lessor = server != nullptr && server == absent.lessor;
    if (server == nullptr || (!is_lessor && !server->peers.contains(absent.number))) continue;
    fibers_.At(fibers_.MonotonicMicros() + static_cast<int64_t>(fibers_.Random() % kAbsenceUsMax),
               [this, server, &absent] { ReleaseAt(server, &absent); });
  }
}

void Network::ReleaseAt(Server* server, Server* absent) {
  // Its machine may have crashed as well.
  if (servers_[server->group] != server) return;
// Its successor does it.
if (server->is_paused) return;
  absent->is_released |= server == absent->lessor;
  fibers_.StartOn(static_cast<int>(server->group), "release", [server, number = absent->number] {
    const auto peer = server->peers.extract(number);
    if (!peer.empty()) peer.mapped()->Leave();
  });
}

void Network::EndLease() {
  Server* const tenant = servers_[kSqlMachine];
  if (tenant != nullptr && tenant->lessor != nullptr && tenant->lessor == servers_[0]) {
    ReleaseAt(servers_[0], tenant);
  }
}

std::unique_ptr<hidb::Groups> Network::GroupsOf(Server* server) {
  return std::make_unique<Links>(*this, server);
}

Server* Network::Reach(const Server& from, hidb::GroupId to) const {
  Server* const server = servers_[to];
  const bool answers = server != nullptr && server->host != nullptr && IsConnected(from, *server);
  return answers ? server : nullptr;
}

bool Network::IsConnected(const Server& from, const Server& to) const {
  return servers_[from.group] == &from && servers_[to.group] == &to && !is_away_[from.group] &&
         !is_away_[to.group];
}

void Network::Carry(Server* from, Server* to, std::string request,
                    const std::shared_ptr<Call>& call) {
  if (cuts_at_decision_) CutBranch(request);
  int64_t delay_us = 50 + static_cast<int64_t>(fibers_.Random() % kDelayUsMax);
  if (loss_ != 0 && fibers_.Chance(loss_)) {
    call->is_lost = true;
    delay_us += static_cast<int64_t>(fibers_.Random() % kStrayUsMax);
    const auto known_us = static_cast<int64_t>(fibers_.Random() % kStrayUsMax);
    fibers_.At(fibers_.MonotonicMicros() + known_us, [call] { call->is_broken = true; });
  }
  if (Mutate(*from, *to, &request, call.get())) delay_us += 5 * kMs;
  fibers_.StartOn(static_cast<int>(to->group), "serve",
                  [this, from, to, delay_us, request = std::move(request), call] {
                    fibers_.Sleep(delay_us);
                    if (!IsConnected(*from, *to) && fibers_.Chance(2)) return;
                    if (UsesLease(*from, to->group) && from->is_released) {
                      call->is_broken = true;
                      return;
                    }
                    std::shared_ptr<hidb::StoragePeer>& known = to->peers[from->number];
                    if (known == nullptr) { known = to->host->Admit(); if (to->is_paused) known->Pause(); }
                    const std::shared_ptr<hidb::StoragePeer> peer = known;
                    Answers answers(*this, *from, *to, call);
                    if (!peer->Serve(request, answers)) call->is_broken = true;
                    if (ends_lease_at_draw_ && NamesCommits(request)) {
                      ends_lease_at_draw_ = false;
                      EndLease();
                    }
                  });
}

void Network::CutBranch(const std::string& request) {
  hidb::messages::Request message;
  HELIOS_CHECK(message.ParseFromString(request));
  if (message.decide().branches().empty()) return;
  const hidb::GroupId group = *message.decide().branches().rbegin();
  cuts_at_decision_ = false;
  is_away_[group] = true;
  if (servers_[group] != nullptr) Release(*servers_[group]);
}

bool Network::Mutate(const Server& from, const Server& to, std::string* request, Call* call) {
  if (mutant_ < kFirstBetweenGroups) return false;
  hidb::messages::Request message;
  hidb::messages::Answer answer;
  answer.set_is_last(true);
  HELIOS_CHECK(message.ParseFromString(*request));
  if (mutant_ == Mutant::kLostBranch && message.has_decide()) {
    auto* const branches = message.mutable_decide()->mutable_branches();
    if (!branches->empty()) branches->RemoveLast();
    *request = message.SerializeAsString();
    return false;
  }
  if (mutant_ == Mutant::kNoFence && message.has_draw_timestamps()) {
    message.mutable_draw_timestamps()->clear_commits();
    *request = message.SerializeAsString();
    return false;
  }
  if (mutant_ == Mutant::kSkippedReads && message.has_prepare_branch() && !message.prepare_branch().has_writes()) { message.mutable_prepare_branch()->clear_reads(); *request = message.SerializeAsString(); return false; }
const bool is_blind = mutant_ == Mutant::kBlindReader && message.ask_outcome().reader() != 0;
  const bool is_hasty =
      mutant_ == Mutant::kHastyRelease && from.group == 0 && message.has_ask_outcome();
  if (mutant_ == Mutant::kEarlyDraw && message.has_prepare_branch()) {
    const auto& branches = message.prepare_branch().branches();
    if (*branches.rbegin() != to.group) return false;
  } else if (is_blind || is_hasty) {
    answer.mutable_decision()->set_outcome(
        static_cast<uint32_t>(hidb::Decision::Outcome::kUndecided));
  } else {
    return false;
  }
  call->answers.push_back(answer.SerializeAsString());
  return true;
}

}  // namespace helios::sim
