#include "storage/node/search/disk_candidates.h"

#include <algorithm>
#include <atomic>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/distance/distance.h"
#include "common/expr/evaluator.h"
#include "storage/node/vectors/vector_rows.h"

namespace helios::storage::search {
namespace {

// A scan reads about so many rows in the time in which a search on disk finds and fetches one.
constexpr size_t kScannedForFound = 2048;
// And so many values of kept columns are tested.
constexpr double kTestedForFound = 50'000;

Status AsIndexError(Status status) {
  if (!status.Is(ErrorCode::kDataCorrupted)) return status;
  return Error(ErrorCode::kIndexCorrupted).Message("{}", status.info().message);
}

const std::atomic<bool>* CancelFlagOf(const hidb::ScanRequest& request) {
  return request.context == nullptr ? nullptr : request.context->canceled;
}

// With the transaction's own writes.
Result<DiskIndex::View> ViewOf(DiskIndexes& indexes, const hidb::ScanRequest& request,
                               const ReadPoint& read_point) {
  HELIOS_TRY(const auto index, indexes.Open(*request.index, {.canceled = CancelFlagOf(request)}));
  HELIOS_TRY(DiskIndex::View view, index->ViewFrom(read_point));
  std::vector<std::string> keys;
  std::vector<std::shared_ptr<const LooseEntry>> own;
  HELIOS_TRY(ForEachOwnWrite(
      read_point, request.view, index->space(), [&](const hidb::WriteSet::Write& write) {
        keys.push_back(write.key);
        if (write.value.has_value())
          own.push_back(std::make_shared<LooseEntry>(LooseEntry{write.key, *write.value}));
        return Status::Ok();
      }));
  if (keys.empty()) return view;
  std::erase_if(view.loose,
                [&](const auto& entry) { return std::ranges::binary_search(keys, entry->key); });
  view.loose.insert(view.loose.end(), own.begin(), own.end());
  for (DiskIndex::View::Part& part : view.parts) {
    auto hidden = std::make_shared<OrdinalSet>(*part.hidden);
    for (const std::string& key : keys) {
      HELIOS_TRY(part.segment->FindVersions(
          key, [&](uint32_t ordinal, Timestamp) { hidden->Add(ordinal); }));
    }
    if (hidden->size() > part.hidden->size()) part.hidden = std::move(hidden);
  }
  return view;
}

Status MarkRow(const SearchSegment& segment, std::string_view key, std::span<uint64_t> words) {
  return segment.FindVersions(key, [words](uint32_t ordinal, Timestamp) {
    words[ordinal / OrdinalSet::kWordBits] |= uint64_t{1} << (ordinal % OrdinalSet::kWordBits);
  });
}

// Each round is a search of its own, without the rows that earlier ones gave.
class DiskCandidates final : public Candidates {
 public:
  DiskCandidates(const ScanEnvironment& environment, DiskIndexes& indexes,
                 const hidb::ScanRequest& request)
      : indexes_(indexes),
        request_(request),
        options_(*request.index->vector),
        read_point_(request.view, environment.snapshots, environment.staged,
                    /*shows_rows=*/!request.with_row_key) {}

  Status Open() override { return AsIndexError(Prepare()); }
  Status Next(size_t count, std::vector<Candidate>* out) override {
    return AsIndexError(SearchOnce(count, out));
  }
  Status AwaitDurable() const override { return read_point_.AwaitDurable(); }
  const hidb::NearestReport& report() const override { return report_; }
  double passing_share() const override { return passing_share_; }

  bool IsWorthNarrowing() const override {
    return may_narrow_ && !has_ended_ &&
           given_count_ >= std::max(kFetchedRowsMin, size_ / kScannedForFound);
  }

  Status Narrow(const ScanRows& scan_rows) override {
    may_narrow_ = false;
    std::vector<std::vector<uint64_t>> passing;
    passing.reserve(view_.parts.size());
    for (const auto& part : view_.parts)
      passing.emplace_back(part.segment->size() / OrdinalSet::kWordBits + 1);
    const auto mark = [&](std::span<const std::string> keys) -> Status {
      for (size_t at = 0; at < passing.size(); ++at) {
        for (const std::string& key : keys)
          HELIOS_TRY(MarkRow(*view_.parts[at].segment, key, passing[at]));
      }
      return Status::Ok();
    };
    // An error may come of a row that is too far to matter: the search finds out.
    if (!ScanPassing(scan_rows, request_, mark).ok()) return Status::Ok();
    for (size_t at = 0; at < passing.size(); ++at)
      KeepOnly(std::move(passing[at]), view_.parts[at]);
    given_count_ = 0;
    return Status::Ok();
  }

 private:
  static void KeepOnly(std::vector<uint64_t> passing, DiskIndex::View::Part& part) {
    part.hidden = std::make_shared<OrdinalSet>(
        part.hidden->WithAllBut(std::move(passing), part.segment->size()));
  }

  Status Prepare() {
    HELIOS_TRY(view_, ViewOf(indexes_, request_, read_point_));
    HELIOS_TRY(options_.is_text() ? ScoreLooseTexts() : CompareLooseVectors());
    report_.strategy = options_.is_text() ? "block max" : "probe on disk";
    size_t passing_count = 0;
    for (DiskIndex::View::Part& part : view_.parts) {
      if (request_.filter != nullptr) HELIOS_TRY(ApplyFilter(part));
      size_ += part.segment->size();
      passing_count += part.segment->size() - part.hidden->size();
    }
    if (size_ > 0)
      report_.passing_share = static_cast<double>(passing_count) / static_cast<double>(size_);
    return Status::Ok();
  }

  Status ScoreLooseTexts() {
    HELIOS_TRY(text_, textsearch::WeightedQuery::Decode(request_.nearest->vector));
    std::vector<textsearch::Term> terms;
    for (const auto& entry : view_.loose) {
      HELIOS_TRY(textsearch::ReadTerms(entry->value, &terms));
      const float score = text_.Score(terms);
      loose_ranks_.push_back(score > 0 ? -score : kNever);
    }
    return Status::Ok();
  }

  Status CompareLooseVectors() {
    const ann::VectorRef& query = vector_.emplace(options_.type, request_.nearest->vector).ref();
    HELIOS_TRY(ann::CheckVector(query, ShapeOf(options_), options_.metric));
    const ann::DistanceTo distance(options_.metric, query);
    for (const auto& entry : view_.loose)
      loose_ranks_.push_back(distance.Rank(IndexedVector(options_.type, entry->value).ref()));
    return Status::Ok();
  }

  Status ApplyFilter(DiskIndex::View::Part& part) {
    const expr::Expr& filter = *request_.filter;
    SearchSegment& segment = *part.segment;
    KeptColumns::Answer answer;
    if (KeptColumns::CanServe(filter))
      answer = segment.columns().Find(request_, read_point_, segment.size(), kTestedForFound);
    if (!answer.passing.has_value()) {
      if (segment.columns().wanted_table() != 0) indexes_.Wake();
      passing_share_ = std::min(passing_share_, answer.passing_share);
      may_narrow_ = !expr::ContainsVolatile(filter) && !expr::ContainsSubplan(filter);
      return Status::Ok();
    }
    std::vector<uint64_t>& words = answer.passing->words;
    HELIOS_TRY(ForEachOwnWrite(
        read_point_, request_.view, request_.table->space,
        [&](const hidb::WriteSet::Write& write) { return MarkRow(segment, write.key, words); }));
    KeepOnly(std::move(words), part);
    return Status::Ok();
  }

  void ExcludeGiven() {
    for (uint32_t at = 0; at < view_.parts.size() && !given_.empty(); ++at) {
      auto hidden = std::make_shared<OrdinalSet>(*view_.parts[at].hidden);
      for (const Hit& hit : given_) {
        if (hit.part == at) hidden->Add(hit.ordinal);
      }
      view_.parts[at].hidden = std::move(hidden);
    }
  }

  Status SearchOnce(size_t count, std::vector<Candidate>* out) {
    out->clear();
    if (has_ended_) return Status::Ok();
    ExcludeGiven();
    Search search{.index = options_,
                  .options = request_.nearest->options,
                  .text = &text_,
                  .count = count,
                  .given_count = given_count_,
                  .canceled = CancelFlagOf(request_)};
    if (vector_.has_value()) search.vector = vector_->ref();
    for (const auto& [segment, hidden] : view_.parts) {
      if (hidden->size() < segment->size()) HELIOS_TRY(segment->content().Find(*hidden, &search));
      ++search.part;
    }
    for (uint32_t at = 0; at < loose_ranks_.size(); ++at) search.Add(loose_ranks_[at], at);
    report_.distance_count += search.distance_count;
    given_ = std::move(search.hits);
    given_count_ += given_.size();
    HELIOS_TRY(Describe(out));
    has_ended_ = out->size() < count || IsTooFar(search.options, out->back().distance);
    return Status::Ok();
  }

  Status Describe(std::vector<Candidate>* out) {
    std::ranges::sort(given_, {},
                      [](const Hit& hit) { return std::tuple(hit.rank, hit.part, hit.ordinal); });
    for (const Hit& hit : given_) {
      if (hit.part < view_.parts.size()) view_.parts[hit.part].segment->Prefetch(hit.ordinal);
    }
    for (Hit& hit : given_) {
      const float distance =
          options_.is_text() ? hit.rank : ann::DistanceFromRank(options_.metric, hit.rank);
      if (hit.part < view_.parts.size()) {
        HELIOS_TRY(EntryVersion entry, view_.parts[hit.part].segment->At(hit.ordinal));
        out->push_back({std::move(entry.key), distance, std::move(hit.vector)});
      } else {
        const LooseEntry& entry = *view_.loose[hit.ordinal];
        out->push_back({entry.key, distance, options_.is_text() ? "" : entry.value});
        loose_ranks_[hit.ordinal] = kNever;
      }
    }
    return Status::Ok();
  }

  static constexpr float kNever = std::numeric_limits<float>::infinity();

  DiskIndexes& indexes_;
  const hidb::ScanRequest& request_;
  const hidb::VectorIndexOptions& options_;
  const ReadPoint read_point_;
  std::optional<IndexedVector> vector_;
  textsearch::WeightedQuery text_;
  DiskIndex::View view_;  // It also hides what the filter refuses, and what was given.
  std::vector<float> loose_ranks_;
  size_t size_ = 0;
  std::vector<Hit> given_;  // By the last round.
  size_t given_count_ = 0;
  double passing_share_ = 1;
  bool may_narrow_ = false;
  bool has_ended_ = false;
  hidb::NearestReport report_;
};

class OneChunk final : public hidb::ScanStream {
 public:
  explicit OneChunk(Chunk rows) : rows_(std::move(rows)) {}
  Status Next(Chunk* out) override {
    *out = std::exchange(rows_, {});
    return Status::Ok();
  }

 private:
  Chunk rows_;
};

Result<std::string> CountCorpus(const ScanEnvironment& environment, DiskIndexes& indexes,
                                const hidb::ScanRequest& request) {
  const ReadPoint read_point(request.view, environment.snapshots, environment.staged,
                             /*shows_rows=*/true);
  HELIOS_TRY(const auto query, textsearch::WeightedQuery::Decode(request.nearest->vector));
  HELIOS_TRY(const DiskIndex::View view, ViewOf(indexes, request, read_point));
  textsearch::CorpusCounts counts;
  counts.texts_with_term.resize(query.words.size());
  for (const auto& [segment, hidden] : view.parts)
    HELIOS_TRY(segment->content().Count(hidden, query, &counts));
  std::vector<textsearch::Term> terms;
  for (const auto& entry : view.loose) {
    HELIOS_TRY(textsearch::ReadTerms(entry->value, &terms));
    query.Count(terms, &counts);
  }
  HELIOS_TRY(read_point.AwaitDurable());
  return counts.Encode();
}

}  // namespace

std::unique_ptr<Candidates> MakeDiskCandidates(const ScanEnvironment& environment,
                                               DiskIndexes& indexes,
                                               const hidb::ScanRequest& request) {
  return std::make_unique<DiskCandidates>(environment, indexes, request);
}

Result<std::unique_ptr<hidb::ScanStream>> ScanCorpusCounts(const ScanEnvironment& environment,
                                                           DiskIndexes& indexes,
                                                           const hidb::ScanRequest& request) {
  if (request.view.reads != nullptr) request.view.reads->AddRange(request.table->space, {});
  const Result<std::string> counts = CountCorpus(environment, indexes, request);
  HELIOS_TRY(AsIndexError(counts.status()));
  Chunk row = MakeOutput(*request.table, {}, /*with_row_key=*/true, 1);
  row.column(0).SetString(0, *counts);
  row.SetRowCount(1);
  RepeatRowKeys(request, &row);
  return std::make_unique<OneChunk>(std::move(row));
}

}  // namespace helios::storage::search
