// What the tables of both sides hold.
#pragma once

#include "tools/importer/internal/console.h"
#include "tools/importer/mysql/tables.h"

namespace helios::importer::mysql {

// Of the source's snapshot, into empty tables.
Status CopyRows(Client& source, Client& target, const Tables& tables, Console& console);
// By the counts and the sums of the hashes of all rows. XX001 names the tables that differ.
Status CompareRows(Client& source, Client& target, const Tables& tables, Console& console);
// Where AUTO_INCREMENT is further on at the source, which rolled-back inserts bring about.
Status CarryCounters(Client& source, Client& target);

}  // namespace helios::importer::mysql
