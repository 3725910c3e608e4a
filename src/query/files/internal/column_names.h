#pragma once

#include <string>
#include <vector>

namespace helios::files {

// A name for each column that SQL can say: not empty, not too long, and no two the same. Otherwise
// they stay as the file has them. `normalizes`: they need no quotes either.
std::vector<std::string> NameColumns(const std::vector<std::string>& written, bool normalizes);

}  // namespace helios::files
