#pragma once

#include <string>

#include "common/base/status.h"

namespace helios::server {

struct DemoOrder {
  std::string file;  // Of comma-separated values; empty: the flights that come with the program.
  std::string data_dir;  // Empty: a temporary one, which goes at the end.
  std::string command;   // Run instead of the shell, if not empty.
};

// Starts a server, fills it, and runs the shell on it until its user leaves. Returns the shell's
// exit status.
Result<int> RunDemo(const DemoOrder& order);

}  // namespace helios::server
