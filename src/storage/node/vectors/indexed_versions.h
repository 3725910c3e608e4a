#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"

namespace helios::storage {

// Which version of which row each ordinal of a vector index stands for. A key's versions come in
// the order of their commits, because their writers held the row's lock.
//
// Thread safety: none; const calls may run beside each other.
class IndexedVersions {
 public:
  static constexpr uint32_t kNone = ~uint32_t{0};

  struct Version {
    std::string key;  // Of the row; empty: the ordinal stands for nothing.
    Timestamp created = 0;
    Timestamp ended = 0;        // Of what replaced or deleted it; 0: nothing did.
    uint32_t previous = kNone;  // What this one replaced, if that still stands for something.
  };

  // The newest version of the row that is known; kNone: none.
  uint32_t Find(std::string_view key) const;
  // `ordinal` stands for a new version, which is the row's newest.
  void Add(uint32_t ordinal, std::string_view key, Timestamp created);
  void End(uint32_t ordinal, Timestamp ended) { versions_[ordinal].ended = ended; }
  // The version was rolled back: the one that it replaced lives on, until this one's end if it had
  // one. Returns the ordinal of the replaced version if that is the row's newest again. `ordinal`
  // still stands for the version that was rolled back, which nobody sees.
  uint32_t Undo(uint32_t ordinal);
  // The deletion of this version was rolled back. On a follower, which learns of that late, newer
  // ones may have replaced it since.
  void Restore(uint32_t ordinal);
  // The ordinal stands for nothing any more.
  void Remove(uint32_t ordinal);

  // For a file, and back: 0 for an ordinal that stands for nothing. kDataCorrupted for other bytes.
  std::string Serialize() const;
  static Result<IndexedVersions> Deserialize(std::string_view bytes);

  const Version& at(uint32_t ordinal) const { return versions_[ordinal]; }
  // One above the largest ordinal.
  uint32_t end() const { return static_cast<uint32_t>(versions_.size()); }
  // Ordinals that stand for something.
  uint32_t size() const { return count_; }
  size_t memory_bytes() const;

 private:
  size_t SlotOf(std::string_view key) const;
  void MakeNewest(uint32_t ordinal);
  void Grow();

  std::vector<Version> versions_;
  // Open addressing over the newest version of each row: kNone is free, kTombstone was taken.
  static constexpr uint32_t kTombstone = kNone - 1;
  std::vector<uint32_t> slots_ = std::vector<uint32_t>(64, kNone);
  size_t used_slots_ = 0;  // Tombstones too.
  uint32_t count_ = 0;
};

}  // namespace helios::storage
