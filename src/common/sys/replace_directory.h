#pragma once

#include <string>

#include "common/base/status.h"

namespace helios::sys {

// Removes the directory `to`, if there is one, and gives `from` its name, durably. A crash leaves
// either none there, or the new one.
Status ReplaceDirectory(const std::string& from, const std::string& to);

}  // namespace helios::sys
