#pragma once

#include <cstddef>
#include <memory>

#include "storage_api/scan.h"
#include "storage_api/scan_steps.h"

namespace helios::exec {

class Board;
class SpillArea;
class WorkerPool;

// Carries out the steps of scans with the operators that run plans. Several groups may share one.
//
// Thread safety: all calls, from any thread. Lifetime: its streams need only what the options name.
class StepExecutor final : public hidb::StepRunner {
 public:
  struct Options {
    WorkerPool* workers = nullptr;  // Null: one thread.
    SpillArea* spill = nullptr;     // Null: over the limit is 53200.
    size_t operator_memory_bytes = size_t{256} << 20;
  };
  explicit StepExecutor(Options options);

  Result<std::unique_ptr<hidb::ScanStream>> Run(hidb::StorageService& storage,
                                                hidb::ScanRequest request,
                                                hidb::Groups* groups) override;

 private:
  const Options options_;
  const std::shared_ptr<Board> board_;  // Shared with the streams.
};

}  // namespace helios::exec
