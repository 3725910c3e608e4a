// Output plugins turn changes into the messages that a client reads.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cdc/publisher/plugin_option.h"
#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "common/types/charset.h"
#include "common/types/text_format.h"
#include "query/session/changes/change.h"

namespace helios::publisher {

// What a plugin knows of its session.
struct PluginContext {
  // The newest catalog of the slot's database.
  std::function<std::shared_ptr<const catalog::Snapshot>()> catalog;
  std::vector<Oid> search_path;
  TextFormat format;                 // Its lookup does not count.
  const Charset* charset = nullptr;  // Of the client; null: UTF-8.
  // Takes a message. One that `describes` tells of a table or a type, before a change that needs
  // it.
  std::function<Status(std::string_view message, bool describes)> write;
  std::function<void(std::string message)> warn;
};

// Thread safety: none. Lifetime: one stream, or one call of a function.
class OutputPlugin {
 public:
  virtual ~OutputPlugin() = default;
  // Whether its messages may be other than text.
  virtual bool is_binary() const = 0;
  // Writes any number of messages. Changes come in the reader's order.
  virtual Status Send(const compute::Change& change) = 0;
};

// "pgoutput", "wal2json" or "test_decoding"; else 58P01. 22023, 42601 and 0A000 for options.
Result<std::unique_ptr<OutputPlugin>> MakeOutputPlugin(std::string_view name,
                                                       std::span<const PluginOption> options,
                                                       PluginContext context);

}  // namespace helios::publisher
