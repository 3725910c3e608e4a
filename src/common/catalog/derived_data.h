#pragma once

#include <memory>
#include <mutex>
#include <shared_mutex>
#include <unordered_map>
#include <utility>

namespace helios::catalog {

class Snapshot;

// What upper layers have made of the objects of one snapshot: sql's bound expressions. They refer
// to what is in the snapshot, and end with it; the next one begins without.
//
// Thread safety: any thread.
class DerivedData {
 public:
  struct Item {
    virtual ~Item() = default;
  };

  DerivedData() = default;
  DerivedData(const DerivedData&) {}  // A copy is for another snapshot.
  DerivedData& operator=(const DerivedData&) = delete;

  // `source`: the part of an object of the snapshot that the item was made from. Null: none is
  // kept.
  std::shared_ptr<const Item> Find(const void* source) const {
    const std::shared_lock lock(mutex_);
    const auto found = items_.find(source);
    return found == items_.end() ? nullptr : found->second;
  }
  // Of two that are made at the same time the first stays.
  void Keep(const void* source, std::shared_ptr<const Item> item) {
    const std::unique_lock lock(mutex_);
    items_.emplace(source, std::move(item));
  }

 private:
  mutable std::shared_mutex mutex_;
  std::unordered_map<const void*, std::shared_ptr<const Item>> items_;  // Guarded by mutex_.
};

// What is kept with a snapshot that an Editor has finished. It belongs to the snapshot's shared
// pointers, so that the snapshot itself is nothing but the schema. Null: others have made it.
DerivedData* DerivedOf(const std::shared_ptr<const Snapshot>& snapshot);

}  // namespace helios::catalog
