// System views about the server around the engine: its archive, its keys, its alerts.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace helios::compute {

// The columns that are not NULL: name, and the value as SQL writes it. A timestamptz is a number:
// microseconds since 1970.
using ServerViewRow = std::vector<std::pair<std::string, std::string>>;
// The rows of the view with this name. Thread safety: any thread.
using ReadServerView = std::function<std::vector<ServerViewRow>(std::string_view view)>;

}  // namespace helios::compute
