#include "query/exec/internal/value_codes.h"

#include <bit>

#include "common/base/hash.h"

namespace helios::exec {

uint32_t ValueCodes::Add(size_t slot, const Bits& value) {
  if (values_.size() == kVectorRowsMax) return 0;
  slots_[slot] = static_cast<uint16_t>(values_.size());
  values_.push_back(value);
  return slots_[slot];
}

uint32_t ValueCodes::FindLong(const StringRef& value) {
  constexpr size_t kValueBytesMax = 128;
  if (value.size() > kValueBytesMax) return 0;
  size_t slot = HashBytes(value.view()) >> (64 - kSlotBits);
  for (; slots_[slot] != 0; slot = (slot + 1) % slots_.size()) {
    if (std::bit_cast<StringRef>(values_[slots_[slot]]) == value) return slots_[slot];
  }
  return Add(slot, std::bit_cast<Bits>(StringRef(strings_.Copy(value.view()))));
}

template <size_t kWidth>
bool ValueCodes::FindOfWidth(const Vector& values, size_t row_count, uint32_t* codes) {
  const bool are_strings =
      kWidth == sizeof(StringRef) && values.physical() == PhysicalType::kVarlen;
  const bool is_plain = values.validity().AllValid() && values.kind() == VectorKind::kFlat;
  constexpr size_t kAhead = 16;
  const char* const data = values.RawData();
  const uint16_t* const slots = slots_.data();
  for (size_t row = 0; row < row_count; ++row) {
    if (!is_plain && values.IsNull(row)) {
      codes[row] = 0;
      continue;
    }
    Bits bits = {};
    std::memcpy(&bits, data + (is_plain ? row : values.Position(row)) * kWidth, kWidth);
    uint32_t code = 0;
    if (are_strings && !std::bit_cast<StringRef>(bits).is_inline()) {
      if (is_plain && row + kAhead < row_count)
        __builtin_prefetch(values.Data<StringRef>()[row + kAhead].data());
      code = FindLong(std::bit_cast<StringRef>(bits));
    } else {
      const uint64_t mixed = bits[0] + bits[1] * 0xff51afd7ed558ccd;
      size_t slot = (mixed ^ mixed >> 32) * 0x9e3779b97f4a7c15 >> (64 - kSlotBits);
      for (code = slots[slot];
           code != 0 && (values_[code][0] != bits[0] || values_[code][1] != bits[1]);
           code = slots[slot]) {
        slot = (slot + 1) % (1 << kSlotBits);
      }
      if (code == 0) code = Add(slot, bits);
    }
    if (code == 0) return false;
    codes[row] = code;
  }
  return true;
}

bool ValueCodes::FindEach(const Vector& values, size_t row_count, uint32_t* codes) {
  const size_t width = PhysicalWidth(values.physical());
  if (width == 16) return FindOfWidth<16>(values, row_count, codes);
  if (width == 8) return FindOfWidth<8>(values, row_count, codes);
  return width == 4 && FindOfWidth<4>(values, row_count, codes);
}

bool ValueCodes::Find(const Vector& values, size_t row_count, uint32_t* codes) {
  const size_t entry_count = values.entry_count();
  if (entry_count == 0 || (entry_count > row_count && values.dictionary() != dictionary_)) {
    return FindEach(values, row_count, codes);
  }
  if (values.dictionary() != dictionary_) {
    dictionary_ = nullptr;
    codes_of_entries_.resize(entry_count);
    if (!FindEach(values.Entries(), entry_count, codes_of_entries_.data())) return false;
    dictionary_ = values.dictionary();
  }
  const SelectionIndex* const shown = values.selection()->data();
  const uint32_t* const known = codes_of_entries_.data();
  for (size_t row = 0; row < row_count; ++row) codes[row] = known[shown[row]];
  return true;
}

Vector ValueCodes::ListStrings(SqlType type) const {
  Vector strings(type, PhysicalType::kVarlen, values_.size());
  for (size_t code = 0; code < values_.size(); ++code)
    strings.SetString(code, std::bit_cast<StringRef>(values_[code]).view());
  strings.SetNull(0);
  return strings;
}

}  // namespace helios::exec
