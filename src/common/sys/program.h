#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::sys {

struct ProgramCall {
  // The first is the program. A name without a slash is looked for in PATH.
  std::vector<std::string> arguments;
  // "NAME=value", in addition to or instead of this process's. Other users cannot read them.
  std::vector<std::string> environment;
  // Gets what the program has written to standard error so far, 20 times a second or more. An error
  // ends the program and the call. May be empty.
  std::function<Status(std::string_view errors)> watch;
};

struct ProgramOutcome {
  int exit_code = 0;  // 127: it could not be run. 128 and more: a signal ended it.
  std::string output;
  std::string errors;
};

// Runs another program to its end, without a shell and without input. It gets SIGTERM if the
// calling thread dies first.
//
// Thread safety: from any thread.
Result<ProgramOutcome> RunProgram(ProgramCall call);

}  // namespace helios::sys
