#include "query/sql/stored/foreign_table.h"

#include "common/catalog/foreign_data.h"
#include "common/types/text.h"
#include "query/sql/plan/foreign_nodes.h"

namespace helios::sql {

namespace {
constexpr uint32_t kRemoteBatchRows = 100;  // batch_size, unless an option says otherwise.
}  // namespace

std::string RemoteName(const catalog::Snapshot& snapshot, const catalog::Table& table) {
  const catalog::ForeignOptions& options = table.foreign_options;
  const std::string& schema = snapshot.FindSchema(table.schema)->name;
  return QuoteIdentifier(catalog::FindOption(options, "schema_name").value_or(schema)) + "." +
         QuoteIdentifier(catalog::FindOption(options, "table_name").value_or(table.name));
}

std::string RemoteName(const catalog::Column& column) {
  return QuoteIdentifier(
      catalog::FindOption(column.foreign_options, "column_name").value_or(column.name));
}

Status RequireHandler(const catalog::Snapshot& snapshot, const catalog::Table& table) {
  if (catalog::HandlerOf(snapshot, table.foreign_server) != catalog::WrapperCode::kNone) {
    return Status::Ok();
  }
  const catalog::ForeignServer* const server = catalog::FindServer(snapshot, table.foreign_server);
  const catalog::Object* const wrapper =
      server == nullptr ? nullptr : snapshot.Find(server->wrapper);
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("foreign-data wrapper \"{}\" has no handler",
               wrapper == nullptr ? "" : wrapper->name);
}

Status CheckForeignChange(const catalog::Snapshot& snapshot, const catalog::Table& table,
                          ForeignChange change) {
  constexpr std::string_view kVerbs[] = {"insert into", "update", "delete from", "truncate"};
  constexpr std::string_view kNouns[] = {"inserts", "updates", "deletes", "truncates"};
  HELIOS_TRY(RequireHandler(snapshot, table));
  if (catalog::HandlerOf(snapshot, table.foreign_server) != catalog::WrapperCode::kPostgres) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot {} foreign table \"{}\"", kVerbs[static_cast<size_t>(change)], table.name);
  }
  const char* const option = change == ForeignChange::kTruncate ? "truncatable" : "updatable";
  if (catalog::IsOn(catalog::FindOption(snapshot, table, option), true)) return Status::Ok();
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("foreign table \"{}\" does not allow {}", table.name,
               kNouns[static_cast<size_t>(change)]);
}

std::shared_ptr<const plan::ForeignTarget> MakeForeignTarget(const catalog::Snapshot& snapshot,
                                                             const catalog::Table& table) {
  auto target = std::make_shared<plan::ForeignTarget>();
  target->server = table.foreign_server;
  target->name = RemoteName(snapshot, table);
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    if (!column.generated) target->given.push_back(static_cast<uint32_t>(target->columns.size()));
    target->columns.push_back(RemoteName(column));
  }
  target->batch_size =
      catalog::CountOf(catalog::FindOption(snapshot, table, "batch_size"), kRemoteBatchRows);
  return target;
}

Status RefuseForeign(const catalog::Table* table, std::string_view what) {
  if (!IsForeign(table)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} is not supported for foreign tables", what)
      .Detail("\"{}\" is a foreign table.", table->name);
}

}  // namespace helios::sql
