// How a list of integers is stored is decided by trying: nobody can tell beforehand what ZSTD makes
// of a list, and packing is cheap. Only packed vectors choose by their ranges whether they store
// differences.

#include "storage/column/internal/integer_encoder.h"

#include <algorithm>

#include "common/base/wide_loops.h"
#include "common/types/vector.h"
#include "storage/column/internal/bit_packing.h"
#include "storage/column/internal/integer_format.h"
#include "storage/column/internal/integer_stream.h"

namespace helios::column {
namespace {

constexpr size_t kVarintsMax = 64;

uint64_t Difference(int64_t left, int64_t right) {
  return static_cast<uint64_t>(left) - static_cast<uint64_t>(right);
}

struct Range {
  int64_t min = 0;
  int64_t max = 0;
  uint32_t width() const { return BitWidth(Difference(max, min)); }
};

HELIOS_WIDE_LOOPS Range RangeOf(std::span<const int64_t> values) {
  Range range{values[0], values[0]};
  for (const int64_t value : values) {
    range.min = std::min(range.min, value);
    range.max = std::max(range.max, value);
  }
  return range;
}

// Differences wrap around, which adding them up undoes.
HELIOS_WIDE_LOOPS Range DifferencesOf(std::span<const int64_t> values) {
  if (values.size() < 2) return {};
  Range range{INT64_MAX, INT64_MIN};
  for (size_t index = 1; index < values.size(); ++index) {
    const auto difference = static_cast<int64_t>(Difference(values[index], values[index - 1]));
    range.min = std::min(range.min, difference);
    range.max = std::max(range.max, difference);
  }
  return range;
}

HELIOS_WIDE_LOOPS size_t CountRuns(std::span<const int64_t> values) {
  size_t runs = 1;
  for (size_t index = 1; index < values.size(); ++index) {
    runs += values[index] != values[index - 1] ? 1 : 0;
  }
  return runs;
}

// Adding differences up costs more than all the rest: they have to save a quarter.
bool PaysAsDifferences(uint32_t difference_width, uint32_t width) {
  return difference_width * 4 <= width * 3 && difference_width < width;
}

std::string EncodePacked(std::span<const int64_t> values, SectionWriter* sections) {
  std::string out(1, static_cast<char>(IntegerForm::kPacked));
  std::string packed;
  uint64_t scratch[kVectorRowsMax];
  for (size_t first = 0; first < values.size(); first += kVectorRowsMax) {
    const auto vector = values.subspan(first, std::min(values.size() - first, kVectorRowsMax));
    const Range range = RangeOf(vector);
    const uint32_t width = range.width();
    // Mostly the first few show that they do not pay.
    Range differences = DifferencesOf(vector.first(std::min<size_t>(vector.size(), 32)));
    if (PaysAsDifferences(differences.width(), width)) differences = DifferencesOf(vector);
    if (!PaysAsDifferences(differences.width(), width)) {
      out.push_back(static_cast<char>(width));
      AppendVarint(&out, ToZigzag(static_cast<uint64_t>(range.min)));
      for (size_t index = 0; index < vector.size(); ++index) {
        scratch[index] = Difference(vector[index], range.min);
      }
      Pack(scratch, vector.size(), width, &packed);
      continue;
    }
    out.push_back(static_cast<char>(differences.width() | kDeltaBit));
    AppendVarint(&out, ToZigzag(Difference(vector[0], differences.min)));
    AppendVarint(&out, ToZigzag(static_cast<uint64_t>(differences.min)));
    scratch[0] = 0;
    for (size_t index = 1; index < vector.size(); ++index) {
      scratch[index] =
          Difference(vector[index], vector[index - 1]) - static_cast<uint64_t>(differences.min);
    }
    Pack(scratch, vector.size(), differences.width(), &packed);
  }
  sections->Append(packed, &out);
  return out;
}

std::string EncodeVarints(std::span<const int64_t> values) {
  std::string out(1, static_cast<char>(IntegerForm::kVarints));
  for (const int64_t value : values) AppendVarint(&out, ToZigzag(static_cast<uint64_t>(value)));
  return out;
}

// Each byte holds some digits, the first one lowest.
std::string PackDigits(std::span<const uint64_t> values, uint32_t radix) {
  const size_t digits = DigitsInByte(radix);
  std::string bytes((values.size() + digits - 1) / digits, '\0');
  for (size_t index = 0; index < bytes.size(); ++index) {
    const size_t begin = index * digits;
    uint32_t byte = 0;
    for (size_t at = std::min(begin + digits, values.size()); at > begin; --at) {
      byte = byte * radix + static_cast<uint32_t>(values[at - 1]);
    }
    bytes[index] = static_cast<char>(byte);
  }
  return bytes;
}

std::string PlaneOf(std::span<const uint64_t> values, uint32_t plane) {
  std::string bytes(values.size(), '\0');
  for (size_t index = 0; index < values.size(); ++index) {
    bytes[index] = static_cast<char>(values[index] >> (8 * plane));
  }
  return bytes;
}

// The values as ZSTD gets them: without signs, and small.
struct Reduced {
  bool is_delta;
  int64_t base;
  std::vector<uint64_t> values;
  uint64_t max;
};

Reduced Reduce(std::span<const int64_t> values, bool is_delta) {
  Reduced reduced{is_delta, is_delta ? values[0] : RangeOf(values).min, {}, 0};
  reduced.values.reserve(values.size());
  int64_t before = reduced.base;
  for (const int64_t value : values) {
    const uint64_t difference = Difference(value, before);
    reduced.values.push_back(is_delta ? ToZigzag(difference) : difference);
    reduced.max = std::max(reduced.max, reduced.values.back());
    if (is_delta) before = value;
  }
  return reduced;
}

std::string BeginForZstd(IntegerForm form, const Reduced& reduced, uint32_t parameter) {
  std::string out(1, static_cast<char>(form));
  out.push_back(reduced.is_delta ? 1 : 0);
  AppendVarint(&out, ToZigzag(static_cast<uint64_t>(reduced.base)));
  out.push_back(static_cast<char>(parameter));
  return out;
}

std::string EncodePlanes(const Reduced& reduced, SectionWriter* sections) {
  const uint32_t plane_count = (BitWidth(reduced.max) + 7) / 8;
  std::string out = BeginForZstd(IntegerForm::kPlanes, reduced, plane_count);
  for (uint32_t plane = 0; plane < plane_count; ++plane) {
    sections->AppendSymbols(PlaneOf(reduced.values, plane), &out);
  }
  return out;
}

std::string EncodeDigits(const Reduced& reduced, SectionWriter* sections) {
  const auto radix = static_cast<uint32_t>(reduced.max + 1);
  std::string out = BeginForZstd(IntegerForm::kDigits, reduced, radix);
  sections->AppendSymbols(PackDigits(reduced.values, radix), &out);
  return out;
}

std::string EncodeForZstd(std::span<const int64_t> values, bool is_delta, SectionWriter* sections) {
  const Reduced reduced = Reduce(values, is_delta);
  if (reduced.max == 0 || reduced.max >= kRadixMax) return EncodePlanes(reduced, sections);
  return sections->EncodeSmallest({[&] { return EncodePlanes(reduced, sections); },
                                   [&] { return EncodeDigits(reduced, sections); }});
}

std::string EncodeWithoutRuns(std::span<const int64_t> values, SectionWriter* sections) {
  if (values.size() <= kVarintsMax) {
    std::string varints = EncodeVarints(values);
    std::string packed = EncodePacked(values, sections);
    return varints.size() < packed.size() ? varints : packed;
  }
  if (!sections->uses_zstd()) return EncodePacked(values, sections);
  return sections->EncodeSmallest({[&] { return EncodePacked(values, sections); },
                                   [&] { return EncodeForZstd(values, false, sections); },
                                   [&] { return EncodeForZstd(values, true, sections); }});
}

std::string EncodeRuns(std::span<const int64_t> values, size_t run_count, SectionWriter* sections) {
  std::vector<int64_t> run_values;
  std::vector<int64_t> lengths;
  run_values.reserve(run_count);
  lengths.reserve(run_count);
  for (const int64_t value : values) {
    if (run_values.empty() || run_values.back() != value) {
      run_values.push_back(value);
      lengths.push_back(0);
    }
    ++lengths.back();
  }
  std::string out(1, static_cast<char>(IntegerForm::kRuns));
  AppendVarint(&out, run_count);
  out += EncodeWithoutRuns(run_values, sections);
  out += EncodeWithoutRuns(lengths, sections);
  return out;
}

}  // namespace

void EncodeIntegers(std::span<const int64_t> values, SectionWriter* sections, std::string* out) {
  if (values.empty()) {
    out->push_back(static_cast<char>(IntegerForm::kVarints));
    return;
  }
  const size_t run_count = CountRuns(values);
  if (run_count == 1 || run_count > values.size() / 3) {
    *out += EncodeWithoutRuns(values, sections);
    return;
  }
  *out += sections->EncodeSmallest({[&] { return EncodeWithoutRuns(values, sections); },
                                    [&] { return EncodeRuns(values, run_count, sections); }});
}

}  // namespace helios::column
