#include "storage/kv/internal/rocksdb_checkpoint.h"

#include <rocksdb/file_system.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/sys/cipher_file.h"
#include "storage/kv/internal/rocksdb_status.h"

namespace helios::kv {
namespace {

// A log is still written, and may be cut when it is closed.
Result<std::string> ReadLogBegin(const std::string& path, const sys::KeyRing* keys, uint64_t size) {
  HELIOS_TRY(const auto file, sys::CipherFile::OpenForRead(path, keys));
  std::string content(std::min(size, file->size()), '\0');
  HELIOS_TRY(file->ReadAt(0, content.size(), content.data()));
  return content;
}

Status LinkLiveFile(const std::string& from, const std::string& to) {
  const rocksdb::IOStatus linked = rocksdb::FileSystem::Default()->LinkFile(from, to, {}, nullptr);
  if (linked.ok()) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("could not link file \"{}\": {}", from, linked.ToString());
}

// Requires: the store deletes no files meanwhile.
Status AddLiveFiles(rocksdb::DB& db, const std::string& directory, Checkpoint* checkpoint) {
  std::vector<rocksdb::LiveFileStorageInfo> live_files;
  // This flushes, so the logs are short.
  const rocksdb::Status listed = db.GetLiveFilesStorageInfo({}, &live_files);
  if (!listed.ok()) return FromRocksDb(listed, directory);
  for (const rocksdb::LiveFileStorageInfo& live : live_files) {
    Checkpoint::File file{.name = live.relative_filename, .size = live.size};
    const std::string path = live.directory + "/" + file.name;
    if (!live.replacement_contents.empty()) {
      file.content = live.replacement_contents;
    } else if (live.file_type == rocksdb::kWalFile) {
      HELIOS_TRY(file.content, ReadLogBegin(path, checkpoint->keys.get(), live.size));
      file.size = file.content->size();
    } else {
      HELIOS_TRY(LinkLiveFile(path, directory + "/" + file.name));
    }
    checkpoint->files.push_back(std::move(file));
  }
  return Status::Ok();
}

}  // namespace

Result<Checkpoint> MakeCheckpoint(rocksdb::DB& db, std::shared_ptr<sys::KeyRing> keys,
                                  const std::string& directory) {
  Checkpoint checkpoint{.keys = std::move(keys)};
  const rocksdb::Status held = db.DisableFileDeletions();
  if (!held.ok()) return FromRocksDb(held, directory);
  const Status added = AddLiveFiles(db, directory, &checkpoint);
  db.EnableFileDeletions(/*force=*/false).PermitUncheckedError();
  HELIOS_TRY(added);
  return checkpoint;
}

}  // namespace helios::kv
