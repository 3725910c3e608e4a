#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "common/sys/mutex.h"
#include "storage/node/segments/segment_rows.h"

namespace helios::storage {

// Keeps units of segments open from one look-up of a row to the next. Opening the pages of a unit
// takes several times as long as reading a row of it.
//
// Thread safety: all calls, from any thread.
class OpenRows {
 public:
  // The segment with the unit of this key open; null: nobody has given it.
  std::unique_ptr<SegmentRows> Take(const TableSegment& segment, std::string_view key);
  void Give(std::unique_ptr<SegmentRows> rows);
  // Closes what nobody has taken since the last call, so that its segment can go.
  void CloseUnused();

 private:
  struct Entry {
    std::unique_ptr<SegmentRows> rows;
    bool is_new = true;  // Given since the last CloseUnused.
  };
  sys::Mutex mutex_;
  std::vector<Entry> entries_ HELIOS_GUARDED_BY(mutex_);  // The last ones were given last.
};

}  // namespace helios::storage
