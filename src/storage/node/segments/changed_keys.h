#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "common/base/status.h"
#include "common/sys/mutex.h"

namespace helios::storage {

// A key that was written after its segment was made, and where it belongs.
struct ChangedKey {
  std::string key;
  uint32_t position = 0;  // In the order of keys: of the segment's first that is not below.
  bool is_row = false;    // That row has this key.
};
using ChangedKeyList = std::vector<ChangedKey>;

// The keys in a segment's range whose rows may differ from the segment. Readers of any snapshot
// look them up in the row store. A key whose change was rolled back may be among them.
//
// The list has a bound for each segment, and one for all of them together. Beyond it the keys are
// forgotten, and the segment is *worn*: nobody can read it any more.
//
// Thread safety: all calls, from any thread.
class ChangedKeys {
 public:
  using FindPosition = std::function<Status(ChangedKey* key)>;

  // `bytes_left`: what all segments may still keep.
  ChangedKeys(size_t key_count_max, std::shared_ptr<std::atomic<int64_t>> bytes_left)
      : key_count_max_(key_count_max), bytes_left_(std::move(bytes_left)) {}
  ~ChangedKeys() { bytes_left_->fetch_add(bytes_); }
  ChangedKeys(const ChangedKeys&) = delete;
  ChangedKeys& operator=(const ChangedKeys&) = delete;

  void Add(std::string_view key);
  bool is_worn() const { return is_worn_.load(std::memory_order_acquire); }
  void Wear();
  size_t count() const;
  // None: the segment is worn.
  std::optional<std::vector<std::string>> List() const;

  // All of them in key order; null: the segment is worn. `find_position` places those that are new
  // since the last call.
  Result<std::shared_ptr<const ChangedKeyList>> Capture(const FindPosition& find_position);

 private:
  const size_t key_count_max_;
  const std::shared_ptr<std::atomic<int64_t>> bytes_left_;
  std::atomic<bool> is_worn_{false};
  void ForgetAll() HELIOS_REQUIRES(mutex_);

  mutable sys::Mutex mutex_;
  int64_t bytes_ HELIOS_GUARDED_BY(mutex_) = 0;  // Taken from bytes_left_.
  std::unordered_set<std::string> known_ HELIOS_GUARDED_BY(mutex_);
  std::vector<std::string> added_ HELIOS_GUARDED_BY(mutex_);  // Since the last Capture.
  std::shared_ptr<const ChangedKeyList> placed_ HELIOS_GUARDED_BY(mutex_) =
      std::make_shared<ChangedKeyList>();
};

}  // namespace helios::storage
