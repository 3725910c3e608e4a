#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "common/types/type_lookup.h"
#include "fragment.pb.h"
#include "storage_api/internal/expression_encoder.h"
#include "storage_api/scan_columns.h"
#include "storage_api/scan_steps.h"

namespace helios::hidb {

// Writes the steps behind a scan with the columns `columns`. `encoder` is the request's. False:
// only compute can carry them out, and `out` holds nothing of use.
bool EncodeSteps(const ScanSteps& steps, std::vector<TypeForm> columns, ExpressionEncoder& encoder,
                 messages::PredicatePushdownRequest* out);

// What steps take of their request.
struct StepSource {
  std::span<const Value> parameters;
  const TypeLookup* lookup = nullptr;
  // Reads a scan that a step joins with.
  std::function<Result<std::shared_ptr<const ScanRequest>>(std::string_view bytes)> decode_scan;
};
// Reads those of a request; null: it has none. kDataCorrupted for what would not fit together when
// it is carried out, 42883 for aggregates that this machine does not know.
Result<std::shared_ptr<const ScanSteps>> DecodeSteps(
    const messages::PredicatePushdownRequest& request, std::vector<TypeForm> columns,
    const StepSource& source);

}  // namespace helios::hidb
