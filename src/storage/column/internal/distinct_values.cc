#include "storage/column/internal/distinct_values.h"

#include <algorithm>
#include <array>
#include <bit>
#include <numeric>

#include "common/base/hash.h"

namespace helios::column {
namespace {

uint64_t HashOf(const StringRef& value) {
  if (!value.is_inline()) return HashBytes(value.view());
  const auto words = std::bit_cast<WideValue>(value);
  const auto product = static_cast<unsigned __int128>(words.low ^ 0x9e3779b97f4a7c15) *
                       (words.high ^ 0xbf58476d1ce4e5b9);
  return static_cast<uint64_t>(product ^ product >> 64);
}
uint64_t HashOf(const WideValue& value) { return HashCombine(value.low, value.high); }
uint64_t HashOf(int64_t value) { return HashInt(static_cast<uint64_t>(value)); }

// A hash table with linear probing over the positions of the entries.
template <typename T>
class EntryTable {
 public:
  explicit EntryTable(size_t entries_max) {
    size_t slots = 64;
    while (slots < 2 * entries_max) slots *= 2;
    slots_.resize(slots);
  }

  // The position of the value among `entries`, which it joins if it is new.
  size_t Find(const T& value, std::vector<T>* entries) {
    const uint64_t hash = HashOf(value);
    const auto tag = static_cast<uint32_t>(hash >> 32);
    for (size_t slot = hash & (slots_.size() - 1);; slot = (slot + 1) & (slots_.size() - 1)) {
      Slot& place = slots_[slot];
      if (place.entry_after == 0) {
        entries->push_back(value);
        place = {tag, static_cast<uint32_t>(entries->size())};
        return entries->size() - 1;
      }
      if (place.tag == tag && (*entries)[place.entry_after - 1] == value) {
        return place.entry_after - 1;
      }
    }
  }

 private:
  struct Slot {
    uint32_t tag = 0;
    uint32_t entry_after = 0;  // The position plus 1; 0 is an empty slot.
  };
  std::vector<Slot> slots_;
};

// A column without repetitions shows that early.
bool IsHopeless(size_t row, size_t entry_count, size_t entries_max, size_t row_count) {
  constexpr size_t kSampleRows = 1024;
  return entry_count > entries_max ||
         (row == kSampleRows && entry_count * 8 > kSampleRows * 7 && entries_max < row_count);
}

template <typename T>
[[gnu::flatten]] bool FindAll(std::span<const T> values, std::span<const uint8_t> nulls,
                              size_t entries_max, DistinctValues<T>* out) {
  EntryTable<T> table(entries_max + 1);
  out->entries.clear();
  out->codes.resize(values.size());
  for (size_t row = 0; row < values.size(); ++row) {
    if (!nulls.empty() && nulls[row] != 0) {
      out->codes[row] = -1;
      continue;
    }
    out->codes[row] = static_cast<int64_t>(table.Find(values[row], &out->entries));
    if (IsHopeless(row, out->entries.size(), entries_max, values.size())) return false;
  }
  if (nulls.empty()) return true;
  for (int64_t& code : out->codes) {
    if (code < 0) code = static_cast<int64_t>(out->entries.size());
  }
  return true;
}

// For values close to the first one, without hashes and sorting. False: others are among them.
bool FindNear(std::span<const int64_t> values, DistinctValues<int64_t>* out) {
  constexpr int64_t kReach = 256;
  if (values.empty() || values[0] < INT64_MIN + kReach || values[0] > INT64_MAX - kReach)
    return false;
  const int64_t base = values[0] - kReach;
  std::array<uint16_t, 2 * kReach> codes{};
  for (const int64_t value : values) {
    const uint64_t place = static_cast<uint64_t>(value) - static_cast<uint64_t>(base);
    if (place >= codes.size()) return false;
    codes[place] = 1;
  }
  out->entries.clear();
  for (int64_t place = 0; place < 2 * kReach; ++place) {
    if (codes[place] == 0) continue;
    codes[place] = static_cast<uint16_t>(out->entries.size());
    out->entries.push_back(base + place);
  }
  out->codes.resize(values.size());
  std::ranges::transform(values, out->codes.begin(),
                         [&](int64_t value) { return codes[value - base]; });
  return true;
}

}  // namespace

bool FindDistinct(std::span<const StringRef> strings, std::span<const uint8_t> nulls,
                  size_t entries_max, DistinctValues<StringRef>* out) {
  return FindAll(strings, nulls, entries_max, out);
}

bool FindDistinct(std::span<const WideValue> values, size_t entries_max,
                  DistinctValues<WideValue>* out) {
  return FindAll(values, {}, entries_max, out);
}

bool FindDistinct(std::span<const int64_t> values, size_t entries_max,
                  DistinctValues<int64_t>* out) {
  if (FindNear(values, out)) return out->entries.size() <= entries_max;
  if (!FindAll(values, {}, entries_max, out)) return false;
  std::vector<int64_t> order(out->entries.size());
  std::iota(order.begin(), order.end(), 0);
  std::sort(order.begin(), order.end(),
            [&](int64_t left, int64_t right) { return out->entries[left] < out->entries[right]; });
  std::vector<int64_t> code_of(order.size());
  std::vector<int64_t> sorted(order.size());
  for (size_t code = 0; code < order.size(); ++code) {
    code_of[order[code]] = static_cast<int64_t>(code);
    sorted[code] = out->entries[order[code]];
  }
  out->entries = std::move(sorted);
  for (int64_t& code : out->codes) code = code_of[code];
  return true;
}

}  // namespace helios::column
