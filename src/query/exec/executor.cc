#include "query/exec/executor.h"

#include "query/exec/internal/operator.h"
#include "query/exec/internal/point.h"

namespace helios::exec {
namespace {

// The write whose row count is the statement's: below what may stand above it.
const plan::Node* CountedWrite(const plan::Node* node) {
  while (node != nullptr) {
    switch (node->kind) {
      case plan::NodeKind::kInsert:
      case plan::NodeKind::kUpdate:
      case plan::NodeKind::kDelete:
      case plan::NodeKind::kMerge:
        return node;
      case plan::NodeKind::kWithCte:
      case plan::NodeKind::kProject:
        node = node->children.empty() ? nullptr : node->children[0].get();
        break;
      default:
        return nullptr;
    }
  }
  return nullptr;
}

}  // namespace

Execution::Execution() = default;
Execution::~Execution() = default;

Result<std::unique_ptr<Execution>> Execution::Start(std::shared_ptr<const plan::Plan> plan,
                                                    ExecutionContext&& context) {
  std::unique_ptr<Execution> execution(new Execution());
  if (plan->point.has_value() && !context.instrument) {
    HELIOS_TRY(RunPoint(plan, std::move(context), &execution->row_, &execution->affected_rows_));
    return execution;
  }
  execution->state_ = std::make_unique<QueryState>(std::move(plan), std::move(context));
  QueryState& state = *execution->state_;
  state.counted_write = CountedWrite(state.plan->root.get());
  HELIOS_TRY(state.root, BuildOperator(state, *state.plan->root));
  return execution;
}

Status Execution::Next(Chunk* out) {
  if (state_ == nullptr) {
    *out = finished_ ? Chunk() : std::move(row_);
    finished_ = true;
    return Status::Ok();
  }
  *out = Chunk();
  if (finished_) return Status::Ok();
  Status status = Status::Ok();
  if (!opened_) {
    opened_ = true;
    status = state_->root->Open();
  }
  if (status.ok()) status = state_->root->Next(out);
  if (status.ok() && out->row_count() == 0) status = state_->FinishStatement();
  if (!status.ok()) {
    *out = Chunk();
    finished_ = true;
    state_->CloseOperators();
    return status;
  }
  if (out->row_count() == 0) {
    finished_ = true;
    return status;
  }
  const size_t shown = state_->plan->output.size() + state_->plan->row_sources.size();
  if (out->column_count() > shown && state_->plan->returns_rows) out->columns().resize(shown);
  if (state_->counted_write == nullptr) state_->affected_rows += out->row_count();
  return status;
}

uint64_t Execution::affected_rows() const {
  return state_ == nullptr ? affected_rows_ : state_->affected_rows;
}

const NodeStats* Execution::StatsOf(const plan::Node& node) const {
  if (state_ == nullptr) return nullptr;
  const auto found = state_->stats.find(&node);
  return found == state_->stats.end() ? nullptr : &found->second;
}

std::shared_ptr<MemoryTracker> Execution::memory() const {
  return state_ == nullptr ? nullptr : state_->own_memory;
}

}  // namespace helios::exec
