#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::sys {

// Runs `command` with /bin/sh and returns its standard output. It gets no input, and what it writes
// to standard error is dropped: that may show a secret. When it takes too long or prints more than
// 64 kB, it is killed with its process group. Every failure is F0000, and calls the command `name`.
//
// Thread safety: from any thread.
Result<std::string> ReadCommandOutput(const std::string& command, std::string_view name,
                                      int64_t timeout_us);

}  // namespace helios::sys
