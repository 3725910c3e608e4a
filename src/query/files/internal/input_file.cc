#include "query/files/internal/input_file.h"

#include <algorithm>
#include <deque>

#include "common/s3/client.h"
#include "common/sys/regular_file.h"
#include "common/sys/thread.h"
#include "query/files/text_source.h"

namespace helios::files {

namespace {

class FileBytes : public TextSource {
 public:
  explicit FileBytes(InputFile file) : file_(std::move(file)) {}

  Result<bool> Read(size_t byte_count, std::string* out) override {
    const auto count = static_cast<size_t>(std::min<uint64_t>(byte_count, file_.size() - offset_));
    if (count == 0) return false;
    const size_t begin = out->size();
    out->resize(begin + count);
    HELIOS_TRY(file_.ReadAt(offset_, count, out->data() + begin));
    offset_ += count;
    return true;
  }

 private:
  const InputFile file_;
  uint64_t offset_ = 0;
};

// Fetches several ranges ahead at once, from the second one on: many readers want only the head.
class ObjectBytes : public TextSource {
 public:
  explicit ObjectBytes(InputFile file) : file_(std::move(file)) {}
  ~ObjectBytes() override {
    for (Fetch& fetch : fetches_) fetch.thread.Join();
  }

  Result<bool> Read(size_t byte_count, std::string* out) override {
    if (given_ == range_.size()) {
      const size_t wanted = offset_ == 0 ? 1 : kFetchesMax;
      while (fetches_.size() < wanted && offset_ < file_.size()) BeginFetch();
      if (fetches_.empty()) return false;
      fetches_.front().thread.Join();
      HELIOS_TRY(fetches_.front().status);
      range_ = std::move(fetches_.front().bytes);
      given_ = 0;
      fetches_.pop_front();
    }
    const size_t count = std::min(byte_count, range_.size() - given_);
    out->append(range_, given_, count);
    given_ += count;
    return true;
  }

 private:
  static constexpr uint64_t kRangeBytes = 4 << 20;
  static constexpr size_t kFetchesMax = 4;
  struct Fetch {
    std::string bytes;
    Status status;
    sys::Thread thread;
  };

  void BeginFetch() {
    Fetch& fetch = fetches_.emplace_back();
    fetch.bytes.resize(std::min(kRangeBytes, file_.size() - offset_));
    const uint64_t offset = std::exchange(offset_, offset_ + fetch.bytes.size());
    fetch.thread = sys::Thread("s3 read", [this, &fetch, offset] {
      fetch.status = file_.ReadAt(offset, fetch.bytes.size(), fetch.bytes.data());
    });
  }

  const InputFile file_;
  uint64_t offset_ = 0;  // Of the next fetch.
  std::deque<Fetch> fetches_;
  std::string range_;
  size_t given_ = 0;
};

}  // namespace

Result<InputFile> InputFile::Open(const FilePath& path) {
  InputFile input;
  input.path_ = path;
  if (path.store != nullptr) return input;
  HELIOS_TRY(sys::IdentifyRegularFile(path.text).status());
  HELIOS_TRY(input.file_, sys::File::OpenForRead(path.text));
  return input;
}

Status InputFile::ReadAt(uint64_t offset, size_t byte_count, char* to) const {
  if (file_ != nullptr) return file_->ReadAt(offset, byte_count, to);
  if (byte_count == 0) return Status::Ok();
  HELIOS_TRY(const std::string bytes,
             path_.store->Read({path_.ObjectName(), path_.size, path_.etag}, offset, byte_count));
  std::ranges::copy(bytes, to);
  return Status::Ok();
}

Result<std::unique_ptr<TextSource>> TextSource::OpenBytes(const FilePath& path) {
  HELIOS_TRY(InputFile file, InputFile::Open(path));
  if (path.store != nullptr) return std::make_unique<ObjectBytes>(std::move(file));
  return std::make_unique<FileBytes>(std::move(file));
}

}  // namespace helios::files
