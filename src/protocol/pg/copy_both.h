#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/pg/channel.h"
#include "query/session/replication_client.h"

namespace helios::protocol::pg {

// Frames a stream of changes, and the client's replies, as CopyData in both directions.
//
// Thread safety: none. Lifetime: one command; what the constructor gets outlives it.
class CopyBoth final : public compute::ReplicationClient {
 public:
  // `wake` interrupts the channel's reads. `check_end` gives an error once the connection is to
  // end: a stream has no end of its own to wait for.
  CopyBoth(Channel& channel, sys::WakeEvent& wake, std::function<Status()> check_end)
      : channel_(channel), wake_(wake), check_end_(std::move(check_end)) {}

  Status BeginStream() override;
  void Send(std::string_view head, std::string_view data) override;
  size_t unsent_bytes() const override { return channel_.unsent_bytes(); }
  Status Flush() override { return channel_.FlushSome(); }
  Result<Reply> Receive(int64_t wait_us, std::string* message) override;
  void EndStream() override;

  bool has_begun() const { return has_begun_; }

 private:
  Channel& channel_;
  sys::WakeEvent& wake_;
  const std::function<Status()> check_end_;
  bool has_begun_ = false;
};

}  // namespace helios::protocol::pg
