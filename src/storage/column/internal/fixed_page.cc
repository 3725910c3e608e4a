// Pages of values with a fixed width.

#include <algorithm>
#include <bit>
#include <cstring>
#include <ranges>

#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"
#include "storage/column/internal/column_buffer.h"
#include "storage/column/internal/decimal_floats.h"
#include "storage/column/internal/integer_stream.h"
#include "storage/column/internal/page_reader.h"

namespace helios::column {
namespace {

// The form in which vectors show the integers of a page.
struct IntegerType {
  explicit IntegerType(const PageHead& head)
      : type(head.is_scaled ? ScaledType(head.scale) : head.spec.type),
        physical(head.is_scaled ? PhysicalType::kInt64 : head.spec.physical) {}
  SqlType type;
  PhysicalType physical;
};

// Calls `read` with a pointer to unsigned integers as wide as those of the vector.
template <typename Read>
Status WithIntegers(Vector* out, Read read) {
  char* const data = out->RawData();
  switch (PhysicalWidth(out->physical())) {
    case 1:
      return read(reinterpret_cast<uint8_t*>(data));
    case 2:
      return read(reinterpret_cast<uint16_t*>(data));
    case 4:
      return read(reinterpret_cast<uint32_t*>(data));
    default:
      return read(reinterpret_cast<uint64_t*>(data));
  }
}

void StoreInteger(const PageHead& head, int64_t integer, size_t out_row, Vector* out) {
  if (head.is_scaled) {
    out->Set(out_row, EncodeSmallNumeric(integer, head.scale));
    return;
  }
  const uint32_t width = PhysicalWidth(out->physical());
  std::memcpy(out->RawData() + out_row * width, &integer, width);
  out->validity().SetValid(out_row);
}

Vector ConstantInteger(const PageHead& head, int64_t integer) {
  const IntegerType shown(head);
  Vector constant(shown.type, shown.physical, 1);
  std::memcpy(constant.RawData(), &integer, PhysicalWidth(shown.physical));
  constant.MakeConstant();
  return constant;
}

class IntegerPage final : public PageReader {
 public:
  IntegerPage(PageHead head, IntegerStream integers)
      : PageReader(std::move(head)), integers_(std::move(integers)) {}

 private:
  Status ReadValues(const RowChoice& rows, Vector* out) override {
    if (!has_nulls()) {
      if (const auto constant = integers_.ConstantIn(rows.first, rows.span())) {
        *out = ConstantInteger(head(), *constant);
        return Status::Ok();
      }
    }
    const IntegerType shown(head());
    *out = Vector(shown.type, shown.physical);
    return WithIntegers(out, [&](auto* to) {
      ReadIntegers(integers_, rows, to);
      return Status::Ok();
    });
  }
  Status ReadValue(uint32_t row, size_t out_row, Vector* out) override {
    StoreInteger(head(), integers_.At(row), out_row, out);
    return Status::Ok();
  }

  const IntegerStream integers_;
};

// All values of a short stream.
std::vector<uint64_t> ReadAll(const IntegerStream& stream) {
  std::vector<uint64_t> values((stream.count() + kVectorRowsMax - 1) / kVectorRowsMax *
                               kVectorRowsMax);
  for (uint32_t first = 0; first < stream.count(); first += kVectorRowsMax) {
    stream.Read(first, std::min<size_t>(stream.count() - first, kVectorRowsMax),
                values.data() + first);
  }
  values.resize(stream.count());
  return values;
}

class IntegerDictionaryPage final : public PageReader {
 public:
  IntegerDictionaryPage(PageHead head, const IntegerStream& entries, IntegerStream codes)
      : PageReader(std::move(head)), entries_(ReadAll(entries)), codes_(std::move(codes)) {}

 private:
  Status ReadValues(const RowChoice& rows, Vector* out) override {
    uint16_t codes[kVectorRowsMax];
    HELIOS_TRY(ReadCodes(codes_, rows, entries_.size(), codes));
    const IntegerType shown(head());
    *out = Vector(shown.type, shown.physical);
    return WithIntegers(out, [&]<typename T>(T* to) {
      for (size_t index = 0; index < rows.count; ++index) {
        to[index] = static_cast<T>(entries_[codes[index]]);
      }
      return Status::Ok();
    });
  }
  Status ReadValue(uint32_t row, size_t out_row, Vector* out) override {
    HELIOS_TRY(const size_t code, ReadCode(codes_, row, entries_.size()));
    StoreInteger(head(), static_cast<int64_t>(entries_[code]), out_row, out);
    return Status::Ok();
  }

  const std::vector<uint64_t> entries_;
  const IntegerStream codes_;
};

// Everything by value or restricted: only then is the loop known to be the same for all rows.
template <typename T>
void ToNumbers(DecimalForm form, const uint64_t* __restrict integers, size_t count,
               T* __restrict out) {
  for (size_t index = 0; index < count; ++index) {
    out[index] = static_cast<T>(form.ToNumber(static_cast<int64_t>(integers[index])));
  }
}

class DecimalPage final : public PageReader {
 public:
  DecimalPage(PageHead head, DecimalForm form, IntegerStream integers,
              std::vector<uint64_t> exception_rows, std::vector<uint64_t> exception_bits)
      : PageReader(std::move(head)),
        form_(form),
        integers_(std::move(integers)),
        exception_rows_(std::move(exception_rows)),
        exception_bits_(std::move(exception_bits)) {}

 private:
  Status ReadValues(const RowChoice& rows, Vector* out) override {
    uint64_t integers[kVectorRowsMax];
    ReadIntegers(integers_, rows, integers);
    *out = Vector(head().spec.type, head().spec.physical);
    if (out->physical() == PhysicalType::kFloat64) {
      Convert(integers, rows, out->Data<double>());
    } else {
      Convert(integers, rows, out->Data<float>());
    }
    return Status::Ok();
  }
  Status ReadValue(uint32_t row, size_t out_row, Vector* out) override {
    const size_t exception = ExceptionFrom(row);
    if (exception < exception_rows_.size() && exception_rows_[exception] == row) {
      StoreInteger(head(), static_cast<int64_t>(exception_bits_[exception]), out_row, out);
      return Status::Ok();
    }
    const double number = form_.ToNumber(integers_.At(row));
    if (out->physical() == PhysicalType::kFloat64) {
      out->Set(out_row, number);
    } else {
      out->Set(out_row, static_cast<float>(number));
    }
    return Status::Ok();
  }

  template <typename T>
  void Convert(const uint64_t* integers, const RowChoice& rows, T* out) const {
    ToNumbers(form_, integers, rows.count, out);
    const auto indexes = std::views::iota(size_t{0}, size_t{rows.count});
    for (size_t exception = ExceptionFrom(rows.first); exception < exception_rows_.size();
         ++exception) {
      const size_t row = exception_rows_[exception] - rows.first;
      const bool is_in_place = row < rows.count && rows.At(row) == row;
      const size_t index = is_in_place ? row
                                       : *std::ranges::partition_point(
                                             indexes, [&](size_t i) { return rows.At(i) < row; });
      if (index == rows.count) break;
      if (rows.At(index) != row) continue;
      std::memcpy(&out[index], &exception_bits_[exception], sizeof(T));
    }
  }
  // The first exception at or behind `row`.
  size_t ExceptionFrom(uint32_t row) const {
    return static_cast<size_t>(
        std::lower_bound(exception_rows_.begin(), exception_rows_.end(), row) -
        exception_rows_.begin());
  }

  const DecimalForm form_;
  const IntegerStream integers_;
  const std::vector<uint64_t> exception_rows_;  // Ascending.
  const std::vector<uint64_t> exception_bits_;
};

class WidePage final : public PageReader {
 public:
  WidePage(PageHead head, IntegerStream low, IntegerStream high)
      : PageReader(std::move(head)), low_(std::move(low)), high_(std::move(high)) {}

 private:
  Status ReadValues(const RowChoice& rows, Vector* out) override {
    uint64_t low[kVectorRowsMax];
    uint64_t high[kVectorRowsMax];
    ReadIntegers(low_, rows, low);
    ReadIntegers(high_, rows, high);
    *out = Vector(head().spec.type, head().spec.physical);
    auto* const to = reinterpret_cast<WideValue*>(out->RawData());
    for (size_t index = 0; index < rows.count; ++index) to[index] = {low[index], high[index]};
    return Status::Ok();
  }
  Status ReadValue(uint32_t row, size_t out_row, Vector* out) override {
    out->Set(out_row,
             WideValue{static_cast<uint64_t>(low_.At(row)), static_cast<uint64_t>(high_.At(row))});
    return Status::Ok();
  }

  const IntegerStream low_;
  const IntegerStream high_;
};

class WideDictionaryPage final : public PageReader {
 public:
  WideDictionaryPage(PageHead head, const IntegerStream& low, const IntegerStream& high,
                     IntegerStream codes)
      : PageReader(std::move(head)), codes_(std::move(codes)) {
    const std::vector<uint64_t> low_halves = ReadAll(low);
    const std::vector<uint64_t> high_halves = ReadAll(high);
    for (size_t entry = 0; entry < low_halves.size(); ++entry) {
      entries_.push_back({low_halves[entry], high_halves[entry]});
    }
  }

 private:
  Status ReadValues(const RowChoice& rows, Vector* out) override {
    uint16_t codes[kVectorRowsMax];
    HELIOS_TRY(ReadCodes(codes_, rows, entries_.size(), codes));
    *out = Vector(head().spec.type, head().spec.physical);
    auto* const to = reinterpret_cast<WideValue*>(out->RawData());
    for (size_t index = 0; index < rows.count; ++index) to[index] = entries_[codes[index]];
    return Status::Ok();
  }
  Status ReadValue(uint32_t row, size_t out_row, Vector* out) override {
    HELIOS_TRY(const size_t code, ReadCode(codes_, row, entries_.size()));
    out->Set(out_row, entries_[code]);
    return Status::Ok();
  }

  std::vector<WideValue> entries_;
  const IntegerStream codes_;
};

Result<IntegerStream> OpenStream(uint32_t count, PageBody body) {
  return IntegerStream::Open(body.from, count, body.sections, body.owner);
}

// The number of something of which a page has no more than rows.
Result<uint32_t> ReadCount(const PageHead& head, PageBody body) {
  HELIOS_TRY(const uint64_t count, body.from->Varint());
  if (count > head.row_count) return DamagedPage("more entries than rows");
  return static_cast<uint32_t>(count);
}

}  // namespace

OpenedPage OpenIntegers(PageHead head, PageBody body) {
  HELIOS_TRY(IntegerStream integers, OpenStream(head.row_count, body));
  return std::make_unique<IntegerPage>(std::move(head), std::move(integers));
}

OpenedPage OpenIntegerDictionary(PageHead head, PageBody body) {
  HELIOS_TRY(const uint32_t entry_count, ReadCount(head, body));
  HELIOS_TRY(const IntegerStream entries, OpenStream(entry_count, body));
  HELIOS_TRY(IntegerStream codes, OpenStream(head.row_count, body));
  return std::make_unique<IntegerDictionaryPage>(std::move(head), entries, std::move(codes));
}

OpenedPage OpenDecimals(PageHead head, PageBody body) {
  HELIOS_TRY(const uint8_t exponent, body.from->LittleEndian<uint8_t>());
  HELIOS_TRY(const uint8_t factor, body.from->LittleEndian<uint8_t>());
  if (exponent > kDecimalExponentMax || factor > exponent) return DamagedPage("exponent");
  HELIOS_TRY(IntegerStream integers, OpenStream(head.row_count, body));
  HELIOS_TRY(const uint32_t exception_count, ReadCount(head, body));
  HELIOS_TRY(const IntegerStream rows, OpenStream(exception_count, body));
  HELIOS_TRY(const IntegerStream bits, OpenStream(exception_count, body));
  return std::make_unique<DecimalPage>(std::move(head), DecimalForm{exponent, factor},
                                       std::move(integers), ReadAll(rows), ReadAll(bits));
}

OpenedPage OpenWides(PageHead head, PageBody body) {
  HELIOS_TRY(IntegerStream low, OpenStream(head.row_count, body));
  HELIOS_TRY(IntegerStream high, OpenStream(head.row_count, body));
  return std::make_unique<WidePage>(std::move(head), std::move(low), std::move(high));
}

OpenedPage OpenWideDictionary(PageHead head, PageBody body) {
  HELIOS_TRY(const uint32_t entry_count, ReadCount(head, body));
  HELIOS_TRY(const IntegerStream low, OpenStream(entry_count, body));
  HELIOS_TRY(const IntegerStream high, OpenStream(entry_count, body));
  HELIOS_TRY(IntegerStream codes, OpenStream(head.row_count, body));
  return std::make_unique<WideDictionaryPage>(std::move(head), low, high, std::move(codes));
}

}  // namespace helios::column
