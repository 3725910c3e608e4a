#include "dialect/common/system_views/catalog_queries.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"

namespace helios::sql::dialect::warehouse {

namespace {

// In these texts <<x>> is the name x as the system shows it, and <<<x>>> that of a schema.

constexpr std::string_view kContainers = R"sql(
databases AS (
  SELECT <<datname>> AS name, <<pg_get_userbyid(datdba)>> AS owner,
    shobj_description(oid, 'pg_database') AS comment, datname = current_database() AS is_current
  FROM pg_catalog.pg_database WHERE NOT datistemplate AND has_database_privilege(oid, 'CONNECT')),
schemas AS (
  SELECT <<current_database()>> AS database_name, <<<nspname>>> AS name,
    <<<nspname>>> AS schema_name, <<pg_get_userbyid(nspowner)>> AS owner,
    obj_description(oid, 'pg_namespace') AS comment,
    nspname IS NOT DISTINCT FROM current_schema() AS is_current
  FROM pg_catalog.pg_namespace
  WHERE nspname NOT LIKE 'pg\_%' AND has_schema_privilege(oid, 'USAGE, CREATE')),
stored AS (
  SELECT c.oid, c.relname, c.relkind, c.relowner, c.reltuples, c.relpages, c.reloptions, c.relacl,
    c.relpersistence = 't' AS is_temporary,
    CASE WHEN c.relpersistence <> 't' THEN n.nspname::text ELSE coalesce(
      (SELECT nullif(substr(one, 14), '') FROM unnest(c.reloptions) AS one
       WHERE starts_with(one, 'temporary_in=')), current_schema()) END AS nspname
  FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p', 'v', 'm', 'S') AND n.nspname <> 'information_schema'
    AND (n.nspname NOT LIKE 'pg\_%' OR n.oid = pg_my_temp_schema())
    AND (pg_has_role(c.relowner, 'USAGE')
      OR has_table_privilege(c.oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES'))),
relations AS (
  SELECT oid AS table_oid, <<current_database()>> AS database_name, <<<nspname>>> AS schema_name,
    <<relname>> AS name, relkind::text AS kind, <<pg_get_userbyid(relowner)>> AS owner,
    obj_description(oid, 'pg_class') AS comment, is_temporary,
    coalesce('transient=true' = ANY (reloptions), false) AS is_transient,
    coalesce('security_barrier=true' = ANY (reloptions), false) AS is_secure,
    CASE WHEN relkind <> 'v' THEN greatest(reltuples, 0)::int8 END AS row_count,
    CASE WHEN relkind <> 'v' THEN relpages::int8 * 8192 END AS bytes,
    CASE WHEN relkind IN ('v', 'm') AND (pg_has_role(relowner, 'USAGE')
        OR NOT coalesce('security_barrier=true' = ANY (reloptions), false))
      THEN coalesce((SELECT substr(one, strpos(one, '=') + 1) FROM unnest(reloptions) AS one
        WHERE one ~ '^(snowflake|databricks)_query=' LIMIT 1), pg_get_viewdef(oid)) END AS query,
    reloptions AS options
  FROM stored))sql";

// A default loses the casts that PostgreSQL prints behind its literals.
constexpr std::string_view kColumnsOfTables = R"sql(
columns AS (
  SELECT r.table_oid, r.database_name, r.schema_name, r.name AS table_name, <<a.attname>> AS name,
    row_number() OVER (PARTITION BY r.table_oid ORDER BY a.attnum) AS position,
    CASE WHEN t.typcategory = 'A' THEN substr(t.typname, 2) ELSE t.typname::text END AS type,
    t.typcategory = 'A' AS is_array,
    CASE WHEN ltrim(t.typname, '_') IN ('varchar', 'bpchar') AND a.atttypmod >= 0
      THEN a.atttypmod - 4 END AS length,
    CASE WHEN a.atttypmod < 0 THEN NULL
      WHEN ltrim(t.typname, '_') = 'numeric' THEN (a.atttypmod - 4) >> 16
      WHEN t.typname LIKE '%time%' THEN a.atttypmod END AS digits,
    CASE WHEN ltrim(t.typname, '_') = 'numeric' AND a.atttypmod >= 0
      THEN (a.atttypmod - 4) & 2047 END AS scale,
    replace(substring(a.attoptions[1] FROM '^declared_type=''(.*)''$'), '''''', '''') AS declared,
    NOT a.attnotnull AS is_nullable,
    CASE WHEN a.attgenerated = '' THEN regexp_replace(pg_get_expr(d.adbin, d.adrelid),
      '^(''.*'')::[a-z0-9 ]+$', '\1') END AS default_text,
    CASE WHEN a.attgenerated <> '' THEN regexp_replace(pg_get_expr(d.adbin, d.adrelid),
      '^pg_[a-z]+[.]_own[(](.*)[)]$', '\1') END AS generated_text,
    CASE a.attidentity WHEN 'a' THEN 'ALWAYS' WHEN 'd' THEN 'BY DEFAULT' END AS identity,
    s.seqstart AS identity_start, s.seqincrement AS identity_increment,
    (SELECT collname::text FROM pg_catalog.pg_collation
     WHERE oid = a.attcollation AND collname NOT IN ('default', 'C')) AS collation_name,
    col_description(r.table_oid, a.attnum) AS comment
  FROM relations AS r JOIN pg_catalog.pg_attribute AS a ON a.attrelid = r.table_oid
  JOIN pg_catalog.pg_type AS t ON t.oid = a.atttypid
  LEFT JOIN pg_catalog.pg_attrdef AS d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
  LEFT JOIN (SELECT x.refobjid, x.refobjsubid, q.seqstart, q.seqincrement
    FROM pg_catalog.pg_depend AS x JOIN pg_catalog.pg_sequence AS q ON q.seqrelid = x.objid
    WHERE x.classid = 1259 AND x.deptype = 'i') AS s
    ON s.refobjid = a.attrelid AND s.refobjsubid = a.attnum
  WHERE r.kind <> 'S' AND a.attnum > 0 AND NOT a.attisdropped))sql";

// Keys are PostgreSQL's, or the checks of MakeKeyCheck. The literals of such a check are its kind,
// and the parent's schema, name and columns.
constexpr std::string_view kKeysOfTables = R"sql(
key_checks AS (
  SELECT conrelid, conname, conkey, replace(conbin::text, 'ROW(', ', ') AS text,
    ARRAY(SELECT replace(one[1], '''''', '''')
          FROM regexp_matches(conbin::text, '''((?:[^'']|'''')*)''', 'g') AS one) AS words
  FROM pg_catalog.pg_constraint WHERE contype = 'c' AND conbin::text LIKE '(true OR (ROW(%'),
key_columns AS (
  SELECT k.conrelid, k.conname, k.words[1] AS kind, a.attname, k.words[2] AS parent_schema,
    k.words[3] AS parent_table, k.words[4:] AS parent_columns,
    row_number() OVER (PARTITION BY k.conrelid, k.conname
      ORDER BY strpos(k.text, ', ' || quote_ident(a.attname) || ','))::int4 AS position
  FROM key_checks AS k
  JOIN pg_catalog.pg_attribute AS a ON a.attrelid = k.conrelid AND a.attnum = ANY (k.conkey)
  UNION ALL
  SELECT x.conrelid, x.conname,
    CASE x.contype WHEN 'p' THEN 'PRIMARY KEY' WHEN 'u' THEN 'UNIQUE' ELSE 'FOREIGN KEY' END,
    a.attname, p.nspname, p.relname::text,
    ARRAY(SELECT attname::text FROM pg_catalog.pg_attribute
          WHERE attrelid = x.confrelid AND attnum = ANY (x.confkey)
          ORDER BY array_position(x.confkey, attnum)),
    array_position(x.conkey, a.attnum)
  FROM pg_catalog.pg_constraint AS x
  JOIN pg_catalog.pg_attribute AS a ON a.attrelid = x.conrelid AND a.attnum = ANY (x.conkey)
  LEFT JOIN stored AS p ON p.oid = x.confrelid
  WHERE x.contype IN ('p', 'u', 'f')),
own_keys AS (
  SELECT k.conrelid, k.conname, k.kind, k.attname, k.parent_table, k.parent_columns, k.position,
    s.nspname, s.relname, coalesce(nullif(k.parent_schema, ''), s.nspname) AS parent_schema
  FROM key_columns AS k JOIN stored AS s ON s.oid = k.conrelid),
keys AS (
  SELECT k.conrelid AS table_oid, <<current_database()>> AS database_name,
    <<<k.nspname>>> AS schema_name, <<k.relname>> AS table_name, <<k.conname>> AS name, k.kind,
    k.position, <<k.attname>> AS column_name, <<<k.parent_schema>>> AS parent_schema,
    <<k.parent_table>> AS parent_table,
    <<coalesce(k.parent_columns[k.position], p.attname)>> AS parent_column,
    <<p.conname>> AS parent_key
  FROM own_keys AS k LEFT JOIN own_keys AS p ON p.kind = 'PRIMARY KEY' AND p.position = k.position
    AND p.nspname = k.parent_schema AND p.relname = k.parent_table))sql";

constexpr std::string_view kRoutinesOfSchemas = R"sql(
routines AS (
  SELECT <<current_database()>> AS database_name, <<<n.nspname>>> AS schema_name,
    <<p.proname>> AS name, <<pg_get_userbyid(p.proowner)>> AS owner,
    obj_description(p.oid, 'pg_proc') AS comment,
    ARRAY(SELECT t.typname::text FROM unnest(p.proargtypes::oid[]) WITH ORDINALITY AS x(type, place)
          JOIN pg_catalog.pg_type AS t ON t.oid = x.type ORDER BY x.place) AS argument_types,
    p.pronargs - p.pronargdefaults AS required_count,
    (SELECT typname::text FROM pg_catalog.pg_type WHERE oid = p.prorettype) AS result_type,
    p.proretset AS gives_table, upper(l.lanname) AS language, p.prosrc AS source
  FROM pg_catalog.pg_proc AS p JOIN pg_catalog.pg_namespace AS n ON n.oid = p.pronamespace
  JOIN pg_catalog.pg_language AS l ON l.oid = p.prolang
  WHERE p.oid >= 16384 AND p.prokind = 'f' AND n.nspname NOT LIKE 'pg\_%'
    AND has_schema_privilege(n.oid, 'USAGE') AND has_function_privilege(p.oid, 'EXECUTE')))sql";

constexpr std::string_view kRolesOfServer = R"sql(
roles AS (
  SELECT <<rolname>> AS name, shobj_description(oid, 'pg_authid') AS comment,
    rolcanlogin AS can_log_in, rolname = current_user AS is_current
  FROM pg_catalog.pg_roles WHERE rolname NOT LIKE 'pg\_%'))sql";

// What an owner may do is one row.
constexpr std::string_view kGrantsOfTables = R"sql(
granted AS (
  SELECT oid, x.privilege_type AS privilege, x.is_grantable, x.grantor,
    CASE x.grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(x.grantee) END AS grantee
  FROM stored, aclexplode(relacl) AS x WHERE x.grantee <> relowner
  UNION ALL SELECT oid, 'OWNERSHIP', true, relowner, pg_get_userbyid(relowner) FROM stored),
grants AS (
  SELECT r.*, g.privilege, g.is_grantable, <<g.grantee>> AS grantee,
    <<pg_get_userbyid(g.grantor)>> AS grantor
  FROM relations AS r JOIN granted AS g ON g.oid = r.table_oid))sql";

std::string WithShownNames(const System& system, std::string_view sql) {
  std::string result;
  for (size_t begin = sql.find("<<"); begin != std::string_view::npos; begin = sql.find("<<")) {
    const size_t marks = sql.substr(begin).starts_with("<<<") ? 3 : 2;
    const size_t end = sql.find(">>", begin);
    const std::string_view name = sql.substr(begin + marks, end - begin - marks);
    result += sql.substr(0, begin);
    result += marks == 3 ? ShownSchema(system, name) : Shown(system, name);
    sql.remove_prefix(end + marks);
  }
  return result + std::string(sql);
}

// Binding takes longer than running here, so a query gets only the tables that it may name.
std::string WithClauseFor(const System& system, std::string_view own_tables, std::string_view sql) {
  const auto reads = [&](std::string_view table) {
    return sql.contains(table) || own_tables.contains(table);
  };
  std::string with = "WITH " + WithShownNames(system, kContainers);
  if (reads(" columns")) with += "," + WithShownNames(system, kColumnsOfTables);
  if (reads(" keys")) with += "," + WithShownNames(system, kKeysOfTables);
  if (reads(" routines")) with += "," + WithShownNames(system, kRoutinesOfSchemas);
  if (reads(" roles")) with += "," + WithShownNames(system, kRolesOfServer);
  if (reads(" grants")) with += "," + WithShownNames(system, kGrantsOfTables);
  if (!own_tables.empty()) with += fmt::format(",{}", own_tables);
  return with + " ";
}

// The door swaps them back.
void SwapResultNames(ast::SelectStatement& select) {
  if (select.left != nullptr) return SwapResultNames(*select.left);
  for (ast::TargetItem& target : select.targets) {
    const auto* const column = ast::TryAs<ast::ColumnRef>(target.expr.get());
    if (target.name.empty() && column != nullptr && !column->star)
      target.name = column->names.back();
    target.name = SwapCase(target.name);
  }
}

}  // namespace

std::string Shown(const System& system, std::string_view name) {
  if (!system.is_snowflake) return fmt::format("({})::pg_catalog.text", name);
  constexpr std::string_view kLower = "abcdefghijklmnopqrstuvwxyz";
  return fmt::format(
      "CASE WHEN pg_catalog.regexp_like({0}, '[a-z].*[A-Z]|[A-Z].*[a-z]') THEN {0}"
      " ELSE pg_catalog.translate({0}, '{1}{2}', '{2}{1}') END",
      fmt::format("({})::pg_catalog.text", name), kLower, AsciiUpper(kLower));
}

std::string ShownSchema(const System& system, std::string_view name) {
  if (system.is_snowflake) return Shown(system, name);
  return fmt::format("pg_catalog.regexp_replace({}, '^public$', 'default')", Shown(system, name));
}

ast::ExprPtr MakeExpression(Parser& parser, const std::string& sql) {
  const auto query = MakeServerSelect(parser, "SELECT " + sql);
  return parser.has_failed() ? MakeNull(parser.location()) : std::move(query->targets[0].expr);
}

void CatalogQuery::RequireTable(ast::RelationName table) {
  auto check = MakeSelectAll(std::move(table));
  check->targets.clear();
  checks_.push_back(std::move(check));
}

void CatalogQuery::RequireDatabase(const std::string& database) {
  if (database.empty()) return;
  RequireTable({.catalog = database, .schema = "pg_catalog", .name = "pg_namespace"});
}

std::string CatalogQuery::InSchema(const SchemaName& schema) {
  RequireDatabase(schema.database);
  if (schema.name.empty()) return "schema_name = " + ShownSchema(system_, "current_schema()");
  auto check = Make<ast::SelectStatement>(-1);
  check->targets.push_back(
      {MakeCast(MakeText(NameAsValue({schema.name}), -1), "regnamespace", -1)});
  checks_.push_back(std::move(check));
  return "schema_name = " + ShownSchema(system_, Value(schema.name));
}

std::string CatalogQuery::OfTable(const ast::RelationName& table) {
  RequireTable(table);
  const std::string name = Value(table.name) + "::pg_catalog.text";
  // A temporary table hides the other one of its name.
  return fmt::format(
      "table_oid = (SELECT oid FROM stored WHERE {} = {} AND ({})"
      " ORDER BY is_temporary DESC, relname = {} DESC LIMIT 1)",
      system_.is_snowflake ? "relname" : "lower(relname)", name,
      table.schema.empty() ? "is_temporary OR nspname = ANY (current_schemas(false))"
                           : "nspname = " + Value(table.schema),
      name);
}

std::unique_ptr<ast::FromSubquery> CatalogQuery::AsTable(std::string_view own_tables,
                                                         const std::string& sql) {
  auto table = MakeServerTable(parser_, WithClauseFor(system_, own_tables, sql) + sql, "shown",
                               parser_.location(), values_);
  if (system_.is_snowflake) SwapResultNames(ast::As<ast::SelectStatement>(*table->query));
  if (checks_.empty()) return table;
  // The checks are the client's own text: its rights and its temporary tables count.
  auto checked = Make<ast::SelectStatement>(table->location);
  checked->with = std::make_unique<ast::WithClause>();
  for (ast::StatementPtr& check : checks_) {
    ast::CommonTable& unread = checked->with->tables.emplace_back();
    unread.name = fmt::format("(check {})", checked->with->tables.size());
    unread.query = std::move(check);
  }
  checks_.clear();
  auto star = Make<ast::ColumnRef>(table->location);
  star->star = true;
  checked->targets.emplace_back().expr = std::move(star);
  auto outer = Make<ast::FromSubquery>(table->location);
  outer->alias = std::make_unique<ast::Alias>(*table->alias);
  checked->from.push_back(std::move(table));
  outer->query = std::move(checked);
  return outer;
}

ast::StatementPtr CatalogQuery::AsStatement(std::string_view own_tables, const std::string& sql) {
  auto select = Make<ast::SelectStatement>(parser_.location());
  if (parser_.has_failed()) return select;
  auto star = Make<ast::ColumnRef>(select->location);
  star->star = true;
  select->targets.emplace_back().expr = std::move(star);
  select->from.push_back(AsTable(own_tables, sql));
  return select;
}

ast::FromPtr FindSchemaView(Parser& parser, const System& system, const ast::RelationName& relation,
                            std::string_view own_tables, std::span<const SchemaView> views) {
  if (!IsSameName(system, relation.schema, "information_schema")) return nullptr;
  const auto view = std::ranges::find_if(
      views, [&](const SchemaView& one) { return IsSameName(system, relation.name, one.name); });
  if (view == views.end()) {
    parser.Refuse("information_schema." + relation.name, relation.location);
    return nullptr;
  }
  CatalogQuery query(parser, system);
  const std::string database =
      system.is_snowflake ? relation.catalog : AsciiLower(relation.catalog);
  // Databricks' catalog `system` shows all catalogs. A session sees its own.
  if (system.is_snowflake || database != "system") query.RequireDatabase(database);
  const bool is_typed = view->sql.contains(" typed");
  std::unique_ptr<ast::FromSubquery> table =
      query.AsTable(is_typed ? own_tables : "", std::string(view->sql));
  table->alias = nullptr;
  return table;
}

}  // namespace helios::sql::dialect::warehouse
