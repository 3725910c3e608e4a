#include "query/exec/internal/scan.h"

#include <algorithm>
#include <mutex>
#include <utility>

#include "common/expr/evaluator.h"
#include "common/sys/mutex.h"
#include "query/exec/internal/entry_search.h"
#include "query/exec/internal/exact_search.h"
#include "query/exec/internal/join_keys.h"
#include "query/exec/internal/nearest_search.h"
#include "query/exec/internal/newer_state.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/scan_locks.h"
#include "query/exec/internal/top_rows.h"
#include "query/exec/step_executor.h"
#include "query/sql/plan/key_ranges.h"
#include "query/sql/plan/node.h"
#include "storage_api/row_filters.h"
#include "storage_api/scan_steps.h"
#include "storage_api/storage_service.h"
#include "storage_api/vector_values.h"

namespace helios::exec {
namespace {

// About as many rows as a morsel has when a scan is cut for several threads.
constexpr double kMorselRows = 60000;
constexpr double kFarMorselRows = 240000;  // Of a sharded table, in each group.

// What a scan reads this time: of an index (null: by row key) these ranges.
struct Reach {
  std::shared_ptr<const hidb::IndexLayout> index;
  std::vector<hidb::KeyRange> ranges;
  // Of an inverted index: what is looked for, instead of the one open range.
  std::shared_ptr<const hidb::EntryQuery> entries;
  // The keys of a join above that the ranges stand for; null: they are the scan's own.
  const plan::ScanNode::JoinKeys* looked_up = nullptr;
};

// Whether the keys of a join may take the place of the request's ranges.
bool ReadsWholeTable(const hidb::ScanRequest& request) {
  return request.index == nullptr && request.ranges.size() == 1 &&
         request.ranges[0].begin.empty() && request.ranges[0].end.empty();
}

// What no thread has taken yet.
struct Morsels : SharedState {
  void Reset() override {
    opened = false;
    index.reset();
    entries.reset();
    parts.clear();
    places.clear();
    next = 0;
  }

  sys::Mutex mutex;
  bool opened = false;  // Guarded by mutex, as are those below.
  std::shared_ptr<const hidb::IndexLayout> index;
  std::shared_ptr<const hidb::EntryQuery> entries;
  std::vector<std::vector<hidb::KeyRange>> parts;
  std::vector<uint32_t> places;  // Of the parts. Empty: their positions.
  size_t next = 0;
};

// Filters that stand for those of joins, and need none of their state.
struct SummarizedWork : hidb::PartialWork {
  std::vector<std::unique_ptr<hidb::RowFilter>> owned;
};

class ScanOperator : public Operator {
 public:
  // `make_steps`: storage carries out what it gives, and the rows have the columns of the last
  // step. Empty: there are none.
  ScanOperator(QueryState& query, const plan::ScanNode& node, ParallelGroup* group,
               MakeSteps make_steps = {})
      : Operator(query, node), scan_(node), make_steps_(std::move(make_steps)) {
    if (group != nullptr) {
      morsels_ = group->Share<Morsels>(node);
      worker_count_ = group->worker_count;
    }
    for (const plan::ScanNode::JoinKeys& keys : node.join_keys) {
      const auto join = query.joins_above.find(keys.join);
      if (join == query.joins_above.end()) continue;  // It runs in data groups.
      const bool is_long = keys.drops_rows && !IsFar() &&
                           ScannedRows(query, node) >= query.context.parallel_rows_min;
      for (size_t only = 0; keys.columns.size() > 1 && is_long && only < keys.columns.size();
           ++only) {
        filters_.push_back(std::make_unique<JoinKeyFilter>(query, node, keys, join->second, only));
      }
      filters_.push_back(std::make_unique<JoinKeyFilter>(query, node, keys, join->second));
    }
    for (const auto& filter : filters_) work_->row_filters.push_back(filter.get());
    if (node.given != nullptr && node.given->work != nullptr) {
      std::ranges::copy(node.given->work->row_filters, std::back_inserter(work_->row_filters));
    }
  }

  // It outlives the operator.
  Result<hidb::ScanRequest> Request() {
    auto work = std::make_shared<SummarizedWork>();
    for (const auto& filter : filters_) {
      filter->Start();
      std::unique_ptr<hidb::RowFilter> copy = hidb::MakeRowFilter(filter->Summarize());
      if (copy == nullptr) continue;
      work->row_filters.push_back(copy.get());
      work->owned.push_back(std::move(copy));
    }
    HELIOS_TRY(slot_, SlotOf(query_, scan_));
    HELIOS_TRY(Reach reach, FindReach());
    hidb::ScanRequest request = MakeRequest();
    request.index = std::move(reach.index);
    request.ranges = std::move(reach.ranges);
    request.work = work->owned.empty() ? nullptr : std::move(work);
    if (TakesLocks()) {
      HELIOS_TRY(locks_->Take(&request));
      query_.later_snapshots.push_back(locks_->lease());
    }
    return request;
  }

  // Filters of rows know the scan's columns by their position.
  void AddFilter(hidb::RowFilter* filter) { work_->row_filters.push_back(filter); }

  hidb::PartialWork* work() { return make_steps_ == nullptr ? work_.get() : nullptr; }

  void TakeScaled() override { takes_scaled_ = true; }
  void ExpectRows(uint64_t row_count) override { expected_count_ = row_count; }
  uint64_t input_place() const override { return morsel_; }

 protected:
  Status DoOpen() override {
    stream_.reset();
    segments_ = {};
    reported_.clear();
    pending_ = Chunk();
    unlocked_ = {};
    locked_count_ = expected_count_;
    done_ = false;
    piece_rows_ = expected_count_ != 0 ? expected_count_ : kVectorRowsMax;
    HELIOS_TRY(query_.CountWork(plan::FallbackNode::kScanWork));
    if (query_.limits_work() && scan_.ordered && scan_.filter != nullptr &&
        make_steps_ == nullptr && !own_filter_.has_value()) {
      own_filter_.emplace(*scan_.filter, query_.eval);
    }
    for (const auto& filter : filters_) filter->Start();
    std::ranges::stable_sort(filters_, {},
                             [](const auto& filter) { return filter->build_row_count(); });
    for (size_t i = 0; i < filters_.size(); ++i) work_->row_filters[i] = filters_[i].get();
    if (make_steps_ != nullptr) {
      HELIOS_TRY(steps_, make_steps_());
    }
    HELIOS_TRY(slot_, SlotOf(query_, scan_));
    if (morsels_ != nullptr) return OpenShared();
    if (scan_.nearest.has_value()) return OpenNearest();
    HELIOS_TRY(Reach reach, FindReach());
    // An aggregate may have something to say of no rows.
    if (reach.ranges.empty() && steps_ == nullptr) {
      done_ = true;
      return Status::Ok();
    }
    // What others have stored under a lock, and this transaction has seen, may be older than that.
    takes_newer_ = !query_.context.has_locked_rows && TakesNewer(*query_.plan, query_.context) &&
                   scan_.skip_bounds.empty() && IsOnlyRead(*query_.plan, scan_);
    return OpenStream(std::move(reach.index), std::move(reach.entries), std::move(reach.ranges));
  }

  Status DoNext(Chunk* out) override {
    while (true) {
      *out = Chunk();
      if (done_) return Status::Ok();
      if (stream_ == nullptr) {
        HELIOS_TRY(bool more, NextMorsel());
        if (!more) return Status::Ok();
      }
      if (pending_.row_count() > 0) return TakePending(out);
      HELIOS_TRY(NameDamagedIndex(stream_->Next(out), scan_.index_name));
      if (exact_ != nullptr && out->row_count() > 0) exact_->Restore(out);
      if (scan_.nearest.has_value()) stats().nearest = stream_->nearest_report();
      NoteDropped();
      HELIOS_TRY(NoteSegments());
      if (query_.context.instrument) NoteGroups();
      if (own_filter_.has_value() && out->row_count() > 0) {
        HELIOS_TRY(FilterHere(out));
        if (out->row_count() == 0) continue;
      }
      if (out->row_count() > std::min<uint64_t>(query_.vector_rows, piece_rows_)) {
        pending_ = std::move(*out);
        pending_first_ = 0;
        return TakePending(out);
      }
      if (out->row_count() > 0) return Status::Ok();
      if (progress_ != nullptr && morsels_ != nullptr) ++progress_->ended_morsel_count;
      stream_.reset();
      segments_ = {};
      reported_.clear();
      if (!unlocked_.ranges.empty()) {
        locked_count_ *= 2;
        HELIOS_TRY(OpenStream(unlocked_.index, nullptr, std::exchange(unlocked_.ranges, {})));
      } else if (morsels_ == nullptr) {
        done_ = true;
      }
    }
  }

 private:
  // Foreign keys look for children under the lock of their parent.
  bool TakesLocks() const { return locks_ != nullptr && query_.newest_depth == 0; }

  // What has come from each data group since the last call.
  void NoteGroups() {
    std::vector<hidb::GroupReport> reports = stream_->group_reports();
    std::vector<hidb::GroupReport> news = reports;
    for (hidb::GroupReport& one : news) {
      const auto known = std::ranges::find(reported_, one.group, &hidb::GroupReport::group);
      if (known == reported_.end()) continue;
      one.row_count -= known->row_count;
      one.byte_count -= known->byte_count;
      one.call_us -= known->call_us;
    }
    reported_ = std::move(reports);
    AddReports(news, &stats().groups);
  }

  // What the stream has read since the last call.
  Status NoteSegments() {
    hidb::SegmentReport news;
    const hidb::SegmentReport before = std::exchange(segments_, stream_->segment_report());
    news.Add(segments_, before);
    stats().segments.Add(news, {});
    if (progress_ != nullptr && news.read_count + news.skipped_count > 0) {
      progress_->searched_count.fetch_add(news.read_count + news.skipped_count,
                                          std::memory_order_relaxed);
    }
    constexpr uint64_t kSegmentRowsForOne = 20;
    const uint64_t row_work = scan_.index != nullptr ? plan::FallbackNode::kIndexRowWork : 1;
    return query_.CountWork(
        static_cast<int64_t>(news.fetched_count * row_work + news.read_count / kSegmentRowsForOne));
  }

  // What storage has left out for want of a key.
  void NoteDropped() {
    uint64_t dropped_count = 0;
    for (const auto& filter : filters_) dropped_count += filter->dropped_count();
    stats().removed_rows += dropped_count - dropped_count_;
    dropped_count_ = dropped_count;
  }

  Status FilterHere(Chunk* rows) {
    auto passed = std::make_shared<Selection>();
    HELIOS_TRY(own_filter_->Select(*rows, passed.get()));
    stats().segments.removed_count += rows->row_count() - passed->size();
    if (passed->size() < rows->row_count()) rows->Slice(std::move(passed));
    return Status::Ok();
  }

  // Cuts a chunk into pieces, which grow from the expected number of rows to vector_rows.
  Status TakePending(Chunk* out) {
    const size_t count =
        std::min({query_.vector_rows, piece_rows_, pending_.row_count() - pending_first_});
    piece_rows_ = std::min(piece_rows_, kVectorRowsMax) * 2;
    *out = SliceRows(pending_, pending_first_, count);
    pending_first_ += count;
    if (pending_first_ == pending_.row_count()) pending_ = Chunk();
    return Status::Ok();
  }

  Status OpenNearest() {
    hidb::ScanRequest request = MakeRequest();
    HELIOS_TRY(AimAtNearest(query_, scan_, &request));
    auto stream = query_.context.storage->Scan(std::move(request));
    HELIOS_TRY(NameDamagedIndex(stream.status(), scan_.index_name));
    stream_ = std::move(*stream);
    return Status::Ok();
  }

  // By the entries of an inverted index.
  Result<Reach> FindEntries() {
    HELIOS_TRY(hidb::EntryQuery query, EvaluateSearch(*scan_.entries, *scan_.index, query_.eval));
    Reach reach;
    if (query.kind == hidb::EntryQuery::Kind::kNone) return reach;
    reach.ranges.emplace_back();
    if (query.kind == hidb::EntryQuery::Kind::kEvery) return reach;
    reach.index = scan_.index;
    reach.entries = std::make_shared<const hidb::EntryQuery>(std::move(query));
    return reach;
  }

  Reach GivenReach() const {
    Reach reach{scan_.given->index, scan_.given->ranges, scan_.given->entries};
    if (reach.entries != nullptr) reach.ranges.emplace_back();
    return reach;
  }

  // By the keys of a join above, where there are few, else by the scan's own bounds.
  Result<Reach> FindReach() {
    if (scan_.given != nullptr && !ReadsWholeTable(*scan_.given)) return GivenReach();
    if (scan_.entries != nullptr) return FindEntries();
    Reach reach{.index = scan_.index};
    double least_part = 0;
    for (const auto& filter : filters_) {
      std::vector<hidb::KeyRange> ranges;
      HELIOS_TRY(const bool are_few, filter->FindRanges(&ranges));
      if (!are_few) continue;
      // Of several joins the one whose keys take the least time, as a part of what the table takes.
      const double part =
          static_cast<double>(ranges.size()) / static_cast<double>(filter->keys().lookup_keys_max);
      if (reach.looked_up != nullptr && least_part <= part) continue;
      least_part = part;
      reach = {filter->keys().index, std::move(ranges), nullptr, &filter->keys()};
    }
    if (reach.looked_up != nullptr) {
      HELIOS_TRY(const bool are_few, LeadToFewRows(reach));
      if (!are_few) reach = {.index = scan_.index};
    }
    if (reach.looked_up == nullptr && !scan_.skip_bounds.empty()) {
      std::optional<QueryState::NewestScope> newest;
      if (TakesLocks()) {  // No other value of the first part may come.
        hidb::ScanRequest whole = MakeRequest();
        whole.ranges.emplace_back();
        HELIOS_TRY(locks_->Take(&whole));
        newest.emplace(query_);
      }
      HELIOS_TRY(reach.ranges, FindSkipRanges(query_, scan_));
    } else if (reach.looked_up == nullptr) {
      HELIOS_TRY(reach.ranges, EvaluateBounds(scan_, query_.eval));
    } else {
      const size_t bytes = reach.ranges.size() * JoinKeyFilter::kRangeBytes;
      stats().memory_bytes = std::max(stats().memory_bytes, bytes);
    }
    return reach;
  }

  // Whether the keys lead to as few rows as the planner thinks: a look at some of them tells.
  Result<bool> LeadToFewRows(const Reach& reach) {
    constexpr size_t kSampledKeys = 8;
    const size_t key_count = reach.ranges.size();
    if (key_count < 4 * kSampledKeys) return true;
    // A whole primary key leads to one row at most.
    const bool has_whole_keys = reach.index == nullptr &&
                                reach.looked_up->lookup.size() == scan_.layout->key_columns.size();
    if (has_whole_keys) return true;
    hidb::ScanRequest request;
    request.table = scan_.layout;
    request.index = reach.index;
    for (size_t sample = 0; sample < kSampledKeys; ++sample) {
      request.ranges.push_back(reach.ranges[sample * key_count / kSampledKeys]);
    }
    const uint64_t rows_max = reach.looked_up->lookup_rows_max * kSampledKeys / key_count;
    request.limit = rows_max + 1;
    request.view = scan_.given != nullptr ? scan_.given->view : query_.StatementView();
    request.context = &query_.eval;
    HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> rows,
               query_.context.storage->Scan(std::move(request)));
    uint64_t row_count = 0;
    Chunk chunk;
    do {
      HELIOS_TRY(rows->Next(&chunk));
      row_count += chunk.row_count();
    } while (chunk.row_count() > 0 && row_count <= rows_max);
    return row_count <= rows_max;
  }

  Status OpenStream(std::shared_ptr<const hidb::IndexLayout> index,
                    std::shared_ptr<const hidb::EntryQuery> entries,
                    std::vector<hidb::KeyRange> ranges) {
    hidb::ScanRequest request = MakeRequest();
    request.index = std::move(index);
    if (entries == nullptr) request.ranges = std::move(ranges);
    request.entries = std::move(entries);
    if (TakesLocks()) {
      unlocked_.index = request.index;
      HELIOS_TRY(unlocked_.ranges, locks_->Cut(steps_ == nullptr ? locked_count_ : 0, &request));
      HELIOS_TRY(locks_->Take(&request));
    }
    if (steps_ != nullptr) return OpenStepped(std::move(request));
    // Who asks for row keys locks the rows, and looks at them again.
    const bool is_exact = scan_.entries != nullptr && request.entries != nullptr &&
                          request.entries->is_exact && !request.with_row_key &&
                          work_->row_filters.empty();
    exact_ = is_exact ? std::make_unique<const ExactSearch>(scan_) : nullptr;
    if (is_exact) exact_->Reduce(&request);
    HELIOS_TRY(stream_, query_.context.storage->Scan(std::move(request)));
    return Status::Ok();
  }

  Status OpenStepped(hidb::ScanRequest request) {
    request.steps = steps_;
    // Steps may count on one group, which only a value of the shard key tells.
    if (scan_.shard_key.empty() || slot_.has_value()) {
      HELIOS_TRY(stream_, query_.context.storage->Scan(request));
      if (stream_ != nullptr) return Status::Ok();
    }
    // Storage cannot do it: the rows come here.
    StepExecutor executor({.workers = query_.context.workers,
                           .spill = query_.context.spill,
                           .operator_memory_bytes = query_.context.operator_memory_bytes});
    HELIOS_TRY(stream_,
               executor.Run(*query_.context.storage, std::move(request), /*groups=*/nullptr));
    return Status::Ok();
  }

  hidb::ScanRequest MakeRequest() {
    if (scan_.given != nullptr) {
      hidb::ScanRequest request = *scan_.given;
      request.takes_scaled = takes_scaled_;
      if (!work_->row_filters.empty()) request.work = work_;
      // Threads that share the rows read them at one moment.
      if (morsels_ != nullptr) request.view.takes_newer = false;
      return request;
    }
    hidb::ScanRequest request;
    request.table = scan_.layout;
    request.index = scan_.index;
    request.slot = slot_;
    request.reverse = scan_.reverse;
    request.any_order = !scan_.ordered && !scan_.has_ordered_chunks;
    request.columns = scan_.columns;
    request.unread_columns = scan_.unread_columns;
    if (scan_.with_writer) request.columns.push_back(hidb::kWriterColumn);
    request.with_row_key = scan_.with_row_key;
    request.takes_scaled = takes_scaled_;
    if (!own_filter_.has_value()) {
      request.filter = scan_.filter;
      request.limit = scan_.limit;
    }
    if (steps_ == nullptr) request.first_rows = expected_count_;
    if (!work_->empty()) request.work = work_;
    request.view = query_.StatementView();
    request.view.takes_newer = takes_newer_;
    request.context = &query_.eval;
    return request;
  }

  // Whether the rows come from several other servers.
  bool IsFar() const { return scan_.layout->shards != nullptr && scan_.given == nullptr; }
  size_t MorselCountMin() const { return worker_count_ * (IsFar() ? 1 : 4); }

  Status OpenShared() {
    std::lock_guard lock(morsels_->mutex);
    if (morsels_->opened) return Status::Ok();
    morsels_->opened = true;
    HELIOS_TRY(Reach reach, FindReach());
    morsels_->index = reach.index;
    morsels_->entries = reach.entries;
    // Those that came from elsewhere may be the keys of a join.
    const bool may_be_keys = scan_.given != nullptr && reach.ranges.size() > worker_count_ * 4;
    if (reach.looked_up != nullptr || reach.entries != nullptr || may_be_keys) {
      ShareOut(std::move(reach.ranges));
      return Status::Ok();
    }
    const hidb::SpaceId space = reach.index != nullptr ? reach.index->space : scan_.layout->space;
    const double rows = std::max(ScannedRows(query_, scan_), 1.0);
    // Each morsel of a table in data groups takes a call at each, with the keys of the joins above.
    const double morsel_rows =
        IsFar() ? kFarMorselRows * static_cast<double>(scan_.layout->shards->Groups().size())
                : kMorselRows;
    const size_t parts = std::max(static_cast<size_t>(rows / morsel_rows), MorselCountMin());
    for (const hidb::KeyRange& range : reach.ranges) {
      HELIOS_TRY(std::vector<hidb::KeyRange> cut,
                 query_.context.storage->SplitRange(
                     space, range, std::max<size_t>(parts / reach.ranges.size(), 1)));
      if (cut.empty()) cut.push_back(range);
      for (hidb::KeyRange& part : cut) morsels_->parts.push_back({std::move(part)});
    }
    return Status::Ok();
  }

  // Many small ranges: neighbours stay together.
  void ShareOut(std::vector<hidb::KeyRange> ranges) {
    const size_t part_ranges = ranges.size() / MorselCountMin() + 1;
    for (size_t first = 0; first < ranges.size(); first += part_ranges) {
      const size_t count = std::min(part_ranges, ranges.size() - first);
      const auto begin = std::make_move_iterator(ranges.begin() + static_cast<ptrdiff_t>(first));
      morsels_->parts.emplace_back(begin, begin + static_cast<ptrdiff_t>(count));
    }
  }

  Result<bool> NextMorsel() {
    std::vector<hidb::KeyRange> ranges;
    {
      std::lock_guard lock(morsels_->mutex);
      if (morsels_->next >= morsels_->parts.size()) {
        done_ = true;
        return false;
      }
      if (progress_ != nullptr) progress_->morsel_count = morsels_->parts.size();
      const size_t part = morsels_->next++;
      morsel_ = morsels_->places.empty() ? part : morsels_->places[part];
      ranges = std::move(morsels_->parts[part]);
    }
    HELIOS_TRY(OpenStream(morsels_->index, morsels_->entries, std::move(ranges)));
    return true;
  }

  const plan::ScanNode& scan_;
  const std::unique_ptr<ScanLocks> locks_ = ScanLocks::Make(query_, scan_);  // Null: it takes none.
  Reach unlocked_;  // What is left once about `locked_count_` more rows are read.
  uint64_t locked_count_ = 0;
  std::shared_ptr<Morsels> morsels_;  // Shared by the copies of a parallel scan; null: one thread.
  size_t worker_count_ = 1;
  size_t morsel_ = 0;  // The place of the one that is being read.
  std::vector<std::unique_ptr<JoinKeyFilter>> filters_;
  uint64_t dropped_count_ = 0;  // By them, as far as the statistics have it.
  const std::shared_ptr<hidb::PartialWork> work_ = std::make_shared<hidb::PartialWork>();
  std::optional<hidb::Slot> slot_;  // That all wanted rows have, if it is known.
  std::unique_ptr<hidb::ScanStream> stream_;
  std::vector<hidb::GroupReport> reported_;   // By the stream, when it was last asked.
  hidb::SegmentReport segments_;              // The same.
  std::unique_ptr<const ExactSearch> exact_;  // Null: all of the filter is needed.
  const MakeSteps make_steps_;
  std::shared_ptr<const hidb::ScanSteps> steps_;  // Null: none.
  Chunk pending_;
  size_t pending_first_ = 0;
  uint64_t expected_count_ = 0;
  size_t piece_rows_ = kVectorRowsMax;
  // Where work is limited: storage would not return before it has found a row that passes.
  std::optional<expr::Evaluator> own_filter_;
  bool done_ = false;
  bool takes_scaled_ = false;
  bool takes_newer_ = false;
};

}  // namespace

Status RequirePopulated(const plan::ScanNode& node) {
  if (node.layout->space != 0) return Status::Ok();
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("materialized view \"{}\" has not been populated", node.table_name)
      .Hint("Use the REFRESH MATERIALIZED VIEW command.");
}

// Where a value is NULL no row is wanted, and any slot will do to find that out. Where one cannot
// be computed, that matters only if there are rows.
Result<std::optional<hidb::Slot>> SlotOf(QueryState& query, const plan::ScanNode& node) {
  const std::optional<hidb::Slot> unknown;
  std::vector<KeyColumn> columns;
  std::string key;
  for (const expr::ExprPtr& expression : node.shard_key) {
    const Result<Value> value = expr::EvaluateConstant(*expression, query.eval);
    if (!value.ok()) return unknown;
    columns.emplace_back(expression->type, expression->physical, SortOrder{});
    HELIOS_TRY(AppendKey(columns.back(), *value, &key));
  }
  return columns.empty() ? unknown : hidb::SlotOfKey(columns, key);
}

Result<OperatorPtr> MakeScan(QueryState& query, const plan::ScanNode& node, ParallelGroup* group) {
  HELIOS_TRY(RequirePopulated(node));
  return std::make_unique<ScanOperator>(query, node, group);
}

Result<OperatorPtr> MakeSteppedScan(QueryState& query, const plan::ScanNode& node,
                                    MakeSteps make_steps) {
  HELIOS_TRY(RequirePopulated(node));
  return std::make_unique<ScanOperator>(query, node, /*group=*/nullptr, std::move(make_steps));
}

hidb::PartialWork* FindPartialWork(Operator& input) {
  auto* const scan = dynamic_cast<ScanOperator*>(&input);
  return scan == nullptr ? nullptr : scan->work();
}

void GiveMorsels(const plan::ScanNode& node, std::vector<GivenMorsel> morsels,
                 ParallelGroup& group) {
  const std::shared_ptr<Morsels> shared = group.Share<Morsels>(node);
  const std::lock_guard lock(shared->mutex);
  shared->Reset();
  shared->opened = true;
  for (GivenMorsel& morsel : morsels) {
    shared->parts.push_back(std::move(morsel.ranges));
    shared->places.push_back(morsel.place);
  }
}

Result<hidb::ScanRequest> RequestOf(QueryState& query, const plan::ScanNode& node) {
  HELIOS_TRY(RequirePopulated(node));
  // It never opens.
  const MakeSteps none = [] { return std::shared_ptr<const hidb::ScanSteps>(); };
  return ScanOperator(query, node, /*group=*/nullptr, none).Request();
}

Result<OperatorPtr> MakeFilteredScan(QueryState& query, const plan::ScanNode& node,
                                     hidb::RowFilter* filter, ParallelGroup* group) {
  HELIOS_TRY(RequirePopulated(node));
  auto scan = std::make_unique<ScanOperator>(query, node, group);
  scan->AddFilter(filter);
  return scan;
}

}  // namespace helios::exec
