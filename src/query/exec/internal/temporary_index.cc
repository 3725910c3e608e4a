#include "query/exec/internal/temporary_index.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "common/expr/any_thread.h"
#include "query/exec/internal/dependencies.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/row_index.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/scan_locks.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {
namespace {

// Building the index takes about as long as so many scans.
constexpr uint32_t kRunsWithoutIndex = 16;

// The conjuncts of a filter, by what they need.
struct CorrelatedFilter {
  std::vector<expr::ExprPtr> inner_keys;  // Over the rows.
  std::vector<expr::ExprPtr> outer_keys;  // What they equal, without columns.
  expr::ExprPtr independent;              // Those without outer values. Null: none.
  expr::ExprPtr correlated;               // The others, with the equalities.
};

struct ValueUses {
  bool columns = false;
  bool outer_values = false;
};

ValueUses FindValueUses(const expr::Expr& root, const plan::Plan& plan) {
  ValueUses uses;
  expr::Walk(root, [&](const expr::Expr& part) {
    uses.columns |= part.kind == expr::ExprKind::kColumn;
    uses.outer_values |= part.kind == expr::ExprKind::kParameter &&
                         expr::As<expr::ParameterExpr>(part).slot >= plan.statement_parameter_count;
    return true;
  });
  return uses;
}

// None: no equality with an outer value is among the conjuncts.
std::optional<CorrelatedFilter> SplitCorrelated(const expr::Expr& filter, const plan::Plan& plan) {
  if (!FindValueUses(filter, plan).outer_values || !expr::IsForAnyThread(filter))
    return std::nullopt;
  CorrelatedFilter split;
  std::vector<expr::ExprPtr> independent;
  std::vector<expr::ExprPtr> correlated;
  for (expr::ExprPtr& conjunct : plan::SplitAnd(filter.Clone())) {
    for (size_t side = 0; side < 2 && IsHashableEquality(*conjunct); ++side) {
      const ValueUses inner = FindValueUses(*conjunct->children[side], plan);
      const ValueUses outer = FindValueUses(*conjunct->children[1 - side], plan);
      if (!inner.columns || inner.outer_values || outer.columns || !outer.outer_values) continue;
      split.inner_keys.push_back(conjunct->children[side]->Clone());
      split.outer_keys.push_back(conjunct->children[1 - side]->Clone());
    }
    (FindValueUses(*conjunct, plan).outer_values ? correlated : independent)
        .push_back(std::move(conjunct));
  }
  if (split.inner_keys.empty()) return std::nullopt;
  split.independent = plan::JoinAnd(std::move(independent));
  split.correlated = plan::JoinAnd(std::move(correlated));
  return split;
}

// Of SQLSTATE class 22: a value has caused it, which another order of the conditions may not meet.
bool IsCausedByValue(const Status& error) { return SqlState(error.code()).starts_with("22"); }

Status KeepWhere(expr::Evaluator& condition, Chunk* rows) {
  auto passed = std::make_shared<Selection>();
  HELIOS_TRY(condition.Select(*rows, passed.get()));
  if (passed->size() < rows->row_count()) rows->Slice(std::move(passed));
  return Status::Ok();
}

// Gives the rows of the node out of the index.
class IndexLookup : public Operator {
 public:
  // `limit`: of each run; 0: none.
  IndexLookup(QueryState& query, const plan::Node& node, CorrelatedFilter filter, uint64_t limit)
      : Operator(query, node),
        filter_(std::move(filter)),
        limit_(limit == 0 ? UINT64_MAX : limit),
        outer_keys_(filter_.outer_keys, query.eval),
        correlated_(*filter_.correlated, query.eval) {}

  bool is_built() const { return index_ != nullptr; }
  void ExpectRows(uint64_t row_count) override { expected_count_ = row_count; }

  // Leaves it unbuilt if memory is short.
  Status Build(Operator& input) {
    auto index = std::make_unique<RowIndex>(query_, node_);
    Expressions inner_keys(filter_.inner_keys, query_.eval);
    std::optional<expr::Evaluator> independent;
    if (filter_.independent != nullptr) independent.emplace(*filter_.independent, query_.eval);
    HELIOS_TRY(input.Open());
    for (Chunk rows;;) {
      HELIOS_TRY(input.Next(&rows));
      if (rows.row_count() == 0) break;
      if (independent.has_value()) HELIOS_TRY(KeepWhere(*independent, &rows));
      if (rows.row_count() == 0) continue;
      Chunk keys;
      HELIOS_TRY(inner_keys.Evaluate(rows, &keys));
      if (!index->Add(rows, keys)) return Status::Ok();
    }
    index->Finish();
    index_ = std::move(index);
    return Status::Ok();
  }

  // Finds the rows of the present outer values. Call it before Open.
  Status Seek() {
    Chunk keys;
    HELIOS_TRY(outer_keys_.Evaluate(OneRow(), &keys));
    next_ = HasNull(keys, 0) ? nullptr : index_->FindFirst(RowIndex::Hash(keys)[0]);
    return Status::Ok();
  }

 protected:
  Status DoOpen() override {
    stats().memory_bytes = index_->bytes();
    rows_left_ = limit_;
    piece_rows_ = expected_count_ != 0 ? expected_count_ : kVectorRowsMax;
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    while (next_ != nullptr && rows_left_ > 0) {
      const uint64_t count_max = std::min({query_.vector_rows, piece_rows_, rows_left_});
      piece_rows_ = std::min(piece_rows_, kVectorRowsMax) * 4;
      found_.clear();
      for (; next_ != nullptr && found_.size() < count_max; next_ = RowIndex::FindNext(next_)) {
        found_.push_back(next_);
      }
      *out = index_->Gather(found_);
      HELIOS_TRY(KeepWhere(correlated_, out));
      rows_left_ -= out->row_count();
      if (out->row_count() > 0) return Status::Ok();
    }
    *out = Chunk();
    return Status::Ok();
  }

 private:
  const CorrelatedFilter filter_;
  const uint64_t limit_;
  Expressions outer_keys_;
  expr::Evaluator correlated_;
  std::unique_ptr<RowIndex> index_;
  const char* next_ = nullptr;
  std::vector<const char*> found_;
  uint64_t expected_count_ = 0;
  uint64_t piece_rows_ = 0;
  uint64_t rows_left_ = 0;
};

// Chooses, for each run, between the node's own operator and the index.
class IndexSwitch : public Operator {
 public:
  IndexSwitch(QueryState& query, const plan::Node& node, ParallelGroup* group, OperatorPtr plain,
              CorrelatedFilter filter, uint64_t limit)
      : Operator(query, node),
        group_(group),
        plain_(std::move(plain)),
        lookup_(query, node, std::move(filter), limit) {
    Hide();
  }

  void TakeScaled() override { plain_->TakeScaled(); }
  void ExpectRows(uint64_t row_count) override {
    plain_->ExpectRows(row_count);
    lookup_.ExpectRows(row_count);
  }
  uint64_t input_place() const override { return running_->input_place(); }

 protected:
  // What gives the rows for the index. Null: they are not the same in each run, or not known to
  // end.
  virtual Result<Operator*> FindInput() = 0;
  bool has_ended_once() const { return has_ended_once_; }

  Status DoOpen() override {
    running_ = plain_.get();
    if (++run_count_ == kRunsWithoutIndex && group_ != nullptr) group_->wants_first_only = true;
    const bool is_alone = group_ == nullptr || group_->first_only;
    if (run_count_ > kRunsWithoutIndex && is_alone && query_.newest_depth == 0 &&
        !query_.limits_work()) {
      if (!has_tried_) HELIOS_TRY(TryToBuild());
      // The plain way tells whether an outer key that fails is needed at all.
      if (lookup_.is_built() && lookup_.Seek().ok()) running_ = &lookup_;
    }
    return running_->Open();
  }

  Status DoNext(Chunk* out) override {
    HELIOS_TRY(running_->Next(out));
    has_ended_once_ |= out->row_count() == 0;
    return Status::Ok();
  }

 private:
  Status TryToBuild() {
    HELIOS_TRY(Operator* const input, FindInput());
    if (input == nullptr) return Status::Ok();
    has_tried_ = true;
    Status status = lookup_.Build(*input);
    if (!lookup_.is_built() && group_ != nullptr) group_->wants_first_only = false;
    return status.ok() || IsCausedByValue(status) ? Status::Ok() : std::move(status);
  }

  ParallelGroup* const group_;
  const OperatorPtr plain_;
  IndexLookup lookup_;
  Operator* running_ = plain_.get();
  uint64_t run_count_ = 0;
  bool has_tried_ = false;
  bool has_ended_once_ = false;
};

class ScanWithIndex : public IndexSwitch {
 public:
  // `input`: the operator of `whole`.
  ScanWithIndex(QueryState& query, const plan::ScanNode& node, ParallelGroup* group,
                OperatorPtr plain, CorrelatedFilter filter, std::unique_ptr<plan::ScanNode> whole,
                OperatorPtr input)
      : IndexSwitch(query, node, group, std::move(plain), std::move(filter), node.limit),
        whole_(std::move(whole)),
        input_(std::move(input)) {}

 protected:
  Result<Operator*> FindInput() override { return input_.get(); }

 private:
  const std::unique_ptr<plan::ScanNode> whole_;
  const OperatorPtr input_;
};

class FilterWithIndex : public IndexSwitch {
 public:
  FilterWithIndex(QueryState& query, const plan::FilterNode& node, OperatorPtr plain,
                  CorrelatedFilter filter, Operator& input)
      : IndexSwitch(query, node, /*group=*/nullptr, std::move(plain), std::move(filter),
                    /*limit=*/0),
        input_(input) {}

 protected:
  Result<Operator*> FindInput() override {
    if (!is_fixed_.has_value()) {
      const Dependencies needs = FindDependencies(query_, input_.node());
      is_fixed_ = needs.slots.empty() && !needs.is_volatile && !needs.reads_round;
    }
    return *is_fixed_ && has_ended_once() ? &input_ : nullptr;
  }

 private:
  Operator& input_;
  std::optional<bool> is_fixed_;
};

bool ReadsAllRowsPlainly(QueryState& query, const plan::ScanNode& scan) {
  return scan.filter != nullptr && scan.index == nullptr && scan.bounds.empty() &&
         scan.skip_bounds.empty() && scan.shard_key.empty() && scan.given == nullptr &&
         !scan.with_row_key && scan.unread_columns.empty() &&
         ScanLocks::Make(query, scan) == nullptr;
}

std::unique_ptr<plan::ScanNode> CopyWithFilter(const plan::ScanNode& scan, expr::ExprPtr filter) {
  auto copy = std::make_unique<plan::ScanNode>();
  copy->types = scan.types;
  copy->physicals = scan.physicals;
  copy->table = scan.table;
  copy->table_name = scan.table_name;
  copy->layout = scan.layout;
  copy->columns = scan.columns;
  copy->with_writer = scan.with_writer;
  copy->reverse = scan.reverse;
  copy->ordered = scan.ordered || scan.has_ordered_chunks;
  copy->filter = std::move(filter);
  return copy;
}

}  // namespace

Result<OperatorPtr> WithTemporaryIndex(QueryState& query, const plan::ScanNode& node,
                                       ParallelGroup* group, OperatorPtr plain) {
  if (!ReadsAllRowsPlainly(query, node)) return plain;
  std::optional<CorrelatedFilter> filter = SplitCorrelated(*node.filter, *query.plan);
  if (!filter.has_value()) return plain;
  std::unique_ptr<plan::ScanNode> whole = CopyWithFilter(node, std::move(filter->independent));
  HELIOS_TRY(OperatorPtr input, MakeScan(query, *whole, /*group=*/nullptr));
  input->Hide();
  return std::make_unique<ScanWithIndex>(query, node, group, std::move(plain), std::move(*filter),
                                         std::move(whole), std::move(input));
}

OperatorPtr WithTemporaryIndex(QueryState& query, const plan::FilterNode& node, Operator& input,
                               OperatorPtr plain) {
  if (input.node().kind != plan::NodeKind::kCteScan) return plain;
  std::optional<CorrelatedFilter> filter = SplitCorrelated(*node.predicate, *query.plan);
  if (!filter.has_value()) return plain;
  return std::make_unique<FilterWithIndex>(query, node, std::move(plain), std::move(*filter),
                                           input);
}

}  // namespace helios::exec
