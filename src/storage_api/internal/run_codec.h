// The parts of steps without expressions: rows that come along, fetches, and the use of join keys.
#pragma once

#include "common/base/status.h"
#include "common/types/type_lookup.h"
#include "fragment.pb.h"
#include "storage_api/scan.h"
#include "storage_api/scan_steps.h"

namespace helios::hidb {

void EncodeRows(const RowsStep& step, messages::Step::Rows* out);
void EncodeFetch(const FetchStep& step, messages::Step::Fetch* out);
void EncodeKeyUse(const JoinStep::KeyUse& use, messages::Step::Join::KeyUse* out);

// All of these return kDataCorrupted for what the ones above do not write.
Result<ScanStep> DecodeRows(const messages::Step::Rows& from, const TypeLookup* lookup);
Result<ScanStep> DecodeFetch(const messages::Step::Fetch& from);
Result<JoinStep::KeyUse> DecodeKeyUse(const messages::Step::Join::KeyUse& from);

// Checks what only the whole of a request shows, with all requests within it: which steps stand
// where, the numbers of exchanges, and whether join keys fit the scans that use them.
Status CheckNestedSteps(const ScanRequest& request);

}  // namespace helios::hidb
