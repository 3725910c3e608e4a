#include "common/catalog/internal/foreign_data_views.h"

namespace helios::catalog::internal {

namespace {

// pg_user_mappings has no options that the reader may not see.
constexpr StandardView kForeignDataViews[] = {
    {"column_options", "table_catalog table_schema table_name column_name option_name option_value",
     "SELECT pg_catalog.current_database() AS table_catalog, n.nspname AS table_schema, "
     "c.relname AS table_name, a.attname AS column_name, o.option_name, o.option_value FROM "
     "pg_catalog.pg_foreign_table t JOIN pg_catalog.pg_class c ON c.oid = t.ftrelid JOIN "
     "pg_catalog.pg_namespace n ON n.oid = c.relnamespace JOIN pg_catalog.pg_attribute a ON "
     "a.attrelid = c.oid CROSS JOIN LATERAL pg_catalog.pg_options_to_table(a.attfdwoptions) AS o "
     "WHERE @uses(c)"},
    {"foreign_data_wrapper_options",
     "foreign_data_wrapper_catalog foreign_data_wrapper_name option_name option_value",
     "SELECT pg_catalog.current_database() AS foreign_data_wrapper_catalog, w.fdwname AS "
     "foreign_data_wrapper_name, o.option_name, o.option_value FROM "
     "pg_catalog.pg_foreign_data_wrapper w CROSS JOIN LATERAL "
     "pg_catalog.pg_options_to_table(w.fdwoptions) AS o WHERE @owns(w.fdwowner) OR "
     "pg_catalog.has_foreign_data_wrapper_privilege(w.oid, 'USAGE')"},
    {"foreign_data_wrappers",
     "foreign_data_wrapper_catalog foreign_data_wrapper_name authorization_identifier "
     "library_name foreign_data_wrapper_language",
     "SELECT pg_catalog.current_database() AS foreign_data_wrapper_catalog, w.fdwname AS "
     "foreign_data_wrapper_name, pg_catalog.pg_get_userbyid(w.fdwowner) AS "
     "authorization_identifier, NULL::text AS library_name, 'c'::text AS "
     "foreign_data_wrapper_language FROM pg_catalog.pg_foreign_data_wrapper w WHERE "
     "@owns(w.fdwowner) OR pg_catalog.has_foreign_data_wrapper_privilege(w.oid, 'USAGE')"},
    {"foreign_server_options",
     "foreign_server_catalog foreign_server_name option_name option_value",
     "SELECT pg_catalog.current_database() AS foreign_server_catalog, s.srvname AS "
     "foreign_server_name, o.option_name, o.option_value FROM pg_catalog.pg_foreign_server s "
     "CROSS JOIN LATERAL pg_catalog.pg_options_to_table(s.srvoptions) AS o WHERE "
     "@owns(s.srvowner) OR pg_catalog.has_server_privilege(s.oid, 'USAGE')"},
    {"foreign_servers",
     "foreign_server_catalog foreign_server_name foreign_data_wrapper_catalog "
     "foreign_data_wrapper_name foreign_server_type foreign_server_version "
     "authorization_identifier",
     "SELECT pg_catalog.current_database() AS foreign_server_catalog, s.srvname AS "
     "foreign_server_name, pg_catalog.current_database() AS foreign_data_wrapper_catalog, "
     "w.fdwname AS foreign_data_wrapper_name, s.srvtype AS foreign_server_type, s.srvversion AS "
     "foreign_server_version, pg_catalog.pg_get_userbyid(s.srvowner) AS authorization_identifier "
     "FROM pg_catalog.pg_foreign_data_wrapper w JOIN pg_catalog.pg_foreign_server s ON s.srvfdw "
     "= w.oid WHERE @owns(s.srvowner) OR pg_catalog.has_server_privilege(s.oid, 'USAGE')"},
    {"foreign_table_options",
     "foreign_table_catalog foreign_table_schema foreign_table_name option_name option_value",
     "SELECT pg_catalog.current_database() AS foreign_table_catalog, n.nspname AS "
     "foreign_table_schema, c.relname AS foreign_table_name, o.option_name, o.option_value FROM "
     "pg_catalog.pg_foreign_table t JOIN pg_catalog.pg_class c ON c.oid = t.ftrelid JOIN "
     "pg_catalog.pg_namespace n ON n.oid = c.relnamespace CROSS JOIN LATERAL "
     "pg_catalog.pg_options_to_table(t.ftoptions) AS o WHERE @uses(c)"},
    {"foreign_tables",
     "foreign_table_catalog foreign_table_schema foreign_table_name foreign_server_catalog "
     "foreign_server_name",
     "SELECT pg_catalog.current_database() AS foreign_table_catalog, n.nspname AS "
     "foreign_table_schema, c.relname AS foreign_table_name, pg_catalog.current_database() AS "
     "foreign_server_catalog, s.srvname AS foreign_server_name FROM pg_catalog.pg_foreign_table "
     "t JOIN pg_catalog.pg_class c ON c.oid = t.ftrelid JOIN pg_catalog.pg_namespace n ON n.oid "
     "= c.relnamespace JOIN pg_catalog.pg_foreign_server s ON s.oid = t.ftserver WHERE @uses(c)"},
    {"user_mapping_options",
     "authorization_identifier foreign_server_catalog foreign_server_name option_name "
     "option_value",
     "SELECT CASE m.umuser WHEN 0 THEN 'PUBLIC' ELSE m.usename::text END AS "
     "authorization_identifier, pg_catalog.current_database() AS foreign_server_catalog, "
     "s.srvname AS foreign_server_name, o.option_name, o.option_value FROM "
     "pg_catalog.pg_user_mappings m JOIN pg_catalog.pg_foreign_server s ON s.oid = m.srvid CROSS "
     "JOIN LATERAL pg_catalog.pg_options_to_table(m.umoptions) AS o WHERE @owns(s.srvowner) OR "
     "pg_catalog.has_server_privilege(s.oid, 'USAGE')"},
    {"user_mappings", "authorization_identifier foreign_server_catalog foreign_server_name",
     "SELECT CASE m.umuser WHEN 0 THEN 'PUBLIC' ELSE m.usename::text END AS "
     "authorization_identifier, pg_catalog.current_database() AS foreign_server_catalog, "
     "s.srvname AS foreign_server_name FROM pg_catalog.pg_user_mappings m JOIN "
     "pg_catalog.pg_foreign_server s ON s.oid = m.srvid WHERE @owns(s.srvowner) OR "
     "pg_catalog.has_server_privilege(s.oid, 'USAGE')"},
};

}  // namespace

std::span<const StandardView> ForeignDataViews() { return kForeignDataViews; }

}  // namespace helios::catalog::internal
