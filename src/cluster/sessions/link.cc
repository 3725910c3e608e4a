#include "cluster/sessions/link.h"

#include <cstddef>
#include <deque>
#include <utility>

#include "cluster/sessions/codec.h"
#include "common/sys/clock.h"

namespace helios::sessions {
namespace {

// A member sends so many heartbeats in the time of a lease. It takes the lease for ended two of
// these intervals before the coordinator does: that is its time to end its sessions.
constexpr int64_t kHeartbeatsInLease = 12;
// How often a call looks whether it was canceled, and how often the coordinator is told so.
constexpr int64_t kCancelCheckUs = 20'000;
// Each connection keeps a thread of the coordinator.
constexpr size_t kIdleLinesMax = 32;

}  // namespace

Result<std::unique_ptr<Link>> Link::Join(Options options) {
  std::unique_ptr<Link> link(new Link(std::move(options)));
  HELIOS_TRY(link->FindCoordinator());
  HELIOS_TRY(link->question_line_, link->OpenLine(kQuestionLine));
  link->lease_thread_ = sys::Thread("lease", [&it = *link] { it.KeepLease(); });
  link->question_thread_ =
      sys::Thread("coordinator", [&it = *link] { it.Lose(it.AnswerQuestions()); });
  return link;
}

Link::~Link() { Leave(); }

void Link::Leave() {
  {
    const sys::MutexLock lock(mutex_);
    is_leaving_ = true;
  }
  changed_.notify_all();
  lease_thread_.Join();
  if (lease_line_ != nullptr && CheckLease().ok()) {
    // The coordinator closes the connection when it has read this. Without it, the lease runs out.
    const int64_t deadline_us = valid_until_us_.load();
    if (Write(*lease_line_, FrameKind::kGoodbye, "", deadline_us).ok()) {
      (void)lease_line_->AwaitInput(deadline_us).ok();
    }
  }
  Lose(Lost());
  question_thread_.Join();
}

// --- connections

Result<std::unique_ptr<rpc::Channel>> Link::Greet(const std::string& address, Line line,
                                                  Welcome* welcome, std::string* leader) const {
  const int64_t deadline_us =
      line == kLeaseLine ? NowUs() + options_.lease_us / 2 : NowUs() + options_.lease_us;
  HELIOS_TRY(std::unique_ptr<rpc::Channel> channel,
             rpc::Channel::Connect(address, options_.tls, deadline_us));
  const Greeting greeting{.line = line, .member = name_};
  HELIOS_TRY(Write(*channel, FrameKind::kGreeting, Encode(greeting), deadline_us));
  HELIOS_TRY(rpc::Frame frame, channel->Read(deadline_us));
  if (frame.kind == static_cast<uint8_t>(FrameKind::kRedirect)) {
    *leader = std::move(frame.body);
    return std::unique_ptr<rpc::Channel>();
  }
  if (frame.kind != static_cast<uint8_t>(FrameKind::kAnswer)) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("{} takes no compute nodes", address)
        .Hint("Update the servers of the metadata group first.");
  }
  HELIOS_TRY(Answer answer, Decode<Answer>(frame.body));
  HELIOS_TRY(std::move(answer.status));
  HELIOS_TRY(*welcome, Decode<Welcome>(answer.body));
  if (welcome->server == 0 || welcome->server > kServerNumberMax) return Damaged();
  return channel;
}

Status Link::FindCoordinator() {
  std::deque<std::string> candidates(options_.addresses.begin(), options_.addresses.end());
  std::set<std::string> asked;
  Status problem = Error(ErrorCode::kConnectionFailure).Message("the metadata group has no leader");
  while (!candidates.empty()) {
    const std::string address = std::move(candidates.front());
    candidates.pop_front();
    if (address.empty() || !asked.insert(address).second) continue;
    const int64_t sent_us = NowUs();
    Welcome welcome;
    std::string leader;
    Result<std::unique_ptr<rpc::Channel>> line = Greet(address, kLeaseLine, &welcome, &leader);
    if (line.status().Is(ErrorCode::kConfigFileError)) return line.status();
    if (!line.ok()) {
      problem = line.status();
    } else if (*line == nullptr) {
      candidates.push_front(std::move(leader));
    } else {
      address_ = address;
      name_ = welcome;
      lease_line_ = std::move(*line);
      Renew(sent_us);
      return Status::Ok();
    }
  }
  return problem;
}

Result<std::unique_ptr<rpc::Channel>> Link::OpenLine(Line line) {
  Welcome welcome;
  std::string leader;
  HELIOS_TRY(std::unique_ptr<rpc::Channel> channel, Greet(address_, line, &welcome, &leader));
  if (channel != nullptr) return channel;
  return Error(ErrorCode::kConnectionFailure)
      .Message("{} leads the metadata group no more", address_);
}

// --- the lease

Status Link::CheckLease() const {
  return NowUs() < valid_until_us_.load(std::memory_order_relaxed) ? Status::Ok() : Lost();
}

void Link::Renew(int64_t sent_us) {
  const sys::MutexLock lock(mutex_);
  if (!loss_.ok()) return;
  valid_until_us_ = sent_us + options_.lease_us - 2 * options_.lease_us / kHeartbeatsInLease;
}

void Link::Lose(const Status& cause) {
  const sys::MutexLock lock(mutex_);
  if (!loss_.ok()) return;
  loss_ = cause;
  valid_until_us_ = 0;
  if (lease_line_ != nullptr) lease_line_->Shutdown();
  if (question_line_ != nullptr) question_line_->Shutdown();
  for (rpc::Channel* channel : busy_) channel->Shutdown();
  idle_.clear();
  changed_.notify_all();
}

// OK: the member leaves.
Status Link::GiveHeartbeats() {
  int64_t sent_us = NowUs();
  while (true) {
    Heartbeat heartbeat;
    {
      sys::MutexLock lock(mutex_);
      while (loss_.ok() && !is_leaving_) {
        const int64_t pause_us =
            canceled_.empty() ? options_.lease_us / kHeartbeatsInLease : kCancelCheckUs;
        if (!changed_.WaitUntil(lock, sent_us + pause_us)) break;
      }
      if (!loss_.ok() || is_leaving_) return loss_;
      heartbeat.canceled.assign(canceled_.begin(), canceled_.end());
    }
    sent_us = NowUs();
    const int64_t deadline_us = valid_until_us_.load();
    if (sent_us >= deadline_us) {
      return Error(ErrorCode::kConnectionFailure)
          .Message("this server stood still for longer than its lease");
    }
    HELIOS_TRY(Write(*lease_line_, FrameKind::kHeartbeat, Encode(heartbeat), deadline_us));
    HELIOS_TRY(ReadBody(*lease_line_, FrameKind::kHeartbeat, deadline_us));
    Renew(sent_us);
  }
}

void Link::KeepLease() {
  const Status end = GiveHeartbeats();
  if (end.ok()) return;
  Lose(end);
  sys::MutexLock lock(mutex_);
  if (is_leaving_) return;
  const Status cause = loss_;
  lock.Unlock();
  options_.on_lost(cause);
}

// --- calls

Result<std::unique_ptr<rpc::Channel>> Link::TakeCallLine() {
  sys::MutexLock lock(mutex_);
  HELIOS_TRY(loss_);
  std::unique_ptr<rpc::Channel> channel;
  if (idle_.empty()) {
    lock.Unlock();
    HELIOS_TRY(channel, OpenLine(kCallLine));
    lock.Lock();
    HELIOS_TRY(loss_);
  } else {
    channel = std::move(idle_.back());
    idle_.pop_back();
  }
  busy_.insert(channel.get());
  return channel;
}

// It needs no deadlines: the end of the lease ends the connection.
Result<Answer> Link::Exchange(rpc::Channel& channel, const sessions::Call& call,
                              const std::atomic<bool>* canceled) {
  HELIOS_TRY(Write(channel, FrameKind::kCall, Encode(call), sys::kNoDeadline));
  while (canceled != nullptr) {
    HELIOS_TRY(const bool has_answer, channel.AwaitInput(NowUs() + kCancelCheckUs));
    if (has_answer) break;
    if (!canceled->load()) continue;
    const sys::MutexLock lock(mutex_);
    canceled_.insert(call.number);
    changed_.notify_all();
    break;
  }
  return Read<Answer>(channel, FrameKind::kAnswer, sys::kNoDeadline);
}

Result<std::string> Link::Call(std::string request, const std::atomic<bool>* canceled) {
  HELIOS_TRY(CheckSize(request.size()));
  Result<std::unique_ptr<rpc::Channel>> line = TakeCallLine();
  if (!line.ok()) {
    Lose(line.status());
    return Lost();
  }
  const sessions::Call call{.number = ++last_call_, .request = std::move(request)};
  Result<Answer> answer = Exchange(**line, call, canceled);
  if (!answer.ok()) Lose(answer.status());
  {
    const sys::MutexLock lock(mutex_);
    busy_.erase(line->get());
    canceled_.erase(call.number);
    if (loss_.ok() && idle_.size() < kIdleLinesMax) idle_.push_back(std::move(*line));
  }
  // The answer may have lain here while the process stood still, and the coordinator may have taken
  // back what it grants.
  if (const Status lease = CheckLease(); !lease.ok()) {
    Lose(lease);
    return lease;
  }
  return ResultOf(std::move(*answer));
}

// --- questions

Status Link::AnswerQuestions() {
  while (true) {
    HELIOS_TRY(
        const std::vector<std::string> questions,
        Read<std::vector<std::string>>(*question_line_, FrameKind::kQuestions, sys::kNoDeadline));
    for (const std::string& question : questions) {
      if (question.empty()) has_successor_ = true;
      const Answer answer = question.empty() ? Answer() : AnswerOf(options_.answer(question));
      HELIOS_TRY(Write(*question_line_, FrameKind::kAnswer, Encode(answer), sys::kNoDeadline));
    }
  }
}

}  // namespace helios::sessions
