#pragma once

#include <memory>
#include <vector>

#include "query/sql/plan/source_nodes.h"
#include "storage_api/scan.h"

namespace helios::exec {

// A scan whose inverted index answers conditions of the filter exactly. These conditions are not
// evaluated again, and columns that only they look at are not read.
//
// Thread safety: Restore, from any thread.
class ExactSearch {
 public:
  // Requires: the scan has `entries`.
  explicit ExactSearch(const sql::plan::ScanNode& scan);

  // Requires: the request is one for the whole scan.
  void Reduce(hidb::ScanRequest* request) const;
  // Brings rows of the reduced request to the scan's columns. Columns that nobody needs are NULL.
  void Restore(Chunk* rows) const;

 private:
  const sql::plan::ScanNode& scan_;
  std::shared_ptr<const expr::Expr> filter_;  // What is left of it, over the columns that are read.
  std::vector<bool> is_read_;                 // By position in the scan's output.
};

}  // namespace helios::exec
