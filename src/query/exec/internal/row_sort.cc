// A radix sort, one key at a time:
// 1. Each item gets a code of 64 bits in the order of its value.
// 2. The items are distributed by the highest bits in which their codes differ, and each heap
// again,
//    until the heaps are small enough for insertion.
// 3. Items with equal codes go on with the rest of that value, or with the next key.
#include "query/exec/internal/row_sort.h"

#include <algorithm>
#include <atomic>
#include <bit>

#include "common/base/codec.h"
#include "common/types/datetime/datetime.h"
#include "common/types/numeric/wide.h"
#include "common/types/order_code.h"
#include "common/types/text.h"

namespace helios::exec {

namespace {

using Items = std::span<SortItem>;

constexpr size_t kInsertedItemsMax = 16;
constexpr size_t kSharedItemsMin = 16384;
constexpr int kDigitBitsMax = 11;
// A code holds seven bytes of a string, and in the eighth how many there are. 8: more follow.
constexpr uint32_t kCodedBytes = 7;
// Strings that agree in so many bytes are compared, which bounds the recursion.
constexpr uint32_t kComparedFrom = 20 * kCodedBytes;

uint64_t CodeOfBytes(std::string_view bytes) {
  if (bytes.size() > kCodedBytes)
    return (LoadBigEndian<uint64_t>(bytes.data()) & ~uint64_t{0xff}) | (kCodedBytes + 1);
  uint64_t code = bytes.size();
  for (size_t i = 0; i < bytes.size(); ++i)
    code |= uint64_t{static_cast<uint8_t>(bytes[i])} << (56 - 8 * i);
  return code;
}

const StringRef& StringAt(const char* place) { return *reinterpret_cast<const StringRef*>(place); }

// Thread safety: calls for items that do not overlap, from any thread.
class RadixSort {
 public:
  RadixSort(const RowLayout& layout, std::span<const SortColumn> keys, Items items,
            WorkerPool* workers)
      : layout_(layout),
        keys_(keys),
        items_(items),
        aside_(std::make_unique_for_overwrite<SortItem[]>(items.size())),
        workers_(workers) {}

  // Requires: the items agree in the keys before.
  void SortFrom(Items items, size_t key) const {
    if (items.size() < 2 || key == keys_.size()) return;
    SortValues(items, {key, 0});
  }

 private:
  // What the codes are of. Equal codes need another look at the key unless they are exact.
  enum class Coding : uint8_t { kExact, kBytes, kRough };
  struct Level {
    size_t key;
    uint32_t first_byte;
    Coding coding = Coding::kExact;
  };

  template <typename Work>
  void InSlices(size_t count, size_t item_count, const Work& work) const {
    if (workers_ == nullptr || item_count < kSharedItemsMin) return work(0, count);
    const size_t slice_count = std::min(count, 16 * workers_->worker_count());
    HELIOS_CHECK(workers_
                     ->Run(slice_count,
                           [&](size_t slice) {
                             work(count * slice / slice_count, count * (slice + 1) / slice_count);
                             return Status::Ok();
                           })
                     .ok());
  }

  // Gives each item the code of its value. Those with NULL are sorted to their end, and taken off.
  template <typename Coder>
  void Fill(Items* items, size_t key, Coder coder) const {
    constexpr size_t kAhead = 12;
    const SortColumn by = keys_[key];
    const uint32_t offset = layout_.columns[by.column].offset;
    const uint64_t flip = by.order.descending ? UINT64_MAX : 0;
    const auto is_null = [at = layout_.null_offset + by.column / 8, bit = 1 << by.column % 8](
                             const SortItem& item) { return (item.row[at] & bit) != 0; };
    std::atomic<bool> has_nulls = false;
    InSlices(items->size(), items->size(),
             [=, &has_nulls, all = items->data()](size_t first, size_t end) {
               bool saw_null = false;
               for (size_t i = first; i < end; ++i) {
                 __builtin_prefetch(all[std::min(i + kAhead, end - 1)].row + offset);
                 if (is_null(all[i])) {
                   saw_null = true;
                 } else {
                   all[i].code = coder(all[i].row + offset) ^ flip;
                 }
               }
               if (saw_null) has_nulls = true;
             });
    if (!has_nulls) return;
    const auto middle = std::stable_partition(
        items->begin(), items->end(),
        [&](const SortItem& item) { return is_null(item) == by.order.nulls_first; });
    const Items front(items->begin(), middle), back(middle, items->end());
    SortFrom(by.order.nulls_first ? front : back, key + 1);
    *items = by.order.nulls_first ? back : front;
  }

  Coding FillNumerics(Items* items, size_t key) const {
    // Coefficients of one scale will do. That of the first row is a guess.
    const uint32_t column = keys_[key].column;
    const auto first = std::ranges::find_if(
        *items, [&](const SortItem& item) { return !layout_.IsNull(item.row, column); });
    SmallNumeric guess = {};
    if (first != items->end())
      DecodeSmallNumeric(StringAt(first->row + layout_.columns[column].offset), &guess);
    std::atomic<bool> are_mixed = false;
    Fill(items, key, [&are_mixed, scale = guess.scale](const char* place) {
      SmallNumeric small = {};
      if ((!DecodeSmallNumeric(StringAt(place), &small) || small.scale != scale) && !are_mixed)
        are_mixed = true;
      return OrderCodeOf(small.coefficient);
    });
    if (!are_mixed) return Coding::kExact;
    Fill(items, key, [](const char* place) { return RoughOrderCodeOf(StringAt(place)); });
    return Coding::kRough;
  }

  void SortValues(Items items, Level level) const {
    const RowLayout::Column& column = layout_.columns[keys_[level.key].column];
    const Oid type = column.type.oid;
    if (WithOrderCoder(type, column.physical,
                       [&](auto coder) { Fill(&items, level.key, coder); })) {
      return SortByCodes(items, level);
    }
    level.coding = Coding::kRough;
    if (type == type_oid::kNumeric) {
      level.coding = FillNumerics(&items, level.key);
    } else if (type == type_oid::kInterval) {
      Fill(&items, level.key, [](const char* place) {
        return OrderCodeOf(
            static_cast<double>(IntervalSpan(*reinterpret_cast<const Interval*>(place))));
      });
    } else if ((IsBitwiseEqual(type, column.physical) || type == type_oid::kBpchar) &&
               level.first_byte < kComparedFrom) {
      level.coding = Coding::kBytes;
      Fill(&items, level.key, [type, level](const char* place) {
        const std::string_view bytes =
            type == type_oid::kUuid ? std::string_view(place, 16) : StringAt(place).view();
        return CodeOfBytes((type == type_oid::kBpchar ? TrimTrailingBlanks(bytes) : bytes)
                               .substr(level.first_byte));
      });
    } else {
      Fill(&items, level.key, [](const char*) { return uint64_t{0}; });
    }
    SortByCodes(items, level);
  }

  void SortByComparison(Items items, size_t key) const {
    const RowLayout::Column& column = layout_.columns[keys_[key].column];
    const auto less = [compare = CompareFunctionOf(column.type.oid, column.physical),
                       offset = column.offset, descends = keys_[key].order.descending](
                          const SortItem& a, const SortItem& b) {
      const int order = compare(a.row + offset, b.row + offset);
      return descends ? order > 0 : order < 0;
    };
    if (!std::ranges::is_sorted(items, less)) std::ranges::stable_sort(items, less);
    if (key + 1 < keys_.size()) ForEachTie(items, less, [&](Items tie) { SortFrom(tie, key + 1); });
  }

  template <typename Less, typename Visit>
  static void ForEachTie(Items items, const Less& less, const Visit& visit) {
    for (size_t first = 0, end = 1; end <= items.size(); ++end) {
      if (end < items.size() && !less(items[first], items[end])) continue;
      if (end - first > 1) visit(items.subspan(first, end - first));
      first = end;
    }
  }

  // Requires: the codes ascend.
  void SortTies(Items items, Level level) const {
    if (level.coding == Coding::kExact && level.key + 1 == keys_.size()) return;
    ForEachTie(
        items, [](const SortItem& a, const SortItem& b) { return a.code < b.code; },
        [&](Items tie) {
          const auto byte_count =
              static_cast<uint8_t>(keys_[level.key].order.descending ? ~tie[0].code : tie[0].code);
          if (level.coding == Coding::kRough) {
            SortByComparison(tie, level.key);
          } else if (level.coding == Coding::kBytes && byte_count > kCodedBytes) {
            SortValues(tie, {level.key, level.first_byte + kCodedBytes});
          } else {
            SortFrom(tie, level.key + 1);
          }
        });
  }

  void SortByCodes(Items items, Level level) const {
    SortCodes(items);

    if (workers_ == nullptr || items.size() < kSharedItemsMin) return SortTies(items, level);
    std::vector<size_t> ends = {0};  // Slices end where the code changes.
    while (ends.back() < items.size()) {
      const uint64_t last =
          items[std::min(ends.back() + kSharedItemsMin / 4, items.size() - 1)].code;
      ends.push_back(std::ranges::upper_bound(items, last, {}, &SortItem::code) - items.begin());
    }
    InSlices(ends.size() - 1, items.size(), [&](size_t first, size_t end) {
      SortTies(items.subspan(ends[first], ends[end] - ends[first]), level);
    });
  }

  static void InsertEach(Items items) {
    for (size_t next = 1; next < items.size(); ++next) {
      const SortItem item = items[next];
      size_t at = next;
      for (; at > 0 && items[at - 1].code > item.code; --at) items[at] = items[at - 1];
      items[at] = item;
    }
  }

  void SortCodes(Items items) const {
    if (items.size() <= kInsertedItemsMax) return InsertEach(items);
    if (std::ranges::is_sorted(items, {}, &SortItem::code)) return;
    uint64_t least = UINT64_MAX, greatest = 0;
    for (const SortItem& item : items) {
      least = std::min(least, item.code);
      greatest = std::max(greatest, item.code);
    }
    const int digit_bits =
        std::min(static_cast<int>(std::bit_width(items.size())) + 1, kDigitBitsMax);
    const int shift = std::max(static_cast<int>(std::bit_width(greatest - least)) - digit_bits, 0);
    const size_t digit_count = ((greatest - least) >> shift) + 1;
    size_t begins[(1 << kDigitBitsMax) + 2];
    std::fill_n(begins, digit_count + 2, 0);
    for (const SortItem& item : items) ++begins[((item.code - least) >> shift) + 2];
    size_t largest = 0;
    for (size_t digit = 2; digit < digit_count + 2; ++digit) {
      largest = std::max(largest, begins[digit]);
      begins[digit] += begins[digit - 1];
    }
    SortItem* const aside = aside_.get() + (items.data() - items_.data());
    for (const SortItem& item : items) aside[begins[((item.code - least) >> shift) + 1]++] = item;
    InSlices(digit_count, items.size(), [&](size_t first, size_t end) {
      const Items slice = items.subspan(begins[first], begins[end] - begins[first]);
      std::copy_n(aside + begins[first], slice.size(), slice.data());
      if (shift == 0) return;
      for (size_t digit = first; digit < end && largest > kInsertedItemsMax; ++digit) {
        const size_t count = begins[digit + 1] - begins[digit];
        if (count > kInsertedItemsMax) SortCodes(items.subspan(begins[digit], count));
      }
      InsertEach(slice);
    });
  }

  const RowLayout& layout_;
  const std::span<const SortColumn> keys_;
  const Items items_;
  const std::unique_ptr<SortItem[]> aside_;
  WorkerPool* const workers_;
};

}  // namespace

void SortRows(const RowLayout& layout, std::span<const SortColumn> keys, std::span<SortItem> items,
              WorkerPool* workers) {
  RadixSort(layout, keys, items, workers).SortFrom(items, 0);
}

}  // namespace helios::exec
