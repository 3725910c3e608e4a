#include "backup/archive/internal/archive_store.h"

#include <utility>

namespace helios::archive {

ArchiveStore::ArchiveStore(const Location& location, const sys::MasterKeys* keys,
                           IsCanceled is_canceled)
    : url_(location.url),
      keys_(keys),
      store_(location.is_s3() ? OpenS3Store(location, std::move(is_canceled))
                              : OpenDirectoryStore(location)) {}

Result<std::optional<uint64_t>> ArchiveStore::ReadIdentity() {
  HELIOS_TRY(const std::optional<std::string> text, store_->Get(kIdentityName));
  if (!text.has_value()) return std::optional<uint64_t>();
  const Result<uint64_t> history = DecodeIdentity(*text);
  if (!history.ok()) return Unreadable(kIdentityName, history.status());
  history_ = *history;
  return std::optional(history_);
}

std::string ArchiveStore::Pack(std::string_view name, std::string_view body) const {
  std::string bytes = Wrap(history_, name, body);
  if (keys_ != nullptr) return keys_->Seal(bytes, name);
  return bytes;
}

Result<bool> ArchiveStore::Create(std::string_view name, std::string_view body) {
  return store_->Create(name, Pack(name, body));
}

Status ArchiveStore::Replace(std::string_view name, std::string_view body) {
  return store_->Replace(name, Pack(name, body));
}

Result<std::string> ArchiveStore::Read(std::string_view name) {
  HELIOS_TRY(std::optional<std::string> bytes, store_->Get(name));
  if (!bytes.has_value()) return Missing(name);
  if (sys::MasterKeys::IsSealed(*bytes)) {
    if (keys_ == nullptr) {
      return sys::MasterKeys::RefuseSealed(fmt::format("{}/{}", url_, name), *bytes);
    }
    Result<std::string> opened = keys_->Open(*bytes, name);
    if (!opened.ok()) return Unreadable(name, opened.status());
    bytes = std::move(opened).value();
  }
  const Result<std::string_view> body = Unwrap(history_, name, *bytes);
  if (!body.ok()) return Unreadable(name, body.status());
  return std::string(*body);
}

Result<std::vector<uint64_t>> ArchiveStore::ListNumbers(std::string_view folder,
                                                        std::string_view after) {
  HELIOS_TRY(const std::vector<std::string> names, store_->List(folder, after));
  std::vector<uint64_t> numbers;
  for (const std::string& name : names) {
    if (const auto number = NumberOf(name); number.has_value()) numbers.push_back(*number);
  }
  return numbers;
}

Status ArchiveStore::Missing(std::string_view name) const {
  return Error(ErrorCode::kUndefinedFile).Message("object \"{}/{}\" is missing", url_, name);
}

Status ArchiveStore::Unreadable(std::string_view name, const Status& cause) const {
  const bool is_damaged = !cause.Is(ErrorCode::kConfigFileError);
  return Error(is_damaged ? ErrorCode::kDataCorrupted : ErrorCode::kConfigFileError)
      .Message("object \"{}/{}\" {}: {}", url_, name, is_damaged ? "is damaged" : "cannot be read",
               cause.info().message)
      .Detail("{}", is_damaged ? "" : cause.info().detail)
      .Hint("{}", is_damaged ? "" : cause.info().hint);
}

bool ArchiveStore::IsFlaw(const Status& status) {
  return status.Is(ErrorCode::kUndefinedFile) || status.Is(ErrorCode::kDataCorrupted) ||
         status.Is(ErrorCode::kConfigFileError);
}

}  // namespace helios::archive
