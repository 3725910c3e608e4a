#pragma once

#include <algorithm>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/codec.h"
#include "common/sys/cipher_file.h"
#include "common/sys/mutex.h"

namespace helios::storage::search {

// Where a block lies. Its checksum follows it.
struct Extent {
  static constexpr size_t kChecksumBytes = 4;
  uint64_t offset = 0;
  uint64_t bytes = 0;
};

// The cache and the searches that read a block share it.
using Block = std::shared_ptr<const std::string>;

// XX001, for bytes that no writer makes.
Status Malformed();

template <typename T>
std::string_view BytesOf(const std::vector<T>& values) {
  static_assert(std::endian::native == std::endian::little,
                "at rest: docs/formats/search-segments.md");
  return {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)};
}

// Reads what AppendLengthPrefixed(BytesOf(values)) wrote.
template <typename T>
Status ReadArray(ByteReader& reader, std::vector<T>* values) {
  HELIOS_TRY(const std::string_view bytes, reader.LengthPrefixed());
  if (bytes.size() % sizeof(T) != 0) return Malformed();
  values->resize(bytes.size() / sizeof(T));
  std::ranges::copy(bytes, reinterpret_cast<char*>(values->data()));
  return Status::Ok();
}

class BlockFile;

// The blocks that were used last, decrypted and checked.
//
// Thread safety: all calls, from any thread. Lifetime: outlives the files.
class BlockCache {
 public:
  explicit BlockCache(size_t bytes_max) : bytes_max_(bytes_max) {}

  void Resize(size_t bytes_max);
  size_t bytes() const;

 private:
  friend class BlockFile;
  using Key = std::pair<const BlockFile*, uint64_t>;
  using Order = std::list<std::pair<Key, Block>>;

  Block Find(Key key);
  void Add(Key key, Block block);
  void Forget(const BlockFile* file);
  void Remove(Order::iterator entry) HELIOS_REQUIRES(mutex_);

  mutable sys::Mutex mutex_;
  size_t bytes_max_ HELIOS_GUARDED_BY(mutex_);
  size_t bytes_ HELIOS_GUARDED_BY(mutex_) = 0;
  Order order_ HELIOS_GUARDED_BY(mutex_);  // The least recently used first.
  std::map<Key, Order::iterator> entries_ HELIOS_GUARDED_BY(mutex_);
};

// How files are opened.
struct FileAccess {
  const sys::KeyRing* keys = nullptr;  // Null: they are plain.
  BlockCache& cache;
};

// An immutable file of blocks. Reads give XX001 for a block that is damaged.
//
// Thread safety: all calls, from any thread.
class BlockFile {
 public:
  static Result<std::unique_ptr<BlockFile>> Open(const std::string& path, const FileAccess& access);
  ~BlockFile() { cache_.Forget(this); }

  // The last block, which tells where the others are.
  Result<std::string> ReadFooter() const;
  Status ReadUncached(Extent extent, std::string* out) const;
  Result<Block> Read(Extent extent) const;
  // Lets the disk work on a block that is read soon.
  void Prefetch(Extent extent) const;
  uint64_t bytes() const { return file_->size(); }

 private:
  BlockFile(std::string path, std::unique_ptr<sys::CipherFile> file, BlockCache& cache)
      : path_(std::move(path)), file_(std::move(file)), cache_(cache) {}
  Status Damaged(uint64_t offset) const;

  const std::string path_;
  const std::unique_ptr<sys::CipherFile> file_;
  BlockCache& cache_;
};

// Thread safety: none.
class BlockWriter {
 public:
  static Result<std::unique_ptr<BlockWriter>> Create(const std::string& path,
                                                     const FileAccess& access);

  Result<Extent> Add(std::string_view block);
  // The blocks so far.
  Result<std::unique_ptr<BlockFile>> OpenWritten();
  // Makes the file durable.
  Status Finish(std::string_view footer);

 private:
  BlockWriter(std::string path, std::unique_ptr<sys::CipherFile> file, const FileAccess& access)
      : path_(std::move(path)), file_(std::move(file)), access_(access) {}
  Status Flush();

  const std::string path_;
  const std::unique_ptr<sys::CipherFile> file_;
  const FileAccess access_;
  std::string buffer_;
};

}  // namespace helios::storage::search
