#include "storage/node/vectors/nearest_scan.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <optional>
#include <unordered_set>

#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/distance/distance.h"
#include "storage/node/internal/read_point.h"
#include "storage/node/internal/row_reader.h"

namespace helios::storage {
namespace {

constexpr size_t kOwnBatch = 256;
// A search for fewer compares too few of what it found in full, for the sake of a few rows.
constexpr size_t kSearchedMin = 20;
// A scan reads about so many rows in the time in which a search finds and fetches one.
constexpr size_t kScannedForFetched = 64;
// Fewer rows are fetched faster than any scan begins.
constexpr size_t kFetchedRowsMin = 256;
// Of the rows that a scan lets pass, so many keys are in memory at a time.
constexpr size_t kMarkedKeysMax = 32'768;

struct Candidate {
  std::string key;
  float distance = 0;
};
bool IsFarther(const Candidate& left, const Candidate& right) {
  return left.distance > right.distance;
}

// A distance as bytes that sort from near to far (docs/formats/fragments.md).
std::string OrderKey(float distance) {
  constexpr uint32_t kSign = 1u << 31;
  const auto bits = std::bit_cast<uint32_t>(distance);
  std::string key;
  AppendBigEndian<uint32_t>(&key, (bits & kSign) != 0 ? ~bits : bits | kSign);
  return key;
}

// Sets the bits of the ordinals whose rows pass the search's filter, and of some more.
Status MarkPassing(const ScanRows& scan_rows, const hidb::ScanRequest& search,
                   const VectorIndex& index, std::span<uint64_t> words) {
  hidb::ScanRequest request;
  request.table = search.table;
  request.ranges.emplace_back();
  request.any_order = true;
  request.columns = search.columns;
  const std::vector<uint32_t> outputs = KeptColumns::OutputsOf(*search.filter);
  for (uint32_t output = 0; output < search.columns.size(); ++output) {
    const uint32_t column = search.columns[output];
    const auto is_this = [&](uint32_t read) { return search.columns[read] == column; };
    if (column == hidb::kWriterColumn || std::ranges::any_of(outputs, is_this)) continue;
    if (search.table->columns[column].physical == PhysicalType::kVarlen) {
      request.unread_columns.push_back(column);
    }
  }
  request.with_row_key = true;
  request.filter = search.filter;
  request.view = search.view;
  request.context = search.context;
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> rows, scan_rows(std::move(request)));
  std::vector<std::string> keys;
  Chunk chunk;
  do {
    HELIOS_TRY(rows->Next(&chunk));
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      keys.emplace_back(chunk.column(chunk.column_count() - 1).View(row));
    }
    if (keys.size() < kMarkedKeysMax && chunk.row_count() > 0) continue;
    index.MarkVersionsOf(keys, words);
    keys.clear();
  } while (chunk.row_count() > 0);
  return Status::Ok();
}

// The keys of the rows that the read point sees, from near to far.
class Candidates {
 public:
  Candidates(const ScanEnvironment& environment, VectorIndex& index,
             const hidb::ScanRequest& request)
      : index_(index),
        request_(request),
        read_point_(request.view, environment.snapshots, environment.staged,
                    /*shows_rows=*/!request.with_row_key),
        query_(index.options().type, request.nearest->vector) {}

  // 22000 for a query that does not fit the index.
  Status Open() {
    const ann::VectorRef& query = query_.ref();
    HELIOS_TRY(ann::CheckVector(query, ShapeOf(index_.options()), index_.options().metric));
    if (request_.filter != nullptr && KeptColumns::CanServe(*request_.filter)) {
      KeptColumns::Answer answer =
          index_.columns().Find(request_, read_point_, index_.graph().ordinal_count());
      passing_ = std::move(answer.passing);
      passing_share_ = answer.passing_share;
      if (passing_.has_value()) AddOwnRows();
      may_narrow_ = !passing_.has_value() && !read_point_.has_staged();
    }
    ann::Filter filter;
    if (passing_.has_value()) filter.passing = passing_->words;
    HELIOS_TRY(cursor_, index_.graph().Search(query, request_.nearest->options, filter));
    CompareOwn();
    std::vector<uint32_t> waiting;
    for (VectorIndex::Found& found : index_.CompareWaiting(query, &waiting)) {
      HELIOS_TRY(const bool is_visible, IsVisible(found));
      if (is_visible) compared_.push_back({std::move(found.key), found.distance});
    }
    waiting_.insert(waiting.begin(), waiting.end());
    std::ranges::sort(compared_, IsFarther);
    return Status::Ok();
  }

  // The next ones, at least `count` while there are so many.
  Status Next(size_t count, std::vector<Candidate>* out) {
    std::vector<Candidate> found;
    while (found.size() < count && !graph_ended_) {
      HELIOS_TRY(ann::SearchResult result, cursor_->Next(count));
      graph_ended_ = result.neighbors.empty() || IsTooFar(result.neighbors.front().distance);
      report_.strategy = ann::StrategyName(result.report.strategy);
      report_.passing_share = result.report.selectivity;
      report_.distance_count += result.report.distance_count;
      if (may_narrow_) {
        for (const ann::Neighbor& neighbor : result.neighbors) met_.push_back(neighbor.ordinal);
      }
      std::erase_if(result.neighbors, [this](const ann::Neighbor& neighbor) {
        return waiting_.contains(neighbor.ordinal);
      });
      for (VectorIndex::Found& version : index_.Describe(result.neighbors)) {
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

  // Whether so many rows were fetched for the filter that a scan of the table is worth its time.
  bool IsWorthNarrowing() const {
    return may_narrow_ && !graph_ended_ &&
           met_.size() >=
               std::max(kFetchedRowsMin, index_.graph().ordinal_count() / kScannedForFetched);
  }

  // Goes on among the rows that pass the filter.
  Status Narrow(const ScanRows& scan_rows) {
    may_narrow_ = false;
    KeptColumns::Passing passing = KeptColumns::NonePassing(index_.graph().ordinal_count());
    // An error may come of a row that is too far to matter: the search finds out.
    if (!MarkPassing(scan_rows, request_, index_, passing.words).ok()) return Status::Ok();
    // The index may have grown during the scan.
    const size_t word_count = KeptColumns::NonePassing(index_.graph().ordinal_count()).words.size();
    passing.words.resize(word_count);
    for (const uint32_t ordinal : met_) {
      passing.words[ordinal / 64] &= ~(uint64_t{1} << (ordinal % 64));
    }
    passing_ = std::move(passing);
    ann::Filter filter;
    filter.passing = passing_->words;
    HELIOS_TRY(cursor_, index_.graph().Search(query_.ref(), request_.nearest->options, filter));
    return Status::Ok();
  }

  Status AwaitDurable() const { return read_point_.AwaitDurable(); }

  const hidb::NearestReport& report() const { return report_; }
  // Of those that Next gives, as far as that is known beforehand.
  double passing_share() const { return passing_share_; }

 private:
  // Distances that the index searches by are off by their rounding.
  bool IsTooFar(float distance) const {
    constexpr double kRounding = 1e-5;
    const std::optional<double>& most = request_.nearest->options.distance_max;
    return most.has_value() && distance > *most + kRounding * std::max(1.0, std::abs(*most));
  }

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
      const uint32_t ordinal = index_.Find(write.key);
      if (ordinal / 64 >= passing_->words.size()) continue;
      passing_->words[ordinal / 64] |= uint64_t{1} << (ordinal % 64);
    }
  }

  // The transaction's own writes that are not in the store: they hide what they replace.
  void CompareOwn() {
    const hidb::SpaceId space = request_.index->space;
    const hidb::WriteSet::Buffer* const buffer = read_point_.buffered(space);
    if (buffer == nullptr) return;
    const ann::DistanceTo distance(index_.options().metric, query_.ref());
    std::string from;
    while (true) {
      const std::vector<hidb::WriteSet::Write> writes = buffer->Range(
          space, from, "", false, kOwnBatch, request_.view.before_command, request_.view.part);
      for (const hidb::WriteSet::Write& write : writes) {
        own_.insert(write.key);
        if (!write.value.has_value()) continue;
        const IndexedVector vector(index_.options().type, *write.value);
        compared_.push_back({write.key, distance(vector.ref())});
      }
      if (writes.size() < kOwnBatch) return;
      from = writes.back().key + '\0';
    }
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

  VectorIndex& index_;
  const hidb::ScanRequest& request_;
  const ReadPoint read_point_;
  const IndexedVector query_;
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

class NearestScan final : public hidb::ScanStream {
 public:
  NearestScan(const ScanEnvironment& environment, std::shared_ptr<VectorIndex> index,
              hidb::ScanRequest request, FetchRows fetch_rows, ScanRows scan_rows)
      : index_(std::move(index)),
        request_(std::move(request)),
        candidates_(environment, *index_, request_),
        fetch_rows_(std::move(fetch_rows)),
        scan_rows_(std::move(scan_rows)),
        wanted_(FirstRows()) {
    if (request_.filter == nullptr) return;
    filter_.emplace(*request_.filter,
                    request_.context != nullptr ? *request_.context : no_context_);
  }

  Status Open() {
    // Any change of the table may alter the answer.
    if (request_.view.reads != nullptr) {
      request_.view.reads->AddRange(request_.table->space, {});
    }
    HELIOS_TRY(candidates_.Open());
    // Half as many again as should do, so that one batch mostly does.
    if (candidates_.passing_share() < 1) {
      const double rows = 1.5 * static_cast<double>(wanted_) / candidates_.passing_share();
      wanted_ = static_cast<size_t>(std::min<double>(rows + 1, kVectorRowsMax));
    }
    return Status::Ok();
  }

  std::optional<hidb::NearestReport> nearest_report() const override {
    return candidates_.report();
  }

  Status Next(Chunk* out) override {
    *out = Chunk();
    while (!ended_) {
      if (request_.context != nullptr && request_.context->IsCanceled()) {
        return Canceled();
      }
      HELIOS_TRY(Fetch(out));
      if (out->row_count() > 0 && filter_.has_value()) HELIOS_TRY(Filter(out));
      if (out->row_count() > 0) return Status::Ok();
    }
    return Status::Ok();
  }

 private:
  size_t FirstRows() const {
    return std::clamp<size_t>(request_.nearest->options.first_rows, 1, kVectorRowsMax);
  }

  Status Fetch(Chunk* out) {
    if (next_ == found_.size()) {
      // Where most rows pass, the caller just wants many.
      if (refused_count_ > passed_count_ && candidates_.IsWorthNarrowing()) {
        HELIOS_TRY(candidates_.Narrow(scan_rows_));
        wanted_ = FirstRows();
      }
      next_ = 0;
      HELIOS_TRY(candidates_.Next(std::max(wanted_, kSearchedMin), &found_));
      ended_ = found_.empty();
      if (ended_) return candidates_.AwaitDurable();
    }
    hidb::GetRequest request;
    request.table = request_.table;
    request.columns = request_.columns;
    request.unread_columns = request_.unread_columns;
    request.view = request_.view;
    const size_t end = std::min(found_.size(), next_ + wanted_);
    wanted_ = std::min(wanted_ * 2, kVectorRowsMax);
    const size_t first = next_;
    for (; next_ < end; ++next_) request.row_keys.push_back(std::move(found_[next_].key));
    std::vector<bool> has_row;
    HELIOS_TRY(fetch_rows_(request, out, &has_row));
    if (request_.with_row_key) {
      AddKeys(
          has_row, [&](size_t index) { return std::string_view(request.row_keys[index]); }, out);
    }
    if (request_.with_order_key) {
      AddKeys(
          has_row, [&](size_t index) { return OrderKey(found_[first + index].distance); }, out);
    }
    return Status::Ok();
  }

  // Adds a column with the keys of the rows that were found.
  template <typename KeyOf>
  static void AddKeys(const std::vector<bool>& has_row, KeyOf key_of, Chunk* out) {
    Vector keys(SqlType{type_oid::kBytea});
    for (size_t index = 0, row = 0; index < has_row.size(); ++index) {
      if (has_row[index]) keys.SetString(row++, key_of(index));
    }
    out->AddColumn(std::move(keys));
  }

  Status Filter(Chunk* out) {
    auto selection = std::make_shared<Selection>();
    HELIOS_TRY(filter_->Select(*out, selection.get()));
    passed_count_ += selection->size();
    refused_count_ += out->row_count() - selection->size();
    if (selection->size() == out->row_count()) return Status::Ok();
    if (selection->empty()) {
      *out = Chunk();
    } else {
      out->Slice(std::move(selection));
    }
    return Status::Ok();
  }

  const std::shared_ptr<VectorIndex> index_;
  const hidb::ScanRequest request_;
  Candidates candidates_;
  const FetchRows fetch_rows_;
  const ScanRows scan_rows_;
  expr::EvalContext no_context_;
  std::optional<expr::Evaluator> filter_;
  size_t wanted_;  // Of the next batch.
  std::vector<Candidate> found_;
  uint64_t passed_count_ = 0;  // Rows, by what the filter said.
  uint64_t refused_count_ = 0;
  size_t next_ = 0;
  bool ended_ = false;
};

}  // namespace

Result<std::unique_ptr<hidb::ScanStream>> MakeNearestScan(const ScanEnvironment& environment,
                                                          std::shared_ptr<VectorIndex> index,
                                                          hidb::ScanRequest request,
                                                          FetchRows fetch_rows,
                                                          ScanRows scan_rows) {
  auto scan = std::make_unique<NearestScan>(environment, std::move(index), std::move(request),
                                            std::move(fetch_rows), std::move(scan_rows));
  HELIOS_TRY(scan->Open());
  return scan;
}

}  // namespace helios::storage
