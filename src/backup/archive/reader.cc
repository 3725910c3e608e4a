#include "backup/archive/reader.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "backup/archive/internal/inventory.h"
#include "backup/archive/times.h"
#include "common/sys/thread.h"
#include "storage/node/archiving/archive_state.h"
#include "storage/node/archiving/rebuilder.h"
#include "storage/node/record.h"

namespace helios::archive {
namespace {

// A store like S3 takes as long for several small objects as for one.
constexpr size_t kS3RequestCount = 8;
constexpr size_t kDirectoryRequestCount = 2;

Status CheckRecord(std::string_view bytes) {
  HELIOS_TRY(const storage::Record record, storage::Record::Decode(bytes));
  return record.ForEach([](const storage::Operation&) {});
}

Result<std::string> DecodeCheckedPart(std::string_view body) {
  HELIOS_TRY(CheckRecord(body));
  return std::string(body);
}

Result<LogObject> DecodeCheckedLog(std::string_view body) {
  HELIOS_TRY(LogObject object, DecodeLog(body));
  for (const LogObject::Entry& entry : object.entries) HELIOS_TRY(CheckRecord(entry.record));
  return object;
}

// The chain behind the record at `position`. Requires: the object begins or ends there, or has it.
uint64_t ChainAt(const LogObject& object, uint64_t position) {
  uint64_t chain = object.chain_before;
  for (uint64_t index = 0; index < position - object.position_before(); ++index) {
    chain = storage::ChainAfter(chain, object.entries[index].time_us, object.entries[index].record);
  }
  return chain;
}

bool Continues(const Progress& before, const LogObject& object) {
  return before.position == object.position_before() && before.chain == object.chain_before;
}

// Whether the base copy was taken of these records, or of none of them.
bool FitsBase(const Manifest& base, const LogObject& object) {
  const bool is_within = base.era_us == object.end.era_us &&
                         base.position >= object.position_before() &&
                         base.position <= object.end.position;
  return !is_within || ChainAt(object, base.position) == base.chain;
}

class ArchiveStoreReader final : public Reader {
 public:
  ArchiveStoreReader(Location location, const sys::MasterKeys* keys) {
    location.attempts_max = 12;  // Most of a minute: a restore that gives up begins anew.
    while (shelves_.size() < (location.is_s3() ? kS3RequestCount : kDirectoryRequestCount)) {
      shelves_.push_back(std::make_unique<ArchiveStore>(location, keys, nullptr));
    }
    inventory_ = std::make_unique<Inventory>(archive_store());
  }

  Status Open() {
    HELIOS_TRY(const std::optional<uint64_t> history, archive_store().ReadIdentity());
    if (!history.has_value()) {
      return Error(ErrorCode::kUndefinedFile)
          .Message("\"{}\" is no archive: object {} is missing", archive_store().url(),
                   kIdentityName);
    }
    for (const std::unique_ptr<ArchiveStore>& other : shelves_) other->set_history(*history);
    HELIOS_TRY(inventory_->Read());
    if (!inventory_->bases().empty()) return Status::Ok();
    if (!contents().flaws.empty()) return contents().flaws.back();
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("archive \"{}\" has no base copy", archive_store().url())
        .Hint("The server takes the first one when it starts. The view helios_archive shows it.");
  }

  const Contents& contents() const override { return inventory_->contents(); }

  Result<uint64_t> Verify() override {
    uint64_t count = inventory_->log_numbers().size();
    for (size_t index = 0; index < inventory_->bases().size(); ++index) {
      const Manifest& base = inventory_->bases()[index].manifest;
      count += base.part_count + 1;
      HELIOS_TRY(Fetch<std::string>(
          base.part_count, [&base](size_t part) { return PartName(base.time_us, part); },
          DecodeCheckedPart,
          [this, index](size_t, const Result<std::string>& part) {
            if (!ArchiveStore::IsFlaw(part.status())) return part.status();
            inventory_->NoteBadPart(index, part.status());
            return Status::Ok();
          }));
    }
    HELIOS_TRY(VerifyLog());
    HELIOS_TRY(inventory_->Survey());
    return count;
  }

  Result<Restored> Restore(const RestoreRequest& request) override {
    HELIOS_TRY(const Inventory::Base* const base, ChooseBase(request));
    const Manifest& manifest = base->manifest;
    Restored restored{.until_us = request.until_us.value_or(base->until_us),
                      .base_time_us = manifest.time_us,
                      .has_later = !request.until_us.has_value() &&
                                   base->last_log < inventory_->log_numbers().back()};
    HELIOS_TRY(const auto rebuilder, storage::Rebuilder::Begin(request.target));
    HELIOS_TRY(Fetch<std::string>(
        manifest.part_count, [&manifest](size_t part) { return PartName(manifest.time_us, part); },
        [](std::string_view body) -> Result<std::string> { return std::string(body); },
        [&rebuilder](size_t, const Result<std::string>& part) {
          if (part.ok()) return rebuilder->AddPart(*part);
          Status status = part.status();
          if (status.Is(ErrorCode::kDataCorrupted)) {
            status.mutable_info().hint = "--backup N begins with another base copy; see --list.";
          }
          return status;
        }));
    HELIOS_TRY(Replay(*base, *rebuilder, &restored));
    HELIOS_TRY(rebuilder->Finish());
    return restored;
  }

 private:
  ArchiveStore& archive_store() const { return *shelves_[0]; }

  // Reads several objects at a time, and has `take` look at each in their order. It ends at the
  // first error of `take`, or once `*is_done` is true.
  template <typename T>
  Status Fetch(size_t count, const std::function<std::string(size_t)>& name_of,
               Result<T> (*decode)(std::string_view),
               const std::function<Status(size_t, const Result<T>&)>& take,
               const bool* is_done = nullptr) {
    for (size_t first = 0; first < count; first += shelves_.size()) {
      std::vector<std::optional<Result<T>>> objects(std::min(shelves_.size(), count - first));
      std::vector<sys::Thread> threads;
      threads.reserve(objects.size());
      for (size_t index = 0; index < objects.size(); ++index) {
        threads.emplace_back("archive read", [&, index] {
          objects[index].emplace(shelves_[index]->Read(name_of(first + index), decode));
        });
      }
      for (size_t index = 0; index < objects.size(); ++index) {
        threads[index].Join();
        HELIOS_TRY(take(first + index, *objects[index]));
        if (is_done != nullptr && *is_done) return Status::Ok();
      }
    }
    return Status::Ok();
  }

  Status Astray(uint64_t number) const {
    return archive_store().Unreadable(
        LogName(number),
        Error(ErrorCode::kDataCorrupted).Message("it does not go on from the objects before it"));
  }

  Status VerifyLog() {
    const std::vector<uint64_t>& numbers = inventory_->log_numbers();
    Progress before;
    const auto check = [&](size_t index, const Result<LogObject>& object) {
      if (!object.ok()) {
        if (!ArchiveStore::IsFlaw(object.status())) return object.status();
        inventory_->NoteBadLog(numbers[index], object.status());
        return Status::Ok();
      }
      const bool follows =
          before.number + 1 == numbers[index] && before.era_us == object->end.era_us;
      const bool fits = std::ranges::all_of(inventory_->bases(), [&object](const auto& base) {
        return FitsBase(base.manifest, *object);
      });
      if (!fits || (follows && !Continues(before, *object))) {
        inventory_->NoteBadLog(numbers[index], Astray(numbers[index]));
      }
      before = object->end;
      return Status::Ok();
    };
    return Fetch<LogObject>(
        numbers.size(), [&numbers](size_t index) { return LogName(numbers[index]); },
        DecodeCheckedLog, check);
  }

  Status WithRanges(Status status) const {
    std::string text;
    for (const Contents::Range& range : contents().ranges) {
      text += fmt::format("{} from '{}' to '{}'", text.empty() ? "" : ", and",
                          FormatMoment(range.from_us), FormatMoment(range.until_us));
    }
    status.mutable_info().detail = text.empty() ? "No moment can be restored."
                                                : fmt::format("--to takes the moments{}.", text);
    return status;
  }

  // The newest that leads to the moment.
  Result<const Inventory::Base*> ChooseBase(const RestoreRequest& request) const {
    const std::vector<Inventory::Base>& bases = inventory_->bases();
    if (request.base_number > bases.size()) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("archive \"{}\" has no base copy {}", archive_store().url(), request.base_number)
          .Detail("It has 1 to {}.", bases.size());
    }
    const bool is_chosen = request.base_number != 0;
    const int64_t newest_us = bases[(is_chosen ? request.base_number : bases.size()) - 1].until_us;
    const int64_t until_us = request.until_us.value_or(newest_us);
    Status flaw;
    for (size_t number = bases.size(); number > 0; --number) {
      const Inventory::Base& base = bases[number - 1];
      if (is_chosen && number != request.base_number) continue;
      if (request.until_us.has_value() && base.manifest.time_us > until_us) continue;
      // Whoever wants the newest moment must not get an older one in silence.
      if (!request.until_us.has_value() && !base.log_flaw.ok()) {
        return WithRanges(flaw.ok() ? base.log_flaw : flaw);
      }
      const bool reaches = base.until_us >= until_us;
      if (reaches && base.own_flaw.ok()) return &base;
      if (flaw.ok()) flaw = reaches ? base.own_flaw : base.log_flaw;
    }
    if (!flaw.ok()) return WithRanges(flaw);
    return WithRanges(Error(ErrorCode::kInvalidParameterValue)
                          .Message("{} does not lead to {}",
                                   is_chosen ? "that base copy" : "the archive",
                                   FormatMoment(until_us)));
  }

  Status Replay(const Inventory::Base& base, storage::Rebuilder& rebuilder, Restored* restored) {
    const Manifest& manifest = base.manifest;
    Progress before;
    bool is_done = false;
    const auto apply = [&](size_t index, const Result<LogObject>& object) -> Status {
      HELIOS_TRY(object.status());
      if (!FitsBase(manifest, *object) || (index > 0 && !Continues(before, *object))) {
        return Astray(manifest.first_log + index);
      }
      uint64_t position = object->position_before();
      for (const LogObject::Entry& entry : object->entries) {
        if (entry.time_us > restored->until_us) break;
        if (++position <= manifest.position) continue;
        HELIOS_TRY(rebuilder.AddRecord(entry.record));
        ++restored->record_count;
      }
      before = object->end;
      is_done = before.until_us >= restored->until_us;
      return Status::Ok();
    };
    Status status = Fetch<LogObject>(
        base.last_log - manifest.first_log + 1,
        [&manifest](size_t index) { return LogName(manifest.first_log + index); }, DecodeLog, apply,
        &is_done);
    if (ArchiveStore::IsFlaw(status) && before.until_us >= manifest.time_us) {
      status.mutable_info().detail =
          fmt::format("The objects before it reach to '{}'.", FormatMoment(before.until_us));
    }
    return status;
  }

  std::vector<std::unique_ptr<ArchiveStore>> shelves_;  // One for each request under way.
  std::unique_ptr<Inventory> inventory_;
};

}  // namespace

Result<std::unique_ptr<Reader>> Reader::Open(const Location& location,
                                             const sys::MasterKeys* keys) {
  auto reader = std::make_unique<ArchiveStoreReader>(location, keys);
  HELIOS_TRY(reader->Open());
  return std::unique_ptr<Reader>(std::move(reader));
}

}  // namespace helios::archive
