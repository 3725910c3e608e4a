#pragma once

#include "common/base/status.h"

namespace helios {

// What ends a statement whose client, or whose session's timeout, has asked for it.
inline Status Canceled() {
  return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
}

}  // namespace helios
