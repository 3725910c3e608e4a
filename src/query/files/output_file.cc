#include "query/files/output_file.h"

#include <string>
#include <utility>

#include "common/s3/upload.h"
#include "common/sys/export_file.h"

namespace helios::files {

namespace {

class ServerOutput final : public OutputFile {
 public:
  explicit ServerOutput(std::unique_ptr<sys::ExportFile> file) : file_(std::move(file)) {}

  Status Append(std::string_view bytes) override {
    constexpr size_t kPieceBytes = 256 << 10;
    pending_.append(bytes);
    if (pending_.size() < kPieceBytes) return Status::Ok();
    HELIOS_TRY(file_->Append(pending_));
    pending_.clear();
    return Status::Ok();
  }

  Status Finish() override {
    HELIOS_TRY(file_->Append(pending_));
    return file_->Close();
  }

 private:
  const std::unique_ptr<sys::ExportFile> file_;
  std::string pending_;
};

class ObjectOutput final : public OutputFile {
 public:
  ObjectOutput(const FilePath& path, MemoryTracker* memory)
      : store_(path.store), upload_(*store_, path.ObjectName()), memory_(memory) {}

  Status Append(std::string_view bytes) override {
    HELIOS_TRY(upload_.Append(bytes));
    return memory_.Resize(upload_.held_bytes());
  }
  Status Finish() override { return upload_.Finish(); }

 private:
  const std::shared_ptr<s3::Client> store_;  // With the statement's other files.
  s3::Upload upload_;
  MemoryReservation memory_;
};

}  // namespace

Result<std::unique_ptr<OutputFile>> OutputFile::Open(const FilePath& path, MemoryTracker* memory) {
  if (path.store != nullptr) return std::make_unique<ObjectOutput>(path, memory);
  HELIOS_TRY(std::unique_ptr<sys::ExportFile> file, sys::ExportFile::Open(path.text));
  return std::make_unique<ServerOutput>(std::move(file));
}

}  // namespace helios::files
