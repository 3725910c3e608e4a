#include "query/session/index_builds.h"

namespace helios::compute {

IndexBuilds::Scope::Scope(IndexBuilds& builds, const Build& build)
    : builds_(builds), build_(build) {
  const std::lock_guard lock(builds_.mutex_);
  place_ = builds_.scopes_.insert(builds_.scopes_.end(), this);
}

IndexBuilds::Scope::~Scope() {
  const std::lock_guard lock(builds_.mutex_);
  builds_.scopes_.erase(place_);
}

void IndexBuilds::Scope::Begin(std::string_view phase, uint64_t row_count) {
  const std::lock_guard lock(builds_.mutex_);
  build_.phase = phase;
  build_.row_count = row_count;
  SetDone(0);
}

std::vector<IndexBuilds::Build> IndexBuilds::List() const {
  std::vector<Build> builds;
  const std::lock_guard lock(mutex_);
  for (const Scope* scope : scopes_) {
    builds.push_back(scope->build_);
    builds.back().done_count = scope->done_count_.load(std::memory_order_relaxed);
  }
  return builds;
}

}  // namespace helios::compute
