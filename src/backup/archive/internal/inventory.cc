#include "backup/archive/internal/inventory.h"

#include <algorithm>
#include <utility>

namespace helios::archive {

// END and the manifests come before the lists: what they tell of is in the store by then.
Status Inventory::Read() {
  const Result<Progress> end = archive_store_.Read(kEndName, DecodeProgress);
  if (!end.ok() && !ArchiveStore::IsFlaw(end.status())) return end.status();
  if (end.ok()) end_ = *end;
  HELIOS_TRY(ReadBases());
  if (bases_.empty()) return Survey();
  if (!end.ok()) other_flaws_.push_back(end.status());
  uint64_t next = UINT64_MAX;
  uint64_t newest = end_.has_value() ? end_->number : 0;
  for (const Base& base : bases_) {
    next = std::min(next, base.manifest.first_log);
    newest = std::max(newest, base.manifest.first_log);
  }
  HELIOS_TRY(numbers_, archive_store_.ListNumbers(kLogFolder, LogName(next - 1)));
  const auto note_missing = [this](uint64_t first, uint64_t last) {
    if (first > last) return;
    Status flaw = archive_store_.Missing(LogName(first));
    if (last > first)
      flaw.mutable_info().message += fmt::format(", as are the next {}", last - first);
    bad_logs_[first] = std::move(flaw);
  };
  for (const uint64_t number : numbers_) {
    note_missing(next, number - 1);
    next = number + 1;
  }
  note_missing(next, newest);
  return Survey();
}

Status Inventory::ReadBases() {
  HELIOS_TRY(const std::vector<uint64_t> times, archive_store_.ListNumbers(kBaseFolder));
  HELIOS_TRY(const std::vector<std::string> parts, archive_store_.store().List(kPartFolder, ""));
  for (const uint64_t time_us : times) {
    const Result<Manifest> manifest =
        archive_store_.Read(BaseName(static_cast<int64_t>(time_us)), DecodeManifest);
    if (!manifest.ok()) {
      if (!ArchiveStore::IsFlaw(manifest.status())) return manifest.status();
      other_flaws_.push_back(manifest.status());
      continue;
    }
    Base& base = bases_.emplace_back();
    base.manifest = *manifest;
    for (uint64_t index = 0; index < manifest->part_count && base.own_flaw.ok(); ++index) {
      const std::string name = PartName(manifest->time_us, index);
      if (!std::ranges::binary_search(parts, name)) {
        NoteBadPart(bases_.size() - 1, archive_store_.Missing(name));
      }
    }
  }
  return Status::Ok();
}

void Inventory::NoteBadLog(uint64_t number, const Status& flaw) { bad_logs_[number] = flaw; }

void Inventory::NoteBadPart(size_t base_index, const Status& flaw) {
  Status& own = bases_[base_index].own_flaw;
  if (!own.ok() && own.info().message == flaw.info().message) return;
  if (own.ok()) own = flaw;
  other_flaws_.push_back(flaw);
}

// Nothing: the object is bad, which is noted.
Result<std::optional<Progress>> Inventory::ProgressOf(uint64_t number) {
  if (!known_.contains(number)) {
    const Result<Progress> progress = archive_store_.Read(LogName(number), DecodeProgress);
    if (!progress.ok()) {
      if (!ArchiveStore::IsFlaw(progress.status())) return progress.status();
      NoteBadLog(number, progress.status());
      return std::optional<Progress>();
    }
    known_[number] = *progress;
  }
  return std::optional(known_[number]);
}

// Eras ascend with the numbers. So a binary search finds the last object of the base copy's era,
// below the first bad one.
Status Inventory::FindReach(Base* base) {
  const uint64_t first = base->manifest.first_log;
  base->last_log = 0;
  base->until_us = 0;
  if (!std::ranges::binary_search(numbers_, first)) {
    base->log_flaw = archive_store_.Missing(LogName(first));
    return Status::Ok();
  }
  const auto first_bad = bad_logs_.lower_bound(first);
  uint64_t low = first;
  uint64_t high = first_bad == bad_logs_.end() ? numbers_.back() + 1 : first_bad->first;
  for (bool is_first = true; low < high; is_first = false) {
    // Most archives have one era.
    const uint64_t number = is_first ? high - 1 : low + (high - low) / 2;
    HELIOS_TRY(const std::optional<Progress> progress, ProgressOf(number));
    if (!progress.has_value() || progress->era_us != base->manifest.era_us) {
      high = number;
      continue;
    }
    low = number + 1;
    base->last_log = number;
    base->until_us = progress->until_us;
  }
  const auto bad = bad_logs_.find(low);
  base->log_flaw = bad == bad_logs_.end() ? Status::Ok() : bad->second;
  if (end_.has_value() && end_->number == base->last_log && base->last_log != 0 &&
      end_->chain == known_[base->last_log].chain) {
    base->until_us = std::max(base->until_us, end_->until_us);
  }
  // A manifest is written only once the log has all records up to its time.
  if (base->log_flaw.ok()) base->until_us = std::max(base->until_us, base->manifest.time_us);
  return Status::Ok();
}

Status Inventory::Survey() {
  contents_ = {};
  for (Base& base : bases_) {
    HELIOS_TRY(FindReach(&base));
    const int64_t time_us = base.manifest.time_us;
    contents_.bases.push_back({time_us, base.manifest.byte_count});
    if (!base.own_flaw.ok() || base.until_us < time_us) continue;
    std::vector<Contents::Range>& ranges = contents_.ranges;
    if (ranges.empty() || ranges.back().until_us < time_us) ranges.push_back({time_us, 0});
    ranges.back().until_us = std::max(ranges.back().until_us, base.until_us);
  }
  contents_.flaws = other_flaws_;
  for (const auto& [number, flaw] : bad_logs_) contents_.flaws.push_back(flaw);
  return Status::Ok();
}

}  // namespace helios::archive
