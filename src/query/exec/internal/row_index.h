#pragma once

#include <cstdint>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/row_store.h"

namespace helios::exec {

// Whether the condition is `a = b`, and RowIndex::Hash gives equal sides equal hashes.
bool IsHashableEquality(const expr::Expr& condition);
bool HasNull(const Chunk& keys, size_t row);

// The rows of a node in memory, found by the hash of their keys. It keeps no keys: the caller tests
// the rows that it finds.
//
// Thread safety: none.
class RowIndex {
 public:
  RowIndex(QueryState& query, const plan::Node& node);

  // Integers hash alike whatever their width.
  static std::vector<uint64_t> Hash(const Chunk& keys);

  // Leaves out the rows with a NULL key. False: memory is short, and the index is of no use.
  bool Add(const Chunk& rows, const Chunk& keys);
  // Call it once, after the last Add.
  void Finish();

  // The rows of a hash, in the order in which they were added. Null: there are no more.
  const char* FindFirst(uint64_t hash) const;
  // The same for a chunk of hashes, whose cache misses overlap.
  std::vector<const char*> FindFirst(const std::vector<uint64_t>& hashes) const;
  static const char* FindNext(const char* row);
  Chunk Gather(const std::vector<const char*>& rows) const;
  size_t bytes() const { return store_.bytes() + bucket_memory_.bytes(); }

 private:
  const size_t bytes_max_;
  MemoryTracker* const memory_;
  RowStore store_;
  std::vector<const char*> buckets_;
  MemoryReservation bucket_memory_;
};

}  // namespace helios::exec
