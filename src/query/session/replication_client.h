// The client of a replication connection, as its session sees it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::compute {

// Carries a stream of changes to the client, and the client's replies back. The protocol frames
// the messages and does not look into them. 08006 from any call: the client is gone.
//
// Thread safety: none; the session's thread. Lifetime: one command.
class ReplicationClient {
 public:
  virtual ~ReplicationClient() = default;

  // From here on, messages go both ways.
  virtual Status BeginStream() = 0;
  // The message may wait for Flush.
  virtual void Send(std::string_view head, std::string_view data) = 0;
  virtual size_t unsent_bytes() const = 0;
  // Sends as much as the client takes now, and does not wait.
  virtual Status Flush() = 0;

  enum class Reply : uint8_t {
    kNone,     // Nothing has arrived.
    kMessage,  // `message` has it.
    kDone,     // The client wants no more of the stream.
  };
  // Waits for `wait_us` at most.
  virtual Result<Reply> Receive(int64_t wait_us, std::string* message) = 0;
  // After kDone: tells the client that the stream has ended.
  virtual void EndStream() = 0;
};

}  // namespace helios::compute
