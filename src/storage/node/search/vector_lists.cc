// A search estimates the distances of all codes in the nearest lists. Then it reads full vectors in
// the order of their lower bounds, until no further one can be among the nearest.
#include "storage/node/search/vector_lists.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <queue>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/distance/distance.h"
#include "storage/ann/list_quantizer.h"
#include "storage/node/vectors/vector_rows.h"

namespace helios::storage::search {
namespace {

// So many reads are under way at a time.
constexpr uint32_t kReadsAhead = 32;

// The vectors that may be among the nearest, by the bounds of their estimates.
class Shortlist {
 public:
  Shortlist(size_t count, float bound) : count_(count), bound_(bound) {}

  void Add(uint32_t ordinal, float estimate, float error) {
    if (!std::isfinite(estimate + error)) {
      entries_.emplace_back(std::numeric_limits<float>::lowest(), ordinal);
      return;
    }
    if (estimate - error > bound_) return;
    entries_.emplace_back(estimate - error, ordinal);
    upper_bounds_.push(estimate + error);
    if (upper_bounds_.size() > count_) upper_bounds_.pop();
    if (upper_bounds_.size() == count_) bound_ = std::min(bound_, upper_bounds_.top());
  }

  // Lower bounds with their ordinals, ascending.
  std::vector<std::pair<float, uint32_t>> Take() {
    std::erase_if(entries_, [this](const auto& entry) { return entry.first > bound_; });
    std::ranges::sort(entries_);
    return std::move(entries_);
  }

 private:
  const size_t count_;
  float bound_;
  std::priority_queue<float> upper_bounds_;
  std::vector<std::pair<float, uint32_t>> entries_;
};

class VectorLists final : public Content {
 public:
  VectorLists(const hidb::VectorIndexOptions& options, const BlockFile& file, uint32_t size)
      : shape_(ShapeOf(options)), metric_(options.metric), file_(file), size_(size) {}

  Status Open(ByteReader& footer) override {
    HELIOS_TRY(const std::string_view centers, footer.LengthPrefixed());
    HELIOS_TRY(quantizer_, ann::ListQuantizer::Load(shape_, metric_, centers));
    lists_.resize(quantizer_->list_count());
    for (std::vector<Extent>& list : lists_) HELIOS_TRY(ReadArray(footer, &list));
    for (ann::RecallCurve& curve : curves_) HELIOS_TRY(ReadArray(footer, &curve.points));
    return Status::Ok();
  }

  size_t memory_bytes() const override { return quantizer_->memory_bytes(); }
  ann::RecallCurve::Point EffortFor(float target) const override { return curves_[0].For(target); }

  Status Find(const OrdinalSet& excluded, Search* search) const override {
    const uint32_t passing_count = size_ - excluded.size();
    Shortlist shortlist(search->count, search->bound());
    if (passing_count > 2 * kReadsAhead) {
      HELIOS_TRY(Probe(excluded, search, &shortlist));
    } else {
      OrdinalSet().WithAllBut(excluded.words(), size_).ForEach([&](uint32_t ordinal) {
        shortlist.Add(ordinal, 0, std::numeric_limits<float>::infinity());
      });
    }
    return Rerank(shortlist.Take(), search);
  }

 private:
  struct Effort {
    uint32_t probes = 0;
    float deviations = 0;  // By so many standard errors an estimate may be too high.
  };

  // The codes of one block that pass, and their estimates.
  struct Scratch {
    std::vector<const char*> codes;
    std::vector<uint32_t> ordinals;
    std::vector<float> ranks;
    std::vector<float> errors;
  };

  Effort Choose(const Search& search, double passing_share) const {
    const bool has_target = search.options.target_recall > 0;
    const float target = has_target ? search.options.target_recall : hidb::kDefaultTargetRecall;
    const double depth = static_cast<double>(search.count + search.given_count) /
                         ann::RecallCurve::kNeighborCount / passing_share;
    const double level = std::log(std::max(depth, 1.0)) / std::log(kCurveThinning);
    const auto all = static_cast<double>(lists_.size());
    const auto measured = [&](double at) -> double {
      const uint32_t effort =
          at < kCurveCount ? curves_[static_cast<size_t>(at)].For(target).effort : 0;
      return effort == 0 ? all : effort;
    };
    const double usual = measured(level) *
                         std::pow(measured(level + 1) / measured(level), level - std::floor(level));
    double probes = usual;
    if (!has_target) {
      probes = search.index.method == hidb::VectorIndexOptions::Method::kHnsw
                   ? usual * search.options.ef_search / hidb::NearestOptions().ef_search
                   : usual / measured(0) * all * search.options.probes /
                         std::max(search.index.lists, 1u);
    }
    const bool is_thorough =
        target > hidb::kDefaultTargetRecall || probes > 2 * usual || probes >= all;
    return {static_cast<uint32_t>(std::clamp(std::ceil(probes), 1.0, all)),
            is_thorough ? 3.5f : 2.0f};
  }

  Status Probe(const OrdinalSet& excluded, Search* search, Shortlist* shortlist) const {
    const size_t passing_count = size_ - excluded.size();
    const Effort effort = Choose(*search, static_cast<double>(passing_count) / size_);
    // The rows that pass may lie far from the query. Then the first lists have less than their
    // share of them.
    const size_t expected_count =
        std::max(search->count, passing_count * effort.probes / lists_.size());
    ann::ListQuantizer::Query query(*quantizer_, search->vector);
    Scratch scratch;
    size_t met_count = 0;
    for (uint32_t place = 0, ahead = 0;
         place < lists_.size() && (place < effort.probes || met_count < expected_count); ++place) {
      HELIOS_TRY(search->CheckCanceled());
      for (; ahead < std::min(place + kReadsAhead, effort.probes); ++ahead) {
        for (const Extent extent : lists_[query.ListAt(ahead)]) file_.Prefetch(extent);
      }
      const uint32_t list = query.ListAt(place);
      for (const Extent extent : lists_[list]) {
        HELIOS_TRY(const Block block, file_.Read(extent));
        Select(*block, excluded, &scratch);
        if (scratch.codes.empty()) continue;
        query.Estimate(list, scratch.codes, scratch.ranks, scratch.errors);
        for (size_t at = 0; at < scratch.codes.size(); ++at) {
          shortlist->Add(scratch.ordinals[at], scratch.ranks[at],
                         effort.deviations * scratch.errors[at]);
        }
        met_count += scratch.codes.size();
      }
    }
    search->distance_count += met_count;
    return Status::Ok();
  }

  void Select(std::string_view block, const OrdinalSet& excluded, Scratch* scratch) const {
    const size_t code_bytes = quantizer_->code_bytes();
    const size_t count = block.size() / (code_bytes + sizeof(uint32_t));
    const char* const ordinals = block.data() + count * code_bytes;
    scratch->codes.clear();
    scratch->ordinals.clear();
    for (size_t at = 0; at < count; ++at) {
      const auto ordinal = LoadLittleEndian<uint32_t>(ordinals + at * sizeof(uint32_t));
      if (excluded.Contains(ordinal)) continue;
      scratch->codes.push_back(block.data() + at * code_bytes);
      scratch->ordinals.push_back(ordinal);
    }
    scratch->ranks.resize(scratch->codes.size());
    scratch->errors.resize(scratch->codes.size());
  }

  Status Rerank(std::span<const std::pair<float, uint32_t>> entries, Search* search) const {
    const ann::DistanceTo distance(metric_, search->vector);
    const auto may_win = [&](size_t at) {
      return at < entries.size() && entries[at].first < search->bound();
    };
    std::string vector;
    for (size_t at = 0, ahead = 0; may_win(at); ++at) {
      HELIOS_TRY(search->CheckCanceled());
      // Without a bound, nothing tells which reads are in vain.
      const size_t window =
          at < search->count ? std::min<size_t>(search->count, kReadsAhead) : kReadsAhead;
      for (; ahead < at + window && may_win(ahead); ++ahead)
        file_.Prefetch(ExtentOfVector(shape_, entries[ahead].second));
      const uint32_t ordinal = entries[at].second;
      if (ordinal >= size_) return Malformed();
      HELIOS_TRY(file_.ReadUncached(ExtentOfVector(shape_, ordinal), &vector));
      search->Add(distance.Rank({shape_, vector.data(), {}}), ordinal, vector);
      ++search->distance_count;
    }
    return Status::Ok();
  }

  const ann::VectorShape shape_;
  const ann::Metric metric_;
  const BlockFile& file_;
  const uint32_t size_;
  std::unique_ptr<ann::ListQuantizer> quantizer_;
  std::vector<std::vector<Extent>> lists_;
  std::array<ann::RecallCurve, kCurveCount> curves_;
};

}  // namespace

std::unique_ptr<Content> MakeVectorLists(const hidb::VectorIndexOptions& options,
                                         const BlockFile& file, uint32_t size) {
  return std::make_unique<VectorLists>(options, file, size);
}

}  // namespace helios::storage::search
