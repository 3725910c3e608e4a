#include "query/session/access/role_share.h"

#include "query/session/engine_core.h"

namespace helios::compute {

RoleShare::RoleShare(EngineCore& core, std::string_view role_name, const RoleLimits& limits)
    : memory_(fmt::format("role {}", role_name), limits.memory_bytes, &core.memory),
      workers_(core.workers, limits.thread_count == 0 ? SIZE_MAX : limits.thread_count - 1),
      places_(limits.statement_count == 0 ? SIZE_MAX : limits.statement_count,
              [&core] { return ReadWaits(core); }) {}

}  // namespace helios::compute
