#include "storage/node/search/block_file.h"

#include "common/base/crc32c.h"

namespace helios::storage::search {
namespace {

constexpr size_t kCacheEntryBytes = 200;
constexpr size_t kWriteBytes = 1 << 20;

// With the offset, so that a block in the wrong place is noticed.
uint32_t ChecksumOf(std::string_view block, uint64_t offset) {
  return Crc32c(block, static_cast<uint32_t>(offset) | 1);
}

}  // namespace

Status Malformed() {
  return Error(ErrorCode::kDataCorrupted).Message("a search segment is malformed");
}

void BlockCache::Resize(size_t bytes_max) {
  const sys::MutexLock lock(mutex_);
  bytes_max_ = bytes_max;
  while (bytes_ > bytes_max_) Remove(order_.begin());
}

size_t BlockCache::bytes() const {
  const sys::MutexLock lock(mutex_);
  return bytes_;
}

Block BlockCache::Find(Key key) {
  const sys::MutexLock lock(mutex_);
  const auto found = entries_.find(key);
  if (found == entries_.end()) return nullptr;
  order_.splice(order_.end(), order_, found->second);
  return found->second->second;
}

void BlockCache::Add(Key key, Block block) {
  const sys::MutexLock lock(mutex_);
  if (entries_.contains(key)) return;
  bytes_ += block->size() + kCacheEntryBytes;
  entries_[key] = order_.emplace(order_.end(), key, std::move(block));
  while (bytes_ > bytes_max_) Remove(order_.begin());
}

void BlockCache::Forget(const BlockFile* file) {
  const sys::MutexLock lock(mutex_);
  auto entry = entries_.lower_bound({file, 0});
  while (entry != entries_.end() && entry->first.first == file) Remove((entry++)->second);
}

void BlockCache::Remove(Order::iterator entry) {
  bytes_ -= entry->second->size() + kCacheEntryBytes;
  entries_.erase(entry->first);
  order_.erase(entry);
}

Result<std::unique_ptr<BlockFile>> BlockFile::Open(const std::string& path,
                                                   const FileAccess& access) {
  HELIOS_TRY(auto file, sys::CipherFile::OpenForRead(path, access.keys));
  return std::unique_ptr<BlockFile>(new BlockFile(path, std::move(file), access.cache));
}

Status BlockFile::Damaged(uint64_t offset) const {
  return Error(ErrorCode::kDataCorrupted)
      .Message("file \"{}\" is damaged at offset {}", path_, offset);
}

Result<std::string> BlockFile::ReadFooter() const {
  std::string footer;
  const uint64_t end = bytes() - sizeof(uint64_t) - Extent::kChecksumBytes;
  HELIOS_TRY(ReadUncached({end, sizeof(uint64_t)}, &footer));
  const auto offset = LoadLittleEndian<uint64_t>(footer.data());
  HELIOS_TRY(ReadUncached({offset, end - offset - Extent::kChecksumBytes}, &footer));
  return footer;
}

Status BlockFile::ReadUncached(Extent extent, std::string* out) const {
  if (extent.offset > bytes() || extent.bytes > bytes() - extent.offset)
    return Damaged(extent.offset);
  out->resize(extent.bytes + Extent::kChecksumBytes);
  HELIOS_TRY(file_->ReadAt(extent.offset, out->size(), out->data()));
  const auto checksum = LoadLittleEndian<uint32_t>(out->data() + extent.bytes);
  out->resize(extent.bytes);
  return checksum == ChecksumOf(*out, extent.offset) ? Status::Ok() : Damaged(extent.offset);
}

Result<Block> BlockFile::Read(Extent extent) const {
  if (Block block = cache_.Find({this, extent.offset})) return block;
  auto block = std::make_shared<std::string>();
  HELIOS_TRY(ReadUncached(extent, block.get()));
  cache_.Add({this, extent.offset}, block);
  return Block(std::move(block));
}

void BlockFile::Prefetch(Extent extent) const {
  if (cache_.Find({this, extent.offset}) != nullptr) return;
  file_->Prefetch(extent.offset, extent.bytes + Extent::kChecksumBytes);
}

Result<std::unique_ptr<BlockWriter>> BlockWriter::Create(const std::string& path,
                                                         const FileAccess& access) {
  HELIOS_TRY(auto file, sys::CipherFile::Create(path, access.keys));
  return std::unique_ptr<BlockWriter>(new BlockWriter(path, std::move(file), access));
}

Result<Extent> BlockWriter::Add(std::string_view block) {
  const Extent extent{file_->size() + buffer_.size(), block.size()};
  buffer_.append(block);
  AppendLittleEndian(&buffer_, ChecksumOf(block, extent.offset));
  if (buffer_.size() >= kWriteBytes) HELIOS_TRY(Flush());
  return extent;
}

Status BlockWriter::Flush() {
  HELIOS_TRY(file_->Append(buffer_));
  buffer_.clear();
  return Status::Ok();
}

Result<std::unique_ptr<BlockFile>> BlockWriter::OpenWritten() {
  HELIOS_TRY(Flush());
  return BlockFile::Open(path_, access_);
}

Status BlockWriter::Finish(std::string_view footer) {
  HELIOS_TRY(const Extent extent, Add(footer));
  std::string offset;
  AppendLittleEndian(&offset, extent.offset);
  HELIOS_TRY(Add(offset).status());
  HELIOS_TRY(Flush());
  return file_->Sync();
}

}  // namespace helios::storage::search
