#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/distance/vector.h"
#include "common/textsearch/bm25.h"
#include "storage/ann/recall_curve.h"
#include "storage/node/search/block_file.h"
#include "storage/node/search/ordinal_set.h"
#include "storage_api/vector_index.h"

namespace helios::storage::search {

struct Hit {
  float rank = 0;     // The lower the better: DistanceTo::Rank, or the negated score of a text.
  uint32_t part = 0;  // Which segment has it.
  uint32_t ordinal = 0;
  std::string vector;  // Empty for a text.
};

// One round of a search. The segments add to it in turn, so each one prunes by what those before it
// have found.
//
// Thread safety: none.
struct Search {
  // Only a lower rank gets among the hits.
  float bound() const {
    return hits.size() < count ? std::numeric_limits<float>::infinity() : hits.front().rank;
  }
  void Add(float rank, uint32_t ordinal, std::string_view value = {});
  Status CheckCanceled() const;

  const hidb::VectorIndexOptions& index;
  const hidb::NearestOptions& options;
  ann::VectorRef vector = {};                       // The query: this one,
  const textsearch::WeightedQuery* text = nullptr;  // or this one.
  size_t count = 0;                                 // Hits that are wanted.
  size_t given_count = 0;                           // By earlier rounds.
  const std::atomic<bool>* canceled = nullptr;

  uint32_t part = 0;
  std::vector<Hit> hits = {};  // A heap, with the worst first.
  uint64_t distance_count = 0;
};

// The versions of a segment that a snapshot does not see. Searches with the same set share it.
using Hidden = std::shared_ptr<const OrdinalSet>;

// The part of a segment that is searched: vectors or postings, by ordinal.
//
// Thread safety: const calls, from any thread. Lifetime: its file outlives it.
class Content {
 public:
  virtual ~Content() = default;

  virtual Status Open(ByteReader& footer) = 0;
  // Afterwards the search has its count of hits, or all that match.
  virtual Status Find(const OrdinalSet& excluded, Search* search) const = 0;
  // Of texts: adds those that are not hidden.
  virtual Status Count(const Hidden& /*hidden*/, const textsearch::WeightedQuery& /*query*/,
                       textsearch::CorpusCounts* /*counts*/) const {
    return Status::Ok();
  }
  // Of content that is searched approximately.
  virtual ann::RecallCurve::Point EffortFor(float /*target*/) const { return {0, 1}; }
  virtual size_t memory_bytes() const = 0;
};

struct BuildLimits {
  size_t memory_bytes = 0;
  size_t thread_count = 1;
  // Called now and then. An error ends the build.
  std::function<Status()> check = [] { return Status::Ok(); };
};

// Thread safety: none. Lifetime: its file outlives it.
class ContentWriter {
 public:
  virtual ~ContentWriter() = default;

  // The value of the next ordinal.
  virtual Status Add(std::string_view value) = 0;
  // Memory that only Finish frees.
  virtual size_t held_bytes() const { return 0; }
  // Requires: a value was added.
  virtual Status Finish(const BuildLimits& limits, std::string* footer) = 0;
};

// How one kind of content is written and read.
struct ContentKind {
  std::unique_ptr<ContentWriter> (*make_writer)(const hidb::VectorIndexOptions&, BlockWriter&);
  std::unique_ptr<Content> (*make)(const hidb::VectorIndexOptions&, const BlockFile&,
                                   uint32_t size);
};
const ContentKind& KindOf(const hidb::VectorIndexOptions& options);

}  // namespace helios::storage::search
