// \dD, \dy and \dP.
#include <fmt/format.h>

#include "tools/shell/internal/describe.h"
#include "tools/shell/internal/describe_lists.h"

namespace helios::shell {

bool ListDomains(Session& session, const std::string& pattern, bool with_system, bool verbose) {
  const NamePattern columns = {"n.nspname", "t.typname", "pg_catalog.pg_type_is_visible(t.oid)"};
  return PrintListing(
      session,
      fmt::format(
          "SELECT n.nspname AS \"Schema\", t.typname AS \"Name\", "
          "pg_catalog.format_type(t.typbasetype, t.typtypmod) AS \"Type\", "
          "(SELECT o.collname FROM pg_catalog.pg_collation o, pg_catalog.pg_type b WHERE "
          "o.oid = t.typcollation AND b.oid = t.typbasetype AND t.typcollation <> b.typcollation) "
          "AS \"Collation\", CASE WHEN t.typnotnull THEN 'not null' END AS \"Nullable\", "
          "t.typdefault AS \"Default\", "
          "(SELECT string_agg(pg_catalog.pg_get_constraintdef(r.oid, true), ' ' ORDER BY "
          "r.conname) "
          "FROM pg_catalog.pg_constraint r WHERE r.contypid = t.oid) AS \"Check\"{} "
          "FROM pg_catalog.pg_type t LEFT JOIN pg_catalog.pg_namespace n ON n.oid = t.typnamespace "
          "WHERE t.typtype = 'd' AND {} ORDER BY 1, 2",
          verbose ? ", pg_catalog.array_to_string(t.typacl, E'\\n') AS \"Access privileges\", "
                    "pg_catalog.obj_description(t.oid, 'pg_type') AS \"Description\""
                  : "",
          PatternCondition(session, pattern, columns, with_system)),
      "List of domains");
}

bool ListEventTriggers(Session& session, const std::string& pattern, bool verbose) {
  return PrintListing(
      session,
      fmt::format("SELECT e.evtname AS \"Name\", e.evtevent AS \"Event\", "
                  "pg_catalog.pg_get_userbyid(e.evtowner) AS \"Owner\", CASE e.evtenabled "
                  "WHEN 'O' THEN 'enabled' WHEN 'R' THEN 'replica' WHEN 'A' THEN 'always' "
                  "WHEN 'D' THEN 'disabled' END AS \"Enabled\", "
                  "e.evtfoid::pg_catalog.regproc AS \"Function\", "
                  "pg_catalog.array_to_string(e.evttags, ', ') AS \"Tags\"{} "
                  "FROM pg_catalog.pg_event_trigger e WHERE {} ORDER BY 1",
                  verbose ? ", pg_catalog.obj_description(e.oid, 'pg_event_trigger') "
                            "AS \"Description\""
                          : "",
                  PatternCondition(session, pattern, {"", "e.evtname", ""}, true)),
      "List of event triggers");
}

bool ListPartitioned(Session& session, std::string_view letters, const std::string& pattern,
                     bool verbose) {
  const auto has = [&](char letter) { return letters.find(letter) != std::string_view::npos; };
  const bool with_tables = has('t') || !has('i');
  const bool with_indexes = has('i') || !has('t');
  const bool with_both = with_tables && with_indexes;
  // With a pattern, partitions that are partitioned again may be meant.
  const bool with_nested = has('n') || !pattern.empty();
  std::string query =
      "SELECT n.nspname AS \"Schema\", c.relname AS \"Name\", "
      "pg_catalog.pg_get_userbyid(c.relowner) AS \"Owner\"";
  if (with_both) {
    query +=
        ", CASE c.relkind WHEN 'p' THEN 'partitioned table' ELSE 'partitioned index' END "
        "AS \"Type\"";
  }
  if (with_nested) {
    query +=
        ", (SELECT i.inhparent::pg_catalog.regclass FROM pg_catalog.pg_inherits i "
        "WHERE i.inhrelid = c.oid) AS \"Parent name\"";
  }
  if (with_indexes) {
    query +=
        ", (SELECT x.indrelid::pg_catalog.regclass FROM pg_catalog.pg_index x "
        "WHERE x.indexrelid = c.oid) AS \"Table\"";
  }
  if (verbose) {
    const std::string_view size =
        ", (SELECT pg_catalog.pg_size_pretty(sum({}pg_catalog.pg_table_size(p.relid){})) "
        "FROM pg_catalog.pg_partition_tree(c.oid) p) AS \"{}\"";
    if (with_nested) {
      query += fmt::format(fmt::runtime(size), "CASE WHEN p.isleaf AND p.level = 1 THEN ",
                           " ELSE 0 END", "Leaf partition size");
    }
    query += fmt::format(fmt::runtime(size), "", "", "Total size");
    query += ", pg_catalog.obj_description(c.oid, 'pg_class') AS \"Description\"";
  }
  const NamePattern columns = {"n.nspname", "c.relname", "pg_catalog.pg_table_is_visible(c.oid)"};
  query += fmt::format(
      " FROM pg_catalog.pg_class c LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
      "WHERE c.relkind IN ({}){} AND {} ORDER BY 1, c.relkind DESC{}, 2",
      with_both     ? "'p', 'I'"
      : with_tables ? "'p'"
                    : "'I'",
      with_nested ? "" : " AND NOT c.relispartition",
      PatternCondition(session, pattern, columns, false),
      with_nested ? ", \"Parent name\" NULLS FIRST" : "");
  return PrintListing(session, query,
                      with_both     ? "List of partitioned relations"
                      : with_tables ? "List of partitioned tables"
                                    : "List of partitioned indexes");
}

}  // namespace helios::shell
