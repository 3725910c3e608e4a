#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/internal/archive_store.h"
#include "backup/archive/internal/objects.h"
#include "backup/archive/reader.h"
#include "common/base/status.h"

namespace helios::archive {

// Which objects an archive has, and how far each base copy leads. It reads only a few of them.
//
// Thread safety: none. Errors are the store's: missing and damaged objects become flaws.
class Inventory {
 public:
  struct Base {
    Manifest manifest;
    Status own_flaw;        // Of one of its parts.
    uint64_t last_log = 0;  // The log has all objects of the era up to this one; 0: not the first.
    int64_t until_us = 0;   // So far they reach.
    Status log_flaw;        // Of the object behind them, if the era may go on there.
  };

  // The archive store outlives the inventory, and knows its history.
  explicit Inventory(ArchiveStore& archive_store) : archive_store_(archive_store) {}
  Status Read();
  // Notes what reading an object has shown. Survey takes it into account.
  void NoteBadLog(uint64_t number, const Status& flaw);
  void NoteBadPart(size_t base_index, const Status& flaw);
  Status Survey();

  const std::vector<Base>& bases() const { return bases_; }
  // Of the objects that are there, from the first that a base copy needs.
  const std::vector<uint64_t>& log_numbers() const { return numbers_; }
  const Contents& contents() const { return contents_; }

 private:
  Status ReadBases();
  Status FindReach(Base* base);
  Result<std::optional<Progress>> ProgressOf(uint64_t number);

  ArchiveStore& archive_store_;
  std::optional<Progress> end_;
  std::vector<Base> bases_;
  std::vector<uint64_t> numbers_;
  std::map<uint64_t, Status> bad_logs_;  // Of a run of missing objects: the first.
  std::map<uint64_t, Progress> known_;
  std::vector<Status> other_flaws_;
  Contents contents_;
};

}  // namespace helios::archive
