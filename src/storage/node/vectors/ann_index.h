#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "storage/ann/build.h"
#include "storage/ann/search.h"
#include "storage/ann/snapshot.h"
#include "storage/ann/vector_source.h"
#include "storage_api/vector_index.h"

namespace helios::storage {

// The results of a search, batch after batch, from near to far. A later batch may have nearer ones
// that were missed before.
//
// Thread safety: none. Lifetime: the index, the query and the filter outlive it.
class AnnCursor {
 public:
  virtual ~AnnCursor() = default;
  // Some more, at least one while there are any; about `count` are wanted.
  virtual Result<ann::SearchResult> Next(size_t count) = 0;
};

// The structure that an access method searches, over the ordinals of a vector index: a graph for
// hnsw, an inverted file for ivfflat.
//
// Thread safety: all calls, from any thread, except as they say. Lifetime: the source outlives it.
class AnnIndex {
 public:
  virtual ~AnnIndex() = default;

  // An ordinal that nothing knows any more. 54000 when there are as many as an index may have.
  virtual Result<uint32_t> Allocate() = 0;
  // Inserts the ordinals from 0 to count, by several threads. Requires: the index is empty, no
  // other call until it returns. 57014 when it was stopped.
  virtual Status Build(uint32_t count, const ann::BuildOptions& options) = 0;
  // Requires: the ordinal is allocated and its vector fits the index.
  virtual void Insert(uint32_t ordinal) = 0;
  // Requires: it is in.
  virtual void Delete(uint32_t ordinal) = 0;
  // Does a part of what deletions have left to do. Returns whether there is more. One caller at a
  // time.
  virtual bool Mend() = 0;

  // 22000 for a query that does not fit the index.
  virtual Result<std::unique_ptr<AnnCursor>> Search(const ann::VectorRef& query,
                                                    const hidb::NearestOptions& options,
                                                    const ann::Filter& filter) const = 0;
  // For measuring recall: the nearest to the vector of an ordinal, as if the index lacked that one.
  // Without an effort all are compared.
  virtual Result<ann::SearchResult> FindAround(uint32_t ordinal, const ann::VectorRef& vector,
                                               std::optional<uint32_t> effort) const = 0;
  virtual bool Contains(uint32_t ordinal) const = 0;
  // One above the largest ordinal that was given out.
  virtual uint32_t ordinal_count() const = 0;
  virtual size_t memory_bytes() const = 0;

  // Whether Save does anything; else it is built anew at each start.
  virtual bool CanBeSaved() const { return false; }
  // Writes what has changed since the last save, or all. Requires: CanBeSaved, no call of Mend.
  virtual Status Save(bool /*whole*/, const ann::BlockSink& /*sink*/) { return Status::Ok(); }
  virtual bool has_been_saved() const { return false; }
};

// An empty one.
Result<std::unique_ptr<AnnIndex>> MakeAnnIndex(const hidb::VectorIndexOptions& options,
                                               const ann::VectorSource& source);
// The one that was saved in these parts. XX002 and 0A000 when they cannot be used.
Result<std::unique_ptr<AnnIndex>> LoadAnnIndex(std::span<const ann::SnapshotPart> parts,
                                               const ann::VectorSource& source);

}  // namespace helios::storage
