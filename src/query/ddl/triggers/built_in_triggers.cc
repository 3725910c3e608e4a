#include "query/ddl/triggers/built_in_triggers.h"

#include <algorithm>

#include "common/base/sqlstate.h"
#include "common/catalog/trigger.h"
#include "common/types/record.h"
#include "query/ddl/triggers/search_trigger.h"
#include "query/ddl/triggers/time_trigger.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::compute {
namespace {

constexpr Oid kSuppressRedundant = 1291;
constexpr std::string_view kSuppressRedundantFunction = "suppress_redundant_updates_trigger";

Status RequireUpdateOfRow(const exec::TriggerCall& call) {
  using catalog::Trigger;
  const std::string_view missing = call.event != Trigger::kUpdate        ? "called on update"
                                   : !call.trigger.Is(Trigger::kBefore)  ? "called before update"
                                   : !call.trigger.Is(Trigger::kEachRow) ? "called for each row"
                                                                         : "";
  if (missing.empty()) return Status::Ok();
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf("39P01"));
  return Error(code).Message("{}: must be {}", kSuppressRedundantFunction, missing);
}

// Generated columns have no new value yet. They follow from the others.
bool HasChanged(const exec::TriggerCall& call) {
  const RecordReader before(call.old_row.bytes()), after(call.new_row.bytes());
  for (uint32_t i = 0; i < before.field_count(); ++i) {
    const auto is_own = [i](const auto& generated) { return generated.first == i; };
    if (std::ranges::any_of(call.table.generated, is_own)) continue;
    const RecordReader::Field &a = before.field(i), &b = after.field(i);
    if (a.is_null != b.is_null || a.bytes != b.bytes) return true;
  }
  return false;
}

}  // namespace

std::optional<Oid> FindBuiltInTrigger(std::string_view schema, std::string_view name) {
  const bool is_here = schema.empty() || schema == "pg_catalog";
  if (is_here && name == kSuppressRedundantFunction) return kSuppressRedundant;
  if (const std::optional<Oid> found = FindTimeTrigger(schema, name)) return found;
  return FindSearchTrigger(schema, name);
}

std::string_view BuiltInTriggerName(Oid function) {
  if (function == kSuppressRedundant) return kSuppressRedundantFunction;
  const std::string_view name = TimeTriggerName(function);
  return !name.empty() ? name : SearchTriggerName(function);
}

Result<Value> FireBuiltInTrigger(const catalog::CatalogTypeLookup& lookup,
                                 const exec::TriggerCall& call, int64_t now_us,
                                 const TimeZone& zone) {
  if (!TimeTriggerName(call.trigger.function).empty()) return FireTimeTrigger(call, now_us, zone);
  if (call.trigger.function != kSuppressRedundant) return FireSearchTrigger(lookup, call);
  HELIOS_TRY(RequireUpdateOfRow(call));
  if (HasChanged(call)) return call.new_row;
  Value none = Value::Null({type_oid::kRecord});
  none.SetPhysical(PhysicalType::kVarlen);
  return none;
}

}  // namespace helios::compute
