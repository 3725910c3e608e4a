#include "query/session/engine_core.h"

#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/monitoring/statement_statistics.h"
#include "query/session/subscriptions/board.h"

namespace helios::compute {

EngineCore::EngineCore(const EngineOptions& options_in, const SchemaServices& schemas_in)
    : options(options_in),
      schemas(schemas_in),
      storage(*options_in.storage),
      clock(*options_in.clock),
      memory("server", options_in.memory_limit_bytes),
      catalog(*options_in.storage, options_in.data_groups, options_in.has_remote_catalog),
      workers(options_in.thread_count > 1 ? options_in.thread_count - 1 : 0),
      deadlines(*options_in.clock),
      start_unix_us(options_in.clock->UnixMicros()),
      statement_statistics(std::make_unique<StatementStatistics>(start_unix_us)),
      subscriptions(std::make_unique<SubscriptionBoard>()),
      coordinator(MakeSessionCoordinator(*this)) {}

EngineCore::~EngineCore() = default;

}  // namespace helios::compute
