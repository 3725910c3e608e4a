#include "query/pl/host.h"

namespace helios::pl {

Status Host::RunCommand(Query&, std::span<const Value>, bool, const std::function<Status(Rows&)>&) {
  return Error(ErrorCode::kFeatureNotSupported).Message("MySQL's programs cannot run here");
}

Status Host::SetUserVariable(const std::string&, Value) {
  return Error(ErrorCode::kFeatureNotSupported).Message("there are no variables of a session here");
}

}  // namespace helios::pl
