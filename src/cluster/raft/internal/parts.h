#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::raft {

// A long record lies in the log as several entries, so that others fit between them. Each part
// names the one before it (docs/formats/replication.md).
struct Part {
  uint64_t previous = 0;  // The place of the part before; 0: this is the first.
  bool is_last = false;
  std::string_view bytes;
};

std::string EncodePart(const Part& part);
// Whether an entry holds a part, not a whole record.
bool IsPart(std::string_view data);
// XX001 for damaged bytes.
Result<Part> DecodePart(std::string_view data);
// The data of an entry that the consensus library has written.
Result<std::string_view> DataOfEntry(std::string_view entry);

}  // namespace helios::raft
