#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/raft/message.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::raft {

// Sends for a member while its thread stores or packs something long. Otherwise the others would
// take it for lost. It repeats the member's last messages, which stay true as long as that thread
// sends nothing else.
//
// Thread safety: all calls, from any thread.
class Pulse {
 public:
  // Words are repeated after `interval_us` of silence. `bytes_per_second`: what the slowest member
  // stores that may keep its part.
  Pulse(const sys::Clock& clock, int64_t interval_us, uint64_t bytes_per_second, SendMessage send);
  ~Pulse();

  // What to repeat from now on; empty: nothing. After the return nothing older is sent.
  void Set(std::vector<Message> words);
  // The member's thread is about to work on so many bytes. A member that needs longer than they
  // explain falls silent: its disk may hang.
  void Expect(size_t byte_count);

 private:
  void Run();

  const sys::Clock& clock_;
  const int64_t interval_us_;
  const uint64_t bytes_per_second_;
  const SendMessage send_;
  sys::Mutex mutex_;
  sys::CondVar changed_;
  std::vector<Message> words_ HELIOS_GUARDED_BY(mutex_);
  int64_t spoken_us_ HELIOS_GUARDED_BY(mutex_) = 0;
  int64_t until_us_ HELIOS_GUARDED_BY(mutex_) = 0;  // Until then the member's thread may be busy.
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  sys::Thread thread_;
};

}  // namespace helios::raft
