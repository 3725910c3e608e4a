#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/cipher_file.h"

namespace helios::kv {

// Logs are filled with zeros ahead of what is written. After a crash, some of the zeros behind the
// last commit may be overwritten and others not. RocksDB would take that for damage, so it is cut
// off first (docs/formats/kv.md, ADR 16).

// The end of each batch in the log. It says what was known to be durable before the batch was
// written.
struct LogMark {
  uint64_t log_number = 0;
  uint64_t synced_bytes = 0;  // Of this log, from its beginning to the end of a batch.
};
std::string EncodeLogMark(LogMark mark);
// What a batch ends with; nothing for a batch without a mark.
std::optional<LogMark> DecodeLogMark(std::string_view batch_end);
// A batch's bytes of mark, with what RocksDB puts around it.
inline constexpr size_t kLogMarkBytes = 22;

// How a log ends.
struct LogEnd {
  enum class State : uint8_t {
    kWhole,       // Nothing is behind the last whole record, or RocksDB tolerates what is.
    kZeros,       // Only zeros are behind it.
    kIncomplete,  // What a power failure leaves of writes that were not acknowledged.
    kDamaged,     // Something that was durable cannot be read.
    kUnclear,     // Damage, as far as one can tell without marks: RocksDB decides.
  };
  State state = State::kWhole;
  uint64_t whole_bytes = 0;  // Where the last whole record ends before anything unreadable.
};
Result<LogEnd> FindLogEnd(const sys::CipherFile& log, uint64_t log_number);

// Finds the end of the last whole batch in a new log, which is appended in pieces of any size. A
// sync that runs beside an append may make only a part of a batch durable.
//
// Thread safety: one thread appends, any may ask.
class LogTail {
 public:
  void Append(std::string_view bytes);
  // Where the last whole batch ends.
  uint64_t whole_bytes() const { return whole_bytes_.load(std::memory_order_acquire); }

 private:
  static constexpr size_t kHeaderBytes = 7;
  uint64_t end_ = 0;
  uint64_t record_begin_ = 0;  // Of the one that is not whole yet.
  char header_[kHeaderBytes] = {};
  std::atomic<uint64_t> whole_bytes_{0};
};

// The number in the name of a log; nothing for other names.
std::optional<uint64_t> LogNumber(std::string_view path);

// Cuts off what a crash has left behind the last whole record of each log in the directory. Makes
// the rest durable, because newer logs will continue it. Returns the new length of each log.
// `durable` says how long each must be at least. kDataCorrupted names a log that is damaged,
// missing or too short. `keys`: null for a plain store.
Result<std::vector<LogMark>> CutLogs(const std::string& directory, std::span<const LogMark> durable,
                                     const sys::KeyRing* keys, sys::FaultPlan* faults);

}  // namespace helios::kv
