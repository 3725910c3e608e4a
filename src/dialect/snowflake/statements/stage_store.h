#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/cipher.h"
#include "common/sys/clock.h"
#include "dialect/snowflake/statements/options.h"

namespace helios::protocol::snowflake {

// A file in a stage. Its name on disk is random, so no client's name reaches the file system. The
// file goes with the object. Thread safety: as a value type.
struct StagedFile {
  StagedFile() = default;
  ~StagedFile();
  StagedFile(const StagedFile&) = delete;

  // Its content, decrypted.
  Result<std::string> Read() const;

  std::string name;  // In the stage: "2024/a.csv.gz".
  std::string disk_path;
  std::optional<sys::CipherKey> key;  // Nothing: it is plain on disk.
  uint64_t byte_count = 0;
  std::string md5;  // Hexadecimal.
  int64_t modified_unix_us = 0;
};
// Shared by its stage and those who read it.
using FilePtr = std::shared_ptr<const StagedFile>;

// A stage or a file format.
struct StageObject {
  // The second kind is the stage that each user and each table has without being created.
  enum class Kind : uint8_t { kStage, kImplicitStage, kFileFormat };
  Kind kind = Kind::kStage;
  std::string database, schema, name;
  bool is_temporary = false;
  Options format;  // Of a file format, or of the files in a stage.
  std::string comment;
  uint64_t id = 0;  // This and the next are set by the store.
  int64_t created_unix_us = 0;
};

// The stages and file formats of all users, each of whom sees only their own. All of it ends with
// the process (ADR 57).
//
// Thread safety: all calls, from any thread. Lifetime: the clock outlives it.
class StageStore {
 public:
  static constexpr size_t kFileBytesMax = size_t{256} << 20;
  static constexpr size_t kObjectsPerUserMax = 10'000;
  static constexpr size_t kFilesPerUserMax = 100'000;

  // A temporary object belongs to one session, where it hides another of its name.
  struct Owner {
    Oid role;
    int64_t session_id = 0;
  };
  StageStore(std::string directory, uint64_t byte_count_max, const sys::Clock& clock,
             bool encrypts = false);

  enum class IfExists : uint8_t { kKeep, kReplace };
  // False: one of its name was there and is kept. 54000 when the user has too many.
  Result<bool> Create(const Owner& owner, StageObject object, IfExists if_exists);
  // By the kind and the names of `wanted`.
  std::optional<StageObject> Find(const Owner& owner, const StageObject& wanted) const;
  std::vector<StageObject> List(const Owner& owner, StageObject::Kind kind) const;
  void Drop(Oid role, uint64_t id);
  void DropOfSession(const Owner& owner);
  // Of all users. An empty schema: the whole database.
  void DropIn(const std::string& database, const std::string& schema);

  // 42704 when the stage has gone, 53400 when there is no room. 58P02 when the name has another
  // content, unless it `overwrites`.
  Status PutFile(Oid role, uint64_t stage_id, std::string name, std::string_view bytes,
                 bool overwrites);
  // How often this has been uploaded by the link that expires then, this time included.
  size_t CountUpload(int64_t link_end_us, std::string what);
  // Those whose names begin so, in the order of their names.
  std::vector<FilePtr> Files(Oid role, uint64_t stage_id, std::string_view prefix) const;
  // These three do nothing if the file has been removed or replaced. `table`: any name for it.
  void RemoveFile(Oid role, uint64_t stage_id, const StagedFile& file);
  void NoteLoaded(Oid role, uint64_t stage_id, const StagedFile& file, const std::string& table);
  bool IsLoaded(Oid role, uint64_t stage_id, const StagedFile& file, const std::string& table);

 private:
  struct FileEntry {
    FilePtr file;
    std::set<std::string> loaded_into;
  };
  struct Entry {
    StageObject object;
    int64_t session_id = 0;  // 0: it is not temporary.
    std::map<std::string, FileEntry, std::less<>> files;
  };
  struct Account {
    std::map<uint64_t, Entry> entries;  // By id.
    uint64_t byte_count = 0;
    size_t file_count = 0;
  };

  Result<FilePtr> WriteFile(std::string name, std::string_view bytes) const;
  // These require the mutex.
  FileEntry* FindFile(Oid role, uint64_t stage_id, const StagedFile& file);
  void Uncount(Account& account, const StagedFile& file);
  template <typename Predicate>
  void DropWhere(Account& account, const Predicate& is_dropped);

  const std::string directory_;
  const uint64_t byte_count_max_;
  const sys::Clock& clock_;
  const bool encrypts_;
  mutable std::mutex mutex_;         // Guards all below.
  std::map<Oid, Account> accounts_;  // By role.
  uint64_t byte_count_ = 0;
  uint64_t last_id_ = 0;
  std::map<std::pair<int64_t, std::string>, size_t> upload_counts_;
};

}  // namespace helios::protocol::snowflake
