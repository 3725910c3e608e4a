#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "common/rpc/channel.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::rpc {

// Frames to one other server, as they come, over a connection that is made again whenever it
// breaks. What is on its way then is lost.
//
// Thread safety: all calls, from any thread.
class Link {
 public:
  struct Options {
    std::string address;
    const sys::TlsContext* tls = nullptr;  // Outlives the link; null: in clear.
    // The first exchange on a new connection; an error gives it up.
    std::function<Status(Channel& channel)> greet;
  };
  explicit Link(Options options);
  ~Link();

  // Returns at once. Frames are dropped while the other server cannot keep up.
  void Send(Frame frame);
  bool is_connected() const { return is_connected_.load(std::memory_order_relaxed); }
  const std::string& address() const { return options_.address; }

 private:
  // What is to be written, in this order.
  struct Output {
    std::string bytes;  // The rest of a frame that the connection has taken in part.
    std::deque<Frame> frames;
    bool empty() const { return bytes.empty() && frames.empty(); }
  };
  bool SendNow(const Frame& frame);
  void Run();
  Status Connect();
  Status Write(Output* output);
  void Close();
  bool AwaitOutput(Output* output);

  const Options options_;
  sys::Mutex mutex_;
  sys::CondVar changed_;
  Output output_;  // Guarded by mutex_, as are the next ones.
  size_t byte_count_ = 0;
  bool is_stopping_ = false;
  bool is_idle_ = false;  // The thread waits: whoever sends may use the channel.
  std::shared_ptr<Channel> channel_;
  std::atomic<bool> is_connected_{false};
  sys::Thread thread_;
};

}  // namespace helios::rpc
