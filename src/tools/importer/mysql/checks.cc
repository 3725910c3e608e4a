#include "tools/importer/mysql/checks.h"

#include <array>

#include "tools/importer/mysql/schema.h"

namespace helios::importer::mysql {

namespace {

Status CheckBinlog(Client& source, const std::string& database,
                   std::vector<std::string>* obstacles) {
  static constexpr auto kNeeded =
      std::to_array<std::pair<const char*, const char*>>({{"log_bin", "ON"},
                                                          {"binlog_format", "ROW"},
                                                          {"binlog_row_image", "FULL"},
                                                          {"binlog_row_value_options", ""},
                                                          {"binlog_transaction_compression", "OFF"},
                                                          {"log_bin_compress", "OFF"},
                                                          {"read_only", "OFF"}});
  for (const auto& [name, needed] : kNeeded) {
    HELIOS_TRY(const std::string value,
               source.Value("SHOW GLOBAL VARIABLES WHERE Variable_name = " + QuoteText(name), 1));
    if (!value.empty() && value != needed)
      obstacles->push_back(fmt::format(
          "{} is {} at the source. Set it to '{}', or use --copy-only.", name, value, needed));
  }
  if (!obstacles->empty()) return Status::Ok();
  HELIOS_TRY(const std::vector<std::string> status, ReadBinlogStatus(source));
  const auto lists = [&database](const std::string& names) {
    return ("," + names + ",").contains("," + database + ",");
  };
  if ((!status[2].empty() && !lists(status[2])) || lists(status[3]))
    obstacles->emplace_back(
        "binlog-do-db or binlog-ignore-db keeps the database out of the binlog.");
  return Status::Ok();
}

Status CheckObjects(Client& source, Client& target, std::vector<std::string>* obstacles) {
  for (const char* const query :
       {"SELECT CONCAT('Table ', table_name, ' is no plain table of InnoDB. Convert it.') FROM "
        "information_schema.tables WHERE table_schema = DATABASE() AND table_type <> 'VIEW' AND "
        "(engine <> 'InnoDB' OR table_type <> 'BASE TABLE')",
        "SELECT DISTINCT CONCAT('Table ', table_name, ' has the character set ', "
        "character_set_name, '. Convert it to utf8mb4.') FROM information_schema.columns WHERE "
        "table_schema = DATABASE() AND character_set_name NOT IN ('utf8mb4', 'utf8mb3', 'utf8', "
        "'latin1', 'ascii', 'binary')",
        "SELECT DISTINCT CONCAT('Table ', table_name, ' has a foreign key to another database. "
        "Drop it.') FROM information_schema.key_column_usage WHERE table_schema = DATABASE() AND "
        "referenced_table_schema <> DATABASE()"}) {
    HELIOS_TRY(const auto rows, source.Rows(query));
    for (const auto& row : rows) obstacles->push_back(row.at(0));
  }
  // Without its definer, a program would run with the rights of the user who imports.
  HELIOS_TRY(
      const auto definers,
      source.Rows(
          "SELECT definer FROM information_schema.routines WHERE routine_schema = DATABASE() UNION "
          "SELECT definer FROM information_schema.triggers WHERE trigger_schema = DATABASE() UNION "
          "SELECT definer FROM information_schema.views WHERE table_schema = DATABASE() UNION "
          "SELECT definer FROM information_schema.events WHERE event_schema = DATABASE()"));
  for (const auto& row : definers) {
    const std::string user = row.at(0).substr(0, row.at(0).rfind('@'));
    HELIOS_TRY(const auto found,
               target.Rows("SELECT 1 FROM mysql.user WHERE User = " + QuoteText(user)));
    if (found.empty())
      obstacles->push_back(fmt::format(
          "The definer {} is no user at the target. Create it, with its rights.", user));
  }
  return Status::Ok();
}

Status TrySchema(Client& source, Client& target, const std::string& database,
                 std::vector<std::string>* obstacles) {
  HELIOS_TRY(Schema schema, ReadSchema(source));
  for (Definition& one : schema.active) {
    if (one.kind != "EVENT") schema.passive.push_back(std::move(one));  // An event might run.
  }
  const std::string trial = "helios_import." + database;
  const std::string drop = "DROP DATABASE IF EXISTS " + QuoteName(trial);
  HELIOS_TRY(target.Run(drop));
  HELIOS_TRY(CreateDatabase(target, trial, schema));
  HELIOS_TRY(const std::vector<std::string> refused, Define(target, std::move(schema.passive)));
  obstacles->insert(obstacles->end(), refused.begin(), refused.end());
  return target.Run(drop).status();
}

}  // namespace

Result<std::vector<std::string>> ReadBinlogStatus(Client& source) {
  HELIOS_TRY(const auto rows, source.Rows(source.is_mariadb() || source.version() < 80200
                                              ? "SHOW MASTER STATUS"
                                              : "SHOW BINARY LOG STATUS"));
  if (rows.empty() || rows[0].size() < 4)
    return Error(ErrorCode::kObjectNotInPrerequisiteState).Message("source: log_bin is OFF");
  return rows[0];
}

Result<std::vector<std::string>> FindObstacles(Client& source, Client& target,
                                               const std::string& database, bool follows) {
  std::vector<std::string> obstacles;
  if (follows) HELIOS_TRY(CheckBinlog(source, database, &obstacles));
  HELIOS_TRY(CheckObjects(source, target, &obstacles));
  HELIOS_TRY(TrySchema(source, target, database, &obstacles));
  return obstacles;
}

}  // namespace helios::importer::mysql
