#pragma once

namespace helios::server {

// `heliosdb import`: moves a database from PostgreSQL. `argv[0]` is "import". Wipes the arguments
// that may hold a password, so that lists of processes do not show it. Returns the exit code.
int RunImportCommand(int argc, char** argv);

}  // namespace helios::server
