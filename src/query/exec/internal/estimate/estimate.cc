// Online aggregation (Hellerstein, Haas and Wang, SIGMOD 1997), in rounds. For each round, the
// copies of the input are opened anew with the morsels of that round. They keep the tables of their
// joins. An answer comes only when all units of its round are read: quick units would otherwise
// count more often than slow ones.

#include "query/exec/internal/estimate/estimate.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/expr/any_thread.h"
#include "common/sys/randomness.h"
#include "query/exec/internal/estimate/answer.h"
#include "query/exec/internal/estimate/unit_groups.h"
#include "query/exec/internal/estimate/unit_order.h"
#include "query/exec/worker_pool.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {
namespace {

// Whether the node is meant to drop rows. A join by keys alone mostly looks each row's partner up.
bool MayDropRows(const plan::Node& node) {
  if (node.kind == plan::NodeKind::kScan) {
    const auto& scan = static_cast<const plan::ScanNode&>(node);
    return scan.filter != nullptr || !scan.bounds.empty();
  }
  if (node.kind == plan::NodeKind::kJoin) {
    const auto& join = static_cast<const plan::JoinNode&>(node);
    const bool gives_pairs =
        join.join_type == plan::JoinType::kInner || join.join_type == plan::JoinType::kLeft;
    if (!gives_pairs || join.condition != nullptr) return true;
  }
  return node.kind == plan::NodeKind::kFilter ||
         std::ranges::any_of(node.children, [](const auto& child) { return MayDropRows(*child); });
}

class Estimate : public Operator {
 public:
  Estimate(QueryState& query, const plan::EstimateNode& node)
      : Operator(query, node),
        estimate_(node),
        partial_(static_cast<const plan::AggregateNode&>(*node.children[0])),
        input_(*partial_.children[0]),
        shape_(partial_, /*is_shared=*/false),
        bounds_(node.confidence),
        so_far_(query.memory(), query.context.spill, query.context.operator_memory_bytes) {}

  Status Build() {
    bool is_shared = query_.context.workers != nullptr && IsParallelSafe(input_) &&
                     PipelineRows(query_, input_) >= query_.context.parallel_rows_min;
    plan::ForEachExpr(partial_, [&is_shared](const expr::Expr& expression) {
      is_shared = is_shared && expr::IsForAnyThread(expression);
    });
    group_.worker_count = is_shared ? query_.context.workers->worker_count() : 1;
    workers_.resize(group_.worker_count);
    for (Worker& worker : workers_) {
      HELIOS_TRY(worker.input, BuildOperator(query_, input_, &group_));
      worker.input->TakeScaled();
      worker.groups = std::make_unique<UnitGroups>(query_, estimate_, shape_);
    }
    query_.work_tables[plan::EstimateNode::kWorkTable] = &so_far_;
    HELIOS_TRY(rest_, BuildOperator(query_, *estimate_.children[1]));
    return Status::Ok();
  }

 protected:
  Status DoOpen() override {
    std::atomic<uint64_t>* const state = query_.eval.random_state;
    const uint64_t seed = state == nullptr ? sys::SecureRandom64() : state->fetch_add(1);
    HELIOS_TRY(order_, UnitOrder::Make(query_, input_, seed));
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    if (order_.is_through()) return Status::Ok();
    const int64_t begun_us = query_.context.clock->MonotonicMicros();
    HELIOS_TRY(ReadRound());
    HELIOS_TRY(std::string result, MakeResult());
    elapsed_us_ += query_.context.clock->MonotonicMicros() - begun_us;
    const double share = order_.is_through() ? 1
                                             : static_cast<double>(order_.read_count()) /
                                                   static_cast<double>(order_.unit_count());
    out->AddColumn(Value::Int4(++answer_count_).ToConstant());
    out->AddColumn(Value::Float8(share).ToConstant());
    out->AddColumn(Value::Bool(order_.is_through()).ToConstant());
    out->AddColumn(Value::Float8(static_cast<double>(elapsed_us_) / 1000).ToConstant());
    out->AddColumn(Value::Bytes({type_oid::kJson}, std::move(result)).ToConstant());
    out->SetRowCount(1);
    return Status::Ok();
  }

 private:
  struct Worker {
    OperatorPtr input;
    std::unique_ptr<UnitGroups> groups;
  };

  Status ReadRound() {
    order_.BeginRound(group_);
    for (Worker& worker : workers_) {
      HELIOS_TRY(worker.input->Open());
      // Such a join takes all rows of the large table before it gives any.
      if (!group_.first_only) continue;
      return Error(ErrorCode::kOutOfMemory)
          .Message("the small tables of an estimate do not fit into memory")
          .Hint("Raise work_mem.");
    }
    const auto read = [this](size_t index) -> Status {
      Worker& worker = workers_[index];
      for (Chunk rows;;) {
        HELIOS_TRY(worker.input->Next(&rows));
        if (rows.row_count() == 0) return worker.groups->EndUnit();
        HELIOS_TRY(worker.groups->Consume(rows, UnitOrder::UnitAt(worker.input->input_place())));
      }
    };
    return workers_.size() == 1 ? read(0) : query_.context.workers->Run(workers_.size(), read);
  }

  // If all units so far gave equally many rows to one group, then conditions and groups follow the
  // order of the table. They may well leave nothing of another unit.
  bool MayHaveEmptyUnits(size_t group_count) const {
    UnitGroups::UnitRows all;
    for (const Worker& worker : workers_) {
      const UnitGroups::UnitRows& own = worker.groups->unit_rows();
      all = {all.unit_count + own.unit_count, std::min(all.least, own.least),
             std::max(all.greatest, own.greatest)};
    }
    const auto has_filter = [](const auto& call) { return call.filter != nullptr; };
    return all.least == all.greatest &&
           (MayDropRows(input_) || std::ranges::any_of(partial_.calls, has_filter) ||
            (!partial_.groups.empty() && group_count == 1));
  }

  Result<std::string> MakeResult() {
    EstimateAnswer answer(query_, estimate_, shape_, bounds_);
    so_far_.Clear();
    for (Worker& worker : workers_) {
      HELIOS_TRY(
          worker.groups->ForEachChunk([&](const Chunk& totals, std::span<Tally> tallies) -> Status {
            HELIOS_TRY(so_far_.Append(totals));
            return answer.AddTallies(totals, tallies);
          }));
    }
    std::optional<BoundsMaker::Sample> sample;
    if (!order_.is_through()) {
      sample = {order_.read_count(), order_.unit_count(), MayHaveEmptyUnits(answer.group_count())};
    }
    HELIOS_TRY(rest_->Open());
    for (Chunk rows;;) {
      HELIOS_TRY(rest_->Next(&rows));
      if (rows.row_count() == 0) return answer.Finish();
      HELIOS_TRY(answer.AddRows(rows, sample));
    }
  }

  const plan::EstimateNode& estimate_;
  const plan::AggregateNode& partial_;
  const plan::Node& input_;
  const AggregateShape shape_;
  BoundsMaker bounds_;
  UnitOrder order_;
  ParallelGroup group_;
  std::vector<Worker> workers_;
  ChunkBuffer so_far_;  // The groups of all workers.
  OperatorPtr rest_;    // Makes the query's rows of them.
  int32_t answer_count_ = 0;
  int64_t elapsed_us_ = 0;
};

}  // namespace

Result<OperatorPtr> MakeEstimate(QueryState& query, const plan::EstimateNode& node) {
  auto estimate = std::make_unique<Estimate>(query, node);
  HELIOS_TRY(estimate->Build());
  return estimate;
}

}  // namespace helios::exec
