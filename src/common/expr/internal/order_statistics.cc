// Ranks are found as in Floyd and Rivest's SELECT: a sample gives two bounds that the wanted values
// most likely lie between. Values that equal a bound are only counted.
#include "common/expr/internal/order_statistics.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/hash.h"
#include "common/types/compare.h"
#include "common/types/numeric/numeric.h"
#include "common/types/order_code.h"

namespace helios::expr {
namespace {

// Copies the long strings among values that outlive their span.
class StringKeeper {
 public:
  explicit StringKeeper(const Vector& like)
      : has_strings_(like.physical() == PhysicalType::kVarlen) {}
  template <typename T>
  T Keep(const T& value) {
    if constexpr (std::is_same_v<T, StringRef>) {
      if (has_strings_ && !value.is_inline()) return StringRef(arena_.Copy(value.view()));
    }
    return value;
  }
  size_t byte_count() const { return arena_.allocated_bytes(); }

 private:
  const bool has_strings_;
  Arena arena_;
};

void StoreWide(const StringRef& value, size_t row, Vector* out) {
  if (out->physical() == PhysicalType::kVarlen) return out->SetString(row, value.view());
  const size_t width = PhysicalWidth(out->physical());
  std::memcpy(out->RawData() + row * width, &value, width);
  out->validity().SetValid(row);
}

template <typename T, typename Less>
class RankSelector {
 public:
  RankSelector(const ValueList& values, Less less, const Vector& like)
      : values_(values), less_(less), strings_(like) {}

  // In ascending order. The results live as long as this.
  Result<std::array<T, 2>> Select(size_t first, size_t count) {
    HELIOS_TRY(Narrow(first, count));
    std::array<T, 2> found{};
    for (size_t i = 0; i < count; ++i) {
      const size_t rank = first + i - below_count_;
      if (rank < low_count_ || rank - low_count_ >= between_.size()) {
        found[i] = rank < low_count_ ? low_ : high_;
      } else if (i == 0) {
        found[i] = Nth(between_, rank - low_count_);
      } else {
        found[i] = *std::min_element(between_.begin() + (rank - low_count_), between_.end(), less_);
      }
    }
    return found;
  }

 private:
  T Nth(std::vector<T>& values, size_t index) const {
    std::nth_element(values.begin(), values.begin() + index, values.end(), less_);
    return values[index];
  }

  Status Narrow(size_t first, size_t count) {
    constexpr size_t kSampledValuesMin = 512;
    if (values_.size() < kSampledValuesMin) {
      between_.reserve(values_.size());
      return values_.ForEachSpan<T>([this](std::span<const T> some) {
        for (const T& value : some) between_.push_back(strings_.Keep(value));
      });
    }
    HELIOS_TRY(std::vector<T> sample, DrawSample());
    const auto middle =
        static_cast<size_t>(static_cast<double>(first) / static_cast<double>(values_.size()) *
                            static_cast<double>(sample.size()));
    for (auto margin = static_cast<size_t>(1.3 * std::sqrt(sample.size()));; margin *= 3) {
      const bool has_low = middle >= margin;
      const bool has_high = middle + margin < sample.size();
      low_ = Nth(sample, has_low ? middle - margin : 0);
      high_ = Nth(sample, has_high ? middle + margin : sample.size() - 1);
      if (!has_low || !has_high) HELIOS_TRY(WidenToExtremes(!has_low, !has_high));
      HELIOS_TRY(const size_t within_count, Split());
      if (below_count_ <= first && first + count <= below_count_ + within_count)
        return Status::Ok();
    }
  }

  // The steps vary, so that a period in the values does not mislead.
  Result<std::vector<T>> DrawSample() {
    const auto stride = static_cast<size_t>(std::cbrt(values_.size()));
    std::vector<T> sample;
    size_t at = 0;
    HELIOS_TRY(values_.ForEachSpan<T>([&](std::span<const T> some) {
      for (; at < some.size(); at += stride + (HashInt(sample.size()) & 3)) {
        sample.push_back(strings_.Keep(some[at]));
      }
      at -= some.size();
    }));
    return sample;
  }

  Status WidenToExtremes(bool lowers, bool raises) {
    return values_.ForEachSpan<T>([&](std::span<const T> some) {
      for (const T& value : some) {
        if (lowers && less_(value, low_)) low_ = strings_.Keep(value);
        if (raises && less_(high_, value)) high_ = strings_.Keep(value);
      }
    });
  }

  // Returns how many values lie within the bounds, these included.
  Result<size_t> Split() {
    below_count_ = low_count_ = 0;
    between_.clear();
    size_t within_count = 0;
    HELIOS_TRY(values_.ForEachSpan<T>([&](std::span<const T> some) {
      const T low = low_;
      const T high = high_;
      size_t below_count = 0;
      for (const T& value : some) {
        const bool is_below = less_(value, low);
        below_count += is_below ? 1 : 0;
        if (is_below != less_(high, value)) continue;  // One branch, which is easy to predict.
        ++within_count;
        if (!less_(low, value)) {
          ++low_count_;
        } else if (less_(value, high)) {
          between_.push_back(strings_.Keep(value));
        }
      }
      below_count_ += below_count;
    }));
    return within_count;
  }

  const ValueList& values_;
  const Less less_;
  StringKeeper strings_;
  T low_{};
  T high_{};
  size_t below_count_ = 0;
  size_t low_count_ = 0;
  std::vector<T> between_;
};

// How often each value occurs, in a hash table with linear probing.
class Frequencies {
 public:
  struct Entry {
    StringRef value;
    uint64_t hash = 0;
    size_t first_index = 0;
    size_t count = 0;  // 0: the slot is free.
  };
  explicit Frequencies(const Vector& like)
      : equal_(EqualFunctionOf(like.type().oid, like.physical())), strings_(like), slots_(32) {}

  void Add(const StringRef& value, uint64_t hash, size_t index) {
    Entry& entry = Find(value, hash);
    if (entry.count++ > 0) return;
    entry = {strings_.Keep(value), hash, index, 1};
    if (++entry_count_ * 2 <= slots_.size()) return;
    for (const Entry& old : std::exchange(slots_, std::vector<Entry>(slots_.size() * 2))) {
      if (old.count > 0) Find(old.value, old.hash) = old;
    }
  }
  const std::vector<Entry>& slots() const { return slots_; }
  size_t entry_count() const { return entry_count_; }
  size_t byte_count() const { return slots_.size() * sizeof(Entry) + strings_.byte_count(); }

 private:
  Entry& Find(const StringRef& value, uint64_t hash) {
    for (size_t slot = hash;; ++slot) {
      Entry& entry = slots_[slot & (slots_.size() - 1)];
      if (entry.count == 0 || (entry.hash == hash && equal_(&entry.value, &value))) return entry;
    }
  }

  const EqualFunction equal_;
  StringKeeper strings_;
  std::vector<Entry> slots_;
  size_t entry_count_ = 0;
};

}  // namespace

Status SelectByRank(const ValueList& values, ListOrder order, size_t first, size_t count,
                    Vector* out) {
  if (order == ListOrder::kAsAdded) {
    size_t passed_count = 0;
    return values.ForEachSpan<StringRef>([&](std::span<const StringRef> some) {
      for (size_t i = 0; i < count; ++i) {
        if (const size_t at = first + i - passed_count; at < some.size())
          StoreWide(some[at], i, out);
      }
      passed_count += some.size();
    });
  }
  const bool descends = order == ListOrder::kDescending;
  const int32_t scale = values.FindScale();
  const auto select = [&]<typename T>(T /*type*/, auto less) -> Status {
    RankSelector<T, decltype(less)> selector(values, less, *out);
    HELIOS_TRY(const auto found,
               selector.Select(descends ? values.size() - first - count : first, count));
    for (size_t i = 0; i < count; ++i) {
      const T& value = found[descends ? count - 1 - i : i];
      if constexpr (std::is_same_v<T, StringRef>) {
        StoreWide(value, i, out);
      } else if (scale >= 0) {
        out->Set(i, EncodeSmallNumeric(static_cast<int64_t>(value), scale));
      } else {
        out->Set(i, value);
      }
    }
    return Status::Ok();
  };
  Status status;
  const auto select_numbers = [&]<typename Coder>(Coder coder) {
    status =
        select(typename Coder::Type(), [coder](auto a, auto b) { return coder(&a) < coder(&b); });
  };
  if (WithOrderCoder(out->type().oid, scale >= 0 ? PhysicalType::kInt64 : out->physical(),
                     select_numbers)) {
    return status;
  }
  return select(StringRef(),
                [compare = CompareFunctionOf(*out)](const StringRef& a, const StringRef& b) {
                  return compare(&a, &b) < 0;
                });
}

Status SelectMostFrequent(const ValueList& values, ListOrder order, size_t row, Vector* out) {
  // Many different values are counted in several passes, each with a range of their hashes.
  constexpr uint64_t kHashRange = uint64_t{1} << 16;
  const size_t table_bytes_max = std::max(size_t{4} << 20, values.CountBytes() / 4);
  const HashFunction hash_of = HashFunctionOf(out->type().oid, out->physical());
  const CompareFunction compare = CompareFunctionOf(*out);
  StringKeeper strings(*out);
  Frequencies::Entry best;
  const auto is_better = [&](const Frequencies::Entry& entry) {
    if (entry.count != best.count) return entry.count > best.count;
    if (order == ListOrder::kAsAdded) return entry.first_index < best.first_index;
    return (compare(&entry.value, &best.value) < 0) == (order == ListOrder::kAscending);
  };
  for (uint64_t begin = 0, width = kHashRange; begin < kHashRange;) {
    Frequencies frequencies(*out);
    const auto is_full = [&] {
      return width > 1 && frequencies.entry_count() > 1 &&
             frequencies.byte_count() > table_bytes_max;
    };
    size_t index = 0;
    HELIOS_TRY(values.ForEachSpan<StringRef>([&](std::span<const StringRef> some) {
      if (is_full()) return;
      for (const StringRef& value : some) {
        const uint64_t hash = hash_of(&value);
        if ((hash >> 48) - begin < width) frequencies.Add(value, hash, index);
        ++index;
      }
    }));
    if (is_full()) {
      width /= 2;
      continue;
    }
    for (const Frequencies::Entry& entry : frequencies.slots()) {
      if (entry.count > 0 && is_better(entry)) best = entry;
    }
    best.value = strings.Keep(best.value);
    begin += width;
  }
  StoreWide(best.value, row, out);
  return Status::Ok();
}

}  // namespace helios::expr
