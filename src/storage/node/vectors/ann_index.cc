#include "storage/node/vectors/ann_index.h"

#include <algorithm>
#include <numeric>

#include "common/base/check.h"
#include "common/sys/mutex.h"
#include "storage/ann/hnsw.h"
#include "storage/ann/ivf.h"
#include "storage/ann/recall_curve.h"
#include "storage/ann/search_cursor.h"
#include "storage/node/vectors/vector_rows.h"

namespace helios::storage {
namespace {

// Nodes of a graph, or lists of an inverted file, that one round of mending looks at.
constexpr uint32_t kMendedNodes = 1000;
constexpr uint32_t kMendedLists = 16;

// Codes of short vectors spare little memory and tell too few of them apart.
constexpr uint32_t kCodedDimensionsMin = 64;

bool HasCodes(const ann::VectorShape& shape) {
  return shape.dimension_count >= kCodedDimensionsMin &&
         (shape.type == ann::ElementType::kFloat32 || shape.type == ann::ElementType::kFloat16);
}

ann::SearchOptions SearchOptionsOf(const hidb::NearestOptions& options, const ann::Filter& filter) {
  ann::SearchOptions search;
  search.k = std::max<uint64_t>(options.first_rows, 1);
  search.ef = options.ef_search;
  search.probes = options.probes;
  search.filter = filter;
  return search;
}

class GraphCursor final : public AnnCursor {
 public:
  GraphCursor(const ann::HnswIndex& index, const ann::VectorRef& query,
              const ann::SearchOptions& options)
      : cursor_(index, query, options, ann::CursorOrder::kRelaxed) {}
  Result<ann::SearchResult> Next(size_t count) override { return cursor_.Next(count); }

 private:
  ann::SearchCursor cursor_;
};

class Graph final : public AnnIndex {
 public:
  explicit Graph(std::unique_ptr<ann::HnswIndex> index) : index_(std::move(index)) {}

  Result<uint32_t> Allocate() override { return index_->Allocate(); }
  Status Build(uint32_t count, const ann::BuildOptions& options) override {
    return index_->Build(count, options);
  }
  void Insert(uint32_t ordinal) override { HELIOS_CHECK(index_->Insert(ordinal).ok()); }
  void Delete(uint32_t ordinal) override { HELIOS_CHECK(index_->Delete(ordinal).ok()); }
  bool Mend() override { return index_->Repair(kMendedNodes); }

  Result<std::unique_ptr<AnnCursor>> Search(const ann::VectorRef& query,
                                            const hidb::NearestOptions& options,
                                            const ann::Filter& filter) const override {
    return std::make_unique<GraphCursor>(*index_, query, SearchOptionsOf(options, filter));
  }
  Result<ann::SearchResult> FindAround(uint32_t ordinal, const ann::VectorRef& vector,
                                       std::optional<uint32_t> effort) const override {
    ann::SearchOptions search;
    search.k = ann::RecallCurve::kNeighborCount + 1;
    search.left_out = ordinal;
    search.ef = effort.value_or(search.ef);
    search.strategy = effort.has_value() ? ann::Strategy::kWalk : ann::Strategy::kExact;
    return index_->Search(vector, search);
  }
  bool Contains(uint32_t ordinal) const override { return index_->Contains(ordinal); }
  uint32_t ordinal_count() const override { return index_->ordinal_count(); }
  size_t memory_bytes() const override { return index_->memory().total(); }

  // Sparse vectors have no file to be found in again.
  bool CanBeSaved() const override {
    return index_->options().shape.type != ann::ElementType::kSparse;
  }
  Status Save(bool whole, const ann::BlockSink& sink) override {
    return index_->Save(whole ? 0 : index_->saved_epoch(), sink).status();
  }
  bool has_been_saved() const override { return index_->saved_epoch() != 0; }

 private:
  const std::unique_ptr<ann::HnswIndex> index_;
};

class ListsCursor final : public AnnCursor {
 public:
  explicit ListsCursor(std::unique_ptr<ann::IvfScan> scan) : scan_(std::move(scan)) {}
  Result<ann::SearchResult> Next(size_t) override { return scan_->Next(); }

 private:
  const std::unique_ptr<ann::IvfScan> scan_;
};

class Lists final : public AnnIndex {
 public:
  explicit Lists(std::unique_ptr<ann::IvfIndex> index) : index_(std::move(index)) {}

  Result<uint32_t> Allocate() override {
    const sys::MutexLock lock(mutex_);
    if (free_.empty()) return end_++;
    const uint32_t ordinal = free_.back();
    free_.pop_back();
    return ordinal;
  }
  Status Build(uint32_t count, const ann::BuildOptions& options) override {
    std::vector<uint32_t> ordinals(count);
    std::iota(ordinals.begin(), ordinals.end(), 0);
    {
      const sys::MutexLock lock(mutex_);
      end_ = count;
    }
    return index_->Build(ordinals, options);
  }
  void Insert(uint32_t ordinal) override { HELIOS_CHECK(index_->Insert(ordinal).ok()); }
  void Delete(uint32_t ordinal) override {
    HELIOS_CHECK(index_->Delete(ordinal).ok());
    const sys::MutexLock lock(mutex_);
    deleted_.push_back(ordinal);
  }
  // When nothing is left of a round, no search knows what was deleted before it.
  bool Mend() override {
    if (mended_.empty()) {
      const sys::MutexLock lock(mutex_);
      mended_ = std::move(deleted_);
      deleted_.clear();
    }
    if (mended_.empty()) return false;
    if (index_->Compact(kMendedLists)) return true;
    const sys::MutexLock lock(mutex_);
    free_.insert(free_.end(), mended_.begin(), mended_.end());
    mended_.clear();
    return !deleted_.empty();
  }

  Result<std::unique_ptr<AnnCursor>> Search(const ann::VectorRef& query,
                                            const hidb::NearestOptions& options,
                                            const ann::Filter& filter) const override {
    HELIOS_TRY(std::unique_ptr<ann::IvfScan> scan,
               index_->Scan(query, SearchOptionsOf(options, filter)));
    return std::make_unique<ListsCursor>(std::move(scan));
  }
  Result<ann::SearchResult> FindAround(uint32_t /*ordinal*/, const ann::VectorRef& vector,
                                       std::optional<uint32_t> effort) const override {
    ann::SearchOptions search;
    search.k = ann::RecallCurve::kNeighborCount + 1;
    search.probes = effort.value_or(search.probes_max);
    return index_->Search(vector, search);
  }
  // It is built anew at each start.
  bool Contains(uint32_t) const override { return false; }
  uint32_t ordinal_count() const override {
    const sys::MutexLock lock(mutex_);
    return end_;
  }
  size_t memory_bytes() const override { return index_->memory().total(); }

 private:
  const std::unique_ptr<ann::IvfIndex> index_;
  mutable sys::Mutex mutex_;
  uint32_t end_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::vector<uint32_t> free_ HELIOS_GUARDED_BY(mutex_);     // To be given out again.
  std::vector<uint32_t> deleted_ HELIOS_GUARDED_BY(mutex_);  // Since the round of mending began.
  std::vector<uint32_t> mended_;  // Of who mends alone: deleted before it.
};

}  // namespace

Result<std::unique_ptr<AnnIndex>> MakeAnnIndex(const hidb::VectorIndexOptions& options,
                                               const ann::VectorSource& source) {
  const ann::VectorShape shape = ShapeOf(options);
  if (options.method == hidb::VectorIndexOptions::Method::kIvfflat) {
    ann::IvfOptions ivf;
    ivf.shape = shape;
    ivf.metric = options.metric;
    ivf.lists = options.lists;
    ivf.codes = HasCodes(shape) ? ann::ListCodes::kScalar8 : ann::ListCodes::kCopy;
    HELIOS_TRY(std::unique_ptr<ann::IvfIndex> index, ann::IvfIndex::Create(ivf, source));
    return std::make_unique<Lists>(std::move(index));
  }
  ann::HnswOptions hnsw;
  hnsw.shape = shape;
  hnsw.metric = options.metric;
  hnsw.m = options.m;
  hnsw.ef_construction = options.ef_construction;
  hnsw.codes = HasCodes(shape) ? ann::CodeKind::kScalar8 : ann::CodeKind::kFull;
  HELIOS_TRY(std::unique_ptr<ann::HnswIndex> index, ann::HnswIndex::Create(hnsw, source));
  return std::make_unique<Graph>(std::move(index));
}

Result<std::unique_ptr<AnnIndex>> LoadAnnIndex(std::span<const ann::SnapshotPart> parts,
                                               const ann::VectorSource& source) {
  HELIOS_TRY(std::unique_ptr<ann::HnswIndex> index, ann::HnswIndex::Load(parts, source));
  return std::make_unique<Graph>(std::move(index));
}

}  // namespace helios::storage
