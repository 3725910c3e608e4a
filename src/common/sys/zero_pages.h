#pragma once

#include <string>

namespace helios::sys {

// Turns the pages of a file that hold only zeros into holes, as far as the system lets it. The file
// reads as before. Requires: nobody writes to it meanwhile.
void FreeZeroPages(const std::string& path);

}  // namespace helios::sys
