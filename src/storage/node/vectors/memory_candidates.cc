#include "storage/node/vectors/memory_candidates.h"

#include <algorithm>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "common/distance/distance.h"

namespace helios::storage {
namespace {

// A search for fewer compares too few of what it found in full, for the sake of a few rows.
constexpr size_t kSearchedMin = 20;
// A scan reads about so many rows in the time in which a search finds and fetches one.
constexpr size_t kScannedForFetched = 64;

class MemoryCandidates final : public Candidates {
 public:
  MemoryCandidates(const ScanEnvironment& environment, std::shared_ptr<VectorIndex> index,
                   const hidb::ScanRequest& request)
      : index_(std::move(index)),
        request_(request),
        read_point_(request.view, environment.snapshots, environment.staged,
                    /*shows_rows=*/!request.with_row_key),
        query_(index_->options().type, request.nearest->vector),
        options_(index_->Tune(request.nearest->options)) {}

  Status Open() override {
    const ann::VectorRef& query = query_.ref();
    HELIOS_TRY(ann::CheckVector(query, ShapeOf(index_->options()), index_->options().metric));
    if (request_.filter != nullptr && KeptColumns::CanServe(*request_.filter)) {
      KeptColumns::Answer answer =
          index_->columns().Find(request_, read_point_, index_->graph().ordinal_count());
      passing_ = std::move(answer.passing);
      passing_share_ = answer.passing_share;
      if (passing_.has_value()) AddOwnRows();
      may_narrow_ = !passing_.has_value() && !read_point_.has_staged();
    }
    ann::Filter filter;
    if (passing_.has_value()) filter.passing = passing_->words;
    HELIOS_TRY(cursor_, index_->graph().Search(query, options_, filter));
    HELIOS_TRY(CompareOwn());
    std::vector<uint32_t> waiting;
    for (VectorIndex::Found& found : index_->CompareWaiting(query, &waiting)) {
      HELIOS_TRY(const bool is_visible, IsVisible(found));
      if (is_visible) compared_.push_back({std::move(found.key), found.distance});
    }
    waiting_.insert(waiting.begin(), waiting.end());
    std::ranges::sort(compared_, std::greater<>(), &Candidate::distance);
    return Status::Ok();
  }

  Status Next(size_t count, std::vector<Candidate>* out) override {
    count = std::max(count, kSearchedMin);
    std::vector<Candidate> found;
    while (found.size() < count && !graph_ended_) {
      HELIOS_TRY(ann::SearchResult result, cursor_->Next(count));
      graph_ended_ =
          result.neighbors.empty() || IsTooFar(options_, result.neighbors.front().distance);
      report_.strategy = ann::StrategyName(result.report.strategy);
      report_.passing_share = result.report.selectivity;
      report_.distance_count += result.report.distance_count;
      if (may_narrow_) {
        for (const ann::Neighbor& neighbor : result.neighbors) met_.push_back(neighbor.ordinal);
      }
      std::erase_if(result.neighbors, [this](const ann::Neighbor& neighbor) {
        return waiting_.contains(neighbor.ordinal);
      });
      for (VectorIndex::Found& version : index_->Describe(result.neighbors)) {
        HELIOS_TRY(const bool is_visible, IsVisible(version));
        if (is_visible) found.push_back({std::move(version.key), version.distance});
      }
    }
    // Those that were compared come in between; the rest of them at the end.
    const float farthest = found.empty() ? 0 : found.back().distance;
    while (!compared_.empty() && (graph_ended_ || compared_.back().distance <= farthest)) {
      found.push_back(std::move(compared_.back()));
      compared_.pop_back();
    }
    std::ranges::stable_sort(found, {}, &Candidate::distance);
    *out = std::move(found);
    return Status::Ok();
  }

  bool IsWorthNarrowing() const override {
    return may_narrow_ && !graph_ended_ &&
           met_.size() >=
               std::max(kFetchedRowsMin, index_->graph().ordinal_count() / kScannedForFetched);
  }

  Status Narrow(const ScanRows& scan_rows) override {
    may_narrow_ = false;
    KeptColumns::Passing passing = KeptColumns::NonePassing(index_->graph().ordinal_count());
    const auto mark = [&](std::span<const std::string> keys) {
      index_->MarkVersionsOf(keys, passing.words);
      return Status::Ok();
    };
    // An error may come of a row that is too far to matter: the search finds out.
    if (!ScanPassing(scan_rows, request_, mark).ok()) return Status::Ok();
    // The index may have grown during the scan.
    const size_t word_count =
        KeptColumns::NonePassing(index_->graph().ordinal_count()).words.size();
    passing.words.resize(word_count);
    for (const uint32_t ordinal : met_) {
      passing.words[ordinal / 64] &= ~(uint64_t{1} << (ordinal % 64));
    }
    passing_ = std::move(passing);
    ann::Filter filter;
    filter.passing = passing_->words;
    HELIOS_TRY(cursor_, index_->graph().Search(query_.ref(), options_, filter));
    return Status::Ok();
  }

  Status AwaitDurable() const override { return read_point_.AwaitDurable(); }

  const hidb::NearestReport& report() const override { return report_; }
  double passing_share() const override { return passing_share_; }

 private:
  // What is kept for filters is what was committed. Rows that the transaction itself has changed
  // pass, as long as they are few.
  void AddOwnRows() {
    constexpr size_t kOwnRowsMax = 4096;
    if (read_point_.has_staged()) return passing_.reset();
    const hidb::SpaceId space = request_.table->space;
    const hidb::WriteSet::Buffer* const buffer = read_point_.buffered(space);
    if (buffer == nullptr) return;
    const std::vector<hidb::WriteSet::Write> writes = buffer->Range(
        space, "", "", false, kOwnRowsMax, request_.view.before_command, request_.view.part);
    if (writes.size() == kOwnRowsMax) return passing_.reset();
    for (const hidb::WriteSet::Write& write : writes) {
      const uint32_t ordinal = index_->Find(write.key);
      if (ordinal / 64 >= passing_->words.size()) continue;
      passing_->words[ordinal / 64] |= uint64_t{1} << (ordinal % 64);
    }
  }

  // The transaction's own writes that are not in the store: they hide what they replace.
  Status CompareOwn() {
    if (read_point_.buffered(request_.index->space) == nullptr) return Status::Ok();
    const ann::DistanceTo distance(index_->options().metric, query_.ref());
    return ForEachOwnWrite(read_point_, request_.view, request_.index->space,
                           [&](const hidb::WriteSet::Write& write) {
                             own_.insert(write.key);
                             if (!write.value.has_value()) return Status::Ok();
                             const IndexedVector vector(index_->options().type, *write.value);
                             compared_.push_back({write.key, distance(vector.ref())});
                             return Status::Ok();
                           });
  }

  Result<bool> IsVisible(const VectorIndex::Found& version) {
    if (!read_point_.Sees(version.created)) return false;
    if (version.ended != 0 && read_point_.Sees(version.ended)) return false;
    if (own_.contains(version.key)) return false;
    if (!read_point_.has_staged()) return true;
    // After a rollback to a savepoint the transaction may have replaced a version a second time,
    // which its end does not tell. Then two of a row seem visible, and either leads to the row.
    return given_.insert(version.key).second;
  }

  const std::shared_ptr<VectorIndex> index_;
  const hidb::ScanRequest& request_;
  const ReadPoint read_point_;
  const IndexedVector query_;
  const hidb::NearestOptions options_;
  std::optional<KeptColumns::Passing> passing_;  // Null: the rows tell.
  double passing_share_ = 1;
  bool may_narrow_ = false;
  std::vector<uint32_t> met_;  // Until then: the ordinals that the graph has given.
  std::unique_ptr<AnnCursor> cursor_;
  bool graph_ended_ = false;
  std::vector<Candidate> compared_;  // One by one, from far to near.
  std::unordered_set<uint32_t> waiting_;
  std::unordered_set<std::string> own_;  // Keys of rows.
  std::unordered_set<std::string> given_;
  hidb::NearestReport report_;
};

}  // namespace

std::unique_ptr<Candidates> MakeMemoryCandidates(const ScanEnvironment& environment,
                                                 std::shared_ptr<VectorIndex> index,
                                                 const hidb::ScanRequest& request) {
  return std::make_unique<MemoryCandidates>(environment, std::move(index), request);
}

}  // namespace helios::storage
