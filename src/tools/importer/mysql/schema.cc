#include "tools/importer/mysql/schema.h"

namespace helios::importer::mysql {

Result<Schema> ReadSchema(Client& source) {
  Schema schema;
  HELIOS_TRY(schema.collation, source.Value("SELECT @@collation_database"));
  for (const char* const list :
       {"SELECT IF(table_type = 'VIEW', 'VIEW', 'TABLE'), table_name FROM "
        "information_schema.tables WHERE table_schema = DATABASE() ORDER BY 1",
        "SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = "
        "DATABASE()",
        "SELECT 'TRIGGER', trigger_name FROM information_schema.triggers WHERE trigger_schema = "
        "DATABASE() ORDER BY action_order",
        "SELECT 'EVENT', event_name FROM information_schema.events WHERE event_schema = "
        "DATABASE()"}) {
    HELIOS_TRY(const auto objects, source.Rows(list));
    for (const auto& object : objects) {
      Definition one{object.at(0), object.at(1)};
      HELIOS_TRY(const auto shown,
                 source.Rows(fmt::format("SHOW CREATE {} {}", one.kind, QuoteName(one.name))));
      const std::vector<std::string>& row = shown.at(0);
      const bool is_event = one.kind == "EVENT";
      const bool has_mode = one.kind != "TABLE" && one.kind != "VIEW";
      one.create = row.at(is_event ? 3 : has_mode ? 2 : 1);
      if (one.create.empty())
        return Error(ErrorCode::kInsufficientPrivilege)
            .Message("source: the user may not see the text of {}", one.name);
      if (has_mode)
        one.settings = "SET sql_mode = " + QuoteText(row[1]) +
                       (is_event ? ", time_zone = " + QuoteText(row[2]) : "");
      (is_event || one.kind == "TRIGGER" ? schema.active : schema.passive)
          .push_back(std::move(one));
    }
  }
  return schema;
}

Status CreateDatabase(Client& target, const std::string& name, const Schema& schema) {
  return target
      .Run(fmt::format("CREATE DATABASE IF NOT EXISTS {0}; ALTER DATABASE {0} COLLATE {1}; USE {0}",
                       QuoteName(name), QuoteText(schema.collation)))
      .status();
}

Result<std::vector<std::string>> Define(Client& target, std::vector<Definition> definitions) {
  std::vector<std::string> refused;
  HELIOS_TRY(target.Run("SET foreign_key_checks = 0"));
  for (size_t tried_count = 0; tried_count != definitions.size();) {
    tried_count = definitions.size();
    refused.clear();
    for (Definition& one : std::exchange(definitions, {})) {
      Status made = one.settings.empty() ? Status::Ok() : target.Run(one.settings).status();
      if (made.ok()) made = target.Run(one.create).status();
      HELIOS_TRY(target.Run(kSessionSettings));
      if (made.ok()) continue;
      refused.push_back(fmt::format("{} {}: {}", one.kind, one.name, made.info().message));
      definitions.push_back(std::move(one));
    }
  }
  // Foreign keys that have waited for their tables are made now.
  HELIOS_TRY(target.Run("SET foreign_key_checks = 1"));
  HELIOS_TRY(const auto warnings, target.Rows("SHOW WARNINGS"));
  for (const auto& warning : warnings) refused.push_back(warning.back());
  return refused;
}

Status Drop(Client& target, const std::vector<Definition>& definitions) {
  for (const Definition& one : definitions)
    HELIOS_TRY(target.Run(fmt::format("DROP {} IF EXISTS {}", one.kind, QuoteName(one.name))));
  return Status::Ok();
}

}  // namespace helios::importer::mysql
