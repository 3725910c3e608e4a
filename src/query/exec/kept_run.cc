#include "query/exec/kept_run.h"

#include <utility>

#include "query/exec/internal/point.h"

namespace helios::exec {

KeptRun::KeptRun() = default;
KeptRun::~KeptRun() = default;

std::unique_ptr<PointRun> KeptRun::Take(const sql::plan::Plan& plan) {
  std::unique_ptr<PointRun> run = std::move(run_);
  if (run != nullptr && &run->plan() != &plan) run.reset();
  return run;
}

void KeptRun::Put(std::unique_ptr<PointRun> run) { run_ = std::move(run); }

}  // namespace helios::exec
