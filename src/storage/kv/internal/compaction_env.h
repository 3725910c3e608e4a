#pragma once

#include <rocksdb/env.h>

#include <functional>
#include <memory>

#include "common/sys/mutex.h"

namespace helios::kv {

// An environment of RocksDB in which compactions give way to statements, unless they lag behind. A
// thread cannot take back its priority, so each compaction that gives way gets a thread of its own.
// Flushes never give way: writers wait for them.
//
// Thread safety: all calls, from any thread.
class CompactionEnv final : public rocksdb::EnvWrapper {
 public:
  explicit CompactionEnv(std::unique_ptr<rocksdb::Env> base);

  // `has_time` is asked at the start of each compaction. Null, as at first: none gives way. On
  // return nobody calls the earlier function any more.
  void SetPace(std::function<bool()> has_time);

  const char* Name() const override { return "helios.CompactionEnv"; }
  void Schedule(void (*run)(void*), void* argument, Priority pool, void* tag,
                void (*drop)(void*)) override;

 private:
  struct Job;
  bool HasTime();

  sys::Mutex mutex_;
  std::function<bool()> has_time_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::kv
