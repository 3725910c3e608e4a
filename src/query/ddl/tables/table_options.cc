#include "query/ddl/tables/table_options.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "common/base/compression_mode.h"
#include "common/base/error_reasons.h"
#include "common/catalog/collation.h"
#include "common/catalog/field_options.h"
#include "common/catalog/mysql_collations.h"
#include "common/catalog/names.h"
#include "common/types/io.h"
#include "common/types/sized_types.h"
#include "query/ddl/sharding/shards.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/stored/shard_key.h"
#include "query/sql/stored/sort_key.h"
#include "query/sql/stored/view_rules.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

Status CheckViewOption(const std::string& name, const std::string& value) {
  if (name == "security_invoker" || name == "security_barrier") {
    if (ParseBool(value).ok()) return Status::Ok();
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value for boolean option \"{}\": {}", name, value);
  }
  if (sql::FindDialect(&sql::CatalogMarks::view_option, name) != nullptr) return Status::Ok();
  if (name != "check_option") {
    return Error(ErrorCode::kInvalidParameterValue).Message("unrecognized parameter \"{}\"", name);
  }
  if (value == "local" || value == "cascaded") return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid value for enum option \"{}\": {}", name, value)
      .Detail("Valid values are \"local\" and \"cascaded\".");
}

// Those of PostgreSQL are kept for its dumps; its storage has no use for them here.
constexpr std::string_view kTableOptions[] = {"fillfactor", "parallel_workers",
                                              "toast_tuple_target", "user_catalog_table"};
constexpr std::string_view kVacuumOptions[] = {"autovacuum_", "vacuum_", "log_autovacuum_"};

// Which forms a table has: rows, column segments, or both.
constexpr std::string_view kStorageFormat = "storage_format";
constexpr std::string_view kCompressionMode = "compression_mode";

// An option of HeliosDB's own, in the spelling that is stored. None: it is not one.
Result<std::optional<std::string>> ReadStorageOption(const std::string& name,
                                                     const std::string& value) {
  // ResolveColumnLists reads it.
  if (name == sql::kSortKeyOption) return std::optional<std::string>(value);
  if (name != kStorageFormat && name != kCompressionMode) return std::optional<std::string>();
  std::string upper = AsciiUpper(value);
  if (name == kCompressionMode) {
    if (FindCompressionMode(upper).has_value()) return std::optional<std::string>(std::move(upper));
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value for enum option \"{}\": {}", name, value)
        .Hint(
            "Valid values are QUERY_LOW, QUERY_HIGH, WAREHOUSE_OPTIMIZED, ARCHIVE_LOW and "
            "ARCHIVE_HIGH.");
  }
  if (upper == "HYBRID" || upper == "ROW" || upper == "HCC") {
    return std::optional<std::string>(std::move(upper));
  }
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid value for enum option \"{}\": {}", name, value)
      .Hint("Valid values are HYBRID, HCC and ROW.");
}

// Options that say different things about one table.
Status CheckTogether(const catalog::Table& table) {
  const auto format = table.options.find(std::string(kStorageFormat));
  if (format == table.options.end() || format->second != "ROW") return Status::Ok();
  if (table.options.contains(std::string(kCompressionMode))) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("compression_mode has no meaning with storage_format = 'ROW'")
        .Hint(
            "It says how column segments are compressed. Use HYBRID or HCC, or reset "
            "compression_mode.");
  }
  if (table.options.contains(std::string(sql::kSortKeyOption))) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("sort_key has no meaning with storage_format = 'ROW'")
        .Hint("It orders the rows of column segments. Use HYBRID or HCC, or reset sort_key.");
  }
  return Status::Ok();
}

Status CheckTableOption(const sql::ast::Option& option) {
  const std::string_view name = option.name;
  const bool is_vacuum = std::ranges::any_of(
      kVacuumOptions, [name](std::string_view prefix) { return name.starts_with(prefix); });
  if (!option.space.empty() && option.space != "toast") {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("unrecognized parameter namespace \"{}\"", option.space);
  }
  if (is_vacuum ||
      (option.space.empty() && std::ranges::find(kTableOptions, name) != std::end(kTableOptions))) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInvalidParameterValue).Message("unrecognized parameter \"{}\"", name);
}

}  // namespace

Status SetOptions(const std::vector<sql::ast::Option>& options, catalog::Table* table) {
  // Its columns may all be gone.
  if (sql::SortKeyOf(*table).empty()) table->options.erase(std::string(sql::kSortKeyOption));
  for (const sql::ast::Option& option : options) {
    const std::string name = option.space.empty() ? option.name : option.space + "." + option.name;
    const bool is_bare = option.value_kind == sql::ast::OptionValueKind::kNone;
    const std::string value = is_bare ? "true" : option.text;
    if (sql::IsWarehouseOption(name)) {
      // The dialect that reads them gives them their meaning.
      HELIOS_TRY(sql::CheckWrittenQuery(name, value));
    } else if (table->table_kind == catalog::TableKind::kView) {
      HELIOS_TRY(CheckViewOption(name, value));
    } else if (name == catalog::kDefaultCollationOption) {
      HELIOS_TRY(CheckDefaultCollation(value));
      table->default_collation = value;
      continue;
    } else if (name == catalog::kDisabledConstraintsOption) {
      HELIOS_TRY(catalog::ParseNameList(value));
    } else if (name == catalog::kRangeLocksOption) {
      HELIOS_TRY(ParseBool(value));
    } else if (name == catalog::kLogicalPartitionsOption) {
      // The dialect that writes it checks it whenever it reads it.
    } else if (name == "oids" && value == "false") {
      continue;  // As old schemas say it.
    } else {
      HELIOS_TRY(std::optional<std::string> own, ReadShardOption(name, value));
      if (!own.has_value() && table->table_kind == catalog::TableKind::kPartitioned) {
        // Its partitions have the others.
        return Error(ErrorCode::kInvalidParameterValue)
            .Message("unrecognized parameter \"{}\"", name);
      }
      if (!own.has_value()) {
        HELIOS_TRY(own, ReadStorageOption(name, value));
      }
      if (own.has_value()) {
        table->options[name] = std::move(*own);
        continue;
      }
      HELIOS_TRY(CheckTableOption(option));
    }
    table->options[name] = value;
  }
  return CheckTogether(*table);
}

Status ResolveColumnLists(const std::vector<sql::ast::Option>& options, const TypeLookup& types,
                          catalog::Table* table) {
  const auto is_set = [&options](std::string_view name) {
    return std::ranges::any_of(options, [name](const sql::ast::Option& option) {
      return option.space.empty() && option.name == name;
    });
  };
  if (is_set(sql::kSortKeyOption)) {
    std::string& key = table->options[std::string(sql::kSortKeyOption)];
    HELIOS_TRY(key, sql::ReadSortKey(key, *table, types));
  }
  if (is_set(sql::kShardKeyOption)) {
    std::string& key = table->options[std::string(sql::kShardKeyOption)];
    HELIOS_TRY(key, sql::ReadShardKey(key, *table));
  }
  return Status::Ok();
}

Status CheckDefaultCollation(const std::string& name) {
  if (name.empty() ||
      std::ranges::count(catalog::PredefinedCollations(), name, &catalog::Collation::name) != 0) {
    return Status::Ok();
  }
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownCollation)
      .Message("collation \"{}\" does not exist", "pg_catalog." + name);
}

sql::ast::NameList CollationOfNewColumn(const sql::ast::ColumnDefinition& column,
                                        const catalog::Table& table) {
  if (!column.takes_table_collation || table.default_collation.empty()) return column.collation;
  return {"pg_catalog", table.default_collation};
}

void ApplyBinaryCharset(SqlType* type, Oid* collation) {
  if (!catalog::HasBinaryCharset(*collation) || !IsStringType(type->oid)) return;
  constexpr int32_t kModifierHeader = 4;
  *collation = kInvalidOid;
  *type = type->oid == type_oid::kText
              ? SqlType{type_oid::kBytea, type->typmod}
              : FindSizedType(type->oid == type_oid::kBpchar ? "binary" : "varbinary",
                              type->typmod - kModifierHeader)
                    .value_or(SqlType{type_oid::kBytea});
}

}  // namespace helios::compute
