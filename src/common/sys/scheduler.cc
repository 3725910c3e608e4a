#include "common/sys/scheduler.h"

namespace helios::sys {

constinit thread_local Scheduler* Scheduler::current_ = nullptr;

}  // namespace helios::sys
