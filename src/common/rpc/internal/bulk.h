#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "common/rpc/internal/bulk_channel.h"
#include "common/rpc/internal/bulk_frames.h"
#include "common/rpc/internal/fabric_state.h"
#include "common/rpc/internal/part_guard.h"
#include "common/rpc/internal/transport_metrics.h"
#include "common/sys/mutex.h"

namespace helios::rpc::internal {

// Shorter frames are faster on the socket.
inline constexpr size_t kLargeFrameBytesMin = 128 << 10;

// The part of a channel that sends large frames over bulk channels, at most one in each direction.
// The socket announces each part where the frame would have stood. So it alone decides the order of
// frames, and tells when the other side is gone.
//
// - A bulk channel that does not open costs no frame: the socket takes them.
// - A bulk channel that breaks ends the connection.
//
// Thread safety: as of the channel, which owns it.
class Bulk {
 public:
  // Exchanges what both sides offer. Null: they have no provider in common.
  static Result<std::unique_ptr<Bulk>> Agree(Channel& channel, int64_t deadline_us);
  ~Bulk();

  // As those of Channel.
  Status Write(uint8_t kind, std::string_view body, int64_t deadline_us);
  Result<Frame> Read(int64_t deadline_us);
  Result<bool> AwaitInput(int64_t deadline_us);
  bool HasInput();

 private:
  template <typename BulkChannel>
  struct End {
    FabricState::Permit permit;
    std::unique_ptr<BulkChannel> bulk_channel;  // Null: there is none.
    PartGuard guard;
  };
  using Sender = End<SendingBulkChannel>;
  using Receiver = End<ReceivingBulkChannel>;

  Bulk(Channel& channel, std::shared_ptr<FabricState> fabric, Provider provider,
       std::string process);

  // --- bulk.cc: frames on the socket, and parts
  Status Tell(BulkKind kind, std::string_view body, int64_t deadline_us);
  // Reads one frame from the socket. Counts it if it is an acknowledgement, and else keeps it.
  Status TakeFromSocket(int64_t deadline_us);
  // The next frame that is no acknowledgement.
  Result<Frame> NextFrame(int64_t deadline_us);
  Status AwaitAcknowledgements(size_t open_count_max, int64_t deadline_us);
  Status SendParts(uint8_t kind, std::string_view body, int64_t deadline_us);
  Result<Frame> ReceiveParts(const Frame& first, int64_t deadline_us);
  static Status ReceivePart(Receiver& receiver, const PartNotice& notice, char* to,
                            size_t byte_count, int64_t deadline_us);
  // Ends the connection. Returns the cause, as all later calls do.
  Status Break(const Status& cause);
  // Notes a failure of the fabric, unless the connection's end explains it.
  Status Blame(const Status& cause);
  void CloseIdleBulkChannels();

  // --- bulk_opening.cc. An error is one of the connection. If only the bulk channel fails, there
  // is none.
  Status OfferBulkChannel(int64_t deadline_us);
  Result<bool> TryBulkChannel(Sender& sender, std::string_view address, int64_t deadline_us);
  // False: the other side declines.
  Result<bool> AwaitConsent(std::string* address, int64_t deadline_us);
  Status AnswerOffer(std::string_view body, int64_t deadline_us);
  Status OpenReceiver(const BulkChannelOffer& offer, Receiver* receiver) const;
  Status Decline(const Status& cause, int64_t deadline_us);

  Channel& channel_;
  const std::shared_ptr<FabricState> fabric_;  // Shared by the channels of the process.
  const Provider provider_;
  const std::string process_;  // Of the other side.
  const TransportMetrics metrics_;

  Status failure_;
  std::deque<Frame> kept_;  // Read from the socket, and not yet by the caller.
  size_t kept_bytes_ = 0;
  uint64_t cold_bytes_ = 0;  // In large frames on the socket, since a bulk channel was last tried.
  bool is_peer_silent_ = false;  // A wait for it was in vain, and nothing has come since.

  // Held while a bulk channel is used. The thread of the fabric closes idle ones.
  sys::Mutex mutex_;
  Sender sender_;
  Receiver receiver_;
  int64_t sent_us_ = 0;
  std::atomic<size_t> open_part_count_ = 0;  // Sent, and not acknowledged.
};

}  // namespace helios::rpc::internal
