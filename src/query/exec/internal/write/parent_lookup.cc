#include "query/exec/internal/write/parent_lookup.h"

#include <numeric>
#include <optional>

#include "common/types/range.h"
#include "query/exec/internal/scan.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

namespace {
constexpr uint32_t kNone = plan::PartitionMap::kNone;
}  // namespace

ParentLookup::ParentLookup(QueryState& query, const plan::ReferenceTarget& reference)
    : query_(query),
      reference_(reference),
      partitions_(plan::PartitionsOf(reference)),
      parts_(reference.parent_index != nullptr ? KeyColumnsOf(*reference.parent_index)
                                               : KeyColumnsOf(*reference.parent_layout)) {
  if (partitions_ != nullptr) {
    holders_.resize(partitions_->leaves.size());
  } else {
    holders_.push_back(std::make_unique<Holder>(
        Holder{reference.parent_layout, reference.parent_index,
               RowLocker(query, reference.parent, reference.parent_name)}));
  }
}

Status ParentLookup::Find(std::span<const std::string> keys, std::vector<bool>* found) {
  if (partitions_ == nullptr) return FindIn(*holders_[0], keys, found);
  found->assign(keys.size(), false);
  std::vector<uint32_t> leaves;
  HELIOS_TRY(Route(keys, &leaves));
  for (uint32_t leaf = 0; leaf < holders_.size(); ++leaf) {
    std::vector<std::string> own;
    std::vector<size_t> places;
    for (size_t i = 0; i < keys.size(); ++i) {
      if (leaves[i] != leaf) continue;
      own.push_back(keys[i]);
      places.push_back(i);
    }
    if (own.empty()) continue;
    HELIOS_TRY(Holder* const holder, HolderOf(leaf));
    std::vector<bool> found_here;
    HELIOS_TRY(FindIn(*holder, own, &found_here));
    for (size_t i = 0; i < places.size(); ++i) (*found)[places[i]] = found_here[i];
  }
  return Status::Ok();
}

Status ParentLookup::Route(std::span<const std::string> keys, std::vector<uint32_t>* leaves) const {
  std::vector<Vector> values;
  values.reserve(parts_.size());
  for (const KeyColumn& part : parts_) values.emplace_back(part.type, part.physical, keys.size());
  for (size_t row = 0; row < keys.size(); ++row) {
    std::string_view rest = keys[row];
    for (size_t i = 0; i < parts_.size(); ++i) {
      HELIOS_TRY(DecodeKey(parts_[i], &rest, &values[i], row));
    }
  }
  leaves->assign(keys.size(), kNone);
  std::vector<const Vector*> partition_key;
  for (size_t row = 0; row < keys.size(); ++row) {
    plan::PartitionPlace place{plan::PartitionPlace::Kind::kLevel, 0};
    while (place.kind == plan::PartitionPlace::Kind::kLevel) {
      const plan::PartitionedParent::Level& level = partitions_->levels[place.index];
      partition_key.clear();
      for (const uint32_t part : level.key_parts) partition_key.push_back(&values[part]);
      HELIOS_TRY(const uint32_t partition, level.map->Find(partition_key, row));
      place = partition == kNone ? plan::PartitionPlace() : level.next[partition];
    }
    if (place.kind == plan::PartitionPlace::Kind::kLeaf) (*leaves)[row] = place.index;
  }
  return Status::Ok();
}

// The statement has locked the table above. Who changes many rows of one partition locks that, and
// must see who looks at its rows.
Result<ParentLookup::Holder*> ParentLookup::HolderOf(uint32_t leaf) {
  std::unique_ptr<Holder>& holder = holders_[leaf];
  if (holder != nullptr) return holder.get();
  const plan::PartitionedParent::Leaf& own = partitions_->leaves[leaf];
  hidb::LockOptions options;
  options.timeout_us = query_.context.lock_timeout_us;
  options.canceled = query_.context.canceled;
  options.relation = own.table_name;
  HELIOS_TRY(query_.context.storage->LockTable(query_.context.txn, own.table,
                                               hidb::TableLockMode::kRowShare, options));
  holder = std::make_unique<Holder>(
      Holder{own.layout, own.index, RowLocker(query_, own.table, own.table_name)});
  return holder.get();
}

// Locks a parent's row. One that another transaction holds is waited for only if it is committed:
// a parent that is just being made does not count. False: not there, and not locked.
Result<bool> ParentLookup::Lock(Holder& holder, const std::string& row_key) {
  const hidb::SpaceId space = holder.layout->space;
  const std::span<const std::string> keys(&row_key, 1);
  RowLocker::Options options{.mode = hidb::RowLockMode::kKeyShare,
                             .wait = hidb::LockWait::kSkipLocked};
  HELIOS_TRY(const auto outcomes, holder.locker.LockStored(space, keys, options));
  if (!outcomes[0].skipped) return true;
  HELIOS_TRY(const bool present,
             query_.context.storage->Exists(space, {row_key, KeyPrefixEnd(row_key)},
                                            query_.NewestView(), nullptr));
  if (!present) return false;
  options.wait = hidb::LockWait::kWait;
  HELIOS_TRY(holder.locker.LockStored(space, keys, options).status());
  return true;
}

// Which of the parents' rows are there, and locked since.
Status ParentLookup::LockAll(Holder& holder, std::span<const std::string> row_keys,
                             std::vector<bool>* present) {
  HELIOS_TRY(const auto outcomes, holder.locker.LockStored(holder.layout->space, row_keys,
                                                           {.mode = hidb::RowLockMode::kKeyShare,
                                                            .wait = hidb::LockWait::kSkipLocked}));
  present->assign(row_keys.size(), true);
  for (size_t i = 0; i < row_keys.size(); ++i) {
    if (!outcomes[i].skipped) continue;
    HELIOS_TRY(const bool is_there, Lock(holder, row_keys[i]));
    (*present)[i] = is_there;
  }
  return Status::Ok();
}

// The index names the rows. They may change until they are locked, so it is asked again after that.
Status ParentLookup::FindByIndex(Holder& holder, std::span<const std::string> keys,
                                 std::vector<bool>* found) {
  found->assign(keys.size(), false);
  std::vector<std::string> locked(keys.size());  // The row that was locked last, by key.
  std::vector<size_t> open(keys.size());         // Keys whose rows may not be the right ones.
  std::iota(open.begin(), open.end(), size_t{0});
  while (!open.empty()) {
    HELIOS_TRY(query_.CheckCanceled());
    std::vector<hidb::KeySearch> searches;
    searches.reserve(open.size());
    for (const size_t key : open) {
      searches.push_back({holder.index->space, {keys[key], KeyPrefixEnd(keys[key])}});
    }
    HELIOS_TRY(const std::vector<std::optional<std::string>> entries,
               query_.context.storage->FindFirst(searches, query_.NewestView()));
    std::vector<size_t> changed;
    std::vector<std::string> rows;
    for (size_t i = 0; i < open.size(); ++i) {
      if (!entries[i].has_value()) continue;
      const size_t key = open[i];
      std::string row = entries[i]->substr(keys[key].size());
      if (row == locked[key]) {
        (*found)[key] = true;
        continue;
      }
      changed.push_back(key);
      rows.push_back(std::move(row));
    }
    open.clear();
    if (changed.empty()) break;
    std::vector<bool> present;
    HELIOS_TRY(LockAll(holder, rows, &present));
    for (size_t i = 0; i < changed.size(); ++i) {
      if (!present[i]) continue;
      locked[changed[i]] = std::move(rows[i]);
      open.push_back(changed[i]);
    }
  }
  return Status::Ok();
}

Result<std::string> ParentLookup::ReadPeriods(const Holder& holder, const std::string& prefix,
                                              std::string_view period,
                                              std::vector<std::string>* row_keys) {
  hidb::ScanRequest request;
  request.table = holder.layout;
  request.index = holder.index;
  request.ranges = {{prefix, KeyPrefixEnd(prefix)}};
  request.columns = {reference_.parent_columns.back()};
  request.with_row_key = true;
  request.view = query_.NewestView();
  request.context = &query_.eval;
  HELIOS_TRY(const auto stream, query_.context.storage->Scan(std::move(request)));
  std::string periods;
  while (true) {
    Chunk rows;
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) return MakeMultirange(periods);
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (rows.column(0).IsNull(row) || !RangesOverlap(rows.column(0).View(row), period)) continue;
      periods += rows.column(0).View(row);
      row_keys->emplace_back(rows.column(1).View(row));
    }
  }
}

// Parents may change until they are locked, so they are read again after that.
Result<bool> ParentLookup::FindCover(Holder& holder, std::string_view key) {
  std::string prefix;
  std::string period;
  std::string_view rest = key;
  for (const KeyColumn& part : parts_) {
    prefix = key.substr(0, key.size() - rest.size());
    Vector value(part.type, part.physical, 1);
    HELIOS_TRY(DecodeKey(part, &rest, &value, 0));
    if (&part == &parts_.back()) period = value.View(0);
  }
  std::vector<std::string> locked;
  while (true) {
    HELIOS_TRY(query_.CheckCanceled());
    std::vector<std::string> rows;
    HELIOS_TRY(const std::string periods, ReadPeriods(holder, prefix, period, &rows));
    if (rows.empty()) return false;
    if (rows == locked) return RangesContain(periods, period);
    HELIOS_TRY(
        holder.locker.LockStored(holder.layout->space, rows, {.mode = hidb::RowLockMode::kShare})
            .status());
    locked = std::move(rows);
  }
}

Status ParentLookup::FindIn(Holder& holder, std::span<const std::string> keys,
                            std::vector<bool>* found) {
  if (reference_.has_period) {
    found->clear();
    for (const std::string& key : keys) {
      HELIOS_TRY(const bool is_covered, FindCover(holder, key));
      found->push_back(is_covered);
    }
    return Status::Ok();
  }
  if (holder.index != nullptr) return FindByIndex(holder, keys, found);
  hidb::GetRequest request;
  request.table = holder.layout;
  request.row_keys.assign(keys.begin(), keys.end());
  request.view = query_.NewestView();
  RowLocker::Options options{.mode = hidb::RowLockMode::kKeyShare,
                             .wait = hidb::LockWait::kSkipLocked};
  hidb::LockedRows locked;
  HELIOS_TRY(holder.locker.LockAndGet(request, options, &locked));
  *found = std::move(locked.found);
  options.wait = hidb::LockWait::kWait;
  for (size_t i = 0; i < keys.size(); ++i) {
    // What nobody has committed yet is not waited for.
    if (!locked.outcomes[i].skipped || !(*found)[i]) continue;
    request.row_keys = {keys[i]};
    hidb::LockedRows waited;
    HELIOS_TRY(holder.locker.LockAndGet(request, options, &waited));
    (*found)[i] = waited.found[0];
  }
  return Status::Ok();
}

}  // namespace helios::exec
