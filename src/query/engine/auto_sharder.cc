#include "query/engine/auto_sharder.h"

#include "common/sys/log.h"
#include "query/ddl/sharding/shard_moves.h"
#include "query/ddl/sharding/shards.h"
#include "query/engine/session_impl.h"

namespace helios::compute {

namespace {

constexpr int64_t kLookIntervalUs = 10 * sys::kMicrosPerSecond;

bool IsDue(SessionCatalog& catalog, const catalog::Table& table) {
  return !IsSharded(table) && HasOutgrownGroup(catalog, table);
}

}  // namespace

AutoSharder::AutoSharder(EngineCore& core)
    : core_(core), job_(core, "sharding", kLookIntervalUs, [this] { Run(); }) {}

void AutoSharder::Run() {
  const std::shared_ptr<const Catalogs> catalogs = core_.catalog.Newest();
  for (const auto& [oid, snapshot] : catalogs->databases) {
    const catalog::Database& database = *snapshot->FindDatabase(oid);
    if (!database.allows_connections || job_.IsStopping()) continue;
    // The next look tries again.
    static_cast<void>(
        job_.InSession(database.name,
                       [this](SessionImpl& session) { return ShardDatabase(session); })
            .ok());
  }
}

Status AutoSharder::ShardDatabase(SessionImpl& session) {
  SessionCatalog& catalog = session.catalog();
  const auto choose = [&catalog](const catalog::Table& table) {
    return IsDue(catalog, table) ? UsualPlaces(catalog, table) : table.shard_groups;
  };
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const auto& [oid, object] : snapshot->objects()) {
    const catalog::Table* const table = snapshot->FindTable(oid);
    if (table == nullptr || !IsPlacedByCluster(core_.options, *table) || job_.IsStopping())
      continue;
    if (!table->shard_move.is_under_way() && !IsDue(catalog, *table)) continue;
    sys::Log(sys::LogLevel::kInfo, "sharding a table that has outgrown its group",
             {{"database", catalog.DatabaseName()}, {"table", table->name}});
    if (const Status status = MoveShards(session, oid, choose, /*is_asked=*/false); !status.ok())
      sys::Log(sys::LogLevel::kWarning, "the sharding of a table is interrupted",
               {{"table", table->name}, {"reason", status.info().message}});
    session.block().EnsureTransaction();
    HELIOS_TRY(session.block().EndInProcedure(/*commit=*/false, /*chain=*/false));
  }
  return Status::Ok();
}

}  // namespace helios::compute
