#include "query/session/space_eraser.h"

#include <map>
#include <memory>

#include "common/sys/clock.h"
#include "common/sys/log.h"

namespace helios::compute {

namespace {

constexpr int64_t kLookIntervalUs = sys::kMicrosPerSecond;

}  // namespace

SpaceEraser::SpaceEraser(EngineCore& core) : core_(core), thread_("eraser", [this] { Run(); }) {}

SpaceEraser::~SpaceEraser() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  stopped_.notify_all();
  thread_.Join();
}

bool SpaceEraser::Waits() {
  sys::MutexLock lock(mutex_);
  const int64_t deadline_us = core_.clock.MonotonicMicros() + kLookIntervalUs;
  while (!is_stopping_) {
    if (!stopped_.WaitUntil(lock, deadline_us)) return !is_stopping_;
  }
  return false;
}

void SpaceEraser::Run() {
  while (Waits()) {
    if (core_.storage.is_follower()) continue;
    const std::shared_ptr<const Catalogs> newest = core_.catalog.Newest();
    std::map<uint32_t, std::vector<hidb::SpaceId>> by_group;
    for (const auto& [space, groups] : newest->dropped_spaces) {
      for (const uint32_t group : groups) by_group[group].push_back(space);
    }
    for (const auto& [group, spaces] : by_group) {
      Status status = Erase(spaces, group);
      if (status.ok()) status = core_.catalog.ForgetDropped(spaces, group);
      if (status.ok()) continue;
      // The next look tries again.
      sys::Log(sys::LogLevel::kDebug, "could not erase dropped tables",
               {{"group", group}, {"error", status.ToString()}});
    }
  }
}

Status SpaceEraser::Erase(const std::vector<hidb::SpaceId>& spaces, uint32_t group) {
  hidb::StorageService& storage = core_.storage;
  // Nobody else uses them any more, so that calls can go to one of their groups alone.
  core_.options.data_groups->Place(spaces, group);
  // The transaction that dropped a table may have written there before, and its group may not have
  // heard of the commit. These rows would come after the erasure. Reading has the group ask.
  HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> newest, storage.AcquireSnapshot());
  for (const hidb::SpaceId space : spaces) {
    HELIOS_TRY(storage.Exists(space, {}, {.timestamp = newest->timestamp()}, nullptr));
  }
  hidb::CommitRequest request;
  request.txn = storage.BeginTransaction(0);
  request.dropped_spaces = spaces;
  const Result<Timestamp> committed = storage.Commit(request);
  if (!committed.ok()) storage.Abort(request.txn);
  return committed.status();
}

}  // namespace helios::compute
