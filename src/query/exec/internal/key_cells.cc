#include "query/exec/internal/key_cells.h"

#include <algorithm>

#include "common/types/numeric/scaled.h"

namespace helios::exec {

namespace {

constexpr uint64_t kCellCountMax = uint64_t{1} << 21;
// Each row that was seen pays for clearing so many cells.
constexpr uint64_t kCellsOfRow = 16;

// False: a value lies outside.
template <typename T>
bool SubtractLeast(const Vector& values, size_t row_count, int64_t least, uint32_t width,
                   uint32_t* __restrict codes) {
  using Unsigned = std::conditional_t<sizeof(T) == 8, uint64_t, uint32_t>;
  const T* __restrict const data = values.Data<T>();
  Unsigned outside = 0;
  const auto code_of = [&outside, least, width](T value) {
    const Unsigned distance = static_cast<Unsigned>(value) - static_cast<Unsigned>(least);
    outside |= distance >= width ? 1 : 0;
    return static_cast<uint32_t>(distance + 1);
  };
  if (!values.validity().AllValid() || values.is_constant()) {
    for (size_t row = 0; row < row_count; ++row)
      codes[row] = values.IsNull(row) ? 0 : code_of(values.At<T>(row));
  } else if (values.kind() == VectorKind::kFlat) {
    for (size_t row = 0; row < row_count; ++row) codes[row] = code_of(data[row]);
  } else {
    const SelectionIndex* const positions = values.selection()->data();
    for (size_t row = 0; row < row_count; ++row) codes[row] = code_of(data[positions[row]]);
  }
  return outside == 0;
}

}  // namespace

template <typename T>
bool KeyCells::FindInRange(const Vector& values, size_t row_count, Key* key, uint32_t* codes) {
  if (SubtractLeast<T>(values, row_count, key->least, key->code_count - 1, codes)) return true;
  const bool is_first = key->code_count == 1;
  __int128 least = is_first ? INT64_MAX : key->least;
  __int128 greatest = is_first ? INT64_MIN : least + key->code_count - 2;
  for (size_t row = 0; row < row_count; ++row) {
    if (values.IsNull(row)) continue;
    least = std::min<__int128>(least, values.At<T>(row));
    greatest = std::max<__int128>(greatest, values.At<T>(row));
  }
  // With room on both sides, so that keys which keep rising widen it ever more rarely.
  const __int128 room = (greatest - least) / (is_first ? 64 : 4);
  cells_.clear();
  if (greatest - least + 2 * room >= kCellCountMax) return false;
  key->least = static_cast<int64_t>(least - room);
  key->code_count = static_cast<uint32_t>(greatest - least + 2 * room + 2);
  return SubtractLeast<T>(values, row_count, key->least, key->code_count - 1, codes);
}

bool KeyCells::FindCodes(const Vector& values, size_t row_count, Key* key, uint32_t* codes) {
  if (const int32_t scale = IsScaled(values) ? ScaleOf(values) : -1; scale != key->scale) {
    *key = {.scale = scale};
    cells_.clear();
  }
  if (key->table == nullptr) {
    using enum PhysicalType;
    const PhysicalType physical = values.physical();
    if ((physical == kBool && FindInRange<uint8_t>(values, row_count, key, codes)) ||
        (physical == kInt16 && FindInRange<int16_t>(values, row_count, key, codes)) ||
        (physical == kInt32 && FindInRange<int32_t>(values, row_count, key, codes)) ||
        (physical == kInt64 && FindInRange<int64_t>(values, row_count, key, codes))) {
      return true;
    }
    key->table = std::make_unique<ValueCodes>();
    key->code_count = 1;
    cells_.clear();
  }
  if (!key->table->Find(values, row_count, codes)) return false;
  if (const uint32_t count = key->table->code_count(); count > key->code_count) {
    key->code_count = count + count / 4;
    cells_.clear();
  }
  return true;
}

bool KeyCells::Find(std::span<const Vector* const> keys, size_t row_count, uint32_t* indexes) {
  seen_count_ += row_count;
  if (is_given_up_ || keys.empty() || seen_count_ <= kVectorRowsMax) return false;
  keys_.resize(keys.size());
  uint64_t cell_count = 1;
  for (size_t i = 0; i < keys.size(); ++i) {
    uint32_t codes[kVectorRowsMax];
    if (!FindCodes(*keys[i], row_count, &keys_[i], i == 0 ? indexes : codes) ||
        cell_count * keys_[i].code_count > kCellCountMax) {
      GiveUp();
      return false;
    }
    const auto stride = static_cast<uint32_t>(cell_count);
    for (size_t row = 0; i > 0 && row < row_count; ++row) indexes[row] += codes[row] * stride;
    cell_count *= keys_[i].code_count;
  }
  if (!cells_.empty()) return true;
  if (made_cell_count_ + cell_count > seen_count_ * kCellsOfRow) return false;
  // They must not take the last memory.
  const size_t bytes = cell_count * sizeof(char*);
  if (tracker_->WouldExceed(8 * bytes) || !reservation_.Resize(bytes).ok()) {
    GiveUp();
    return false;
  }
  made_cell_count_ += cell_count;
  cells_.assign(cell_count, nullptr);
  return true;
}

void KeyCells::GiveUp() {
  is_given_up_ = true;
  keys_.clear();
  cells_ = std::vector<char*>();
  reservation_.ReleaseAll();
}

}  // namespace helios::exec
