// What a statement did to the catalog, as event triggers are told.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/engine/events/event_state.h"
#include "query/session/catalog_store.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// The catalog as a transaction sees it, and what others had committed by then.
struct CatalogAtSnapshot {
  std::shared_ptr<const catalog::Snapshot> own;
  std::shared_ptr<const catalog::Snapshot> committed;
};

struct DdlChange {
  // `targets`: what the statement names (statement_targets.h).
  DdlChange(const sql::ast::Statement& statement_in, std::string tag_in,
            std::vector<ObjectAddress> targets_in, const CatalogAtSnapshot& begin,
            const CatalogAtSnapshot& end);

  const sql::ast::Statement& statement;
  const std::string tag;
  const std::vector<ObjectAddress> targets;
  const std::shared_ptr<const catalog::Snapshot> before;
  const std::shared_ptr<const catalog::Snapshot> after;
  CatalogChanges changes;  // Of the statement alone, without what others committed meanwhile.
};

// The commands that PostgreSQL makes of the statement, in its order: CREATE TABLE also makes
// sequences and indexes.
std::vector<DdlCommand> CommandsOf(const DdlChange& change);
// What is gone. Objects that belong to others follow them.
std::vector<DroppedObject> DroppedBy(const DdlChange& change);

}  // namespace helios::compute
