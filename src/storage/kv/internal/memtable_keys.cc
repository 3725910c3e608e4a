// An entry of a memtable begins with the length of its internal key, a varint. That key is the
// user's and 8 bytes more: the number of the write, shifted left by 8 bits, and the kind of entry.
#include "storage/kv/internal/memtable_keys.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_set>
#include <utility>

#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::kv {
namespace {

using rocksdb::Slice;

constexpr size_t kTagBytes = 8;
constexpr int kKindBits = 8;

Slice InternalKeyOf(const char* entry) {
  const auto* at = reinterpret_cast<const uint8_t*>(entry);
  uint32_t size = *at++;
  if (size >= 0x80) [[unlikely]] {
    size &= 0x7f;
    for (int shift = 7;; shift += 7) {
      const uint32_t byte = *at++;
      size |= (byte & 0x7f) << shift;
      if (byte < 0x80) break;
    }
  }
  return {reinterpret_cast<const char*>(at), size};
}

// A call of it would cost half as much again.
[[gnu::always_inline]] inline int Compare(const Slice& a, const Slice& b) {
  const size_t a_bytes = a.size() - kTagBytes;
  const size_t b_bytes = b.size() - kTagBytes;
  const size_t common_bytes = std::min(a_bytes, b_bytes);
  size_t at = 0;
  for (; at + sizeof(uint64_t) <= common_bytes; at += sizeof(uint64_t)) {
    const auto word_a = LoadBigEndian<uint64_t>(a.data() + at);
    const auto word_b = LoadBigEndian<uint64_t>(b.data() + at);
    if (word_a != word_b) return word_a < word_b ? -1 : 1;
  }
  if (at < common_bytes) {
    // Here too a whole word can be read, because the tag follows.
    const size_t other_bits = 8 * (at + sizeof(uint64_t) - common_bytes);
    const uint64_t word_a = LoadBigEndian<uint64_t>(a.data() + at) >> other_bits;
    const uint64_t word_b = LoadBigEndian<uint64_t>(b.data() + at) >> other_bits;
    if (word_a != word_b) return word_a < word_b ? -1 : 1;
  }
  if (a_bytes != b_bytes) return a_bytes < b_bytes ? -1 : 1;
  const uint64_t write_a = LoadLittleEndian<uint64_t>(a.data() + a_bytes) >> kKindBits;
  const uint64_t write_b = LoadLittleEndian<uint64_t>(b.data() + b_bytes) >> kKindBits;
  if (write_a == write_b) return 0;
  return write_a > write_b ? -1 : 1;
}

class Order final : public rocksdb::MemTableRep::KeyComparator {
 public:
  Slice decode_key(const char* entry) const override { return InternalKeyOf(entry); }
  int operator()(const char* a, const char* b) const override {
    return Compare(InternalKeyOf(a), InternalKeyOf(b));
  }
  int operator()(const char* a, const Slice& b) const override {
    return Compare(InternalKeyOf(a), b);
  }
};

// A skip list that is told near which entry a new one belongs. The hint may be of any entry: a
// wrong one only takes longer.
class HintedList final : public rocksdb::MemTableRep {
 public:
  HintedList(rocksdb::Allocator* allocator, std::unique_ptr<rocksdb::MemTableRep> list)
      : MemTableRep(allocator), list_(std::move(list)) {}

  rocksdb::KeyHandle Allocate(size_t byte_count, char** buffer) override {
    const rocksdb::KeyHandle handle = list_->Allocate(byte_count, buffer);
    HELIOS_CHECK(handle == *buffer);  // HintFor reads the key there.
    return handle;
  }
  // No other thread inserts meanwhile.
  void Insert(rocksdb::KeyHandle handle) override {
    list_->InsertWithHint(handle, HintFor(handle));
  }
  bool InsertKey(rocksdb::KeyHandle handle) override {
    return list_->InsertKeyWithHint(handle, HintFor(handle));
  }
  // Others may insert meanwhile: they share no hints.
  void InsertConcurrently(rocksdb::KeyHandle handle) override { list_->InsertConcurrently(handle); }
  bool InsertKeyConcurrently(rocksdb::KeyHandle handle) override {
    return list_->InsertKeyConcurrently(handle);
  }
  // With hints of the caller's.
  void InsertWithHint(rocksdb::KeyHandle handle, void** hint) override {
    list_->InsertWithHint(handle, hint);
  }
  bool InsertKeyWithHint(rocksdb::KeyHandle handle, void** hint) override {
    return list_->InsertKeyWithHint(handle, hint);
  }
  void InsertWithHintConcurrently(rocksdb::KeyHandle handle, void** hint) override {
    list_->InsertWithHintConcurrently(handle, hint);
  }
  bool InsertKeyWithHintConcurrently(rocksdb::KeyHandle handle, void** hint) override {
    return list_->InsertKeyWithHintConcurrently(handle, hint);
  }

  bool Contains(const char* key) const override { return list_->Contains(key); }
  void MarkReadOnly() override { list_->MarkReadOnly(); }
  void MarkFlushed() override { list_->MarkFlushed(); }
  void Get(const rocksdb::LookupKey& key, void* arguments,
           bool (*visit)(void* arguments, const char* entry)) override {
    list_->Get(key, arguments, visit);
  }
  uint64_t ApproximateNumEntries(const Slice& begin, const Slice& end) override {
    return list_->ApproximateNumEntries(begin, end);
  }
  void UniqueRandomSample(const uint64_t entry_count, const uint64_t sample_count,
                          std::unordered_set<const char*>* entries) override {
    list_->UniqueRandomSample(entry_count, sample_count, entries);
  }
  size_t ApproximateMemoryUsage() override { return list_->ApproximateMemoryUsage(); }
  Iterator* GetIterator(rocksdb::Arena* arena) override { return list_->GetIterator(arena); }
  Iterator* GetDynamicPrefixIterator(rocksdb::Arena* arena) override {
    return list_->GetDynamicPrefixIterator(arena);
  }
  bool IsMergeOperatorSupported() const override { return list_->IsMergeOperatorSupported(); }
  bool IsSnapshotSupported() const override { return list_->IsSnapshotSupported(); }

 private:
  static constexpr int kHintBits = 6;
  static constexpr int kBitsBehindSpace = 16;  // Keys of rows and indexes begin with 6 bytes of it.

  // That of the entry's space. Spaces may share one.
  void** HintFor(rocksdb::KeyHandle handle) {
    // At least a tag stands there.
    const Slice key = InternalKeyOf(static_cast<const char*>(handle));
    const uint64_t space = LoadBigEndian<uint64_t>(key.data()) >> kBitsBehindSpace;
    return &hints_[(space * 0x9e3779b97f4a7c15u) >> (64 - kHintBits)];
  }

  const std::unique_ptr<rocksdb::MemTableRep> list_;
  std::array<void*, size_t{1} << kHintBits> hints_{};  // Owned by the list.
};

class Factory final : public rocksdb::SkipListFactory {
 public:
  using SkipListFactory::CreateMemTableRep;
  rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& /*order*/,
                                          rocksdb::Allocator* allocator,
                                          const rocksdb::SliceTransform* transform,
                                          rocksdb::Logger* logger) override {
    std::unique_ptr<rocksdb::MemTableRep> list(
        SkipListFactory::CreateMemTableRep(MemtableOrder(), allocator, transform, logger));
    return new HintedList(allocator, std::move(list));
  }
};

}  // namespace

const rocksdb::MemTableRep::KeyComparator& MemtableOrder() {
  static const Order order;
  return order;
}

std::shared_ptr<rocksdb::MemTableRepFactory> NewMemtableFactory() {
  return std::make_shared<Factory>();
}

}  // namespace helios::kv
