#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios {

// The types macaddr and macaddr8. A value is the address's bytes, in memory, at rest and on the
// wire.
inline constexpr size_t kMacAddressBytes = 6;
inline constexpr size_t kMacAddress8Bytes = 8;

// Every form that PostgreSQL takes. 22P02, 22003.
Result<std::string> ParseMacAddress(std::string_view text);
// An address of 6 bytes gets ff:fe in its middle.
Result<std::string> ParseMacAddress8(std::string_view text);
// "08:00:2b:01:02:03", for either.
void FormatMacAddress(std::string_view address, std::string* out);

std::string WidenMacAddress(std::string_view address);
// 22003 for an address without ff:fe in its middle.
Result<std::string> NarrowMacAddress(std::string_view address);

}  // namespace helios
