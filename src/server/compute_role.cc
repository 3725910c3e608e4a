#include "server/compute_role.h"

#include <cstdint>
#include <string>

#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"
#include "storage/node/node.h"

namespace helios::server {
namespace {

constexpr int64_t kLookIntervalUs = sys::kMicrosPerSecond / 20;
// After an error of a leader, at which each attempt may begin a lease.
constexpr int64_t kRetryPauseUs = sys::kMicrosPerSecond / 5;

void RefuseClients(MemberHost& host, const Status& problem) {
  host.Refuse(Error(ErrorCode::kCannotConnectNow)
                  .Message("the server is waiting for the metadata group")
                  .Detail("{}", problem.info().detail.empty() ? problem.info().message
                                                              : problem.info().detail));
}

// False: the server stops.
bool AwaitEngine(MemberHost& host, const std::atomic<bool>& is_stopping) {
  std::string last_problem;
  for (; !is_stopping; sys::Pause(kLookIntervalUs)) {
    const Status opened = host.OpenEngine(storage::OpenNode);
    if (opened.ok()) return true;
    // Where waiting cannot help, the host has told the server to stop.
    RefuseClients(host, opened);
    if (!opened.Is(ErrorCode::kConnectionFailure)) sys::Pause(kRetryPauseUs);
    if (last_problem == opened.info().message) continue;
    last_problem = opened.info().message;
    sys::Log(sys::LogLevel::kWarning, "waiting for the metadata group", {{"reason", last_problem}});
  }
  return false;
}

}  // namespace

void RunComputeRole(MemberHost& host, const std::atomic<bool>& is_stopping) {
  while (AwaitEngine(host, is_stopping)) {
    host.OnReady();
    sys::Log(sys::LogLevel::kInfo, "this server has a lease at the metadata group, and runs SQL");
    Status lost;
    for (; lost.ok(); lost = host.EngineStatus()) {
      if (is_stopping) return;
      sys::Pause(kLookIntervalUs);
    }
    RefuseClients(host, lost);

    sys::Log(sys::LogLevel::kWarning, "the lease at the metadata group has ended: all sessions end",
             {{"reason", lost.ToString()}});
    host.EndSessions(Error(ErrorCode::kAdminShutdown)
                         .Message("terminating connection: this server has lost the metadata group")
                         .Hint("Connect again, to this server or to another one."));
    host.CloseEngine();
  }
}

}  // namespace helios::server
