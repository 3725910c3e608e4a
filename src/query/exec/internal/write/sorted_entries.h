#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/short_keys.h"
#include "query/exec/internal/sorter.h"
#include "query/exec/internal/write/index_encoder.h"

namespace helios::exec {

// The entries of a new index in the order of a key, sorted: written in order they cost the store a
// fraction, and equal keys are neighbours.
//
// Thread safety: none.
class SortedEntries {
 public:
  struct Entry {
    std::string_view key;  // Encoded parts, then the row key.
    size_t parts_bytes;
    bool is_exclusive;  // Another entry with these parts is an error.
    Timestamp version;  // Of the row.
    std::string_view parts() const { return key.substr(0, parts_bytes); }
    std::string_view row_key() const { return key.substr(parts_bytes); }
  };

  explicit SortedEntries(QueryState& query)
      : query_(query),
        short_keys_(query.memory(), query.context.operator_memory_bytes),
        sorter_(query, kTypes, kPhysicals, {{0, {}}}) {}

  // `versions` null: of no interest.
  Status Add(const IndexEncoder& encoder, const IndexEncoder::Entries& entries,
             const Vector& row_keys, const Vector* versions) {
    chunk_ = Chunk(kTypes);
    for (size_t row = 0; row < entries.parts.size(); ++row) {
      if (!entries.Has(row)) continue;
      const int64_t version = versions == nullptr ? 0 : versions->At<int64_t>(row);
      HELIOS_TRY(AddOne(entries.parts[row], row_keys.View(row), encoder.IsExclusive(entries, row),
                        version));
    }
    return Flush();
  }

  // No more entries come. The next one is the first.
  Status Finish() {
    short_keys_.Sort();
    return sorter_.Finish();
  }
  uint64_t entry_count() const { return short_keys_.size() + sorter_.row_count(); }
  // The next entries, at most kVectorRowsMax; none: the end. Valid until the next call.
  Result<std::span<const Entry>> Next() {
    HELIOS_TRY(query_.CheckCanceled());
    batch_.clear();
    if (next_short_ < short_keys_.size()) {
      TakeShort();
      return std::span<const Entry>(batch_);
    }
    HELIOS_TRY(sorter_.Next(std::size(kTypes), kVectorRowsMax, &given_));
    for (size_t row = 0; row < given_.row_count(); ++row) {
      batch_.push_back({given_.column(0).View(row),
                        static_cast<size_t>(given_.column(1).At<int32_t>(row)),
                        given_.column(2).At<uint8_t>(row) != 0,
                        static_cast<Timestamp>(given_.column(3).At<int64_t>(row))});
    }
    return std::span<const Entry>(batch_);
  }

 private:
  static constexpr SqlType kTypes[] = {
      {type_oid::kBytea}, {type_oid::kInt4}, {type_oid::kBool}, {type_oid::kInt8}};
  static constexpr PhysicalType kPhysicals[] = {PhysicalType::kVarlen, PhysicalType::kInt32,
                                                PhysicalType::kBool, PhysicalType::kInt64};

  Status AddOne(const std::string& parts, std::string_view row_key, bool is_exclusive,
                int64_t version) {
    key_.assign(parts).append(row_key);
    if (are_short_) {
      if (short_keys_.size() == 0) {
        short_parts_bytes_ = parts.size();
        is_short_exclusive_ = is_exclusive;
      }
      are_short_ = version == 0 && parts.size() == short_parts_bytes_ &&
                   is_exclusive == is_short_exclusive_ && short_keys_.Add(key_);
      if (are_short_) return Status::Ok();
      HELIOS_TRY(MoveShort());
    }
    return AddToSorter({key_, parts.size(), is_exclusive, static_cast<Timestamp>(version)});
  }
  Status AddToSorter(const Entry& entry) {
    if (chunk_.row_count() == kVectorRowsMax) HELIOS_TRY(Flush());
    const size_t at = chunk_.row_count();
    chunk_.column(0).SetString(at, entry.key);
    chunk_.column(1).Set<int32_t>(at, static_cast<int32_t>(entry.parts_bytes));
    chunk_.column(2).Set<uint8_t>(at, entry.is_exclusive ? 1 : 0);
    chunk_.column(3).Set<int64_t>(at, static_cast<int64_t>(entry.version));
    chunk_.SetRowCount(at + 1);
    return Status::Ok();
  }
  // One entry is not like the others, or they are too many.
  Status MoveShort() {
    while (next_short_ < short_keys_.size()) {
      HELIOS_TRY(query_.CheckCanceled());
      batch_.clear();
      TakeShort();
      for (const Entry& entry : batch_) HELIOS_TRY(AddToSorter(entry));
    }
    short_keys_.Clear();
    next_short_ = 0;
    return Status::Ok();
  }
  void TakeShort() {
    const size_t count = std::min(short_keys_.size() - next_short_, kVectorRowsMax);
    short_bytes_.resize(count * ShortKeys::kBytesMax);
    for (size_t i = 0; i < count; ++i) {
      char* const key = short_bytes_.data() + i * ShortKeys::kBytesMax;
      short_keys_.Read(next_short_++, key);
      batch_.push_back(
          {{key, short_keys_.key_bytes()}, short_parts_bytes_, is_short_exclusive_, 0});
    }
  }
  Status Flush() {
    if (chunk_.row_count() == 0) return Status::Ok();
    HELIOS_TRY(sorter_.Add(chunk_));
    chunk_ = Chunk(kTypes);
    return Status::Ok();
  }

  QueryState& query_;
  // Most entries are short and alike. The others, and all if one is, go to the sorter.
  bool are_short_ = true;
  size_t short_parts_bytes_ = 0;
  bool is_short_exclusive_ = false;
  ShortKeys short_keys_;
  size_t next_short_ = 0;
  std::string short_bytes_;  // Of the last batch.
  Sorter sorter_;
  Chunk chunk_;  // Not handed to the sorter yet.
  std::string key_;
  Chunk given_;
  std::vector<Entry> batch_;  // Of `given_`.
};

}  // namespace helios::exec
