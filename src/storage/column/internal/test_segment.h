#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage/column/column_reader.h"
#include "storage/column/segment.h"
#include "storage/column/segment_writer.h"

namespace helios::column {

// The blocks of a segment in memory. Readers get copies that die with their last owner, so that a
// vector which forgot to hold its block shows up under AddressSanitizer.
class MemoryBlocks final : public BlockSource {
 public:
  explicit MemoryBlocks(std::vector<std::string> blocks) : blocks_(std::move(blocks)) {}

  Result<BlockBytes> Read(uint32_t block) override {
    const auto copy = std::make_shared<std::string>(blocks_[block]);
    return BlockBytes{*copy, copy};
  }
  std::vector<std::string>& blocks() { return blocks_; }

 private:
  std::vector<std::string> blocks_;
};

}  // namespace helios::column
