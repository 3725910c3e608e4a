#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "common/expr/expr.h"
#include "fragment.pb.h"
#include "storage_api/internal/requester.h"
#include "storage_api/scan.h"

namespace helios::hidb {

// A scan that runs at storage. Its answers come in parts, and each part is asked for. So a cursor
// that nobody reads keeps no connection, and storage never writes to one that is full.
//
// Thread safety: none.
class RemoteScan {
 public:
  // `number` is that of the request which these first answers are for.
  RemoteScan(Requester& requester, uint64_t number, std::unique_ptr<AnswerReader> answers,
             const std::atomic<bool>* canceled)
      : requester_(requester), number_(number), canceled_(canceled), answers_(std::move(answers)) {}
  // Ends the scan.
  ~RemoteScan();
  RemoteScan(const RemoteScan&) = delete;

  // The next rows; none: the end. Requires: neither the end nor an error has come.
  Result<messages::FilteredResultSet> Next();

 private:
  Requester& requester_;
  const uint64_t number_;
  const std::atomic<bool>* const canceled_;
  std::unique_ptr<AnswerReader> answers_;
  bool has_ended_ = false;  // At storage too.
};

// The compute side of a scan: what `rest` of the filter refuses is dropped here. It may be null.
std::unique_ptr<ScanStream> ReceiveRows(std::unique_ptr<RemoteScan> scan, ScanRequest request,
                                        expr::ExprPtr rest, bool varies_forms);

}  // namespace helios::hidb
