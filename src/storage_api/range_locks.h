// Locks on ranges of keys (docs/adr/0104-range-locks.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "storage_api/layout.h"

namespace helios::hidb {

// LockRows in this space locks ranges of keys, whether or not rows lie there. It is a space of
// group 0. The modes are kShare and kUpdate. Such locks conflict only with each other.
inline constexpr SpaceId kRangeLockSpace = 3200;

// The key of the lock on a range, as docs/formats/prepared.md has it.
std::string EncodeRangeLock(const KeySearch& locked);
// Bytes behind the key are passed over. None: it is malformed.
std::optional<KeySearch> DecodeRangeLock(std::string_view key);

}  // namespace helios::hidb
