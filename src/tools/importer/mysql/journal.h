#pragma once

#include "tools/importer/mysql/binlog.h"
#include "tools/importer/mysql/client.h"

namespace helios::importer::mysql {

// What an import remembers: a row of the target's table helios_import.mysql. It commits with the
// changes that it tells of.
struct Journal {
  enum class Stage : uint8_t { kNone, kCopying, kFollowing, kSwitching, kDone };

  // Takes the lock that keeps other runs away. 55006: one has it.
  static Result<Journal> Open(Client& target, const std::string& database);
  Status Save(Client& target) const;
  Status Remove(Client& target) const;

  std::string database;
  Stage stage = Stage::kNone;
  std::string source;  // Which server the position is of.
  Position position;
};

}  // namespace helios::importer::mysql
