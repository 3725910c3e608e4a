#include <cstdint>
#include <string_view>

#include "cdc/publisher/command.h"
#include "cdc/publisher/internal/pgoutput_options.h"
#include "cdc/publisher/internal/wal2json_options.h"
#include "cdc/publisher/stream_messages.h"
#include "common/catalog/table_routes.h"

// Commands with their options, replies of clients and routes must be decoded or refused.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace publisher = helios::publisher;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  (void)publisher::DecodeReply(bytes).ok();
  (void)helios::catalog::DecodeTableRoutes(bytes).ok();
  const auto command = publisher::ParseCommand(bytes);
  if (!command.ok() || !command->has_value()) return 0;
  (void)publisher::ReadPgOutputOptions((*command)->options).ok();
  (void)publisher::ReadWal2JsonOptions((*command)->options).ok();
  return 0;
}
