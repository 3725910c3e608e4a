// The file has two parts, written over in turn: a crash spoils one at most, and the other still
// says less, but nothing wrong. Writing over a part that is there takes no space and does not move
// the file's size, so that it is cheap and possible on a full disk.
#include "storage/kv/internal/log_inventory.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <iterator>
#include <optional>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "common/base/crc32c.h"
#include "common/sys/files.h"
#include "common/sys/log.h"

namespace helios::kv {
namespace {

constexpr size_t kPartBytes = 32 << 10;
constexpr size_t kPartCount = 2;
constexpr std::string_view kMagic = "HLI1";
// Magic, checksum, number of the write, manifest, number of logs; then each log's number and bytes.
constexpr size_t kHeaderBytes = 32;
constexpr size_t kLogBytes = 16;
constexpr size_t kLogsMax = (kPartBytes - kHeaderBytes) / kLogBytes;

struct Part {
  uint64_t write_count = 0;
  uint64_t manifest = 0;
  std::vector<LogMark> logs;
};

std::optional<Part> DecodePart(std::string_view bytes) {
  if (bytes.size() < kHeaderBytes || !bytes.starts_with(kMagic)) return std::nullopt;
  const auto number_at = [&](size_t at) { return LoadLittleEndian<uint64_t>(bytes.data() + at); };
  const uint64_t log_count = number_at(24);
  if (log_count > (bytes.size() - kHeaderBytes) / kLogBytes) return std::nullopt;
  const std::string_view checked = bytes.substr(8, kHeaderBytes - 8 + log_count * kLogBytes);
  if (Crc32c(checked) != LoadLittleEndian<uint32_t>(bytes.data() + 4)) return std::nullopt;
  Part part{.write_count = number_at(8), .manifest = number_at(16), .logs = {}};
  for (size_t index = 0; index < log_count; ++index) {
    const size_t at = kHeaderBytes + index * kLogBytes;
    part.logs.push_back({number_at(at), number_at(at + 8)});
  }
  return part;
}

// The number of the manifest that the directory's store uses. Every opening takes another, so that
// it tells whether a release that does not know the inventory was here.
Result<uint64_t> CurrentManifest(const std::string& directory) {
  const std::string path = directory + "/CURRENT";
  HELIOS_TRY(const std::string name, sys::ReadFile(path));
  uint64_t number = 0;
  const size_t digits = std::min(name.find('-') + 1, name.size());
  const auto [end, error] =
      std::from_chars(name.data() + digits, name.data() + name.size(), number);
  if (error != std::errc()) {
    return Error(ErrorCode::kDataCorrupted).Message("file \"{}\" names no manifest", path);
  }
  return number;
}

// Durable on return.
Status Overwrite(const std::string& path, uint64_t offset, std::string_view bytes,
                 sys::FaultPlan* faults) {
  size_t byte_count = bytes.size();
  int error = 0;
  const auto decide = [&](sys::FileOperation operation) {
    if (error == 0 && faults != nullptr) error = faults->Decide(operation, path, &byte_count);
  };
  const int file = open(path.c_str(), O_WRONLY | O_CLOEXEC);
  if (file < 0) return sys::FileError("open file", path, errno);
  decide(sys::FileOperation::kWrite);
  if (error == 0) {
    const ssize_t written = pwrite(file, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (written < 0) error = errno;
    // The checksum tells of the rest, and the next write repairs it.
    if (written >= 0 && static_cast<size_t>(written) < bytes.size()) error = ENOSPC;
  }
  decide(sys::FileOperation::kSync);
  if (error == 0 && fdatasync(file) != 0) error = errno;
  close(file);
  return error == 0 ? Status::Ok() : sys::FileError("write to file", path, error);
}

}  // namespace

LogInventory::LogInventory(std::string directory, sys::FaultPlan* faults)
    : directory_(std::move(directory)),
      path_(directory_ + "/" + kLogInventoryName),
      faults_(faults) {}

Result<std::vector<LogMark>> LogInventory::Load() {
  const sys::MutexLock lock(store_mutex_);
  if (!sys::PathExists(path_)) return std::vector<LogMark>();
  HELIOS_TRY(const std::string bytes, sys::ReadFile(path_, kPartCount * kPartBytes));
  std::optional<Part> newest;
  for (size_t at = 0; at < bytes.size(); at += kPartBytes) {
    std::optional<Part> part = DecodePart(std::string_view(bytes).substr(at, kPartBytes));
    if (!part.has_value()) continue;
    if (!newest.has_value() || part->write_count > newest->write_count) newest = std::move(part);
  }
  if (!newest.has_value()) {
    sys::Log(sys::LogLevel::kWarning, "the inventory of logs is damaged and will be made anew",
             {{"file", path_}});
    return std::vector<LogMark>();
  }
  has_file_ = bytes.size() == kPartCount * kPartBytes;
  write_count_ = newest->write_count;
  const Result<uint64_t> manifest = CurrentManifest(directory_);
  if (!manifest.ok() || *manifest != newest->manifest) return std::vector<LogMark>();
  return std::move(newest->logs);
}

void LogInventory::Note(LogMark log) {
  const sys::MutexLock lock(mutex_);
  const auto [entry, is_new] = logs_.try_emplace(log.log_number, 0);
  is_log_new_ |= is_new;
  is_changed_ |= is_new || log.synced_bytes > entry->second;
  entry->second = std::max(entry->second, log.synced_bytes);
}

void LogInventory::NoteManifest() {
  const sys::MutexLock lock(mutex_);
  is_changed_ = true;
}

Status LogInventory::Store() {
  const sys::MutexLock lock(store_mutex_);
  return StoreLocked();
}

Status LogInventory::Forget(uint64_t log_number) {
  const sys::MutexLock store_lock(store_mutex_);
  {
    const sys::MutexLock lock(mutex_);
    if (logs_.erase(log_number) == 0) return Status::Ok();
    is_changed_ = true;
  }
  if (!has_file_) return Status::Ok();
  Status status = StoreLocked();
  if (!status.Is(ErrorCode::kDiskFull)) return status;
  // Where writing over a file takes space: removing the log is what gives some.
  HELIOS_TRY(sys::RemoveFile(path_, faults_));
  has_file_ = false;
  return sys::SyncDirectory(directory_, faults_);
}

Status LogInventory::StoreLocked() {
  std::map<uint64_t, uint64_t> logs;
  bool is_log_new = false;
  {
    const sys::MutexLock lock(mutex_);
    if (!is_changed_) return Status::Ok();
    logs = logs_;
    is_log_new = is_log_new_;
    is_changed_ = is_log_new_ = false;
  }
  Status status = is_log_new ? sys::SyncDirectory(directory_, faults_) : Status::Ok();
  if (status.ok()) status = Write(logs);
  if (status.ok()) return status;
  const sys::MutexLock lock(mutex_);
  is_changed_ = true;
  is_log_new_ |= is_log_new;
  return status;
}

Status LogInventory::Write(const std::map<uint64_t, uint64_t>& logs) {
  HELIOS_TRY(const uint64_t manifest, CurrentManifest(directory_));
  std::string part = Encode(logs, manifest);
  if (has_file_) {
    const uint64_t offset = (write_count_ + 1) % kPartCount * kPartBytes;
    HELIOS_TRY(Overwrite(path_, offset, part, faults_));
  } else {
    std::string file(kPartCount * kPartBytes, '\0');
    file.replace((write_count_ + 1) % kPartCount * kPartBytes, part.size(), part);
    HELIOS_TRY(sys::WriteFileAtomically(path_, file, faults_));
    has_file_ = true;
  }
  ++write_count_;
  return Status::Ok();
}

// When there are more than have room, the newest are named.
std::string LogInventory::Encode(const std::map<uint64_t, uint64_t>& logs,
                                 uint64_t manifest) const {
  const size_t log_count = std::min(logs.size(), kLogsMax);
  std::string rest;
  for (const uint64_t number : {write_count_ + 1, manifest, uint64_t{log_count}}) {
    AppendLittleEndian(&rest, number);
  }
  for (auto log = std::prev(logs.end(), static_cast<std::ptrdiff_t>(log_count)); log != logs.end();
       ++log) {
    AppendLittleEndian(&rest, log->first);
    AppendLittleEndian(&rest, log->second);
  }
  std::string part(kMagic);
  AppendLittleEndian<uint32_t>(&part, Crc32c(rest));
  part += rest;
  HELIOS_CHECK(part.size() == kHeaderBytes + log_count * kLogBytes);
  HELIOS_CHECK(part.size() <= kPartBytes);
  return part;
}

}  // namespace helios::kv
