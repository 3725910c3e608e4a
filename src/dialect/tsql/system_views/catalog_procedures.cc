// The columns of each result, and their order, are those of the ODBC function that it serves:
// drivers read them by position.

#include "dialect/tsql/system_views/catalog_procedures.h"

#include <fmt/format.h>

#include <functional>
#include <map>
#include <string>

namespace helios::tsql {
namespace {

// ODBC's number of each type in its versions 3 and 2, the number of its family with the subcode,
// its size, how its literals begin, what it is declared with, and the number in TDS. Types with the
// same number come in the order in which drivers should prefer them.
constexpr std::string_view kOdbcTypes = R"((VALUES
 ('datetimeoffset', -155, -155, -155, 0, 34, '''', 'scale', 0, 1),
 ('time', -154, -154, -154, 0, 16, '''', 'scale', 0, 1),
 ('uniqueidentifier', -11, -11, -11, NULL, 36, '''', NULL, 37, 1),
 ('ntext', -10, -10, -10, NULL, 1073741823, 'N''', NULL, 35, 1),
 ('nvarchar', -9, -9, -9, NULL, 4000, 'N''', 'max length', 39, 1),
 ('nchar', -8, -8, -8, NULL, 4000, 'N''', 'length', 39, 1),
 ('bit', -7, -7, -7, NULL, 1, NULL, NULL, 50, 1),
 ('tinyint', -6, -6, -6, NULL, 3, NULL, NULL, 38, 1),
 ('bigint', -5, -5, -5, NULL, 19, NULL, NULL, 108, 1),
 ('image', -4, -4, -4, NULL, 2147483647, '0x', NULL, 34, 1),
 ('varbinary', -3, -3, -3, NULL, 8000, '0x', 'max length', 37, 1),
 ('binary', -2, -2, -2, NULL, 8000, '0x', 'length', 37, 1),
 ('text', -1, -1, -1, NULL, 2147483647, '''', NULL, 35, 1),
 ('char', 1, 1, 1, NULL, 8000, '''', 'length', 39, 1),
 ('numeric', 2, 2, 2, NULL, 38, NULL, 'precision,scale', 108, 1),
 ('decimal', 3, 3, 3, NULL, 38, NULL, 'precision,scale', 106, 1),
 ('money', 3, 3, 3, NULL, 19, NULL, NULL, 110, 2),
 ('smallmoney', 3, 3, 3, NULL, 10, NULL, NULL, 110, 3),
 ('int', 4, 4, 4, NULL, 10, NULL, NULL, 38, 1),
 ('smallint', 5, 5, 5, NULL, 5, NULL, NULL, 38, 1),
 ('float', 6, 6, 6, NULL, 53, NULL, NULL, 109, 1),
 ('real', 7, 7, 7, NULL, 24, NULL, NULL, 109, 1),
 ('varchar', 12, 12, 12, NULL, 8000, '''', 'max length', 39, 1),
 ('date', 91, 9, 9, 1, 10, '''', NULL, 0, 1),
 ('datetime2', 93, 11, 9, 3, 27, '''', 'scale', 0, 1),
 ('datetime', 93, 11, 9, 3, 23, '''', NULL, 111, 2),
 ('smalldatetime', 93, 11, 9, 3, 16, '''', NULL, 111, 3)
) AS k (name, code3, code2, family, subcode, width, lead_in, params, wire, choice))";

// In the texts below, {types} stands for that table, and the others for these pieces.
constexpr std::string_view kCode = "CASE WHEN @ODBCVer >= 3 THEN k.code3 ELSE k.code2 END";
constexpr std::string_view kIsNumber = "k.code3 IN (-6, -5, 2, 3, 4, 5, 6, 7)";
constexpr std::string_view kRadix =
    "CASE WHEN k.code3 IN (6, 7) THEN 2 WHEN k.code3 IN (-6, -5, 2, 3, 4, 5) THEN 10 END";
// Of the column c. A text without a bound has the size 0.
constexpr std::string_view kColumnSize = R"(CASE
  WHEN c.max_length = -1 THEN 0
  WHEN k.code3 IN (-9, -8) THEN c.max_length / 2
  WHEN k.code3 IN (-3, -2, 1, 12) THEN c.max_length
  WHEN k.code3 IN (2, 3) THEN c.precision
  WHEN k.params = 'scale' THEN k.width - 7 + c.scale - CASE WHEN c.scale = 0 THEN 1 ELSE 0 END
  ELSE k.width END)";
constexpr std::string_view kColumnBytes = R"(CASE
  WHEN c.max_length = -1 THEN 0 WHEN k.code3 IN (2, 3) THEN c.precision + 2
  WHEN k.code3 = 91 THEN 6 WHEN k.code3 = 93 THEN 16 WHEN k.code3 = -154 THEN 12
  WHEN k.code3 = -155 THEN 20 ELSE c.max_length END)";
constexpr std::string_view kColumnScale =
    "CASE WHEN k.code3 IN (-155, -154, -6, -5, 2, 3, 4, 5, 91, 93) THEN c.scale END";
constexpr std::string_view kObjects =
    "sys.objects o JOIN sys.schemas s ON s.schema_id = o.schema_id";
constexpr std::string_view kKeyColumns = R"(JOIN sys.indexes i ON i.object_id = o.object_id
 JOIN sys.index_columns ic ON ic.object_id = i.object_id AND ic.index_id = i.index_id
 JOIN sys.columns c ON c.object_id = o.object_id AND c.column_id = ic.column_id)";
constexpr std::string_view kIsOfTable = R"(o.name = @table_name
 AND (@table_owner IS NULL OR s.name = @table_owner)
 AND (@table_qualifier IS NULL OR @table_qualifier = DB_NAME()))";
constexpr std::string_view kIsLikeTable = R"((@table_name IS NULL OR o.name = @table_name
  OR (@fUsePattern = 1 AND o.name LIKE @table_name))
 AND (@table_owner IS NULL OR s.name = @table_owner
  OR (@fUsePattern = 1 AND s.name LIKE @table_owner))
 AND (@table_qualifier IS NULL OR @table_qualifier IN ('', '%', DB_NAME())))";
constexpr std::string_view kTableNames = R"(CAST(DB_NAME() AS nvarchar(128)) AS TABLE_QUALIFIER,
 s.name AS TABLE_OWNER, o.name AS TABLE_NAME)";

constexpr std::string_view kTypesBody = R"(SELECT CAST(k.name AS nvarchar(128)) AS TYPE_NAME,
 CAST({code} AS smallint) AS DATA_TYPE, CAST(k.width AS int) AS [PRECISION],
 CAST(k.lead_in AS varchar(32)) AS LITERAL_PREFIX,
 CAST(CASE WHEN k.lead_in <> '0x' THEN '''' END AS varchar(32)) AS LITERAL_SUFFIX,
 CAST(k.params AS varchar(32)) AS CREATE_PARAMS, CAST(1 AS smallint) AS NULLABLE,
 CAST(0 AS smallint) AS CASE_SENSITIVE,
 CAST(CASE WHEN k.code3 IN (-10, -9, -8, -1, 1, 12) THEN 3 ELSE 2 END AS smallint) AS SEARCHABLE,
 CAST(CASE WHEN k.code3 = -6 THEN 1 WHEN {is_number} THEN 0 END AS smallint) AS UNSIGNED_ATTRIBUTE,
 CAST(CASE WHEN k.wire = 110 THEN 1 ELSE 0 END AS smallint) AS MONEY,
 CAST(CASE WHEN {is_number} THEN 0 END AS smallint) AS AUTO_INCREMENT,
 CAST(k.name AS nvarchar(128)) AS LOCAL_TYPE_NAME,
 CAST(CASE WHEN k.wire = 110 THEN 4 WHEN k.name = 'datetime' THEN 3
  WHEN k.code3 IN (-155, -154, -7, -6, -5, 2, 3, 4, 5, 93) THEN 0 END AS smallint) AS MINIMUM_SCALE,
 CAST(CASE WHEN k.wire = 110 THEN 4 WHEN k.name = 'datetime' THEN 3 WHEN k.params = 'scale' THEN 7
  WHEN k.code3 IN (2, 3) THEN 38 WHEN k.code3 IN (-7, -6, -5, 4, 5, 93) THEN 0 END AS smallint)
  AS MAXIMUM_SCALE,
 CAST(k.family AS smallint) AS SQL_DATA_TYPE, CAST(k.subcode AS smallint) AS SQL_DATETIME_SUB,
 CAST({radix} AS int) AS NUM_PREC_RADIX, CAST(NULL AS smallint) AS INTERVAL_PRECISION,
 CAST(0 AS smallint) AS USERTYPE
 FROM {types} WHERE @data_type IN (0, k.code3, k.code2) ORDER BY 2, k.choice)";

// With a lone % and empty names for the rest, ODBC asks for the databases, schemas or kinds.
constexpr std::string_view kTablesBody = R"(
IF @table_qualifier = '%' AND @table_owner = '' AND @table_name = ''
 SELECT name AS TABLE_QUALIFIER, {no_name} AS TABLE_OWNER, {no_name} AS TABLE_NAME,
  {no_name} AS TABLE_TYPE, {no_name} AS REMARKS FROM sys.databases ORDER BY 1
ELSE IF @table_owner = '%' AND @table_qualifier = '' AND @table_name = ''
 SELECT {no_name} AS TABLE_QUALIFIER, name AS TABLE_OWNER, {no_name} AS TABLE_NAME,
  {no_name} AS TABLE_TYPE, {no_name} AS REMARKS FROM sys.schemas ORDER BY 2
ELSE IF @table_type = '%' AND @table_qualifier = '' AND @table_owner = '' AND @table_name = ''
 SELECT {no_name} AS TABLE_QUALIFIER, {no_name} AS TABLE_OWNER, {no_name} AS TABLE_NAME,
  CAST(k.kind AS varchar(32)) AS TABLE_TYPE, {no_name} AS REMARKS
 FROM (VALUES ('TABLE'), ('VIEW')) AS k (kind) ORDER BY 4
ELSE
 SELECT {table_names}, CAST(k.kind AS varchar(32)) AS TABLE_TYPE, {no_name} AS REMARKS
 FROM {objects} JOIN (VALUES ('U', 'TABLE'), ('V', 'VIEW')) AS k (code, kind)
  ON k.code = RTRIM(o.type)
 WHERE {is_like_table} AND (@table_type IS NULL OR @table_type IN ('', '%')
  OR CHARINDEX(',' + k.kind + ',', ',' + REPLACE(REPLACE(@table_type, '''', ''), ' ', '') + ',') > 0)
 ORDER BY 4, 2, 3)";

constexpr std::string_view kColumnsBody = R"(SELECT {table_names}, c.name AS COLUMN_NAME,
 CAST({code} AS smallint) AS DATA_TYPE,
 CAST(k.name + CASE WHEN c.is_identity = 1 THEN ' identity' ELSE '' END AS nvarchar(128))
  AS TYPE_NAME,
 CAST({column_size} AS int) AS [PRECISION], CAST({column_bytes} AS int) AS [LENGTH],
 CAST({column_scale} AS smallint) AS SCALE, CAST({radix} AS smallint) AS RADIX,
 CAST(c.is_nullable AS smallint) AS NULLABLE, {no_name} AS REMARKS,
 CAST(d.definition AS nvarchar(4000)) AS COLUMN_DEF, CAST(k.family AS smallint) AS SQL_DATA_TYPE,
 CAST(k.subcode AS smallint) AS SQL_DATETIME_SUB,
 CAST(CASE WHEN k.code3 IN (-9, -8, -3, -2, 1, 12) THEN {column_bytes} END AS int)
  AS CHAR_OCTET_LENGTH,
 CAST((SELECT COUNT(*) FROM sys.columns b WHERE b.object_id = c.object_id
  AND b.column_id <= c.column_id) AS int) AS ORDINAL_POSITION,
 CAST(CASE WHEN c.is_nullable = 1 THEN 'YES' ELSE 'NO' END AS varchar(254)) AS IS_NULLABLE, {later}
 CAST(k.wire AS tinyint) AS SS_DATA_TYPE
 FROM {objects} JOIN sys.columns c ON c.object_id = o.object_id
 JOIN sys.types t ON t.user_type_id = c.system_type_id JOIN {types} ON k.name = t.name
 LEFT JOIN sys.default_constraints d
  ON d.parent_object_id = o.object_id AND d.parent_column_id = c.column_id
 WHERE RTRIM(o.type) IN ('U', 'V') AND {is_like_table} AND (@column_name IS NULL
  OR c.name = @column_name OR (@fUsePattern = 1 AND c.name LIKE @column_name))
 ORDER BY 2, 3, 17)";
// What sp_columns_100 has beyond sp_columns.
constexpr std::string_view kLaterColumns = R"(CAST(0 AS smallint) AS SS_IS_SPARSE,
 CAST(0 AS smallint) AS SS_IS_COLUMN_SET, CAST(c.is_computed AS smallint) AS SS_IS_COMPUTED,
 CAST(c.is_identity AS smallint) AS SS_IS_IDENTITY, {no_name} AS SS_UDT_CATALOG_NAME,
 {no_name} AS SS_UDT_SCHEMA_NAME, {no_name} AS SS_UDT_ASSEMBLY_TYPE_NAME,
 {no_name} AS SS_XML_SCHEMACOLLECTION_CATALOG_NAME,
 {no_name} AS SS_XML_SCHEMACOLLECTION_SCHEMA_NAME, {no_name} AS SS_XML_SCHEMACOLLECTION_NAME,)";

constexpr std::string_view kPrimaryKeyBody = R"(SELECT {table_names}, c.name AS COLUMN_NAME,
 CAST(ic.key_ordinal AS smallint) AS KEY_SEQ, i.name AS PK_NAME FROM {objects} {key_columns}
 WHERE i.is_primary_key = 1 AND ic.key_ordinal > 0 AND {is_of_table} ORDER BY 2, 5)";

// The rules are numbered as SQL Server's procedure has them: cascade, no action, null, default.
constexpr std::string_view kForeignKeysBody = R"(SELECT
 CAST(DB_NAME() AS nvarchar(128)) AS PKTABLE_QUALIFIER, ps.name AS PKTABLE_OWNER,
 p.name AS PKTABLE_NAME, pc.name AS PKCOLUMN_NAME,
 CAST(DB_NAME() AS nvarchar(128)) AS FKTABLE_QUALIFIER, s.name AS FKTABLE_OWNER,
 o.name AS FKTABLE_NAME, c.name AS FKCOLUMN_NAME,
 CAST(kc.constraint_column_id AS smallint) AS KEY_SEQ,
 CAST(CASE f.update_referential_action WHEN 0 THEN 1 WHEN 1 THEN 0
  ELSE f.update_referential_action END AS smallint) AS UPDATE_RULE,
 CAST(CASE f.delete_referential_action WHEN 0 THEN 1 WHEN 1 THEN 0
  ELSE f.delete_referential_action END AS smallint) AS DELETE_RULE,
 f.name AS FK_NAME, i.name AS PK_NAME, CAST(7 AS smallint) AS DEFERRABILITY
 FROM {objects} JOIN sys.foreign_keys f ON f.parent_object_id = o.object_id
 JOIN sys.foreign_key_columns kc ON kc.constraint_object_id = f.object_id
 JOIN sys.objects p ON p.object_id = f.referenced_object_id
 JOIN sys.schemas ps ON ps.schema_id = p.schema_id
 JOIN sys.columns c ON c.object_id = o.object_id AND c.column_id = kc.parent_column_id
 JOIN sys.columns pc ON pc.object_id = p.object_id AND pc.column_id = kc.referenced_column_id
 LEFT JOIN sys.indexes i ON i.object_id = p.object_id AND i.index_id = f.key_index_id
 WHERE (@pktable_name IS NULL OR p.name = @pktable_name)
 AND (@pktable_owner IS NULL OR ps.name = @pktable_owner)
 AND (@fktable_name IS NULL OR o.name = @fktable_name)
 AND (@fktable_owner IS NULL OR s.name = @fktable_owner)
 AND (@pktable_qualifier IS NULL OR @pktable_qualifier = DB_NAME())
 AND (@fktable_qualifier IS NULL OR @fktable_qualifier = DB_NAME())
 ORDER BY 6, 7, 2, 3, 12, 9)";

constexpr std::string_view kIndexesBody = R"(SELECT {table_names},
 CAST(CASE WHEN i.is_unique = 1 THEN 0 ELSE 1 END AS smallint) AS NON_UNIQUE,
 o.name AS INDEX_QUALIFIER, i.name AS INDEX_NAME,
 CAST(CASE WHEN i.type = 1 THEN 1 ELSE 3 END AS smallint) AS [TYPE],
 CAST(ic.key_ordinal AS smallint) AS SEQ_IN_INDEX, c.name AS COLUMN_NAME,
 CAST(CASE WHEN ic.is_descending_key = 1 THEN 'D' ELSE 'A' END AS char(1)) AS [COLLATION],
 CAST(NULL AS int) AS [CARDINALITY], CAST(NULL AS int) AS PAGES,
 CAST(i.filter_definition AS nvarchar(4000)) AS FILTER_CONDITION FROM {objects} {key_columns}
 WHERE ic.key_ordinal > 0 AND {is_of_table} AND (@index_name IS NULL OR i.name LIKE @index_name)
 AND (@is_unique <> 'Y' OR i.is_unique = 1) ORDER BY 4, 7, 6, 8)";

// The primary key identifies a row. No column changes by itself with each update, which V asks.
constexpr std::string_view kRowIdentityBody = R"(SELECT CAST(1 AS smallint) AS SCOPE,
 c.name AS COLUMN_NAME, CAST({code} AS smallint) AS DATA_TYPE,
 CAST(k.name AS nvarchar(128)) AS TYPE_NAME, CAST({column_size} AS int) AS [PRECISION],
 CAST({column_bytes} AS int) AS [LENGTH], CAST({column_scale} AS smallint) AS SCALE,
 CAST(1 AS smallint) AS PSEUDO_COLUMN FROM {objects} {key_columns}
 JOIN sys.types t ON t.user_type_id = c.system_type_id JOIN {types} ON k.name = t.name
 WHERE @col_type = 'R' AND i.is_primary_key = 1 AND ic.key_ordinal > 0 AND o.name = @table_name
 AND (@table_owner IS NULL OR s.name = @table_owner)
 AND (@qualifier IS NULL OR @qualifier = DB_NAME()) ORDER BY ic.key_ordinal)";

// For bulk loads. Texts travel as UTF-16, so the collation only has to be one that drivers know.
constexpr std::string_view kCollationsBody = R"(SELECT c.column_id AS colid, c.name AS name,
 CAST(CASE WHEN c.collation_name IS NOT NULL THEN 0x0904D00034 END AS binary(5)) AS tds_collation,
 c.collation_name AS [collation] FROM sys.columns c WHERE c.object_id = OBJECT_ID(@object)
 ORDER BY c.column_id)";

std::string FilledIn(std::string_view text, std::string_view later = {}) {
  return fmt::format(fmt::runtime(text), fmt::arg("types", kOdbcTypes), fmt::arg("code", kCode),
                     fmt::arg("is_number", kIsNumber), fmt::arg("radix", kRadix),
                     fmt::arg("column_size", kColumnSize), fmt::arg("column_bytes", kColumnBytes),
                     fmt::arg("column_scale", kColumnScale), fmt::arg("objects", kObjects),
                     fmt::arg("key_columns", kKeyColumns), fmt::arg("is_of_table", kIsOfTable),
                     fmt::arg("is_like_table", kIsLikeTable), fmt::arg("table_names", kTableNames),
                     fmt::arg("no_name", "CAST(NULL AS nvarchar(128))"), fmt::arg("later", later));
}

struct ProcedureTexts {
  std::string parameters;
  std::string body;
};
using ProceduresByName = std::map<std::string, ProcedureTexts, std::less<>>;

ProceduresByName MakeCatalogProcedures() {
  const std::string table =
      "@table_name nvarchar(384) = NULL, @table_owner nvarchar(384) = NULL, "
      "@table_qualifier nvarchar(128) = NULL";
  const std::string columns = table + ", @column_name nvarchar(384) = NULL, ";
  const std::string version = "@ODBCVer int = 2, @fUsePattern bit = 1";
  ProceduresByName all = {
      {"sp_datatype_info", {"@data_type int = 0, @ODBCVer int = 2", FilledIn(kTypesBody)}},
      {"sp_tables",
       {table + ", @table_type nvarchar(100) = NULL, @fUsePattern bit = 1", FilledIn(kTablesBody)}},
      {"sp_columns", {columns + version, FilledIn(kColumnsBody)}},
      {"sp_columns_100",
       {columns + "@NameScope int = 0, " + version,
        FilledIn(kColumnsBody, FilledIn(kLaterColumns))}},
      {"sp_tablecollations", {"@object nvarchar(4000)", FilledIn(kCollationsBody)}},
      {"sp_pkeys", {table, FilledIn(kPrimaryKeyBody)}},
      {"sp_fkeys",
       {"@pktable_name nvarchar(128) = NULL, @pktable_owner nvarchar(128) = NULL, "
        "@pktable_qualifier nvarchar(128) = NULL, @fktable_name nvarchar(128) = NULL, "
        "@fktable_owner nvarchar(128) = NULL, @fktable_qualifier nvarchar(128) = NULL",
        FilledIn(kForeignKeysBody)}},
      {"sp_statistics",
       {table + ", @index_name nvarchar(128) = '%', @is_unique char(1) = 'N', "
                "@accuracy char(1) = 'Q'",
        FilledIn(kIndexesBody)}},
      {"sp_special_columns",
       {"@table_name nvarchar(128), @table_owner nvarchar(128) = NULL, "
        "@qualifier nvarchar(128) = NULL, @col_type char(1) = 'R', @scope char(1) = 'T', "
        "@nullable char(1) = 'U', @ODBCVer int = 2",
        FilledIn(kRowIdentityBody)}}};
  // Drivers add the version of the server that they were made for.
  for (const char* const name : {"sp_datatype_info", "sp_columns", "sp_statistics",
                                 "sp_special_columns", "sp_tablecollations"}) {
    all.emplace(fmt::format("{}_90", name), all.at(name));
    all.emplace(fmt::format("{}_100", name), all.at(name));
  }
  return all;
}

}  // namespace

std::optional<CatalogProcedure> FindCatalogProcedure(std::string_view name) {
  static const ProceduresByName all = MakeCatalogProcedures();
  const auto found = all.find(name);
  if (found == all.end()) return std::nullopt;
  return CatalogProcedure{found->second.parameters, found->second.body};
}

}  // namespace helios::tsql
