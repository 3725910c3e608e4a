#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/location.h"
#include "common/base/status.h"
#include "common/sys/master_keys.h"
#include "storage/node/data_store.h"

namespace helios::archive {

// What an archive holds. Times are microseconds since 1970.
struct Contents {
  struct Base {
    int64_t time_us = 0;
    uint64_t byte_count = 0;
  };
  // The moments that can be restored, both ends included.
  struct Range {
    int64_t from_us = 0;
    int64_t until_us = 0;
  };
  std::vector<Base> bases;    // Oldest first.
  std::vector<Range> ranges;  // Oldest first, and apart from each other.
  std::vector<Status> flaws;  // Missing and damaged objects, as far as they have been met.
};

struct RestoreRequest {
  storage::DataStoreOptions target;  // Its directory is empty, or absent.
  std::optional<int64_t> until_us;   // Nothing: the newest moment.
  size_t base_number = 0;            // In Contents::bases, from 1. 0: the newest that fits.
};

struct Restored {
  int64_t until_us = 0;
  int64_t base_time_us = 0;
  uint64_t record_count = 0;
  bool has_later = false;  // The archive goes on behind a gap, but has no base copy there.
};

// Reads an archive, which a server may go on writing. It changes nothing there.
//
// Thread safety: none. Errors name the object: 58P01 if it is missing, XX001 if it is damaged,
// F0000 if its key is missing.
class Reader {
 public:
  // Requires: the location is complete. `keys` may be null, and outlive the reader.
  static Result<std::unique_ptr<Reader>> Open(const Location& location,
                                              const sys::MasterKeys* keys);
  virtual ~Reader() = default;

  virtual const Contents& contents() const = 0;
  // Reads and checks every object that a restore may need, and returns their number. From then on,
  // contents() has all flaws, and only the ranges that they leave.
  virtual Result<uint64_t> Verify() = 0;
  // Makes a data directory with exactly the commits up to a moment. 22023: the archive does not
  // have that moment; the detail says which it has. After an error the directory is empty.
  virtual Result<Restored> Restore(const RestoreRequest& request) = 0;
};

}  // namespace helios::archive
