#pragma once

#include <string>
#include <vector>

#include "tools/importer/mysql/client.h"

namespace helios::importer::mysql {

// What is in the way of an import of the source's database, each with what to do. It tries the
// schema at the target, in a database that it drops again. `follows`: the binlog is needed.
Result<std::vector<std::string>> FindObstacles(Client& source, Client& target,
                                               const std::string& database, bool follows);
// The file and the offset that the source has written up to, and its filters of databases.
Result<std::vector<std::string>> ReadBinlogStatus(Client& source);

}  // namespace helios::importer::mysql
