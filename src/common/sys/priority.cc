#include "common/sys/priority.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "common/sys/internal/thread_scheduling.h"

namespace helios::sys {
namespace {

// A thread this much nicer gets about a third of what another one gets.
constexpr int kSteps = 5;
// Niceness decides the share, not who runs first: a statement that arrives would wait for the end
// of the running thread's time slice, at each of its round trips. From Linux 6.12 on, a thread that
// wakes takes the processor from one with longer slices at once. Earlier kernels ignore the wish.
constexpr uint64_t kSliceNs = 20'000'000;

thread_local constinit bool gives_way = false;

}  // namespace

void GiveWay() {
  if (gives_way) return;
  gives_way = true;
  // Linux has a priority for each thread, and 0 means the calling one. Without success it keeps the
  // one that it has.
  const int before = getpriority(PRIO_PROCESS, 0);
  static_cast<void>(setpriority(PRIO_PROCESS, 0, before + kSteps));
  internal::ThreadScheduling scheduling;
  if (!scheduling.Read()) return;
  scheduling.slice_ns = kSliceNs;
  static_cast<void>(syscall(SYS_sched_setattr, 0, &scheduling, 0));
}

bool GivesWay() { return gives_way; }

}  // namespace helios::sys
