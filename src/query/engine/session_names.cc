// The names that SQL and protocols give to prepared statements and portals.

#include "query/engine/session_impl.h"

namespace helios::compute {

namespace {

// What a name takes beside its letters.
constexpr size_t kNameBytes = 64;

}  // namespace

Status SessionImpl::AddName(std::string_view name, std::shared_ptr<PreparedStatement> prepared,
                            bool from_sql) {
  if (statements_.find(name) != statements_.end()) {
    return Error(ErrorCode::kDuplicatePreparedStatement)
        .Message("prepared statement \"{}\" already exists", name);
  }
  NamedStatement named{.statement = std::move(prepared),
                       .memory = MemoryReservation(&state_.memory()),
                       .prepared_us = state_.NowMicros(),
                       .from_sql = from_sql};
  HELIOS_TRY(named.memory.Resize(sizeof(NamedStatement) + kNameBytes + name.size()));
  statements_.emplace(name, std::move(named));
  return Status::Ok();
}

Status SessionImpl::NameStatement(std::string_view name, PreparedPtr prepared) {
  const std::string& text = prepared->text;
  Status status =
      AddName(name, std::static_pointer_cast<PreparedStatement>(prepared), /*from_sql=*/false);
  if (status.ok()) return status;
  LogError(status, text);
  block_.FailStatement();
  return status;
}

PreparedPtr SessionImpl::FindStatement(std::string_view name) {
  const auto found = statements_.find(name);
  return found == statements_.end() ? nullptr : found->second.statement;
}

void SessionImpl::ForgetStatement(std::string_view name) {
  if (const auto found = statements_.find(name); found != statements_.end()) {
    statements_.erase(found);
  }
}

Status SessionImpl::NamePortal(std::string_view name, PortalPtr portal) {
  Portal& content = static_cast<OpenPortal&>(*portal).portal();
  const std::shared_ptr<PreparedStatement> prepared = content.prepared;
  Status status;
  // There may be many of these.
  if (content.own_memory.bytes() == 0) {
    content.own_memory = MemoryReservation(&state_.memory());
    status = content.own_memory.Resize(kUncountedPortalBytes);
  }
  if (status.ok() && portals_.Name(std::string(name), std::move(portal))) return status;
  if (status.ok()) {
    status = Error(ErrorCode::kDuplicateCursor).Message("cursor \"{}\" already exists", name);
  }
  LogError(status, prepared->text);
  block_.FailStatement();
  return status;
}

}  // namespace helios::compute
