#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/expr/evaluator.h"
#include "common/expr/expr.h"
#include "storage_api/partial_work.h"
#include "storage_api/scan.h"

namespace helios::hidb {

// A scan as one message that can travel (fragment.proto): what storage evaluates for a query, with
// everything that it may ask for meanwhile.
struct SentFragment {
  std::string bytes;  // Empty: the request has steps that only compute can carry out.
  // What only compute can evaluate of the filter, such as the name of an object: a filter for the
  // rows that arrive. Null: nothing. If there is some, the limit stays here too.
  expr::ExprPtr rest;
};
// 53200 for more than a message can hold.
// `reached`: the keys of all rows that a scan by index can meet; null: any.
Result<SentFragment> EncodeFragment(const ScanRequest& request,
                                    const std::vector<std::string>* reached = nullptr);

// The other end of it.
class ReceivedFragment {
 public:
  virtual ~ReceivedFragment() = default;
  // Points into this object, which must outlive the scan.
  virtual const ScanRequest& request() const = 0;
  // Whether the one who asks wants to know the rows that the entries of the index lead to.
  virtual bool lists_rows() const = 0;
  // The filters of the request's work, in the order in which they were sent.
  virtual const std::vector<std::unique_ptr<RowFilter>>& row_filters() const = 0;
};
// `memory` counts the transaction's own writes and limits what expressions hold for a moment.
// `canceled` ends the scan; it may be null. Both outlive the result. kDataCorrupted for bytes that
// EncodeFragment does not make, 42883 and 22023 for functions and time zones that this machine does
// not know.
Result<std::unique_ptr<ReceivedFragment>> DecodeFragment(std::string_view bytes,
                                                         MemoryTracker* memory,
                                                         const std::atomic<bool>* canceled);

}  // namespace helios::hidb
