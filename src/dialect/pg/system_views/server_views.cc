// Views whose rows come from the server around the engine (query/session/server_views.h).

#include "common/base/error_reasons.h"
#include "common/types/datetime/epoch.h"
#include "common/types/io.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/access/predefined_roles.h"

namespace helios::compute {

Status FillFromServer(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const ReadServerView& read = catalog.state().core().options.read_server_view;
  if (read == nullptr) return Status::Ok();
  for (const ServerViewRow& row : read(rows.table().name)) {
    for (const auto& [name, text] : row) {
      const auto& columns = rows.table().columns;
      const auto column = std::ranges::find(columns, name, &catalog::SystemColumn::name);
      HELIOS_CHECK(column != columns.end());
      const bool is_time = column->type.oid == type_oid::kTimestamptz;
      HELIOS_TRY(Value value,
                 ParseTextValue(is_time ? SqlType{type_oid::kInt8} : column->type, text, {}));
      if (is_time) value = Value::Fixed(column->type, value.As<int64_t>() - kSqlEpochUnixMicros);
      rows.SetValue(static_cast<size_t>(column - columns.begin()), value);
    }
    rows.End();
  }
  return Status::Ok();
}

Status FillFromServerForMonitors(SessionCatalog& catalog, SystemRowBuilder& rows) {
  if (HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadAllStats)) {
    return FillFromServer(catalog, rows);
  }
  return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kTableDenied)
      .Message("permission denied for view {}", rows.table().name)
      .Hint("Members of pg_monitor and pg_read_all_stats may read it.");
}

}  // namespace helios::compute
