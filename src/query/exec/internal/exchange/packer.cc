#include "query/exec/internal/exchange/packer.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <numeric>

#include "common/types/numeric/scaled.h"
#include "query/exec/internal/operator.h"

namespace helios::exec {
namespace {

using Rows = std::span<const SelectionIndex>;

// A chunk ends after so many bytes of long strings. They are counted after so many rows.
constexpr size_t kStringBytesMax = size_t{1} << 20;
constexpr size_t kPieceRowsMax = 256;

template <size_t kWidth>
void CopyFixed(const Vector& from, Rows rows, char* to) {
  const char* const values = from.RawData();
  for (const SelectionIndex row : rows) {
    std::memcpy(to, values + from.Position(row) * kWidth, kWidth);
    to += kWidth;
  }
}

// Returns the bytes of long strings.
size_t CopyStrings(const Vector& from, Rows rows, size_t first, Vector* to) {
  size_t byte_count = 0;
  StringRef* out = to->Data<StringRef>() + first;
  for (const SelectionIndex row : rows) {
    if (from.IsNull(row)) {
      *out++ = StringRef();
      continue;
    }
    const auto& value = from.At<StringRef>(row);
    *out++ = value.is_inline() ? value : to->StoreString(value.view());
    byte_count += value.is_inline() ? 0 : value.size();
  }
  return byte_count;
}

size_t CopyRows(const Vector& from, Rows rows, size_t first, Vector* to) {
  for (size_t i = 0; !from.validity().AllValid() && i < rows.size(); ++i) {
    if (from.IsNull(rows[i])) to->SetNull(first + i);
  }
  if (from.physical() == PhysicalType::kVarlen) return CopyStrings(from, rows, first, to);
  const size_t width = PhysicalWidth(from.physical());
  char* const out = to->RawData() + first * width;
  switch (width) {
    case 1:
      CopyFixed<1>(from, rows, out);
      break;
    case 2:
      CopyFixed<2>(from, rows, out);
      break;
    case 4:
      CopyFixed<4>(from, rows, out);
      break;
    case 8:
      CopyFixed<8>(from, rows, out);
      break;
    default:
      CopyFixed<16>(from, rows, out);
  }
  return 0;
}

}  // namespace

bool Packer::HasSameForms(const Chunk& rows) const {
  for (size_t i = 0; i < chunk_.column_count(); ++i) {
    if (node_.IsUnused(i)) continue;
    const Vector& own = chunk_.column(i);
    const Vector& other = rows.column(i);
    if (own.physical() != other.physical() || (IsScaled(own) && own.type() != other.type())) {
      return false;
    }
  }
  return true;
}

void Packer::Start(const Chunk& like) {
  chunk_ = Chunk();
  string_bytes_ = 0;
  for (size_t i = 0; i < node_.types.size(); ++i) {
    if (node_.IsUnused(i)) {
      chunk_.AddColumn(Vector::ConstantNull(node_.types[i], PhysicalOf(node_, i)));
      continue;
    }
    // Some vectors have another name for their type than the column.
    const Vector& column = like.column(i);
    chunk_.AddColumn(Vector(IsScaled(column) ? column.type() : node_.types[i], column.physical()));
  }
}

Status Packer::Add(const Chunk& rows, Rows chosen) {
  if (chunk_.row_count() > 0 && !chosen.empty() && !HasSameForms(rows)) HELIOS_TRY(Flush());
  while (!chosen.empty()) {
    if (chunk_.row_count() == 0) Start(rows);
    const size_t first = chunk_.row_count();
    const Rows piece =
        chosen.first(std::min({chosen.size(), kVectorRowsMax - first, kPieceRowsMax}));
    for (size_t i = 0; i < chunk_.column_count(); ++i) {
      if (node_.IsUnused(i)) continue;
      string_bytes_ += CopyRows(rows.column(i), piece, first, &chunk_.column(i));
    }
    chunk_.SetRowCount(first + piece.size());
    chosen = chosen.subspan(piece.size());
    if (chunk_.row_count() == kVectorRowsMax || string_bytes_ > kStringBytesMax) {
      HELIOS_TRY(Flush());
    }
  }
  return Status::Ok();
}

Status Packer::AddAll(const Chunk& rows) {
  static constexpr auto kAll = [] {
    std::array<SelectionIndex, kVectorRowsMax> all{};
    std::iota(all.begin(), all.end(), SelectionIndex{0});
    return all;
  }();
  return Add(rows, Rows(kAll).first(rows.row_count()));
}

Status Packer::Flush() {
  if (chunk_.row_count() == 0) return Status::Ok();
  return take_(std::exchange(chunk_, Chunk()));
}

}  // namespace helios::exec
