#pragma once

#include <gtest/gtest.h>

#include <cerrno>
#include <memory>
#include <optional>
#include <string>

#include "common/sys/fault_plan.h"
#include "common/sys/testing/temporary_directory.h"
#include "storage/kv/kv_store.h"
#include "storage/kv/open.h"

namespace helios::kv {

inline RocksDbOptions Options(const std::string& directory) {
  RocksDbOptions options;
  options.directory = directory;
  options.memory_bytes = 64 << 20;
  options.reserved_disk_bytes = 0;
  return options;
}

inline Status PutOne(KvStore& store, std::string_view key, std::string_view value,
                     bool sync = true) {
  auto batch = store.NewBatch();
  batch->Put(Family::kLocal, key, value);
  return store.Write(batch.get(), sync);
}

inline std::string GetOne(KvStore& store, std::string_view key) {
  PinnedValue value;
  const Result<bool> found = store.Get(Family::kLocal, key, &value);
  if (!found.ok()) return found.status().ToString();
  return *found ? std::string(value.view()) : "(none)";
}

class RocksDbTest : public testing::Test {
 protected:
  Status Open(RocksDbOptions options) {
    store_.reset();
    HELIOS_TRY(store_, OpenRocksDb(std::move(options)));
    return Status::Ok();
  }
  // With a plan for a full disk, not armed yet.
  void OpenWithFaults(sys::FileOperation operation) {
    store_.reset();
    faults_.emplace(sys::FaultBit(operation), 1, ENOSPC, true);
    faults_->Disarm();
    RocksDbOptions options = Options(directory_.path());
    options.faults = &*faults_;
    const Status opened = Open(options);
    ASSERT_TRUE(opened.ok()) << opened.ToString();
  }
  const sys::TemporaryDirectory directory_;
  // Before the store, whose background threads ask it to the end even where an assertion leaves the
  // test.
  std::optional<sys::FailNth> faults_;
  std::unique_ptr<KvStore> store_;
};

}  // namespace helios::kv
