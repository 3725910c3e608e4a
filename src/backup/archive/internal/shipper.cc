#include "backup/archive/internal/shipper.h"

#include <algorithm>

#include "backup/archive/times.h"
#include "common/base/hash.h"
#include "common/sys/log.h"
#include "common/sys/randomness.h"

namespace helios::archive {
namespace {

using storage::ArchiveMark;
using storage::ArchiveState;
using storage::QueueMode;

constexpr size_t kLogObjectBytes = 8 << 20;
constexpr uint64_t kReclaimAfterBytes = 64 << 20;

uint64_t PlaceOf(const ArchiveStore& archive_store) { return HashBytes(archive_store.url()) | 1; }

// Whether the name is that of a file that says nothing of who uses a directory.
bool IsLeftover(const std::string& name) {
  return name == "lost+found" || (name.starts_with(kIdentityName) && name.ends_with(".tmp"));
}

}  // namespace

bool Shipper::knows_archive() const { return queue_.state().place == PlaceOf(archive_store_); }

Status Shipper::Foreign(std::string_view detail) const {
  return Error(ErrorCode::kConfigFileError)
      .Message("archive \"{}\" holds the history of another server", archive_store_.url())
      .Detail("{}", detail)
      .Hint("A restored or copied data directory needs a new, empty archive.");
}

Status Shipper::Connect() {
  if (is_connected_) return Status::Ok();
  last_name_ = kIdentityName;
  HELIOS_TRY(const std::optional<uint64_t> history, archive_store_.ReadIdentity());
  if (!history.has_value()) {
    HELIOS_TRY(Claim());
  } else if (*history != queue_.state().history) {
    return Foreign("It was begun with other data, or with these before they were restored.");
  }
  if (!knows_archive()) {
    HELIOS_TRY(
        const bool is_overwritten,
        archive_store_.store().Create(kIdentityName, EncodeIdentity(queue_.state().history)));
    if (is_overwritten) {
      return Error(ErrorCode::kConfigFileError)
          .Message("the store of archive \"{}\" does not support conditional writes",
                   archive_store_.url())
          .Detail("It ignores If-None-Match, so two servers could overwrite each other's objects.");
    }
    HELIOS_TRY(queue_.Order({.place = PlaceOf(archive_store_)}));
  }
  for (const std::string_view folder : {kLogFolder, kBaseFolder, kPartFolder}) {
    HELIOS_TRY(archive_store_.store().MakeFolder(folder));
  }
  HELIOS_TRY(FindEnd());
  is_connected_ = true;
  return Status::Ok();
}

Status Shipper::Claim() {
  // A mount that has gone looks empty. A new archive there would hide the loss.
  if (knows_archive()) {
    return Error(ErrorCode::kIoError)
        .Message("archive \"{}\" has vanished: it has no object {}", archive_store_.url(),
                 kIdentityName)
        .Hint("Bring it back, or name a new archive.");
  }
  HELIOS_TRY(archive_store_.store().MakeFolder(""));
  HELIOS_TRY(const std::vector<std::string> names, archive_store_.store().List("", ""));
  if (const auto other = std::ranges::find_if_not(names, IsLeftover); other != names.end()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("\"{}\" is not empty and is no archive", archive_store_.url())
        .Detail("It holds \"{}\".", *other)
        .Hint("Name an empty directory, or a prefix without objects.");
  }
  // The data know the name first: after a crash in between, the archive would be nobody's.
  const uint64_t history = sys::SecureRandom64() | 1;
  HELIOS_TRY(queue_.Order({.history = history}));
  HELIOS_TRY(archive_store_.store().Create(kIdentityName, EncodeIdentity(history)));
  HELIOS_TRY(const std::optional<uint64_t> found, archive_store_.ReadIdentity());
  return found == history ? Status::Ok() : Foreign("That server has just begun it.");
}

Status Shipper::FindEnd() {
  const uint64_t known = queue_.state().object_number;
  HELIOS_TRY(const std::vector<uint64_t> numbers,
             archive_store_.ListNumbers(kLogFolder, known == 0 ? "" : LogName(known - 1)));
  if (!numbers.empty() && numbers.back() > known) HELIOS_TRY(Adopt(numbers.back()));
  const ArchiveState state = queue_.state();
  if (state.mode == QueueMode::kOff) return BeginEra("the server has run without the archive");
  if (numbers.empty() && known != 0) return BeginEra("the newest objects of the log are missing");
  if (state.bytes_max == queue_bytes_max_) return Status::Ok();
  return queue_.Order({.bytes_max = queue_bytes_max_});
}

// The queue has not heard of this object. It is ours if a crash, a lost answer or a new leader came
// in between: then its last record is in the queue.
Status Shipper::Adopt(uint64_t number) {
  last_name_ = LogName(number);
  HELIOS_TRY(const Progress end, archive_store_.Read(last_name_, DecodeProgress));
  const ArchiveState state = queue_.state();
  ArchiveMark own = state.taken;
  if (end.position > state.taken.position && end.position <= state.last.position) {
    HELIOS_TRY(queue_.Read(end.position, end.position, [&own](const ArchiveMark& mark, auto) {
      own = mark;
      return true;
    }));
  }
  if (state.mode == QueueMode::kOff || end.era_us != state.era_us || end.position != own.position ||
      end.chain != own.chain) {
    return Foreign(fmt::format("That server has written {}, which reaches to {}.", last_name_,
                               FormatMoment(end.until_us)));
  }
  HELIOS_TRY(queue_.Order({.object_number = number, .taken = own}));
  // Otherwise WriteEnd would take the object for another writer's. Who has written none in this era
  // yet still begins with one.
  if (progress_.era_us == end.era_us) progress_ = end;
  return Status::Ok();
}

Status Shipper::BeginEra(std::string_view reason) {
  const ArchiveState before = queue_.state();
  HELIOS_TRY(queue_.Order({.bytes_max = queue_bytes_max_, .begins_era = true}));
  if (before.object_number == 0) return Status::Ok();
  ++gap_count_;
  sys::Log(sys::LogLevel::kWarning, "the archive has a gap, which a new base copy ends",
           {{"reason", reason}, {"queued_until", FormatMoment(before.complete_us)}});
  return Status::Ok();
}

Status Shipper::Ship(Extent extent) {
  Status status = Connect();
  if (status.ok()) status = ShipConnected(extent);
  if (status.Is(ErrorCode::kDuplicateFile)) {
    // The object may be our own.
    is_connected_ = false;
    status = Connect();
    if (status.ok()) status = ShipConnected(extent);
  }
  if (!status.ok()) is_connected_ = false;
  return status;
}

Status Shipper::ShipConnected(Extent extent) {
  if (extent != Extent::kQueued) HELIOS_TRY(queue_.Order({}));
  ArchiveState goal = queue_.state();
  // An era begins with an object, which its base copies refer to.
  bool needs_object =
      extent == Extent::kFinal || progress_.era_us != goal.era_us || goal.mode == QueueMode::kFull;
  while (needs_object || queue_.state().taken.position < goal.last.position) {
    HELIOS_TRY(ShipObject(goal));
    needs_object = false;
  }
  if (goal.mode == QueueMode::kFull) {
    HELIOS_TRY(BeginEra("the queue was full"));
    goal = queue_.state();
    HELIOS_TRY(ShipObject(goal));
  }
  return extent == Extent::kQueued ? Status::Ok() : WriteEnd(goal);
}

// Writes the next object, with records up to those of `goal`.
Status Shipper::ShipObject(const ArchiveState& goal) {
  const ArchiveState state = queue_.state();
  std::string entries;
  ArchiveMark last = state.taken;
  HELIOS_TRY(queue_.Read(last.position + 1, goal.last.position,
                         [&](const ArchiveMark& mark, std::string_view record) {
                           AppendEntry(mark.time_us, record, &entries);
                           last = mark;
                           return entries.size() < kLogObjectBytes;
                         }));
  const Progress end{
      .number = state.object_number + 1,
      .era_us = goal.era_us,
      .position = last.position,
      .chain = last.chain,
      .until_us = last.position == goal.last.position ? goal.complete_us : last.time_us};
  last_name_ = LogName(end.number);
  HELIOS_TRY(const bool is_created,
             archive_store_.Create(last_name_, EncodeLog(end, state.taken.chain, entries)));
  if (!is_created) {
    return Error(ErrorCode::kDuplicateFile)
        .Message("object \"{}/{}\" exists already", archive_store_.url(), last_name_);
  }
  HELIOS_TRY(queue_.Order({.object_number = end.number, .taken = last}));
  progress_ = end;
  ++object_count_;
  queue_.SetDraining(true);
  unreclaimed_bytes_ += entries.size();
  if (unreclaimed_bytes_ >= kReclaimAfterBytes) {
    unreclaimed_bytes_ = 0;
    queue_.Reclaim();
  }
  return Status::Ok();
}

// Tells how far the log reaches, without an object for each quiet moment. Requires: the newest
// object ends with the last record of `goal`.
Status Shipper::WriteEnd(const ArchiveState& goal) {
  last_name_ = kEndName;
  // Without commits, nothing else would show that the archive has gone, or has another writer.
  HELIOS_TRY(const std::optional<uint64_t> history, archive_store_.ReadIdentity());
  HELIOS_TRY(const auto next, archive_store_.store().Get(LogName(progress_.number + 1)));
  if (history != goal.history || next.has_value()) {
    return Error(ErrorCode::kDuplicateFile)
        .Message("archive \"{}\" has changed", archive_store_.url());
  }
  Progress end = progress_;
  end.until_us = goal.complete_us;
  HELIOS_TRY(archive_store_.Replace(kEndName, EncodeProgress(end)));
  progress_ = end;
  return Status::Ok();
}

}  // namespace helios::archive
