#include "common/expr/internal/value_list.h"

#include <algorithm>

#include "common/types/numeric/numeric.h"

namespace helios::expr {
namespace {

constexpr size_t kPieceBytesMin = 128;
constexpr size_t kPieceBytesMax = 16 << 10;
// Each piece in a file costs a read, and leaves 32 bytes in memory.
constexpr size_t kSpilledPieceBytesMin = 512;

}  // namespace

ValueList::Piece* ValueList::Close() const {
  if (newest_ != nullptr) {
    newest_->byte_count = static_cast<uint32_t>(end_ - reinterpret_cast<char*>(newest_ + 1));
  }
  return newest_;
}

void ValueList::AddPiece(const Store& store, size_t byte_count, uint8_t width, int32_t scale) {
  Piece* older = Close();
  const size_t filled_bytes = older == nullptr ? 0 : older->byte_count;
  size_t piece_bytes = filled_bytes + room_bytes_;
  void* place = nullptr;
  if (piece_bytes >= kSpilledPieceBytesMin && store.spill != nullptr && store.spill->is_wanted()) {
    older = new (store.arena.Allocate(sizeof(Piece) + sizeof(SpillPlace))) Piece(*newest_);
    older->is_spilled = true;
    new (older + 1)
        SpillPlace{store.spill, store.spill->Append({end_ - filled_bytes, filled_bytes})};
    if (byte_count <= piece_bytes) place = newest_;
  }
  if (place == nullptr) {
    // Where forms take turns, pieces stay small.
    piece_bytes =
        std::max(std::clamp(2 * filled_bytes, kPieceBytesMin, kPieceBytesMax), byte_count);
    place = store.arena.Allocate(sizeof(Piece) + piece_bytes);
  }
  newest_ = new (place) Piece{older, 0, static_cast<int16_t>(scale), width};
  end_ = reinterpret_cast<char*>(newest_ + 1);
  room_bytes_ = static_cast<uint32_t>(piece_bytes);
  scale_ = scale;
}

void ValueList::Take(const ValueList& other) {
  Piece* oldest = other.Close();
  if (oldest == nullptr) return;
  while (oldest->older != nullptr) oldest = oldest->older;
  oldest->older = Close();
  const size_t size = size_ + other.size_;
  *this = other;
  size_ = size;
}

size_t ValueList::CountBytes() const {
  size_t byte_count = 0;
  for (const Piece* piece = Close(); piece != nullptr; piece = piece->older)
    byte_count += piece->byte_count;
  return byte_count;
}

int32_t ValueList::FindScale() const {
  for (const Piece* piece = newest_; scale_ >= 0 && piece != nullptr; piece = piece->older) {
    if (piece->scale != scale_) return -1;
  }
  return scale_;
}

std::vector<const ValueList::Piece*> ValueList::ListPieces() const {
  std::vector<const Piece*> pieces;
  pieces.reserve(8);
  for (const Piece* piece = Close(); piece != nullptr; piece = piece->older)
    pieces.push_back(piece);
  std::ranges::reverse(pieces);
  return pieces;
}

Result<std::string_view> ValueList::ReadPiece(const Piece& piece, std::string* buffer) {
  if (!piece.is_spilled)
    return std::string_view(reinterpret_cast<const char*>(&piece + 1), piece.byte_count);
  const auto* const place = reinterpret_cast<const SpillPlace*>(&piece + 1);
  HELIOS_TRY(place->file->Read(place->offset, piece.byte_count, buffer));
  return std::string_view(*buffer);
}

void ValueList::Widen(const Piece& piece, std::string_view bytes, std::vector<StringRef>* out) {
  out->clear();
  for (size_t at = 0; at < bytes.size(); at += piece.width) {
    StringRef& value = out->emplace_back();
    if (piece.scale >= 0) {
      value = EncodeSmallNumeric(*reinterpret_cast<const int64_t*>(&bytes[at]), piece.scale);
    } else if (piece.width != kStringWidth) {
      std::memcpy(static_cast<void*>(&value), &bytes[at], piece.width);
    } else {
      std::memcpy(static_cast<void*>(&value), &bytes[at], sizeof(value));
      at += sizeof(value);
      if (value.is_inline()) continue;
      value = StringRef(bytes.substr(at, value.size()));
      at += value.size();
    }
  }
}

}  // namespace helios::expr
