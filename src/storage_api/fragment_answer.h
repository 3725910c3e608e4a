#pragma once

#include <memory>
#include <string>

#include "storage_api/fragment.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {

// The storage side of a scan that arrives as bytes.
//
// Thread safety: one thread at a time. Lifetime: the storage outlives it.
class FragmentAnswer {
 public:
  virtual ~FragmentAnswer() = default;

  // Errors of the scan are a part of the answer.
  static std::unique_ptr<FragmentAnswer> Open(StorageService& storage,
                                              std::unique_ptr<ReceivedFragment> fragment);
  // The next message. One without rows, or with an error, is the last.
  virtual std::string Next() = 0;
  // Whether the last message was written.
  virtual bool has_ended() const = 0;
};

}  // namespace helios::hidb
