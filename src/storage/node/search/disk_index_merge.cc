// Tiered merging: four segments of about one size become one. A segment is rewritten alone when a
// third of it is dead. Values come from the store, so a merge trains its centers anew.
#include <bit>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "storage/node/search/disk_index.h"

namespace helios::storage::search {
namespace {

constexpr size_t kMergedCount = 4;
constexpr uint32_t kLowestTierSize = 256;
constexpr uint32_t kDeadDivisor = 3;

struct MergeSource {
  // Moves to the next ordinal that is not dead.
  Status Advance() {
    entry.reset();
    while (new_ordinals.size() < segment.size()) {
      const auto ordinal = static_cast<uint32_t>(new_ordinals.size());
      new_ordinals.push_back(Visibility::kGone);
      if (dead.Contains(ordinal)) continue;
      HELIOS_TRY(entry, segment.At(ordinal));
      break;
    }
    return Status::Ok();
  }

  uint64_t number = 0;
  const SearchSegment& segment;
  const OrdinalSet& dead;
  std::optional<EntryVersion> entry = std::nullopt;
  std::vector<uint32_t> new_ordinals = {};  // The last is that of `entry`.
};

Status WriteMerged(std::span<MergeSource> sources, StoredEntries& stored,
                   SearchSegmentWriter& writer) {
  for (MergeSource& source : sources) HELIOS_TRY(source.Advance());
  while (true) {
    MergeSource* least = nullptr;
    for (MergeSource& source : sources) {
      if (source.entry.has_value() && (least == nullptr || source.entry < least->entry))
        least = &source;
    }
    if (least == nullptr) return Status::Ok();
    HELIOS_TRY(const auto value, stored.Find(*least->entry));
    if (value.has_value()) {
      least->new_ordinals.back() = writer.size();
      HELIOS_TRY(writer.Add(*least->entry, *value));
    }
    HELIOS_TRY(least->Advance());
  }
}

}  // namespace

DiskIndex::Parts DiskIndex::ChooseMerge() const {
  struct Tier {
    std::vector<uint64_t> numbers;
    size_t size = 0;
    size_t build_bytes = 0;
  };
  std::map<uint32_t, Tier> tiers;
  const size_t bytes_max = Limits().memory_bytes;
  const sys::MutexLock lock(mutex_);
  if (!failure_.ok()) return {};
  for (const auto& [number, part] : parts_) {
    const SearchSegment& segment = *part.segment;
    const uint32_t dead_count = part.visibility.dead().size();
    if (dead_count > segment.size() / kDeadDivisor) return {{number, part}};
    const uint32_t size = segment.size() - dead_count;
    if (size > SearchSegment::kSizeMax / kMergedCount ||
        segment.build_bytes() > bytes_max / kMergedCount)
      continue;
    Tier& tier = tiers[std::bit_width(size / kLowestTierSize) / 2];
    tier.size += size;
    tier.build_bytes += segment.build_bytes();
    if (tier.size <= SearchSegment::kSizeMax && tier.build_bytes <= bytes_max)
      tier.numbers.push_back(number);
  }
  for (const auto& [level, tier] : tiers) {
    if (tier.numbers.size() < kMergedCount) continue;
    Parts chosen;
    for (const uint64_t number : tier.numbers) chosen[number] = parts_.at(number);
    return chosen;
  }
  return {};
}

Result<bool> DiskIndex::Merge() {
  const Parts chosen = ChooseMerge();
  if (chosen.empty()) return false;
  std::vector<MergeSource> sources;
  for (const auto& [number, part] : chosen)
    sources.push_back({number, *part.segment, part.visibility.dead()});
  const uint64_t number = next_number_++;
  Part merged;
  {
    SearchSegmentWriter writer(PathOf(number), access_, options_, Limits());
    StoredEntries stored(environment_.store, space_, environment_.KnownStates());
    HELIOS_TRY(WriteMerged(sources, stored, writer));
    HELIOS_TRY(merged.segment, writer.Finish());
  }
  {
    const sys::MutexLock lock(mutex_);
    for (const MergeSource& source : sources) {
      merged.visibility.Inherit(parts_.at(source.number).visibility, source.new_ordinals);
      parts_.erase(source.number);
      merged_.push_back(source.number);
    }
    if (merged.segment != nullptr) parts_[number] = std::move(merged);
    is_saved_ = false;
  }
  HELIOS_TRY(Save(/*advances=*/false));
  return true;
}

}  // namespace helios::storage::search
