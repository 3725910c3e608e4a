#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::sys {

// Makes a file with all its bytes at once, and durably. False: it exists, and stays as it is. Of
// several processes that try at the same time, one succeeds. A crash may leave a file whose name is
// `path` with an ending. Errors as in common/sys/files.h.
Result<bool> CreateFileOnce(const std::string& path, std::string_view bytes);

}  // namespace helios::sys
