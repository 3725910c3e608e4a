#include "storage/kv/internal/compaction_env.h"

#include <utility>

#include "common/sys/priority.h"
#include "common/sys/thread.h"
#include "storage/kv/internal/watched_file_system.h"

namespace helios::kv {

// RocksDB's pool calls either Run or Drop, once. The store closes only when `run` has ended.
struct CompactionEnv::Job {
  CompactionEnv& env;
  void (*run)(void*);
  void (*drop)(void*);
  void* argument;

  static void Run(void* owned) {
    const std::unique_ptr<Job> job(static_cast<Job*>(owned));
    if (!job->env.HasTime()) return job->run(job->argument);
    // The pool's thread waits, so that the pool still bounds how many run.
    const sys::Thread aside("compaction", [&job] {
      sys::GiveWay();
      const CompactingThread compacting;
      job->run(job->argument);
    });
  }
  static void Drop(void* owned) {
    const std::unique_ptr<Job> job(static_cast<Job*>(owned));
    if (job->drop != nullptr) job->drop(job->argument);
  }
};

CompactionEnv::CompactionEnv(std::unique_ptr<rocksdb::Env> base) : EnvWrapper(std::move(base)) {
  // Otherwise files would be reached through the older interface, which loses what errors say.
  file_system_ = target()->GetFileSystem();
  system_clock_ = target()->GetSystemClock();
}

void CompactionEnv::SetPace(std::function<bool()> has_time) {
  const sys::MutexLock lock(mutex_);
  has_time_ = std::move(has_time);
}

bool CompactionEnv::HasTime() {
  const sys::MutexLock lock(mutex_);
  return has_time_ != nullptr && has_time_();
}

void CompactionEnv::Schedule(void (*run)(void*), void* argument, Priority pool, void* tag,
                             void (*drop)(void*)) {
  if (pool != Priority::LOW) return target()->Schedule(run, argument, pool, tag, drop);
  target()->Schedule(Job::Run, new Job{*this, run, drop, argument}, pool, tag, Job::Drop);
}

}  // namespace helios::kv
