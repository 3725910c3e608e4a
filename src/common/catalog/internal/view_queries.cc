// Views of pg_catalog that are queries over its tables.

#include "common/catalog/internal/system_tables.h"

namespace helios::catalog::internal {

namespace {

struct ViewText {
  const char* name;
  const char* sql;
};

constexpr ViewText kViews[] = {
    {"pg_shadow",
     "SELECT r.rolname AS usename, r.oid AS usesysid, r.rolcreatedb AS usecreatedb, "
     "r.rolsuper AS usesuper, r.rolreplication AS userepl, r.rolbypassrls AS usebypassrls, "
     "r.rolpassword AS passwd, r.rolvaliduntil AS valuntil, s.setconfig AS useconfig "
     "FROM pg_catalog.pg_authid r LEFT JOIN pg_catalog.pg_db_role_setting s "
     "ON r.oid = s.setrole AND s.setdatabase = 0 WHERE r.rolcanlogin"},
    {"pg_group",
     "SELECT r.rolname AS groname, r.oid AS grosysid, "
     "ARRAY(SELECT m.member FROM pg_catalog.pg_auth_members m WHERE m.roleid = r.oid) AS grolist "
     "FROM pg_catalog.pg_authid r WHERE NOT r.rolcanlogin"},
    {"pg_tables",
     "SELECT n.nspname AS schemaname, c.relname AS tablename, "
     "pg_catalog.pg_get_userbyid(c.relowner) AS tableowner, t.spcname AS tablespace, "
     "c.relhasindex AS hasindexes, c.relhasrules AS hasrules, c.relhastriggers AS hastriggers, "
     "c.relrowsecurity AS rowsecurity FROM pg_catalog.pg_class c "
     "LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "LEFT JOIN pg_catalog.pg_tablespace t ON t.oid = c.reltablespace "
     "WHERE c.relkind IN ('r', 'p')"},
    {"pg_rules",
     "SELECT n.nspname AS schemaname, c.relname AS tablename, r.rulename, "
     "pg_catalog.pg_get_ruledef(r.oid) AS definition FROM pg_catalog.pg_rewrite r JOIN "
     "pg_catalog.pg_class c ON c.oid = r.ev_class JOIN pg_catalog.pg_namespace n ON n.oid = "
     "c.relnamespace WHERE r.ev_type <> '1'"},
    {"pg_views",
     "SELECT n.nspname AS schemaname, c.relname AS viewname, "
     "pg_catalog.pg_get_userbyid(c.relowner) AS viewowner, "
     "pg_catalog.pg_get_viewdef(c.oid) AS definition FROM pg_catalog.pg_class c "
     "LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind = 'v'"},
    {"pg_matviews",
     "SELECT n.nspname AS schemaname, c.relname AS matviewname, "
     "pg_catalog.pg_get_userbyid(c.relowner) AS matviewowner, t.spcname AS tablespace, "
     "c.relhasindex AS hasindexes, c.relispopulated AS ispopulated, "
     "pg_catalog.pg_get_viewdef(c.oid) AS definition FROM pg_catalog.pg_class c "
     "LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "LEFT JOIN pg_catalog.pg_tablespace t ON t.oid = c.reltablespace WHERE c.relkind = 'm'"},
    {"pg_policies",
     "SELECT n.nspname AS schemaname, c.relname AS tablename, p.polname AS policyname, "
     "CASE WHEN p.polpermissive THEN 'PERMISSIVE' ELSE 'RESTRICTIVE' END AS permissive, "
     "CASE WHEN 0 = ANY (p.polroles) THEN ARRAY['public'::name] ELSE "
     "ARRAY(SELECT r.rolname FROM pg_catalog.pg_roles r WHERE r.oid = ANY (p.polroles) "
     "ORDER BY r.rolname) END AS roles, "
     "CASE p.polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' "
     "WHEN 'd' THEN 'DELETE' ELSE 'ALL' END AS cmd, "
     "pg_catalog.pg_get_expr(p.polqual, p.polrelid) AS qual, "
     "pg_catalog.pg_get_expr(p.polwithcheck, p.polrelid) AS with_check "
     "FROM pg_catalog.pg_policy p JOIN pg_catalog.pg_class c ON c.oid = p.polrelid "
     "LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"},
    {"pg_indexes",
     "SELECT n.nspname AS schemaname, c.relname AS tablename, i.relname AS indexname, "
     "t.spcname AS tablespace, pg_catalog.pg_get_indexdef(i.oid) AS indexdef "
     "FROM pg_catalog.pg_index x JOIN pg_catalog.pg_class c ON c.oid = x.indrelid "
     "JOIN pg_catalog.pg_class i ON i.oid = x.indexrelid "
     "LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "LEFT JOIN pg_catalog.pg_tablespace t ON t.oid = i.reltablespace"},
    {"pg_sequences",
     "SELECT n.nspname AS schemaname, c.relname AS sequencename, "
     "pg_catalog.pg_get_userbyid(c.relowner) AS sequenceowner, s.seqtypid::regtype AS data_type, "
     "s.seqstart AS start_value, s.seqmin AS min_value, s.seqmax AS max_value, "
     "s.seqincrement AS increment_by, s.seqcycle AS cycle, s.seqcache AS cache_size, "
     "CASE WHEN pg_catalog.has_sequence_privilege(c.oid, 'SELECT,USAGE') THEN "
     "pg_catalog.pg_sequence_last_value(c.oid::regclass) END AS last_value "
     "FROM pg_catalog.pg_sequence s JOIN pg_catalog.pg_class c ON c.oid = s.seqrelid "
     "LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"},
};

}  // namespace

const char* CatalogViewSql(std::string_view name) {
  for (const ViewText& view : kViews) {
    if (name == view.name) return view.sql;
  }
  return nullptr;
}

}  // namespace helios::catalog::internal
