#include "cluster/sessions/host.h"

#include <deque>
#include <set>
#include <utility>

#include "cluster/sessions/codec.h"
#include "common/base/check.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/randomness.h"

namespace helios::sessions {
namespace {

// Questions that wait go out together, up to about so much.
constexpr size_t kBatchBytes = size_t{1} << 20;
// A member that leaves more of them unanswered is a member no more.
constexpr size_t kQueueBytesMax = size_t{512} << 20;
constexpr size_t kQuestionOverheadBytes = 256;

Status Silent(ServerNumber server) {
  return Error(ErrorCode::kConnectionFailure).Message("compute node {} does not answer", server);
}

}  // namespace

// One question, and the answers of all who were asked.
struct Host::Round {
  std::string question;
  int64_t deadline_us = 0;
  std::map<ServerNumber, Answer> answers;
  size_t open_count = 0;
  sys::CondVar answered;

  size_t bytes() const { return question.size() + kQuestionOverheadBytes; }
  void Settle() {
    if (--open_count == 0) answered.notify_all();
  }
};

struct Host::Member {
  Welcome name;
  std::unique_ptr<Handler> handler;
  bool is_connected = true;
  bool takes_questions = false;
  std::set<rpc::Channel*> channels;
  std::map<uint64_t, std::atomic<bool>*> calls;  // Those that run: where to cancel them.
  std::deque<Asked> questions;                   // Until they are answered.
  size_t question_bytes = 0;
  sys::CondVar has_questions;
};

Host::~Host() { HELIOS_CHECK(!has_members()); }

void Host::Open(MakeHandler make_handler) {
  const sys::MutexLock lock(mutex_);
  make_handler_ = std::move(make_handler);
}

void Host::Close() {
  sys::MutexLock lock(mutex_);
  make_handler_ = nullptr;
  expected_.clear();
  for (const auto& [number, member] : members_) Disconnect(*member);
  changed_.notify_all();
  while (!members_.empty()) changed_.Wait(lock);
}

// --- switchover

std::string Host::HandOver() {
  // The empty question. Members of an older release answer it with an error.
  const Asked asked = Ask("");
  std::vector<Welcome> names;
  {
    sys::MutexLock lock(mutex_);
    while (asked->open_count > 0 && asked->answered.WaitUntil(lock, asked->deadline_us)) {
    }
    for (const auto& [number, answer] : asked->answers) {
      const auto member = members_.find(number);
      if (answer.status.ok() && member != members_.end() && member->second->is_connected)
        names.push_back(member->second->name);
    }
  }
  Close();
  return Encode(names);
}

void Host::Expect(std::string_view members) {
  const Result<std::vector<Welcome>> names = Decode<std::vector<Welcome>>(members);
  const sys::MutexLock lock(mutex_);
  expected_.clear();
  if (!names.ok()) return;
  for (const Welcome& name : *names) expected_.emplace(name.server, name.token);
  // By then they have given up, and have ended their sessions.
  expected_until_us_ = NowUs() + kRejoinUs + lease_us_;
}

bool Host::NoteReclaimed(ServerNumber server) {
  const sys::MutexLock lock(mutex_);
  changed_.notify_all();
  return expected_.erase(server) > 0 && NowUs() < expected_until_us_;
}

void Host::AwaitReclaims() {
  sys::MutexLock lock(mutex_);
  while (!expected_.empty() && changed_.WaitUntil(lock, expected_until_us_)) {
  }
  expected_.clear();
}

// --- members come and go

Result<std::shared_ptr<Host::Member>> Host::Admit(const Welcome& earlier, rpc::Channel& channel) {
  const sys::MutexLock lock(mutex_);
  if (make_handler_ == nullptr) {
    return Error(ErrorCode::kCannotConnectNow).Message("the metadata group is starting up");
  }
  if (members_.size() + expected_.size() >= kServerNumberMax) {
    return Error(ErrorCode::kTooManyConnections)
        .Message("a cluster may have at most {} compute nodes", kServerNumberMax);
  }
  if (const auto old = members_.find(earlier.server);
      old != members_.end() && old->second->name.token == earlier.token)
    return Error(ErrorCode::kCannotConnectNow)
        .Message("the last lease of this compute node has not ended");
  auto member = std::make_shared<Member>();
  member->name = earlier;
  ServerNumber& number = member->name.server;
  if (!expected_.contains(number) || expected_[number] != earlier.token) {
    member->name.token = sys::SecureRandom64();
    // In turn, so that the process ids of a server that has gone do not come back soon.
    while (number == 0 || number > kServerNumberMax || members_.contains(number) ||
           expected_.contains(number))
      number = last_number_ = last_number_ % kServerNumberMax + 1;
  }
  member->handler = make_handler_(number);
  member->channels.insert(&channel);
  members_[number] = member;
  member_count_ = members_.size();
  return member;
}

Result<std::shared_ptr<Host::Member>> Host::AddLine(const Greeting& greeting,
                                                    rpc::Channel& channel) {
  const sys::MutexLock lock(mutex_);
  const auto found = members_.find(greeting.member.server);
  if (found == members_.end() || found->second->name.token != greeting.member.token ||
      !found->second->is_connected) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("the lease of this compute node has expired");
  }
  Member& member = *found->second;
  if (greeting.line == kQuestionLine && std::exchange(member.takes_questions, true)) {
    return Damaged();
  }
  member.channels.insert(&channel);
  return found->second;
}

void Host::Serve(const rpc::Frame& first, rpc::Channel& channel) {
  const Result<Greeting> greeting = Decode<Greeting>(first.body);
  const auto found = [&]() -> Result<std::shared_ptr<Member>> {
    HELIOS_TRY(greeting.status());
    if (greeting->version != kVersion) {
      return Error(ErrorCode::kConfigFileError)
          .Message("the session coordinator speaks version {}, and not {}", kVersion,
                   greeting->version)
          .Hint("Update the servers of the metadata group first.");
    }
    if (greeting->line > kCallLine) return Damaged();
    return greeting->line == kLeaseLine ? Admit(greeting->member, channel)
                                        : AddLine(*greeting, channel);
  }();
  const Answer answer{.status = found.status(), .body = found.ok() ? Encode((*found)->name) : ""};
  // If it fails, so does the next read.
  (void)Write(channel, FrameKind::kAnswer, Encode(answer), NowUs() + lease_us_).ok();
  if (!found.ok()) return;
  Member& member = **found;
  if (greeting->line == kLeaseLine) {
    sys::Log(sys::LogLevel::kInfo, "a compute node has joined", {{"server", member.name.server}});
    return Remove(member, ServeLease(member, channel));
  }
  const Status end = greeting->line == kQuestionLine ? ServeQuestions(member, channel)
                                                     : ServeCalls(member, channel);
  const sys::MutexLock lock(mutex_);
  member.channels.erase(&channel);
  if (!end.ok()) Disconnect(member);
}

int64_t Host::ServeLease(Member& member, rpc::Channel& channel) {
  while (true) {
    // A member that loses the connection may not know it before this moment.
    const int64_t end_us = NowUs() + lease_us_;
    const Result<rpc::Frame> frame = channel.Read(end_us);
    if (!frame.ok()) return end_us;
    if (frame->kind == static_cast<uint8_t>(FrameKind::kGoodbye)) return 0;
    const Result<Heartbeat> heartbeat = Decode<Heartbeat>(frame->body);
    if (frame->kind != static_cast<uint8_t>(FrameKind::kHeartbeat) || !heartbeat.ok())
      return end_us;
    {
      const sys::MutexLock lock(mutex_);
      if (!member.is_connected) return end_us;
      for (const uint64_t number : heartbeat->canceled) {
        if (const auto call = member.calls.find(number); call != member.calls.end()) {
          call->second->store(true);
        }
      }
    }
    // If it fails, so does the next read. The member may have got it all the same.
    (void)Write(channel, FrameKind::kHeartbeat, "", NowUs() + lease_us_).ok();
  }
}

void Host::Disconnect(Member& member) {
  if (!std::exchange(member.is_connected, false)) return;
  for (rpc::Channel* channel : member.channels) channel->Shutdown();
  for (const auto& [number, canceled] : member.calls) canceled->store(true);
  for (const Asked& round : std::exchange(member.questions, {})) round->Settle();
  member.has_questions.notify_all();
}

void Host::Remove(Member& member, int64_t lease_end_us) {
  sys::MutexLock lock(mutex_);
  Disconnect(member);
  while (make_handler_ != nullptr && NowUs() < lease_end_us) {
    (void)changed_.WaitUntil(lock, lease_end_us);
  }
  lock.Unlock();
  member.handler->Expire();
  lock.Lock();
  while (!member.calls.empty()) changed_.Wait(lock);
  lock.Unlock();
  member.handler.reset();
  sys::Log(lease_end_us == 0 ? sys::LogLevel::kInfo : sys::LogLevel::kWarning,
           lease_end_us == 0 ? "a compute node has left" : "a compute node is lost",
           {{"server", member.name.server}});
  lock.Lock();
  members_.erase(member.name.server);
  member_count_ = members_.size();
  changed_.notify_all();
}

// --- calls

Status Host::ServeCalls(Member& member, rpc::Channel& channel) {
  while (true) {
    // A member closes connections that it does not need.
    if (!channel.AwaitInput(sys::kNoDeadline).ok()) return Status::Ok();
    HELIOS_TRY(const Call call, Read<Call>(channel, FrameKind::kCall, sys::kNoDeadline));
    std::atomic<bool> canceled{false};
    {
      const sys::MutexLock lock(mutex_);
      if (!member.is_connected) return Status::Ok();
      if (!member.calls.emplace(call.number, &canceled).second) return Damaged();
    }
    const Answer answer = AnswerOf(member.handler->Call(call.request, canceled));
    {
      const sys::MutexLock lock(mutex_);
      member.calls.erase(call.number);
      if (!member.is_connected) changed_.notify_all();
    }
    HELIOS_TRY(Write(channel, FrameKind::kAnswer, Encode(answer), sys::kNoDeadline));
  }
}

// --- questions

Host::Asked Host::Ask(std::string question, Audience audience) {
  auto round = std::make_shared<Round>();
  round->question = std::move(question);
  round->deadline_us = NowUs() + lease_us_;
  const sys::MutexLock lock(mutex_);
  for (const auto& [number, member] : members_) {
    if (audience.only.value_or(number) != number || audience.except == number) continue;
    round->answers[number].status = Silent(number);
    if (member->question_bytes + round->bytes() > kQueueBytesMax) Disconnect(*member);
    if (!member->is_connected) continue;
    ++round->open_count;
    member->questions.push_back(round);
    member->question_bytes += round->bytes();
    member->has_questions.notify_all();
  }
  return round;
}

std::vector<Answer> Host::Await(const Asked& asked) {
  sys::MutexLock lock(mutex_);
  while (asked->open_count > 0 && asked->answered.WaitUntil(lock, asked->deadline_us)) {
  }
  std::vector<Answer> answers;
  for (auto& [number, answer] : asked->answers) answers.push_back(std::move(answer));
  return answers;
}

// It needs no deadlines: the end of the lease ends the connection.
Status Host::ServeQuestions(Member& member, rpc::Channel& channel) {
  sys::MutexLock lock(mutex_);
  while (true) {
    while (member.is_connected && member.questions.empty()) member.has_questions.Wait(lock);
    if (!member.is_connected) return Status::Ok();
    std::vector<std::string> batch;
    size_t bytes = 0;
    for (const Asked& round : member.questions) {
      bytes += round->bytes();
      if (!batch.empty() && bytes > kBatchBytes) break;
      batch.push_back(round->question);
    }
    lock.Unlock();
    HELIOS_TRY(Write(channel, FrameKind::kQuestions, Encode(batch), sys::kNoDeadline));
    for (size_t count = 0; count < batch.size(); ++count) {
      HELIOS_TRY(Answer answer, Read<Answer>(channel, FrameKind::kAnswer, sys::kNoDeadline));
      const sys::MutexLock again(mutex_);
      if (!member.is_connected) return Status::Ok();
      Round& round = *member.questions.front();
      round.answers[member.name.server] = std::move(answer);
      round.Settle();
      member.question_bytes -= round.bytes();
      member.questions.pop_front();
    }
    lock.Lock();
  }
}

}  // namespace helios::sessions
