#include "query/ddl/databases/tablespaces.h"

#include <optional>
#include <vector>

#include "query/session/access/built_ins.h"
#include "query/session/known_tablespaces.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace {

const EngineOptions& OptionsOf(SessionCatalog& catalog) { return catalog.state().core().options; }

Result<Tablespace> Find(SessionCatalog& catalog, const std::string& name) {
  std::optional<Tablespace> found = FindTablespace(OptionsOf(catalog), name);
  if (found.has_value()) return *std::move(found);
  return Error(ErrorCode::kUndefinedObject).Message("tablespace \"{}\" does not exist", name);
}

// One that tables may lie in.
Result<Tablespace> FindForTables(SessionCatalog& catalog, const std::string& name) {
  HELIOS_TRY(Tablespace found, Find(catalog, name));
  if (found.oid != kGlobalTablespace) return found;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("only shared relations can be placed in pg_global tablespace");
}

// Everybody may use pg_default.
Status CheckPrivilege(SessionCatalog& catalog, const Tablespace& tablespace) {
  if (tablespace.group == 0 ||
      HasPrivilege(*catalog.Current(), catalog.role(), catalog::BuiltIn::kTablespace,
                   tablespace.oid, catalog::Privilege::kCreate)) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied for tablespace {}", tablespace.name);
}

Status NoDefaultForPartitioned() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot specify default tablespace for partitioned relations");
}

// The group of a tablespace that the user may use, for such a table.
Result<uint32_t> Enter(SessionCatalog& catalog, const Tablespace& tablespace,
                       const catalog::Table& table) {
  if (table.temporary && tablespace.group != 0) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("temporary tables cannot be placed in tablespace \"{}\"", tablespace.name);
  }
  HELIOS_TRY(CheckPrivilege(catalog, tablespace));
  return tablespace.group;
}

}  // namespace

Result<uint32_t> GroupOfNewTable(SessionCatalog& catalog, const std::string& name,
                                 const catalog::Table& table, const catalog::Table* parent) {
  const EngineOptions& options = OptionsOf(catalog);
  const bool is_partitioned = table.table_kind == catalog::TableKind::kPartitioned;
  std::optional<Tablespace> wanted;
  if (!name.empty()) {
    HELIOS_TRY(wanted, FindForTables(catalog, name));
  } else if (parent != nullptr && parent->group != 0) {
    wanted = TablespaceOf(options, parent->group);
  } else if (!table.temporary) {
    // One that is gone since it was set counts as none, as in PostgreSQL.
    wanted = FindTablespace(options, catalog.state().settings().Raw("default_tablespace"));
  }
  if (wanted.has_value() && wanted->group != 0) return Enter(catalog, *wanted, table);
  if (wanted.has_value() && is_partitioned) return NoDefaultForPartitioned();
  if (options.data_groups == nullptr || table.temporary || is_partitioned) return uint32_t{0};
  return options.data_groups->ForNewTable();
}

Result<uint32_t> GroupToMoveTo(SessionCatalog& catalog, const std::string& name,
                               const catalog::Table& table) {
  HELIOS_TRY(const Tablespace wanted, FindForTables(catalog, name));
  // A table of pg_default stays where it is, which may be a group without a name.
  if (wanted.oid == TablespaceOf(OptionsOf(catalog), table.group).oid) return table.group;
  return Enter(catalog, wanted, table);
}

Status CheckNewIndexTablespace(SessionCatalog& catalog, const std::string& name,
                               const catalog::Table& table) {
  if (name.empty()) return Status::Ok();
  HELIOS_TRY(const Tablespace wanted, FindForTables(catalog, name));
  if (wanted.group == 0 && table.table_kind == catalog::TableKind::kPartitioned) {
    return NoDefaultForPartitioned();
  }
  return CheckIndexTablespace(catalog, name, table);
}

Status CheckIndexTablespace(SessionCatalog& catalog, const std::string& name,
                            const catalog::Table& table) {
  HELIOS_TRY(const Tablespace wanted, FindForTables(catalog, name));
  const Tablespace own = TablespaceOf(OptionsOf(catalog), table.group);
  if (wanted.oid == own.oid) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("an index must lie in the tablespace of its table")
      .Detail("Table \"{}\" lies in tablespace \"{}\".", table.name, own.name);
}

Status RefuseReindexTablespace(SessionCatalog& catalog, const std::string& name) {
  HELIOS_TRY(FindForTables(catalog, name));
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("REINDEX with TABLESPACE is not supported")
      .Hint("Indexes lie in the tablespace of their table.");
}

Status RequireGroup(SessionCatalog& catalog, uint32_t group) {
  return CheckPrivilege(catalog, TablespaceOf(OptionsOf(catalog), group));
}

Status CheckDatabaseTablespace(SessionCatalog& catalog, const std::string& name) {
  HELIOS_TRY(const Tablespace wanted, Find(catalog, name));
  if (wanted.oid == kDefaultTablespace) return Status::Ok();
  if (wanted.oid == kGlobalTablespace) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("pg_global cannot be used as default tablespace");
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("a database cannot lie in tablespace \"{}\"", name)
      .Hint("Place its tables there.");
}

}  // namespace helios::compute
