#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/archive/internal/object_store.h"
#include "backup/archive/internal/objects.h"
#include "backup/archive/location.h"
#include "common/base/status.h"
#include "common/sys/master_keys.h"

namespace helios::archive {

// The objects of one archive in their store: wrapped, sealed if there are keys, and checked.
//
// Thread safety: none. Errors name the object. 58P01: it is missing. XX001: it is damaged. F0000:
// its key is missing, or it is too new. Others are the store's.
class ArchiveStore {
 public:
  // `keys` may be null, and outlive the archive_store.
  ArchiveStore(const Location& location, const sys::MasterKeys* keys, IsCanceled is_canceled);

  ObjectStore& store() { return *store_; }
  const std::string& url() const { return url_; }
  // Whose archive it is; nothing: there is none. The calls below go by the answer.
  Result<std::optional<uint64_t>> ReadIdentity();
  void set_history(uint64_t history) { history_ = history; }

  // False: the object exists.
  Result<bool> Create(std::string_view name, std::string_view body);
  Status Replace(std::string_view name, std::string_view body);
  Result<std::string> Read(std::string_view name);
  template <typename T>
  Result<T> Read(std::string_view name, Result<T> (*decode)(std::string_view body)) {
    HELIOS_TRY(const std::string body, Read(name));
    Result<T> decoded = decode(body);
    if (!decoded.ok()) return Unreadable(name, decoded.status());
    return decoded;
  }
  // Of the log objects or the base copies, ascending.
  Result<std::vector<uint64_t>> ListNumbers(std::string_view folder, std::string_view after = {});

  Status Missing(std::string_view name) const;
  Status Unreadable(std::string_view name, const Status& cause) const;
  // Whether the error is about an object, and not about the store.
  static bool IsFlaw(const Status& status);

 private:
  std::string Pack(std::string_view name, std::string_view body) const;

  const std::string url_;
  const sys::MasterKeys* const keys_;
  const std::unique_ptr<ObjectStore> store_;
  uint64_t history_ = 0;
};

}  // namespace helios::archive
