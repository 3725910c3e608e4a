// The output plugins by name. Errors as of MakeOutputPlugin.
#pragma once

#include <memory>
#include <span>

#include "cdc/publisher/output_plugin.h"

namespace helios::publisher {

Result<std::unique_ptr<OutputPlugin>> MakePgOutput(std::span<const PluginOption> options,
                                                   PluginContext context);
Result<std::unique_ptr<OutputPlugin>> MakeWal2Json(std::span<const PluginOption> options,
                                                   PluginContext context);
Result<std::unique_ptr<OutputPlugin>> MakeTestDecoding(std::span<const PluginOption> options,
                                                       PluginContext context);

}  // namespace helios::publisher
