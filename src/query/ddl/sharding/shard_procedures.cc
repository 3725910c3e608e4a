#include "query/ddl/sharding/shard_procedures.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/check.h"
#include "common/catalog/shards.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/sharding/even_shards.h"
#include "query/ddl/sharding/shard_moves.h"
#include "query/ddl/sharding/shards.h"
#include "query/session/access/privileges.h"
#include "query/session/known_tablespaces.h"
#include "query/session/session_parts.h"
#include "query/sql/stored/shard_key.h"

namespace helios::compute {
namespace {

using Places = std::vector<uint32_t>;

// Whether the table has rows of its own, and may have them in data groups.
Status RequireOwnRows(const catalog::Table& table) {
  if (table.table_kind == catalog::TableKind::kView ||
      table.table_kind == catalog::TableKind::kForeign) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a table", table.name);
  }
  if (table.table_kind == catalog::TableKind::kPartitioned) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is a partitioned table", table.name)
        .Hint("Name its partitions, one by one.");
  }
  if (!table.temporary) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported).Message("temporary tables cannot have shards");
}

Status RequireShards(const catalog::Table& table) {
  HELIOS_TRY(RequireOwnRows(table));
  if (IsSharded(table)) return Status::Ok();
  return Error(ErrorCode::kWrongObjectType)
      .Message("table \"{}\" is not spread over shards", table.name)
      .Hint("Call helios_set_shards first.");
}

Status MoveOneShard(SessionParts& session, Oid oid, int32_t shard, const std::string& name) {
  const std::optional<Tablespace> target = FindTablespace(session.state().core().options, name);
  if (!target.has_value()) {
    return Error(ErrorCode::kUndefinedObject).Message("tablespace \"{}\" does not exist", name);
  }
  if (target->group == 0) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("tablespace \"{}\" is not a data group", name);
  }
  return MoveShards(session, oid, [&](const catalog::Table& table) -> Result<Places> {
    HELIOS_TRY(RequireShards(table));
    Places places = table.shard_groups;
    if (shard < 0 || static_cast<size_t>(shard) >= places.size()) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("table \"{}\" has no shard {}", table.name, shard)
          .Detail("Its shards have the numbers 0 to {}.", places.size() - 1);
    }
    HELIOS_TRY(RequireGroup(session.catalog(), target->group));
    places[static_cast<size_t>(shard)] = target->group;
    return places;
  });
}

Status SetShards(SessionParts& session, Oid oid, int32_t count) {
  HELIOS_TRY(ReadShardOption(std::string(sql::kShardsOption), std::to_string(count)).status());
  return MoveShards(session, oid, [&](const catalog::Table& table) -> Result<Places> {
    HELIOS_TRY(RequireOwnRows(table));
    return EvenOut(PlacesOf(table), static_cast<size_t>(count),
                   GroupsInTurn(session.catalog(), table));
  });
}

Status Rebalance(SessionParts& session, Oid oid) {
  return MoveShards(session, oid, [&](const catalog::Table& table) -> Result<Places> {
    HELIOS_TRY(RequireShards(table));
    return EvenOut(table.shard_groups, table.shard_groups.size(),
                   GroupsInTurn(session.catalog(), table));
  });
}

// All sharded tables of the database that the role owns.
Status RebalanceAll(SessionParts& session) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = session.catalog().Current();
  for (const auto& [oid, object] : snapshot->objects()) {
    const catalog::Table* const table = snapshot->FindTable(oid);
    if (table == nullptr || !IsSharded(*table)) continue;
    if (!IsOwner(*snapshot, session.catalog().role(), *table)) continue;
    const Status status = Rebalance(session, oid);
    // It may have been dropped since, or have lost its shards.
    const bool is_gone =
        status.Is(ErrorCode::kUndefinedTable) || status.Is(ErrorCode::kWrongObjectType);
    if (status.Is(ErrorCode::kFeatureNotSupported)) {
      session.state().SendNotice(Notice::Severity::kWarning, "0A000", status.info().message,
                                 status.info().hint);
    } else if (!is_gone) {
      HELIOS_TRY(status);
    }
    session.block().EnsureTransaction();
    HELIOS_TRY(session.block().EndInProcedure(/*commit=*/false, /*chain=*/false));
  }
  return Status::Ok();
}

Status PlaceLike(SessionParts& session, Oid oid, Oid model_oid) {
  return MoveShards(session, oid, [&](const catalog::Table& table) -> Result<Places> {
    HELIOS_TRY(RequireOwnRows(table));
    const std::shared_ptr<const catalog::Snapshot> snapshot = session.catalog().Current();
    const catalog::Table* const model = snapshot->FindTable(model_oid);
    if (model == nullptr) {
      return Error(ErrorCode::kUndefinedTable)
          .Message("table with OID {} does not exist", model_oid);
    }
    HELIOS_TRY(RequireShards(*model));
    return model->shard_move.is_under_way() ? model->shard_move.next_groups : model->shard_groups;
  });
}

}  // namespace

Status CallShardProcedure(SessionParts& session, std::string_view name,
                          std::span<const Value> arguments) {
  HELIOS_TRY(RequireNoBlock(session, name));
  if (session.state().txn().read_only) {
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot execute {} in a read-only transaction", name);
  }
  // Statements in front of it in the same message.
  if (session.state().txn().MayHoldUpOthers()) {
    return Error(ErrorCode::kActiveSqlTransaction)
        .Message("{} cannot run inside a transaction block", name);
  }
  const bool is_rebalance = name == "helios_rebalance_shards";
  if (is_rebalance && arguments[0].is_null()) return RebalanceAll(session);
  if (std::ranges::any_of(arguments, &Value::is_null)) {
    return Error(ErrorCode::kNullNotAllowed).Message("arguments of {} must not be null", name);
  }
  const Oid table = arguments[0].As<Oid>();
  if (is_rebalance) return Rebalance(session, table);
  if (name == "helios_set_shards") return SetShards(session, table, arguments[1].As<int32_t>());
  if (name == "helios_place_shards_like") return PlaceLike(session, table, arguments[1].As<Oid>());
  HELIOS_CHECK(name == "helios_move_shard");
  return MoveOneShard(session, table, arguments[1].As<int32_t>(), arguments[2].bytes());
}

}  // namespace helios::compute
