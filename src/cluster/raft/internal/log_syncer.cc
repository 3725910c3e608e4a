#include "cluster/raft/internal/log_syncer.h"

#include <utility>

#include "common/base/check.h"

namespace helios::raft {

LogSyncer::LogSyncer(kv::KvStore& store, Report report)
    : store_(store), report_(std::move(report)), thread_("group sync", [this] { Run(); }) {}

LogSyncer::~LogSyncer() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  thread_.Join();
}

void LogSyncer::Request(uint64_t number) {
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(number > requested_);
    requested_ = number;
  }
  changed_.notify_one();
}

void LogSyncer::Run() {
  sys::MutexLock lock(mutex_);
  while (true) {
    while (requested_ == 0 && !is_stopping_) changed_.Wait(lock);
    if (requested_ == 0) return;
    const uint64_t number = std::exchange(requested_, 0);
    lock.Unlock();
    Status status = store_.Sync();
    report_(status.ok() ? Result<uint64_t>(number) : Result<uint64_t>(std::move(status)));
    lock.Lock();
  }
}

}  // namespace helios::raft
