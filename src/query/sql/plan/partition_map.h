// Which rows the partitions of a table hold.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/catalog/partition.h"
#include "common/types/codec/key_codec.h"
#include "common/types/type_lookup.h"
#include "storage_api/layout.h"

namespace helios::sql::plan {

// The partitions of one table by what their bounds say. Partitions have numbers: their places in
// the list of bounds.
//
// Keys are compared in encoded form. A bound of several values is the encoding of those in front of
// its first MINVALUE or MAXVALUE: no key with these values comes before it. For MAXVALUE a byte
// follows that stands above every value.
//
// Thread safety: immutable. Lifetime: shared by the plans that use it.
class PartitionMap {
 public:
  static constexpr uint32_t kNone = ~uint32_t{0};

  // Requires: bounds that do not overlap, with values that the types can read.
  static Result<std::shared_ptr<const PartitionMap>> Make(
      const catalog::PartitionKey& key, std::span<const catalog::PartitionBound* const> bounds,
      const TypeLookup& lookup);

  // The types of the key's parts, below domains.
  const std::vector<KeyColumn>& columns() const { return columns_; }
  uint32_t partition_count() const { return partition_count_; }
  uint32_t default_partition() const { return default_; }

  // The partition of row `row` of these columns, one for each part of the key; kNone: none takes
  // it.
  Result<uint32_t> Find(std::span<const Vector* const> keys, size_t row) const;
  // For each partition whether it may hold rows with keys in one of the ranges.
  std::vector<bool> FindAll(std::span<const hidb::KeyRange> ranges) const;

  // For a new partition: one of those that would share rows with it, or kNone. A default partition
  // shares none.
  Result<uint32_t> FindOverlap(const catalog::PartitionBound& bound,
                               const TypeLookup& lookup) const;
  // Whether FROM is not below TO.
  Result<bool> IsEmptyRange(const catalog::PartitionBound& bound, const TypeLookup& lookup) const;
  // Sorts partitions as PostgreSQL does, which reads them in this order.
  Result<std::string> PlaceOf(const catalog::PartitionBound& bound, const TypeLookup& lookup) const;

 private:
  using Strategy = catalog::PartitionKey::Strategy;
  struct Range {
    std::string lower, upper;
    uint32_t partition = 0;
  };

  PartitionMap() = default;
  Status Add(const catalog::PartitionBound& bound, uint32_t partition, const TypeLookup& lookup);
  Result<std::string> Encode(std::span<const catalog::PartitionBound::Value> values,
                             const TypeLookup& lookup) const;
  uint32_t FindRange(const std::string& key) const;
  uint32_t FindHash(std::span<const Vector* const> keys, size_t row) const;
  void SelectRanges(const hidb::KeyRange& range, std::vector<bool>* wanted) const;
  void SelectValues(const hidb::KeyRange& range, std::vector<bool>* wanted) const;
  void SelectHash(const hidb::KeyRange& range, std::vector<bool>* wanted) const;
  // Whether the range is that of one key with a value, or NULL, for each part.
  bool ReadWholeKey(const hidb::KeyRange& range, std::vector<Vector>* values) const;
  void WantDefault(std::vector<bool>* wanted) const {
    if (default_ != kNone) (*wanted)[default_] = true;
  }

  Strategy strategy_ = Strategy::kRange;
  std::vector<KeyColumn> columns_;
  uint32_t partition_count_ = 0;
  uint32_t default_ = kNone;
  std::vector<Range> ranges_;               // kRange, ascending.
  std::map<std::string, uint32_t> values_;  // kList. NULL is one of them.
  // kHash: each modulus once, and the partition of each modulus and remainder.
  std::vector<uint32_t> moduli_;
  std::unordered_map<uint64_t, uint32_t> remainders_;
};

// Where the rows of a partition are looked for: a partition may have partitions itself.
struct PartitionPlace {
  enum class Kind : uint8_t { kNowhere, kLeaf, kLevel } kind = Kind::kNowhere;
  uint32_t index = 0;  // Among the leaves, or among the tables with partitions.
};

}  // namespace helios::sql::plan
