#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::exec {

// Makes the request of a scan find the nearest rows. Where the index has no distances to the
// value, all rows come: they are equally far, or the sort says what is wrong.
Status AimAtNearest(QueryState& query, const plan::ScanNode& scan, hidb::ScanRequest* request);

// Storage knows no names: an error XX002 gets that of the index here.
Status NameDamagedIndex(Status status, std::string_view index);

}  // namespace helios::exec
