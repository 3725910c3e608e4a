// Which databases the command means, and how others reach them.
#pragma once

#include <string>

#include "cdc/pgclient/options.h"
#include "common/base/status.h"
#include "tools/importer/import.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// These ask for a password at the terminal if the server wants one and the order allows it.
Result<Site> OpenSource(const Order& order);
// A session in the target's database, or in `postgres` if that does not exist.
struct TargetServer {
  Site site;
  std::string database;
  bool has_database = false;
};
Result<TargetServer> OpenTarget(const Order& order, const Site& source);

// The connection string by which the other server reaches a database: address, user, password and
// demands on encryption. The keywords of `changes` replace these.
Result<std::string> ConninfoForServer(const pgclient::Options& options, const std::string& changes);
// The one for a program's arguments, which has no password.
std::string ConninfoForProgram(const pgclient::Options& options);

}  // namespace helios::importer
