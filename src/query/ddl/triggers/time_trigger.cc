#include "query/ddl/triggers/time_trigger.h"

#include <algorithm>
#include <string>
#include <vector>

#include "common/base/sqlstate.h"
#include "common/catalog/trigger.h"
#include "common/catalog/update_time.h"
#include "common/types/datetime/datetime.h"
#include "common/types/record.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::compute {
namespace {

namespace t = type_oid;

constexpr Oid kUpdateTime = catalog::kUpdateTimeFunction;
constexpr std::string_view kUpdateTimeFunction = "update_time_trigger";

Status RequireUpdateOfRow(const exec::TriggerCall& call) {
  using catalog::Trigger;
  const bool is_right = call.event == Trigger::kUpdate && call.trigger.Is(Trigger::kBefore) &&
                        call.trigger.Is(Trigger::kEachRow);
  if (is_right) return Status::Ok();
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf("39P01"));
  return Error(code).Message("{}: must be called before update for each row", kUpdateTimeFunction);
}

Result<uint32_t> FindColumn(const sql::plan::WriteTarget& table, const std::string& name) {
  const auto found = std::ranges::find(table.column_names, name);
  if (found == table.column_names.end() || name.empty()) {
    return Error(ErrorCode::kUndefinedColumn).Message("column \"{}\" does not exist", name);
  }
  return static_cast<uint32_t>(found - table.column_names.begin());
}

// With no more digits than the column has. Rounding would show a time to come.
int64_t CutTo(int64_t time_us, int32_t digits) {
  if (digits < 0 || digits >= 6) return time_us;
  int64_t step = 1;
  for (int32_t i = digits; i < 6; ++i) step *= 10;
  const int64_t rest = time_us % step;
  return time_us - (rest < 0 ? rest + step : rest);
}

Result<Vector> TimeFor(SqlType type, int64_t now_us, const TimeZone& zone) {
  Vector value(type, PhysicalType::kInt64, 1);
  if (type.oid == t::kTimestamptz) {
    value.Set<int64_t>(0, CutTo(now_us, type.typmod));
    return value;
  }
  if (type.oid == t::kTimestamp) {
    HELIOS_TRY(const int64_t local, TimestampFromTimestamptz(now_us, zone));
    value.Set<int64_t>(0, CutTo(local, type.typmod));
    return value;
  }
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("{} works on columns of type timestamp", kUpdateTimeFunction);
}

bool HasChanged(const RecordReader& before, const RecordReader& after) {
  for (uint32_t i = 0; i < before.field_count(); ++i) {
    const RecordReader::Field &a = before.field(i), &b = after.field(i);
    if (a.is_null != b.is_null || a.bytes != b.bytes) return true;
  }
  return false;
}

}  // namespace

std::optional<Oid> FindTimeTrigger(std::string_view schema, std::string_view name) {
  const bool is_here = schema.empty() || schema == "pg_catalog";
  if (is_here && name == kUpdateTimeFunction) return kUpdateTime;
  return std::nullopt;
}

std::string_view TimeTriggerName(Oid function) {
  return function == kUpdateTime ? kUpdateTimeFunction : std::string_view();
}

Result<Value> FireTimeTrigger(const exec::TriggerCall& call, int64_t now_us, const TimeZone& zone) {
  HELIOS_TRY(RequireUpdateOfRow(call));
  const RecordReader before(call.old_row.bytes()), after(call.new_row.bytes());
  std::vector<uint32_t> columns;
  for (const std::string& name : call.trigger.arguments) {
    HELIOS_TRY(const uint32_t column, FindColumn(call.table, name));
    const bool is_set = call.set != nullptr && std::ranges::count(*call.set, column) != 0;
    if (!is_set) columns.push_back(column);
  }
  if (columns.empty() || !HasChanged(before, after)) return call.new_row;
  RecordBuilder record(after.field_count());
  for (uint32_t i = 0; i < after.field_count(); ++i) {
    const SqlType type = call.table.layout->columns[i].type;
    if (std::ranges::count(columns, i) != 0) {
      HELIOS_TRY(const Vector now, TimeFor(type, now_us, zone));
      record.AddFrom(now, 0);
      continue;
    }
    Vector value(SqlType{after.field(i).type}, call.table.layout->columns[i].physical, 1);
    HELIOS_TRY(after.Load(i, &value, 0));
    record.AddFrom(value, 0);
  }
  return Value::Bytes({t::kRecord}, std::move(record).Finish());
}

}  // namespace helios::compute
