// What the views of information_schema ask of pg_catalog.

#include "common/catalog/internal/information_schema.h"

namespace helios::catalog::internal {

namespace {

// A thing is listed for whoever may do something with it; owners and superusers always may.
constexpr StandardView kViews[] = {
    {"information_schema_catalog_name", "catalog_name",
     "SELECT pg_catalog.current_database() AS catalog_name"},
    {"schemata",
     "catalog_name schema_name schema_owner default_character_set_catalog "
     "default_character_set_schema default_character_set_name sql_path",
     "SELECT pg_catalog.current_database() AS catalog_name, n.nspname AS schema_name, "
     "r.rolname AS schema_owner, NULL::text AS default_character_set_catalog, "
     "NULL::text AS default_character_set_schema, NULL::text AS default_character_set_name, "
     "NULL::text AS sql_path "
     "FROM pg_catalog.pg_namespace n JOIN pg_catalog.pg_roles r ON r.oid = n.nspowner "
     "WHERE @owns(n.nspowner) OR pg_catalog.has_schema_privilege(n.oid, 'CREATE, USAGE')"},
    {"tables",
     "table_catalog table_schema table_name table_type self_referencing_column_name "
     "reference_generation user_defined_type_catalog user_defined_type_schema "
     "user_defined_type_name is_insertable_into is_typed commit_action",
     "SELECT pg_catalog.current_database() AS table_catalog, n.nspname AS "
     "table_schema, "
     "c.relname AS table_name, "
     "CASE WHEN n.nspname LIKE 'pg\\_temp\\_%' THEN 'LOCAL TEMPORARY' "
     "WHEN c.relkind = 'v' THEN 'VIEW' WHEN c.relkind = 'f' THEN 'FOREIGN' "
     "ELSE 'BASE TABLE' END AS table_type, "
     "NULL::text AS self_referencing_column_name, NULL::text AS reference_generation, "
     "NULL::text AS user_defined_type_catalog, NULL::text AS user_defined_type_schema, "
     "NULL::text AS user_defined_type_name, "
     "CASE WHEN c.relkind IN ('r', 'p') OR pg_catalog.pg_relation_is_updatable(c.oid, false) & 8 "
     "= 8 THEN 'YES' ELSE 'NO' END AS is_insertable_into, "
     "'NO'::text AS is_typed, NULL::text AS commit_action "
     "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "WHERE c.relkind IN ('r', 'v', 'f', 'p') AND @uses(c)"},
    {"columns",
     "table_catalog table_schema table_name column_name ordinal_position column_default "
     "is_nullable data_type *character_maximum_length *character_octet_length "
     "*numeric_precision *numeric_precision_radix *numeric_scale *datetime_precision "
     "interval_type interval_precision character_set_catalog character_set_schema "
     "character_set_name collation_catalog collation_schema collation_name domain_catalog "
     "domain_schema domain_name udt_catalog udt_schema udt_name scope_catalog scope_schema "
     "scope_name maximum_cardinality dtd_identifier is_self_referencing is_identity "
     "identity_generation identity_start identity_increment identity_maximum "
     "identity_minimum identity_cycle is_generated generation_expression is_updatable",
     "SELECT pg_catalog.current_database() AS table_catalog, n.nspname AS "
     "table_schema, "
     "c.relname AS table_name, a.attname AS column_name, "
     "a.attnum::integer AS ordinal_position, "
     "CASE WHEN a.attgenerated = '' THEN pg_catalog.pg_get_expr(d.adbin, d.adrelid) END "
     "AS column_default, "
     "CASE WHEN a.attnotnull OR (t.typtype = 'd' AND t.typnotnull) THEN 'NO' ELSE 'YES' END "
     "AS is_nullable, "
     "CASE WHEN t.typtype = 'd' THEN CASE WHEN bt.typelem <> 0 AND bt.typlen = -1 THEN 'ARRAY' "
     "WHEN nbt.nspname = 'pg_catalog' THEN pg_catalog.format_type(t.typbasetype, NULL) "
     "ELSE 'USER-DEFINED' END "
     "ELSE CASE WHEN t.typelem <> 0 AND t.typlen = -1 THEN 'ARRAY' "
     "WHEN nt.nspname = 'pg_catalog' THEN pg_catalog.format_type(a.atttypid, NULL) "
     "ELSE 'USER-DEFINED' END END AS data_type, "
     "COALESCE(bt.oid, t.oid) AS type_oid, CASE WHEN t.typtype = 'd' THEN t.typtypmod ELSE "
     "a.atttypmod END AS type_modifier, "
     "NULL::text AS interval_type, NULL::integer AS interval_precision, "
     "NULL::text AS character_set_catalog, NULL::text AS character_set_schema, "
     "NULL::text AS character_set_name, "
     "CASE WHEN co.oid <> 0 THEN pg_catalog.current_database() END AS collation_catalog, "
     "nco.nspname AS collation_schema, co.collname AS collation_name, "
     "CASE WHEN t.typtype = 'd' THEN pg_catalog.current_database() END AS domain_catalog, "
     "CASE WHEN t.typtype = 'd' THEN nt.nspname END AS domain_schema, "
     "CASE WHEN t.typtype = 'd' THEN t.typname END AS domain_name, "
     "pg_catalog.current_database() AS udt_catalog, "
     "COALESCE(nbt.nspname, nt.nspname)::text AS udt_schema, "
     "COALESCE(bt.typname, t.typname)::text AS udt_name, "
     "NULL::text AS scope_catalog, NULL::text AS scope_schema, NULL::text AS scope_name, "
     "NULL::integer AS maximum_cardinality, a.attnum::text AS dtd_identifier, "
     "'NO'::text AS is_self_referencing, "
     "CASE WHEN a.attidentity IN ('a', 'd') THEN 'YES' ELSE 'NO' END AS is_identity, "
     "CASE a.attidentity WHEN 'a' THEN 'ALWAYS' WHEN 'd' THEN 'BY DEFAULT' END "
     "AS identity_generation, "
     "s.seqstart::text AS identity_start, s.seqincrement::text AS identity_increment, "
     "s.seqmax::text AS identity_maximum, s.seqmin::text AS identity_minimum, "
     "CASE WHEN a.attidentity = '' THEN 'NO' WHEN s.seqcycle THEN 'YES' ELSE 'NO' END "
     "AS identity_cycle, "
     "CASE WHEN a.attgenerated <> '' THEN 'ALWAYS' ELSE 'NEVER' END AS is_generated, "
     "CASE WHEN a.attgenerated <> '' THEN pg_catalog.pg_get_expr(d.adbin, d.adrelid) END "
     "AS generation_expression, "
     "CASE WHEN c.relkind IN ('r', 'p') OR pg_catalog.pg_column_is_updatable(c.oid, a.attnum, "
     "false) THEN 'YES' ELSE 'NO' END AS is_updatable "
     "FROM pg_catalog.pg_attribute a "
     "JOIN pg_catalog.pg_class c ON c.oid = a.attrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "JOIN pg_catalog.pg_type t ON t.oid = a.atttypid "
     "JOIN pg_catalog.pg_namespace nt ON nt.oid = t.typnamespace "
     "LEFT JOIN pg_catalog.pg_type bt ON t.typtype = 'd' AND bt.oid = t.typbasetype "
     "LEFT JOIN pg_catalog.pg_namespace nbt ON nbt.oid = bt.typnamespace "
     "LEFT JOIN pg_catalog.pg_collation co ON co.oid = a.attcollation AND co.oid <> 100 "
     "LEFT JOIN pg_catalog.pg_namespace nco ON nco.oid = co.collnamespace "
     "LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum "
     "LEFT JOIN pg_catalog.pg_depend dep ON dep.classid = 1259 AND dep.refclassid = 1259 "
     "AND dep.refobjid = a.attrelid AND dep.refobjsubid = a.attnum AND dep.deptype = 'i' "
     "LEFT JOIN pg_catalog.pg_sequence s ON s.seqrelid = dep.objid "
     "WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'v', 'f', 'p') "
     "AND (pg_catalog.pg_has_role(c.relowner, 'USAGE') "
     "OR pg_catalog.has_column_privilege(c.oid, a.attnum, 'SELECT, INSERT, UPDATE, REFERENCES'))"},
    {"views",
     "table_catalog table_schema table_name view_definition check_option is_updatable "
     "is_insertable_into is_trigger_updatable is_trigger_deletable "
     "is_trigger_insertable_into",
     "SELECT pg_catalog.current_database() AS table_catalog, n.nspname AS "
     "table_schema, "
     "c.relname AS table_name, "
     "CASE WHEN pg_catalog.pg_has_role(c.relowner, 'USAGE') THEN pg_catalog.pg_get_viewdef(c.oid) "
     "END AS view_definition, CASE WHEN c.reloptions::text LIKE '%check_option=cascaded%' "
     "THEN 'CASCADED' WHEN c.reloptions::text LIKE '%check_option=local%' THEN 'LOCAL' "
     "ELSE 'NONE' END AS check_option, "
     "CASE WHEN pg_catalog.pg_relation_is_updatable(c.oid, false) & 20 = 20 THEN 'YES' "
     "ELSE 'NO' END AS is_updatable, "
     "CASE WHEN pg_catalog.pg_relation_is_updatable(c.oid, false) & 8 = 8 THEN 'YES' "
     "ELSE 'NO' END AS is_insertable_into, "
     // A row trigger INSTEAD OF the event.
     "CASE WHEN EXISTS (SELECT FROM pg_catalog.pg_trigger t WHERE t.tgrelid = c.oid AND "
     "t.tgtype & 81 = 81) THEN 'YES' ELSE 'NO' END AS is_trigger_updatable, "
     "CASE WHEN EXISTS (SELECT FROM pg_catalog.pg_trigger t WHERE t.tgrelid = c.oid AND "
     "t.tgtype & 73 = 73) THEN 'YES' ELSE 'NO' END AS is_trigger_deletable, "
     "CASE WHEN EXISTS (SELECT FROM pg_catalog.pg_trigger t WHERE t.tgrelid = c.oid AND "
     "t.tgtype & 69 = 69) THEN 'YES' ELSE 'NO' END AS is_trigger_insertable_into "
     "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "WHERE c.relkind = 'v' AND @uses(c)"},
    {"table_constraints",
     "constraint_catalog constraint_schema constraint_name table_catalog table_schema "
     "table_name constraint_type is_deferrable initially_deferred enforced nulls_distinct",
     "SELECT pg_catalog.current_database() AS constraint_catalog, "
     "n.nspname AS constraint_schema, k.conname AS constraint_name, "
     "pg_catalog.current_database() AS table_catalog, n.nspname AS table_schema, "
     "c.relname AS table_name, "
     "CASE k.contype WHEN 'c' THEN 'CHECK' WHEN 'f' THEN 'FOREIGN KEY' WHEN 'p' THEN 'PRIMARY KEY' "
     "WHEN 'u' THEN 'UNIQUE' WHEN 'n' THEN 'CHECK' END AS constraint_type, "
     "CASE WHEN k.condeferrable THEN 'YES' ELSE 'NO' END AS is_deferrable, "
     "CASE WHEN k.condeferred THEN 'YES' ELSE 'NO' END AS initially_deferred, "
     "CASE WHEN k.conenforced THEN 'YES' ELSE 'NO' END AS enforced, "
     "CASE WHEN k.contype = 'u' THEN (SELECT CASE WHEN i.indnullsnotdistinct THEN 'NO' ELSE 'YES' "
     "END FROM pg_catalog.pg_index i WHERE i.indexrelid = k.conindid) END AS nulls_distinct "
     "FROM pg_catalog.pg_constraint k JOIN pg_catalog.pg_class c ON c.oid = k.conrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE k.contype NOT IN ('t', 'x') "
     "AND @writes(c) UNION ALL SELECT pg_catalog.current_database(), n.nspname, "
     "(n.oid || '_' || c.oid || '_' || a.attnum || '_not_null')::text, "
     "pg_catalog.current_database(), n.nspname, c.relname, 'CHECK', 'NO', 'NO', "
     "'YES', NULL FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "WHERE a.attnotnull AND a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'p') "
     "AND n.nspname <> 'pg_catalog' AND @writes(c) "
     "AND pg_catalog.current_setting('postgresql_version') = '15'"},
    {"key_column_usage",
     "constraint_catalog constraint_schema constraint_name table_catalog table_schema "
     "table_name column_name ordinal_position position_in_unique_constraint",
     "SELECT pg_catalog.current_database() AS constraint_catalog, "
     "n.nspname AS constraint_schema, k.conname AS constraint_name, "
     "pg_catalog.current_database() AS table_catalog, n.nspname AS table_schema, "
     "c.relname AS table_name, a.attname AS column_name, "
     "p.n::integer AS ordinal_position, "
     "CASE WHEN k.contype = 'f' THEN p.n::integer END AS position_in_unique_constraint "
     "FROM pg_catalog.pg_constraint k JOIN pg_catalog.pg_class c ON c.oid = k.conrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "CROSS JOIN LATERAL pg_catalog.generate_subscripts(k.conkey, 1) AS p(n) "
     "JOIN pg_catalog.pg_attribute a ON a.attrelid = k.conrelid AND a.attnum = k.conkey[p.n] "
     "WHERE k.contype IN ('f', 'p', 'u') AND (@owns(c.relowner) OR "
     "pg_catalog.has_column_privilege(c.oid, a.attnum, 'SELECT, INSERT, UPDATE, REFERENCES'))"},
    {"referential_constraints",
     "constraint_catalog constraint_schema constraint_name unique_constraint_catalog "
     "unique_constraint_schema unique_constraint_name match_option update_rule delete_rule",
     "SELECT pg_catalog.current_database() AS constraint_catalog, "
     "n.nspname AS constraint_schema, k.conname AS constraint_name, "
     "pg_catalog.current_database() AS unique_constraint_catalog, "
     "un.nspname AS unique_constraint_schema, uk.conname AS unique_constraint_name, "
     "CASE k.confmatchtype WHEN 'f' THEN 'FULL' WHEN 'p' THEN 'PARTIAL' WHEN 's' THEN 'NONE' END "
     "AS match_option, "
     "CASE k.confupdtype WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN "
     "'SET DEFAULT' WHEN 'r' THEN 'RESTRICT' WHEN 'a' THEN 'NO ACTION' END AS update_rule, "
     "CASE k.confdeltype WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN "
     "'SET DEFAULT' WHEN 'r' THEN 'RESTRICT' WHEN 'a' THEN 'NO ACTION' END AS delete_rule "
     "FROM pg_catalog.pg_constraint k JOIN pg_catalog.pg_namespace n ON n.oid = k.connamespace "
     "JOIN pg_catalog.pg_class c ON c.oid = k.conrelid "
     "LEFT JOIN pg_catalog.pg_constraint uk ON uk.conindid = k.conindid AND uk.contype IN ('p', "
     "'u') "
     "AND uk.conrelid = k.confrelid "
     "LEFT JOIN pg_catalog.pg_namespace un ON un.oid = uk.connamespace WHERE k.contype = 'f' "
     "AND @writes(c)"},
    {"constraint_column_usage",
     "table_catalog table_schema table_name column_name constraint_catalog "
     "constraint_schema constraint_name",
     "SELECT pg_catalog.current_database() AS table_catalog, n.nspname AS "
     "table_schema, "
     "c.relname AS table_name, a.attname AS column_name, "
     "pg_catalog.current_database() AS constraint_catalog, "
     "kn.nspname AS constraint_schema, k.conname AS constraint_name "
     "FROM pg_catalog.pg_constraint k JOIN pg_catalog.pg_namespace kn ON kn.oid = k.connamespace "
     "JOIN pg_catalog.pg_class c ON c.oid = CASE k.contype WHEN 'f' THEN k.confrelid "
     "ELSE k.conrelid END "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid "
     "AND a.attnum = ANY (CASE k.contype WHEN 'f' THEN k.confkey ELSE k.conkey END) "
     "WHERE @owns(c.relowner)"},
    {"constraint_table_usage",
     "table_catalog table_schema table_name constraint_catalog constraint_schema "
     "constraint_name",
     "SELECT pg_catalog.current_database() AS table_catalog, n.nspname AS "
     "table_schema, "
     "c.relname AS table_name, pg_catalog.current_database() AS constraint_catalog, "
     "kn.nspname AS constraint_schema, k.conname AS constraint_name "
     "FROM pg_catalog.pg_constraint k JOIN pg_catalog.pg_namespace kn ON kn.oid = k.connamespace "
     "JOIN pg_catalog.pg_class c ON c.oid = CASE k.contype WHEN 'f' THEN k.confrelid "
     "ELSE k.conrelid END "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE k.contype IN ('f', 'p', 'u') "
     "AND @owns(c.relowner)"},
    {"check_constraints", "constraint_catalog constraint_schema constraint_name check_clause",
     "SELECT pg_catalog.current_database() AS constraint_catalog, "
     "n.nspname AS constraint_schema, k.conname AS constraint_name, "
     "CASE WHEN k.contype = 'n' THEN (SELECT a.attname || ' IS NOT NULL' "
     "FROM pg_catalog.pg_attribute a WHERE a.attrelid = k.conrelid AND a.attnum = k.conkey[1]) "
     "WHEN pg_catalog.current_setting('postgresql_version') = '15' "
     "THEN pg_catalog.substring(pg_catalog.pg_get_constraintdef(k.oid), 7) "
     "ELSE pg_catalog.substring(pg_catalog.pg_get_constraintdef(k.oid), '^CHECK [(](.*)[)]') "
     "END::text AS check_clause "
     "FROM pg_catalog.pg_constraint k JOIN pg_catalog.pg_namespace n ON n.oid = k.connamespace "
     "LEFT JOIN pg_catalog.pg_class c ON c.oid = k.conrelid "
     "LEFT JOIN pg_catalog.pg_type t ON t.oid = k.contypid "
     "WHERE k.contype IN ('c', 'n') AND @owns(COALESCE(c.relowner, t.typowner)) "
     "UNION ALL SELECT pg_catalog.current_database(), n.nspname, "
     "(n.oid || '_' || c.oid || '_' || a.attnum || '_not_null')::text, "
     "(a.attname || ' IS NOT NULL')::text FROM pg_catalog.pg_attribute a "
     "JOIN pg_catalog.pg_class c ON c.oid = a.attrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "WHERE a.attnotnull AND a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'p') "
     "AND n.nspname <> 'pg_catalog' AND @owns(c.relowner) "
     "AND pg_catalog.current_setting('postgresql_version') = '15'"},
    {"sequences",
     "sequence_catalog sequence_schema sequence_name data_type numeric_precision "
     "numeric_precision_radix numeric_scale start_value minimum_value maximum_value "
     "increment cycle_option",
     "SELECT pg_catalog.current_database() AS sequence_catalog, "
     "n.nspname AS sequence_schema, c.relname AS sequence_name, "
     "pg_catalog.format_type(s.seqtypid, NULL) AS data_type, "
     "CASE s.seqtypid WHEN 21 THEN 16 WHEN 23 THEN 32 ELSE 64 END AS numeric_precision, "
     "2 AS numeric_precision_radix, 0 AS numeric_scale, s.seqstart::text AS start_value, "
     "s.seqmin::text AS minimum_value, s.seqmax::text AS maximum_value, "
     "s.seqincrement::text AS increment, "
     "CASE WHEN s.seqcycle THEN 'YES' ELSE 'NO' END AS cycle_option "
     "FROM pg_catalog.pg_sequence s JOIN pg_catalog.pg_class c ON c.oid = s.seqrelid "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "WHERE NOT EXISTS (SELECT 1 FROM pg_catalog.pg_depend d WHERE d.classid = 1259 "
     "AND d.objid = c.oid AND d.deptype = 'i') AND (@owns(c.relowner) OR "
     "CASE WHEN c.relkind = 'S' THEN pg_catalog.has_sequence_privilege(c.oid, "
     "'SELECT, UPDATE, USAGE') END)"},
    {"domains",
     "domain_catalog domain_schema domain_name data_type *character_maximum_length "
     "*character_octet_length -character_set_catalog -character_set_schema -character_set_name "
     "-collation_catalog -collation_schema -collation_name *numeric_precision "
     "*numeric_precision_radix *numeric_scale *datetime_precision -interval_type "
     "-interval_precision domain_default udt_catalog udt_schema udt_name -scope_catalog "
     "-scope_schema -scope_name -maximum_cardinality dtd_identifier",
     "SELECT pg_catalog.current_database() AS domain_catalog, n.nspname AS domain_schema, "
     "t.typname AS domain_name, pg_catalog.format_type(t.typbasetype, NULL) AS data_type, "
     "t.typbasetype AS type_oid, t.typtypmod AS type_modifier, t.typdefault AS domain_default, "
     "pg_catalog.current_database() AS udt_catalog, nb.nspname AS udt_schema, b.typname AS "
     "udt_name, '1'::text AS dtd_identifier FROM pg_catalog.pg_type t JOIN "
     "pg_catalog.pg_namespace n ON n.oid = t.typnamespace JOIN pg_catalog.pg_type b ON b.oid = "
     "t.typbasetype JOIN pg_catalog.pg_namespace nb ON nb.oid = b.typnamespace WHERE t.typtype = "
     "'d' AND @uses_type(t.typowner, t.oid)"},
    {"table_privileges",
     "grantor grantee table_catalog table_schema table_name privilege_type is_grantable "
     "with_hierarchy",
     "SELECT g.rolname AS grantor, COALESCE(r.rolname, 'PUBLIC') AS grantee, "
     "pg_catalog.current_database() AS table_catalog, n.nspname AS table_schema, "
     "c.relname AS table_name, a.privilege_type::text AS privilege_type, "
     "CASE WHEN a.is_grantable OR a.grantee = c.relowner THEN 'YES' ELSE 'NO' END AS is_grantable, "
     "CASE WHEN a.privilege_type = 'SELECT' THEN 'YES' ELSE 'NO' END AS with_hierarchy "
     "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
     "CROSS JOIN LATERAL pg_catalog.aclexplode(COALESCE(c.relacl, "
     "pg_catalog.acldefault('r', c.relowner))) AS a "
     "JOIN pg_catalog.pg_roles g ON g.oid = a.grantor "
     "LEFT JOIN pg_catalog.pg_roles r ON r.oid = a.grantee WHERE c.relkind IN ('r', 'v', 'f', "
     "'p')"},
    {"role_table_grants",
     "grantor grantee table_catalog table_schema table_name privilege_type is_grantable "
     "with_hierarchy",
     "SELECT grantor, grantee, table_catalog, table_schema, table_name, privilege_type, "
     "is_grantable, with_hierarchy FROM information_schema.table_privileges"},
    {"enabled_roles", "role_name",
     "SELECT r.rolname AS role_name FROM pg_catalog.pg_roles r "
     "WHERE pg_catalog.pg_has_role(r.oid, 'USAGE')"},
    {"applicable_roles", "grantee role_name is_grantable",
     "SELECT m.rolname AS grantee, r.rolname AS role_name, "
     "CASE WHEN a.admin_option THEN 'YES' ELSE 'NO' END AS is_grantable "
     "FROM pg_catalog.pg_auth_members a JOIN pg_catalog.pg_roles m ON m.oid = a.member "
     "JOIN pg_catalog.pg_roles r ON r.oid = a.roleid WHERE @owns(m.oid)"},
    {"character_sets",
     "character_set_catalog character_set_schema character_set_name character_repertoire "
     "form_of_use default_collate_catalog default_collate_schema default_collate_name",
     "SELECT NULL::text AS character_set_catalog, NULL::text AS character_set_schema, "
     "'UTF8'::text AS character_set_name, 'UCS'::text AS character_repertoire, "
     "'UTF8'::text AS form_of_use, pg_catalog.current_database() AS default_collate_catalog, "
     "'pg_catalog'::text AS default_collate_schema, 'C'::text AS default_collate_name"},
    {"attributes",
     "udt_catalog udt_schema udt_name attribute_name ordinal_position -attribute_default "
     "is_nullable data_type *character_maximum_length *character_octet_length "
     "-character_set_catalog -character_set_schema -character_set_name -collation_catalog "
     "-collation_schema -collation_name *numeric_precision *numeric_precision_radix "
     "*numeric_scale *datetime_precision -interval_type -interval_precision "
     "attribute_udt_catalog attribute_udt_schema attribute_udt_name -scope_catalog -scope_schema "
     "-scope_name -maximum_cardinality dtd_identifier is_derived_reference_attribute",
     "SELECT pg_catalog.current_database() AS udt_catalog, n.nspname AS udt_schema, c.relname AS "
     "udt_name, a.attname AS attribute_name, a.attnum::integer AS ordinal_position, 'YES'::text "
     "AS is_nullable, CASE WHEN t.typelem <> 0 AND t.typlen = -1 THEN 'ARRAY' WHEN nt.nspname = "
     "'pg_catalog' THEN pg_catalog.format_type(t.oid, NULL) ELSE 'USER-DEFINED' END AS "
     "data_type, COALESCE(bt.oid, t.oid) AS type_oid, CASE WHEN t.typtype = 'd' THEN t.typtypmod "
     "ELSE a.atttypmod END AS type_modifier, pg_catalog.current_database() AS "
     "attribute_udt_catalog, nt.nspname AS attribute_udt_schema, t.typname AS "
     "attribute_udt_name, a.attnum::text AS dtd_identifier, 'NO'::text AS "
     "is_derived_reference_attribute FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c "
     "ON c.oid = a.attrelid JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace JOIN "
     "pg_catalog.pg_type t ON t.oid = a.atttypid JOIN pg_catalog.pg_namespace nt ON nt.oid = "
     "t.typnamespace LEFT JOIN pg_catalog.pg_type bt ON t.typtype = 'd' AND bt.oid = "
     "t.typbasetype WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind = 'c' AND "
     "@uses_type(c.relowner, c.reltype)"},
    {"element_types",
     "object_catalog object_schema object_name object_type collection_type_identifier data_type "
     "-character_maximum_length -character_octet_length -character_set_catalog "
     "-character_set_schema -character_set_name -collation_catalog -collation_schema "
     "-collation_name -numeric_precision -numeric_precision_radix -numeric_scale "
     "-datetime_precision -interval_type -interval_precision -domain_default udt_catalog "
     "udt_schema udt_name -scope_catalog -scope_schema -scope_name -maximum_cardinality "
     "dtd_identifier",
     "SELECT pg_catalog.current_database() AS object_catalog, n.nspname AS object_schema, o.name "
     "AS object_name, o.kind AS object_type, o.number::text AS collection_type_identifier, CASE "
     "WHEN ne.nspname = 'pg_catalog' THEN pg_catalog.format_type(e.oid, NULL) ELSE "
     "'USER-DEFINED' END AS data_type, pg_catalog.current_database() AS udt_catalog, ne.nspname "
     "AS udt_schema, e.typname AS udt_name, 'a' || o.number AS dtd_identifier FROM (SELECT "
     "c.relnamespace, c.relname, CASE c.relkind WHEN 'c' THEN 'USER-DEFINED TYPE' ELSE 'TABLE' "
     "END, a.attnum, a.atttypid FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON "
     "c.oid = a.attrelid WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('c', 'r', "
     "'v') UNION ALL SELECT typnamespace, typname, 'DOMAIN', 1, typbasetype FROM "
     "pg_catalog.pg_type WHERE typtype = 'd') AS o (schema, name, kind, number, type) JOIN "
     "pg_catalog.pg_namespace n ON n.oid = o.schema JOIN pg_catalog.pg_type t ON t.oid = o.type "
     "AND t.typelem <> 0 AND t.typlen = -1 JOIN pg_catalog.pg_type e ON e.oid = t.typelem JOIN "
     "pg_catalog.pg_namespace ne ON ne.oid = e.typnamespace"},
    {"user_defined_types",
     "user_defined_type_catalog user_defined_type_schema user_defined_type_name "
     "user_defined_type_category is_instantiable -is_final -ordering_form -ordering_category "
     "-ordering_routine_catalog -ordering_routine_schema -ordering_routine_name -reference_type "
     "-data_type -character_maximum_length -character_octet_length -character_set_catalog "
     "-character_set_schema -character_set_name -collation_catalog -collation_schema "
     "-collation_name -numeric_precision -numeric_precision_radix -numeric_scale "
     "-datetime_precision -interval_type -interval_precision -source_dtd_identifier "
     "-ref_dtd_identifier",
     "SELECT pg_catalog.current_database() AS user_defined_type_catalog, n.nspname AS "
     "user_defined_type_schema, c.relname AS user_defined_type_name, 'STRUCTURED'::text AS "
     "user_defined_type_category, 'YES'::text AS is_instantiable FROM pg_catalog.pg_class c JOIN "
     "pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind = 'c' AND "
     "@uses_type(c.relowner, c.reltype)"},
    {"column_privileges",
     "grantor grantee table_catalog table_schema table_name column_name privilege_type "
     "is_grantable",
     "SELECT g.rolname AS grantor, COALESCE(r.rolname, 'PUBLIC') AS grantee, "
     "pg_catalog.current_database() AS table_catalog, n.nspname AS table_schema, x.relname AS "
     "table_name, x.attname AS column_name, x.privilege_type::text AS privilege_type, CASE WHEN "
     "pg_catalog.bool_or(x.is_grantable OR x.grantee = x.relowner) THEN 'YES' ELSE 'NO' END AS "
     "is_grantable FROM (SELECT c.relnamespace, c.relname, c.relowner, a.attname, p.* FROM "
     "pg_catalog.pg_class c JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid CROSS JOIN "
     "LATERAL pg_catalog.aclexplode(COALESCE(c.relacl, pg_catalog.acldefault('r', c.relowner))) "
     "AS p WHERE a.attnum > 0 AND NOT a.attisdropped AND c.relkind IN ('r', 'v', 'f', 'p') UNION "
     "ALL "
     "SELECT c.relnamespace, c.relname, c.relowner, a.attname, p.* FROM pg_catalog.pg_class c "
     "JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid CROSS JOIN LATERAL "
     "pg_catalog.aclexplode(a.attacl) AS p WHERE a.attnum > 0 AND NOT a.attisdropped AND "
     "c.relkind IN ('r', 'v', 'f', 'p')) AS x JOIN pg_catalog.pg_namespace n ON n.oid = "
     "x.relnamespace "
     "JOIN pg_catalog.pg_roles g ON g.oid = x.grantor LEFT JOIN pg_catalog.pg_roles r ON r.oid = "
     "x.grantee WHERE x.privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'REFERENCES') GROUP BY "
     "1, 2, 3, 4, 5, 6, 7"},
    {"role_column_grants",
     "grantor grantee table_catalog table_schema table_name column_name privilege_type "
     "is_grantable",
     "SELECT * FROM information_schema.column_privileges"},
    {"view_table_usage", "view_catalog view_schema view_name table_catalog table_schema table_name",
     "SELECT DISTINCT pg_catalog.current_database() AS view_catalog, nv.nspname AS view_schema, "
     "v.relname AS view_name, pg_catalog.current_database() AS table_catalog, n.nspname AS "
     "table_schema, c.relname AS table_name FROM pg_catalog.pg_depend d JOIN "
     "pg_catalog.pg_rewrite r ON r.oid = d.objid JOIN pg_catalog.pg_class v ON v.oid = "
     "r.ev_class AND v.relkind = 'v' JOIN pg_catalog.pg_namespace nv ON nv.oid = v.relnamespace "
     "JOIN pg_catalog.pg_class c ON c.oid = d.refobjid AND c.relkind IN ('r', 'v', 'f', 'p') JOIN "
     "pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE d.classid = 2618 AND "
     "d.refclassid = 1259 AND c.oid <> v.oid AND pg_catalog.pg_has_role(c.relowner, 'USAGE')"},
    {"domain_constraints",
     "constraint_catalog constraint_schema constraint_name domain_catalog domain_schema "
     "domain_name is_deferrable initially_deferred",
     "SELECT pg_catalog.current_database() AS constraint_catalog, n.nspname AS "
     "constraint_schema, k.conname AS constraint_name, pg_catalog.current_database() AS "
     "domain_catalog, n.nspname AS domain_schema, t.typname AS domain_name, 'NO'::text AS "
     "is_deferrable, 'NO'::text AS initially_deferred FROM pg_catalog.pg_constraint k JOIN "
     "pg_catalog.pg_type t ON t.oid = k.contypid JOIN pg_catalog.pg_namespace n ON n.oid = "
     "t.typnamespace WHERE @uses_type(t.typowner, t.oid)"},
    {"column_domain_usage",
     "domain_catalog domain_schema domain_name table_catalog table_schema table_name column_name",
     "SELECT domain_catalog, domain_schema, domain_name, table_catalog, table_schema, "
     "table_name, column_name FROM information_schema.columns WHERE domain_name IS NOT NULL"},
    {"column_udt_usage",
     "udt_catalog udt_schema udt_name table_catalog table_schema table_name column_name",
     "SELECT udt_catalog, udt_schema, udt_name, table_catalog, table_schema, table_name, "
     "column_name FROM information_schema.columns"},
    {"parameters",
     "specific_catalog specific_schema specific_name ordinal_position parameter_mode is_result "
     "as_locator parameter_name data_type -character_maximum_length -character_octet_length "
     "-character_set_catalog -character_set_schema -character_set_name -collation_catalog "
     "-collation_schema -collation_name -numeric_precision -numeric_precision_radix "
     "-numeric_scale -datetime_precision -interval_type -interval_precision udt_catalog "
     "udt_schema udt_name -scope_catalog -scope_schema -scope_name -maximum_cardinality "
     "dtd_identifier -parameter_default",
     "SELECT pg_catalog.current_database() AS specific_catalog, n.nspname AS specific_schema, "
     "(p.proname || '_' || p.oid)::text AS specific_name, x.n::integer AS ordinal_position, CASE "
     "p.proargmodes[x.n] WHEN 'o' THEN 'OUT' WHEN 'b' THEN 'INOUT' WHEN 't' THEN 'OUT' ELSE 'IN' "
     "END AS parameter_mode, 'NO'::text AS is_result, 'NO'::text AS as_locator, "
     "NULLIF(p.proargnames[x.n], '') AS parameter_name, CASE WHEN t.typelem <> 0 AND t.typlen = "
     "-1 THEN 'ARRAY' WHEN nt.nspname = 'pg_catalog' THEN pg_catalog.format_type(t.oid, NULL) "
     "ELSE 'USER-DEFINED' END AS data_type, pg_catalog.current_database() AS udt_catalog, "
     "nt.nspname AS udt_schema, t.typname AS udt_name, x.n::text AS dtd_identifier FROM "
     "pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace CROSS JOIN "
     "LATERAL pg_catalog.unnest(COALESCE(p.proallargtypes, p.proargtypes::oid[])) WITH "
     "ORDINALITY AS x (type, n) JOIN pg_catalog.pg_type t ON t.oid = x.type JOIN "
     "pg_catalog.pg_namespace nt ON nt.oid = t.typnamespace WHERE @owns(p.proowner) OR "
     "pg_catalog.has_function_privilege(p.oid, 'EXECUTE')"},
    {"routines",
     "specific_catalog specific_schema specific_name routine_catalog routine_schema routine_name "
     "routine_type -module_catalog -module_schema -module_name -udt_catalog -udt_schema -udt_name "
     "data_type -character_maximum_length -character_octet_length -character_set_catalog "
     "-character_set_schema -character_set_name -collation_catalog -collation_schema "
     "-collation_name -numeric_precision -numeric_precision_radix -numeric_scale "
     "-datetime_precision -interval_type -interval_precision type_udt_catalog type_udt_schema "
     "type_udt_name -scope_catalog -scope_schema -scope_name -maximum_cardinality dtd_identifier "
     "routine_body routine_definition external_name external_language parameter_style "
     "is_deterministic sql_data_access is_null_call -sql_path schema_level_routine "
     "max_dynamic_result_sets -is_user_defined_cast -is_implicitly_invocable security_type "
     "-to_sql_specific_catalog -to_sql_specific_schema -to_sql_specific_name as_locator -created "
     "-last_altered -new_savepoint_level is_udt_dependent -result_cast_from_data_type "
     "-result_cast_as_locator -result_cast_char_max_length -result_cast_char_octet_length "
     "-result_cast_char_set_catalog -result_cast_char_set_schema -result_cast_char_set_name "
     "-result_cast_collation_catalog -result_cast_collation_schema -result_cast_collation_name "
     "-result_cast_numeric_precision -result_cast_numeric_precision_radix "
     "-result_cast_numeric_scale -result_cast_datetime_precision -result_cast_interval_type "
     "-result_cast_interval_precision -result_cast_type_udt_catalog -result_cast_type_udt_schema "
     "-result_cast_type_udt_name -result_cast_scope_catalog -result_cast_scope_schema "
     "-result_cast_scope_name -result_cast_maximum_cardinality -result_cast_dtd_identifier",
     "SELECT pg_catalog.current_database() AS specific_catalog, n.nspname AS specific_schema, "
     "(p.proname || '_' || p.oid)::text AS specific_name, pg_catalog.current_database() AS "
     "routine_catalog, n.nspname AS routine_schema, p.proname AS routine_name, CASE p.prokind "
     "WHEN 'f' THEN 'FUNCTION' WHEN 'p' THEN 'PROCEDURE' END AS routine_type, CASE WHEN t.oid IS "
     "NULL THEN NULL WHEN t.typelem <> 0 AND t.typlen = -1 "
     "THEN 'ARRAY' WHEN nt.nspname = 'pg_catalog' THEN pg_catalog.format_type(t.oid, NULL) ELSE "
     "'USER-DEFINED' END AS data_type, pg_catalog.current_database() AS type_udt_catalog, "
     "nt.nspname AS type_udt_schema, t.typname AS type_udt_name, '0'::text AS dtd_identifier, "
     "CASE l.lanname WHEN 'sql' THEN 'SQL' ELSE 'EXTERNAL' END AS routine_body, CASE WHEN "
     "pg_catalog.pg_has_role(p.proowner, 'USAGE') THEN p.prosrc END AS routine_definition, CASE "
     "l.lanname WHEN 'c' THEN p.prosrc END AS external_name, pg_catalog.upper(l.lanname::text) AS "
     "external_language, 'GENERAL'::text AS parameter_style, CASE p.provolatile WHEN 'i' THEN "
     "'YES' ELSE 'NO' END AS is_deterministic, 'MODIFIES'::text AS sql_data_access, CASE WHEN "
     "p.proisstrict THEN 'YES' ELSE 'NO' END AS is_null_call, 'YES'::text AS "
     "schema_level_routine, 0 AS max_dynamic_result_sets, CASE WHEN p.prosecdef THEN 'DEFINER' "
     "ELSE 'INVOKER' END AS security_type, 'NO'::text AS as_locator, 'NO'::text AS "
     "is_udt_dependent FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = "
     "p.pronamespace JOIN pg_catalog.pg_language l ON l.oid = p.prolang LEFT JOIN "
     "pg_catalog.pg_type t ON t.oid = p.prorettype AND p.prokind <> 'p' LEFT JOIN "
     "pg_catalog.pg_namespace nt ON nt.oid = t.typnamespace WHERE "
     "pg_catalog.pg_has_role(p.proowner, "
     "'USAGE') OR pg_catalog.has_function_privilege(p.oid, 'EXECUTE')"},
    {"triggers",
     "trigger_catalog trigger_schema trigger_name event_manipulation event_object_catalog "
     "event_object_schema event_object_table action_order action_condition action_statement "
     "action_orientation action_timing action_reference_old_table action_reference_new_table "
     "-action_reference_old_row -action_reference_new_row -created",
     "SELECT pg_catalog.current_database() AS trigger_catalog, n.nspname AS trigger_schema, "
     "t.tgname AS trigger_name, e.word AS event_manipulation, pg_catalog.current_database() AS "
     "event_object_catalog, n.nspname AS event_object_schema, c.relname AS event_object_table, "
     "pg_catalog.rank() OVER (PARTITION BY c.oid, e.bit, t.tgtype & 67 ORDER BY t.tgname) AS "
     "action_order, CASE WHEN pg_catalog.pg_has_role(c.relowner, 'USAGE') THEN "
     "pg_catalog.substring(d.text, ' WHEN \\((.*)\\) EXECUTE FUNCTION ') END AS action_condition, "
     "pg_catalog.substring(d.text, '.* (EXECUTE FUNCTION .*)$') AS action_statement, "
     "CASE t.tgtype & 1 WHEN 1 THEN 'ROW' ELSE 'STATEMENT' END AS action_orientation, "
     "CASE t.tgtype & 66 WHEN 2 THEN 'BEFORE' WHEN 64 THEN 'INSTEAD OF' ELSE 'AFTER' END AS "
     "action_timing, t.tgoldtable AS action_reference_old_table, t.tgnewtable AS "
     "action_reference_new_table "
     "FROM pg_catalog.pg_trigger t JOIN pg_catalog.pg_class c ON c.oid = t.tgrelid JOIN "
     "pg_catalog.pg_namespace n ON n.oid = c.relnamespace JOIN (VALUES (4, 'INSERT'), (8, "
     "'DELETE'), (16, 'UPDATE')) AS e (bit, word) ON t.tgtype & e.bit <> 0 CROSS JOIN LATERAL "
     "(SELECT pg_catalog.pg_get_triggerdef(t.oid)) AS d (text) WHERE NOT t.tgisinternal AND "
     "@writes(c)"},
    {"administrable_role_authorizations", "grantee role_name is_grantable",
     "SELECT * FROM information_schema.applicable_roles WHERE is_grantable = 'YES'"},
    {"collations", "collation_catalog collation_schema collation_name pad_attribute",
     "SELECT pg_catalog.current_database() AS collation_catalog, n.nspname AS collation_schema, "
     "c.collname AS collation_name, 'NO PAD'::text AS pad_attribute FROM pg_catalog.pg_collation "
     "c JOIN pg_catalog.pg_namespace n ON n.oid = c.collnamespace"},
    {"collation_character_set_applicability",
     "collation_catalog collation_schema collation_name -character_set_catalog "
     "-character_set_schema character_set_name",
     "SELECT *, pg_catalog.getdatabaseencoding() AS character_set_name FROM "
     "information_schema.collations"},
    {"column_column_usage", "table_catalog table_schema table_name column_name dependent_column",
     "SELECT DISTINCT pg_catalog.current_database() AS table_catalog, n.nspname AS table_schema, "
     "c.relname AS table_name, a.attname AS column_name, g.attname AS dependent_column FROM "
     "pg_catalog.pg_attrdef v JOIN pg_catalog.pg_attribute g ON g.attrelid = v.adrelid AND "
     "g.attnum = v.adnum AND g.attgenerated <> '' JOIN pg_catalog.pg_depend d ON d.classid = 2604 "
     "AND d.objid = v.oid AND d.refclassid = 1259 AND d.refobjid = v.adrelid JOIN "
     "pg_catalog.pg_attribute a ON a.attrelid = v.adrelid AND a.attnum = d.refobjsubid AND "
     "a.attnum <> g.attnum JOIN pg_catalog.pg_class c ON c.oid = v.adrelid JOIN "
     "pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE "
     "pg_catalog.pg_has_role(c.relowner, 'USAGE')"},
    {"data_type_privileges", "object_catalog object_schema object_name object_type dtd_identifier",
     "SELECT pg_catalog.current_database() AS object_catalog, x.* FROM (SELECT udt_schema, "
     "udt_name, 'USER-DEFINED TYPE', dtd_identifier FROM information_schema.attributes UNION ALL "
     "SELECT table_schema, table_name, 'TABLE', dtd_identifier FROM information_schema.columns "
     "UNION ALL SELECT domain_schema, domain_name, 'DOMAIN', dtd_identifier FROM "
     "information_schema.domains UNION ALL SELECT specific_schema, specific_name, 'ROUTINE', "
     "dtd_identifier FROM information_schema.parameters UNION ALL SELECT specific_schema, "
     "specific_name, 'ROUTINE', dtd_identifier FROM information_schema.routines) AS x "
     "(object_schema, object_name, object_type, dtd_identifier)"},
    {"domain_udt_usage", "udt_catalog udt_schema udt_name domain_catalog domain_schema domain_name",
     "SELECT * FROM information_schema.domains"},
    {"usage_privileges",
     "grantor grantee object_catalog object_schema object_name object_type privilege_type "
     "is_grantable",
     "SELECT o.rolname AS grantor, 'PUBLIC' AS grantee, pg_catalog.current_database() AS "
     "object_catalog, n.nspname AS object_schema, c.collname AS object_name, 'COLLATION' AS "
     "object_type, 'USAGE' AS privilege_type, 'NO' AS is_grantable FROM pg_catalog.pg_collation c "
     "JOIN pg_catalog.pg_namespace n ON n.oid = c.collnamespace JOIN pg_catalog.pg_roles o ON "
     "o.oid = c.collowner UNION ALL SELECT g.rolname, COALESCE(r.rolname, 'PUBLIC'), "
     "pg_catalog.current_database(), n.nspname, x.name, x.kind, a.privilege_type, CASE WHEN "
     "a.is_grantable OR a.grantee = x.owner THEN 'YES' ELSE 'NO' END FROM (SELECT typnamespace, "
     "typname, 'DOMAIN', typowner, COALESCE(typacl, pg_catalog.acldefault('T', typowner)) FROM "
     "pg_catalog.pg_type WHERE typtype = 'd' UNION ALL SELECT relnamespace, relname, 'SEQUENCE', "
     "relowner, relacl FROM pg_catalog.pg_class WHERE relkind = 'S') AS x (schema, name, kind, "
     "owner, acl) JOIN pg_catalog.pg_namespace n ON n.oid = x.schema CROSS JOIN LATERAL "
     "pg_catalog.aclexplode(x.acl) AS a JOIN pg_catalog.pg_roles g ON g.oid = a.grantor LEFT JOIN "
     "pg_catalog.pg_roles r ON r.oid = a.grantee WHERE a.privilege_type = 'USAGE'"},
    {"role_usage_grants",
     "grantor grantee object_catalog object_schema object_name object_type privilege_type "
     "is_grantable",
     "SELECT * FROM information_schema.usage_privileges"},
    {"udt_privileges",
     "grantor grantee udt_catalog udt_schema udt_name privilege_type is_grantable",
     "SELECT g.rolname AS grantor, COALESCE(r.rolname, 'PUBLIC') AS grantee, "
     "pg_catalog.current_database() AS udt_catalog, n.nspname AS udt_schema, t.typname AS "
     "udt_name, 'TYPE USAGE'::text AS privilege_type, CASE WHEN a.is_grantable OR a.grantee = "
     "t.typowner THEN 'YES' ELSE 'NO' END AS is_grantable FROM pg_catalog.pg_type t JOIN "
     "pg_catalog.pg_namespace n ON n.oid = t.typnamespace CROSS JOIN LATERAL "
     "pg_catalog.aclexplode(COALESCE(t.typacl, pg_catalog.acldefault('T', t.typowner))) AS a JOIN "
     "pg_catalog.pg_roles g ON g.oid = a.grantor LEFT JOIN pg_catalog.pg_roles r ON r.oid = "
     "a.grantee WHERE t.typtype = 'c'"},
    {"role_udt_grants",
     "grantor grantee udt_catalog udt_schema udt_name privilege_type is_grantable",
     "SELECT * FROM information_schema.udt_privileges"},
    {"routine_privileges",
     "grantor grantee specific_catalog specific_schema specific_name routine_catalog "
     "routine_schema routine_name privilege_type is_grantable",
     "SELECT g.rolname AS grantor, COALESCE(r.rolname, 'PUBLIC') AS grantee, "
     "pg_catalog.current_database() AS specific_catalog, n.nspname AS specific_schema, (p.proname "
     "|| '_' || p.oid)::text AS specific_name, pg_catalog.current_database() AS routine_catalog, "
     "n.nspname AS routine_schema, p.proname AS routine_name, a.privilege_type, CASE WHEN "
     "a.is_grantable OR a.grantee = p.proowner THEN 'YES' ELSE 'NO' END AS is_grantable FROM "
     "pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace CROSS JOIN "
     "LATERAL pg_catalog.aclexplode(COALESCE(p.proacl, pg_catalog.acldefault('f', p.proowner))) "
     "AS a JOIN pg_catalog.pg_roles g ON g.oid = a.grantor LEFT JOIN pg_catalog.pg_roles r ON "
     "r.oid = a.grantee"},
    {"role_routine_grants",
     "grantor grantee specific_catalog specific_schema specific_name routine_catalog "
     "routine_schema routine_name privilege_type is_grantable",
     "SELECT * FROM information_schema.routine_privileges"},
    {"view_column_usage",
     "view_catalog view_schema view_name table_catalog table_schema table_name column_name",
     "SELECT pg_catalog.current_database() AS view_catalog, nv.nspname AS view_schema, v.relname "
     "AS view_name, pg_catalog.current_database() AS table_catalog, n.nspname AS table_schema, "
     "c.relname AS table_name, a.attname AS column_name FROM pg_catalog.pg_depend d JOIN "
     "pg_catalog.pg_rewrite r ON r.oid = d.objid JOIN pg_catalog.pg_class v ON v.oid = r.ev_class "
     "AND v.relkind = 'v' JOIN pg_catalog.pg_namespace nv ON nv.oid = v.relnamespace JOIN "
     "pg_catalog.pg_class c ON c.oid = d.refobjid AND c.relkind IN ('r', 'v', 'f', 'p') JOIN "
     "pg_catalog.pg_namespace n ON n.oid = c.relnamespace JOIN pg_catalog.pg_attribute a ON "
     "a.attrelid = c.oid AND a.attnum = d.refobjsubid WHERE d.classid = 2618 AND d.refclassid = "
     "1259 AND pg_catalog.pg_has_role(c.relowner, 'USAGE')"},
};

}  // namespace

std::span<const StandardView> StandardViews() { return kViews; }

}  // namespace helios::catalog::internal
