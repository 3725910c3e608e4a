// The tables of SYSIBM and SYSCAT, as queries over PostgreSQL's catalog. Those whose names begin
// with SQL have the columns that JDBC's DatabaseMetaData asks for.
#include <fmt/format.h>

#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/db2/parser/readers.h"

namespace helios::sql::dialect::db2 {
namespace {

// In the texts, <x> is the name x as clients see it, and @x stands for a part of kViewParts.
constexpr std::pair<std::string_view, std::string_view> kViewParts[] = {
    {"relations",
     "pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace AND c.relkind IN ('r', 'p', 'v', "
     "'m')"
     " AND NOT c.relispartition"},
    {"table", "NULL::varchar AS table_cat, <n.nspname> AS table_schem, <c.relname> AS table_name"},
    {"types",
     "(VALUES (16, 'BOOLEAN', 16, 1), (21, 'SMALLINT', 5, 5), (23, 'INTEGER', 4, 10),"
     " (20, 'BIGINT', -5, 19), (1700, 'DECIMAL', 3, 31), (700, 'REAL', 7, 23),"
     " (701, 'DOUBLE', 8, 52), (1042, 'CHAR', 1, 254), (1043, 'VARCHAR', 12, 32767),"
     " (0, 'CLOB', 2005, 10485760), (17, 'BLOB', 2004, 1073741823), (1082, 'DATE', 91, 10),"
     " (1083, 'TIME', 92, 8), (1114, 'TIMESTAMP', 93, 26)) t(id, name, jdbc, size)"},
    {"columns",
     "@relations JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped"
     " LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum JOIN @types ON t.id = "
     "CASE"
     " WHEN a.atttypid = 1043 AND a.atttypmod > 32771 THEN 0 WHEN a.atttypid = 1184 THEN 1114"
     " WHEN a.atttypid IN (16, 17, 20, 21, 23, 700, 701, 1042, 1082, 1083, 1114, 1700)"
     " THEN a.atttypid::int4 ELSE 1043 END"},
    {"size",
     "CASE WHEN a.atttypmod = -1 THEN t.size WHEN a.atttypid = 1700 THEN (a.atttypmod - 4) / 65536"
     " WHEN a.atttypid IN (1042, 1043) THEN a.atttypmod - 4 ELSE t.size END"},
    {"scale",
     "CASE WHEN t.id = 1700 AND a.atttypmod != -1 THEN (a.atttypmod - 4) % 2048"
     " WHEN t.id IN (20, 21, 23) THEN 0 WHEN t.id = 1114 THEN 6 END"},
    {"position", "(row_number() OVER (PARTITION BY c.oid ORDER BY a.attnum))::int4"},
};

constexpr std::pair<std::string_view, std::string_view> kCatalogViews[] = {
    {"sysibm.sysdummy1", "SELECT 'Y'::char(1) AS ibmreqd"},
    {"syscat.schemata",
     "SELECT <nspname> AS schemaname, <pg_get_userbyid(nspowner)> AS owner FROM pg_namespace"},
    {"syscat.tables",
     "SELECT <n.nspname> AS tabschema, <c.relname> AS tabname, <pg_get_userbyid(c.relowner)> AS"
     " owner, CASE c.relkind WHEN 'v' THEN 'V' WHEN 'm' THEN 'S' ELSE 'T' END AS type,"
     " obj_description(c.oid, 'pg_class') AS remarks FROM @relations"},
    {"syscat.columns",
     "SELECT <n.nspname> AS tabschema, <c.relname> AS tabname, <a.attname> AS colname, @position - "
     "1"
     " AS colno, t.name AS typename, @size AS length, COALESCE(@scale, 0) AS scale,"
     " pg_get_expr(d.adbin, c.oid) AS \"default\", CASE WHEN a.attnotnull THEN 'N' ELSE 'Y' END AS"
     " nulls, CASE a.attidentity WHEN '' THEN 'N' ELSE 'Y' END AS identity FROM @columns"},
    {"sysibm.sqltables",
     "SELECT @table, CASE WHEN n.nspname IN ('pg_catalog', 'information_schema') THEN 'SYSTEM "
     "TABLE'"
     " WHEN c.relkind IN ('v', 'm') THEN 'VIEW' ELSE 'TABLE' END AS table_type,"
     " COALESCE(obj_description(c.oid, 'pg_class'), '') AS remarks, NULL::varchar AS type_cat,"
     " NULL::varchar AS type_schem, NULL::varchar AS type_name, NULL::varchar AS"
     " self_referencing_col_name, NULL::varchar AS ref_generation FROM @relations"},
    {"sysibm.sqlcolumns",
     "SELECT @table, <a.attname> AS column_name, t.jdbc AS data_type, t.name AS type_name, @size AS"
     " column_size, NULL::int4 AS buffer_length, @scale AS decimal_digits, CASE WHEN t.id IN (700,"
     " 701) THEN 2 WHEN t.id IN (20, 21, 23, 1700) THEN 10 END AS num_prec_radix, (NOT"
     " a.attnotnull)::int4 AS nullable, COALESCE(col_description(c.oid, a.attnum), '') AS remarks,"
     " pg_get_expr(d.adbin, c.oid) AS column_def, NULL::int4 AS sql_data_type, NULL::int4 AS"
     " sql_datetime_sub, NULL::int4 AS char_octet_length, @position AS ordinal_position, CASE WHEN"
     " a.attnotnull THEN 'NO' ELSE 'YES' END AS is_nullable, NULL::varchar AS scope_catalog,"
     " NULL::varchar AS scope_schema, NULL::varchar AS scope_table, NULL::int2 AS source_data_type,"
     " CASE a.attidentity WHEN '' THEN 'NO' ELSE 'YES' END AS is_autoincrement, CASE a.attgenerated"
     " WHEN '' THEN 'NO' ELSE 'YES' END AS is_generatedcolumn FROM @columns"},
    {"sysibm.sqlprimarykeys",
     "SELECT @table, <a.attname> AS column_name, array_position(k.conkey, a.attnum)::int2 AS"
     " key_seq, <k.conname> AS pk_name FROM @relations JOIN pg_constraint k ON k.conrelid = c.oid"
     " AND k.contype = 'p' JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY "
     "(k.conkey)"},
    {"sysibm.sqlforeignkeys",
     "SELECT NULL::varchar AS pktable_cat, <pn.nspname> AS pktable_schem, <p.relname> AS"
     " pktable_name, <pa.attname> AS pkcolumn_name, NULL::varchar AS fktable_cat, <n.nspname> AS"
     " fktable_schem, <c.relname> AS fktable_name, <a.attname> AS fkcolumn_name,"
     " array_position(k.conkey, a.attnum)::int2 AS key_seq, (strpos('crnad', k.confupdtype::text) -"
     " 1)::int2 AS update_rule, (strpos('crnad', k.confdeltype::text) - 1)::int2 AS delete_rule,"
     " <k.conname> AS fk_name, <i.relname> AS pk_name, (CASE WHEN k.condeferred THEN 5 WHEN"
     " k.condeferrable THEN 6 ELSE 7 END)::int2 AS deferrability FROM @relations JOIN pg_constraint"
     " k ON k.conrelid = c.oid AND k.contype = 'f' JOIN pg_attribute a ON a.attrelid = c.oid AND"
     " a.attnum = ANY (k.conkey) JOIN pg_class p ON p.oid = k.confrelid JOIN pg_namespace pn ON"
     " pn.oid = p.relnamespace JOIN pg_attribute pa ON pa.attrelid = p.oid AND pa.attnum ="
     " k.confkey[array_position(k.conkey, a.attnum)] LEFT JOIN pg_class i ON i.oid = k.conindid"},
    {"sysibm.sqlstatistics",
     "SELECT @table, NOT x.indisunique AS non_unique, ''::varchar AS index_qualifier, <i.relname> "
     "AS"
     " index_name, 3::int2 AS type, a.attnum AS ordinal_position, <a.attname> AS column_name, CASE"
     " WHEN x.indoption[a.attnum - 1] % 2 = 1 THEN 'D' ELSE 'A' END AS asc_or_desc, NULL::int8 AS"
     " cardinality, NULL::int8 AS pages, pg_get_expr(x.indpred, c.oid) AS filter_condition FROM"
     " @relations JOIN pg_index x ON x.indrelid = c.oid JOIN pg_class i ON i.oid = x.indexrelid "
     "JOIN"
     " pg_attribute a ON a.attrelid = i.oid AND a.attnum BETWEEN 1 AND x.indnkeyatts"},
    {"sysibm.sqltypeinfo",
     "SELECT t.name AS type_name, t.jdbc AS data_type, t.size AS \"precision\", CASE WHEN t.id IN"
     " (0, 1042, 1043) THEN '''' END AS literal_prefix, CASE WHEN t.id IN (0, 1042, 1043) THEN ''''"
     " END AS literal_suffix, CASE WHEN t.id = 1700 THEN 'precision,scale' WHEN t.id IN (0, 17,"
     " 1042, 1043) THEN 'length' END AS create_params, 1::int2 AS nullable, t.id IN (0, 1042, 1043)"
     " AS case_sensitive, 3::int2 AS searchable, false AS unsigned_attribute, t.id = 1700 AS"
     " fixed_prec_scale, t.id IN (20, 21, 23) AS auto_increment, t.name AS local_type_name, 0::int2"
     " AS minimum_scale, (CASE t.id WHEN 1700 THEN 31 WHEN 1114 THEN 6 ELSE 0 END)::int2 AS"
     " maximum_scale, NULL::int4 AS sql_data_type, NULL::int4 AS sql_datetime_sub, CASE WHEN t.id "
     "IN"
     " (700, 701) THEN 2 ELSE 10 END AS num_prec_radix FROM @types"},
};

std::string ExpandView(std::string_view text) {
  std::string sql;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '<') {
      const size_t end = text.find('>', at);
      sql += ShownName(text.substr(at + 1, end - at - 1));
      at = end;
    } else if (text[at] == '@') {
      for (const auto& [name, part] : kViewParts) {
        if (!text.substr(at + 1).starts_with(name)) continue;
        sql += ExpandView(part);
        at += name.size();
        break;
      }
    } else {
      sql += text[at];
    }
  }
  return sql;
}

}  // namespace

std::string ShownName(std::string_view stored) {
  return warehouse::Shown({.is_snowflake = true}, stored);
}

ast::FromPtr ReadCatalogView(Parser& parser) {
  if (parser.Is(TokenKind::kWord) && parser.IsAhead(Word::kTable)) {
    parser.Refuse(AsciiUpper(parser.token().text) + " TABLE");
  }
  if ((!parser.Is("sysibm") && !parser.Is("syscat")) || !parser.IsAhead(Word::kDot)) return nullptr;
  const ast::RelationName relation = parser.ReadRelation();
  const std::string full_name = relation.schema + "." + relation.name;
  for (const auto& [name, text] : kCatalogViews) {
    if (name != full_name) continue;
    auto table = MakeServerTable(parser, ExpandView(text), relation.name, relation.location);
    if (auto alias = ReadOptionalAlias(parser)) table->alias = std::move(alias);
    return table;
  }
  parser.Refuse("the catalog table " + AsciiUpper(full_name), relation.location);
  return Make<ast::FromTable>(relation.location);
}

}  // namespace helios::sql::dialect::db2
