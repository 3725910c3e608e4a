#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::sys {

// Bytes that are written by offset and read in place, in a file or in memory alone. They are mapped
// piece by piece: an address stays valid while the object lives, however much is added.
//
// Writes go through the file, not through the mapping, so a full disk is an error of the write
// (53100) and never ends the process.
//
// Thread safety: readers from any thread; one writer at a time, not to bytes that are being read.
class MappedFile {
 public:
  // Opens the file, or creates it; what it holds is there at once. With an empty path the bytes are
  // in memory and go with the object. No write may cross a multiple of `piece_bytes`, which is
  // itself a multiple of the machine's page size.
  static Result<std::unique_ptr<MappedFile>> Open(const std::string& path, size_t piece_bytes);
  ~MappedFile();
  MappedFile(const MappedFile&) = delete;
  MappedFile& operator=(const MappedFile&) = delete;

  Status Write(uint64_t offset, std::string_view bytes);
  // Requires: the piece at the offset was written to, or was there when the file was opened.
  const char* At(uint64_t offset) const {
    return pieces_[offset / piece_bytes_].load(std::memory_order_acquire) + offset % piece_bytes_;
  }
  // What was written is durable on return.
  Status Sync();
  // Up to where there are pieces.
  uint64_t size() const { return piece_count_.load(std::memory_order_acquire) * piece_bytes_; }

 private:
  MappedFile(int descriptor, std::string path, size_t piece_bytes);
  Status AddPiece();

  const int descriptor_;  // -1: in memory alone.
  const std::string path_;
  const size_t piece_bytes_;
  std::unique_ptr<std::atomic<char*>[]> pieces_;
  std::atomic<size_t> piece_count_{0};
};

// The bytes of a file, mapped privately: changes stay in memory and leave the file alone.
struct PrivateMapping {
  std::span<std::byte> bytes;
  std::shared_ptr<const void> owner;  // Keeps them where they are.
};
// 58P01 for a missing file.
Result<PrivateMapping> MapPrivately(const std::string& path);

}  // namespace helios::sys
