// What this program carries from one database to the other itself, without a subscription.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// Replaces the rows of the tables at `to` by those that the snapshot of `from` sees. No trigger
// fires, and no foreign key is checked. Returns the number of rows.
Result<int64_t> CopyTables(const Site& from, const std::string& snapshot, Site& to,
                           const std::vector<Table>& tables, size_t job_count, Console& console);

// Replaces all large objects at `to`, in one transaction. Returns their number.
Result<int64_t> CopyLargeObjects(Site& from, Site& to, bool has_owners);

// Gives the sequences of one database the values of those in another.
//
// Thread safety: none.
class SequenceCarrier {
 public:
  // Finds the sequences of `from`. Both sites must outlive it.
  static Result<SequenceCarrier> Prepare(Site& from, Site& to);
  // Sets those that have changed since the last call, so a first call shortens a later one.
  Status Carry();
  size_t count() const { return names_.size(); }

 private:
  SequenceCarrier(Site& from, Site& to) : from_(&from), to_(&to) {}

  Site* from_;
  Site* to_;
  std::vector<std::string> names_;
  std::vector<std::string> carried_;  // For each name, the arguments of its last setval.
};

// Fills the materialized views at `to` that are filled at `from`. Returns their number.
Result<int64_t> RefreshViews(Site& from, Site& to, Console& console);

}  // namespace helios::importer
