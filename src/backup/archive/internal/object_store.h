#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/archive/location.h"
#include "common/base/status.h"

namespace helios::archive {

// Of one object: a little more than the longest record.
inline constexpr size_t kObjectBytesMax = size_t{2} << 30;

// Named bytes. An object is there completely or not at all, and is durable once it is written. A
// name is "NAME" or "FOLDER/NAME".
//
// Thread safety: none. Errors: 08006 if the store does not answer or is busy, 57014 if canceled,
// others if it refuses.
class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  // Needed before the first object of a folder. "": the store itself.
  virtual Status MakeFolder(std::string_view folder) = 0;
  // False: the object exists, and stays as it is.
  virtual Result<bool> Create(std::string_view name, std::string_view bytes) = 0;
  virtual Status Replace(std::string_view name, std::string_view bytes) = 0;
  // Nothing: it does not exist.
  virtual Result<std::optional<std::string>> Get(std::string_view name) = 0;
  // The names in the folder that are above `after`, ascending, each with its folder.
  virtual Result<std::vector<std::string>> List(std::string_view folder,
                                                std::string_view after) = 0;
  // A missing one is no error.
  virtual Status Delete(std::string_view name) = 0;
};

// Asked while a request waits; may be empty.
using IsCanceled = std::function<bool()>;

// Requires: the location is complete.
std::unique_ptr<ObjectStore> OpenDirectoryStore(const Location& location);
std::unique_ptr<ObjectStore> OpenS3Store(const Location& location, IsCanceled is_canceled);

}  // namespace helios::archive
