// The commands of a replication connection (PostgreSQL documentation, section 55.4).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cdc/publisher/plugin_option.h"
#include "common/base/status.h"

namespace helios::publisher {

struct Command {
  enum class Kind : uint8_t { kIdentifySystem, kCreateSlot, kDropSlot, kStartReplication };
  // What becomes of the snapshot of a new slot.
  enum class Snapshot : uint8_t { kExport, kUse, kNothing };

  Kind kind = Kind::kIdentifySystem;
  std::string slot;

  std::string plugin;  // kCreateSlot, like the next two.
  bool is_temporary = false;
  Snapshot snapshot = Snapshot::kExport;

  bool waits = false;  // kDropSlot

  uint64_t start = 0;  // kStartReplication, like the next.
  std::vector<PluginOption> options;
};

// No value: the text is SQL, as SHOW is. 42601 for a malformed command. 0A000 for physical
// replication and for two-phase decoding.
Result<std::optional<Command>> ParseCommand(std::string_view text);

}  // namespace helios::publisher
