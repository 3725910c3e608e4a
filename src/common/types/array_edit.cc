#include "common/types/array_edit.h"

#include <algorithm>
#include <cstring>

#include "common/base/codec.h"
#include "common/types/array.h"

namespace helios {
namespace {

// Longer values are refused where they are built.
constexpr size_t kArrayBytesMax = 0x3fffffff;

template <typename T>
void Store(char* to, T value) {
  std::memcpy(to, &value, sizeof(value));
}

// Where the parts of an encoded array begin. array.cc has the format.
class Editor {
 public:
  Editor(const ArrayReader& array, std::string* bytes)
      : bytes_(*bytes),
        count_(array.size()),
        width_(array.element_physical() == PhysicalType::kVarlen
                   ? 0
                   : PhysicalWidth(array.element_physical())),
        has_nulls_(array.has_nulls()),
        nulls_at_(8 + 8 * static_cast<size_t>(array.dimension_count())) {}

  // An element that is there.
  void Set(size_t index, const Vector& value, size_t row) {
    const bool is_null = value.IsNull(row);
    if (has_nulls_) MarkNull(index, is_null);
    width_ == 0 ? SetBytes(index, is_null ? std::string_view() : value.View(row))
                : SetFixed(index, value, row);
    if (has_nulls_ && !is_null && !HasNullsFrom(index)) DropNulls();
  }

  // One more, in one dimension.
  void Append(const Vector& value, size_t row) {
    if (has_nulls_) {
      if (count_ % 8 == 0) bytes_.insert(nulls_at_ + count_ / 8, 1, '\0');
      ++count_;
      MarkNull(count_ - 1, value.IsNull(row));
    } else {
      ++count_;
    }
    Store(bytes_.data() + 8, static_cast<int32_t>(count_));
    if (width_ != 0) {
      bytes_.append(width_, '\0');
      SetFixed(count_ - 1, value, row);
      return;
    }
    const std::string_view added = value.IsNull(row) ? std::string_view() : value.View(row);
    const size_t end_at = ends_at() + 4 * (count_ - 1);  // Values begin here until now.
    const size_t value_bytes = bytes_.size() - end_at;
    bytes_.append(4, '\0').append(added);
    std::memmove(bytes_.data() + end_at + 4, bytes_.data() + end_at, value_bytes);
    Store(bytes_.data() + end_at, static_cast<uint32_t>(value_bytes + added.size()));
  }

 private:
  size_t ends_at() const { return nulls_at_ + (has_nulls_ ? (count_ + 7) / 8 : 0); }

  void SetFixed(size_t index, const Vector& value, size_t row) {
    char* const place = bytes_.data() + ends_at() + index * width_;
    if (value.IsNull(row)) {
      std::memset(place, 0, width_);
    } else {
      std::memcpy(place, value.RawData() + value.Position(row) * width_, width_);
    }
  }

  void SetBytes(size_t index, std::string_view value) {
    char* const ends = bytes_.data() + ends_at();
    const uint32_t begin = index == 0 ? 0 : LoadLittleEndian<uint32_t>(ends + 4 * (index - 1));
    const size_t old_bytes = LoadLittleEndian<uint32_t>(ends + 4 * index) - begin;
    if (old_bytes != value.size()) {
      const auto added = static_cast<uint32_t>(value.size() - old_bytes);  // Or fewer, modulo 2^32.
      for (size_t i = index; i < count_; ++i) {
        Store(ends + 4 * i, LoadLittleEndian<uint32_t>(ends + 4 * i) + added);
      }
    }
    bytes_.replace(ends_at() + 4 * count_ + begin, old_bytes, value);
  }

  void MarkNull(size_t index, bool is_null) {
    char& bits = bytes_[nulls_at_ + index / 8];
    const int bit = 1 << (index % 8);
    bits = static_cast<char>(is_null ? bits | bit : bits & ~bit);
  }
  // Loops fill arrays from the front: further NULLs are most likely behind `index`.
  bool HasNullsFrom(size_t index) const {
    const auto bits = std::string_view(bytes_).substr(nulls_at_, (count_ + 7) / 8);
    const auto is_set = [](char c) { return c != 0; };
    const auto middle = bits.begin() + static_cast<ptrdiff_t>(index / 8);
    return std::any_of(middle, bits.end(), is_set) || std::any_of(bits.begin(), middle, is_set);
  }
  // An array without NULLs has no bits for them, so that equal arrays have equal bytes.
  void DropNulls() {
    bytes_.erase(nulls_at_, (count_ + 7) / 8);
    bytes_[1] = 0;
    has_nulls_ = false;
  }

  std::string& bytes_;
  size_t count_;
  const size_t width_;  // Of fixed elements; 0: they have none.
  bool has_nulls_;
  const size_t nulls_at_;
};

}  // namespace

bool EditArrayElement(std::span<const int32_t> subscripts, const Vector& value, size_t row,
                      std::string* array) {
  const ArrayReader reader(*array);
  const size_t added_bytes =
      value.physical() == PhysicalType::kVarlen && !value.IsNull(row) ? value.View(row).size() : 0;
  if (reader.dimension_count() == 0 ||
      static_cast<size_t>(reader.dimension_count()) != subscripts.size() ||
      reader.element_physical() != value.physical() || (value.IsNull(row) && !reader.has_nulls()) ||
      array->size() + added_bytes + 32 > kArrayBytesMax) {
    return false;
  }
  const int64_t index = reader.IndexOf(subscripts.data());
  if (index >= 0) {
    Editor(reader, array).Set(static_cast<size_t>(index), value, row);
    return true;
  }
  const int64_t next = int64_t{reader.lower_bound(0)} + reader.dimension(0);
  if (subscripts.size() > 1 || subscripts[0] != next || next == INT32_MAX ||
      reader.size() >= kArrayElementsMax) {
    return false;
  }
  Editor(reader, array).Append(value, row);
  return true;
}

}  // namespace helios
