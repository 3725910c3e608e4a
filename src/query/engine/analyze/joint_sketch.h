#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/distinct_counter.h"
#include "common/catalog/statistics_object.h"
#include "query/engine/analyze/table_sketch.h"

namespace helios::compute {

// What ANALYZE keeps for one statistics object while it reads a table: how many combinations the
// members have, counted over all rows. The rest comes from the sample of a TableSketch that sees
// the same rows.
//
// Thread safety: none.
class JointSketch {
 public:
  // `members`: where the object's columns and expressions are among those of the chunks.
  JointSketch(const catalog::StatisticsObject& object, std::vector<size_t> members);

  void Add(const Chunk& rows);
  // Requires: `rows` has at least one row.
  catalog::JointStatistics Summarize(const TableSketch& rows) const;

 private:
  // The sampled rows that have no value which is too wide.
  struct Sample {
    std::vector<std::vector<std::string>> keys;  // By member, then by row.
    size_t row_count = 0;
    size_t all_count = 0;  // With the rows that were left out.
  };
  // The combinations of a set of members in the sample.
  struct Groups {
    std::vector<uint16_t> group_of;  // By row.
    std::vector<uint16_t> sizes;     // By group.
  };

  Sample TakeSample(const TableSketch& rows) const;
  std::vector<Groups> FindGroups(const Sample& sample) const;
  void AddDistinct(const Sample& sample, const std::vector<Groups>& groups, uint64_t row_count,
                   catalog::JointStatistics* result) const;
  void AddDependencies(const Sample& sample, const std::vector<Groups>& groups,
                       catalog::JointStatistics* result) const;
  void AddCommon(const Sample& sample, const std::vector<Groups>& groups, uint64_t row_count,
                 catalog::JointStatistics* result) const;

  const catalog::StatisticsObject& object_;
  const std::vector<size_t> members_;
  std::vector<DistinctCounter<12>> distinct_;  // By set of members; none: nobody asks.
};

}  // namespace helios::compute
