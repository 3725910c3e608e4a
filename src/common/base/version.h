// Which HeliosDB this is.
#pragma once

#include <string_view>

namespace helios {

// The number of the release, as in "0.2.0". CMakeLists.txt has it.
std::string_view ReleaseNumber();

}  // namespace helios
