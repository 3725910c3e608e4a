#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "storage_api/data_groups.h"

namespace helios::catalog {
class Snapshot;
}

namespace helios::compute {

struct Catalogs;

// Tells `groups` which spaces of the catalogs lie in data groups, also of those that are dropped
// and not erased yet. Requires: nobody uses new ones yet.
void PlaceSpaces(const Catalogs& catalogs, hidb::DataGroups& groups);

// Where the spaces lie that a transaction has made: its statements use them before it commits. The
// places end with this object unless they are kept.
//
// Thread safety: none. Lifetime: shorter than that of the groups.
class NewPlaces {
 public:
  NewPlaces() = default;
  ~NewPlaces();
  NewPlaces(const NewPlaces&) = delete;
  NewPlaces& operator=(const NewPlaces&) = delete;

  // Places what came into data groups between two catalogs of the transaction.
  void Add(const catalog::Snapshot& before, const std::shared_ptr<const catalog::Snapshot>& after,
           hidb::DataGroups& groups);
  size_t count() const { return spaces_.size(); }
  // Keep will not keep those that came after the first `count`.
  void RollbackTo(size_t count);
  // The transaction is committed.
  void Keep();

 private:
  hidb::DataGroups* groups_ = nullptr;  // Null: nothing was added.
  std::vector<hidb::SpaceId> spaces_;
  std::vector<hidb::SpaceId> undone_;
};

}  // namespace helios::compute
