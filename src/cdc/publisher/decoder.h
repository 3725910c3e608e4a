#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>

#include "cdc/publisher/output_plugin.h"
#include "query/session/changes/change_reader.h"
#include "query/session/changes/slots.h"

namespace helios::compute {
class SessionCatalog;
}

namespace helios::publisher {

// Holds a slot, reads what has been committed behind it, and passes that through the slot's plugin.
//
// Thread safety: none; the session's thread. Lifetime: the session outlives it.
class Decoder {
 public:
  // Takes a message of the plugin, with the change that has led to it.
  using Writer = std::function<Status(const compute::Change& change, std::string_view message,
                                      bool describes)>;

  // Begins behind `start`, or behind what the slot has confirmed if that is further. Errors as of
  // HeldSlot::Acquire and MakeOutputPlugin.
  static Result<std::unique_ptr<Decoder>> Open(compute::SessionCatalog& catalog,
                                               std::string_view slot, compute::Lsn start,
                                               std::span<const PluginOption> options, Writer write);
  // Use Open.
  Decoder(compute::SessionCatalog& catalog, std::unique_ptr<compute::HeldSlot> slot,
          compute::Lsn start);

  bool is_binary() const { return plugin_->is_binary(); }
  compute::HeldSlot& slot() { return *slot_; }
  // All transactions that end up to here have been read.
  compute::Lsn position() const { return reader_.position(); }

  // As ChangeReader::Next, and 57014 once the session's statement is canceled.
  Result<const compute::Change*> Read();
  // Writes the messages of the change that was read last.
  Status Write() { return plugin_->Send(*change_); }

 private:
  compute::SessionCatalog& catalog_;
  const std::unique_ptr<compute::HeldSlot> slot_;
  compute::ChangeReader reader_;
  std::unique_ptr<OutputPlugin> plugin_;
  const compute::Change* change_ = nullptr;
};

}  // namespace helios::publisher
