// The operator of GROUP BY and of plain aggregates.

#include <algorithm>

#include "common/expr/any_thread.h"
#include "query/exec/internal/hash_aggregation.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/run_aggregate.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {
namespace {

// The input and its groups. Copies of the operator share them, and each gives some of the groups.
struct SharedGroups : SharedState {
  void Reset() override { aggregation.reset(); }

  std::unique_ptr<Source> source;
  std::unique_ptr<const AggregateShape> shape;
  std::vector<Expressions> expressions;          // By worker of the source.
  std::unique_ptr<HashAggregation> aggregation;  // Null: the input is not read yet.
};

class Aggregate : public Operator {
 public:
  Aggregate(QueryState& query, const plan::AggregateNode& node,
            std::shared_ptr<SharedGroups> groups, bool has_copies)
      : Operator(query, node),
        aggregate_(node),
        groups_(std::move(groups)),
        has_copies_(has_copies) {}

 protected:
  Status DoOpen() override {
    reader_ = {};
    if (!has_copies_) groups_->Reset();
    if (groups_->aggregation != nullptr) return Status::Ok();
    HELIOS_TRY(groups_->source->Open());
    // The first copy reads the input for all.
    return has_copies_ ? Consume() : Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    if (groups_->aggregation == nullptr) HELIOS_TRY(Consume());
    HELIOS_TRY(groups_->aggregation->Next(&reader_, out));
    if (query_.context.instrument)
      stats().spilled_bytes += groups_->aggregation->TakeSpilledBytes();
    return Status::Ok();
  }

 private:
  Status Consume() {
    Source& source = *groups_->source;
    groups_->aggregation =
        std::make_unique<HashAggregation>(query_, *groups_->shape, source.worker_count());
    HashAggregation& aggregation = *groups_->aggregation;
    const uint64_t wanted_count = aggregate_.group_count_max;
    HELIOS_TRY(source.ForEach([&](size_t worker, Chunk& rows) -> Status {
      Chunk wide;
      HELIOS_TRY(groups_->expressions[worker].Evaluate(rows, &wide));
      HELIOS_TRY(aggregation.Consume(worker, wide));
      if (wanted_count != 0 && aggregation.group_count(worker) >= wanted_count) source.Stop();
      return Status::Ok();
    }));
    HELIOS_TRY(aggregation.Finish(/*has_one_reader=*/!has_copies_));
    stats().memory_bytes = std::max(stats().memory_bytes, aggregation.memory_bytes());
    return Status::Ok();
  }

  const plan::AggregateNode& aggregate_;
  const std::shared_ptr<SharedGroups> groups_;
  const bool has_copies_;
  HashAggregation::Reader reader_;
};

}  // namespace

Result<OperatorPtr> MakeAggregate(QueryState& query, const plan::AggregateNode& node,
                                  ParallelGroup* group) {
  // Copies must agree, although the estimate of a table's rows may change while they are made.
  const SharedState* const known = group != nullptr ? group->states[&node].get() : nullptr;
  const bool has_runs = known == nullptr ? CanAggregateRuns(query, node)
                                         : dynamic_cast<const SharedGroups*>(known) == nullptr;
  if (has_runs) return MakeRunAggregate(query, node, group);
  std::shared_ptr<SharedGroups> groups =
      group != nullptr ? group->Share<SharedGroups>(node) : std::make_shared<SharedGroups>();
  if (groups->source == nullptr) {
    bool may_share = AggregateShape::CanShare(node);
    plan::ForEachExpr(node, [&may_share](const expr::Expr& expression) {
      may_share = may_share && expr::IsForAnyThread(expression);
    });
    HELIOS_TRY(groups->source, Source::Make(query, *node.children[0], may_share));
    groups->source->TakeScaled();
    const size_t worker_count = groups->source->worker_count();
    groups->shape = std::make_unique<const AggregateShape>(node, /*is_shared=*/worker_count > 1);
    while (groups->expressions.size() < worker_count) {
      groups->expressions.push_back(groups->shape->MakeExpressions(query.eval));
    }
  }
  return std::make_unique<Aggregate>(query, node, std::move(groups), group != nullptr);
}

OperatorPtr MakeAggregate(QueryState& query, const plan::AggregateNode& node, OperatorPtr input) {
  auto groups = std::make_shared<SharedGroups>();
  groups->source = std::make_unique<Source>(query, std::move(input));
  groups->shape = std::make_unique<const AggregateShape>(node, /*is_shared=*/false);
  groups->expressions.push_back(groups->shape->MakeExpressions(query.eval));
  return std::make_unique<Aggregate>(query, node, std::move(groups), /*has_copies=*/false);
}

}  // namespace helios::exec
