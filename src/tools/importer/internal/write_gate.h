// Whether a database takes writes. The gate is its setting default_transaction_read_only. Sessions
// read that when they begin, so moving the gate ends the sessions of all clients.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

Result<bool> AreWritesStopped(Site& site);
// The statements that change the setting.
std::string StopWritesStatement(const Site& site);
std::string AllowWritesStatement(const Site& site);

// An error if EndWriters would fail, or if a transaction could commit after it.
Status CheckWritesCanStop(Site& site);

// After the statement above: ends the sessions of clients, and waits until they are gone. Their
// open transactions roll back. `spared` has the process ids of this program's further sessions.
Status EndWriters(Site& site, const std::vector<int>& spared, int64_t deadline_us);
// After the other: ends the sessions that began before now, as far as it may. Does not wait.
Status EndReaders(Site& site, const std::vector<int>& spared);

}  // namespace helios::importer
