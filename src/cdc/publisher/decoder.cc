#include "cdc/publisher/decoder.h"

#include <algorithm>
#include <utility>

#include "query/session/session_catalog.h"

namespace helios::publisher {

namespace {

PluginContext ContextOfSession(compute::SessionCatalog& catalog) {
  compute::SessionState& state = catalog.state();
  PluginContext context;
  // Not the session's view, which would keep each version until the stream ends.
  context.catalog = [&state, seen = compute::CatalogStore::Seen()]() mutable {
    state.core().catalog.Refresh(state.database_oid(), &seen);
    return seen.snapshot;
  };
  context.search_path = catalog.SearchPath();
  context.format = state.settings().text_format();
  const Charset* charset = Charset::Find(state.settings().Raw("client_encoding"));
  if (charset != nullptr && !charset->is_utf8()) context.charset = charset;
  context.warn = [&state](std::string message) {
    state.SendNotice(compute::Notice::Severity::kWarning, "01000", std::move(message));
  };
  return context;
}

}  // namespace

Decoder::Decoder(compute::SessionCatalog& catalog, std::unique_ptr<compute::HeldSlot> slot,
                 compute::Lsn start)
    : catalog_(catalog),
      slot_(std::move(slot)),
      reader_(catalog.state().core(), catalog.state().database_oid(),
              std::max(start, slot_->slot().confirmed)) {}

Result<std::unique_ptr<Decoder>> Decoder::Open(compute::SessionCatalog& catalog,
                                               std::string_view slot, compute::Lsn start,
                                               std::span<const PluginOption> options,
                                               Writer write) {
  HELIOS_TRY(std::unique_ptr<compute::HeldSlot> held,
             compute::HeldSlot::Acquire(catalog.state(), slot));
  auto decoder = std::make_unique<Decoder>(catalog, std::move(held), start);
  PluginContext context = ContextOfSession(catalog);
  context.write = [self = decoder.get(), write = std::move(write)](std::string_view message,
                                                                   bool describes) {
    return write(*self->change_, message, describes);
  };
  HELIOS_TRY(decoder->plugin_,
             MakeOutputPlugin(decoder->slot_->slot().plugin, options, std::move(context)));
  return decoder;
}

Result<const compute::Change*> Decoder::Read() {
  if (catalog_.state().canceled().load()) {
    return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
  }
  HELIOS_TRY(change_, reader_.Next());
  return change_;
}

}  // namespace helios::publisher
