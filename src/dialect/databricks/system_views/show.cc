#include "dialect/databricks/system_views/show.h"

#include "common/base/ascii.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/databricks/parser/types.h"

namespace helios::sql::dialect::databricks {

// Types that Databricks lacks reach its clients as texts.
constexpr std::string_view kTypedColumns = R"sql(
scalars AS (
  SELECT c.*, CASE type WHEN 'bool' THEN 'boolean' WHEN 'int2' THEN 'smallint' WHEN 'int4' THEN 'int'
    WHEN 'int8' THEN 'bigint' WHEN 'float4' THEN 'float' WHEN 'float8' THEN 'double'
    WHEN 'numeric' THEN 'decimal(' || coalesce(digits, 38) || ',' || coalesce(scale, 18) || ')'
    WHEN 'varchar' THEN coalesce('varchar(' || length || ')', 'string')
    WHEN 'bpchar' THEN coalesce('char(' || length || ')', 'string')
    WHEN 'bytea' THEN 'binary' WHEN 'date' THEN 'date' WHEN 'timestamptz' THEN 'timestamp'
    WHEN 'timestamp' THEN 'timestamp_ntz' WHEN 'json' THEN 'variant' WHEN 'jsonb' THEN 'variant'
    ELSE 'string' END AS scalar
  FROM columns AS c),
typed AS (
  SELECT s.*, CASE WHEN declared ~ '^[a-z]' THEN declared
    WHEN is_array THEN 'array<' || scalar || '>' ELSE scalar END AS full_type
  FROM scalars AS s))sql";

namespace {

using warehouse::CatalogQuery;

// `one` is the table, and `own_columns`, `constraints` and `properties` are its parts.
constexpr std::string_view kPartsOfTable = R"sql({0},
one AS (
  SELECT r.*, CASE kind WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED_VIEW' ELSE 'MANAGED' END
    AS type, CASE WHEN kind IN ('r', 'p') THEN 'delta' END AS provider
  FROM relations AS r WHERE {1}),
own_columns AS (SELECT * FROM typed WHERE {1}),
constraints AS (
  SELECT name, kind || ' (' || string_agg('`' || column_name || '`', ', ' ORDER BY position) || ')'
    || coalesce(' REFERENCES `' || database_name || '`.`' || parent_schema || '`.`' || parent_table
      || '` (' || string_agg('`' || parent_column || '`', ', ' ORDER BY position) || ')', '') AS text
  FROM keys WHERE {1} GROUP BY name, kind, database_name, parent_schema, parent_table),
properties AS (
  SELECT substr(split_part(entry, '=', 1), 10) AS key, substr(entry, strpos(entry, '=') + 1) AS value
  FROM one, unnest(options) AS entry WHERE starts_with(entry, 'property.')))sql";

constexpr std::string_view kDescribeExtended = R"sql(
SELECT col_name, data_type, comment FROM (
  SELECT 1 AS part, position AS place, name AS col_name, full_type AS data_type, comment
  FROM own_columns
  UNION ALL
  SELECT 2, place, label, value, '' FROM one, LATERAL (VALUES (1, '', ''),
    (2, '# Detailed Table Information', ''), (3, 'Catalog', database_name),
    (4, 'Database', schema_name), (5, 'Table', name), (6, 'Type', type), (7, 'Comment', comment),
    (8, 'Provider', provider), (9, 'Owner', owner), (10, 'View Text', query),
    (11, 'Table Properties', '[' || coalesce((SELECT string_agg(key || '=' || value, ','
      ORDER BY key) FROM properties), '') || ']')) AS v(place, label, value)
  WHERE value IS NOT NULL
  UNION ALL
  SELECT 3, place, label, '', '' FROM (VALUES (1, ''), (2, '# Constraints')) AS v(place, label)
  WHERE EXISTS (SELECT FROM constraints)
  UNION ALL
  SELECT 4, 0, name, text, '' FROM constraints) AS x
ORDER BY part, place, col_name)sql";

// A struct, a map or an array has its whole type as its name.
constexpr std::string_view kDescribeAsJson = R"sql(
SELECT jsonb_strip_nulls(jsonb_build_object('table_name', name, 'catalog_name', database_name,
  'namespace', jsonb_build_array(schema_name), 'schema_name', schema_name, 'type', type,
  'provider', provider, 'owner', owner, 'comment', comment, 'view_text', query,
  'table_properties', (SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM properties),
  'table_constraints', (SELECT '[' || string_agg('(' || name || ',' || text || ')', ', '
    ORDER BY name) || ']' FROM constraints),
  'columns', (SELECT jsonb_agg(jsonb_build_object('name', name, 'nullable', is_nullable,
      'comment', comment, 'default', default_text, 'type', CASE
        WHEN full_type LIKE 'decimal(%' THEN jsonb_build_object('name', 'decimal',
          'precision', coalesce(digits, 38), 'scale', coalesce(scale, 18))
        WHEN full_type ~ '^(var)?char' THEN
          jsonb_build_object('name', split_part(full_type, '(', 1), 'length', length)
        WHEN full_type = 'timestamp' THEN jsonb_build_object('name', 'timestamp_ltz')
        ELSE jsonb_build_object('name', full_type) END) ORDER BY position)
    FROM own_columns)))::text AS json_metadata
FROM one)sql";

constexpr std::string_view kShowCreate = R"sql(
SELECT 'CREATE ' || CASE kind WHEN 'v' THEN 'VIEW `' ELSE 'TABLE `' END || database_name || '`.`'
  || schema_name || '`.`' || replace(name, '`', '``') || E'` (\n  '
  || (SELECT string_agg('`' || replace(c.name, '`', '``') || '`' || CASE WHEN one.kind = 'v' THEN ''
      ELSE ' ' || CASE WHEN full_type LIKE '%struct%' THEN regexp_replace(replace(full_type, '`', '``'),
          '([<,])([^<>,:]*[^<>,:A-Za-z0-9_][^<>,:]*|[0-9][^<>,:]*):', '\1`\2`:', 'g') ELSE upper(full_type) END
        || CASE WHEN is_nullable THEN '' ELSE ' NOT NULL' END
        || coalesce(' DEFAULT ' || default_text, ' GENERATED ALWAYS AS (' || generated_text || ')',
          ' GENERATED ' || identity || ' AS IDENTITY (START WITH ' || identity_start
          || ' INCREMENT BY ' || identity_increment || ')', '') END
      || coalesce(' COMMENT ''' || regexp_replace(c.comment, '[\\'']', '\\\&', 'g') || '''', ''),
      E',\n  ' ORDER BY position) FROM own_columns AS c)
  || coalesce((SELECT string_agg(E',\n  CONSTRAINT `' || name || '` ' || text, '' ORDER BY name)
    FROM constraints), '') || ')' || coalesce(E'\nUSING ' || provider, '')
  || coalesce(E'\nCOMMENT ''' || regexp_replace(comment, '[\\'']', '\\\&', 'g') || '''', '')
  || coalesce(E'\nTBLPROPERTIES (\n  ' || (SELECT string_agg(''''
    || regexp_replace(key, '[\\'']', '\\\&', 'g') || ''' = '''
    || regexp_replace(value, '[\\'']', '\\\&', 'g') || '''', E',\n  ' ORDER BY key)
    FROM properties) || ')', '')
  || coalesce(E'\nAS ' || query, '') || E'\n' AS createtab_stmt
FROM one)sql";

constexpr std::string_view kShowExtended = R"sql(
SELECT schema_name AS database, name AS "tableName", is_temporary AS "isTemporary",
  concat_ws(E'\n', 'Catalog: ' || database_name, 'Database: ' || schema_name, 'Table: ' || name,
    'Owner: ' || owner,
    'Type: ' || CASE kind WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED_VIEW' ELSE 'MANAGED' END,
    CASE WHEN kind IN ('r', 'p') THEN 'Provider: delta' END, 'View Text: ' || query,
    'Comment: ' || comment, 'Schema: root', tree, '') AS information
FROM relations LEFT JOIN (
  SELECT table_oid, string_agg(' |-- ' || name || ': ' || full_type || ' (nullable = '
    || is_nullable || ')', E'\n' ORDER BY position) AS tree
  FROM typed GROUP BY table_oid) AS trees USING (table_oid)
WHERE kind <> 'S' AND {} AND {} ORDER BY name)sql";

// `sql` reads kPartsOfTable.
ast::StatementPtr QueryParts(CatalogQuery& query, const ast::RelationName& table,
                             std::string_view sql) {
  return query.AsStatement(fmt::format(kPartsOfTable, kTypedColumns, query.OfTable(table)),
                           std::string(sql));
}

bool TakeFromOrIn(Parser& parser) { return parser.Take(Word::kFrom) || parser.Take(Word::kIn); }

// [LIKE] 'a*|b', if it is there, as a condition on the column. But for `*` it is a regular
// expression.
std::string ReadPattern(Parser& parser, CatalogQuery& query, std::string_view column = "name") {
  if (!parser.Take(Word::kLike) && !parser.Is(TokenKind::kText)) return "true";
  return std::string(column) + fmt::format(" ~* ('^(' || replace(btrim({}), '*', '.*') || ')$')",
                                           query.Value(warehouse::ReadString(parser)));
}

// What a schema holds. `has_schema`: FROM or IN has been read.
ast::StatementPtr ReadShowInSchema(Parser& parser, bool has_schema, std::string_view columns,
                                   std::string_view from) {
  CatalogQuery query(parser, kSystem);
  const std::string in_schema = query.InSchema(
      has_schema ? warehouse::ReadSchemaName(parser, kSystem) : warehouse::SchemaName());
  const bool has_temporary = from.contains("relations");
  return query.AsStatement(
      "",
      fmt::format("SELECT {} FROM {} AS x WHERE ({}{}) AND {} ORDER BY name", columns, from,
                  in_schema, has_temporary ? " OR is_temporary" : "", ReadPattern(parser, query)));
}

// What drivers ask over REST, behind TABLES IN or COLUMNS IN: CATALOG c SCHEMA LIKE 's' LIKE 't'.
ast::StatementPtr ReadShowInCatalog(Parser& parser, bool shows_columns) {
  CatalogQuery query(parser, kSystem);
  if (!warehouse::TakeWords(parser, "all", "catalogs")) {
    parser.Expect("catalog");
    query.RequireDatabase(warehouse::ReadDatabaseName(parser, kSystem));
  }
  std::string condition;
  if (parser.Take(Word::kSchema)) condition += ReadPattern(parser, query, "schema_name") + " AND ";
  if (shows_columns && parser.Take(Word::kTable)) {
    condition += ReadPattern(parser, query, "table_name") + " AND ";
  }
  condition += ReadPattern(parser, query);
  if (!shows_columns) {
    return query.AsStatement("", fmt::format(R"sql(
SELECT schema_name AS namespace, name AS "tableName", is_temporary AS "isTemporary",
  NULL AS information, database_name AS "catalogName",
  CASE WHEN kind IN ('v', 'm') THEN 'VIEW' ELSE 'TABLE' END AS "tableType", comment AS remarks
FROM relations WHERE kind <> 'S' AND {} ORDER BY schema_name, name)sql",
                                             condition));
  }
  return query.AsStatement(kTypedColumns, fmt::format(R"sql(
SELECT name AS col_name, database_name AS "catalogName", schema_name AS namespace,
  table_name AS "tableName", upper(full_type) AS "columnType",
  coalesce(length, digits) AS "columnSize", scale AS "decimalDigits",
  CASE WHEN scale IS NOT NULL THEN 10 END AS radix, is_nullable::text AS "isNullable",
  comment AS remarks, position::int4 - 1 AS "ordinalPosition",
  CASE WHEN identity IS NULL THEN 'NO' ELSE 'YES' END AS "isAutoIncrement",
  CASE WHEN generated_text IS NULL THEN 'NO' ELSE 'YES' END AS "isGenerated"
FROM typed WHERE {} ORDER BY schema_name, table_name, position)sql",
                                                      condition));
}

// Behind FROM or IN. A schema or a table may be called `catalog` too.
bool BeginsCatalog(Parser& parser) {
  const TokenKind next = parser.Ahead().kind;
  return parser.Is(Word::kAll) ||
         (parser.Is("catalog") && (next == TokenKind::kWord || next == TokenKind::kName));
}

ast::StatementPtr ReadShowOfTable(Parser& parser) {
  CatalogQuery query(parser, kSystem);
  if (parser.Take(Word::kCreate, Word::kTable)) {
    return QueryParts(query, warehouse::ReadObjectName(parser, kSystem), kShowCreate);
  }
  if (parser.Take(Word::kColumns)) {
    if (!TakeFromOrIn(parser)) parser.Fail();
    if (BeginsCatalog(parser)) return ReadShowInCatalog(parser, /*shows_columns=*/true);
    ast::RelationName table = warehouse::ReadObjectName(parser, kSystem);
    if (TakeFromOrIn(parser)) {
      const warehouse::SchemaName schema = warehouse::ReadSchemaName(parser, kSystem);
      table.catalog = schema.database;
      table.schema = schema.name;
    }
    return QueryParts(query, table, "SELECT name AS col_name FROM own_columns ORDER BY position");
  }
  if (parser.Take("tblproperties")) {
    const ast::RelationName table = warehouse::ReadObjectName(parser, kSystem);
    std::string condition = "true";
    if (parser.Take(Word::kLeftParen)) {
      std::string key = warehouse::ReadValue(parser);
      while (parser.Take(Word::kDot)) key += "." + parser.ReadLabel();
      parser.Expect(Word::kRightParen);
      condition = "key = " + query.Value(key);
    }
    return QueryParts(
        query, table,
        fmt::format("SELECT key, value FROM properties WHERE {} ORDER BY key", condition));
  }
  if (!parser.Take("grants") && !parser.Take(Word::kGrant)) {
    return warehouse::RefuseWord(parser, "SHOW");
  }
  if (!parser.Take(Word::kOn)) parser.Refuse("SHOW GRANTS of one principal");
  if (parser.Is(Word::kSchema) || parser.Is("catalog") || parser.Is(Word::kFunction)) {
    return warehouse::RefuseWord(parser, "SHOW GRANTS ON");
  }
  if (!parser.Take(Word::kTable)) parser.Take(Word::kView);
  return query.AsStatement("",
                           fmt::format(R"sql(
SELECT DISTINCT CASE grantee WHEN 'public' THEN 'account users' ELSE grantee END AS "Principal",
  CASE privilege WHEN 'SELECT' THEN privilege ELSE 'MODIFY' END AS "ActionType",
  'TABLE' AS "ObjectType", concat_ws('.', database_name, schema_name, name) AS "ObjectKey"
FROM grants WHERE {} AND privilege IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE') ORDER BY 1, 2)sql",
                                       query.OfTable(warehouse::ReadObjectName(parser, kSystem))));
}

ast::StatementPtr ReadDescribeSchema(Parser& parser) {
  parser.Take("extended");
  CatalogQuery query(parser, kSystem);
  return query.AsStatement("",
                           fmt::format(R"sql(
SELECT label AS database_description_item, value AS database_description_value
FROM schemas, LATERAL (VALUES (1, 'Catalog Name', database_name), (2, 'Namespace Name', name),
  (3, 'Comment', coalesce(comment, '')), (4, 'Location', ''), (5, 'Owner', owner))
  AS v(place, label, value)
WHERE {} ORDER BY place)sql",
                                       query.InSchema(warehouse::ReadSchemaName(parser, kSystem))));
}

}  // namespace

ast::StatementPtr ReadShow(Parser& parser) {
  parser.Expect(Word::kShow);
  CatalogQuery query(parser, kSystem);
  if (parser.Take("catalogs")) {
    return query.AsStatement(
        "", fmt::format("SELECT name AS catalog FROM databases WHERE {} ORDER BY 1",
                        ReadPattern(parser, query)));
  }
  if (parser.Take("schemas") || parser.Take("databases")) {
    if (TakeFromOrIn(parser)) query.RequireDatabase(warehouse::ReadDatabaseName(parser, kSystem));
    return query.AsStatement(
        "", fmt::format(R"(SELECT name AS "databaseName" FROM schemas WHERE {} ORDER BY 1)",
                        ReadPattern(parser, query)));
  }
  if (parser.Take("tables")) {
    const bool has_place = TakeFromOrIn(parser);
    if (has_place && BeginsCatalog(parser))
      return ReadShowInCatalog(parser, /*shows_columns=*/false);
    return ReadShowInSchema(parser, has_place,
                            R"(CASE WHEN is_temporary THEN '' ELSE schema_name END AS database,
                               name AS "tableName", is_temporary AS "isTemporary")",
                            "(SELECT * FROM relations WHERE kind <> 'S')");
  }
  if (parser.Take("views")) {
    return ReadShowInSchema(parser, TakeFromOrIn(parser),
                            R"(CASE WHEN is_temporary THEN '' ELSE schema_name END AS namespace,
                               name AS "viewName", is_temporary AS "isTemporary",
                               kind = 'm' AS "isMaterialized")",
                            "(SELECT * FROM relations WHERE kind IN ('v', 'm'))");
  }
  if (parser.Take("functions") || warehouse::TakeWords(parser, "user", "functions")) {
    return ReadShowInSchema(parser, TakeFromOrIn(parser),
                            "concat_ws('.', database_name, schema_name, name) AS function",
                            "routines");
  }
  if (warehouse::TakeWords(parser, "table", "extended")) {
    const std::string in_schema =
        query.InSchema(TakeFromOrIn(parser) ? warehouse::ReadSchemaName(parser, kSystem)
                                            : warehouse::SchemaName());
    return query.AsStatement(kTypedColumns,
                             fmt::format(kShowExtended, in_schema, ReadPattern(parser, query)));
  }
  return ReadShowOfTable(parser);
}

ast::StatementPtr ReadDescribe(Parser& parser) {
  parser.Advance();
  const bool is_name = parser.IsAhead(Word::kDot) || parser.IsAhead(Word::kSemicolon) ||
                       parser.Ahead().kind == TokenKind::kEnd;
  if (!is_name && (parser.Take(Word::kSchema) || parser.Take(Word::kDatabase))) {
    return ReadDescribeSchema(parser);
  }
  const bool is_table = parser.Take(Word::kTable);
  const bool is_extended = !is_name && (parser.Take("extended") || parser.Take("formatted"));
  if (!is_name && !is_table && !is_extended) return warehouse::RefuseWord(parser, "DESCRIBE");
  const ast::RelationName table = warehouse::ReadObjectName(parser, kSystem);
  CatalogQuery query(parser, kSystem);
  if (is_extended && warehouse::TakeWords(parser, "as", "json")) {
    return QueryParts(query, table, kDescribeAsJson);
  }
  if (!warehouse::AtStatementEnd(parser)) parser.Refuse("DESCRIBE of a column or a partition");
  return QueryParts(query, table,
                    is_extended ? kDescribeExtended
                                : "SELECT name AS col_name, full_type AS data_type, comment"
                                  " FROM own_columns ORDER BY position");
}

}  // namespace helios::sql::dialect::databricks
