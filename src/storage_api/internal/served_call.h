#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "envelope.pb.h"
#include "storage_api/internal/peer_holdings.h"
#include "storage_api/storage_service.h"
#include "storage_api/transport.h"

namespace helios::hidb {

// Writes the answers to one request. With each of them goes the news that the catalog of the one
// who asks is behind.
class AnswerWriter {
 public:
  // `catalog_version` is the newest that the other side has heard of.
  AnswerWriter(StorageService& storage, AnswerSink& sink, uint64_t catalog_version)
      : storage_(storage), sink_(sink), catalog_version_(catalog_version) {}

  // False: nobody wants any more.
  bool Write(messages::Answer& answer, bool is_last);

 private:
  StorageService& storage_;
  AnswerSink& sink_;
  const uint64_t catalog_version_;
};

// A request that is being served, and what serving it needs.
struct ServedCall {
  const messages::Request& request;
  StorageService& storage;
  PeerHoldings& held;
  uint64_t term;
  MemoryTracker* memory;
  CancelFlag canceled;
  AnswerWriter& answers;   // For all answers but the last.
  messages::Answer& last;  // Left for the caller to write. Errors are returned.

  TxnId txn() const { return TxnId(request.transaction()); }
};

Status ServeRead(ServedCall& call);
Status ServeLock(ServedCall& call);
Status ServeCommit(ServedCall& call);
Status ServeIdentifier(ServedCall& call);
Status ServeCatalog(ServedCall& call);
Status ServeGroup(ServedCall& call);
Status ServeBackup(ServedCall& call);

// 0A000 for a call that this release does not know.
Status UnknownCall();

}  // namespace helios::hidb
