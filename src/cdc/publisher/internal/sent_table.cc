#include "cdc/publisher/internal/sent_table.h"

#include <algorithm>
#include <utility>

#include "common/catalog/publication.h"
#include "common/catalog/table_routes.h"

namespace helios::publisher {

namespace {

using catalog::Publication;
using catalog::TableRoute;

// Generated columns are not sent: the subscriber computes them.
std::vector<uint32_t> SentPositions(const compute::ChangedTable& table, const TableRoute& route) {
  std::vector<uint32_t> positions;
  for (uint32_t i = 0; i < table.columns.size(); ++i) {
    const compute::ChangedColumn& column = table.columns[i];
    const bool is_listed =
        route.columns.empty() || std::ranges::count(route.columns, column.name) > 0;
    if (is_listed && !column.is_generated) positions.push_back(i);
  }
  // A partition may have its columns in another order than the table above it.
  std::ranges::stable_sort(positions, {}, [&](uint32_t position) {
    return std::ranges::find(route.root_columns, table.columns[position].name);
  });
  return positions;
}

// A row goes if any publication wants it. Empty: all go.
std::string JoinedFilter(const std::vector<TableRoute>& routes, uint8_t action) {
  std::string sql;
  for (const TableRoute& route : routes) {
    if ((route.actions & action) == 0) continue;
    if (route.filter_sql.empty()) return "";
    sql += (sql.empty() ? "(" : " OR (") + route.filter_sql + ")";
  }
  return sql;
}

}  // namespace

Result<SentTable> MakeSentTable(compute::ChangedTablePtr definition,
                                std::span<const std::string> publications,
                                const TextFormat& format) {
  SentTable sent{.definition = std::move(definition)};
  const compute::ChangedTable& table = *sent.definition;
  HELIOS_TRY(std::vector<TableRoute> routes, catalog::DecodeTableRoutes(table.routes));
  std::erase_if(routes, [publications](const TableRoute& route) {
    return std::ranges::find(publications, route.publication) == publications.end();
  });
  if (routes.empty()) return sent;
  for (const TableRoute& route : routes) sent.actions |= route.actions;
  // The highest table wins, and only what is said of that one counts.
  const uint32_t height = std::ranges::max_element(routes, {}, &TableRoute::height)->height;
  std::erase_if(routes, [height](const TableRoute& route) { return route.height != height; });
  const TableRoute& first = routes.front();
  sent.oid = height == 0 ? table.oid : first.root;
  sent.schema = height == 0 ? table.schema : first.root_schema;
  sent.name = height == 0 ? table.name : first.root_name;
  sent.positions = SentPositions(table, first);
  for (const TableRoute& route : routes) {
    if (SentPositions(table, route) == sent.positions) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot use different column lists for table \"{}.{}\" in different publications",
                 sent.schema, sent.name);
  }
  for (const uint8_t action : {Publication::kInsert, Publication::kUpdate, Publication::kDelete}) {
    const std::string sql = JoinedFilter(routes, action);
    if (!sql.empty()) {
      HELIOS_TRY(sent.filters[action], RowFilter::Make(sql, table, format));
    }
  }
  return sent;
}

}  // namespace helios::publisher
