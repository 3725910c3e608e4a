#pragma once

#include "common/base/status.h"
#include "fragment.pb.h"
#include "storage_api/inverted_index.h"

namespace helios::hidb {

void EncodeQuery(const EntryQuery& query, messages::EntryQuery* out);
// kDataCorrupted for what no search asks: what finds every row, or needs too many cursors.
Result<EntryQuery> DecodeQuery(const messages::EntryQuery& query);

}  // namespace helios::hidb
