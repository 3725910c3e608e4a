#include "query/exec/statement_triggers.h"

#include <utility>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/triggers.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {

StatementTriggers::StatementTriggers(std::shared_ptr<const plan::Plan> plan,
                                     ExecutionContext context)
    : state_(std::make_unique<QueryState>(std::move(plan), std::move(context))) {}
StatementTriggers::~StatementTriggers() = default;

Status StatementTriggers::Begin(const plan::WriteTarget& target, uint8_t event) {
  return EventsOf(*state_).Begin(target, event, {});
}

Status StatementTriggers::Finish() { return EventsOf(*state_).Finish(); }

}  // namespace helios::exec
