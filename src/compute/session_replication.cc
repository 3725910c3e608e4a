// The commands of a replication connection.

#include "compute/session_impl.h"

namespace helios::compute {

Status SessionImpl::ExecuteReplication(std::string_view text, ResultSink& sink,
                                       ReplicationClient&) {
  return ExecuteSimple(text, sink);
}

}  // namespace helios::compute
