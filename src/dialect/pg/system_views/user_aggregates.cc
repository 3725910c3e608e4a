#include "dialect/pg/system_views/user_aggregates.h"

#include "common/catalog/routine.h"

namespace helios::compute {

namespace {

void AddAggregate(const catalog::Routine& routine, SystemRowBuilder& rows) {
  const catalog::Aggregate& aggregate = *routine.aggregate;
  const catalog::Aggregate::Steps& plain = aggregate.plain;
  const catalog::Aggregate::Steps& moving = aggregate.moving;
  rows.Set("aggfnoid", routine.oid);
  rows.Set("aggkind", 'n');
  rows.Set("aggtransfn", plain.transition);
  rows.Set("aggfinalfn", plain.final);
  rows.Set("aggcombinefn", aggregate.combine);
  rows.Set("aggmtransfn", moving.transition);
  rows.Set("aggminvtransfn", aggregate.inverse);
  rows.Set("aggmfinalfn", moving.final);
  rows.Set("aggfinalextra", plain.final_extra);
  rows.Set("aggmfinalextra", moving.final_extra);
  rows.Set("aggfinalmodify", plain.final_modify);
  rows.Set("aggmfinalmodify", moving.final_modify);
  rows.Set("aggsortop", aggregate.sort_operator);
  rows.Set("aggtranstype", plain.state);
  rows.Set("aggtransspace", plain.state_bytes);
  rows.Set("aggmtranstype", moving.state);
  rows.Set("aggmtransspace", moving.state_bytes);
  if (plain.initial.has_value()) rows.Set("agginitval", *plain.initial);
  if (moving.initial.has_value()) rows.Set("aggminitval", *moving.initial);
  rows.End();
}

}  // namespace

void AddUserAggregates(const catalog::Snapshot& snapshot, SystemRowBuilder& rows) {
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() != catalog::ObjectKind::kRoutine) continue;
    const auto& routine = static_cast<const catalog::Routine&>(*object);
    if (routine.aggregate.has_value()) AddAggregate(routine, rows);
  }
}

}  // namespace helios::compute
