// For tests: what FakeStorage gives to readers.
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

#include "storage_api/storage_service.h"

namespace helios::hidb {

// Counts itself while it lives.
class FakeLease final : public SnapshotLease {
 public:
  explicit FakeLease(std::atomic<int>& count) : count_(count) { ++count_; }
  ~FakeLease() override { --count_; }
  Timestamp timestamp() const override { return 100; }

 private:
  std::atomic<int>& count_;
};

// The same. Each chunk has one row with an int4, which is the number of the chunk.
class FakeStream final : public ScanStream {
 public:
  FakeStream(std::atomic<int>& count, int32_t chunk_count_max)
      : count_(count), chunk_count_max_(chunk_count_max) {
    ++count_;
  }
  ~FakeStream() override { --count_; }
  Status Next(Chunk* out) override {
    *out = Chunk();
    if (chunk_count_ == chunk_count_max_) return Status::Ok();
    out->AddColumn(Value::Int4(++chunk_count_).ToConstant());
    out->SetRowCount(1);
    return Status::Ok();
  }
  std::vector<GroupReport> group_reports() const override {
    const auto row_count = static_cast<uint64_t>(chunk_count_);
    return {{.group = 3, .row_count = row_count, .byte_count = 4, .call_us = 5}};
  }

 private:
  std::atomic<int>& count_;
  const int32_t chunk_count_max_;
  int32_t chunk_count_ = 0;
};

}  // namespace helios::hidb
