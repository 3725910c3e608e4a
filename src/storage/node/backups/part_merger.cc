// Each part is unpacked, and read as a snapshot at the backup's timestamp would read it. The keys
// of all parts are merged, space by space, into table files of a new store. What a group has
// derived for itself does not fit the merged rows:
// - posting lists of two groups interleave, so they are made anew
// - column segments are left out; rows that only they have come back into the row store
// - rows are counted
#include "storage/node/backups/part_merger.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/codec.h"
#include "storage/node/archiving/rebuilder.h"
#include "storage/node/backups/unpacked_part.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/posting_cursor.h"
#include "storage/node/internal/version_writer.h"
#include "storage_api/outside_values.h"
#include "storage_api/posting_list.h"
#include "storage_api/shards.h"

namespace helios::storage {
namespace {

// The keys of a space that one part shows, without deletions and values of dropped columns.
class PresentKeys {
 public:
  PresentKeys(const UnpackedPart& part, hidb::SpaceId space, const MergedSpace& merged)
      : cursor_(part, space),
        held_(part, space),
        dropped_columns_(hidb::IsOutsideSpace(space) ? merged.dropped_columns
                                                     : std::set<uint16_t>()) {}

  Status Next() {
    do {
      HELIOS_TRY(cursor_.Next());
    } while (!cursor_.at_end() && (!cursor_.is_present() || IsDropped()));
    return Status::Ok();
  }
  bool at_end() const { return cursor_.at_end(); }
  std::string_view key() const { return cursor_.key(); }
  Timestamp version() const { return cursor_.version(); }
  std::string_view value() const { return cursor_.value(); }
  // Of a table: the value, or what its stub stands for.
  Result<std::string_view> ReadRow() {
    if (!IsStub(value())) return value();
    return held_.Read(key(), version());
  }

 private:
  bool IsDropped() const {
    return key().size() >= sizeof(uint16_t) &&
           dropped_columns_.contains(LoadBigEndian<uint16_t>(key().data()));
  }

  CutCursor cursor_;
  HeldRows held_;
  const std::set<uint16_t> dropped_columns_;
};

// The entries of an inverted index that one part shows: the single ones, and the rows of posting
// lists that no single entry speaks of.
class PresentWords {
 public:
  PresentWords(const UnpackedPart& part, hidb::SpaceId index, const MergedSpace& merged)
      : singles_(part, index), lists_(part, hidb::OutsideSpace(index), merged) {}

  Status Next() {
    if (!std::exchange(has_begun_, true)) {
      HELIOS_TRY(singles_.Next());
      HELIOS_TRY(NextListed());
    }
    while (!singles_.at_end() && (lists_.at_end() || singles_.key() <= listed_)) {
      const bool is_present = singles_.is_present();
      key_.assign(singles_.key());
      if (is_present) {
        HELIOS_TRY(word_bytes_, ByteReader(singles_.value()).Varint());
        if (word_bytes_ == 0 || word_bytes_ > key_.size()) return MalformedEntry();
      }
      if (!lists_.at_end() && listed_ == key_) HELIOS_TRY(NextListed());
      HELIOS_TRY(singles_.Next());
      if (is_present) return Status::Ok();
    }
    at_end_ = lists_.at_end();
    if (at_end_) return Status::Ok();
    key_.assign(listed_);
    word_bytes_ = list_.word_bytes();
    return NextListed();
  }
  bool at_end() const { return at_end_; }
  std::string_view key() const { return key_; }
  std::string_view word() const { return key().substr(0, word_bytes_); }
  std::string_view row_key() const { return key().substr(word_bytes_); }

 private:
  Status NextListed() {
    while (!list_.Next()) {
      if (list_.is_malformed()) return MalformedEntry();
      HELIOS_TRY(lists_.Next());
      if (lists_.at_end()) return Status::Ok();
      listed_.assign(hidb::WordOfPostings(lists_.key(), lists_.value()));
      if (listed_.empty() || !list_.Open(lists_.value())) return MalformedEntry();
    }
    listed_.resize(list_.word_bytes());
    listed_.append(list_.row_key());
    return Status::Ok();
  }

  CutCursor singles_;
  PresentKeys lists_;
  hidb::PostingReader list_;
  std::string listed_;  // The next entry of the lists: a word and a row key.
  bool has_begun_ = false;
  bool at_end_ = false;
  std::string key_;
  uint64_t word_bytes_ = 0;
};

Result<uint64_t> ReadLocalNumber(const UnpackedPart& part, std::string_view key) {
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_stored, part.store->Get(kv::Family::kLocal, key, &value));
  if (!is_stored) return uint64_t{0};
  return ByteReader(value.view()).LittleEndian<uint64_t>();
}

class PartMerger {
 public:
  PartMerger(const MergePlan& plan, const Cut& first_cut, std::vector<UnpackedPart> parts,
             Rebuilder& out)
      : plan_(plan), first_cut_(first_cut), parts_(std::move(parts)), out_(out) {}

  // Family by family, so that files are large.
  Status Run() {
    std::set<hidb::SpaceId> inverted;
    for (const auto& [space, merged] : plan_.spaces) {
      HELIOS_TRY(const bool has_lists, HasPostingLists(space, merged));
      if (has_lists) {
        inverted.insert(space);
      } else {
        HELIOS_TRY(CopyKeys(space, merged));
      }
    }
    for (const auto& [space, merged] : plan_.spaces) {
      if (merged.has_rows) HELIOS_TRY(CopyOutsideValues(space, merged));
      if (inverted.contains(space)) HELIOS_TRY(MakePostingLists(space, merged));
    }
    HELIOS_TRY(AddBounds());
    if (plan_.first.has_value()) AddFirstGroup(*plan_.first);
    for (const auto& [key, value] : local_) HELIOS_TRY(out_.Put(kv::Family::kLocal, key, value));
    return Status::Ok();
  }

 private:
  // Calls `use` for each key of the space, in order, with the source that stands at it.
  template <typename Source, typename Use>
  Status ForEach(hidb::SpaceId space, const MergedSpace& merged, Use use) const {
    std::vector<std::unique_ptr<Source>> heap;
    for (const UnpackedPart& part : parts_) {
      if (!merged.groups.contains(part.cut.group)) continue;
      auto source = std::make_unique<Source>(part, space, merged);
      HELIOS_TRY(source->Next());
      if (!source->at_end()) heap.push_back(std::move(source));
    }
    const auto is_later = [](const auto& a, const auto& b) { return a->key() > b->key(); };
    std::ranges::make_heap(heap, is_later);
    while (!heap.empty()) {
      std::ranges::pop_heap(heap, is_later);
      Source& source = *heap.back();
      if (heap.size() > 1 && heap.front()->key() == source.key()) {
        return Error(ErrorCode::kDataCorrupted)
            .Message("two groups of the backup have the same key in space {}", space)
            .Hint("Restore the groups without merging them.");
      }
      HELIOS_TRY(use(source));
      HELIOS_TRY(source.Next());
      if (source.at_end()) {
        heap.pop_back();
      } else {
        std::ranges::push_heap(heap, is_later);
      }
    }
    return Status::Ok();
  }

  Status Put(hidb::SpaceId space, std::string_view key, Timestamp version, std::string_view value) {
    encoder_.Encode(space, key, version, value);
    return out_.Put(FamilyOf(space), encoder_.key(), encoder_.value());
  }

  Result<bool> HasPostingLists(hidb::SpaceId space, const MergedSpace& merged) const {
    if (merged.has_rows) return false;
    for (const UnpackedPart& part : parts_) {
      if (!merged.groups.contains(part.cut.group)) continue;
      CutCursor lists(part, hidb::OutsideSpace(space));
      HELIOS_TRY(lists.Next());
      if (!lists.at_end()) return true;
    }
    return false;
  }

  Status CopyKeys(hidb::SpaceId space, const MergedSpace& merged) {
    uint64_t row_count = 0;
    HELIOS_TRY(ForEach<PresentKeys>(space, merged, [&](PresentKeys& source) -> Status {
      if (!merged.has_rows) return Put(space, source.key(), source.version(), source.value());
      ++row_count;
      HELIOS_TRY(const std::string_view row, source.ReadRow());
      return Put(space, source.key(), source.version(), row);
    }));
    if (row_count > 0) local_[LocalKey(kStatisticsPrefix, space)] = EncodeNumber(row_count);
    return Status::Ok();
  }

  Status CopyOutsideValues(hidb::SpaceId table, const MergedSpace& merged) {
    const hidb::SpaceId space = hidb::OutsideSpace(table);
    return ForEach<PresentKeys>(space, merged, [&](const PresentKeys& source) {
      return Put(space, source.key(), source.version(), source.value());
    });
  }

  Status MakePostingLists(hidb::SpaceId index, const MergedSpace& merged) {
    hidb::PostingWriter list;
    std::string word;
    std::string key;
    std::string value;
    const auto end_list = [&] {
      if (list.empty()) return Status::Ok();
      list.MakeEntry(word, &key, &value);
      list.Clear();
      return Put(hidb::OutsideSpace(index), key, first_cut_.timestamp, value);
    };
    HELIOS_TRY(ForEach<PresentWords>(index, merged, [&](const PresentWords& source) -> Status {
      if (source.word() != word || list.is_full()) {
        HELIOS_TRY(end_list());
        word.assign(source.word());
      }
      list.Add(source.row_key());
      return Status::Ok();
    }));
    return end_list();
  }

  // Stores the highest of `least` and of the numbers that the parts have under the key.
  Status AddBound(std::string_view key, uint64_t least) {
    for (const UnpackedPart& part : parts_) {
      HELIOS_TRY(const uint64_t bound, ReadLocalNumber(part, key));
      least = std::max(least, bound);
    }
    if (least > 0) local_[std::string(key)] = EncodeNumber(least);
    return Status::Ok();
  }

  // Those of the files lie above all that was given by the timestamp.
  Status AddBounds() {
    for (const auto& [space, merged] : plan_.spaces) {
      if (!merged.has_rows) continue;
      // Group 0 has counted the rows of a table in several groups by a sequence. One group counts
      // them itself, and takes the count for the whole id.
      uint64_t next_id = 0;
      const auto counted = first_cut_.records.find(LocalKey(kSequencePrefix, space));
      if (counted != first_cut_.records.end()) {
        HELIOS_TRY(const uint64_t last_id, ByteReader(counted->second).LittleEndian<uint64_t>());
        next_id = (last_id + 1) << (merged.ids_have_slots ? 8 * sizeof(hidb::Slot) : 0);
      }
      HELIOS_TRY(AddBound(LocalKey(kRowIdPrefix, space), next_id));
    }
    if (!plan_.first.has_value()) return Status::Ok();
    HELIOS_TRY(AddBound(kOidBoundKey, 0));
    HELIOS_TRY(AddBound(kTransactionBoundKey, 0));
    return AddBound(kTimestampBoundKey, first_cut_.timestamp + 1);
  }

  void AddFirstGroup(const FirstGroupRecords& first) {
    const auto keep = [this](const std::string& key) {
      const auto found = first_cut_.records.find(key);
      if (found != first_cut_.records.end()) local_.insert(*found);
    };
    keep(std::string(kCatalogVersionKey));
    for (const hidb::SpaceId sequence : first.sequences) keep(LocalKey(kSequencePrefix, sequence));
    for (const hidb::CatalogRecord& record : first.catalog) {
      if (record.value.has_value())
        local_[std::string(kCatalogPrefix) + record.key] = *record.value;
    }
    for (const auto& [group, name] : first.data_names) {
      local_[LocalKey(kDataNamePrefix, group)] = name;
    }
  }

  const MergePlan& plan_;
  const Cut& first_cut_;
  const std::vector<UnpackedPart> parts_;
  Rebuilder& out_;
  VersionEncoder encoder_{Origin::kCommit};
  std::map<std::string, std::string> local_;  // Written last.
};

}  // namespace

Status MergeParts(const MergePlan& plan, const Cut& first_cut, const DataStoreOptions& target) {
  HELIOS_TRY(const std::unique_ptr<Rebuilder> out, Rebuilder::Begin(target));
  std::vector<UnpackedPart> parts;
  for (const PartName& name : plan.parts) {
    const std::string directory = fmt::format("{}/part-g{}", out->work_path(), name.group);
    HELIOS_TRY(parts.emplace_back(), UnpackedPart::Open(name, directory, target.encryption));
  }
  HELIOS_TRY(PartMerger(plan, first_cut, std::move(parts), *out).Run());
  return out->Finish();
}

}  // namespace helios::storage
