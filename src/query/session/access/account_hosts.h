// From where a role may log in: the part behind the @ of MySQL's 'app'@'10.%'.
#pragma once

#include <string>
#include <string_view>

#include "common/catalog/objects.h"

namespace helios::compute {

// "%" unless the role was made with another one.
std::string HostOfAccount(const catalog::Role& role);
// "localhost", an address with % and _, or an IPv4 network with its mask or the number of its bits.
// Names are not resolved.
bool IsAccountHost(std::string_view pattern);
// `client`: in numbers; empty: it is on this machine.
bool MatchesAccountHost(const std::string& pattern, std::string client);

}  // namespace helios::compute
