#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::catalog {

// Splits "Schema".name, folding unquoted parts to lower case. Unquoted parts may hold anything but
// dots and blanks. 42602 where a part is empty or a quote stays open.
Result<std::vector<std::string>> ParseQualifiedName(std::string_view text);
// The same for names between commas, of which there may be none.
Result<std::vector<std::string>> ParseNameList(std::string_view text);

}  // namespace helios::catalog
