#pragma once

#include <memory>
#include <vector>

#include "common/base/status.h"
#include "storage/kv/kv_store.h"

namespace helios::storage {

// Shows the entries of a few iterators in the order of their keys. Of equal keys, only that of the
// first iterator shows. An error of any of them ends it. With `error`, it shows nothing.
std::unique_ptr<kv::Iterator> MakeMergingIterator(std::vector<std::unique_ptr<kv::Iterator>> inputs,
                                                  Status error);

}  // namespace helios::storage
