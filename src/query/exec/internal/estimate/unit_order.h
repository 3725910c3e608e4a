#pragma once

#include <cstdint>
#include <vector>

#include "query/exec/internal/parallel.h"
#include "query/exec/internal/scan.h"

namespace helios::exec {

// Decides what the scans of the large table read in each round. The first round takes all rows that
// lie in no unit (storage_api/units.h). Each round takes some more units, drawn at random.
//
// Thread safety: none. Lifetime: shorter than the plan's.
class UnitOrder {
 public:
  // `input`: the large table is its first leaf, or its partitions are.
  static Result<UnitOrder> Make(QueryState& query, const plan::Node& input, uint64_t seed);

  // Gives the scans of `group` their morsels, before they are opened. Requires: !is_through().
  void BeginRound(ParallelGroup& group);

  // Whether the last round has begun.
  bool is_through() const { return has_begun_ && read_count_ == units_.size(); }
  uint64_t unit_count() const { return units_.size(); }
  uint64_t read_count() const { return read_count_; }  // With those of the round that has begun.

  // Which unit rows come from, by Operator::input_place. kNoUnit: they are to count as they are,
  // which all rows of the last round do.
  static uint32_t UnitAt(uint64_t place);
  static constexpr uint32_t kNoUnit = 0;

 private:
  struct Table {
    const plan::ScanNode* scan = nullptr;
    bool has_own_way = false;  // It reads through an index, or looks up keys: it has no units.
    std::vector<hidb::KeyRange> other_rows;
  };
  struct Unit {
    uint32_t table = 0;
    hidb::KeyRange range;
  };

  Status AddTables(QueryState& query, const plan::Node& node);
  Status AddTable(QueryState& query, const plan::ScanNode& scan);
  // How many units there would be if each were `span` neighbours.
  size_t CountJoined(size_t span) const;
  void JoinUnits();
  bool Follows(size_t position) const;
  size_t NextRoundSize() const;

  std::vector<Table> tables_;
  std::vector<Unit> units_;      // By table and key.
  std::vector<uint32_t> order_;  // Positions in `units_`.
  size_t span_ = 1;              // So many of storage's units are one here.
  size_t read_count_ = 0;
  bool has_begun_ = false;
};

}  // namespace helios::exec
