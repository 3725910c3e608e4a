#pragma once

#include "storage_api/internal/requester.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {

// A snapshot that storage on another machine keeps under the number of a request.
class RemoteLease final : public SnapshotLease {
 public:
  RemoteLease(Requester& requester, uint64_t number, Timestamp timestamp)
      : requester_(requester), number_(number), timestamp_(timestamp) {}
  ~RemoteLease() override { requester_.ReleaseRequest(number_); }
  Timestamp timestamp() const override { return timestamp_; }

 private:
  Requester& requester_;
  const uint64_t number_;
  const Timestamp timestamp_;
};

}  // namespace helios::hidb
