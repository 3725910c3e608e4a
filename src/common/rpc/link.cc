#include "common/rpc/link.h"

#include <chrono>
#include <utility>

#include "common/rpc/backoff.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"

namespace helios::rpc {
namespace {

constexpr size_t kQueuedBytesMax = size_t{64} << 20;
// Longer frames leave the caller's thread at once.
constexpr size_t kSentAtOnceBytesMax = 64 << 10;
constexpr size_t kWrittenBytesMin = 256 << 10;
constexpr int64_t kConnectTimeoutUs = sys::kMicrosPerSecond;
constexpr int64_t kWriteTimeoutUs = 10 * sys::kMicrosPerSecond;
// A member that is back waits so long at most for its leader.
constexpr int64_t kPauseUsMax = sys::kMicrosPerSecond;

int64_t After(int64_t us) { return sys::SystemClock().MonotonicMicros() + us; }

}  // namespace

Link::Link(Options options) : options_(std::move(options)) {
  thread_ = sys::Thread("group link", [this] { Run(); });
}

Link::~Link() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    if (channel_ != nullptr) channel_->Shutdown();
  }
  changed_.notify_all();
  thread_.Join();
}

void Link::Send(Frame frame) {
  {
    const std::lock_guard lock(mutex_);
    if (!SendNow(frame)) {
      if (byte_count_ + frame.body.size() > kQueuedBytesMax && !output_.frames.empty()) return;
      byte_count_ += frame.body.size();
      output_.frames.push_back(std::move(frame));
    }
    if (output_.empty()) return;
  }
  changed_.notify_one();
}

// Most frames are short and find the connection idle: then a switch to the thread would cost more
// than the call that sends them. Requires: mutex_ is held.
bool Link::SendNow(const Frame& frame) {
  if (!is_idle_ || channel_ == nullptr || !output_.empty()) return false;
  if (frame.body.size() > kSentAtOnceBytesMax || channel_->HasInput()) return false;
  std::string bytes;
  Channel::AppendFrame(frame.kind, frame.body, &bytes);
  const Result<size_t> sent = channel_->WriteSome(bytes);
  if (!sent.ok()) return false;  // The thread meets the same error, and connects again.
  output_.bytes = bytes.substr(*sent);
  return true;
}

// False: the link is to end.
bool Link::AwaitOutput(Output* output) {
  *output = {};
  std::unique_lock lock(mutex_);
  is_idle_ = true;
  changed_.wait(lock, [this] { return is_stopping_ || !output_.empty(); });
  is_idle_ = false;
  std::swap(*output, output_);
  byte_count_ = 0;
  return !is_stopping_;
}

void Link::Run() {
  Output output;
  std::string last_problem;
  int failure_count = 0;
  while (AwaitOutput(&output)) {
    // The other side only answers greetings. What comes later is its end, and a frame written now
    // would be lost without a word.
    if (channel_ != nullptr && channel_->HasInput()) Close();
    if (channel_ == nullptr) {
      output.bytes.clear();
      const int64_t begun_us = After(0);
      if (const Status status = Connect(); !status.ok()) {
        const std::chrono::microseconds pause(BackoffUs(After(0) - begun_us, kPauseUsMax));
        // Once is no news: it may be starting, or tell what has changed.
        if (++failure_count > 1 && status.info().message != last_problem) {
          sys::Log(sys::LogLevel::kWarning, "another member cannot be reached",
                   {{"member", options_.address}, {"reason", status.info().message}});
          last_problem = status.info().message;
        }
        std::unique_lock lock(mutex_);
        (void)changed_.wait_for(lock, pause, [this] { return is_stopping_; });
        continue;
      }
      last_problem.clear();
      failure_count = 0;
    }
    if (!Write(&output).ok()) Close();
  }
}

Status Link::Connect() {
  HELIOS_TRY(std::unique_ptr<Channel> made,
             Channel::Connect(options_.address, options_.tls, After(kConnectTimeoutUs)));
  HELIOS_TRY(options_.greet(*made));
  sys::Log(sys::LogLevel::kInfo, "connected to another member",
           {{"member", options_.address}, {"protocol", made->version()}});
  const std::lock_guard lock(mutex_);
  // Else the destructor could not interrupt what is written.
  if (is_stopping_) made->Shutdown();
  channel_ = std::move(made);
  is_connected_.store(true);
  return Status::Ok();
}

// Frames that have gathered go together: a call costs more than their bytes.
Status Link::Write(Output* output) {
  std::string& bytes = output->bytes;
  for (const Frame& frame : output->frames) {
    Channel::AppendFrame(frame.kind, frame.body, &bytes);
    if (bytes.size() < kWrittenBytesMin) continue;
    HELIOS_TRY(channel_->WriteFrames(bytes, After(kWriteTimeoutUs)));
    bytes.clear();
  }
  return channel_->WriteFrames(bytes, After(kWriteTimeoutUs));
}

void Link::Close() {
  const std::lock_guard lock(mutex_);
  channel_.reset();
  is_connected_.store(false);
}

}  // namespace helios::rpc
