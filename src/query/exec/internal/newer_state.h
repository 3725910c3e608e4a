#pragma once

#include "query/exec/executor.h"
#include "query/sql/plan/plan.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::exec {

// Whether a statement can do with a newer state than its snapshot's, which may save storage a wait
// (hidb::ReadView::takes_newer). Requires: it makes one call of storage.
inline bool TakesNewer(const plan::Plan& plan, const ExecutionContext& context) {
  return context.may_read_newer && !plan.calls_routines && !plan.shows_open_transactions &&
         plan.row_sources.empty();
}

// Whether the plan reads a table by this scan alone, and does so once.
bool IsOnlyRead(const plan::Plan& plan, const plan::ScanNode& scan);

}  // namespace helios::exec
