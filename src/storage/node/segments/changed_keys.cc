#include "storage/node/segments/changed_keys.h"

#include <algorithm>
#include <utility>

namespace helios::storage {

namespace {

// What one key takes here besides its bytes, which are kept up to three times.
constexpr size_t kKeyOverhead = 160;

}  // namespace

void ChangedKeys::Add(std::string_view key) {
  const sys::MutexLock lock(mutex_);
  if (is_worn()) return;
  const auto [known, is_new] = known_.emplace(key);
  if (!is_new) return;
  added_.push_back(*known);
  const auto key_bytes = static_cast<int64_t>(3 * key.size() + kKeyOverhead);
  bytes_ += key_bytes;
  const int64_t left = bytes_left_->fetch_sub(key_bytes) - key_bytes;
  if (known_.size() > key_count_max_ || left < 0) ForgetAll();
}

void ChangedKeys::ForgetAll() {
  is_worn_.store(true, std::memory_order_release);
  known_ = {};
  added_ = {};
  placed_ = nullptr;
  bytes_left_->fetch_add(std::exchange(bytes_, 0));
}

void ChangedKeys::Wear() {
  const sys::MutexLock lock(mutex_);
  if (!is_worn()) ForgetAll();
}

size_t ChangedKeys::count() const {
  const sys::MutexLock lock(mutex_);
  return known_.size();
}

std::optional<std::vector<std::string>> ChangedKeys::List() const {
  const sys::MutexLock lock(mutex_);
  if (is_worn()) return std::nullopt;
  return std::vector<std::string>(known_.begin(), known_.end());
}

Result<std::shared_ptr<const ChangedKeyList>> ChangedKeys::Capture(
    const FindPosition& find_position) {
  std::vector<std::string> added;
  std::shared_ptr<const ChangedKeyList> placed;
  {
    const sys::MutexLock lock(mutex_);
    if (added_.empty() || is_worn()) return placed_;
    added = added_;
    placed = placed_;
  }
  // Without the lock, which commits wait for. Another reader may do the same meanwhile.
  auto merged = std::make_shared<ChangedKeyList>();
  merged->reserve(placed->size() + added.size());
  std::sort(added.begin(), added.end());
  auto next = placed->begin();
  for (std::string& key : added) {
    while (next != placed->end() && next->key < key) merged->push_back(*next++);
    if (next != placed->end() && next->key == key) continue;
    ChangedKey changed{.key = std::move(key)};
    HELIOS_TRY(find_position(&changed));
    merged->push_back(std::move(changed));
  }
  merged->insert(merged->end(), next, placed->end());

  const sys::MutexLock lock(mutex_);
  if (placed_ == placed && !is_worn()) {
    // What came meanwhile stands behind.
    added_.erase(added_.begin(), added_.begin() + static_cast<ptrdiff_t>(added.size()));
    placed_ = merged;
  }
  return std::shared_ptr<const ChangedKeyList>(std::move(merged));
}

}  // namespace helios::storage
