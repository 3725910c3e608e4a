#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/check.h"
#include "common/base/ids.h"
#include "storage/kv/kv_store.h"
#include "storage/node/internal/key_format.h"
#include "storage_api/write_set.h"

namespace helios::storage {

// Encodes versions as they are stored, reusing its buffers.
//
// Thread safety: none.
class VersionEncoder {
 public:
  explicit VersionEncoder(Origin origin) : origin_(origin) {}

  // Makes key() and value() those of a version. Without a value: a deletion.
  void Encode(hidb::SpaceId space, std::string_view key, Timestamp timestamp,
              std::optional<std::string_view> value) {
    key_ = SpacePrefix(space);
    key_.append(key);
    AppendVersion(&key_, timestamp);
    EncodeVersionValue(value, origin_, &value_);
  }
  std::string_view key() const { return key_; }
  std::string_view value() const { return value_; }

 private:
  const Origin origin_;
  std::string key_;
  std::string value_;
};

// Adds versions to a batch.
//
// Thread safety: none. Lifetime: shorter than the batch.
class VersionWriter {
 public:
  explicit VersionWriter(kv::WriteBatch* batch, Origin origin = Origin::kCommit)
      : batch_(batch), encoder_(origin) {}

  // Without a value: a deletion. Requires: `timestamp` is not 0.
  void Add(hidb::SpaceId space, std::string_view key, Timestamp timestamp,
           std::optional<std::string_view> value) {
    encoder_.Encode(space, key, timestamp, value);
    batch_->Put(FamilyOf(space), encoder_.key(), encoder_.value());
  }
  // Adds a transaction's final writes, but for those in `left_out`. Returns how many are deletions.
  uint64_t AddAll(const hidb::WriteSet& writes, Timestamp timestamp, hidb::SpaceId left_out = 0) {
    HELIOS_CHECK(timestamp != 0);
    uint64_t deletion_count = 0;
    writes.ForEach(
        [&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>& value) {
          if (space == left_out) return;
          deletion_count += value ? 0 : 1;
          Add(space, key, timestamp, value);
        });
    return deletion_count;
  }

 private:
  kv::WriteBatch* const batch_;
  VersionEncoder encoder_;
};

}  // namespace helios::storage
