#include "cluster/router/gather.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <span>
#include <utility>

#include "cluster/router/gather_fetch.h"
#include "cluster/router/gather_filter.h"
#include "cluster/router/gather_merge.h"
#include "common/base/check.h"
#include "common/expr/evaluator.h"
#include "storage_api/partial_work.h"
#include "storage_api/row_filters.h"
#include "storage_api/scan_steps.h"

namespace helios::router {
namespace {

size_t ColumnCountOf(const hidb::ScanRequest& request) {
  return request.columns.size() + (request.with_row_key ? 1 : 0) + (request.with_version ? 1 : 0) +
         (request.with_order_key ? 1 : 0);
}

// The first `count` rows.
void CutRows(size_t count, Chunk* rows) {
  if (rows->row_count() <= count) return;
  auto first = std::make_shared<Selection>(count);
  std::iota(first->begin(), first->end(), SelectionIndex{0});
  rows->Slice(std::move(first));
}

// What one group is asked. Its rows are fetched while the caller goes on: he may change the
// parameters for the next scan, and the filters of his operators are for one thread. So there are
// copies.
struct GroupScan {
  hidb::ScanRequest request;
  expr::EvalContext context;
  std::shared_ptr<const std::vector<Value>> parameters;
  std::vector<std::unique_ptr<hidb::RowFilter>> row_filters;  // Null: it would drop nothing.
};

class GatheredRows final : public hidb::ScanStream {
 public:
  // `here`: what the groups cannot evaluate of the filter; may be null.
  GatheredRows(const GatherEnvironment& environment, hidb::ScanRequest request, expr::ExprPtr here,
               std::shared_ptr<const hidb::ShardMap> shards, std::vector<GroupRanges> reach,
               std::unique_ptr<hidb::SnapshotLease> moment)
      : moment_(std::move(moment)),
        column_count_(ColumnCountOf(request)),
        limit_(request.limit),
        merged_rows_max_(request.first_rows != 0 ? request.first_rows : kVectorRowsMax),
        work_(request.work),
        here_(std::move(here)) {
    if (here_ != nullptr) {
      filter_.emplace(*here_, request.context != nullptr ? *request.context : no_context_);
      request.limit = 0;
    }
    if (work_ != nullptr) dropped_counts_.resize(work_->row_filters.size());
    // Who wants the keys is about to lock the rows. Two who did so in different orders would wait
    // for each other.
    const bool has_order =
        !request.any_order || request.nearest.has_value() || request.with_row_key;
    // Rows without columns are all alike.
    const bool is_ordered = column_count_ > 0 && request.steps == nullptr && has_order;
    if (is_ordered) {
      merger_.emplace(RowMerger::Options{.source_count = reach.size(),
                                         .key_column = AskForOrder(&request),
                                         .reverse = request.reverse});
    }
    RowFetcher::Options options;
    options.run_beside = environment.run_beside;
    options.clock = environment.clock;
    if (request.context != nullptr) {
      options.canceled = request.context->canceled;
      options.memory = request.context->memory;
    }
    fetcher_.emplace(MakeScans(environment, request, shards, std::move(reach)), std::move(options));
  }

  // Whether all groups can do what the request asks for.
  Result<bool> AwaitOpen() { return fetcher_->AwaitOpen(); }

  Status Next(Chunk* out) override {
    *out = Chunk();
    while (!has_ended_) {
      Status status = merger_.has_value() ? NextMerged(out) : NextOfAny(out);
      NoteDropped();
      const bool is_last = !status.ok() || out->row_count() == 0;
      if (status.ok() && filter_.has_value() && !is_last) status = Filter(out);
      if (is_last || !status.ok()) {
        has_ended_ = true;
        fetcher_->Close();
        return status;
      }
      if (limit_ != 0) {
        CutRows(limit_ - returned_, out);
        returned_ += out->row_count();
        if (returned_ == limit_) {
          has_ended_ = true;
          // The caller has his rows, and need not wait until all calls have ended.
          fetcher_->Cancel();
        }
      }
      if (out->row_count() > 0) return Status::Ok();
    }
    return Status::Ok();
  }

  std::optional<hidb::NearestReport> nearest_report() const override {
    std::optional<hidb::NearestReport> all;
    double share_sum = 0;
    double count = 0;
    for (const FetchReport& report : fetcher_->Reports()) {
      if (!report.nearest.has_value()) continue;
      share_sum += report.nearest->passing_share;
      ++count;
      if (!all.has_value()) {
        all = report.nearest;
      } else {
        all->distance_count += report.nearest->distance_count;
      }
    }
    if (all.has_value()) all->passing_share = share_sum / count;
    return all;
  }
  hidb::SegmentReport segment_report() const override {
    hidb::SegmentReport all;
    for (const FetchReport& report : fetcher_->Reports()) {
      all.Add(report.segments, {});
    }
    return all;
  }
  std::vector<hidb::GroupReport> group_reports() const override {
    std::vector<hidb::GroupReport> all;
    for (const FetchReport& report : fetcher_->Reports()) all.push_back(report.calls);
    return all;
  }

 private:
  // Has the groups tell by what they order their rows, and returns the column of that.
  size_t AskForOrder(hidb::ScanRequest* request) const {
    // Numbers in scaled form may have another scale in each group.
    request->takes_scaled = false;
    request->any_order = false;
    const bool has_key = request->with_row_key && !request->with_order_key &&
                         !request->nearest.has_value() &&
                         (request->index == nullptr || request->entries != nullptr);
    if (has_key) return request->columns.size();
    request->with_order_key = true;
    return ColumnCountOf(*request) - 1;
  }

  std::vector<RowFetcher::Scan> MakeScans(const GatherEnvironment& environment,
                                          const hidb::ScanRequest& request,
                                          const std::shared_ptr<const hidb::ShardMap>& shards,
                                          std::vector<GroupRanges> reach) const {
    const bool has_expressions = request.filter != nullptr || request.steps != nullptr;
    std::span<const Value> given;  // Nothing else looks at parameters.
    if (has_expressions && request.context != nullptr) given = request.context->parameters;
    const auto parameters = std::make_shared<const std::vector<Value>>(given.begin(), given.end());
    const std::vector<hidb::RowFilterSummary> summaries = SummarizeFilters();
    std::vector<RowFetcher::Scan> scans;
    for (GroupRanges& one : reach) {
      auto scan = std::make_shared<GroupScan>();
      scan->request = request;
      scan->request.ranges = std::move(one.ranges);
      scan->request.view.part = {shards, one.group};
      if (request.context != nullptr) scan->context = *request.context;
      scan->parameters = parameters;
      scan->context.parameters = *parameters;
      RowFetcher::Scan& fetched = scans.emplace_back();
      fetched.group = one.group;
      AddFilters(summaries, scan.get());
      for (const auto& filter : scan->row_filters) fetched.row_filters.push_back(filter.get());
      fetched.open =
          [scan, find = environment.find, group = one.group](
              const std::atomic<bool>* canceled) -> Result<std::unique_ptr<hidb::ScanStream>> {
        scan->context.canceled = canceled;
        scan->request.context = &scan->context;
        hidb::BindSteps(&scan->request);
        HELIOS_TRY(hidb::StorageService* const service, find(group));
        return service->Scan(std::move(scan->request));
      };
    }
    return scans;
  }

  std::vector<hidb::RowFilterSummary> SummarizeFilters() const {
    std::vector<hidb::RowFilterSummary> summaries;
    if (work_ == nullptr) return summaries;
    for (const hidb::RowFilter* const filter : work_->row_filters) {
      hidb::RowFilterSummary summary = filter->Summarize();
      // Only rows that pass the whole filter count as the first ones.
      const bool needs_all = std::holds_alternative<hidb::FirstRows>(summary) && here_ != nullptr;
      summaries.push_back(needs_all ? hidb::RowFilterSummary() : std::move(summary));
    }
    return summaries;
  }
  static void AddFilters(const std::vector<hidb::RowFilterSummary>& summaries, GroupScan* scan) {
    scan->request.work = nullptr;
    auto work = std::make_shared<hidb::PartialWork>();
    for (const hidb::RowFilterSummary& summary : summaries) {
      scan->row_filters.push_back(hidb::MakeRowFilter(summary));
      if (scan->row_filters.back() == nullptr) continue;
      work->row_filters.push_back(scan->row_filters.back().get());
    }
    if (!work->row_filters.empty()) scan->request.work = std::move(work);
  }

  Status NextOfAny(Chunk* out) {
    HeldRows held;
    HELIOS_TRY(fetcher_->NextOfAny(&held));
    *out = std::move(held.rows);
    return Status::Ok();
  }

  Status NextMerged(Chunk* out) {
    const bool may_cut = limit_ != 0 && !filter_.has_value();
    // Chunks grow as those of the groups do. Otherwise fast groups would be read far ahead.
    const uint64_t wanted = std::min<uint64_t>(merged_rows_max_, kVectorRowsMax);
    merged_rows_max_ = wanted * 4;
    const size_t row_count_max = may_cut ? std::min(wanted, limit_ - returned_) : wanted;
    while (merger_->row_count() < row_count_max) {
      if (const std::optional<size_t> missing = merger_->missing(); missing.has_value()) {
        // The caller can work on what there is, rather than wait for more.
        if (merger_->row_count() > 0 && !fetcher_->IsReady(*missing)) break;
        HeldRows rows;
        HELIOS_TRY(fetcher_->Next(*missing, &rows));
        merger_->Add(*missing, std::move(rows));
        continue;
      }
      const size_t row_count = merger_->row_count();
      merger_->Merge(row_count_max);
      if (merger_->row_count() == row_count) break;  // All have ended.
    }
    *out = merger_->Take(column_count_);
    return Status::Ok();
  }

  Status Filter(Chunk* rows) {
    auto selection = std::make_shared<Selection>();
    HELIOS_TRY(filter_->Select(*rows, selection.get()));
    if (selection->empty()) {
      *rows = Chunk();
    } else if (selection->size() < rows->row_count()) {
      rows->Slice(std::move(selection));
    }
    return Status::Ok();
  }

  // Tells the caller's filters what those of the groups have dropped.
  void NoteDropped() {
    if (dropped_counts_.empty()) return;
    std::vector<uint64_t> sums(dropped_counts_.size());
    for (const FetchReport& report : fetcher_->Reports()) {
      for (size_t i = 0; i < report.dropped_counts.size(); ++i) sums[i] += report.dropped_counts[i];
    }
    for (size_t i = 0; i < sums.size(); ++i) {
      work_->row_filters[i]->AddDropped(sums[i] - dropped_counts_[i]);
    }
    dropped_counts_ = std::move(sums);
  }

  const std::unique_ptr<hidb::SnapshotLease> moment_;
  const size_t column_count_;                            // That the caller wants.
  const uint64_t limit_;                                 // 0: none.
  uint64_t merged_rows_max_;                             // Of the next chunk.
  const std::shared_ptr<const hidb::PartialWork> work_;  // Of the caller; may be null.
  expr::EvalContext no_context_;
  const expr::ExprPtr here_;
  std::optional<expr::Evaluator> filter_;  // Of that.
  std::vector<uint64_t> dropped_counts_;   // By row filter, as the caller knows them.
  std::optional<RowMerger> merger_;        // None: rows come in any order.
  std::optional<RowFetcher> fetcher_;
  uint64_t returned_ = 0;  // Counted if there is a limit.
  bool has_ended_ = false;
};

}  // namespace

Result<std::unique_ptr<hidb::SnapshotLease>> FixSnapshot(hidb::StorageService& first,
                                                         hidb::ReadView* view) {
  view->takes_newer = false;
  std::unique_ptr<hidb::SnapshotLease> moment;
  if (view->timestamp != kTimestampMax) return moment;
  // Whoever has had the reader's locks before has committed by then.
  HELIOS_TRY(moment, first.AcquireSnapshot(hidb::SnapshotHorizon::kStored));
  view->timestamp = moment->timestamp();
  return moment;
}

Result<std::unique_ptr<hidb::ScanStream>> GatherRows(const GatherEnvironment& environment,
                                                     hidb::ScanRequest request,
                                                     std::shared_ptr<const hidb::ShardMap> shards,
                                                     std::vector<GroupRanges> reach,
                                                     std::unique_ptr<hidb::SnapshotLease> moment) {
  HELIOS_CHECK(!reach.empty() && request.view.timestamp != kTimestampMax);
  expr::EvalContext no_context;
  DividedFilter filter = DivideFilter(std::move(request.filter),
                                      request.context != nullptr ? *request.context : no_context);
  request.filter = std::move(filter.anywhere);
  const bool has_steps = request.steps != nullptr;
  // They work on the rows that the whole filter lets pass, and on no more than the limit says.
  if (has_steps && (filter.here != nullptr || request.limit != 0)) {
    return std::unique_ptr<hidb::ScanStream>();
  }
  auto rows =
      std::make_unique<GatheredRows>(environment, std::move(request), std::move(filter.here),
                                     std::move(shards), std::move(reach), std::move(moment));
  if (has_steps) {
    HELIOS_TRY(const bool is_open, rows->AwaitOpen());
    if (!is_open) return std::unique_ptr<hidb::ScanStream>();
  }
  return rows;
}

}  // namespace helios::router
