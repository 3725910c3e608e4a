#pragma once

#include <unordered_set>
#include <vector>

#include "common/base/status.h"
#include "storage/ann/hnsw.h"
#include "storage/ann/search.h"

namespace helios::ann {

// In which order a cursor gives what it finds, as pgvector's hnsw.iterative_scan.
enum class CursorOrder : uint8_t {
  kRelaxed,  // Each batch in order; a later one may hold nearer ones that were missed before.
  kStrict,   // Never nearer than before: what was missed stays out.
};

// A search that goes on: each batch has the next nearest that were not given yet, until all that
// pass have been. The first is a search like any other. Later ones look for twice as many as were
// asked for so far, and what they find beyond their batch is held for the next: so all of them
// together cost a few times the last one, however small the batches are.
//
// Thread safety: none. Lifetime: index, query and filter outlive it; the index may change
// meanwhile. Deleted vectors are not returned. There is one exception: if the ordinal of one was
// reused, the new vector may be returned with the distance of the old one. It may also pass a
// filter that was made for the old one.
class SearchCursor {
 public:
  SearchCursor(const HnswIndex& index, const VectorRef& query, const SearchOptions& options,
               CursorOrder order)
      : index_(index), query_(query), options_(options), order_(order) {}

  // The next `count`, or as many as are left; none when all were given. An error, or a search that
  // was cut short (`complete` false), leaves the cursor where it was. The report tells how
  // the last search went about it, and counts what this batch took.
  Result<SearchResult> Next(size_t count);

 private:
  // Searches for so many and holds those that may be given.
  Status Find(size_t wanted);
  // Those that are held and still in, up to `count`.
  std::vector<Neighbor> TakeHeld(size_t count);

  const HnswIndex& index_;
  const VectorRef query_;
  const SearchOptions options_;
  const CursorOrder order_;
  SearchReport report_;
  std::unordered_set<uint32_t> given_;
  std::vector<Neighbor> held_;  // From far to near.
  bool has_found_all_ = false;  // What is held is all that is left.
  float last_distance_ = 0;     // Of those given.
};

}  // namespace helios::ann
