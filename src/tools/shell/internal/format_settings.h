// What \pset sets: how results look.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tools/shell/internal/session.h"

namespace helios::shell {

// Sets the option; without a value a switch turns over, and a text becomes its default. Returns
// what is wrong, and then changes nothing. Empty: nothing.
std::string SetFormatOption(Session& session, std::string_view name,
                            const std::optional<std::string>& value);

// A sentence such as "Border style is 1.". Requires: SetFormatOption knows the name.
std::string DescribeFormatOption(const Session& session, std::string_view name);

// A line for each option.
std::string ListFormatOptions(const Session& session);

}  // namespace helios::shell
