#include "storage/node/vectors/vector_rows.h"

#include <algorithm>
#include <bit>

#include "common/sys/cipher_file.h"
#include "common/types/bits.h"

namespace helios::storage {
namespace {

constexpr size_t kPieceBytes = 16 << 20;

// Divides a piece.
constexpr size_t kCopyStepBytes = 256 << 10;

// A power of two of rows fills a piece up to what is left over.
size_t RowsInPiece(size_t row_bytes) { return std::bit_floor(kPieceBytes / row_bytes); }

ann::ElementType ElementTypeOf(Oid type) {
  switch (type) {
    case type_oid::kHalfvec:
      return ann::ElementType::kFloat16;
    case type_oid::kSparsevec:
      return ann::ElementType::kSparse;
    case type_oid::kBit:
      return ann::ElementType::kBit;
    default:
      return ann::ElementType::kFloat32;
  }
}

}  // namespace

ann::VectorShape ShapeOf(const hidb::VectorIndexOptions& options) {
  return {ElementTypeOf(options.type), options.dimension_count};
}

IndexedVector::IndexedVector(Oid type, std::string_view value) {
  if (type != type_oid::kBit) {
    ref_ = embedding_.emplace(type, value).ref();
    return;
  }
  words_ = PackBits(value);
  ref_ = ann::BitVector(words_, static_cast<uint32_t>(value.size()));
}

Result<std::unique_ptr<VectorRows>> VectorRows::Open(const hidb::VectorIndexOptions& options,
                                                     const std::string& path) {
  const ann::VectorShape shape = ShapeOf(options);
  if (shape.type == ann::ElementType::kSparse) {
    return std::unique_ptr<VectorRows>(new VectorRows(shape, nullptr, 0));
  }
  HELIOS_TRY(std::unique_ptr<sys::MappedFile> file, sys::MappedFile::Open(path, kPieceBytes));
  // Rows begin where their elements are aligned.
  const size_t row_bytes = (ann::DenseBytes(shape) + 7) / 8 * 8;
  return std::unique_ptr<VectorRows>(new VectorRows(shape, std::move(file), row_bytes));
}

uint64_t VectorRows::OffsetOf(uint32_t ordinal) const {
  const size_t rows = RowsInPiece(row_bytes_);
  return uint64_t{ordinal / rows} * kPieceBytes + (ordinal % rows) * row_bytes_;
}

Status VectorRows::Put(uint32_t ordinal, std::string_view value) {
  const Oid type = shape_.type == ann::ElementType::kFloat32   ? type_oid::kVector
                   : shape_.type == ann::ElementType::kFloat16 ? type_oid::kHalfvec
                   : shape_.type == ann::ElementType::kSparse  ? type_oid::kSparsevec
                                                               : type_oid::kBit;
  const IndexedVector vector(type, value);
  if (vector.ref().shape.dimension_count != shape_.dimension_count) {
    return Error(ErrorCode::kDataException)
        .Message("expected {} dimensions, not {}", shape_.dimension_count,
                 vector.ref().shape.dimension_count);
  }
  if (shape_.type != ann::ElementType::kSparse) {
    HELIOS_TRY(file_->Write(
        OffsetOf(ordinal), {static_cast<const char*>(vector.ref().data), ann::DenseBytes(shape_)}));
    end_ = std::max(end_, OffsetOf(ordinal) + row_bytes_);
    return Status::Ok();
  }
  const auto values = vector.ref().elements<float>();
  const sys::WriterLock lock(sparse_mutex_);
  while (sparse_.size() <= ordinal) sparse_.emplace_back();
  sparse_[ordinal].indices.assign(vector.ref().indices.begin(), vector.ref().indices.end());
  sparse_[ordinal].values.assign(values.begin(), values.end());
  return Status::Ok();
}

Status VectorRows::CopyIn(const sys::CipherFile& saved) {
  if (file_ == nullptr) return Status::Ok();
  std::string step;
  for (uint64_t at = 0; at < saved.size(); at += step.size()) {
    step.resize(std::min<uint64_t>(kCopyStepBytes, saved.size() - at));
    HELIOS_TRY(saved.ReadAt(at, step.size(), step.data()));
    // Memory that is never written costs nothing, and the end of each piece is unused.
    const bool is_used = step.find_first_not_of('\0') != std::string::npos;
    if (!is_used && at % kPieceBytes != 0) continue;
    HELIOS_TRY(file_->Write(at, step));
    end_ = at + step.size();
  }
  return Status::Ok();
}

std::string VectorRows::CopyOut(uint64_t offset) const {
  if (offset >= end_) return {};
  HELIOS_CHECK(offset % kCopyStepBytes == 0);
  return {file_->At(offset), kCopyStepBytes};
}

size_t VectorRows::memory_bytes() const {
  if (end_ == 0) return 0;
  const size_t used_in_piece = RowsInPiece(row_bytes_) * row_bytes_;
  return end_ / kPieceBytes * used_in_piece + std::min<size_t>(end_ % kPieceBytes, used_in_piece);
}

ann::VectorRef VectorRows::Get(uint32_t ordinal) const {
  if (shape_.type != ann::ElementType::kSparse) return {shape_, file_->At(OffsetOf(ordinal)), {}};
  const sys::ReaderLock lock(sparse_mutex_);
  const Sparse& sparse = sparse_[ordinal];
  return ann::SparseVector(sparse.indices, sparse.values, shape_.dimension_count);
}

void VectorRows::Prefetch(uint32_t ordinal) const {
  if (shape_.type == ann::ElementType::kSparse) return;
  const char* const row = file_->At(OffsetOf(ordinal));
  constexpr size_t kCacheLine = 64;
  constexpr size_t kLinesMax = 8;
  for (size_t at = 0; at < std::min(row_bytes_, kCacheLine * kLinesMax); at += kCacheLine) {
    __builtin_prefetch(row + at);
  }
}

}  // namespace helios::storage
