// Backends, signals, transactions ids, waiting, and facts about the server.

#include <algorithm>
#include <chrono>
#include <mutex>

#include "common/base/canceled.h"
#include "common/base/error_reasons.h"
#include "common/catalog/databases.h"
#include "common/sys/mutex.h"
#include "common/types/array.h"
#include "common/types/datetime/datetime.h"
#include "common/types/datetime/epoch.h"
#include "common/types/net.h"
#include "common/types/txn_snapshot.h"
#include "dialect/pg/functions/session_call.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/cursor.h"
#include "query/engine/statements/handlers.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/settings/stored_settings.h"

namespace helios::compute {

namespace {

// How often a sleeping statement looks whether it was canceled.
constexpr int64_t kSleepStepMicros = 10000;

Status BackendPid(SessionCall& call) { return call.ReturnInt4(call.state.process_id()); }

Status RequireSignalRight(SessionCall& call, int32_t process_id, std::string_view verb) {
  HELIOS_TRY(const Oid other, FindRoleOfSession(call.state.core(), process_id));
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  if (other == kInvalidOid || call.state.IsSuperuser()) return Status::Ok();
  if (RoleOrNobody(*snapshot, other).superuser) {
    return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kNotOwnerOfSession)
        .Message("must be a superuser to {} superuser {}",
                 verb.starts_with("query") ? "cancel" : "terminate",
                 verb.starts_with("query") ? "query" : "process");
  }
  if (EffectiveRoles(*snapshot, call.state.role()).contains(other) ||
      HasPredefinedRole(*snapshot, call.state.role(), kPgSignalBackend)) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kNotOwnerOfSession)
      .Message("must be a member of the role whose {} or member of pg_signal_backend", verb);
}

Status CancelBackend(SessionCall& call) {
  const int32_t pid = call.As<int32_t>(0);
  HELIOS_TRY(RequireSignalRight(call, pid, "query is being canceled"));
  HELIOS_TRY(const bool found, CancelSession(call.state.core(), pid));
  if (!found) {
    call.state.SendNotice(Notice::Severity::kWarning, "01000",
                          fmt::format("PID {} is not a PostgreSQL backend process", pid));
  }
  return call.ReturnBool(found);
}

Status TerminateBackend(SessionCall& call) {
  const int32_t pid = call.As<int32_t>(0);
  HELIOS_TRY(RequireSignalRight(call, pid, "process is being terminated"));
  HELIOS_TRY(const bool found, TerminateSession(call.state.core(), pid));
  if (!found) {
    call.state.SendNotice(Notice::Severity::kWarning, "01000",
                          fmt::format("PID {} is not a PostgreSQL backend process", pid));
  }
  return call.ReturnBool(found);
}

Status BlockingPids(SessionCall& call) {
  const WaitGraph waits = ReadWaits(call.state.core());
  ArrayBuilder processes(type_oid::kInt4);
  if (const auto found = waits.find(call.As<int32_t>(0)); found != waits.end()) {
    for (const int32_t process_id : found->second) processes.AddFixed(process_id);
  }
  return call.ReturnText(processes.Finish());
}

Status SleepUntil(SessionCall& call, int64_t until_us) {
  const sys::Clock& clock = call.state.core().clock;
  sys::Mutex mutex;
  std::unique_lock lock(mutex);
  sys::CondVar never;
  while (clock.MonotonicMicros() < until_us) {
    if (call.state.canceled().load()) {
      return Canceled();
    }
    const int64_t left_us = until_us - clock.MonotonicMicros();
    if (left_us <= 0) break;
    never.wait_for(lock, std::chrono::microseconds(std::min(left_us, kSleepStepMicros)));
  }
  return call.ReturnVoid();
}

Status Sleep(SessionCall& call) {
  const double seconds = call.As<double>(0);
  const int64_t now_us = call.state.core().clock.MonotonicMicros();
  return SleepUntil(call, now_us + static_cast<int64_t>(seconds * 1e6));
}

Status SleepFor(SessionCall& call) {
  const auto interval = call.As<Interval>(0);
  const int64_t days = interval.days + 30ll * interval.months;
  return SleepUntil(call, call.state.core().clock.MonotonicMicros() + interval.microseconds +
                              days * 86400000000ll);
}

Status SleepUntilTime(SessionCall& call) {
  const sys::Clock& clock = call.state.core().clock;
  const int64_t wait_us = call.As<int64_t>(0) - call.state.NowMicros();
  return SleepUntil(call, clock.MonotonicMicros() + std::max<int64_t>(wait_us, 0));
}

Status Notify(SessionCall& call) {
  HELIOS_TRY(QueueNotify(call.catalog, call.IsNull(0) ? "" : call.Text(0),
                         call.IsNull(1) ? "" : call.Text(1)));
  return call.ReturnVoid();
}

// Those who commit while the snapshot is taken may be in it and still count as open. Never the
// other way round: who reads the rows of all below xmin misses none.
Status CurrentSnapshot(SessionCall& call) {
  const hidb::OpenTransactions* const known = call.state.txn().open_transactions();
  if (known == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("function {} cannot be used in this place", call.name);
  }
  TxnSnapshot snapshot;
  snapshot.xmax = static_cast<int64_t>(known->next.value());
  for (const TxnId txn : known->open) snapshot.open.push_back(static_cast<int64_t>(txn.value()));
  // As in PostgreSQL, xmax is the id behind the newest that has ended.
  while (!snapshot.open.empty() && snapshot.open.back() == snapshot.xmax - 1) {
    snapshot.open.pop_back();
    --snapshot.xmax;
  }
  snapshot.xmin = snapshot.open.empty() ? snapshot.xmax : snapshot.open.front();
  return call.ReturnText(EncodeTxnSnapshot(snapshot));
}

Status ExportSnapshot(SessionCall& call) {
  // With each statement of READ COMMITTED another one takes its place, and the name would end.
  if (call.state.txn().isolation == Isolation::kReadCommitted) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a snapshot is exported from transactions at REPEATABLE READ or SERIALIZABLE");
  }
  return call.ReturnText(call.state.core().exported_snapshots.Export(
      call.state.process_id(), call.state.database_oid(), call.state.txn().lease()));
}

Status StartTime(SessionCall& call) {
  return call.ReturnInt8(call.state.core().start_unix_us - kSqlEpochUnixMicros);
}

// As in PostgreSQL it does not wait for the outcome, which the server's log tells.
Status ReloadConfiguration(SessionCall& call) {
  const EngineOptions& options = call.state.core().options;
  if (!call.state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied for function {}", call.name);
  }
  options.settings->Override(
      SettingsFor(*catalog::CommonRecord(*call.catalog.Current()), kForSystem));
  if (options.ask_for_reload != nullptr) options.ask_for_reload();
  return call.ReturnBool(options.ask_for_reload != nullptr);
}

Status LoadTime(SessionCall& call) {
  return call.ReturnInt8(call.state.core().options.settings->load_time_us() - kSqlEpochUnixMicros);
}

Status False(SessionCall& call) { return call.ReturnBool(false); }
Status ZeroFloat(SessionCall& call) { return call.ReturnFloat8(0); }
Status TriggerDepth(SessionCall& call) {
  return call.ReturnInt4(call.session.routines().trigger_depth());
}
Status Nothing(SessionCall& call) { return call.ReturnVoid(); }

// An end of the connection; NULL when it is none of TCP.
Status ReturnAddress(SessionCall& call, const std::string& host) {
  if (host.empty()) return call.ReturnNull();
  HELIOS_TRY(const NetAddress address, ParseNetAddress(host, false));
  return call.ReturnText(EncodeNetAddress(address));
}
Status ReturnPort(SessionCall& call, const std::string& host, uint16_t port) {
  return host.empty() ? call.ReturnNull() : call.ReturnInt4(port);
}
Status ServerAddress(SessionCall& call) {
  return ReturnAddress(call, call.state.options().server_host);
}
Status ServerPort(SessionCall& call) {
  return ReturnPort(call, call.state.options().server_host, call.state.options().server_port);
}
Status ClientAddress(SessionCall& call) {
  return ReturnAddress(call, call.state.options().client_host);
}
Status ClientPort(SessionCall& call) {
  return ReturnPort(call, call.state.options().client_host, call.state.options().client_port);
}

Status CurrentXid(SessionCall& call) { return call.ReturnOid(hidb::XidOf(call.state.txn().id())); }

Status CurrentOf(SessionCall& call) {
  HELIOS_TRY(const std::optional<std::string> key,
             CurrentRowKey(call.session.portals(), call.Text(0), call.AsOid(1), call.Text(2)));
  return key.has_value() ? call.ReturnText(*key) : call.ReturnNull();
}

}  // namespace

void AddBackendFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_backend_pid", BackendPid},
                 {"pg_cancel_backend", CancelBackend},
                 {"pg_terminate_backend", TerminateBackend},
                 {"pg_blocking_pids", BlockingPids},
                 {"pg_sleep", Sleep},
                 {"pg_sleep_for", SleepFor},
                 {"pg_sleep_until", SleepUntilTime},
                 {"pg_notify", Notify},
                 {"pg_current_snapshot", CurrentSnapshot},
                 {"pg_export_snapshot", ExportSnapshot},
                 {"txid_current_snapshot", CurrentSnapshot},
                 {"pg_postmaster_start_time", StartTime},
                 {"pg_conf_load_time", LoadTime},
                 {"pg_is_in_backup", False},
                 {"pg_is_wal_replay_paused", False},
                 {"pg_jit_available", False},
                 {"pg_reload_conf", ReloadConfiguration},
                 {"pg_notification_queue_usage", ZeroFloat},
                 {"pg_trigger_depth", TriggerDepth},
                 {"pg_stat_clear_snapshot", Nothing},
                 {"inet_server_addr", ServerAddress},
                 {"inet_server_port", ServerPort},
                 {"inet_client_addr", ClientAddress},
                 {"inet_client_port", ClientPort},
                 {"current_of", CurrentOf},
                 {"current_xid", CurrentXid}});
}

}  // namespace helios::compute
