#include "storage/column/internal/decimal_floats.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "storage/column/internal/bit_packing.h"

namespace helios::column {
namespace {

constexpr double kPowers[] = {1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,  1e8, 1e9,
                              1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18};
constexpr double kInverses[] = {1e-0,  1e-1,  1e-2,  1e-3,  1e-4,  1e-5,  1e-6,  1e-7,  1e-8, 1e-9,
                                1e-10, 1e-11, 1e-12, 1e-13, 1e-14, 1e-15, 1e-16, 1e-17, 1e-18};
static_assert(std::size(kPowers) == kDecimalExponentMax + 1);

constexpr size_t kSampleSize = 64;
constexpr double kIntegerMax = 2251799813685248.0;  // 2^51.
constexpr size_t kExceptionBits = 64 + 16;

double NumberOf(int64_t bits, PhysicalType physical) {
  if (physical == PhysicalType::kFloat64) return std::bit_cast<double>(bits);
  return std::bit_cast<float>(static_cast<uint32_t>(bits));
}

int64_t BitsOf(double number, PhysicalType physical) {
  if (physical == PhysicalType::kFloat64) return std::bit_cast<int64_t>(number);
  return std::bit_cast<uint32_t>(static_cast<float>(number));
}

// False: the number does not come back.
bool ToDecimal(int64_t bits, PhysicalType physical, DecimalForm form, int64_t* integer) {
  const double scaled =
      NumberOf(bits, physical) * kPowers[form.exponent()] * kInverses[form.factor()];
  if (!(std::fabs(scaled) < kIntegerMax)) return false;  // NaN is not either.
  *integer = std::llrint(scaled);
  return BitsOf(form.ToNumber(*integer), physical) == bits;
}

// Bits that the sample would take.
size_t CostOf(std::span<const int64_t> sample, PhysicalType physical, DecimalForm form) {
  int64_t min = INT64_MAX;
  int64_t max = INT64_MIN;
  size_t exceptions = 0;
  for (const int64_t bits : sample) {
    int64_t integer;
    if (!ToDecimal(bits, physical, form, &integer)) {
      ++exceptions;
      continue;
    }
    min = std::min(min, integer);
    max = std::max(max, integer);
  }
  const size_t width = min <= max ? BitWidth(static_cast<uint64_t>(max - min)) : 0;
  return (sample.size() - exceptions) * width + exceptions * kExceptionBits;
}

}  // namespace

DecimalForm::DecimalForm(uint8_t exponent, uint8_t factor)
    : exponent_(exponent),
      factor_(factor),
      power_(kPowers[factor]),
      inverse_(kInverses[exponent]) {}

bool FindDecimals(std::span<const int64_t> bits, PhysicalType physical, DecimalFloats* out) {
  std::vector<int64_t> sample;
  const size_t step = std::max<size_t>(bits.size() / kSampleSize, 1);
  for (size_t index = 0; index < bits.size(); index += step) sample.push_back(bits[index]);
  size_t best = ~size_t{0};
  for (uint8_t exponent = 0; exponent <= kDecimalExponentMax; ++exponent) {
    for (uint8_t factor = 0; factor <= exponent; ++factor) {
      const size_t cost = CostOf(sample, physical, {exponent, factor});
      if (cost >= best) continue;
      best = cost;
      out->form = {exponent, factor};
    }
  }
  const size_t plain_bits = 8 * PhysicalWidth(physical);
  if (best >= sample.size() * plain_bits / 8 * 7) return false;
  out->integers.reserve(bits.size());
  for (size_t index = 0; index < bits.size(); ++index) {
    int64_t integer;
    if (!ToDecimal(bits[index], physical, out->form, &integer)) {
      out->exception_rows.push_back(static_cast<int64_t>(index));
      out->exception_bits.push_back(bits[index]);
      integer = out->integers.empty() ? 0 : out->integers.back();
    }
    out->integers.push_back(integer);
  }
  return true;
}

}  // namespace helios::column
