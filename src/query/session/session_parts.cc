#include "query/session/session_parts.h"

namespace helios::compute {

Status RequireNoBlock(SessionParts& session, std::string_view what) {
  if (session.state().frames().routine() != nullptr) {
    return Error(ErrorCode::kActiveSqlTransaction)
        .Message("{} cannot be executed from a function", what);
  }
  if (session.block().IsAlone()) return Status::Ok();
  return Error(ErrorCode::kActiveSqlTransaction)
      .Message("{} cannot run inside a transaction block", what);
}

}  // namespace helios::compute
