#include "tools/importer/mysql/journal.h"

#include <cstdlib>

namespace helios::importer::mysql {

// The row says nothing of a later database with the same name.
static std::string OidOfDatabase(const std::string& name) {
  return fmt::format(
      "(SELECT CAST(CONCAT(oid) AS SIGNED) FROM pg_catalog.pg_namespace WHERE nspname = BINARY {})",
      QuoteText(name));
}

Result<Journal> Journal::Open(Client& target, const std::string& database) {
  HELIOS_TRY(const std::string is_locked,
             target.Value(fmt::format("SELECT GET_LOCK({}, 5)", QuoteText("import " + database))));
  if (is_locked != "1")
    return Error(ErrorCode::kObjectInUse)
        .Message("another import of database {} is running", database);
  HELIOS_TRY(target.Run(
      "CREATE DATABASE IF NOT EXISTS helios_import; CREATE TABLE IF NOT EXISTS helios_import.mysql "
      "(name VARBINARY(256) PRIMARY KEY, stage INT, source TEXT, file TEXT, position BIGINT, "
      "database_oid BIGINT)"));
  HELIOS_TRY(
      const auto rows,
      target.Rows("SELECT stage, source, file, position FROM helios_import.mysql WHERE name = " +
                  QuoteText(database) + " AND database_oid = " + OidOfDatabase(database)));
  if (rows.empty()) return Journal{database};
  const std::vector<std::string>& row = rows[0];
  return Journal{database,
                 static_cast<Stage>(std::strtoul(row[0].c_str(), nullptr, 10)),
                 row[1],
                 {row[2], std::strtoull(row[3].c_str(), nullptr, 10)}};
}

Status Journal::Save(Client& target) const {
  return target
      .Run(fmt::format("REPLACE INTO helios_import.mysql VALUES ({}, {}, {}, {}, {}, {})",
                       QuoteText(database), static_cast<int>(stage), QuoteText(source),
                       QuoteText(position.file), position.offset, OidOfDatabase(database)))
      .status();
}

Status Journal::Remove(Client& target) const {
  return target.Run("DELETE FROM helios_import.mysql WHERE name = " + QuoteText(database)).status();
}

}  // namespace helios::importer::mysql
