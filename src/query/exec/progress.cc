// The work of a step is counted in rows: those that a scan looks at, and those that any other step
// is expected to give. The share of a step is what is done of its own work and of all work below.

#include "query/exec/progress.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "query/exec/internal/parallel.h"
#include "query/sql/plan/plan.h"
#include "query/sql/plan/shown_steps.h"

namespace helios::exec {
namespace {

// Of a step that has given more rows than expected, and has not ended.
constexpr double kUnendedShareMax = 0.99;
constexpr size_t kUsualNodeCount = 16;

void ListCountedNodes(const plan::Node& node, std::vector<const plan::Node*>* nodes) {
  nodes->push_back(&node);
  for (const plan::NodePtr& child : node.children) ListCountedNodes(*child, nodes);
}

double CountOf(const std::atomic<uint64_t>& count) {
  return static_cast<double>(count.load(std::memory_order_relaxed));
}

bool HasEnded(const Progress::Counter& counter) {
  const double ended = CountOf(counter.ended_count);
  return ended > 0 && ended == CountOf(counter.opened_count);
}

struct StepWork {
  double rows = 0;
  double done_rows = 0;
};

StepWork OwnWorkOf(const plan::Node& node, const Progress::Counter& counter,
                   hidb::StorageService& storage) {
  double rows = std::max(node.estimated_rows, 1.0);
  double share = CountOf(counter.row_count) / rows;
  if (node.kind == plan::NodeKind::kScan) {
    rows = std::max(ScannedRows(&storage, static_cast<const plan::ScanNode&>(node)), 1.0);
    // What storage has looked at tells more than what has passed a filter.
    const double morsels = CountOf(counter.morsel_count);
    const double searched = CountOf(counter.searched_count);
    if (morsels > 0 || searched > 0) {
      share = std::max(searched, CountOf(counter.row_count)) / rows;
    }
    if (morsels > 0) share = std::max(share, CountOf(counter.ended_morsel_count) / morsels);
  }
  return {rows, rows * (HasEnded(counter) ? 1 : std::min(share, kUnendedShareMax))};
}

}  // namespace

Progress::Progress(std::shared_ptr<const plan::Plan> plan) : plan_(std::move(plan)) {
  nodes_.reserve(kUsualNodeCount);
  ListCountedNodes(*plan_->root, &nodes_);
  for (const plan::NodePtr& subplan : plan_->subplans) {
    if (subplan != nullptr) ListCountedNodes(*subplan, &nodes_);
  }
  std::ranges::sort(nodes_);
  counters_ = std::make_unique<Counter[]>(nodes_.size());
}

Progress::Counter* Progress::Find(const plan::Node& node) const {
  const auto found = std::ranges::lower_bound(nodes_, &node);
  if (found == nodes_.end() || *found != &node) return nullptr;
  return &counters_[static_cast<size_t>(found - nodes_.begin())];
}

std::vector<Progress::Step> Progress::Read(hidb::StorageService& storage) const {
  const std::vector<plan::ShownStep> shown = plan::ListShownSteps(*plan_);
  std::vector<Step> steps;
  // A step that has ended asks no more of those below it.
  std::vector<bool> has_ended;
  for (const plan::ShownStep& step : shown) {
    const Counter& counter = *Find(*step.top);
    has_ended.push_back(HasEnded(counter) || (step.parent.has_value() && has_ended[*step.parent]));
    steps.push_back({.parent = step.parent,
                     .name = step.name,
                     .detail = step.detail,
                     .estimated_rows = std::max(1.0, std::round(step.top->estimated_rows))});
    if (!step.is_elsewhere) steps.back().row_count = counter.row_count.load();
  }
  std::vector<StepWork> works(shown.size());
  for (size_t i = shown.size(); i-- > 0;) {
    const plan::ShownStep& step = shown[i];
    if (step.is_repeated || step.is_elsewhere) continue;
    const StepWork own = OwnWorkOf(*step.bottom, *Find(*step.bottom), storage);
    StepWork& work = works[i];
    work.rows += own.rows;
    work.done_rows = has_ended[i] ? work.rows : work.done_rows + own.done_rows;
    steps[i].share_done = work.done_rows / work.rows;
    if (!step.parent.has_value()) continue;
    works[*step.parent].rows += work.rows;
    works[*step.parent].done_rows += work.done_rows;
  }
  return steps;
}

}  // namespace helios::exec
