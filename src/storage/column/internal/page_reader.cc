#include "storage/column/internal/page_reader.h"

#include <algorithm>

#include "common/types/numeric/scaled.h"
#include "common/types/selection.h"
#include "storage/column/internal/page_format.h"

namespace helios::column {
namespace {

// A page without any value.
class NullPage final : public PageReader {
 public:
  explicit NullPage(PageHead head) : PageReader(std::move(head)) {}

 private:
  Status ReadValues(const RowChoice& /*rows*/, Vector* out) override {
    *out = Vector::ConstantNull(head().spec.type, head().spec.physical);
    return Status::Ok();
  }
  Status ReadValue(uint32_t /*row*/, size_t out_row, Vector* out) override {
    out->SetNull(out_row);
    return Status::Ok();
  }
};

Result<std::vector<uint8_t>> ReadNulls(uint32_t row_count, PageBody body) {
  HELIOS_TRY(const IntegerStream stream,
             IntegerStream::Open(body.from, row_count, body.sections, body.owner));
  // Streams are read by vectors, into room for a whole one.
  std::vector<uint8_t> is_null((row_count + kVectorRowsMax - 1) / kVectorRowsMax * kVectorRowsMax);
  for (uint32_t first = 0; first < row_count; first += kVectorRowsMax) {
    const size_t count = std::min<size_t>(row_count - first, kVectorRowsMax);
    stream.Read(first, count, is_null.data() + first);
  }
  return is_null;
}

bool FitsType(PageEncoding encoding, const ColumnSpec& spec, bool is_scaled) {
  const bool is_numeric = spec.type.oid == type_oid::kNumeric;
  switch (encoding) {
    case PageEncoding::kNulls:
      return true;
    case PageEncoding::kIntegers:
    case PageEncoding::kIntegerDictionary:
      return is_scaled ? is_numeric
                       : spec.physical != PhysicalType::kVarlen &&
                             spec.physical != PhysicalType::kFixed16;
    case PageEncoding::kDecimals:
      return spec.physical == PhysicalType::kFloat64 || spec.physical == PhysicalType::kFloat32;
    case PageEncoding::kWide:
    case PageEncoding::kWideDictionary:
      return spec.physical == PhysicalType::kFixed16;
    case PageEncoding::kStrings:
    case PageEncoding::kStringDictionary:
      return spec.physical == PhysicalType::kVarlen;
  }
  return false;
}

OpenedPage OpenBody(PageEncoding encoding, PageHead head, PageBody body) {
  switch (encoding) {
    case PageEncoding::kNulls:
      return std::make_unique<NullPage>(std::move(head));
    case PageEncoding::kIntegers:
      return OpenIntegers(std::move(head), body);
    case PageEncoding::kIntegerDictionary:
      return OpenIntegerDictionary(std::move(head), body);
    case PageEncoding::kDecimals:
      return OpenDecimals(std::move(head), body);
    case PageEncoding::kWide:
      return OpenWides(std::move(head), body);
    case PageEncoding::kWideDictionary:
      return OpenWideDictionary(std::move(head), body);
    case PageEncoding::kStrings:
      return OpenStrings(std::move(head), body);
    case PageEncoding::kStringDictionary:
      return OpenStringDictionary(std::move(head), body);
  }
  return DamagedPage("unknown encoding");
}

}  // namespace

OpenedPage PageReader::Open(const ColumnSpec& spec, uint32_t row_count, std::string_view bytes,
                            const std::shared_ptr<const void>& owner, SectionReader* sections) {
  ByteReader from(bytes);
  const PageBody body{&from, sections, owner};
  HELIOS_TRY(const uint8_t encoding, from.LittleEndian<uint8_t>());
  HELIOS_TRY(const uint8_t flags, from.LittleEndian<uint8_t>());
  PageHead head{.spec = spec, .row_count = row_count};
  head.is_scaled = (flags & kIsScaled) != 0;
  if (!FitsType(static_cast<PageEncoding>(encoding), spec, head.is_scaled)) {
    return DamagedPage("encoding of another type");
  }
  if (head.is_scaled) {
    HELIOS_TRY(const uint64_t scale, from.Varint());
    if (scale > kScaledScaleMax) return DamagedPage("scale");
    head.scale = static_cast<int32_t>(scale);
  }
  head.has_null_entry = (flags & kHasNullEntry) != 0;
  if ((flags & kIsPadded) != 0) head.padded_length = PaddedLength(spec.type.typmod);
  if ((flags & kHasNulls) != 0) {
    HELIOS_TRY(head.is_null, ReadNulls(row_count, body));
  }
  return OpenBody(static_cast<PageEncoding>(encoding), std::move(head), body);
}

Status PageReader::Read(const RowChoice& rows, Vector* out) {
  HELIOS_TRY(ReadValues(rows, out));
  if (!has_nulls()) return Status::Ok();
  const uint8_t* const is_null = head_.is_null.data() + rows.first;
  uint8_t of_chosen[kVectorRowsMax];
  if (rows.selection != nullptr) {
    const SelectionIndex* const places = rows.selection->data();
    for (size_t index = 0; index < rows.count; ++index) of_chosen[index] = is_null[places[index]];
  }
  SelectionIndex nulls[kVectorRowsMax];
  const size_t null_count =
      SelectMarked(rows.selection == nullptr ? is_null : of_chosen, rows.count, nulls);
  for (size_t index = 0; index < null_count; ++index) out->SetNull(nulls[index]);
  return Status::Ok();
}

Status PageReader::ReadRow(uint32_t row, size_t out_row, Vector* out) {
  if (has_nulls() && head_.is_null[row] != 0) {
    out->SetNull(out_row);
    return Status::Ok();
  }
  return ReadValue(row, out_row, out);
}

Status ReadCodes(const IntegerStream& stream, const RowChoice& rows, size_t code_count,
                 uint16_t* out) {
  ReadIntegers(stream, rows, out);
  uint16_t max = 0;
  for (size_t index = 0; index < rows.count; ++index) max = std::max(max, out[index]);
  return max < code_count ? Status::Ok() : DamagedPage("code without an entry");
}

Result<size_t> ReadCode(const IntegerStream& stream, uint32_t row, size_t code_count) {
  const auto code = static_cast<uint64_t>(stream.At(row));
  if (code >= code_count) return DamagedPage("code without an entry");
  return code;
}

}  // namespace helios::column
