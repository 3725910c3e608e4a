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
  RemoteScan(Requester& requester, messages::Request request, const std::atomic<bool>* canceled)
      : requester_(requester), request_(std::move(request)), canceled_(canceled) {}
  // Ends the scan.
  ~RemoteScan();
  RemoteScan(const RemoteScan&) = delete;

  // Sends the request. After an error of Next, it begins anew.
  Status Start();
  // The next rows; none: the end. Requires: neither the end nor an error has come.
  Result<messages::FilteredResultSet> Next();

 private:
  Requester& requester_;
  messages::Request request_;
  const std::atomic<bool>* const canceled_;
  std::unique_ptr<AnswerReader> answers_;
  bool has_ended_ = true;  // At storage too.
};

// The compute side of a scan: what `rest` of the filter refuses is dropped here. It may be null.
std::unique_ptr<ScanStream> ReceiveRows(std::unique_ptr<RemoteScan> scan, ScanRequest request,
                                        expr::ExprPtr rest, bool varies_forms);

// Changes a scan where that costs little, so that it can go on at another leader.
void MakeResumable(ScanRequest* request);

}  // namespace helios::hidb
