#pragma once

#include <memory>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

// The range locks of a scan in a statement that writes or locks rows, as InnoDB takes them: on what
// it reads of an index, and on the rows that the entries lead to. The scan then reads the newest
// rows.
//
// Thread safety: none.
class ScanLocks {
 public:
  // Null: the scan takes none.
  static std::unique_ptr<ScanLocks> Make(QueryState& query, const plan::ScanNode& scan);
  ScanLocks(QueryState& query, const plan::ScanNode& scan, hidb::RowLockMode mode,
            hidb::LockWait wait)
      : query_(query), scan_(scan), mode_(mode), wait_(wait) {}

  // Locks the ranges of the request, and gives it a snapshot that is younger than the locks.
  Status Take(hidb::ScanRequest* request);
  // For a reader that may stop after so many rows: cuts the request's ranges about there. Returns
  // the rest.
  Result<std::vector<hidb::KeyRange>> Cut(uint64_t row_count, hidb::ScanRequest* request);
  std::shared_ptr<hidb::SnapshotLease> lease() const { return lease_; }

 private:
  Result<std::vector<std::string>> FindRowKeys(const hidb::ScanRequest& request,
                                               uint64_t count_max);
  // The key that the scan meets as that one. Empty: there are fewer, or it is hard to tell.
  Result<std::string> FindKeyAt(uint64_t count, const hidb::ScanRequest& request);

  QueryState& query_;
  const plan::ScanNode& scan_;
  const hidb::RowLockMode mode_;
  const hidb::LockWait wait_;
  std::shared_ptr<hidb::SnapshotLease> lease_;  // Shared with who runs the request.
};

}  // namespace helios::exec
