#pragma once

#include <atomic>
#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "common/sys/mutex.h"
#include "storage/node/segments/segment_load.h"
#include "storage_api/write_set.h"

namespace helios::storage {

// The segments of loads whose transactions have not ended, by the timestamp that the load is staged
// under.
//
// Thread safety: all calls, from any thread.
class LoadedSegments {
 public:
  struct Load {
    hidb::SpaceId space = 0;
    std::vector<LoadedSegment> segments;
    bool has_new_keys = false;  // No snapshot has other rows in their ranges.
  };

  void Add(Timestamp staged, Load load);
  // The transaction has staged more between these keys. What a segment has there may be outdated.
  void NoteStaged(hidb::SpaceId space, std::string_view first, std::string_view last);
  // Those that the view sees among its own writes, of loads with new keys. Null: none.
  std::shared_ptr<const SegmentList> FindOwn(hidb::SpaceId space, const hidb::ReadView& view);
  // Takes those of the timestamps out.
  std::vector<Load> Take(std::span<const Timestamp> staged);

 private:
  std::atomic<size_t> count_{0};
  sys::Mutex mutex_;
  std::map<Timestamp, Load> loads_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
