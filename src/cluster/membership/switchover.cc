#include "cluster/membership/switchover.h"

#include "cluster/membership/timing.h"
#include "common/sys/log.h"

namespace helios::cluster {

namespace {

// So long transactions wait behind a large commit: for rebalancing, and for a server that stops.
constexpr int64_t kPauseUsMax = sys::kMicrosPerSecond;
constexpr int64_t kFinalPauseUsMax = 10 * sys::kMicrosPerSecond;

}  // namespace

Status SwitchOver(GroupNode& member, ClusterLink& link, const SwitchoverOrder& order) {
  if (!member.HasSuccessor()) return Status::Ok();
  StorageListener& listener = link.listener();
  const bool is_quiet =
      listener.Pause(DeadlineAfter(order.is_final ? kFinalPauseUsMax : kPauseUsMax));
  if (!is_quiet && !order.is_final) return listener.Resume();
  std::string compute_nodes = is_quiet ? link.coordinator_host().HandOver() : "";
  listener.TurnAway();
  const Status logged =
      is_quiet ? listener.HandOver(std::move(compute_nodes))
               : Error(ErrorCode::kObjectInUse).Message("a request does not end").ToStatus();
  if (!logged.ok())
    sys::Log(sys::LogLevel::kWarning, "open transactions cannot go to the next leader",
             {{"reason", logged.info().message}});
  if (logged.Is(ErrorCode::kProgramLimitExceeded) && !order.is_final) return listener.Resume();
  return member.HandOver(order.successor) ? Status::Ok() : listener.Resume();
}

}  // namespace helios::cluster
