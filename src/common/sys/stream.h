#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/sys/net.h"

namespace helios::sys {

enum class ReadOutcome : uint8_t {
  kBytes,
  kEnd,      // The peer has ended its side.
  kTimeout,  // The deadline came first.
  kWoken,    // The wake event was signalled; it stays so until it is cleared.
};

struct ReadResult {
  ReadOutcome outcome;
  size_t byte_count = 0;  // More than 0 exactly when the outcome is kBytes.
};

// Bytes both ways between us and a peer, in clear or through TLS, with blocking calls.
//
// Thread safety: one thread at a time. Lifetime: the socket, which it borrows, outlives it.
class Stream {
 public:
  virtual ~Stream() = default;

  // Blocks until there is something. A broken connection is 08006.
  virtual Result<ReadResult> Read(char* to, size_t byte_count_max, int64_t deadline_us) = 0;
  // Writes everything. 08006 when the peer is gone or the deadline has come.
  virtual Status Write(std::string_view bytes, int64_t deadline_us) = 0;
  // Writes as much as there is room for, without waiting, and returns how much. The rest must be
  // written next.
  virtual Result<size_t> WriteSome(std::string_view bytes) = 0;
  // Whether Read would return bytes that already left the socket.
  virtual bool HasBufferedBytes() const = 0;
  // Says goodbye where the protocol has a way to.
  virtual void CloseWrite() = 0;
  virtual int fd() const = 0;
  virtual bool is_encrypted() const { return false; }

  // What interrupts Read; null: nothing. The event outlives the stream or is set back.
  void SetWakeEvent(const WakeEvent* wake) { wake_fd_ = wake == nullptr ? -1 : wake->fd(); }
  // Whether Read may notice its wake event and its deadline late, by up to kSlackUs. Where bytes
  // come soon, that saves a system call for each read.
  void SetMayBeLate(bool may_be_late) { may_be_late_ = may_be_late; }
  // Takes over both of the above, for a stream that carries the bytes of `other`.
  void WaitLike(const Stream& other) {
    wake_fd_ = other.wake_fd_;
    may_be_late_ = other.may_be_late_;
  }
  static constexpr int64_t kSlackUs = 20'000;
  // Once `flag` is true, a Write without a deadline no longer waits for a peer that takes nothing:
  // 08006. The flag outlives the stream's use.
  void SetGiveUpFlag(const std::atomic<bool>* flag) { gives_up_ = flag; }

 protected:
  // Until when a write with this deadline waits before it asks MustGiveUp.
  int64_t NextLook(int64_t deadline_us) const;
  // Whether the deadline has come, or the flag says so. Requires: NextLook's time is over.
  bool MustGiveUp(int64_t deadline_us) const;

  int wake_fd_ = -1;
  bool may_be_late_ = false;

 private:
  const std::atomic<bool>* gives_up_ = nullptr;
};

class PlainStream final : public Stream {
 public:
  explicit PlainStream(int fd) : fd_(fd) {}
  Result<ReadResult> Read(char* to, size_t byte_count_max, int64_t deadline_us) override;
  Status Write(std::string_view bytes, int64_t deadline_us) override;
  Result<size_t> WriteSome(std::string_view bytes) override;
  bool HasBufferedBytes() const override { return false; }
  void CloseWrite() override;
  int fd() const override { return fd_; }

  // Reads without taking.
  Result<ReadResult> Peek(char* to, size_t byte_count_max, int64_t deadline_us);

 private:
  Result<ReadResult> Receive(char* to, size_t byte_count_max, int flags, int64_t deadline_us);
  // Makes calls on the socket wait that do not say otherwise, for kSlackUs at most.
  bool MakeBlocking();
  const int fd_;
  bool is_blocking_ = false;
  // The socket had no more when it was last read: a client that waits for its answer has sent
  // nothing yet, so the next read starts by waiting and saves a call that would find nothing.
  bool is_drained_ = false;
};

// 08006 with the system's words for `error_number`.
Status ConnectionError(std::string_view what, int error_number);

}  // namespace helios::sys
