#include "storage_api/internal/vector_forms.h"

#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

#include "common/base/hash.h"
#include "common/types/numeric/scaled.h"

namespace helios::hidb {
namespace {

// The stored bytes of a value; NULL has a mark of its own.
std::string BytesOf(const Vector& column, size_t row) {
  if (column.IsNull(row)) return "n";
  if (column.physical() == PhysicalType::kVarlen) return "v" + std::string(column.View(row));
  const size_t width = PhysicalWidth(column.physical());
  return "v" + std::string(column.RawData() + column.Position(row) * width, width);
}

// Rows selected from a vector that has them the other way round.
Vector Selected(const Vector& column, size_t row_count) {
  Vector turned(column.type(), column.physical(), row_count);
  auto selection = std::make_shared<Selection>(row_count);
  for (size_t row = 0; row < row_count; ++row) {
    const size_t place = row_count - 1 - row;
    turned.CopyFrom(place, column, row);
    (*selection)[row] = static_cast<SelectionIndex>(place);
  }
  return Vector::Dictionary(turned, std::move(selection));
}

// Each different value once; a constant if there is one alone.
Vector OfDifferentValues(const Vector& column, size_t row_count) {
  Vector entries(column.type(), column.physical(), row_count);
  std::unordered_map<std::string, SelectionIndex> known;
  auto codes = std::make_shared<Selection>(row_count);
  for (size_t row = 0; row < row_count; ++row) {
    const auto [place, is_new] =
        known.emplace(BytesOf(column, row), static_cast<SelectionIndex>(known.size()));
    if (is_new) entries.CopyFrom(place->second, column, row);
    (*codes)[row] = place->second;
  }
  if (known.size() == 1) {
    entries.MakeConstant();
    return entries;
  }
  return Vector::OfEntries(entries, static_cast<uint32_t>(known.size()), std::move(codes));
}

}  // namespace

void VaryForms(uint64_t seed, bool takes_scaled, Chunk* rows) {
  const size_t row_count = rows->row_count();
  if (row_count == 0) return;
  for (Vector& column : rows->columns()) {
    seed = HashCombine(seed, column.type().oid);
    if (takes_scaled && column.type().oid == type_oid::kNumeric) {
      if (IsScaled(column)) {
        if (seed % 2 == 0) EncodeNumbers(row_count, &column);
      } else if (seed % 2 == 0) {
        ScaleNumbers(row_count, &column);  // As far as the values allow.
      }
    }
    switch (seed / 2 % 4) {
      case 0:
        column.Flatten(row_count);
        break;
      case 1:
        column = Selected(column, row_count);
        break;
      case 2:
        column = OfDifferentValues(column, row_count);
        break;
      default:
        break;
    }
  }
}

}  // namespace helios::hidb
