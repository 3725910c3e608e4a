#pragma once

#include <string>

#include "common/base/status.h"
#include "query/engine/copy/copy_reader.h"

namespace helios::compute {

// Opens a file of the server, and gives its bytes a batch at a time. Checks no privilege.
Result<CopyReader::Source> OpenFileSource(const std::string& path);

}  // namespace helios::compute
