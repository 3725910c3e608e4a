#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>

#include "common/base/status.h"

namespace helios::ann {

// Takes the blocks of a snapshot in order, one for each call. A block is whole pages of 4096 bytes,
// and valid until the call returns. All blocks, end to end, are what Load reads
// (docs/formats/ann.md).
using BlockSink = std::function<Status(std::span<const std::byte> block)>;

// All that a Save gave to its sink.
struct SnapshotPart {
  std::span<std::byte> bytes;
  // Keeps the bytes where they are, for as long as an index that was loaded from them lives; shared
  // because only the index knows when that ends. May be null when the caller sees to it.
  std::shared_ptr<const void> owner;
};

}  // namespace helios::ann
