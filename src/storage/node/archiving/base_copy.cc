#include "storage/node/archiving/base_copy.h"

#include "storage/kv/freezer.h"
#include "storage/node/record.h"

namespace helios::storage {
namespace {

constexpr size_t kBasePartBytes = 8 << 20;

}  // namespace

Result<BaseCopy> BaseCopy::Begin(kv::KvStore& store) {
  auto* const freezer = dynamic_cast<kv::Freezer*>(&store);
  if (freezer == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported).Message("a store in memory has no archive");
  }
  BaseCopy copy;
  copy.families_ = freezer->Freeze();
  // The shared log and the queue belong to this server's history, not to its data.
  std::unique_ptr<kv::Iterator>& own = copy.families_[static_cast<size_t>(kv::Family::kRaft)];
  HELIOS_TRY(copy.state_, ReadArchiveState(*own));
  own.reset();
  for (const std::unique_ptr<kv::Iterator>& family : copy.families_) {
    if (family != nullptr) family->SeekToFirst();
  }
  return copy;
}

Result<std::string> BaseCopy::NextPart() {
  for (; !families_.empty(); families_.pop_back()) {
    kv::Iterator* const iterator = families_.back().get();
    if (iterator == nullptr) continue;
    const auto family = static_cast<kv::Family>(families_.size() - 1);
    RecordBatch part;
    for (; iterator->Valid() && part.byte_count() < kBasePartBytes; iterator->Next()) {
      // A large value gets a part of its own, so that no part is longer than a record may be.
      if (iterator->value().size() > kBasePartBytes && part.operation_count() > 0) break;
      part.Put(family, iterator->key(), iterator->value());
    }
    HELIOS_TRY(iterator->status());
    if (part.operation_count() > 0) return part.EncodePacked({});
  }
  return std::string();
}

}  // namespace helios::storage
