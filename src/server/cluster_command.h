#pragma once

namespace helios::server {

// `heliosdb cluster`: lists, adds, drains and removes machines. `argv[0]` is "cluster". Returns the
// exit code.
int RunClusterCommand(int argc, char** argv);

}  // namespace helios::server
