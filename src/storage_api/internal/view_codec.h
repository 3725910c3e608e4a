#pragma once

#include <span>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "fragment.pb.h"
#include "storage_api/scan.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

// Keys whose own writes a read may look at.
struct WatchedRanges {
  SpaceId space;
  std::span<const KeyRange> ranges;
};

// Only the own writes that lie in the ranges travel.
void EncodeView(const ReadView& view, std::span<const WatchedRanges> watched, messages::View* out);

// What a transaction sees, as it came in a message.
//
// Lifetime: longer than the reads at its view.
class ReceivedView {
 public:
  // `memory` counts the transaction's own writes.
  explicit ReceivedView(MemoryTracker* memory) : writes_(memory) {}

  Status Decode(const messages::View& view);
  const ReadView& view() const { return view_; }

 private:
  WriteSet writes_;
  ReadView view_;
};

void EncodeRange(const KeyRange& range, messages::KeyRange* out);
// kDataCorrupted for a range that ends before it begins.
Result<KeyRange> DecodeRange(const messages::KeyRange& range);
// The same for ranges that are not disjoint, or do not ascend.
Status DecodeRanges(const google::protobuf::RepeatedPtrField<messages::KeyRange>& from,
                    std::vector<KeyRange>* out);

}  // namespace helios::hidb
