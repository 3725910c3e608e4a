#include "storage/kv/internal/failed_files.h"

#include <atomic>
#include <utility>

namespace helios::kv {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

class LostLog final : public rocksdb::FSWritableFile {
 public:
  explicit LostLog(IOStatus cause) : cause_(std::move(cause)) {}
  IOStatus Append(const Slice& /*data*/, const IOOptions& /*options*/,
                  IODebugContext* /*debug*/) override {
    return cause_;
  }
  IOStatus Append(const Slice& /*data*/, const IOOptions& /*options*/,
                  const rocksdb::DataVerificationInfo& /*verification*/,
                  IODebugContext* /*debug*/) override {
    return cause_;
  }
  IOStatus Sync(const IOOptions& /*options*/, IODebugContext* /*debug*/) override { return cause_; }
  // There is nothing to flush.
  IOStatus Flush(const IOOptions& /*options*/, IODebugContext* /*debug*/) override {
    return IOStatus::OK();
  }
  IOStatus Close(const IOOptions& /*options*/, IODebugContext* /*debug*/) override {
    return IOStatus::OK();
  }
  bool IsSyncThreadSafe() const override { return true; }

 private:
  const IOStatus cause_;
};

}  // namespace

// For a log RocksDB would take NoSpace for the loss of the old one, for which there is no resuming;
// this lets it go on with the old one.
IOStatus NoRoomForFile(const std::string& path, FileSystemWatch::Kept kind) {
  IOStatus status = kind == FileSystemWatch::Kept::kLog
                        ? rocksdb::status_to_io_status(rocksdb::Status::SpaceLimit(path))
                        : IOStatus::NoSpace(path);
  status.SetRetryable(true);
  return status;
}

IOStatus LoseLog(FileSystemWatch& watch, IOStatus cause,
                 std::unique_ptr<rocksdb::FSWritableFile>* result) {
  watch.sync_failed.store(true, std::memory_order_release);
  *result = std::make_unique<LostLog>(std::move(cause));
  return IOStatus::OK();
}

}  // namespace helios::kv
