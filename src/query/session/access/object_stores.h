// Foreign servers of the extension s3: the buckets whose files a role may use.
#pragma once

#include <string>
#include <vector>

#include "common/catalog/foreign_data.h"
#include "common/s3/location.h"

namespace helios::compute {

// 22023 unless they name a prefix and an endpoint.
Result<s3::Location> ReadStoreOptions(const catalog::ForeignOptions& options);

// Those on which the role has USAGE.
std::vector<const catalog::ForeignServer*> ListObjectStores(const catalog::Snapshot& snapshot,
                                                            Oid role);

// Of these, the one with the longest URL that `url` lies below. 42501: there is none.
Result<s3::Location> FindObjectStore(const catalog::Snapshot& snapshot, Oid role,
                                     const std::string& url, bool writes);

}  // namespace helios::compute
