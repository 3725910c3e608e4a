#include "query/sql/plan/shown_steps.h"

#include <utility>

#include "query/sql/plan/exchange_node.h"
#include "query/sql/plan/internal/describe.h"

namespace helios::sql::plan {
namespace {

std::string DetailOfStep(const NodeDescription& words) {
  std::string detail;
  for (const auto& [name, value] : words.facts) {
    if (name == "Relation Name" || name == "Function Name") detail = value;
    if (name == "Index Name") detail += " using " + value;
  }
  return detail;
}

// `step` has all that the parent knows of it.
void AddShownStep(const Plan& plan, const ShownColumns& columns, ShownStep step,
                  std::vector<ShownStep>* steps) {
  const NodeDescription words = Describe(columns, *step.top, /*verbose=*/false);
  step.name = words.type;
  step.detail = DetailOfStep(words);
  step.bottom = step.top;
  while ((step.bottom->kind == NodeKind::kProject || step.bottom->kind == NodeKind::kFilter) &&
         !step.bottom->children.empty()) {
    step.bottom = step.bottom->children[0].get();
  }
  const NodeKind kind = step.bottom->kind;
  const ShownStep below{
      .parent = steps->size(),
      .is_repeated = step.is_repeated,
      .is_elsewhere = kind == NodeKind::kGather ? !IsSend(*step.bottom) : step.is_elsewhere};
  steps->push_back(std::move(step));
  const auto add = [&](const Node* node, bool is_repeated) {
    ShownStep child = below;
    child.top = node;
    child.is_repeated |= is_repeated;
    AddShownStep(plan, columns, std::move(child), steps);
  };
  for (const uint32_t subplan : words.subplans) add(plan.subplans[subplan].get(), true);
  const bool repeats_second = kind == NodeKind::kApply || kind == NodeKind::kRecursiveUnion;
  for (size_t i = 0; i < words.children.size(); ++i) {
    add(words.children[i], repeats_second && i > 0);
  }
}

}  // namespace

std::vector<ShownStep> ListShownSteps(const Plan& plan) {
  std::vector<ShownStep> steps;
  AddShownStep(plan, ShownColumns(plan, /*verbose=*/false), {.top = plan.root.get()}, &steps);
  return steps;
}

}  // namespace helios::sql::plan
