#pragma once

#include <cstddef>
#include <functional>

#include "common/base/status.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// Work on two databases that several threads share.
struct Jobs {
  size_t thread_count_max = 1;
  size_t task_count = 0;
  // Each thread has a session in both databases. `begin` gets them first, `work` with each task.
  std::function<Status(Site& from, Site& to)> begin;
  std::function<Status(Site& from, Site& to, size_t task)> work;
  // Called on the caller's thread, a few times a second.
  std::function<void()> show;
};

// Starts the tasks in their order. The first error cancels the others, and is returned.
Status RunJobs(const Site& from, const Site& to, const Jobs& jobs);

}  // namespace helios::importer
