#pragma once

#include "common/catalog/trigger.h"
#include "common/catalog/view_triggers.h"
#include "query/sql/binder/internal/write_verb.h"

namespace helios::sql::binder {

// Whether the statement writes the table below and not what it names: true for views, unless their
// triggers do its work.
inline bool IsOpened(const catalog::Table& table, WriteVerb verb) {
  if (table.table_kind != catalog::TableKind::kView) return false;
  switch (verb) {
    case WriteVerb::kInsert:
      return !catalog::HasInsteadOf(table, catalog::Trigger::kInsert);
    case WriteVerb::kUpdate:
      return !catalog::HasInsteadOf(table, catalog::Trigger::kUpdate);
    case WriteVerb::kDelete:
      return !catalog::HasInsteadOf(table, catalog::Trigger::kDelete);
    case WriteVerb::kMerge:
      break;
  }
  return true;
}

}  // namespace helios::sql::binder
