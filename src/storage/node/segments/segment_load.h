#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/memory.h"
#include "storage/kv/table_load.h"
#include "storage/node/segments/segment_record.h"
#include "storage/node/segments/sorting_writer.h"

namespace helios::storage {

// A segment whose blocks are stored, of rows that are in no snapshot yet.
struct LoadedSegment {
  uint64_t id = 0;
  SegmentRecord record;                // But for `made_at`, which is when the rows are committed.
  std::shared_ptr<const void> blocks;  // As TableSegment::blocks.
};

// Encodes the rows of a load into segments as they pass, so that nobody has to read them again for
// that. Segments are only copies: if one cannot be written, its rows have none.
//
// Thread safety: none.
class SegmentLoad {
 public:
  struct Environment {
    kv::TableLoader& loader;
    std::function<uint64_t()> next_id;
    std::function<std::shared_ptr<const void>(uint64_t segment)> hold_blocks;
  };
  SegmentLoad(Environment environment, std::shared_ptr<const hidb::TableLayout> table,
              MemoryTracker* memory)
      : environment_(std::move(environment)), table_(std::move(table)), memory_(memory) {}

  // Requires: all columns of the table, keys that ascend, also from call to call, and no other rows
  // between them.
  void Add(const Chunk& rows, std::span<const std::string> keys);
  // Their blocks are stored then. Nobody else knows of them.
  std::vector<LoadedSegment> Finish();

 private:
  Status Append(Chunk rows, std::span<const std::string> keys);
  void Begin(const std::string& first_key);
  // `end`: of the segment's range.
  Status End(std::string end);
  Status WriteBlocks(uint64_t segment, const std::vector<std::string>& blocks);
  Status CountMemory(const Chunk& rows);

  const Environment environment_;
  const std::shared_ptr<const hidb::TableLayout> table_;
  MemoryReservation memory_;
  size_t unit_bytes_ = 0;  // Of the rows that are not encoded yet.
  std::optional<SortingWriter> writer_;
  SegmentRecord record_;
  std::string last_key_;
  std::unique_ptr<kv::TableLoad> files_;
  uint64_t file_bytes_ = 0;  // Of the last one.
  std::vector<LoadedSegment> segments_;
  bool is_given_up_ = false;
};

}  // namespace helios::storage
