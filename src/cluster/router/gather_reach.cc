// A range fixes the shard key if all of its keys begin with the same values, and the columns of the
// shard key are among these. So the columns are read from the key that the range begins with. They
// are shared if the range ends before the first key that begins otherwise.
#include "cluster/router/gather_reach.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "common/types/codec/key_codec.h"

namespace helios::router {
namespace {

constexpr size_t kRowIdBytes = 8;

// Whether all keys of the range, which begins with `prefix`, begin with it.
bool AllShare(std::string_view prefix, const hidb::KeyRange& range) {
  return !range.end.empty() && range.end <= KeyPrefixEnd(prefix);
}

// Finds the slot that all rows of a range have.
class SlotFinder {
 public:
  // For ranges of row keys.
  explicit SlotFinder(const hidb::ShardMap& shards)
      : has_row_ids_(shards.row_key.empty()), places_(shards.slot_columns) {
    for (const KeyColumn& column : shards.row_key) AddColumn(column);
  }
  // For ranges of an index.
  SlotFinder(const hidb::TableLayout& table, const hidb::IndexLayout& index) {
    for (const hidb::IndexPart& part : index.parts) {
      AddColumn(KeyColumn(part.type, part.physical, SortOrder{part.descending, part.nulls_first}));
    }
    for (const uint32_t wanted : table.shard_columns) {
      const auto part =
          std::ranges::find(index.parts, static_cast<int32_t>(wanted), &hidb::IndexPart::column);
      if (part == index.parts.end()) {
        places_.clear();
        return;
      }
      places_.push_back(static_cast<uint32_t>(part - index.parts.begin()));
    }
  }

  std::optional<hidb::Slot> Find(const hidb::KeyRange& range, const hidb::ShardMap& shards) {
    if (has_row_ids_) {
      const bool is_one_row = range.begin.size() == kRowIdBytes && AllShare(range.begin, range);
      return is_one_row ? std::optional(shards.SlotOfRow(range.begin)) : std::nullopt;
    }
    if (places_.empty()) return std::nullopt;
    std::string_view rest = range.begin;
    const size_t last = std::ranges::max(places_);
    for (size_t i = 0; i <= last; ++i) {
      // A key that ends before its columns do is a prefix of others.
      if (rest.empty() || !DecodeKey(parts_[i].column, &rest, &parts_[i].value, 0).ok()) {
        return std::nullopt;
      }
    }
    const std::string_view begin = range.begin;
    if (!AllShare(begin.substr(0, begin.size() - rest.size()), range)) return std::nullopt;
    // As columns of row keys have them, whatever the order of the index is.
    std::string encoded;
    std::vector<KeyColumn> columns;
    for (const uint32_t place : places_) {
      const Part& part = parts_[place];
      columns.emplace_back(part.column.type, part.column.physical, SortOrder{});
      if (!AppendKey(columns.back(), part.value, 0, &encoded).ok()) return std::nullopt;
    }
    return hidb::SlotOfKey(columns, encoded);
  }

 private:
  struct Part {
    KeyColumn column;
    Vector value;  // Of the range at hand.
  };
  void AddColumn(const KeyColumn& column) {
    parts_.push_back({column, Vector(column.type, column.physical, /*row_count_max=*/1)});
  }

  const bool has_row_ids_ = false;
  std::vector<Part> parts_;
  // Of the shard key's columns among them. Empty: not all are there.
  std::vector<uint32_t> places_;
};

}  // namespace

std::vector<GroupRanges> ReachOf(const hidb::ScanRequest& request, const hidb::ShardMap& shards) {
  if (request.view.part.shards != nullptr) return {{request.view.part.group, request.ranges}};
  const Timestamp snapshot = request.view.timestamp;
  std::vector<GroupRanges> reach;
  for (const hidb::GroupId group : request.slot.has_value()
                                       ? shards.GroupsAt(snapshot, *request.slot)
                                       : shards.GroupsAt(snapshot)) {
    reach.push_back({group, {}});
  }
  // Searches have no ranges, and go everywhere.
  if (request.ranges.empty() || reach.size() == 1 || request.slot.has_value() ||
      snapshot < shards.settled_at) {
    for (GroupRanges& one : reach) one.ranges = request.ranges;
    return reach;
  }
  SlotFinder finder =
      request.index == nullptr ? SlotFinder(shards) : SlotFinder(*request.table, *request.index);
  for (const hidb::KeyRange& range : request.ranges) {
    const std::optional<hidb::Slot> slot = finder.Find(range, shards);
    for (GroupRanges& one : reach) {
      const bool may_have = !slot.has_value() || one.group == shards.GroupOfSlot(*slot) ||
                            (shards.is_moving() && one.group == shards.NextGroupOfSlot(*slot));
      if (may_have) one.ranges.push_back(range);
    }
  }
  std::erase_if(reach, [](const GroupRanges& one) { return one.ranges.empty(); });
  return reach;
}

std::optional<hidb::GroupId> GroupOfRows(const hidb::KeyRange& range,
                                         const hidb::ShardMap& shards) {
  const std::optional<hidb::Slot> slot = SlotFinder(shards).Find(range, shards);
  if (!slot.has_value()) return std::nullopt;
  return shards.GroupOfSlot(*slot);
}

}  // namespace helios::router
