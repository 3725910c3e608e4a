#include "query/exec/chunk_buffer.h"

#include <algorithm>
#include <array>
#include <bit>

#include "common/base/codec.h"
#include "common/types/compare.h"

namespace helios::exec {
namespace {

// A chunk ends once it has so many bytes of long strings; rows too wide for kVectorRowsMax of them
// to fit are fewer from the start.
constexpr size_t kChunkBytesMax = size_t{1} << 20;
constexpr size_t kWideRowsMin = 64;

Status Corrupted() { return Error(ErrorCode::kDataCorrupted).Message("a spill file is damaged"); }

void SerializeVector(const Vector& vector, size_t row_count, std::string* out) {
  AppendLittleEndian<uint32_t>(out, vector.type().oid);
  AppendLittleEndian<int32_t>(out, vector.type().typmod);
  out->push_back(static_cast<char>(vector.physical()));
  out->push_back(vector.is_constant() ? 1 : 0);
  const size_t rows = vector.is_constant() ? 1 : row_count;
  // Short strings go as they lie.
  const bool has_fixed_width =
      vector.physical() != PhysicalType::kVarlen ||
      (vector.kind() == VectorKind::kFlat && vector.validity().AllValid() &&
       std::ranges::all_of(std::span(vector.Data<StringRef>(), rows), &StringRef::is_inline));
  out->push_back(has_fixed_width ? 1 : 0);
  const size_t nulls_at = out->size();
  out->append((rows + 7) / 8, '\0');
  for (size_t row = 0; row < rows && !vector.validity().AllValid(); ++row) {
    if (vector.IsNull(row)) (*out)[nulls_at + row / 8] |= static_cast<char>(1 << (row & 7));
  }
  const size_t width = PhysicalWidth(vector.physical());
  if (has_fixed_width) {
    if (vector.kind() == VectorKind::kFlat) {
      out->append(vector.RawData(), rows * width);
      return;
    }
    for (size_t row = 0; row < rows; ++row) {
      out->append(vector.RawData() + vector.Position(row) * width, width);
    }
    return;
  }
  for (size_t row = 0; row < rows; ++row) {
    if (vector.IsNull(row)) continue;
    AppendLengthPrefixed(out, vector.View(row));
  }
}

Status DeserializeVector(ByteReader& reader, size_t row_count, Vector* out) {
  HELIOS_TRY(uint32_t oid, reader.LittleEndian<uint32_t>());
  HELIOS_TRY(int32_t typmod, reader.LittleEndian<int32_t>());
  HELIOS_TRY(uint8_t physical, reader.LittleEndian<uint8_t>());
  HELIOS_TRY(uint8_t constant, reader.LittleEndian<uint8_t>());
  HELIOS_TRY(const uint8_t has_fixed_width, reader.LittleEndian<uint8_t>());
  if (physical > static_cast<uint8_t>(PhysicalType::kVarlen)) return Corrupted();
  const auto type = static_cast<PhysicalType>(physical);
  const size_t rows = constant != 0 ? 1 : row_count;
  *out = Vector({oid, typmod}, type, rows);
  HELIOS_TRY(std::string_view nulls, reader.Bytes((rows + 7) / 8));
  auto is_null = [&](size_t row) {
    return (static_cast<uint8_t>(nulls[row / 8]) >> (row & 7) & 1) != 0;
  };
  const size_t width = PhysicalWidth(type);
  if (type != PhysicalType::kVarlen || has_fixed_width != 0) {
    HELIOS_TRY(std::string_view data, reader.Bytes(rows * width));
    std::memcpy(out->RawData(), data.data(), data.size());
    if (type == PhysicalType::kVarlen &&
        !std::ranges::all_of(std::span(out->Data<StringRef>(), rows), &StringRef::is_inline))
      return Corrupted();
    const bool has_nulls = nulls.find_first_not_of('\0') != std::string_view::npos;
    for (size_t row = 0; has_nulls && row < rows; ++row) {
      if (is_null(row)) out->SetNull(row);
    }
  } else {
    for (size_t row = 0; row < rows; ++row) {
      if (is_null(row)) {
        out->SetNull(row);
        continue;
      }
      HELIOS_TRY(std::string_view value, reader.LengthPrefixed());
      out->SetString(row, value);
    }
  }
  if (constant != 0) out->MakeConstant();
  return Status::Ok();
}

template <size_t kWidth>
void CopyOfWidth(const Vector& from, size_t first, size_t count, char* to) {
  const char* const data = from.RawData();
  const SelectionIndex* const positions =
      from.is_constant() ? nullptr : from.selection()->data() + first;
  for (size_t i = 0; i < count; ++i)
    std::memcpy(to + i * kWidth, data + (positions == nullptr ? 0 : positions[i] * kWidth), kWidth);
}

// Copies `count` rows from `first` on to those from `at` on, long strings included.
void CopyValues(const Vector& from, size_t first, size_t count, size_t at, Vector* to) {
  const size_t width = PhysicalWidth(from.physical());
  char* const place = to->RawData() + at * width;
  if (from.kind() == VectorKind::kFlat) {
    std::memcpy(place, from.RawData() + first * width, count * width);
  } else {
    constexpr std::array kCopies = {CopyOfWidth<1>, CopyOfWidth<2>, CopyOfWidth<4>, CopyOfWidth<8>,
                                    CopyOfWidth<16>};
    kCopies[std::countr_zero(width)](from, first, count, place);
  }
  for (size_t i = 0; i < count && !(from.validity().AllValid() && to->validity().AllValid()); ++i) {
    const bool is_null = from.IsNull(first + i);
    to->validity().Set(at + i, !is_null);
    if (is_null) std::memset(place + i * width, 0, width);
  }
  if (from.physical() != PhysicalType::kVarlen) return;
  for (StringRef& value : std::span(to->Data<StringRef>() + at, count)) {
    if (!value.is_inline()) value = to->StoreString(value.view());
  }
}

bool MayHaveLongStrings(const Vector& column, size_t first, size_t end) {
  if (column.physical() != PhysicalType::kVarlen) return false;
  bool has_some = false;
  for (size_t row = first; row < end; ++row) has_some |= !column.At<StringRef>(row).is_inline();
  return has_some;
}

}  // namespace

void SerializeChunk(const Chunk& chunk, std::string* out) {
  AppendLittleEndian<uint32_t>(out, static_cast<uint32_t>(chunk.row_count()));
  AppendLittleEndian<uint32_t>(out, static_cast<uint32_t>(chunk.column_count()));
  for (const Vector& column : chunk.columns()) SerializeVector(column, chunk.row_count(), out);
}

Status DeserializeChunk(std::string_view bytes, Chunk* out) {
  ByteReader reader(bytes);
  HELIOS_TRY(uint32_t row_count, reader.LittleEndian<uint32_t>());
  HELIOS_TRY(uint32_t column_count, reader.LittleEndian<uint32_t>());
  if (row_count > kVectorRowsMax || column_count > bytes.size()) return Corrupted();
  *out = Chunk();
  for (uint32_t i = 0; i < column_count; ++i) {
    Vector column;
    HELIOS_TRY(DeserializeVector(reader, row_count, &column));
    out->AddColumn(std::move(column));
  }
  out->SetRowCount(row_count);
  return Status::Ok();
}

Vector CopyVector(const Vector& from, const SelectionIndex* selection, size_t count) {
  Vector out(from.type(), from.physical());
  if (selection == nullptr) {
    CopyValues(from, 0, count, 0, &out);
  } else {
    CopyValues(Vector::Dictionary(from, std::make_shared<Selection>(selection, selection + count)),
               0, count, 0, &out);
  }
  return out;
}

Chunk CopyChunk(const Chunk& from) {
  Chunk out;
  for (const Vector& column : from.columns()) {
    out.AddColumn(CopyVector(column, nullptr, from.row_count()));
  }
  out.SetRowCount(from.row_count());
  return out;
}

ChunkBuffer::ChunkBuffer(MemoryTracker* tracker, SpillArea* spill, size_t memory_bytes)
    : tracker_(tracker), spill_(spill), memory_bytes_(memory_bytes), reservation_(tracker) {}

Status ChunkBuffer::StartChunk(const Chunk& like) {
  size_t width = 0;
  for (const Vector& column : like.columns()) width += PhysicalWidth(column.physical());
  row_count_max_ =
      std::clamp(kChunkBytesMax / std::max<size_t>(width, 1), kWideRowsMin, kVectorRowsMax);
  const size_t bytes =
      sizeof(Chunk) + like.column_count() * sizeof(Vector) + row_count_max_ * width;
  // Room is left for the long strings of a chunk, and for what others hold beside the buffer.
  const size_t room = std::max(bytes + string_bytes_, bytes_ / 8);
  const bool over = bytes_ + bytes > memory_bytes_ || tracker_->WouldExceed(room);
  if (over && spill_ != nullptr) HELIOS_TRY(SpillAll());
  HELIOS_TRY(reservation_.Resize(bytes_ + bytes));
  bytes_ += bytes;
  string_bytes_ = 0;
  is_closed_ = false;
  has_short_chunks_ |= row_count() != ends_.size() * kVectorRowsMax;
  ends_.push_back(row_count());
  chunks_.push_back(EmptyLike(like, row_count_max_));
  return Status::Ok();
}

size_t ChunkBuffer::FindEnd(const Chunk& chunk, size_t first, size_t* string_bytes) const {
  const size_t here = chunks_.back().row_count();
  const size_t last = std::min(chunk.row_count(), first + row_count_max_ - here);
  const bool has_strings =
      std::any_of(chunk.columns().begin(), chunk.columns().end(),
                  [&](const Vector& column) { return MayHaveLongStrings(column, first, last); });
  if (!has_strings) return last;
  for (size_t row = first; row < last; ++row) {
    const size_t bytes = LongStringBytes(chunk, row);
    const bool is_first = here == 0 && row == first;
    if (!is_first && string_bytes_ + *string_bytes + bytes > kChunkBytesMax) return row;
    *string_bytes += bytes;
  }
  return last;
}

Status ChunkBuffer::Append(const Chunk& chunk) {
  for (size_t first = 0; first < chunk.row_count();) {
    if (chunks_.empty() || is_closed_) HELIOS_TRY(StartChunk(chunk));
    size_t string_bytes = 0;
    const size_t last = FindEnd(chunk, first, &string_bytes);
    is_closed_ = last == first;
    if (is_closed_) continue;
    Status counted = reservation_.Resize(bytes_ + string_bytes);
    if (!counted.ok()) {
      // What is here makes room for what comes.
      const bool is_alone = chunks_.size() == 1 && chunks_.back().row_count() == 0;
      if (spill_ == nullptr || is_alone) return counted;
      HELIOS_TRY(SpillAll());
      continue;
    }
    bytes_ += string_bytes;
    string_bytes_ += string_bytes;
    Chunk& to = chunks_.back();
    AppendRows(chunk, first, to.row_count() + last - first, &to);
    ends_.back() += last - first;
    is_closed_ = to.row_count() == row_count_max_;
    first = last;
  }
  return Status::Ok();
}

Status ChunkBuffer::SpillAll() {
  if (!chunks_.empty() && chunks_.back().row_count() == 0) {
    chunks_.pop_back();
    ends_.pop_back();
  }
  if (!chunks_.empty() && file_ == nullptr) {
    HELIOS_TRY(file_, spill_->Create());
  }
  std::string bytes;
  for (const Chunk& chunk : chunks_) {
    bytes.clear();
    SerializeChunk(chunk, &bytes);
    spilled_.push_back({file_->size(), bytes.size()});
    HELIOS_TRY(file_->Append(bytes));
  }
  chunks_.clear();
  bytes_ = 0;
  reservation_.ReleaseAll();
  return Status::Ok();
}

ChunkBuffer::Cursor ChunkBuffer::Search(uint64_t row) const {
  const auto index =
      static_cast<size_t>(std::upper_bound(ends_.begin(), ends_.end(), row) - ends_.begin());
  return {index, static_cast<size_t>(row - ChunkBegin(index))};
}

Status ChunkBuffer::Read(Cursor* cursor, Chunk* out) {
  *out = Chunk();
  while (cursor->chunk < ends_.size()) {
    if (cursor->row < ChunkEnd(cursor->chunk) - ChunkBegin(cursor->chunk)) break;
    if (IsGrowing(cursor->chunk)) return Status::Ok();
    *cursor = {cursor->chunk + 1, 0};
  }
  if (cursor->chunk >= ends_.size()) return Status::Ok();
  if (const Chunk* resident = Resident(cursor->chunk)) {
    *out = *resident;
  } else {
    std::string bytes;
    const Extent& extent = spilled_[cursor->chunk];
    HELIOS_TRY(file_->Read(extent.offset, extent.bytes, &bytes));
    HELIOS_TRY(DeserializeChunk(bytes, out));
  }
  const size_t rows = out->row_count();
  if (cursor->row > 0) *out = SliceRows(*out, cursor->row, rows - cursor->row);
  if (IsGrowing(cursor->chunk)) {
    cursor->row = rows;
  } else {
    *cursor = {cursor->chunk + 1, 0};
  }
  return Status::Ok();
}

void ChunkBuffer::Clear() {
  chunks_.clear();
  ends_.clear();
  has_short_chunks_ = false;
  string_bytes_ = 0;
  is_closed_ = false;
  spilled_.clear();
  file_.reset();
  bytes_ = 0;
  reservation_.ReleaseAll();
}

Chunk SliceRows(const Chunk& chunk, size_t first, size_t count) {
  auto selection = std::make_shared<Selection>(count);
  for (size_t i = 0; i < count; ++i) (*selection)[i] = static_cast<SelectionIndex>(first + i);
  Chunk out = chunk;
  out.Slice(std::move(selection));
  return out;
}

Chunk EmptyLike(const Chunk& like, size_t row_count_max) {
  Chunk out;
  for (const Vector& column : like.columns()) {
    out.AddColumn(Vector(column.type(), column.physical(), row_count_max));
  }
  return out;
}

size_t LongStringBytes(const Chunk& chunk, size_t row) {
  size_t bytes = 0;
  for (const Vector& column : chunk.columns()) {
    if (column.physical() != PhysicalType::kVarlen || column.IsNull(row)) continue;
    const StringRef& value = column.At<StringRef>(row);
    if (!value.is_inline()) bytes += value.size();
  }
  return bytes;
}

size_t AppendRows(const Chunk& from, size_t first, size_t rows_max, Chunk* to) {
  const size_t at = to->row_count();
  const size_t count = std::min(rows_max - at, from.row_count() - first);
  for (size_t i = 0; i < to->column_count(); ++i)
    CopyValues(from.column(i), first, count, at, &to->column(i));
  to->SetRowCount(at + count);
  return first + count;
}

size_t ChunkBuilder::Append(const Chunk& chunk, size_t first) {
  if (chunk_.column_count() == 0) chunk_ = EmptyLike(chunk);
  return AppendRows(chunk, first, rows_max_, &chunk_);
}

Chunk ChunkBuilder::Take() {
  Chunk result = std::move(chunk_);
  chunk_ = Chunk();
  return result;
}

bool SameKeys(const Chunk& a, size_t a_row, const Chunk& b, size_t b_row) {
  for (size_t i = 0; i < a.column_count(); ++i) {
    if (CompareRowsForSort(a.column(i), a_row, b.column(i), b_row, {}) != 0) return false;
  }
  return true;
}

Chunk CopyRow(const Chunk& from, size_t row) {
  const SelectionIndex index = static_cast<SelectionIndex>(row);
  Chunk out;
  for (const Vector& column : from.columns()) out.AddColumn(CopyVector(column, &index, 1));
  out.SetRowCount(1);
  return out;
}

}  // namespace helios::exec
