#pragma once

#include <cstdint>
#include <vector>

#include "common/types/compare.h"
#include "storage/column/internal/column_buffer.h"
#include "storage/column/internal/page_encoder.h"
#include "storage/column/segment.h"

namespace helios::column {

// Gathers what a segment tells of a column without its values.
//
// Thread safety: none.
class ColumnSummary {
 public:
  explicit ColumnSummary(const ColumnSpec& spec);

  // Returns the bounds of this unit.
  ZoneMap AddUnit(const ColumnBuffer& buffer, const UnitDistinct& distinct);
  // Requires: the bytes of all pages.
  SegmentColumn Finish(uint64_t encoded_bytes);

 private:
  int Compare(const Value& left, const Value& right) const;
  void AddBounds(const ColumnBuffer& buffer, const UnitDistinct& distinct, ZoneMap* zone) const;
  void MergeZone(const ZoneMap& zone);
  void AddDistinct(const ColumnBuffer& buffer, const UnitDistinct& distinct);
  // Returns false when the set has become too large, and empties it.
  bool AddToValues(const Value& value);
  void KeepHashes(std::vector<uint64_t> hashes, bool are_few);
  void SortHashes();

  const CompareFunction compare_;  // Null for types without an order.
  const HashFunction hash_;
  SegmentColumn column_;
  bool has_values_ = true;  // Whether column_.values is complete.
  bool has_hashes_ = true;
  size_t value_bytes_ = 0;
  std::vector<uint64_t> hashes_;  // For the bloom filter.
};

}  // namespace helios::column
