#include "query/exec/internal/write/deferred_triggers.h"

#include <algorithm>
#include <utility>

namespace helios::exec {

bool IsDeferred(const QueryState& query, const catalog::Trigger& trigger) {
  const DeferredChecks* const deferred = query.context.deferred;
  return trigger.deferrable && deferred != nullptr &&
         deferred->IsDeferred(trigger.name, trigger.initially_deferred);
}

Status Defer(QueryState& query, const TriggerCall& call) {
  const auto& triggers = call.table.triggers;
  const auto place = std::ranges::find_if(triggers, [&call](const plan::TriggerTarget& trigger) {
    return &trigger.trigger == &call.trigger;
  });
  DeferredChecks::Check check;
  check.kind = kTriggerCheck;
  check.plan = query.plan;
  check.target = &call.table;
  check.index = static_cast<int32_t>(place - triggers.begin());
  check.key = {Value::Int4(call.event), call.old_row, call.new_row};
  check.role = call.role;
  check.command = query.context.write_command();
  return query.context.deferred->Add(std::move(check));
}

Status FireDeferred(const DeferredChecks::Check& check, const ExecutionContext& context) {
  const catalog::Trigger& trigger =
      check.target->triggers[static_cast<size_t>(check.index)].trigger;
  const auto event = static_cast<uint8_t>(check.key[0].As<int32_t>());
  return context.triggers
      ->Fire({*check.target, trigger, event, check.key[1], check.key[2], nullptr, check.role})
      .status();
}

}  // namespace helios::exec
