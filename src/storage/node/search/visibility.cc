#include "storage/node/search/visibility.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace helios::storage::search {
namespace {

using Runs = std::vector<Visibility::Run>;

void Extend(Runs& runs, uint32_t ordinal) {
  if (runs.empty() || runs.back().end != ordinal) runs.push_back({ordinal, ordinal});
  ++runs.back().end;
}

void AddRuns(const Runs& runs, OrdinalSet* set) {
  for (const auto [begin, end] : runs) {
    for (uint32_t ordinal = begin; ordinal < end; ++ordinal) set->Add(ordinal);
  }
}

void Renumber(const Visibility::ByVersion& from, std::span<const uint32_t> new_ordinals,
              Visibility::ByVersion& to) {
  for (const auto& [version, runs] : from) {
    for (const auto [begin, end] : runs) {
      for (const uint32_t ordinal : new_ordinals.subspan(begin, end - begin)) {
        if (ordinal != Visibility::kGone) Extend(to[version], ordinal);
      }
    }
  }
}

}  // namespace

void Visibility::NoteCreated(uint32_t ordinal, Timestamp version) {
  Extend(created_[version], ordinal);
}

void Visibility::NoteEnded(uint32_t ordinal, Timestamp version) {
  if (sealed_.Contains(ordinal)) return;
  Extend(ended_[version], ordinal);
  hidden_from_newest_ = nullptr;
}

void Visibility::NoteDead(uint32_t ordinal) {
  dead_.Add(ordinal);
  hidden_from_newest_ = nullptr;
}

void Visibility::Undo(Timestamp version) {
  const auto created = created_.extract(version);
  if (!created.empty()) AddRuns(created.mapped(), &dead_);
  if (ended_.erase(version) > 0 || !created.empty()) hidden_from_newest_ = nullptr;
}

bool Visibility::Settle(Timestamp watermark) {
  const size_t count = created_.size() + ended_.size();
  created_.erase(created_.begin(), created_.upper_bound(watermark));
  for (; !ended_.empty() && ended_.begin()->first <= watermark; ended_.erase(ended_.begin()))
    AddRuns(ended_.begin()->second, &dead_);
  return created_.size() + ended_.size() < count;
}

void Visibility::Inherit(const Visibility& other, std::span<const uint32_t> new_ordinals) {
  other.dead_.ForEach([&](uint32_t ordinal) {
    if (new_ordinals[ordinal] != kGone) dead_.Add(new_ordinals[ordinal]);
  });
  Renumber(other.created_, new_ordinals, created_);
  Renumber(other.ended_, new_ordinals, ended_);
  hidden_from_newest_ = nullptr;
}

Visibility::ByVersion Visibility::TakeEnded() {
  hidden_from_newest_ = nullptr;
  return std::exchange(ended_, {});
}

Hidden Visibility::HiddenFrom(const ReadPoint& read_point) {
  const auto is_seen = [&](const auto& entry) { return read_point.Sees(entry.first); };
  const bool sees_all =
      std::ranges::all_of(created_, is_seen) && std::ranges::all_of(ended_, is_seen);
  if (sees_all && hidden_from_newest_ != nullptr) return hidden_from_newest_;
  auto hidden = std::make_shared<OrdinalSet>(dead_);
  for (const auto& entry : created_) {
    if (!is_seen(entry)) AddRuns(entry.second, hidden.get());
  }
  for (const auto& entry : ended_) {
    if (is_seen(entry)) AddRuns(entry.second, hidden.get());
  }
  if (sees_all) hidden_from_newest_ = hidden;
  return hidden;
}

void Visibility::Encode(std::string* out) const {
  AppendLengthPrefixed(out, BytesOf(dead_.words()));
  for (const ByVersion* const map : {&created_, &ended_}) {
    AppendVarint(out, map->size());
    for (const auto& [version, runs] : *map) {
      AppendLittleEndian(out, version);
      AppendLengthPrefixed(out, BytesOf(runs));
    }
  }
}

Result<Visibility> Visibility::Decode(ByteReader& reader, uint32_t size) {
  Visibility visibility;
  std::vector<uint64_t> words;
  HELIOS_TRY(ReadArray(reader, &words));
  visibility.dead_ = OrdinalSet(std::move(words));
  bool fits = true;
  visibility.dead_.ForEach([&](uint32_t ordinal) { fits = ordinal < size; });
  for (ByVersion* const map : {&visibility.created_, &visibility.ended_}) {
    HELIOS_TRY(uint64_t count, reader.Varint());
    for (; count > 0; --count) {
      HELIOS_TRY(const Timestamp version, reader.LittleEndian<Timestamp>());
      HELIOS_TRY(ReadArray(reader, &(*map)[version]));
      for (const Run run : (*map)[version]) fits = fits && run.begin < run.end && run.end <= size;
    }
  }
  if (!fits) return Malformed();
  return visibility;
}

}  // namespace helios::storage::search
