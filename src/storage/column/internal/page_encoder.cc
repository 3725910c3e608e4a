#include "storage/column/internal/page_encoder.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/types/text.h"
#include "storage/column/internal/bit_packing.h"
#include "storage/column/internal/decimal_floats.h"
#include "storage/column/internal/integer_encoder.h"
#include "storage/column/internal/page_format.h"

namespace helios::column {
namespace {

std::string BeginPage(PageEncoding encoding, uint8_t flags) {
  return {static_cast<char>(encoding), static_cast<char>(flags)};
}

// The head of a page whose NULLs are listed apart.
std::string BeginPage(PageEncoding encoding, const ColumnBuffer& buffer, uint8_t more_flags,
                      SectionWriter* sections) {
  const bool has_nulls = buffer.null_count() > 0;
  std::string page =
      BeginPage(encoding, static_cast<uint8_t>((has_nulls ? kHasNulls : 0) |
                                               (buffer.is_scaled() ? kIsScaled : 0) | more_flags));
  if (buffer.is_scaled()) AppendVarint(&page, static_cast<uint64_t>(buffer.scale()));
  if (has_nulls) {
    const std::vector<int64_t> nulls(buffer.nulls().begin(), buffer.nulls().end());
    EncodeIntegers(nulls, sections, &page);
  }
  return page;
}

std::string EncodePlainIntegers(const ColumnBuffer& buffer, SectionWriter* sections) {
  std::string page = BeginPage(PageEncoding::kIntegers, buffer, 0, sections);
  EncodeIntegers(buffer.integers(), sections, &page);
  return page;
}

std::string EncodeIntegerPage(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                              SectionWriter* sections) {
  if (!distinct.integers.has_value()) return EncodePlainIntegers(buffer, sections);
  const std::vector<int64_t>& entries = distinct.integers->entries;
  const uint64_t range =
      static_cast<uint64_t>(entries.back()) - static_cast<uint64_t>(entries.front());
  // Codes are no shorter than the values where nearly all of a range occurs.
  if (BitWidth(entries.size() - 1) >= BitWidth(range)) return EncodePlainIntegers(buffer, sections);
  const auto encode_codes = [&] {
    std::string page = BeginPage(PageEncoding::kIntegerDictionary, buffer, 0, sections);
    AppendVarint(&page, entries.size());
    EncodeIntegers(entries, sections, &page);
    EncodeIntegers(distinct.integers->codes, sections, &page);
    return page;
  };
  return sections->EncodeSmallest(
      {[&] { return EncodePlainIntegers(buffer, sections); }, encode_codes});
}

std::string EncodeFloatPage(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                            SectionWriter* sections) {
  DecimalFloats decimals;
  if (!FindDecimals(buffer.integers(), buffer.spec().physical, &decimals)) {
    return EncodeIntegerPage(buffer, distinct, sections);
  }
  const auto encode_decimals = [&] {
    std::string page = BeginPage(PageEncoding::kDecimals, buffer, 0, sections);
    page.push_back(static_cast<char>(decimals.form.exponent()));
    page.push_back(static_cast<char>(decimals.form.factor()));
    EncodeIntegers(decimals.integers, sections, &page);
    AppendVarint(&page, decimals.exception_rows.size());
    EncodeIntegers(decimals.exception_rows, sections, &page);
    EncodeIntegers(decimals.exception_bits, sections, &page);
    return page;
  };
  return sections->EncodeSmallest(
      {[&] { return EncodeIntegerPage(buffer, distinct, sections); }, encode_decimals});
}

void AppendHalves(std::span<const WideValue> values, SectionWriter* sections, std::string* out) {
  std::vector<int64_t> half(values.size());
  for (size_t index = 0; index < values.size(); ++index) {
    half[index] = static_cast<int64_t>(values[index].low);
  }
  EncodeIntegers(half, sections, out);
  for (size_t index = 0; index < values.size(); ++index) {
    half[index] = static_cast<int64_t>(values[index].high);
  }
  EncodeIntegers(half, sections, out);
}

std::string EncodeWidePage(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                           SectionWriter* sections) {
  const auto encode_halves = [&] {
    std::string page = BeginPage(PageEncoding::kWide, buffer, 0, sections);
    AppendHalves(buffer.wides(), sections, &page);
    return page;
  };
  const auto encode_codes = [&] {
    std::string page = BeginPage(PageEncoding::kWideDictionary, buffer, 0, sections);
    AppendVarint(&page, distinct.wides->entries.size());
    AppendHalves(distinct.wides->entries, sections, &page);
    EncodeIntegers(distinct.wides->codes, sections, &page);
    return page;
  };
  if (!distinct.wides.has_value()) return encode_halves();
  return sections->EncodeSmallest({encode_halves, encode_codes});
}

// Cuts the blanks of char(n) off. False, and nothing is cut, if some string has not n characters.
bool CutBlanks(const ColumnSpec& spec, std::span<const StringRef> strings,
               std::span<const uint8_t> nulls, std::vector<StringRef>* cut) {
  const uint32_t padded_length = PaddedLength(spec.type.typmod);
  if (spec.type.oid != type_oid::kBpchar || padded_length == 0) return false;
  cut->reserve(strings.size());
  for (size_t index = 0; index < strings.size(); ++index) {
    const bool is_null = !nulls.empty() && nulls[index] != 0;
    const std::string_view text = strings[index].view();
    if (!is_null && Utf8Length(text) != padded_length) return false;
    cut->push_back(StringRef(TrimTrailingBlanks(text)));
  }
  return true;
}

}  // namespace

UnitDistinct FindDistinct(const ColumnBuffer& buffer) {
  UnitDistinct distinct;
  const size_t rows = buffer.row_count();
  if (buffer.null_count() == rows) return distinct;
  switch (buffer.form()) {
    case ColumnBuffer::Form::kIntegers:
      if (!FindDistinct(buffer.integers(), rows / 4 + 1, &distinct.integers.emplace())) {
        distinct.integers.reset();
      }
      break;
    case ColumnBuffer::Form::kWide:
      if (!FindDistinct(buffer.wides(), rows / 4 + 1, &distinct.wides.emplace())) {
        distinct.wides.reset();
      }
      break;
    case ColumnBuffer::Form::kStrings:
      if (!FindDistinct(buffer.strings(), buffer.nulls(), rows / 2 + 1,
                        &distinct.strings.emplace())) {
        distinct.strings.reset();
      }
      break;
  }
  return distinct;
}

std::string PageEncoder::EncodeStrings(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                                       SectionWriter* sections) {
  const auto encode_codes = [&] {
    const std::vector<StringRef>& entries = distinct.strings->entries;
    std::vector<StringRef> cut;
    const bool is_padded = CutBlanks(buffer.spec(), entries, {}, &cut);
    std::string page =
        BeginPage(PageEncoding::kStringDictionary,
                  static_cast<uint8_t>((is_padded ? kIsPadded : 0) |
                                       (buffer.null_count() > 0 ? kHasNullEntry : 0)));
    AppendVarint(&page, entries.size());
    entries_.Encode(is_padded ? cut : entries, sections, &page);
    EncodeIntegers(distinct.strings->codes, sections, &page);
    return page;
  };
  const auto encode_strings = [&] {
    std::vector<StringRef> cut;
    const bool is_padded = CutBlanks(buffer.spec(), buffer.strings(), buffer.nulls(), &cut);
    std::string page =
        BeginPage(PageEncoding::kStrings, buffer, is_padded ? kIsPadded : 0, sections);
    strings_.Encode(is_padded ? cut : buffer.strings(), sections, &page);
    return page;
  };
  if (!distinct.strings.has_value()) return encode_strings();
  // Vectors with a dictionary speed up what comes after the scan.
  if (distinct.strings->entries.size() <= buffer.row_count() / 8 + 1) return encode_codes();
  return sections->EncodeSmallest({encode_codes, encode_strings});
}

std::string PageEncoder::Encode(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                                SectionWriter* sections) {
  HELIOS_CHECK(buffer.row_count() > 0);
  if (buffer.null_count() == buffer.row_count()) return BeginPage(PageEncoding::kNulls, 0);
  switch (buffer.form()) {
    case ColumnBuffer::Form::kIntegers:
      return buffer.spec().physical == PhysicalType::kFloat32 ||
                     buffer.spec().physical == PhysicalType::kFloat64
                 ? EncodeFloatPage(buffer, distinct, sections)
                 : EncodeIntegerPage(buffer, distinct, sections);
    case ColumnBuffer::Form::kWide:
      return EncodeWidePage(buffer, distinct, sections);
    case ColumnBuffer::Form::kStrings:
      return EncodeStrings(buffer, distinct, sections);
  }
  return {};
}

}  // namespace helios::column
