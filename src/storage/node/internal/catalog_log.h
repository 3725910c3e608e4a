#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "storage_api/groups.h"

namespace helios::storage {

// The newest commits to the catalog, in memory. Other compute nodes read them instead of the whole
// catalog.
//
// Thread safety: none.
class CatalogLog {
 public:
  // Requires: the commit has made the version that follows that of the last call.
  void Add(hidb::CatalogCommit commit);
  // None: some of the commits are not kept. `version` is the newest.
  std::optional<hidb::CatalogNews> Since(uint64_t known_version, uint64_t version) const;

 private:
  std::deque<hidb::CatalogCommit> commits_;
  size_t byte_count_ = 0;
};

}  // namespace helios::storage
