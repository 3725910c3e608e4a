// The messages of a stream of changes, inside the protocol's CopyData (PostgreSQL documentation,
// section 55.4). Times are microseconds since 2000-01-01 UTC.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::publisher {

// How far a client has come. 0: it does not say.
struct StatusUpdate {
  uint64_t written = 0;
  uint64_t flushed = 0;  // It will not ask for transactions up to here again.
  uint64_t applied = 0;
  int64_t time_us = 0;
  bool wants_reply = false;
};

// No value: feedback of a hot standby, which means nothing to a logical slot. 08P01.
Result<std::optional<StatusUpdate>> DecodeReply(std::string_view message);

// What stands before each message of an output plugin.
std::string EncodeDataHead(uint64_t position, int64_t time_us);
std::string EncodeKeepalive(uint64_t position, int64_t time_us, bool wants_reply);

}  // namespace helios::publisher
