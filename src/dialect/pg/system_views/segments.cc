// helios_segments, helios_table_storage and helios_shards: how tables lie, and where.

#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/access/privileges.h"
#include "query/session/known_tablespaces.h"

namespace helios::compute {
namespace {

std::string_view OptionOf(const catalog::Table& table, const std::string& name,
                          std::string_view otherwise) {
  const auto found = table.options.find(name);
  return found == table.options.end() ? otherwise : std::string_view(found->second);
}

// Calls `visit` with each table of which the role may see at least some rows.
template <typename Visit>
void ForEachReadableTable(SessionCatalog& catalog, SystemRowBuilder& rows, Visit visit) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  rows.CountFromZero();
  ForEachTable(*snapshot, rows.Wanted("relid"), [&](const catalog::Table& table) {
    if (table.storage_id == 0) return;
    const catalog::Schema* const schema = snapshot->FindSchema(table.schema);
    visit(*snapshot, table, schema == nullptr ? std::string() : schema->name);
  });
}

bool MaySee(SessionCatalog& catalog, const catalog::Snapshot& snapshot, const catalog::Table& table,
            int16_t column) {
  return HasColumnPrivilege(snapshot, catalog.role(), table, column, catalog::Privilege::kSelect);
}

double RatioOf(uint64_t plain_bytes, uint64_t encoded_bytes) {
  return static_cast<double>(plain_bytes) /
         static_cast<double>(std::max<uint64_t>(encoded_bytes, 1));
}

}  // namespace

Status FillSegments(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachReadableTable(catalog, rows,
                       [&](const catalog::Snapshot& snapshot, const catalog::Table& table,
                           const std::string& schema) {
                         for (const hidb::SegmentState& segment :
                              catalog.state().storage().ListSegments(table.storage_id)) {
                           for (const hidb::SegmentColumnState& state : segment.columns) {
                             const auto number = static_cast<int16_t>(state.column);
                             const catalog::Column* const column = table.FindColumn(number);
                             if (column == nullptr || !MaySee(catalog, snapshot, table, number))
                               continue;
                             rows.Set("relid", table.oid);
                             rows.Set("schemaname", schema);
                             rows.Set("relname", table.name);
                             rows.Set("segment", segment.id);
                             rows.Set("compression_mode", CompressionModeName(segment.compression));
                             rows.Set("is_read", segment.is_read);
                             rows.Set("row_count", segment.row_count);
                             rows.Set("changed_rows", segment.changed_count);
                             rows.Set("attnum", number);
                             rows.Set("attname", column->name);
                             rows.Set("null_count", state.null_count);
                             rows.Set("distinct_count", state.distinct_count);
                             rows.Set("encodings", state.encodings);
                             rows.Set("plain_bytes", state.plain_bytes);
                             rows.Set("encoded_bytes", state.encoded_bytes);
                             rows.Set("ratio", RatioOf(state.plain_bytes, state.encoded_bytes));
                             rows.End();
                           }
                         }
                       });
  return Status::Ok();
}

Status FillTableStorage(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachReadableTable(
      catalog, rows,
      [&](const catalog::Snapshot&, const catalog::Table& table, const std::string& schema) {
        hidb::StorageService& storage = catalog.state().storage();
        // Statistics would give what the planner was told of data groups, up to a second ago.
        hidb::SpaceStatistics known;
        for (const hidb::GroupStatistics& part : storage.StatisticsByGroup(table.storage_id)) {
          known.row_count += part.statistics.row_count;
          known.total_bytes += part.statistics.total_bytes;
        }
        const std::vector<hidb::SegmentState> segments = storage.ListSegments(table.storage_id);
        uint64_t row_count = 0, changed_count = 0, plain_bytes = 0, encoded_bytes = 0;
        for (const hidb::SegmentState& segment : segments) {
          row_count += segment.row_count;
          changed_count += segment.changed_count;
          for (const hidb::SegmentColumnState& column : segment.columns) {
            plain_bytes += column.plain_bytes;
            encoded_bytes += column.encoded_bytes;
          }
        }
        const std::string_view format = OptionOf(table, "storage_format", "HYBRID");
        rows.Set("relid", table.oid);
        rows.Set("schemaname", schema);
        rows.Set("relname", table.name);
        rows.Set("storage_format", format);
        if (format == "ROW") {
          rows.SetNull("compression_mode");
        } else {
          rows.Set("compression_mode", OptionOf(table, "compression_mode", "QUERY_LOW"));
        }
        rows.Set("row_count", known.row_count);
        rows.Set("row_bytes", known.total_bytes);
        rows.Set("segment_count", segments.size());
        rows.Set("segment_rows", row_count);
        rows.Set("changed_rows", changed_count);
        rows.Set("plain_bytes", plain_bytes);
        rows.Set("encoded_bytes", encoded_bytes);
        if (segments.empty()) {
          rows.SetNull("ratio");
        } else {
          rows.Set("ratio", RatioOf(plain_bytes, encoded_bytes));
        }
        rows.End();
      });
  return Status::Ok();
}

Status FillShards(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachReadableTable(
      catalog, rows,
      [&](const catalog::Snapshot&, const catalog::Table& table, const std::string& schema) {
        std::vector<hidb::GroupStatistics> sizes;
        if (rows.Reads("group_rows") || rows.Reads("group_bytes")) {
          sizes = catalog.state().storage().StatisticsByGroup(table.storage_id);
        }
        // A table that is not spread is one shard.
        std::vector<uint32_t> groups = table.shard_groups;
        if (groups.empty()) groups.push_back(table.group);
        const bool is_moving = table.shard_move.is_under_way();
        const std::vector<uint32_t>& next = is_moving ? table.shard_move.next_groups : groups;
        // A shard may come or go with the move.
        const auto set_place = [&](const auto& column, const std::vector<uint32_t>& places,
                                   size_t shard) {
          if (shard >= places.size()) return rows.SetNull(column);
          rows.Set(column, TablespaceOf(catalog.state().core().options, places[shard]).name);
        };
        for (size_t shard = 0; shard < std::max(groups.size(), next.size()); ++shard) {
          rows.Set("relid", table.oid);
          rows.Set("schemaname", schema);
          rows.Set("relname", table.name);
          rows.Set("shard", static_cast<int32_t>(shard));
          set_place("tablespace", groups, shard);
          rows.Set("is_moving", is_moving);
          set_place("next_tablespace", next, shard);
          const uint32_t group = shard < groups.size() ? groups[shard] : next[shard];
          const auto size = std::ranges::find(sizes, group, &hidb::GroupStatistics::group);
          if (size == sizes.end()) {
            rows.SetNull("group_rows");
            rows.SetNull("group_bytes");
          } else {
            rows.Set("group_rows", size->statistics.row_count);
            rows.Set("group_bytes", size->statistics.total_bytes);
          }
          rows.End();
        }
      });
  return Status::Ok();
}

}  // namespace helios::compute
