#pragma once

#include <memory>
#include <vector>

#include "storage/kv/kv_store.h"

namespace helios::kv {

// What a store is too if it can show all its families as they are at one moment.
//
// Thread safety: all calls, from any thread.
class Freezer {
 public:
  // An iterator for each family, in the order of Family. They leave out deleted ranges, and pass by
  // the cache. Each keeps the files of its family on disk while it lives.
  virtual std::vector<std::unique_ptr<Iterator>> Freeze() = 0;

 protected:
  ~Freezer() = default;
};

}  // namespace helios::kv
