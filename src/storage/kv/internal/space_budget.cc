#include "storage/kv/internal/space_budget.h"

#include <algorithm>

#include "common/sys/files.h"

namespace helios::kv {
namespace {

// A batch takes space in the log, in a memtable, and for a while in a file as well.
constexpr uint64_t kCreditDivisor = 4;

}  // namespace

Result<uint64_t> SpaceBudget::SpareBytes() const {
  HELIOS_TRY(const uint64_t free_bytes, sys::FreeDiskBytes(directory_));
  return free_bytes - std::min<uint64_t>(free_bytes, memtables_->memory_usage());
}

bool SpaceBudget::AdmitsWrite(uint64_t byte_count) {
  if (reserved_bytes_ == 0) return true;
  const auto bytes = static_cast<int64_t>(byte_count);
  if (credit_bytes_.fetch_sub(bytes, std::memory_order_relaxed) >= bytes) return true;
  const Result<uint64_t> spare = SpareBytes();
  if (!spare.ok()) return true;
  if (*spare < reserved_bytes_) return false;
  credit_bytes_.store(static_cast<int64_t>((*spare - reserved_bytes_) / kCreditDivisor),
                      std::memory_order_relaxed);
  return true;
}

bool SpaceBudget::AdmitsCompaction(bool may_use_reserve) const {
  if (reserved_bytes_ == 0) return true;
  const Result<uint64_t> spare = SpareBytes();
  return !spare.ok() || *spare >= reserved_bytes_ / 2 + (may_use_reserve ? 0 : reserved_bytes_);
}

}  // namespace helios::kv
