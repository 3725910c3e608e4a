// What the shell has to know of a statement before it sends it.
#pragma once

#include <string_view>

namespace helios::shell {

// Whether the first statement of `query` begins or ends a transaction itself, or refuses to run
// inside one: without AUTOCOMMIT the shell then begins none for it.
bool ManagesTransaction(std::string_view query);

}  // namespace helios::shell
