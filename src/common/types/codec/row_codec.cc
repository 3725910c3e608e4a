// Rows at rest (docs/formats/rows.md):
//   u8 version, u8 flags, u16 column count n,
//   with a writer: its u32,
//   unless dense: n column ids, u16 or (wide) u32, ascending,
//   ceil(n / 8) bytes of NULL bits,
//   with values outside: as many bytes of bits that say which,
//   n end offsets, u16 or (wide) u32, into
//   the values: fixed types in their width, others as they are; of one outside, its size.

#include "common/types/codec/row_codec.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <type_traits>

#include "common/base/codec.h"
#include "common/types/codec/encoded_rows.h"
#include "common/types/codec/row_shapes.h"
#include "common/types/internal/sink.h"

namespace helios {

namespace {

constexpr uint8_t kRowVersion = 1;
constexpr uint8_t kFlagWide = 1;   // Ids and offsets are 32 bits.
constexpr uint8_t kFlagDense = 2;  // The ids are 1 … n.
constexpr uint8_t kFlagWriter = 4;
constexpr uint8_t kFlagOutside = 8;  // Some values lie outside the row.
constexpr uint8_t kKnownFlags = kFlagWide | kFlagDense | kFlagWriter | kFlagOutside;
constexpr size_t kWriterBytes = 4;
constexpr int32_t kWriterPosition = -2;
constexpr size_t kHeaderBytes = 4;

Status Corrupted() { return Error(ErrorCode::kDataCorrupted).Message("malformed row"); }

bool HasBit(const uint8_t* bits, size_t index) {
  return (bits[index >> 3] >> (index & 7) & 1) != 0;
}

uint32_t LoadWidth(const char* from, size_t index, bool wide) {
  return wide ? LoadLittleEndian<uint32_t>(from + index * 4)
              : LoadLittleEndian<uint16_t>(from + index * 2);
}

}  // namespace

// Where the parts of one encoded row lie.
struct RowDecoder::Frame {
  uint32_t column_count = 0;
  uint32_t writer = kFrozenWriter;
  bool wide = false;
  bool dense = false;
  std::string_view ids;
  const uint8_t* nulls = nullptr;
  const uint8_t* outside = nullptr;  // Null: every value lies in the row.
  const char* ends = nullptr;
  std::string_view values;
};

namespace {

// Where a column's parts lie, from the beginning of a row.
struct ColumnPlaces {
  size_t null_byte;
  int null_bit;
  size_t end;
  size_t values;
};

// `kWidth` 0: strings. `ends`: of the values that each row has so far.
template <size_t kWidth>
void ScatterColumn(const Vector& column, ColumnPlaces places, uint16_t* ends, EncodedRows* out) {
  const char* const data = column.RawData();
  const bool is_flat = column.kind() == VectorKind::kFlat,
             has_nulls = !column.validity().AllValid();
  char* const bytes = out->bytes.data();
  const uint32_t* const begins = out->begins.data();
  for (size_t row = 0, count = out->begins.size() - 1; row < count; ++row) {
    char* const to = bytes + begins[row];
    const size_t position = is_flat ? row : column.Position(row);
    uint16_t end = ends[row];
    if (has_nulls && column.IsNull(row)) {
      to[places.null_byte] = static_cast<char>(to[places.null_byte] | places.null_bit);
    } else if constexpr (kWidth == 0) {
      const StringRef& value = reinterpret_cast<const StringRef*>(data)[position];
      std::memcpy(to + places.values + end, value.data(), value.size());
      end += value.size();
    } else {
      std::memcpy(to + places.values + end, data + position * kWidth, kWidth);
      end += kWidth;
    }
    std::memcpy(to + places.end, &end, sizeof(end));
    ends[row] = end;
  }
}

// Most rows: dense, with 16-bit offsets, and every value in its plain form. Sizes come first, so
// that the row is written in place. False: it is too large, and nothing is written.
bool EncodePlain(std::span<const Vector* const> columns, size_t row, uint32_t writer,
                 std::string* out) {
  constexpr size_t kColumnsMax = 64;
  const size_t count = columns.size();
  if (count > kColumnsMax) return false;
  const char* values[kColumnsMax];  // Null: NULL.
  uint16_t ends[kColumnsMax];
  uint64_t nulls = 0;
  size_t end = 0;
  for (size_t i = 0; i < count; ++i) {
    const Vector& column = *columns[i];
    const size_t position = column.Position(row);
    const size_t width = PhysicalWidth(column.physical());
    values[i] = column.RawData() + position * width;
    if (!column.validity().IsValid(position)) {
      nulls |= uint64_t{1} << i;
      values[i] = nullptr;
    } else if (column.physical() == PhysicalType::kVarlen) {
      const auto* const string = reinterpret_cast<const StringRef*>(values[i]);
      values[i] = string->data();
      end += string->size();
    } else {
      end += width;
    }
    if (end > UINT16_MAX) return false;
    ends[i] = static_cast<uint16_t>(end);
  }
  const size_t null_bytes = (count + 7) / 8;
  const size_t writer_bytes = writer != 0 ? kWriterBytes : 0;
  const size_t begin = out->size();
  out->resize(begin + kHeaderBytes + writer_bytes + null_bytes + 2 * count + end);
  char* to = out->data() + begin;
  static_assert(std::endian::native == std::endian::little, "numbers are copied as they are");
  const auto put = [&to](const void* from, size_t size) {
    std::memcpy(to, from, size);
    to += size;
  };
  const uint8_t head[] = {kRowVersion,
                          static_cast<uint8_t>(kFlagDense | (writer != 0 ? kFlagWriter : 0)),
                          static_cast<uint8_t>(count), 0};
  put(head, kHeaderBytes);
  put(&writer, writer_bytes);
  put(&nulls, null_bytes);
  put(ends, 2 * count);
  size_t from = 0;
  for (size_t i = 0; i < count; ++i) {
    const size_t size = ends[i] - from;
    if (size > 0) std::memcpy(to + from, values[i], size);
    from = ends[i];
  }
  return true;
}

}  // namespace

bool EncodeRowsByColumn(const Chunk& rows, char mark, uint32_t writer, EncodedRows* out) {
  const size_t row_count = rows.row_count(), column_count = rows.column_count();
  size_t sizes[kVectorRowsMax] = {};
  size_t fixed_bytes = 0;
  for (const Vector& column : rows.columns()) {
    const bool is_varlen = column.physical() == PhysicalType::kVarlen;
    const size_t width = PhysicalWidth(column.physical());
    if (!is_varlen && column.validity().AllValid()) {
      fixed_bytes += width;
      continue;
    }
    for (size_t row = 0; row < row_count; ++row) {
      if (!column.IsNull(row)) sizes[row] += is_varlen ? column.At<StringRef>(row).size() : width;
    }
  }
  std::string head = {mark, kRowVersion,
                      static_cast<char>(kFlagDense | (writer != 0 ? kFlagWriter : 0))};
  AppendLittleEndian(&head, static_cast<uint16_t>(column_count));
  if (writer != 0) AppendLittleEndian(&head, writer);
  const size_t nulls = head.size();
  head.resize(nulls + (column_count + 7) / 8);
  const size_t values = head.size() + 2 * column_count;
  out->begins.assign(row_count + 1, 0);
  for (size_t row = 0; row < row_count; ++row) {
    if (fixed_bytes + sizes[row] > UINT16_MAX) return false;
    out->begins[row + 1] =
        static_cast<uint32_t>(out->begins[row] + values + fixed_bytes + sizes[row]);
  }
  out->bytes.resize(out->begins.back());
  for (size_t row = 0; row < row_count; ++row)
    head.copy(out->bytes.data() + out->begins[row], head.size());
  uint16_t ends[kVectorRowsMax] = {};
  constexpr std::array kByWidth = {ScatterColumn<1>, ScatterColumn<2>, ScatterColumn<4>,
                                   ScatterColumn<8>, ScatterColumn<16>};
  for (size_t i = 0; i < column_count; ++i) {
    const PhysicalType physical = rows.column(i).physical();
    const auto scatter = physical == PhysicalType::kVarlen
                             ? ScatterColumn<0>
                             : kByWidth[std::countr_zero(PhysicalWidth(physical))];
    scatter(rows.column(i), {nulls + i / 8, 1 << i % 8, head.size() + 2 * i, values}, ends, out);
  }
  return true;
}

RowEncoder::RowEncoder(std::vector<ColumnId> column_ids) : column_ids_(std::move(column_ids)) {
  HELIOS_CHECK(column_ids_.size() <= UINT16_MAX);
  dense_ = true;
  for (size_t i = 0; i < column_ids_.size(); ++i) {
    HELIOS_CHECK(i == 0 || column_ids_[i] > column_ids_[i - 1]);
    dense_ &= column_ids_[i] == i + 1;
  }
}

void RowEncoder::Begin() {
  nulls_.assign((column_ids_.size() + 7) / 8, '\0');
  ends_.clear();
  values_.clear();
}

void RowEncoder::AddNull(size_t index) {
  nulls_[index >> 3] = static_cast<char>(nulls_[index >> 3] | 1 << (index & 7));
  ends_.push_back(static_cast<uint32_t>(values_.size()));
}

void RowEncoder::AddBytes(std::string_view bytes) {
  values_.append(bytes);
  ends_.push_back(static_cast<uint32_t>(values_.size()));
}

void RowEncoder::SetStored(std::span<const uint32_t> indexes) {
  as_stored_.clear();
  outside_.clear();  // Of a row that was not encoded after all.
  if (indexes.empty()) return;
  as_stored_.assign(column_ids_.size(), false);
  for (uint32_t index : indexes) as_stored_[index] = true;
}

void RowEncoder::AddVarlen(size_t index, std::string_view value) {
  if (outside_done_ < outside_.size() && outside_[outside_done_].index == index) {
    AppendLittleEndian(&values_, outside_[outside_done_].byte_count);
    ends_.push_back(static_cast<uint32_t>(values_.size()));
    ++outside_done_;
    return;
  }
  if (!as_stored_.empty() && as_stored_[index]) {
    HELIOS_CHECK(!value.empty() && value[0] == kInRow);
    value.remove_prefix(1);
  }
  AddBytes(value);
}

void RowEncoder::Finish(std::string* out) {
  HELIOS_CHECK(ends_.size() == column_ids_.size());
  const bool wide_ids = !dense_ && !column_ids_.empty() && column_ids_.back() > UINT16_MAX;
  const bool wide = wide_ids || values_.size() > UINT16_MAX;
  out->reserve(out->size() + kHeaderBytes + kWriterBytes + values_.size() + nulls_.size() * 2 +
               ends_.size() * 8);
  out->push_back(static_cast<char>(kRowVersion));
  out->push_back(static_cast<char>((wide ? kFlagWide : 0) | (dense_ ? kFlagDense : 0) |
                                   (writer_ != 0 ? kFlagWriter : 0) |
                                   (!outside_.empty() ? kFlagOutside : 0)));
  AppendLittleEndian(out, static_cast<uint16_t>(column_ids_.size()));
  if (writer_ != 0) AppendLittleEndian(out, writer_);
  const auto append = [out, wide](uint32_t number) {
    if (wide) {
      AppendLittleEndian(out, number);
    } else {
      AppendLittleEndian(out, static_cast<uint16_t>(number));
    }
  };
  if (!dense_) {
    for (ColumnId id : column_ids_) append(id);
  }
  out->append(nulls_);
  if (!outside_.empty()) {
    // Each was met: the positions ascend and their values are not NULL.
    HELIOS_CHECK(outside_done_ == outside_.size());
    std::string bits(nulls_.size(), '\0');
    for (const Outside& value : outside_) {
      char& byte = bits[value.index >> 3];
      byte = static_cast<char>(byte | 1 << (value.index & 7));
    }
    out->append(bits);
    outside_.clear();
    outside_done_ = 0;
  }
  for (uint32_t end : ends_) append(end);
  out->append(values_);
}

void RowEncoder::Encode(std::span<const Vector* const> columns, size_t row, std::string* out) {
  HELIOS_CHECK(columns.size() == column_ids_.size());
  if (dense_ && outside_.empty() && as_stored_.empty() && EncodePlain(columns, row, writer_, out)) {
    return;
  }
  Begin();
  for (size_t i = 0; i < columns.size(); ++i) {
    const Vector& column = *columns[i];
    if (column.IsNull(row)) {
      AddNull(i);
    } else if (column.physical() == PhysicalType::kVarlen) {
      AddVarlen(i, column.View(row));
    } else {
      AddBytes({static_cast<const char*>(RawAt(column, row)), PhysicalWidth(column.physical())});
    }
  }
  Finish(out);
}

void RowEncoder::Encode(const Chunk& chunk, size_t row, std::string* out) {
  // Most tables need no allocation.
  constexpr size_t kFewColumns = 64;
  const Vector* few[kFewColumns];
  std::vector<const Vector*> many(chunk.column_count() > kFewColumns ? chunk.column_count() : 0);
  const Vector** const columns = many.empty() ? few : many.data();
  for (size_t i = 0; i < chunk.column_count(); ++i) columns[i] = &chunk.column(i);
  Encode({columns, chunk.column_count()}, row, out);
}

void RowEncoder::Encode(std::span<const Value> values, std::string* out) {
  HELIOS_CHECK(values.size() == column_ids_.size());
  Begin();
  for (size_t i = 0; i < values.size(); ++i) {
    const Value& value = values[i];
    if (value.is_null()) {
      AddNull(i);
    } else if (value.physical() == PhysicalType::kVarlen) {
      AddVarlen(i, value.bytes());
    } else {
      const ValueBytes bytes(value);
      AddBytes({static_cast<const char*>(bytes.data()), PhysicalWidth(value.physical())});
    }
  }
  Finish(out);
}

RowDecoder::RowDecoder(std::vector<RowColumn> columns) : columns_(std::move(columns)) {
  slots_.reserve(columns_.size());
  for (const RowColumn& column : columns_) {
    HELIOS_CHECK(!column.as_stored || column.physical == PhysicalType::kVarlen);
    slots_.push_back({.physical = column.physical, .as_stored = column.as_stored});
  }
}

Status RowDecoder::Open(std::string_view encoded, Frame* frame) {
  if (encoded.size() < kHeaderBytes) return Corrupted();
  const auto version = static_cast<uint8_t>(encoded[0]);
  if (version != kRowVersion) {
    return Error(ErrorCode::kDataCorrupted)
        .Message("row has format version {}, this program knows {}", version, kRowVersion)
        .Hint("Start a version of HeliosDB at least as new as the one that wrote the data.");
  }
  const auto flags = static_cast<uint8_t>(encoded[1]);
  if ((flags & ~kKnownFlags) != 0) return Corrupted();
  frame->wide = (flags & kFlagWide) != 0;
  frame->dense = (flags & kFlagDense) != 0;
  frame->column_count = LoadLittleEndian<uint16_t>(encoded.data() + 2);
  const size_t count = frame->column_count;
  const size_t width = frame->wide ? 4 : 2;
  const size_t id_bytes = frame->dense ? 0 : count * width;
  const size_t null_bytes = (count + 7) / 8;
  const bool has_outside = (flags & kFlagOutside) != 0;
  const size_t outside_bytes = has_outside ? null_bytes : 0;
  const bool has_writer = (flags & kFlagWriter) != 0;
  const size_t header_bytes = kHeaderBytes + (has_writer ? kWriterBytes : 0);
  const size_t before_values = header_bytes + id_bytes + null_bytes + outside_bytes + count * width;
  if (encoded.size() < before_values) return Corrupted();
  if (has_writer) frame->writer = LoadLittleEndian<uint32_t>(encoded.data() + kHeaderBytes);
  frame->ids = encoded.substr(header_bytes, id_bytes);
  const char* nulls = encoded.data() + header_bytes + id_bytes;
  frame->nulls = reinterpret_cast<const uint8_t*>(nulls);
  if (has_outside) frame->outside = frame->nulls + null_bytes;
  frame->ends = nulls + null_bytes + outside_bytes;
  frame->values = encoded.substr(before_values);
  return Status::Ok();
}

void RowDecoder::Locate(const Frame& frame) {
  if (has_shape_ && shape_dense_ == frame.dense && shape_column_count_ == frame.column_count &&
      shape_ == frame.ids) {
    return;
  }
  has_shape_ = false;
  for (size_t i = 0; i < columns_.size(); ++i) {
    const ColumnId id = columns_[i].id;
    slots_[i].position = id == kWriterColumnId ? kWriterPosition : -1;
    if (id == kWriterColumnId) continue;
    if (frame.dense) {
      if (id >= 1 && id <= frame.column_count) slots_[i].position = static_cast<int32_t>(id - 1);
      continue;
    }
    uint32_t low = 0;
    uint32_t high = frame.column_count;
    while (low < high) {
      const uint32_t middle = (low + high) / 2;
      if (LoadWidth(frame.ids.data(), middle, frame.wide) < id) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low < frame.column_count && LoadWidth(frame.ids.data(), low, frame.wide) == id) {
      slots_[i].position = static_cast<int32_t>(low);
    }
  }
  shape_ = frame.ids;
  shape_column_count_ = frame.column_count;
  shape_dense_ = frame.dense;
  has_shape_ = true;
}

namespace {

// Stores a value that lies in its row in stored form.
void StoreInRow(std::string_view value, Vector* out, size_t row) {
  char* const stored = out->heap().Allocate(value.size() + 1);
  stored[0] = kInRow;
  if (!value.empty()) std::memcpy(stored + 1, value.data(), value.size());
  out->Set(row, StringRef({stored, value.size() + 1}));
}

}  // namespace

template <bool kWide>
inline bool RowDecoder::DecodeColumn(const Frame& frame, size_t index, Vector* out,
                                     size_t row) const {
  const Slot slot = slots_[index];
  if (slot.position < 0) [[unlikely]] {
    if (slot.position == kWriterPosition) {
      out->Set<uint32_t>(row, frame.writer);
    } else {
      columns_[index].missing_value.Store(out, row);
      if (slot.as_stored && !out->IsNull(row)) StoreInRow(out->View(row), out, row);
    }
    return true;
  }
  const auto position = static_cast<size_t>(slot.position);
  if (HasBit(frame.nulls, position)) {
    out->SetNull(row);
    return true;
  }
  const uint32_t begin = position == 0 ? 0 : LoadWidth(frame.ends, position - 1, kWide);
  const uint32_t end = LoadWidth(frame.ends, position, kWide);
  if (begin > end || end > frame.values.size()) [[unlikely]]
    return false;
  const char* bytes = frame.values.data() + begin;
  const size_t size = end - begin;
  const auto store = [&]<size_t kWidth>(std::integral_constant<size_t, kWidth>) {
    if (size != kWidth) [[unlikely]]
      return false;
    std::memcpy(out->RawData() + row * kWidth, bytes, kWidth);
    out->validity().SetValid(row);
    return true;
  };
  switch (slot.physical) {
    case PhysicalType::kBool:
      return store(std::integral_constant<size_t, 1>());
    case PhysicalType::kInt16:
      return store(std::integral_constant<size_t, 2>());
    case PhysicalType::kInt32:
    case PhysicalType::kFloat32:
      return store(std::integral_constant<size_t, 4>());
    case PhysicalType::kInt64:
    case PhysicalType::kFloat64:
      return store(std::integral_constant<size_t, 8>());
    case PhysicalType::kFixed16:
      return store(std::integral_constant<size_t, 16>());
    case PhysicalType::kVarlen:
      break;
  }
  if (slot.as_stored) {
    StoreInRow({bytes, size}, out, row);
  } else {
    out->SetString(row, {bytes, size});
  }
  return true;
}

// Corrects what DecodeColumn made of values outside the row. False: malformed.
template <typename Columns>
bool RowDecoder::TakeOutside(const Frame& frame, size_t row, const Columns& column) {
  for (uint32_t i = 0; i < slots_.size(); ++i) {
    const Slot slot = slots_[i];
    if (slot.position < 0) continue;
    const auto position = static_cast<size_t>(slot.position);
    if (!HasBit(frame.outside, position) || HasBit(frame.nulls, position)) continue;
    const uint32_t begin = position == 0 ? 0 : LoadWidth(frame.ends, position - 1, frame.wide);
    const uint32_t end = LoadWidth(frame.ends, position, frame.wide);
    if (slot.physical != PhysicalType::kVarlen || begin > end || end > frame.values.size() ||
        end - begin != sizeof(uint32_t)) {
      return false;
    }
    const std::string_view size = frame.values.substr(begin, sizeof(uint32_t));
    if (slot.as_stored) {
      column(i)->SetString(row, std::string(1, kOutside).append(size));
    } else {
      column(i)->SetString(row, {});
      outside_.push_back({i, LoadLittleEndian<uint32_t>(size.data())});
    }
  }
  return true;
}

// `column(i)`: where column i goes.
template <typename Columns>
Status RowDecoder::DecodeColumns(std::string_view encoded, size_t row, const Columns& column) {
  Frame frame;
  HELIOS_TRY(Open(encoded, &frame));
  Locate(frame);
  bool is_sound = true;
  if (frame.wide) {
    for (size_t i = 0; i < slots_.size(); ++i) {
      is_sound &= DecodeColumn<true>(frame, i, column(i), row);
    }
  } else {
    for (size_t i = 0; i < slots_.size(); ++i) {
      is_sound &= DecodeColumn<false>(frame, i, column(i), row);
    }
  }
  outside_.clear();
  if (frame.outside != nullptr) is_sound = is_sound && TakeOutside(frame, row, column);
  return is_sound ? Status::Ok() : Corrupted();
}

Status RowDecoder::Decode(std::string_view encoded, std::span<Vector* const> out, size_t row) {
  HELIOS_CHECK(out.size() == columns_.size());
  return DecodeColumns(encoded, row, [out](size_t i) { return out[i]; });
}

Status RowDecoder::Decode(std::string_view encoded, Chunk* out, size_t row) {
  HELIOS_CHECK(out->column_count() == columns_.size());
  return DecodeColumns(encoded, row, [out](size_t i) { return &out->column(i); });
}

Status RowShapes::Add(std::string_view encoded) {
  if (encoded.size() < kHeaderBytes) return Corrupted();
  const auto flags = static_cast<uint8_t>(encoded[1]);
  const bool is_wide = (flags & kFlagWide) != 0;
  const bool is_dense = (flags & kFlagDense) != 0;
  const size_t column_count = LoadLittleEndian<uint16_t>(encoded.data() + 2);
  const size_t ids_begin = kHeaderBytes + ((flags & kFlagWriter) != 0 ? kWriterBytes : 0);
  const size_t ids_bytes = is_dense ? 0 : column_count * (is_wide ? 4 : 2);
  if (encoded.size() < ids_begin + ids_bytes) return Corrupted();
  // Rows in a row mostly have the same ones.
  const std::string_view count = encoded.substr(2, 2);
  const std::string_view ids = encoded.substr(ids_begin, ids_bytes);
  if (last_.starts_with(count) && std::string_view(last_).substr(count.size()) == ids) {
    return Status::Ok();
  }
  last_.assign(count).append(ids);
  for (size_t index = 0; index < column_count; ++index) {
    columns_.insert(is_dense ? static_cast<ColumnId>(index + 1)
                             : LoadWidth(ids.data(), index, is_wide));
  }
  return Status::Ok();
}

}  // namespace helios
