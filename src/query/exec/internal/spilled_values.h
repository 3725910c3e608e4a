#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/expr/value_spill.h"
#include "common/sys/mutex.h"
#include "query/exec/spill.h"

namespace helios::exec {

// The spill file of the percentiles of one thread's groups. It is made when the first values come.
class SpilledValues final : public expr::ValueSpill {
 public:
  explicit SpilledValues(SpillArea& area) : area_(area) {}

  void Begin() { is_wanted_ = true; }
  // The first error of Append.
  const Status& status() const { return status_; }
  uint64_t byte_count() const { return file_ == nullptr ? 0 : file_->size(); }

  bool is_wanted() const override { return is_wanted_; }
  uint64_t Append(std::string_view bytes) override {
    const uint64_t offset = byte_count();
    if (status_.ok()) status_ = Write(bytes);
    return offset;
  }
  Status Read(uint64_t offset, size_t byte_count, std::string* out) override {
    const sys::MutexLock lock(read_mutex_);
    return status_.ok() ? file_->Read(offset, byte_count, out) : status_;
  }

 private:
  Status Write(std::string_view bytes) {
    if (file_ == nullptr) {
      HELIOS_TRY(file_, area_.Create());
    }
    return file_->Append(bytes);
  }

  SpillArea& area_;
  std::unique_ptr<SpillFile> file_;
  sys::Mutex read_mutex_;
  bool is_wanted_ = false;
  Status status_;
};

}  // namespace helios::exec
