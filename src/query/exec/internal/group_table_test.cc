#include "query/exec/internal/group_table.h"

#include <gtest/gtest.h>

#include <vector>

namespace helios::exec {
namespace {

TEST(GroupTableTest, TheRowsOfAPartitionUseAllEntriesOfALargeTable) {
  Vector keys({type_oid::kInt8});
  for (size_t row = 0; row < kVectorRowsMax; ++row) keys.Set(row, static_cast<int64_t>(row));
  const Vector* const columns[] = {&keys};
  std::vector<uint64_t> hashes(kVectorRowsMax);
  GroupTable::Hash(columns, hashes.size(), hashes.data());
  for (int depth = 0; depth < kSpillDepthMax; ++depth) {
    uint64_t ones = 0;
    uint64_t zeros = 0;
    for (const uint64_t hash : hashes) {
      if (GroupTable::PartitionOf(hash, depth) != 0) continue;
      ones |= hash;
      zeros |= ~hash;
    }
    EXPECT_EQ(ones & zeros, UINT64_MAX) << "fixed bits at depth " << depth;
  }
}

}  // namespace
}  // namespace helios::exec
