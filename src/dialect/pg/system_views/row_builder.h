#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/catalog/snapshot.h"
#include "common/types/value.h"
#include "common/types/vector.h"

namespace helios::compute {

// How many columns of a table, from the first on, are never NULL: as in PostgreSQL those before the
// first value of variable length. Those of views may all be.
size_t NeverNullCount(const catalog::SystemTable& table);

// Collects rows of a system table. A generator sets columns by their names, in any order, then
// calls End; the others have their default, which is 0, false or an empty name where they are never
// NULL, else NULL. Only the columns asked for are kept.
//
// Names are string literals: each is looked up once, after that its address says which column it
// is. Thread safety: none.
class SystemRowBuilder {
 public:
  // `equal`: (column, value) pairs that the reader will compare anyway; see Wants.
  SystemRowBuilder(const catalog::SystemTable& table, std::span<const uint32_t> columns,
                   std::span<const std::pair<uint32_t, Value>> equal);

  // False when the reader asks for another value of this oid column: the row may be left out.
  bool Wants(std::string_view column, Oid value) const;
  // The one value that the reader asks for in an oid column, or in a column of names; none: any.
  std::optional<Oid> Wanted(std::string_view column) const;
  std::optional<std::string_view> WantedName(std::string_view column) const;
  // A comparison with NULL holds for no row.
  bool WantsNothing() const { return wants_nothing_; }
  // Whether the reader looks at the column: else any value will do.
  template <size_t size>
  bool Reads(const char (&column)[size]) {
    return OutputOf(column) >= 0;
  }

  // Whether the reader expects the catalogs of PostgreSQL 18.
  bool is_version_18 = false;

  // Columns of counts and of durations are 0 by default from now on, and not NULL.
  void CountFromZero();

  // Numbers fit any column of numbers, a char is a "char" (0: the empty one), texts stand for every
  // other type that is kept as bytes, and lists for arrays. Requires: the column is of that kind.
  template <size_t size, typename T>
  void Set(const char (&column)[size], const T& value) {
    const int output = OutputOf(column);
    if (output < 0) return;
    set_in_[output] = row_count_;
    Vector& vector = chunks_.back().column(output);
    if constexpr (std::same_as<T, char>) {
      vector.SetString(row_, value == 0 ? std::string_view() : std::string_view(&value, 1));
    } else if constexpr (std::integral<T> || std::floating_point<T>) {
      SetNumber(value, &vector);
    } else if constexpr (std::convertible_to<const T&, std::string_view>) {
      vector.SetString(row_, value);
    } else if constexpr (sizeof(T) == 16 && std::is_trivially_copyable_v<T>) {
      vector.Set<T>(row_, value);  // Interval and the like.
    } else {
      vector.SetString(row_, EncodeList(value, vector.type()));
    }
  }
  // An empty text, or time 0, is NULL.
  template <size_t size, typename T>
  void SetOrNull(const char (&column)[size], const T& value) {
    if constexpr (std::convertible_to<const T&, std::string_view>) {
      if (!std::string_view(value).empty()) Set(column, value);
    } else {
      if (value != T()) Set(column, value);
    }
  }
  template <size_t size>
  void SetNull(const char (&column)[size]) {
    const int output = OutputOf(column);
    if (output < 0) return;
    set_in_[output] = row_count_;
    chunks_.back().column(output).SetNull(row_);
  }
  // For who knows columns only by their place in table(). Requires: the value is of its type.
  void SetValue(size_t column_index, const Value& value);
  void End();

  const catalog::SystemTable& table() const { return table_; }

  std::vector<Chunk> Take() { return std::move(chunks_); }

 private:
  enum class Default : uint8_t { kNull, kZero, kEmpty };
  struct Known {
    const char* name = nullptr;
    int output = -1;
  };

  // Where the column goes; -1: it is not kept.
  int OutputOf(const char* column) {
    if (!in_row_) BeginRow();
    const size_t slot = (reinterpret_cast<uintptr_t>(column) * 0x9e3779b97f4a7c15u) >> 56;
    return known_[slot].name == column ? known_[slot].output : FindOutput(column, slot);
  }
  int FindOutput(const char* column, size_t slot);
  void BeginRow();
  template <typename T>
  void SetNumber(T value, Vector* vector) {
    switch (vector->physical()) {
      case PhysicalType::kBool:
        return vector->Set<uint8_t>(row_, value != 0 ? 1 : 0);
      case PhysicalType::kInt16:
        return vector->Set<int16_t>(row_, static_cast<int16_t>(value));
      case PhysicalType::kInt32:
        return vector->Set<int32_t>(row_, static_cast<int32_t>(value));
      case PhysicalType::kInt64:
        return vector->Set<int64_t>(row_, static_cast<int64_t>(value));
      case PhysicalType::kFloat32:
        return vector->Set<float>(row_, static_cast<float>(value));
      case PhysicalType::kFloat64:
        return vector->Set<double>(row_, static_cast<double>(value));
      default:
        HELIOS_CHECK(false);
    }
  }
  static std::string EncodeList(const std::vector<int16_t>& values, const SqlType& type);
  static std::string EncodeList(const std::vector<Oid>& values, const SqlType& type);
  static std::string EncodeList(const std::vector<std::string>& values, const SqlType& type);

  const catalog::SystemTable& table_;
  std::vector<int> outputs_;  // By table column.
  std::vector<SqlType> types_;
  std::vector<std::pair<uint32_t, Oid>> wanted_;
  std::vector<std::pair<uint32_t, std::string>> wanted_names_;
  bool wants_nothing_ = false;
  std::array<Known, 256> known_;
  std::vector<Default> defaults_;  // By output.
  std::vector<size_t> set_in_;     // By output: the row in which it was set last.
  std::vector<Chunk> chunks_;
  bool in_row_ = false;
  size_t row_ = 0;                                     // In the chunk.
  size_t row_count_ = 0;                               // With the present row.
  std::vector<std::pair<uint32_t, uint32_t>> copies_;  // Columns asked for twice: (from, to).
};

}  // namespace helios::compute
