#include "storage/column/internal/descriptor.h"

#include <algorithm>
#include <array>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "storage/column/internal/integer_format.h"

namespace helios::column {
namespace {

constexpr uint8_t kFormatVersion = 1;
// At the end in every version, so that damage is told from a newer one.
constexpr size_t kChecksumBytes = 8;

// Flags of a column.
constexpr uint8_t kHasLookups = 1;
constexpr uint8_t kHasFilter = 2;

Status Damaged(std::string_view what) {
  return Error(ErrorCode::kDataCorrupted).Message("segment descriptor is damaged: {}", what);
}

void AppendValue(const Value& value, std::string* out) {
  if (value.physical() == PhysicalType::kVarlen) {
    AppendLengthPrefixed(out, value.bytes());
    return;
  }
  const auto bytes = value.As<std::array<char, 16>>();
  out->append(bytes.data(), PhysicalWidth(value.physical()));
}

Result<Value> ReadValue(const ColumnSpec& spec, ByteReader* from) {
  if (spec.physical == PhysicalType::kVarlen) {
    HELIOS_TRY(const std::string_view bytes, from->LengthPrefixed());
    return Value::Bytes(spec.type, std::string(bytes));
  }
  const uint32_t width = PhysicalWidth(spec.physical);
  HELIOS_TRY(const std::string_view bytes, from->Bytes(width));
  std::array<char, 16> fixed{};
  std::copy(bytes.begin(), bytes.end(), fixed.begin());
  Value value = Value::Fixed(spec.type, fixed);
  value.SetPhysical(spec.physical);
  return value;
}

// A byte says which bounds there are.
void AppendZone(const ZoneMap& zone, std::string* out) {
  AppendVarint(out, zone.null_count);
  out->push_back(static_cast<char>((zone.min.is_null() ? 0 : 1) | (zone.max.is_null() ? 0 : 2)));
  if (!zone.min.is_null()) AppendValue(zone.min, out);
  if (!zone.max.is_null()) AppendValue(zone.max, out);
}

Result<ZoneMap> ReadZone(const ColumnSpec& spec, uint32_t row_count, ByteReader* from) {
  ZoneMap zone{Value::Null(spec.type), Value::Null(spec.type), row_count, 0};
  HELIOS_TRY(const uint64_t null_count, from->Varint());
  if (null_count > row_count) return Damaged("number of NULLs");
  zone.null_count = static_cast<uint32_t>(null_count);
  HELIOS_TRY(const uint8_t bounds, from->LittleEndian<uint8_t>());
  if ((bounds & 1) != 0) {
    HELIOS_TRY(zone.min, ReadValue(spec, from));
  }
  if ((bounds & 2) != 0) {
    HELIOS_TRY(zone.max, ReadValue(spec, from));
  }
  return zone;
}

Result<uint32_t> ReadNumber(ByteReader* from) {
  HELIOS_TRY(const uint64_t number, from->Varint());
  if (number > UINT32_MAX) return Damaged("a number is too large");
  return static_cast<uint32_t>(number);
}

void AppendPage(const SegmentPage& page, std::string* out) {
  AppendZone(page.zone, out);
  AppendVarint(out, page.block);
  AppendVarint(out, page.offset);
  AppendVarint(out, page.byte_count);
  AppendLittleEndian(out, page.checksum);
}

Result<SegmentPage> ReadPage(const ColumnSpec& spec, uint32_t row_count, uint32_t block_count,
                             ByteReader* from) {
  SegmentPage page;
  HELIOS_TRY(page.zone, ReadZone(spec, row_count, from));
  HELIOS_TRY(page.block, ReadNumber(from));
  HELIOS_TRY(page.offset, ReadNumber(from));
  HELIOS_TRY(page.byte_count, ReadNumber(from));
  HELIOS_TRY(page.checksum, from->LittleEndian<uint32_t>());
  if (page.block >= block_count) return Damaged("number of a block");
  return page;
}

void AppendColumn(const SegmentColumn& column, std::string* out) {
  const ColumnSpec& spec = column.spec;
  AppendVarint(out, spec.id);
  AppendVarint(out, spec.type.oid);
  AppendVarint(out, ToZigzag(static_cast<uint64_t>(int64_t{spec.type.typmod})));
  out->push_back(static_cast<char>(spec.physical));
  out->push_back(static_cast<char>((spec.has_lookups ? kHasLookups : 0) |
                                   (column.bloom.has_value() ? kHasFilter : 0)));
  AppendVarint(out, column.plain_bytes);
  AppendVarint(out, column.encoded_bytes);
  out->push_back(static_cast<char>(column.encodings));
  AppendZone(column.zone, out);
  column.distinct.AppendTo(out);
  AppendVarint(out, column.values.size());
  for (const Value& value : column.values) AppendValue(value, out);
  if (column.bloom.has_value()) column.bloom->AppendTo(out);
}

Result<SegmentColumn> ReadColumn(uint32_t row_count, ByteReader* from) {
  SegmentColumn column;
  ColumnSpec& spec = column.spec;
  HELIOS_TRY(spec.id, ReadNumber(from));
  HELIOS_TRY(spec.type.oid, ReadNumber(from));
  HELIOS_TRY(const uint64_t typmod, from->Varint());
  spec.type.typmod = static_cast<int32_t>(FromZigzag(typmod));
  HELIOS_TRY(const uint8_t physical, from->LittleEndian<uint8_t>());
  if (physical > static_cast<uint8_t>(PhysicalType::kVarlen)) return Damaged("physical type");
  spec.physical = static_cast<PhysicalType>(physical);
  HELIOS_TRY(const uint8_t flags, from->LittleEndian<uint8_t>());
  spec.has_lookups = (flags & kHasLookups) != 0;
  HELIOS_TRY(column.plain_bytes, from->Varint());
  HELIOS_TRY(column.encoded_bytes, from->Varint());
  HELIOS_TRY(column.encodings, from->LittleEndian<uint8_t>());
  HELIOS_TRY(column.zone, ReadZone(spec, row_count, from));
  HELIOS_TRY(column.distinct, DistinctSketch::Read(from));
  HELIOS_TRY(const uint64_t value_count, from->Varint());
  for (uint64_t index = 0; index < value_count; ++index) {
    HELIOS_TRY(Value value, ReadValue(spec, from));
    column.values.push_back(std::move(value));
  }
  if ((flags & kHasFilter) != 0) {
    HELIOS_TRY(column.bloom, BloomFilter::Read(from));
  }
  return column;
}

Result<SegmentOptions> ReadOptions(ByteReader* from) {
  SegmentOptions options;
  HELIOS_TRY(const uint8_t mode, from->LittleEndian<uint8_t>());
  const bool is_mode = mode >= static_cast<uint8_t>(CompressionMode::kQueryLow) &&
                       mode <= static_cast<uint8_t>(CompressionMode::kArchiveHigh);
  if (!is_mode) return Damaged("compression mode");
  options.mode = static_cast<CompressionMode>(mode);
  HELIOS_TRY(options.unit_rows, ReadNumber(from));
  if (!IsUnitRows(options.unit_rows)) return Damaged("rows of a unit");
  return options;
}

}  // namespace

std::string EncodeDescriptor(const SegmentContents& contents) {
  std::string out(1, static_cast<char>(kFormatVersion));
  out.push_back(static_cast<char>(contents.options.mode));
  AppendVarint(&out, contents.options.unit_rows);
  AppendVarint(&out, contents.row_count);
  AppendVarint(&out, contents.block_count);
  AppendVarint(&out, contents.columns.size());
  for (size_t index = 0; index < contents.columns.size(); ++index) {
    AppendColumn(contents.columns[index], &out);
    for (const SegmentPage& page : contents.pages[index]) AppendPage(page, &out);
  }
  AppendLittleEndian(&out, HashBytes(out));
  return out;
}

Result<SegmentContents> DecodeDescriptor(std::string_view bytes) {
  if (bytes.size() < 1 + kChecksumBytes) return Damaged("too short");
  const std::string_view body = bytes.substr(0, bytes.size() - kChecksumBytes);
  if (LoadLittleEndian<uint64_t>(bytes.data() + body.size()) != HashBytes(body)) {
    return Damaged("checksum");
  }
  ByteReader from(body);
  HELIOS_TRY(const uint8_t version, from.LittleEndian<uint8_t>());
  if (version != kFormatVersion) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("segment has format {}, and this server reads {}", version, kFormatVersion);
  }
  SegmentContents contents;
  HELIOS_TRY(contents.options, ReadOptions(&from));
  HELIOS_TRY(contents.row_count, ReadNumber(&from));
  const uint32_t unit_rows = contents.options.unit_rows;
  if (contents.row_count == 0 || contents.row_count > unit_rows * kUnitCountMax) {
    return Damaged("number of rows");
  }
  HELIOS_TRY(contents.block_count, ReadNumber(&from));
  HELIOS_TRY(const uint32_t column_count, ReadNumber(&from));
  for (uint32_t index = 0; index < column_count; ++index) {
    HELIOS_TRY(SegmentColumn column, ReadColumn(contents.row_count, &from));
    std::vector<SegmentPage>& pages = contents.pages.emplace_back();
    for (uint32_t first = 0; first < contents.row_count; first += unit_rows) {
      const uint32_t row_count = std::min(contents.row_count - first, unit_rows);
      HELIOS_TRY(SegmentPage page, ReadPage(column.spec, row_count, contents.block_count, &from));
      pages.push_back(std::move(page));
    }
    contents.columns.push_back(std::move(column));
  }
  if (!from.empty()) return Damaged("more bytes than columns");
  return contents;
}

uint32_t PageChecksum(std::string_view page) { return static_cast<uint32_t>(HashBytes(page)); }

}  // namespace helios::column
