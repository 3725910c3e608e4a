#pragma once

#include <memory>
#include <string>

#include "cluster/router/space_map.h"
#include "common/base/status.h"
#include "storage_api/shards.h"
#include "storage_api/storage_service.h"
#include "test/sim/fibers.h"

namespace helios::sim {

// Accounts in a sharded table with an index, whose shards never rest
// (docs/adr/0070-rows-move-by-writes.md). It does what SQL does above the router. The map of spaces
// stands for the catalog.
//
// Thread safety: any fibers.
class MovingTable {
 public:
  MovingTable(Fibers& fibers, router::SpaceMap& spaces);

  // Pays, looks at all accounts, or takes one step of a move. Errors of storage end that quietly.
  void Act(hidb::StorageService& storage);
  Status Pay(hidb::StorageService& storage);
  // What no snapshot may show; empty: nothing.
  const std::string& problem() const { return problem_; }

 private:
  class Work;

  Status Open(hidb::StorageService& storage);
  // Reads all accounts in several ways, at a snapshot that may be older than a move.
  Status Look(hidb::StorageService& storage);
  Status Move(hidb::StorageService& storage);
  Status Switch(hidb::StorageService& storage, std::shared_ptr<const hidb::ShardMap> from);
  void Place(hidb::ShardMap shards);

  Fibers& fibers_;
  router::SpaceMap& spaces_;
  std::shared_ptr<const hidb::ShardMap> shards_;
  bool is_open_ = false;
  std::string problem_;
};

}  // namespace helios::sim
