#include "query/exec/internal/window.h"

#include <algorithm>
#include <numeric>

#include "common/types/compare.h"
#include "query/exec/internal/filtered_argument.h"
#include "query/exec/internal/row_buckets.h"

namespace helios::exec {

namespace {

bool NeedsPeers(const plan::WindowNode::Call& call) {
  using enum expr::WindowFunctionKind;
  const expr::WindowFunctionKind kind = call.window != nullptr ? call.window->kind : kFirstValue;
  if (kind == kRowNumber || kind == kLag || kind == kLead || kind == kNtile) return false;
  if (kind != kFirstValue && kind != kLastValue && kind != kNthValue) return true;
  return call.frame.mode != plan::WindowFrame::Mode::kRows ||
         call.frame.exclude != plan::WindowFrame::Exclude::kNone;
}

}  // namespace

WindowShape::WindowShape(const plan::WindowNode& node) {
  const plan::Node& child = *node.children[0];
  types = child.types;
  physicals = PhysicalsOf(child);
  child_width = static_cast<uint32_t>(types.size());
  stored_types = types;
  stored_physicals = physicals;
  places.resize(child_width);
  std::iota(places.begin(), places.end(), 0);
  auto add = [this](const expr::Expr& expression) {
    types.push_back(expression.type);
    physicals.push_back(expression.physical);
    if (expression.kind == expr::ExprKind::kColumn) {
      const uint32_t column = expr::As<expr::ColumnExpr>(expression).index;
      if (types[column].oid == expression.type.oid) return places.emplace_back(column);
    }
    computed.push_back(&expression);
    stored_types.push_back(expression.type);
    stored_physicals.push_back(expression.physical);
    return places.emplace_back(static_cast<uint32_t>(stored_types.size() - 1));
  };
  first_partition_key = child_width;
  partition_key_count = static_cast<uint32_t>(node.partition_by.size());
  for (const expr::ExprPtr& key : node.partition_by) sort_keys.push_back({add(*key), {}});
  first_order_key = static_cast<uint32_t>(types.size());
  order_key_count = static_cast<uint32_t>(node.order_by.size());
  for (const plan::SortKey& key : node.order_by) {
    sort_keys.push_back({add(*key.expression), {key.descending, key.nulls_first}});
  }
  for (const plan::WindowNode::Call& plan_call : node.calls) {
    Call call;
    call.first_argument = static_cast<uint32_t>(types.size());
    call.argument_count = static_cast<uint32_t>(plan_call.arguments.size());
    for (const expr::ExprPtr& argument : plan_call.arguments) {
      if (expr::ExprPtr guard = GuardByFilter(*argument, plan_call.filter.get())) {
        guarded.push_back(std::move(guard));
        add(*guarded.back());
      } else {
        add(*argument);
      }
      call.argument_types.push_back(argument->type);
    }
    if (plan_call.filter != nullptr) {
      call.filter = static_cast<int32_t>(types.size());
      add(*plan_call.filter);
    }
    needs_peers |= NeedsPeers(plan_call);
    calls.push_back(std::move(call));
  }
  for (size_t c = 0; c < types.size(); ++c) {
    compares.push_back(CompareFunctionOf(types[c].oid, physicals[c]));
  }
}

namespace {

// Results of a call that may be long are made for so many rows at a time, and chunks end once they
// hold so many bytes of them.
constexpr size_t kLongResultRows = 64;
constexpr size_t kResultBytesMax = 8 << 20;

// Copies of the operator share it. The first reads all rows into buckets, and each then takes
// buckets.
struct WindowInput : SharedState {
  void Reset() override {
    buckets.reset();
    next_bucket = 0;
  }

  std::unique_ptr<Source> source;
  bool is_shared = false;
  std::unique_ptr<RowBuckets> buckets;
  std::atomic<size_t> next_bucket = 0;
};

// OVER: sorts the input by partition and order, then works partition by partition, piece by piece.
// Small partitions are taken together until they fill some chunks.
class Window : public Operator {
 public:
  Window(QueryState& query, const plan::WindowNode& node, std::shared_ptr<WindowInput> input)
      : Operator(query, node),
        window_(node),
        shape_(node),
        input_(std::move(input)),
        rows_(query, shape_),
        results_reservation_(query.memory()) {
    for (size_t c = 0; c < node.calls.size(); ++c) {
      calls_.push_back(node.calls[c].aggregate != nullptr
                           ? MakeWindowAggregate(query, node, shape_, c, rows_)
                           : MakeWindowFunction(query, node, shape_, c, rows_));
      long_results_ |= PhysicalOf(node, shape_.child_width + c) == PhysicalType::kVarlen;
    }
  }

  uint64_t input_place() const override { return bucket_; }

 protected:
  Status DoOpen() override {
    sorter_.reset();
    pending_ = Chunk();
    pending_first_ = 0;
    rows_.Clear();
    given_ = 0;
    for (const auto& call : calls_) HELIOS_TRY(call->Open());
    if (!input_->is_shared) input_->Reset();
    if (input_->buckets != nullptr) return Status::Ok();
    HELIOS_TRY(input_->source->Open());
    return input_->is_shared ? FillBuckets() : Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    while (given_ >= rows_.size()) {
      if (sorter_ == nullptr) {
        bucket_ = input_->next_bucket++;
        if (bucket_ >= (input_->is_shared ? input_->buckets->bucket_count() : 1))
          return Status::Ok();
        HELIOS_TRY(SortBucket());
      }
      HELIOS_TRY(LoadBatch());
      if (rows_.size() == 0) sorter_.reset();
    }
    // Chunks stay within what lies in one vector of the rows.
    const WindowRows::Extent page = rows_.PageOf(given_);
    const size_t in_page = given_ - page.begin;
    const size_t rows_max = std::min(query_.vector_rows, page.end - given_);
    std::vector<Vector> results;
    for (size_t c = 0; c < calls_.size(); ++c) {
      const size_t column = shape_.child_width + c;
      results.emplace_back(window_.types[column], PhysicalOf(window_, column));
    }
    HELIOS_TRY(const size_t count, Compute(rows_max, &results));
    auto selection = std::make_shared<Selection>(count);
    for (size_t i = 0; i < count; ++i) {
      (*selection)[i] = static_cast<SelectionIndex>(in_page + i);
    }
    for (uint32_t c = 0; c < shape_.child_width; ++c) {
      HELIOS_TRY(Vector column, rows_.PageColumn(given_, c));
      out->AddColumn(in_page == 0 ? std::move(column) : Vector::Dictionary(column, selection));
    }
    for (Vector& result : results) out->AddColumn(std::move(result));
    out->SetRowCount(count);
    given_ += count;
    return Status::Ok();
  }

 private:
  // Hands over the rows of the input, with the computed columns.
  Status ReadInput(const std::function<Status(size_t worker, const Chunk& rows)>& take) {
    while (computed_.size() < input_->source->worker_count()) {
      Expressions& own = computed_.emplace_back();
      for (const expr::Expr* expression : shape_.computed) own.Add(*expression, query_.eval);
    }
    return input_->source->ForEach([&](size_t worker, Chunk& rows) -> Status {
      Chunk computed;
      HELIOS_TRY(computed_[worker].Evaluate(rows, &computed));
      for (Vector& column : computed.columns()) rows.AddColumn(std::move(column));
      return take(worker, rows);
    });
  }

  Status FillBuckets() {
    input_->buckets = std::make_unique<RowBuckets>(query_, input_->source->worker_count(),
                                                   window_.children[0]->estimated_rows);
    HELIOS_TRY(ReadInput([this](size_t worker, const Chunk& rows) {
      std::vector<const Vector*> keys(shape_.partition_key_count);
      for (size_t i = 0; i < keys.size(); ++i) keys[i] = &rows.column(shape_.sort_keys[i].column);
      return input_->buckets->Add(worker, input_->source->input_place(worker), rows, keys);
    }));
    stats().spilled_bytes += input_->buckets->spilled_bytes();
    return Status::Ok();
  }

  Status SortBucket() {
    sorter_ = std::make_unique<Sorter>(query_, shape_.stored_types, shape_.stored_physicals,
                                       shape_.sort_keys);
    HELIOS_TRY(input_->is_shared
                   ? input_->buckets->Drain(
                         bucket_, [this](const Chunk& rows) { return sorter_->Add(rows); })
                   : ReadInput([this](size_t, const Chunk& rows) { return sorter_->Add(rows); }));
    HELIOS_TRY(sorter_->Finish());
    stats().memory_bytes = std::max(stats().memory_bytes, sorter_->memory_bytes());
    stats().spilled_bytes += sorter_->spilled_bytes();
    return Status::Ok();
  }

  // Takes whole partitions until some chunks are full.
  Status LoadBatch() {
    rows_.Clear();
    partition_starts_.clear();
    next_partition_ = 0;
    given_ = 0;
    while (true) {
      if (pending_first_ >= pending_.row_count()) {
        HELIOS_TRY(query_.CheckCanceled());
        before_ = std::move(pending_);
        HELIOS_TRY(sorter_->Next(shape_.stored_types.size(), query_.vector_rows, &pending_));
        pending_first_ = 0;
        if (pending_.row_count() == 0) break;
      }
      const size_t first = pending_first_;
      const bool full = TakePartitions();
      HELIOS_TRY(rows_.Append(pending_, first, pending_first_ - first));
      if (full) break;
    }
    partition_starts_.push_back(rows_.size());
    stats().spilled_bytes += rows_.spilled_bytes();
    return Status::Ok();
  }

  // Moves past the rows of the pending chunk that belong to this batch; true: some do not.
  bool TakePartitions() {
    const size_t first = pending_first_;
    while (pending_first_ < pending_.row_count()) {
      const size_t rows = rows_.size() + (pending_first_ - first);
      if (rows == 0 || !SamePartition()) {
        if (rows >= 4 * query_.vector_rows) return true;
        partition_starts_.push_back(rows);
      }
      const size_t row = pending_first_;
      pending_first_ = FirstNotBefore(row + 1, pending_.row_count(), row + 1, [&](size_t other) {
        return SameRow(shape_, pending_, row, pending_, other, shape_.first_partition_key,
                       shape_.partition_key_count);
      });
    }
    return false;
  }

  // Whether the next pending row belongs to the partition of the row before it.
  bool SamePartition() const {
    const bool has_before = pending_first_ > 0;
    const Chunk& before = has_before ? pending_ : before_;
    const size_t row = (has_before ? pending_first_ : before_.row_count()) - 1;
    return SameRow(shape_, before, row, pending_, pending_first_, shape_.first_partition_key,
                   shape_.partition_key_count);
  }

  // Runs the calls for the next rows, at most `rows_max`; returns for how many.
  Result<size_t> Compute(size_t rows_max, std::vector<Vector>* results) {
    size_t done = 0;
    size_t bytes = 0;
    while (done < rows_max && bytes < kResultBytesMax) {
      HELIOS_TRY(query_.CheckCanceled());
      const size_t row = given_ + done;
      if (row == partition_starts_[next_partition_]) HELIOS_TRY(StartPartition());
      piece_.begin = row;
      piece_.end = std::min(given_ + rows_max, piece_.partition_end);
      if (long_results_) piece_.end = std::min(piece_.end, row + kLongResultRows);
      if (shape_.needs_peers) FindPeers();
      bytes = 0;
      for (size_t c = 0; c < calls_.size(); ++c) {
        Vector& result = (*results)[c];
        HELIOS_TRY(calls_[c]->Run(piece_, WindowResult(&result, given_)));
        if (result.physical() == PhysicalType::kVarlen) bytes += result.heap().allocated_bytes();
      }
      HELIOS_TRY(rows_.status());
      done = piece_.end - given_;
    }
    if (long_results_) HELIOS_TRY(results_reservation_.Resize(bytes));
    return done;
  }

  Status StartPartition() {
    piece_.partition_begin = partition_starts_[next_partition_];
    piece_.partition_end = partition_starts_[++next_partition_];
    peers_ = {piece_.partition_begin, piece_.partition_begin, SIZE_MAX};
    for (const auto& call : calls_) {
      HELIOS_TRY(call->StartPartition(piece_.partition_begin, piece_.partition_end));
    }
    return Status::Ok();
  }

  void FindPeers() {
    piece_.peers.clear();
    for (size_t row = piece_.begin; row < piece_.end; ++row) {
      if (row == peers_.end) {
        // The first group of a partition follows the group before all.
        peers_ = {row, PeerEnd(shape_, rows_, row, piece_.partition_end), peers_.group + 1};
      }
      piece_.peers.push_back(peers_);
    }
  }

  const plan::WindowNode& window_;
  const WindowShape shape_;
  const std::shared_ptr<WindowInput> input_;
  std::vector<Expressions> computed_;  // By worker of the input.
  size_t bucket_ = 0;
  std::unique_ptr<Sorter> sorter_;

  Chunk pending_;  // Sorted rows, from `pending_first_` on not taken yet.
  size_t pending_first_ = 0;
  Chunk before_;  // The sorted rows before `pending_`.
  WindowRows rows_;
  std::vector<size_t> partition_starts_;  // Of each partition of `rows_`, then the end.
  size_t next_partition_ = 0;
  std::vector<std::unique_ptr<WindowCall>> calls_;
  bool long_results_ = false;
  WindowPiece piece_;
  WindowPiece::Peers peers_{};  // Of the newest row.
  MemoryReservation results_reservation_;
  size_t given_ = 0;
};

}  // namespace

OperatorPtr MakeWindow(QueryState& query, const plan::WindowNode& node, OperatorPtr child) {
  auto input = std::make_shared<WindowInput>();
  input->source = std::make_unique<Source>(query, std::move(child));
  return std::make_unique<Window>(query, node, std::move(input));
}

Result<OperatorPtr> MakeWindow(QueryState& query, const plan::WindowNode& node,
                               ParallelGroup* group, const Source::BuildCopy& build) {
  auto input = group != nullptr ? group->Share<WindowInput>(node) : std::make_shared<WindowInput>();
  if (input->source == nullptr) {
    input->is_shared = group != nullptr;
    HELIOS_TRY(input->source, Source::Make(query, *node.children[0], input->is_shared, build));
  }
  return std::make_unique<Window>(query, node, std::move(input));
}

}  // namespace helios::exec
