#include "storage/column/distinct_sketch.h"

#include <algorithm>

#include "storage/column/internal/bit_packing.h"

namespace helios::column {
namespace {

// At rest a sketch is a list of its places that are not empty, or, if there are many, all places in
// as few bits as their range needs: docs/formats/segment.md.
constexpr uint8_t kList = 0;
constexpr uint8_t kAllPlaces = 1;
constexpr size_t kListMax = 160;

Status Damaged() {
  return Error(ErrorCode::kDataCorrupted).Message("sketch of distinct values is damaged");
}

}  // namespace

uint64_t DistinctSketch::MaskOfLowRanks() const {
  uint8_t lowest = kRankMax;
  for (const uint8_t rank : ranks_) lowest = std::min(lowest, rank);
  return ~(UINT64_MAX >> lowest) / kPlaceCount;
}

void DistinctSketch::AppendTo(std::string* out) const {
  const size_t used =
      kPlaceCount - static_cast<size_t>(std::count(ranks_.begin(), ranks_.end(), uint8_t{0}));
  if (used <= kListMax) {
    out->push_back(static_cast<char>(kList));
    AppendVarint(out, used);
    for (size_t place = 0; place < kPlaceCount; ++place) {
      if (ranks_[place] == 0) continue;
      AppendLittleEndian(out, static_cast<uint16_t>(place));
      out->push_back(static_cast<char>(ranks_[place]));
    }
    return;
  }
  const auto [min, max] = std::minmax_element(ranks_.begin(), ranks_.end());
  const uint32_t width = BitWidth(*max - *min);
  uint64_t above_min[kPlaceCount];
  for (size_t place = 0; place < kPlaceCount; ++place) above_min[place] = ranks_[place] - *min;
  out->push_back(static_cast<char>(kAllPlaces));
  out->push_back(static_cast<char>(*min));
  out->push_back(static_cast<char>(width));
  Pack(above_min, kPlaceCount, width, out);
}

Result<DistinctSketch> DistinctSketch::Read(ByteReader* from) {
  DistinctSketch sketch;
  HELIOS_TRY(const uint8_t form, from->LittleEndian<uint8_t>());
  if (form == kList) {
    HELIOS_TRY(const uint64_t used, from->Varint());
    if (used > kListMax) return Damaged();
    for (uint64_t index = 0; index < used; ++index) {
      HELIOS_TRY(const uint16_t place, from->LittleEndian<uint16_t>());
      HELIOS_TRY(const uint8_t rank, from->LittleEndian<uint8_t>());
      if (place >= kPlaceCount || rank > kRankMax) return Damaged();
      sketch.ranks_[place] = rank;
    }
    return sketch;
  }
  if (form != kAllPlaces) return Damaged();
  HELIOS_TRY(const uint8_t min, from->LittleEndian<uint8_t>());
  HELIOS_TRY(const uint8_t width, from->LittleEndian<uint8_t>());
  if (min > kRankMax || width > 8) return Damaged();
  HELIOS_TRY(const std::string_view packed, from->Bytes(PackedBytes(width, kPlaceCount)));
  for (size_t place = 0; place < kPlaceCount; ++place) {
    const uint64_t rank = min + UnpackOne(packed.data(), width, place);
    if (rank > kRankMax) return Damaged();
    sketch.ranks_[place] = static_cast<uint8_t>(rank);
  }
  return sketch;
}

}  // namespace helios::column
