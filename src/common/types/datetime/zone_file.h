#pragma once

#include <string>

namespace helios {

// The rule that holds after the last transition of a zone of the system's tz database, as a POSIX
// string ("CET-1CEST,M3.5.0,M10.5.0/3"). Empty when the zone's file has none or cannot be read.
std::string LastRuleOfZone(const std::string& zone);

}  // namespace helios
