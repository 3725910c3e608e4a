#include "cdc/publisher/output_plugin.h"

#include <utility>

#include "cdc/publisher/internal/plugins.h"

namespace helios::publisher {

Result<std::unique_ptr<OutputPlugin>> MakeOutputPlugin(std::string_view name,
                                                       std::span<const PluginOption> options,
                                                       PluginContext context) {
  if (name == "pgoutput") return MakePgOutput(options, std::move(context));
  if (name == "wal2json") return MakeWal2Json(options, std::move(context));
  if (name == "test_decoding") return MakeTestDecoding(options, std::move(context));
  return Error(ErrorCode::kUndefinedFile).Message("output plugin \"{}\" does not exist", name);
}

}  // namespace helios::publisher
