#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/node/search/block_file.h"

namespace helios::storage::search {

// Keys in ascending order, each with a value, found by key or by ordinal. Equal keys may follow
// each other. Memory holds the first key of each block.
//
// Thread safety: const calls, from any thread. Lifetime: the file outlives it.
class SortedTable {
 public:
  struct Entry {
    Block block;  // Keeps the views valid.
    std::string_view key;
    std::string_view value;
  };

  Status Open(const BlockFile& file, ByteReader& footer);
  uint32_t size() const { return size_; }
  size_t memory_bytes() const { return extents_.size() * (sizeof(Extent) + sizeof(std::string)); }

  // Requires: ordinal < size().
  Result<Entry> At(uint32_t ordinal) const;
  void Prefetch(uint32_t ordinal) const;
  // Calls `visit` for each entry with this key.
  Status Find(std::string_view key,
              const std::function<void(uint32_t ordinal, std::string_view value)>& visit) const;

 private:
  const BlockFile* file_ = nullptr;
  uint32_t size_ = 0;
  std::vector<Extent> extents_;
  std::vector<std::string> first_keys_;
  std::string last_key_;
};

// Thread safety: none. Lifetime: the file outlives it.
class SortedTableWriter {
 public:
  explicit SortedTableWriter(BlockWriter& file) : file_(file) {}

  Status Add(std::string_view key, std::string_view value);
  // Appends what SortedTable::Open reads.
  Status Finish(std::string* footer);
  uint32_t size() const { return size_; }

 private:
  Status WriteBlock();

  BlockWriter& file_;
  uint32_t size_ = 0;
  std::string entries_;
  std::vector<uint32_t> offsets_;
  std::vector<Extent> extents_;
  std::string first_keys_;
  std::string last_key_;
};

}  // namespace helios::storage::search
