#include "storage/column/internal/string_list.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <span>

#include "common/base/check.h"

namespace helios::column {
namespace {

// Decodes neighbouring strings, many at a time: the end of each would be a mispredicted branch.
// String i has the codes from bounds[i] to bounds[i + 1]. False: they are damaged.
bool DecodeNeighbours(const SymbolDecoder& symbols, const char* codes,
                      std::span<const uint64_t> bounds, std::span<char> heap, StringRef* out) {
  constexpr size_t kCodesMax = 2048;
  uint32_t offsets[kCodesMax + 1];
  char* to = heap.data();
  const char* const heap_end = to + heap.size();
  while (bounds.size() > 1) {
    const uint64_t begin = bounds[0];
    const auto fitting = std::ranges::upper_bound(bounds, begin + kCodesMax) - bounds.begin() - 1;
    const size_t count = std::max<size_t>(static_cast<size_t>(fitting), 1);
    const std::string_view some(codes + begin, bounds[count] - begin);
    char* const end = fitting == 0 ? symbols.Decode(some, to, heap_end)
                                   : symbols.DecodeAll(some, to, heap_end, offsets);
    if (end == nullptr) return false;
    if (fitting == 0) *out++ = StringRef({to, static_cast<size_t>(end - to)});
    for (size_t i = 0; i < static_cast<size_t>(fitting); ++i) {
      const uint32_t first = offsets[bounds[i] - begin];
      std::construct_at(out++,
                        std::string_view(to + first, offsets[bounds[i + 1] - begin] - first));
    }
    to = end;
    bounds = bounds.subspan(count);
  }
  return true;
}

}  // namespace

Result<StringList> StringList::Open(ByteReader* from, uint32_t count, SectionReader* sections,
                                    const std::shared_ptr<const void>& owner) {
  StringList list;
  HELIOS_TRY(const uint8_t form, from->LittleEndian<uint8_t>());
  if (form > static_cast<uint8_t>(StringForm::kSymbols)) return DamagedPage("form of strings");
  const bool has_symbols = form == static_cast<uint8_t>(StringForm::kSymbols);
  HELIOS_TRY(list.lengths_, IntegerStream::Open(from, count, sections, owner));
  size_t offset = 0;
  for (uint32_t first = 0; first < count; first += kVectorRowsMax) {
    HELIOS_TRY(const uint64_t stored_bytes, from->Varint());
    uint64_t plain_bytes = stored_bytes;
    if (has_symbols) {
      HELIOS_TRY(plain_bytes, from->Varint());
      // Bounds what a damaged number can allocate.
      if (plain_bytes / kSymbolBytesMax > stored_bytes) return DamagedPage("size of strings");
    }
    if (stored_bytes > UINT32_MAX) return DamagedPage("size of strings");
    list.vectors_.push_back({offset, stored_bytes, plain_bytes});
    offset += stored_bytes;
  }
  if (has_symbols) {
    HELIOS_TRY(list.symbols_, SymbolDecoder::Read(from));
  }
  HELIOS_TRY(list.section_, sections->Read(from, owner, offset));
  return list;
}

Status StringList::FindEnds(const StoredVector& vector, uint32_t begin, uint32_t end,
                            uint64_t* ends) const {
  lengths_.Read(begin, end - begin, ends);
  uint64_t stored = 0;
  for (size_t index = 0; index < end - begin; ++index) {
    // A sum of that many lengths cannot wrap around unnoticed.
    if (ends[index] > vector.stored_bytes) return DamagedPage("length of a string");
    stored += ends[index];
    ends[index] = stored;
  }
  return stored <= vector.stored_bytes ? Status::Ok() : DamagedPage("lengths of strings");
}

template <typename PositionOf>
Status StringList::ReadChosen(uint32_t first, size_t chosen_count, PositionOf position_of,
                              StringRef* out, Vector* keeper) const {
  const StoredVector& vector = VectorOf(first);
  const uint32_t begin = first / kVectorRowsMax * kVectorRowsMax;
  const size_t skipped = first - begin;
  const size_t last = skipped + position_of(chosen_count - 1);
  uint64_t ends_and_zero[kVectorRowsMax + 1];
  ends_and_zero[0] = 0;
  uint64_t* const ends = ends_and_zero + 1;
  HELIOS_TRY(FindEnds(vector, begin, static_cast<uint32_t>(begin + last + 1), ends));
  const char* const stored = section_.bytes.data() + vector.offset;
  const auto stored_of = [&](size_t index) {
    const size_t at = skipped + position_of(index);
    return std::string_view(stored + ends_and_zero[at], ends[at] - ends_and_zero[at]);
  };
  if (!symbols_.has_value()) {
    for (size_t index = 0; index < chosen_count; ++index) out[index] = StringRef(stored_of(index));
    if (section_.owner != nullptr) keeper->ReferenceHeap(section_.owner);
    return Status::Ok();
  }
  size_t chosen_bytes = 0;
  for (size_t index = 0; index < chosen_count; ++index) chosen_bytes += stored_of(index).size();
  const size_t plain_bytes = std::min(vector.plain_bytes, chosen_bytes * kSymbolBytesMax);
  const auto heap =
      std::make_shared_for_overwrite<char[]>(plain_bytes + SymbolDecoder::kSlackBytes);
  keeper->ReferenceHeap(heap);
  if (position_of(chosen_count - 1) == chosen_count - 1) {
    const bool is_whole =
        DecodeNeighbours(*symbols_, stored, {ends_and_zero + skipped, chosen_count + 1},
                         {heap.get(), plain_bytes}, out);
    return is_whole ? Status::Ok() : DamagedPage("codes of a string");
  }
  char* to = heap.get();
  const char* const heap_end = to + plain_bytes;
  for (size_t index = 0; index < chosen_count; ++index) {
    char* const end = symbols_->Decode(stored_of(index), to, heap_end);
    if (end == nullptr) return DamagedPage("codes of a string");
    out[index] = StringRef({to, static_cast<size_t>(end - to)});
    to = end;
  }
  return Status::Ok();
}

Status StringList::Read(uint32_t first, size_t string_count, StringRef* out, Vector* keeper) const {
  return ReadChosen(
      first, string_count, [](size_t index) { return index; }, out, keeper);
}

Status StringList::Read(uint32_t first, const Selection& selection, StringRef* out,
                        Vector* keeper) const {
  return ReadChosen(
      first, selection.size(), [&](size_t index) { return size_t{selection[index]}; }, out, keeper);
}

Result<std::string_view> StringList::At(uint32_t index, std::string* scratch) const {
  const StoredVector& vector = VectorOf(index);
  const uint32_t begin = index / kVectorRowsMax * kVectorRowsMax;
  const size_t in_vector = index - begin;
  // Only the sum of the lengths before is wanted, which is less work than all ends.
  uint32_t lengths[kVectorRowsMax];
  lengths_.Read(begin, in_vector + 1, lengths);
  const uint64_t before = std::accumulate(lengths, lengths + in_vector, uint64_t{0});
  if (before + lengths[in_vector] > vector.stored_bytes) return DamagedPage("lengths of strings");
  const std::string_view stored(section_.bytes.data() + vector.offset + before, lengths[in_vector]);
  if (!symbols_.has_value()) return stored;
  scratch->resize((stored.size() + 1) * kSymbolBytesMax);
  char* const to = scratch->data();
  char* const end = symbols_->Decode(stored, to, to + stored.size() * kSymbolBytesMax);
  if (end == nullptr) return DamagedPage("codes of a string");
  return std::string_view(to, static_cast<size_t>(end - to));
}

}  // namespace helios::column
