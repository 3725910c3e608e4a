// Names and values in statements for another server, whose version and settings are unknown.
#pragma once

#include <string>
#include <string_view>

namespace helios::pgclient {

// Always in double quotes, because the other server may have more keywords.
std::string QuoteName(std::string_view name);
std::string QuoteName(std::string_view schema, std::string_view name);

// A string constant that means the same under both values of standard_conforming_strings.
std::string QuoteText(std::string_view text);

// A string constant in a command of the replication protocol, where backslashes are not special.
std::string QuoteReplicationText(std::string_view text);

}  // namespace helios::pgclient
