#include "tools/importer/internal/inventory.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "cdc/pgclient/quote.h"

namespace helios::importer {
namespace {

constexpr const char* kTablesQuery = R"(
SELECT c.oid, n.nspname, c.relname, format('%I.%I', n.nspname, c.relname), c.relpersistence,
  c.relreplident, pg_table_size(c.oid), c.reltuples::bigint,
  c.relreplident = 'f' OR EXISTS (
    SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisvalid AND i.indimmediate
    AND CASE c.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident END)
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind = 'r' AND {} AND c.oid NOT IN (
  SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')
ORDER BY 7 DESC, 2, 3)";

constexpr const char* kColumnsQuery = R"(
SELECT c.oid, a.attname, format_type(a.atttypid, a.atttypmod), a.attgenerated <> ''
FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid
JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind = 'r' AND a.attnum > 0 AND NOT a.attisdropped AND {} ORDER BY c.oid, a.attnum)";

// A view reads all that the views below it read, so it reads more than any of them. UNION ends
// the recursion even where views read each other.
constexpr const char* kFilledViewsQuery = R"(
WITH RECURSIVE reads(viewer, seen) AS (
  SELECT oid, oid FROM pg_class WHERE relkind = 'm' AND relispopulated
  UNION
  SELECT reads.viewer, d.refobjid FROM reads JOIN pg_rewrite r ON r.ev_class = reads.seen
  JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
  WHERE d.refclassid = 'pg_class'::regclass)
SELECT n.nspname, c.relname FROM reads JOIN pg_class c ON c.oid = reads.viewer
JOIN pg_namespace n ON n.oid = c.relnamespace WHERE {} GROUP BY 1, 2 ORDER BY count(*), 1, 2)";

Result<pgclient::Rows> QueryUserSchemas(Site& site, const char* query) {
  return site.Query(fmt::format(fmt::runtime(query), kIsUserSchema));
}

}  // namespace

Result<std::vector<Table>> ReadTables(Site& site) {
  HELIOS_TRY(const pgclient::Rows rows, QueryUserSchemas(site, kTablesQuery));
  HELIOS_TRY(const pgclient::Rows attributes, QueryUserSchemas(site, kColumnsQuery));
  std::map<int64_t, std::vector<Column>> columns;
  for (size_t i = 0; i < attributes.row_count(); ++i) {
    columns[NumberOf(attributes.Text(i, 0))].push_back(
        {.name = pgclient::QuoteName(attributes.Text(i, 1)),
         .type = std::string(attributes.Text(i, 2)),
         .is_generated = attributes.Text(i, 3) == "t"});
  }
  std::vector<Table> tables(rows.row_count());
  for (size_t i = 0; i < tables.size(); ++i) {
    const int64_t oid = NumberOf(rows.Text(i, 0));
    tables[i] = {.oid = oid,
                 .name = pgclient::QuoteName(rows.Text(i, 1), rows.Text(i, 2)),
                 .title = std::string(rows.Text(i, 3)),
                 .columns = std::move(columns[oid]),
                 .is_unlogged = rows.Text(i, 4) == "u",
                 .replica_identity = rows.Text(i, 5).empty() ? 'd' : rows.Text(i, 5)[0],
                 .has_identity = rows.Text(i, 8) == "t",
                 .byte_count = NumberOf(rows.Text(i, 6)),
                 .estimated_row_count = NumberOf(rows.Text(i, 7))};
  }
  return tables;
}

std::vector<Table> LoggedTables(std::vector<Table> tables) {
  std::erase_if(tables, [](const Table& table) { return table.is_unlogged; });
  return tables;
}

std::vector<Table> UnloggedTables(std::vector<Table> tables) {
  std::erase_if(tables, [](const Table& table) { return !table.is_unlogged; });
  return tables;
}

std::string OnlyList(const std::vector<Table>& tables) {
  std::string list;
  for (const Table& table : tables) list += (list.empty() ? "ONLY " : ", ONLY ") + table.name;
  return list;
}

Result<bool> IsEmpty(Site& site) {
  HELIOS_TRY(const pgclient::Rows rows,
             QueryUserSchemas(site,
                              "SELECT 1 FROM pg_namespace n WHERE {} AND (n.nspname <> 'public' "
                              "OR EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid) "
                              "OR EXISTS (SELECT FROM pg_type WHERE typnamespace = n.oid) "
                              "OR EXISTS (SELECT FROM pg_proc WHERE pronamespace = n.oid))"));
  return rows.row_count() == 0;
}

Result<std::vector<ReplicaTrigger>> ReadReplicaTriggers(Site& site) {
  HELIOS_TRY(
      const pgclient::Rows rows,
      QueryUserSchemas(site,
                       "SELECT n.nspname, c.relname, t.tgname, t.tgenabled FROM pg_trigger t "
                       "JOIN pg_class c ON c.oid = t.tgrelid JOIN pg_namespace n ON n.oid = "
                       "c.relnamespace WHERE t.tgenabled IN ('A', 'R') AND c.relkind = 'r' "
                       "AND t.tgname !~ '^RI_ConstraintTrigger' AND {}"));
  std::vector<ReplicaTrigger> triggers(rows.row_count());
  for (size_t i = 0; i < triggers.size(); ++i) {
    triggers[i] = {.table = pgclient::QuoteName(rows.Text(i, 0), rows.Text(i, 1)),
                   .name = pgclient::QuoteName(rows.Text(i, 2)),
                   .fires_always = rows.Text(i, 3) == "A"};
  }
  return triggers;
}

Result<std::vector<std::string>> ReadFilledViews(Site& site) {
  HELIOS_TRY(const pgclient::Rows rows, QueryUserSchemas(site, kFilledViewsQuery));
  std::vector<std::string> names(rows.row_count());
  for (size_t i = 0; i < names.size(); ++i) {
    names[i] = pgclient::QuoteName(rows.Text(i, 0), rows.Text(i, 1));
  }
  return names;
}

}  // namespace helios::importer
