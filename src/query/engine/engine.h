#pragma once

#include <memory>

#include "common/base/status.h"
#include "query/session/engine_options.h"
#include "query/session/session.h"

namespace helios::compute {

// Loads the catalog, making the first one (superuser, database and schemas) in an empty data set.
// kDataCorrupted when a catalog record cannot be read.
Result<std::unique_ptr<Engine>> CreateEngine(EngineOptions options);

struct EngineCore;
// For work in the background that lives above this module. Requires: CreateEngine made the engine.
EngineCore& CoreOf(Engine& engine);

}  // namespace helios::compute
