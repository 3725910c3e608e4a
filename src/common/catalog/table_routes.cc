#include "common/catalog/table_routes.h"

#include <algorithm>

#include "common/base/codec.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/publication.h"

namespace helios::catalog {

namespace {

void AppendColumnNames(const Table& table, const std::vector<int16_t>& numbers, std::string* out) {
  AppendVarint(out, numbers.size());
  for (const int16_t number : numbers) AppendLengthPrefixed(out, table.FindColumn(number)->name);
}

void AppendRoot(const Snapshot& snapshot, const Table& table, const Table& root, std::string* out) {
  const std::vector<const Table*> above = PartitionAncestors(snapshot, table);
  AppendVarint(out, std::ranges::find(above, &root) - above.begin() + 1);
  AppendVarint(out, root.oid);
  AppendLengthPrefixed(out, snapshot.FindSchema(root.schema)->name);
  AppendLengthPrefixed(out, root.name);
  std::vector<int16_t> numbers;
  for (const Column& column : root.columns) {
    if (!column.dropped) numbers.push_back(column.number);
  }
  AppendColumnNames(root, numbers, out);
}

Result<std::vector<std::string>> ReadColumnNames(ByteReader& reader) {
  HELIOS_TRY(const uint64_t count, reader.Varint());
  std::vector<std::string> names;
  while (names.size() < count) {
    HELIOS_TRY(const std::string_view name, reader.LengthPrefixed());
    names.emplace_back(name);
  }
  return names;
}

}  // namespace

std::string EncodeTableRoutes(const Snapshot& snapshot, const Table& table) {
  std::string out;
  for (const Publication* publication : Publications(snapshot)) {
    const Publishing how = HowPublished(snapshot, *publication, table);
    const bool has_rows = table.table_kind != TableKind::kPartitioned;
    if (how.as == nullptr || (!has_rows && !publication->via_root)) continue;
    AppendLengthPrefixed(&out, publication->name);
    AppendVarint(&out, publication->actions);
    if (how.as->oid == table.oid) {
      AppendVarint(&out, 0);
    } else {
      AppendRoot(snapshot, table, *how.as, &out);
    }
    AppendColumnNames(*how.as, how.entry == nullptr ? std::vector<int16_t>() : how.entry->columns,
                      &out);
    AppendLengthPrefixed(&out, how.entry == nullptr ? "" : how.entry->filter_sql.text);
  }
  return out;
}

Result<std::vector<TableRoute>> DecodeTableRoutes(std::string_view bytes) {
  std::vector<TableRoute> routes;
  for (ByteReader reader(bytes); !reader.empty();) {
    TableRoute& route = routes.emplace_back();
    HELIOS_TRY(route.publication, reader.LengthPrefixed());
    HELIOS_TRY(route.actions, reader.Varint());
    HELIOS_TRY(route.height, reader.Varint());
    if (route.height != 0) {
      HELIOS_TRY(route.root, reader.Varint());
      HELIOS_TRY(route.root_schema, reader.LengthPrefixed());
      HELIOS_TRY(route.root_name, reader.LengthPrefixed());
      HELIOS_TRY(route.root_columns, ReadColumnNames(reader));
    }
    HELIOS_TRY(route.columns, ReadColumnNames(reader));
    HELIOS_TRY(route.filter_sql, reader.LengthPrefixed());
  }
  return routes;
}

}  // namespace helios::catalog
