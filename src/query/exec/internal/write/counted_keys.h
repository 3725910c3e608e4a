#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "common/base/growing_reservation.h"
#include "common/types/value.h"

namespace helios::exec {

// Memory of values that are kept.
inline size_t BytesOf(const std::vector<Value>& values) {
  size_t bytes = values.capacity() * sizeof(Value);
  for (const Value& value : values) {
    if (value.physical() == PhysicalType::kVarlen && !value.is_null())
      bytes += value.bytes().size();
  }
  return bytes;
}

// A set of keys that a statement must not meet again; what it holds is counted.
//
// Thread safety: none.
class CountedKeys {
 public:
  explicit CountedKeys(MemoryTracker* memory) : reservation_(memory) {}

  // False: it is there already. 53200 when there is no memory to keep it.
  Result<bool> Insert(const std::string& key) {
    if (ends_.empty() || KeyEndingAt(ends_.back()) < key) {
      ends_.push_back(ascending_.append(key).size());
      HELIOS_TRY(reservation_.Add(2 * (sizeof(size_t) + key.size())));
      return true;
    }
    if (IsAmongAscending(key) || !keys_.insert(key).second) return false;
    HELIOS_TRY(reservation_.Add(sizeof(Node) + key.size()));
    return true;
  }
  bool Contains(const std::string& key) const {
    return IsAmongAscending(key) || keys_.contains(key);
  }
  void Clear() {
    keys_.clear();
    ascending_ = std::string();
    ends_ = std::vector<size_t>();
    reservation_.Clear();
  }

 private:
  // A key in its hash table, roughly: with the link, the hash, the slot and what malloc takes.
  struct Node {
    std::string key;
    void* link_and_slot[4];
  };
  // Requires: an element of ends_.
  std::string_view KeyEndingAt(const size_t& end) const {
    const size_t begin = &end == ends_.data() ? 0 : *(&end - 1);
    return std::string_view(ascending_).substr(begin, end - begin);
  }
  bool IsAmongAscending(std::string_view key) const {
    return std::ranges::binary_search(ends_, key, {},
                                      [this](const size_t& end) { return KeyEndingAt(end); });
  }

  // Keys that came above all before them, as those of a scan do, need no hash table.
  std::string ascending_;
  std::vector<size_t> ends_;
  std::unordered_set<std::string> keys_;
  GrowingReservation reservation_;
};

}  // namespace helios::exec
