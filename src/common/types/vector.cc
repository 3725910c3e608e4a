#include "common/types/vector.h"

#include "common/types/internal/vector_buffers.h"
#include "common/types/selection.h"

namespace helios {

Vector::Vector(SqlType type, PhysicalType physical, size_t row_count_max)
    : type_(type),
      physical_(physical),
      data_(NewVectorBuffer(row_count_max * PhysicalWidth(physical))),
      validity_(row_count_max) {}

Vector Vector::Dictionary(const Vector& child, std::shared_ptr<const Selection> selection) {
  if (child.kind_ == VectorKind::kConstant) return child;
  if (child.kind_ == VectorKind::kDictionary) {
    selection = std::make_shared<const Selection>(Compose(*child.selection_, *selection));
  }
  return child.Through(std::move(selection));
}

Vector Vector::Through(std::shared_ptr<const Selection> selection) const {
  Vector result = *this;
  result.kind_ = VectorKind::kDictionary;
  // This vector may go on writing to its own heap; the new one only reads it.
  result.own_heap_.reset();
  result.selection_ = std::move(selection);
  return result;
}

Vector Vector::OfEntries(const Vector& entries, uint32_t entry_count,
                         std::shared_ptr<const Selection> codes) {
  HELIOS_DCHECK(entries.kind_ == VectorKind::kFlat && entry_count > 0);
  Vector result = Dictionary(entries, std::move(codes));
  result.entry_count_ = entry_count;
  return result;
}

Vector Vector::Entries() const {
  HELIOS_DCHECK(entry_count_ > 0);
  Vector result = *this;
  result.kind_ = VectorKind::kFlat;
  result.selection_.reset();
  result.entry_count_ = 0;
  return result;
}

Vector Vector::ConstantNull(SqlType type, PhysicalType physical) {
  Vector result(type, physical, 1);
  std::memset(result.data_.get(), 0, PhysicalWidth(physical));
  result.SetNull(0);
  result.MakeConstant();
  return result;
}

void Vector::CopyFrom(size_t row, const Vector& from, size_t from_row) {
  HELIOS_DCHECK(physical_ == from.physical_);
  const size_t position = from.Position(from_row);
  if (!from.validity_.IsValid(position)) {
    SetNull(row);
    return;
  }
  if (physical_ == PhysicalType::kVarlen) {
    SetString(row, from.Data<StringRef>()[position].view());
    return;
  }
  const size_t width = PhysicalWidth(physical_);
  std::memcpy(data_.get() + row * width, from.data_.get() + position * width, width);
  validity_.SetValid(row);
}

Arena& Vector::heap() {
  if (own_heap_ == nullptr) {
    own_heap_ = std::make_shared<Arena>();
    heaps_.push_back(own_heap_);
  }
  return *own_heap_;
}

void Vector::ReferenceHeaps(const Vector& other) {
  for (const std::shared_ptr<const void>& heap : other.heaps_) {
    bool known = false;
    for (const std::shared_ptr<const void>& mine : heaps_) known |= mine == heap;
    if (!known) heaps_.push_back(heap);
  }
}

void Vector::Flatten(size_t row_count) {
  if (kind_ == VectorKind::kFlat) return;
  const size_t width = PhysicalWidth(physical_);
  std::shared_ptr<char[]> data = NewVectorBuffer(kVectorRowsMax * width);
  Validity validity;
  for (size_t row = 0; row < row_count; ++row) {
    const size_t position = Position(row);
    std::memcpy(data.get() + row * width, data_.get() + position * width, width);
    if (!validity_.IsValid(position)) validity.SetNull(row);
  }
  data_ = std::move(data);
  validity_ = std::move(validity);
  selection_.reset();
  entry_count_ = 0;
  // The old heap may be shared with the vector that this one was sliced from: never write to it.
  own_heap_.reset();
  kind_ = VectorKind::kFlat;
}

Chunk::Chunk(std::span<const SqlType> types) {
  columns_.reserve(types.size());
  for (const SqlType& type : types) columns_.emplace_back(type);
}

void Chunk::Slice(std::shared_ptr<const Selection> selection) {
  // Columns that were sliced together before share a selection, and go on sharing.
  const Selection* outer = nullptr;
  std::shared_ptr<const Selection> composed;
  for (Vector& column : columns_) {
    if (column.is_constant()) continue;
    if (column.kind() == VectorKind::kFlat) {
      column = column.Through(selection);
      continue;
    }
    if (column.selection() != outer) {
      outer = column.selection();
      composed = std::make_shared<const Selection>(Compose(*outer, *selection));
    }
    column = column.Through(composed);
  }
  row_count_ = selection->size();
}

size_t Chunk::ApproximateBytes() const {
  size_t bytes = 0;
  for (const Vector& column : columns_) {
    const size_t rows = column.is_constant() ? 1 : row_count_;
    bytes += rows * PhysicalWidth(column.physical());
    if (column.physical() != PhysicalType::kVarlen) continue;
    if (column.kind() == VectorKind::kFlat && column.validity().AllValid()) {
      for (const StringRef& value : std::span(column.Data<StringRef>(), rows)) {
        bytes += value.is_inline() ? 0 : value.size();
      }
      continue;
    }
    for (size_t row = 0; row < rows; ++row) {
      if (column.IsNull(row)) continue;
      const StringRef& value = column.At<StringRef>(row);
      if (!value.is_inline()) bytes += value.size();
    }
  }
  return bytes;
}

}  // namespace helios
