// A bulk channel carries the bytes of large frames in one direction, beside the socket of a
// connection. It takes them in parts. Each part is announced on the socket, and acknowledged there
// (bulk.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/rpc/fabric.h"
#include "common/sys/net.h"

namespace helios::rpc::internal {

inline constexpr size_t kPartBytesMax = 256 << 10;
// So many parts may be on their way without an acknowledgement.
inline constexpr size_t kWindowPartCount = 4;
inline constexpr size_t kWindowBytes = kPartBytesMax * kWindowPartCount;

// Thread safety: none. Lifetime: the socket outlives it. All waits end with its connection.
class SendingBulkChannel {
 public:
  virtual ~SendingBulkChannel() = default;

  // What the receiving end is opened with.
  virtual std::string address() const = 0;
  // Completes the bulk channel, with the address of the receiving end.
  virtual Status Meet(std::string_view address, int64_t deadline_us) = 0;

  // Whether all parts have to be acknowledged before the next one. Rest is called then.
  virtual bool NeedsRest() const { return false; }
  virtual void Rest() {}
  // Where the caller puts the next part. Requires: the window has room.
  virtual char* NextBuffer() = 0;
  // Sends that part. Requires: it was announced.
  virtual Status Send(size_t byte_count, int64_t deadline_us) = 0;
};

// Thread safety and lifetime: as of SendingBulkChannel.
class ReceivingBulkChannel {
 public:
  virtual ~ReceivingBulkChannel() = default;

  virtual std::string address() const = 0;
  // Completes the bulk channel, while the sending end does the same.
  virtual Status Meet(int64_t deadline_us) = 0;

  // Takes the part that was announced next. The caller checks its bytes.
  virtual Status Receive(char* to, size_t byte_count, int64_t deadline_us) = 0;
  // Whether the sending end is known to be closed.
  virtual bool IsAbandoned() { return false; }
};

// All of these require that the library is loaded.

Result<std::unique_ptr<SendingBulkChannel>> OpenSharedSender();
Result<std::unique_ptr<ReceivingBulkChannel>> OpenSharedReceiver(std::string_view address);
// Removes the files that processes have left which were killed while they opened a bulk channel.
void RemoveSharedLitter();

// For verbs and tcp. The bulk channel joins the two addresses that the socket has.
Result<std::unique_ptr<SendingBulkChannel>> OpenConnectedSender(Provider provider,
                                                                const sys::Socket& socket);
Result<std::unique_ptr<ReceivingBulkChannel>> OpenConnectedReceiver(Provider provider,
                                                                    const sys::Socket& socket,
                                                                    std::string_view address);

}  // namespace helios::rpc::internal
