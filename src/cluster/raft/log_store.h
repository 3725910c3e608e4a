#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "storage/kv/kv_store.h"

namespace helios::raft {

struct Part;

struct Position {
  uint64_t index = 0;
  uint64_t term = 0;
  auto operator<=>(const Position&) const = default;
};

// What a member must not forget: the newest term that it has seen, its vote in that term, and how
// much of the log is known to be committed. The name is that of the consensus library.
struct HardState {
  uint64_t term = 0;
  uint64_t vote = 0;
  uint64_t commit = 0;
};

struct StoredEntry {
  Position position;
  std::string_view bytes;  // As the consensus library writes it.
};

// A member's log and hard state in the family `raft` (docs/formats/replication.md), with its newest
// entries in memory.
//
// Thread safety: none; the member's thread.
class LogStore {
 public:
  explicit LogStore(kv::KvStore& store) : store_(store) {}
  Status Load();

  // The log begins behind this; the entry itself is gone, or never was.
  Position begin() const { return begin_; }
  uint64_t first_index() const { return begin_.index + 1; }
  uint64_t last_index() const { return last_.index; }
  Position last() const { return last_; }
  const HardState& hard_state() const { return hard_state_; }
  const std::string& members() const { return members_; }
  // The first place that is still known at which the members were these.
  uint64_t members_index() const { return std::max(begin_.index, members_index_); }
  Position applied() const { return applied_; }
  // Roughly what the entries take.
  uint64_t byte_count() const { return byte_count_; }

  // 0: not there.
  uint64_t TermOf(uint64_t index) const;
  // Whether the committed entry at `position` is missing here, or another one stands in its place.
  // Then nothing behind it can follow what this log has.
  bool Lacks(Position position) const {
    return position.index > applied_.index && TermOf(position.index) != position.term;
  }
  // The entries of [low, high), at least one, then up to so many bytes.
  Status Read(uint64_t low, uint64_t high, uint64_t byte_count_max,
              const std::function<void(std::string_view)>& add) const;

  // Appends the entries. Whatever stood at their places and behind is gone.
  Status Append(std::span<const StoredEntry> entries, const HardState& hard_state, bool sync);
  // For the batch that applies entries up to there.
  void AddApplied(Position applied, kv::WriteBatch* batch);
  // The applied entry at `index` holds this part of a long record. The log keeps it until the
  // record's last part is applied.
  void NotePart(uint64_t index, const Part& part);
  // The record that ends with this part. Call it before NotePart.
  Result<std::string> JoinParts(const Part& last);
  // `index`: the entry that made them members.
  void AddMembers(std::string members, uint64_t index, kv::WriteBatch* batch);
  // Forgets the entries up to `index`, which is applied, but for parts of records that go on.
  Status Truncate(uint64_t index);
  // In a store that was copied from another member: the log begins behind what is applied there.
  // `own` is this member's hard state, which takes the place of the other one's.
  Status Adopt(const HardState& own);
  // Begins the log anew behind `begin`, as if it had had everything before. Only for a witness,
  // which has no data to miss.
  Status Restart(Position begin, std::string members);

 private:
  struct Recent {
    Position position;
    std::string bytes;
  };
  void NoteTerm(Position position);
  void CutRecent(uint64_t index);
  // The entry before the first one that is still needed, of those that are applied.
  uint64_t OpenBegin() const;
  Status BeginAtApplied(const HardState& own, kv::WriteBatch* batch);

  kv::KvStore& store_;
  Position begin_;
  Position last_;
  Position applied_;
  HardState hard_state_;
  std::string members_;
  uint64_t members_index_ = 0;
  // Records of which the last part is still to come: the place of the newest part, and the first.
  std::map<uint64_t, uint64_t> open_records_;
  // Their bytes so far, by the place of the newest part. Joined part by part, a long record does
  // not hold up the member's thread. Those that began before the start are missing.
  std::map<uint64_t, std::string> joined_;
  std::string stored_open_;  // open_records_, as the store has it.
  // Where each term begins, ascending: (index, term), from begin_ on.
  std::vector<Position> terms_;
  std::deque<Recent> recent_;  // Up to last_.
  size_t recent_bytes_ = 0;
  uint64_t byte_count_ = 0;
};

}  // namespace helios::raft
