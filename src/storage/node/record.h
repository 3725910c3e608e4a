#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/kv/kv_store.h"
#include "storage/node/commit_log.h"

namespace helios::storage {

// What a record of the shared log does to one key, or to a range of them.
struct Operation {
  enum class Kind : uint8_t { kPut, kDelete, kDeleteRange };
  Kind kind = Kind::kPut;
  kv::Family family = kv::Family::kRows;
  std::string_view key;
  std::string_view value;  // Of kDeleteRange: the key after the last.
};

// A batch as members of a group send it to each other (docs/formats/replication.md): keys and
// values, and nothing that only one machine's store understands.
//
// Thread safety: none.
class RecordBatch final : public kv::WriteBatch {
 public:
  void Put(kv::Family family, std::string_view key, std::string_view value) override;
  void Delete(kv::Family family, std::string_view key) override;
  void DeleteRange(kv::Family family, std::string_view begin, std::string_view end) override;
  void Clear() override;
  size_t operation_count() const override { return operation_count_; }
  size_t byte_count() const override { return operations_.size(); }

  // The whole record.
  std::string Encode(const CommitLog::Commit& commit) const;
  // The same with its operations compressed, if that makes it shorter by an eighth.
  std::string EncodePacked(const CommitLog::Commit& commit) const;

 private:
  friend class Record;
  void Add(Operation::Kind kind, kv::Family family, std::string_view key);
  std::string Frame(uint8_t version, const CommitLog::Commit& commit, std::string_view body) const;

  std::string operations_;
  size_t operation_count_ = 0;
};

// A record that was read. Views into the bytes, which outlive it.
class Record {
 public:
  // XX001 for bytes that are no record, or not as they were written.
  static Result<Record> Decode(std::string_view bytes);
  // The operations of a batch, which outlives the result. All timestamps are 0.
  static Record Over(const RecordBatch& batch);
  // About how long the record is without compression. It does not check the bytes.
  static size_t PlainBytesOf(std::string_view bytes);

  Timestamp timestamp() const { return timestamp_; }
  Timestamp complete() const { return complete_; }
  Timestamp watermark() const { return watermark_; }
  bool frees_space() const { return frees_space_; }
  size_t operation_bytes() const { return operations_.size(); }
  Status ForEach(const std::function<void(const Operation&)>& visit) const;

 private:
  Timestamp timestamp_ = 0;
  Timestamp complete_ = 0;
  Timestamp watermark_ = 0;
  bool frees_space_ = false;
  std::string_view operations_;
  // Holds them if the record is compressed. Copies of the record share it.
  std::shared_ptr<const std::string> unpacked_;
};

}  // namespace helios::storage
