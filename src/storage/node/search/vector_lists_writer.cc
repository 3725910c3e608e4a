// The vectors go to the file as they come. Centers are trained on a sample of them. A second pass
// encodes them, and writes a block of each list whenever memory is full. It also finds the true
// neighbours of sample queries, from which the recall curves follow.
#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <memory>
#include <queue>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/hash.h"
#include "common/distance/distance.h"
#include "common/sys/thread.h"
#include "storage/ann/list_quantizer.h"
#include "storage/node/search/vector_lists.h"
#include "storage/node/vectors/vector_rows.h"

namespace helios::storage::search {
namespace {

constexpr uint32_t kListLengthMin = 128;
constexpr uint32_t kSamplesForList = 40;
constexpr size_t kSliceBytes = 4 << 20;

// A stored vector as a query, with its true neighbours.
class SampleQuery {
 public:
  SampleQuery(uint32_t ordinal, const ann::VectorRef& vector)
      : ordinal_(ordinal),
        shape_(vector.shape),
        bytes_(static_cast<const char*>(vector.data), ann::DenseBytes(shape_)) {}

  ann::VectorRef vector() const { return {shape_, bytes_.data(), {}}; }

  void Meet(uint32_t ordinal, float rank, uint32_t list) {
    if (ordinal == ordinal_) return;
    uint64_t lot = HashCombine(ordinal_, ordinal);
    for (auto& heap : nearest_) {
      if (heap.size() < ann::RecallCurve::kNeighborCount || rank < heap.top().first) {
        heap.emplace(rank, list);
        if (heap.size() > ann::RecallCurve::kNeighborCount) heap.pop();
      }
      if (lot % kCurveThinning != 0) return;
      lot /= kCurveThinning;
    }
  }

  // Adds how many probes it takes to reach each neighbour.
  void TakeProbes(const ann::ListQuantizer& quantizer, std::span<std::vector<uint32_t>> probes) {
    ann::ListQuantizer::Query query(quantizer, vector());
    std::vector<uint32_t> places(quantizer.list_count());
    for (uint32_t place = 0; place < places.size(); ++place) places[query.ListAt(place)] = place;
    for (size_t curve = 0; curve < kCurveCount; ++curve) {
      for (auto& heap = nearest_[curve]; !heap.empty(); heap.pop())
        probes[curve].push_back(places[heap.top().second] + 1);
    }
  }

 private:
  uint32_t ordinal_;
  ann::VectorShape shape_;
  std::string bytes_;
  std::array<std::priority_queue<std::pair<float, uint32_t>>, kCurveCount> nearest_;
};

ann::RecallCurve CurveOf(std::vector<uint32_t> probes) {
  ann::RecallCurve curve;
  std::ranges::sort(probes);
  for (size_t count = 1; count <= probes.size(); ++count) {
    if (count < probes.size() && probes[count] == probes[count - 1]) continue;
    curve.points.push_back(
        {probes[count - 1], static_cast<float>(count) / static_cast<float>(probes.size())});
  }
  return curve;
}

// Each thread calls `work` for its range of `count` items.
void Divide(size_t count, size_t thread_count,
            const std::function<void(size_t first, size_t end)>& work) {
  std::vector<sys::Thread> threads;
  for (size_t part = 1; part < thread_count; ++part) {
    threads.emplace_back("search build", [&, part] {
      work(count * part / thread_count, count * (part + 1) / thread_count);
    });
  }
  work(0, count / thread_count);
}

class VectorListsWriter final : public ContentWriter {
 public:
  VectorListsWriter(const hidb::VectorIndexOptions& options, BlockWriter& file)
      : shape_(ShapeOf(options)), metric_(options.metric), file_(file) {}

  Status Add(std::string_view value) override {
    if (value.size() != ann::DenseBytes(shape_)) return Malformed();
    ++size_;
    return file_.Add(value).status();
  }

  Status Finish(const BuildLimits& limits, std::string* footer) override {
    HELIOS_TRY(written_, file_.OpenWritten());
    HELIOS_TRY(Train(limits));
    lists_.resize(quantizer_->list_count());
    const size_t entry_bytes = quantizer_->code_bytes() + sizeof(uint32_t);
    const auto step = static_cast<uint32_t>(kSliceBytes / (ann::DenseBytes(shape_) + entry_bytes));
    size_t held_bytes = 0;
    for (uint32_t first = 0; first < size_; first += step) {
      HELIOS_TRY(limits.check());
      HELIOS_TRY(EncodeSlice(first, std::min(step, size_ - first), limits.thread_count));
      held_bytes += step * entry_bytes;
      if (held_bytes < limits.memory_bytes && first + step < size_) continue;
      HELIOS_TRY(WriteLists());
      held_bytes = 0;
    }
    AppendLengthPrefixed(footer, quantizer_->Save());
    for (const List& list : lists_) AppendLengthPrefixed(footer, BytesOf(list.extents));
    std::array<std::vector<uint32_t>, kCurveCount> probes;
    for (SampleQuery& query : queries_) query.TakeProbes(*quantizer_, probes);
    for (auto& some : probes)
      AppendLengthPrefixed(footer, BytesOf(CurveOf(std::move(some)).points));
    return Status::Ok();
  }

 private:
  struct List {
    std::vector<Extent> extents;
    std::string codes;  // Not written yet, like their ordinals.
    std::vector<uint32_t> ordinals;
  };

  // One at random from each of `count` equal ranges.
  std::vector<uint32_t> Sample(uint32_t count) const {
    std::vector<uint32_t> ordinals(std::min(count, size_));
    for (uint64_t at = 0; at < ordinals.size(); ++at) {
      ordinals[at] = static_cast<uint32_t>(at * size_ / ordinals.size() +
                                           HashCombine(count, at) % (size_ / ordinals.size()));
    }
    return ordinals;
  }

  Status Train(const BuildLimits& limits) {
    const ann::ListQuantizer::ReadVectors read = [&](std::span<const uint32_t> ordinals,
                                                     const auto& visit) -> Status {
      constexpr size_t kAhead = 64;
      std::string vector;
      for (size_t at = 0; at < ordinals.size(); ++at) {
        HELIOS_TRY(limits.check());
        if (at + kAhead < ordinals.size())
          written_->Prefetch(ExtentOfVector(shape_, ordinals[at + kAhead]));
        HELIOS_TRY(written_->ReadUncached(ExtentOfVector(shape_, ordinals[at]), &vector));
        visit({shape_, vector.data(), {}});
      }
      return Status::Ok();
    };
    const std::vector<uint32_t> asked = Sample(ann::RecallCurve::kQueryCount);
    HELIOS_TRY(read(asked, [&](const ann::VectorRef& vector) {
      queries_.emplace_back(asked[queries_.size()], vector);
    }));
    const uint32_t list_count =
        std::min(static_cast<uint32_t>(2 * std::sqrt(size_)), size_ / kListLengthMin + 1);
    std::vector<uint32_t> sample = Sample(list_count * kSamplesForList);
    // A query that has drawn a center towards itself would seem easier than others.
    if (sample.size() > 2 * asked.size()) {
      std::erase_if(sample,
                    [&](uint32_t ordinal) { return std::ranges::binary_search(asked, ordinal); });
    }
    HELIOS_TRY(quantizer_, ann::ListQuantizer::Train(shape_, metric_, list_count, sample, read));
    return Status::Ok();
  }

  Status EncodeSlice(uint32_t first_ordinal, uint32_t count, size_t thread_count) {
    std::vector<std::string> vectors(count);
    for (uint32_t at = 0; at < count; ++at) {
      HELIOS_TRY(written_->ReadUncached(ExtentOfVector(shape_, first_ordinal + at), &vectors[at]));
    }
    const auto vector_at = [&](size_t at) {
      return ann::VectorRef{shape_, vectors[at].data(), {}};
    };
    const size_t code_bytes = quantizer_->code_bytes();
    std::string codes(count * code_bytes, '\0');
    std::vector<uint32_t> lists(count);
    Divide(count, thread_count, [&](size_t first, size_t end) {
      for (size_t at = first; at < end; ++at)
        lists[at] = quantizer_->Encode(vector_at(at), codes.data() + at * code_bytes);
    });
    Divide(queries_.size(), thread_count, [&](size_t first, size_t end) {
      std::vector<ann::DistanceTo> distances;
      for (size_t query = first; query < end; ++query)
        distances.emplace_back(metric_, queries_[query].vector());
      for (uint32_t at = 0; at < count; ++at) {
        for (size_t query = first; query < end; ++query) {
          queries_[query].Meet(first_ordinal + at, distances[query - first].Rank(vector_at(at)),
                               lists[at]);
        }
      }
    });
    for (uint32_t at = 0; at < count; ++at) {
      lists_[lists[at]].codes.append(codes, at * code_bytes, code_bytes);
      lists_[lists[at]].ordinals.push_back(first_ordinal + at);
    }
    return Status::Ok();
  }

  Status WriteLists() {
    for (List& list : lists_) {
      if (list.ordinals.empty()) continue;
      std::string block = std::exchange(list.codes, {});
      block += BytesOf(std::exchange(list.ordinals, {}));
      HELIOS_TRY(list.extents.emplace_back(), file_.Add(block));
    }
    return Status::Ok();
  }

  const ann::VectorShape shape_;
  const ann::Metric metric_;
  BlockWriter& file_;
  uint32_t size_ = 0;
  std::unique_ptr<BlockFile> written_;
  std::unique_ptr<ann::ListQuantizer> quantizer_;
  std::vector<SampleQuery> queries_;
  std::vector<List> lists_;
};

}  // namespace

std::unique_ptr<ContentWriter> MakeVectorListsWriter(const hidb::VectorIndexOptions& options,
                                                     BlockWriter& file) {
  return std::make_unique<VectorListsWriter>(options, file);
}

}  // namespace helios::storage::search
