#include "dialect/snowflake/statements/stage_store.h"

#include "common/sys/crypto.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/randomness.h"

namespace helios::protocol::snowflake {
namespace {

bool HaveOneName(const StageObject& a, const StageObject& b) {
  return a.kind == b.kind && a.name == b.name && a.schema == b.schema && a.database == b.database;
}

}  // namespace

StagedFile::~StagedFile() { (void)sys::RemoveFile(disk_path).ok(); }

Result<std::string> StagedFile::Read() const {
  HELIOS_TRY(std::string bytes, sys::ReadFile(disk_path, StageStore::kFileBytesMax));
  if (key.has_value()) key->ApplyStream(0, bytes.data(), bytes.size(), bytes.data());
  return bytes;
}

StageStore::StageStore(std::string directory, uint64_t byte_count_max, const sys::Clock& clock,
                       bool encrypts)
    : directory_(std::move(directory)),
      byte_count_max_(byte_count_max),
      clock_(clock),
      encrypts_(encrypts) {
  // What cannot be deleted only takes room: no name leads to it.
  if (!directory_.empty()) (void)sys::RemoveTree(directory_).ok();
}

void StageStore::Uncount(Account& account, const StagedFile& file) {
  byte_count_ -= file.byte_count;
  account.byte_count -= file.byte_count;
  --account.file_count;
}

template <typename Predicate>
void StageStore::DropWhere(Account& account, const Predicate& is_dropped) {
  std::erase_if(account.entries, [&](const auto& item) {
    if (!is_dropped(item.second)) return false;
    for (const auto& named : item.second.files) Uncount(account, *named.second.file);
    return true;
  });
}

Result<bool> StageStore::Create(const Owner& owner, StageObject object, IfExists if_exists) {
  const std::lock_guard lock(mutex_);
  Account& account = accounts_[owner.role];
  const int64_t session_id = object.is_temporary ? owner.session_id : 0;
  const auto is_same = [&](const Entry& entry) {
    return entry.session_id == session_id && HaveOneName(entry.object, object);
  };
  if (if_exists == IfExists::kReplace) DropWhere(account, is_same);
  for (const auto& item : account.entries) {
    if (is_same(item.second)) return false;
  }
  if (account.entries.size() >= kObjectsPerUserMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a user may have at most {} stages and file formats", kObjectsPerUserMax)
        .Hint("Drop some, or connect anew to be rid of temporary ones.");
  }
  object.id = ++last_id_;
  object.created_unix_us = clock_.UnixMicros();
  account.entries[last_id_] = {.object = std::move(object), .session_id = session_id};
  return true;
}

std::optional<StageObject> StageStore::Find(const Owner& owner, const StageObject& wanted) const {
  const std::lock_guard lock(mutex_);
  const auto account = accounts_.find(owner.role);
  std::optional<StageObject> found;
  if (account == accounts_.end()) return found;
  for (const auto& [id, entry] : account->second.entries) {
    if (!HaveOneName(entry.object, wanted)) continue;
    if (entry.session_id == owner.session_id) return entry.object;
    if (entry.session_id == 0) found = entry.object;
  }
  return found;
}

std::vector<StageObject> StageStore::List(const Owner& owner, StageObject::Kind kind) const {
  const std::lock_guard lock(mutex_);
  const auto account = accounts_.find(owner.role);
  std::vector<StageObject> objects;
  if (account == accounts_.end()) return objects;
  for (const auto& [id, entry] : account->second.entries) {
    const bool is_seen = entry.session_id == 0 || entry.session_id == owner.session_id;
    if (is_seen && entry.object.kind == kind) objects.push_back(entry.object);
  }
  return objects;
}

void StageStore::Drop(Oid role, uint64_t id) {
  const std::lock_guard lock(mutex_);
  DropWhere(accounts_[role], [&](const Entry& entry) { return entry.object.id == id; });
}

void StageStore::DropOfSession(const Owner& owner) {
  const std::lock_guard lock(mutex_);
  const auto account = accounts_.find(owner.role);
  if (account == accounts_.end()) return;
  DropWhere(account->second,
            [&](const Entry& entry) { return entry.session_id == owner.session_id; });
}

void StageStore::DropIn(const std::string& database, const std::string& schema) {
  const std::lock_guard lock(mutex_);
  for (auto& item : accounts_) {
    DropWhere(item.second, [&](const Entry& entry) {
      return entry.object.database == database && (schema.empty() || entry.object.schema == schema);
    });
  }
}

Result<FilePtr> StageStore::WriteFile(std::string name, std::string_view bytes) const {
  constexpr size_t kNameBytes = 16;
  HELIOS_TRY(sys::MakeDirectories(directory_));
  auto file = std::make_shared<StagedFile>();
  file->name = std::move(name);
  file->disk_path = directory_ + "/" + sys::HexEncode(sys::SecureRandomBytes(kNameBytes));
  file->byte_count = bytes.size();
  file->md5 = sys::HexEncode(sys::Md5(bytes));
  file->modified_unix_us = clock_.UnixMicros();
  HELIOS_TRY(const std::unique_ptr<sys::File> on_disk, sys::File::Create(file->disk_path));
  std::string encrypted;
  if (encrypts_) {
    encrypted.resize(bytes.size());
    file->key.emplace(sys::CipherKey::Random())
        .ApplyStream(0, bytes.data(), bytes.size(), encrypted.data());
    bytes = encrypted;
  }
  HELIOS_TRY(on_disk->Append(bytes));
  return FilePtr(std::move(file));
}

Status StageStore::PutFile(Oid role, uint64_t stage_id, std::string name, std::string_view bytes,
                           bool overwrites) {
  HELIOS_TRY(const FilePtr file, WriteFile(std::move(name), bytes));
  const std::lock_guard lock(mutex_);
  Account& account = accounts_[role];
  const auto stage = account.entries.find(stage_id);
  if (stage == account.entries.end()) {
    return Error(ErrorCode::kUndefinedObject).Message("the stage has been dropped");
  }
  auto& files = stage->second.files;
  const auto old = files.find(file->name);
  const bool has_old = old != files.end();
  // The same content stays known as loaded.
  if (has_old && old->second.file->md5 == file->md5) return Status::Ok();
  if (has_old && !overwrites) {
    return Error(ErrorCode::kDuplicateFile)
        .Message("the stage has another file \"{}\"", file->name)
        .Hint("Say OVERWRITE = TRUE.");
  }
  const uint64_t freed = has_old ? old->second.file->byte_count : 0;
  if (byte_count_ - freed + bytes.size() > byte_count_max_ ||
      account.byte_count - freed + bytes.size() > byte_count_max_ / 2 ||
      (!has_old && account.file_count >= kFilesPerUserMax)) {
    return Error(ErrorCode::kConfigurationLimitExceeded)
        .Message("there is no room for more staged files")
        .Hint("REMOVE those that are loaded.");
  }
  if (has_old) Uncount(account, *old->second.file);
  files[file->name] = {.file = file};
  byte_count_ += bytes.size();
  account.byte_count += bytes.size();
  ++account.file_count;
  return Status::Ok();
}

size_t StageStore::CountUpload(int64_t link_end_us, std::string what) {
  const std::lock_guard lock(mutex_);
  upload_counts_.erase(upload_counts_.begin(),
                       upload_counts_.lower_bound({clock_.MonotonicMicros(), ""}));
  return ++upload_counts_[{link_end_us, std::move(what)}];
}

std::vector<FilePtr> StageStore::Files(Oid role, uint64_t stage_id, std::string_view prefix) const {
  const std::lock_guard lock(mutex_);
  std::vector<FilePtr> found;
  const auto account = accounts_.find(role);
  if (account == accounts_.end() || !account->second.entries.contains(stage_id)) return found;
  const auto& files = account->second.entries.at(stage_id).files;
  for (auto file = files.lower_bound(prefix);
       file != files.end() && file->first.starts_with(prefix); ++file) {
    found.push_back(file->second.file);
  }
  return found;
}

StageStore::FileEntry* StageStore::FindFile(Oid role, uint64_t stage_id, const StagedFile& file) {
  Account& account = accounts_[role];
  const auto stage = account.entries.find(stage_id);
  if (stage == account.entries.end()) return nullptr;
  const auto found = stage->second.files.find(file.name);
  const bool is_there = found != stage->second.files.end() && found->second.file.get() == &file;
  return is_there ? &found->second : nullptr;
}

void StageStore::RemoveFile(Oid role, uint64_t stage_id, const StagedFile& file) {
  const std::lock_guard lock(mutex_);
  if (FindFile(role, stage_id, file) == nullptr) return;
  Account& account = accounts_[role];
  Uncount(account, file);
  account.entries[stage_id].files.erase(std::string(file.name));
}

void StageStore::NoteLoaded(Oid role, uint64_t stage_id, const StagedFile& file,
                            const std::string& table) {
  const std::lock_guard lock(mutex_);
  if (FileEntry* entry = FindFile(role, stage_id, file)) entry->loaded_into.insert(table);
}

bool StageStore::IsLoaded(Oid role, uint64_t stage_id, const StagedFile& file,
                          const std::string& table) {
  const std::lock_guard lock(mutex_);
  const FileEntry* entry = FindFile(role, stage_id, file);
  return entry != nullptr && entry->loaded_into.contains(table);
}

}  // namespace helios::protocol::snowflake
