// The rows of a group are neighbours: a run. A run that begins and ends inside a chunk is a whole
// group, so its result leaves at once, without hash and table. The first and the last run of a
// chunk may go on in another one, also of another thread. Those go into a hash aggregation, whose
// groups come last.

#include "query/exec/internal/run_aggregate.h"

#include <algorithm>
#include <atomic>
#include <numeric>

#include "common/types/selection.h"
#include "query/exec/internal/hash_aggregation.h"
#include "query/exec/internal/parallel.h"

namespace helios::exec {
namespace {

// Sets `begins[row]` where the key differs from that of the row before. Requires: no NULLs.
template <typename T>
void MarkBegins(const Vector& key, size_t row_count, uint8_t* __restrict begins) {
  const T* __restrict const values = key.Data<T>();
  if (key.kind() == VectorKind::kFlat) {
    for (size_t row = 1; row < row_count; ++row) begins[row] |= !(values[row] == values[row - 1]);
    return;
  }
  for (size_t row = 1; !key.is_constant() && row < row_count; ++row) {
    begins[row] |= !(key.At<T>(row) == key.At<T>(row - 1));
  }
}

Selection FindFirstRows(std::span<const Vector> keys, size_t row_count) {
  uint8_t begins[kVectorRowsMax] = {1};
  for (const Vector& key : keys) {
    switch (key.physical()) {
      case PhysicalType::kInt16:
        MarkBegins<int16_t>(key, row_count, begins);
        break;
      case PhysicalType::kInt32:
        MarkBegins<int32_t>(key, row_count, begins);
        break;
      case PhysicalType::kInt64:
        MarkBegins<int64_t>(key, row_count, begins);
        break;
      default:
        MarkBegins<StringRef>(key, row_count, begins);
    }
  }
  Selection first_rows(row_count);
  first_rows.resize(SelectMarked(begins, row_count, first_rows.data()));
  return first_rows;
}

// The runs at the edges of chunks, of all copies of the operator.
struct Edges : SharedState {
  void Reset() override {
    aggregation.reset();
    ended_count = 0;
  }

  std::unique_ptr<const AggregateShape> shape;
  std::unique_ptr<HashAggregation> aggregation;
  size_t copy_count = 0;
  std::atomic<size_t> ended_count{0};
};

class RunAggregate : public UnaryOperator {
 public:
  RunAggregate(QueryState& query, const plan::AggregateNode& node, OperatorPtr child,
               ParallelGroup* group)
      : UnaryOperator(query, node, std::move(child)),
        group_(group),
        edges_(group != nullptr ? group->Share<Edges>(node) : std::make_shared<Edges>()),
        worker_(edges_->copy_count++) {
    if (edges_->shape == nullptr) {
      edges_->shape = std::make_unique<const AggregateShape>(node, /*is_shared=*/group != nullptr);
    }
    expressions_ = edges_->shape->MakeExpressions(query.eval);
    child_->TakeScaled();
  }

 protected:
  Status DoOpen() override {
    reader_ = {};
    stage_ = Stage::kRuns;
    if (group_ == nullptr) edges_->Reset();
    if (edges_->aggregation == nullptr) {
      edges_->aggregation =
          std::make_unique<HashAggregation>(query_, *edges_->shape, edges_->copy_count);
    }
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    for (Chunk rows; stage_ == Stage::kRuns && out->row_count() == 0;) {
      HELIOS_TRY(child_->Next(&rows));
      HELIOS_TRY(rows.row_count() > 0 ? AggregateChunk(rows, out) : EndInput());
    }
    return stage_ == Stage::kEdges ? edges_->aggregation->Next(&reader_, out) : Status::Ok();
  }

 private:
  enum class Stage : uint8_t { kRuns, kEdges, kEnd };

  Status AggregateChunk(const Chunk& rows, Chunk* out) {
    const AggregateShape& shape = *edges_->shape;
    Chunk wide;
    HELIOS_TRY(expressions_.Evaluate(rows, &wide));
    const Selection first_rows =
        FindFirstRows(std::span(wide.columns()).first(shape.group_count), wide.row_count());
    if (first_rows.size() <= 2) return edges_->aggregation->Consume(worker_, wide);
    auto edge_rows =
        std::make_shared<Selection>(first_rows[1] + wide.row_count() - first_rows.back());
    std::iota(edge_rows->begin(), edge_rows->begin() + first_rows[1], 0);
    std::iota(edge_rows->begin() + first_rows[1], edge_rows->end(), first_rows.back());
    Chunk edges = wide;
    edges.Slice(std::move(edge_rows));
    HELIOS_TRY(edges_->aggregation->Consume(worker_, edges));
    // The edges are aggregated here too, and not given out: that leaves the columns flat.
    Grouping runs(query_, shape, /*set=*/0, /*depth=*/0);
    HELIOS_TRY(runs.ConsumeRuns(wide, first_rows));
    GroupRows groups = runs.ListGroups();
    return EmitGroups(query_, shape, groups, /*first=*/1, first_rows.size() - 2, out);
  }

  // The copy that ends last gives the edges.
  Status EndInput() {
    stage_ = Stage::kEnd;
    if (group_ != nullptr && ++edges_->ended_count < group_->running_count()) return Status::Ok();
    stage_ = Stage::kEdges;
    return edges_->aggregation->Finish(/*has_one_reader=*/true);
  }

  const ParallelGroup* const group_;  // Null: one thread.
  const std::shared_ptr<Edges> edges_;
  const size_t worker_;
  Expressions expressions_;
  Stage stage_ = Stage::kRuns;
  HashAggregation::Reader reader_;
};

}  // namespace

bool CanAggregateRuns(const QueryState& query, const plan::AggregateNode& node) {
  const auto is_comparable = [](const expr::ExprPtr& group) {
    return IsBitwiseEqual(group->type.oid, group->physical) &&
           group->physical != PhysicalType::kBool && group->physical != PhysicalType::kFixed16;
  };
  return node.follows_key && AggregateShape::CanShare(node) &&
         std::ranges::none_of(node.calls, &plan::AggregateNode::Call::distinct) &&
         std::ranges::all_of(node.groups, is_comparable) && IsParallelSafe(node) &&
         PipelineRows(query, node) >= query.context.parallel_rows_min;
}

Result<OperatorPtr> MakeRunAggregate(QueryState& query, const plan::AggregateNode& node,
                                     ParallelGroup* group) {
  HELIOS_TRY(OperatorPtr child, BuildOperator(query, *node.children[0], group));
  return std::make_unique<RunAggregate>(query, node, std::move(child), group);
}

}  // namespace helios::exec
