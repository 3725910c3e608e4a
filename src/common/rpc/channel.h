#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/sys/net.h"
#include "common/sys/stream.h"
#include "common/sys/tls.h"

namespace helios::rpc {
namespace internal {
class Bulk;
}  // namespace internal

// Versions of the protocol between servers, both ends included.
struct VersionRange {
  uint16_t oldest = 0;
  uint16_t newest = 0;
};
// What servers of this release speak to each other.
inline constexpr VersionRange kProtocolVersions{1, 2};

// A range as four bytes. Version 0.1.0 sends 1, and accepts nothing else: that is the range 1 to 1.
uint32_t EncodeVersions(VersionRange range);
// The newest version that both sides speak. 08P01, which names the release that is too old, when
// there is none.
Result<uint16_t> AgreeOnVersion(VersionRange own, uint32_t theirs);

// Of the first frame to an address with a route (common/rpc/routes.h).
inline constexpr uint8_t kRouteFrameKind = 0;

// A message between servers: what it is, and its bytes.
struct Frame {
  uint8_t kind = 0;
  std::string body;
};

// Frames both ways between two servers, on one connection (docs/formats/replication.md). Large
// frames that Write takes may travel over the process's fabric (fabric.h). All keep their order.
//
// Thread safety: one thread at a time; Shutdown, any thread.
class Channel {
 public:
  // `address` is "host:port" or "host:port/route"; `tls` null: in clear. 08006 when nobody answers
  // in time, 08P01 when the other side is no server of ours, or of a release that speaks otherwise.
  static Result<std::unique_ptr<Channel>> Connect(std::string_view address,
                                                  const sys::TlsContext* tls, int64_t deadline_us);
  static Result<std::unique_ptr<Channel>> Accept(sys::Socket socket, const sys::TlsContext* tls,
                                                 int64_t deadline_us);
  // May wait until the other side has fetched the large frames that were written last.
  ~Channel();

  Status Write(uint8_t kind, std::string_view body, int64_t deadline_us);
  Result<Frame> Read(int64_t deadline_us);
  // Waits until Read has something to begin with. False: the deadline came. 08006: the connection
  // has ended.
  Result<bool> AwaitInput(int64_t deadline_us);
  // Whether Read has something to begin with: a frame, or the end of the connection.
  bool HasInput() const;

  // For callers that write several frames at once, or cannot wait.
  static void AppendFrame(uint8_t kind, std::string_view body, std::string* to);
  Status WriteFrames(std::string_view frames, int64_t deadline_us);
  // Writes as much as there is room for, and returns how much. The rest must be written before
  // anything else is written or read.
  Result<size_t> WriteSome(std::string_view frames);
  // What both sides speak.
  uint16_t version() const { return version_; }
  // Ends reads and writes that wait.
  void Shutdown() { socket_.Shutdown(); }

 private:
  friend class internal::Bulk;

  explicit Channel(sys::Socket socket);
  Status Open(const sys::TlsContext* tls, bool is_client, int64_t deadline_us);
  Status ReadExactly(char* to, size_t byte_count, int64_t deadline_us);
  // Write, Read, AwaitInput and HasInput for the socket alone.
  Status WriteToSocket(uint8_t kind, std::string_view body, int64_t deadline_us);
  Result<Frame> ReadFromSocket(int64_t deadline_us);
  Result<bool> AwaitSocket(int64_t deadline_us);
  bool HasSocketInput() const {
    return begin_ != end_ || stream_->HasBufferedBytes() || socket_.HasInput();
  }

  sys::Socket socket_;
  std::unique_ptr<sys::Stream> stream_;
  uint16_t version_ = 0;
  // What was received beyond the frames that are read: from begin_ to end_.
  std::unique_ptr<char[]> buffer_;
  size_t begin_ = 0;
  size_t end_ = 0;
  std::unique_ptr<internal::Bulk> bulk_;  // Null: the two sides have no fabric in common.
};

// "host:port", "[::1]:port". F0000 for anything else.
struct Address {
  std::string host;
  uint16_t port = 0;
};
Result<Address> ParseAddress(std::string_view text);
// "host:port" of "host:port/route". An address without a route stays as it is.
inline std::string_view WithoutRoute(std::string_view address) {
  return address.substr(0, address.find('/'));
}

}  // namespace helios::rpc
