// Objects as files. Writing never makes a directory: where a mount has gone, it fails instead of
// filling the disk below.
#include <utility>

#include "backup/archive/internal/object_store.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/new_file.h"

namespace helios::archive {
namespace {

class DirectoryStore final : public ObjectStore {
 public:
  explicit DirectoryStore(std::string root) : root_(std::move(root)) {}

  Status MakeFolder(std::string_view folder) override {
    return folder.empty() ? sys::MakeDirectories(root_) : sys::CreateDirectory(PathOf(folder));
  }
  Result<bool> Create(std::string_view name, std::string_view bytes) override {
    return sys::CreateFileOnce(PathOf(name), bytes);
  }
  Status Replace(std::string_view name, std::string_view bytes) override {
    return sys::WriteFileAtomically(PathOf(name), bytes);
  }
  Result<std::optional<std::string>> Get(std::string_view name) override {
    Result<std::string> bytes = sys::ReadFile(PathOf(name), kObjectBytesMax);
    if (bytes.status().Is(ErrorCode::kUndefinedFile)) return std::optional<std::string>();
    HELIOS_TRY(bytes.status());
    return std::optional(std::move(bytes).value());
  }
  Result<std::vector<std::string>> List(std::string_view folder, std::string_view after) override {
    std::vector<std::string> names;
    const Result<std::vector<std::string>> files = sys::ListDirectory(PathOf(folder));
    if (files.status().Is(ErrorCode::kUndefinedFile)) return names;
    HELIOS_TRY(files.status());
    for (const std::string& file : *files) {
      std::string name = folder.empty() ? file : fmt::format("{}/{}", folder, file);
      if (name > after) names.push_back(std::move(name));
    }
    return names;
  }
  Status Delete(std::string_view name) override { return sys::RemoveFile(PathOf(name)); }

 private:
  std::string PathOf(std::string_view name) const { return fmt::format("{}/{}", root_, name); }

  const std::string root_;
};

}  // namespace

std::unique_ptr<ObjectStore> OpenDirectoryStore(const Location& location) {
  return std::make_unique<DirectoryStore>(location.url);
}

}  // namespace helios::archive
