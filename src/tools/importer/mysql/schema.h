// The definitions of a database, as SHOW CREATE gives them.
#pragma once

#include <string>
#include <vector>

#include "tools/importer/mysql/client.h"

namespace helios::importer::mysql {

struct Definition {
  std::string kind;  // "TABLE", "TRIGGER"
  std::string name;
  std::string settings;  // A statement that comes first, or empty.
  std::string create;
};

struct Schema {
  std::string collation;
  std::vector<Definition> passive;  // Tables, routines and views.
  std::vector<Definition>
      active;  // Triggers and events. They come at the switch: the binlog has what they write.
};
// Of the session's database.
Result<Schema> ReadSchema(Client& source);
// Makes the database, and uses it.
Status CreateDatabase(Client& target, const std::string& name, const Schema& schema);
// In the session's database, in an order that works. Returns those that are refused, each with its
// reason.
Result<std::vector<std::string>> Define(Client& target, std::vector<Definition> definitions);
Status Drop(Client& target, const std::vector<Definition>& definitions);

}  // namespace helios::importer::mysql
