// The keys of rows, and who has those that must be unique.
#include <algorithm>
#include <unordered_set>

#include "common/base/codec.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/write/table_writer.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

Status TableWriter::MakeRowKeys(const Chunk& rows, std::vector<std::string>* keys) {
  const size_t count = rows.row_count();
  keys->clear();
  keys->resize(count);
  if (key_columns_.empty()) {
    HELIOS_TRY(uint64_t first,
               query_.context.storage->AllocateRowIds(target_.layout->space, count));
    for (size_t row = 0; row < count; ++row) {
      uint64_t id = first + row;
      if (!target_.layout->shard_columns.empty()) {
        HELIOS_TRY(id, MakeRowId(rows, row, id));
      }
      AppendBigEndian<uint64_t>(&(*keys)[row], id);
    }
    return Status::Ok();
  }
  for (size_t i = 0; i < key_columns_.size(); ++i) {
    const Vector& column = rows.column(target_.layout->key_columns[i]);
    for (size_t row = 0; row < count; ++row) {
      HELIOS_TRY(AppendKey(key_columns_[i], column, row, &(*keys)[row]));
    }
  }
  return Status::Ok();
}

// Of a table without a primary key. `count`: what storage has given. The lower bits of an id say in
// which shard the row lies; those of the count do if the table has no shard key.
Result<uint64_t> TableWriter::MakeRowId(const Chunk& rows, size_t row, uint64_t count) {
  HELIOS_TRY(const hidb::Slot slot, SlotOfValues(rows, row));
  return count << (8 * sizeof(slot)) | slot;
}

Result<hidb::Slot> TableWriter::SlotOfValues(const Chunk& rows, size_t row) {
  const hidb::TableLayout& layout = *target_.layout;
  std::vector<KeyColumn> columns;
  std::string key;
  for (const uint32_t position : layout.shard_columns) {
    const hidb::ColumnLayout& column = layout.columns[position];
    const KeyColumn& part = columns.emplace_back(column.type, column.physical, SortOrder{});
    HELIOS_TRY(AppendKey(part, rows.column(position), row, &key));
  }
  return hidb::SlotOfKey(columns, key);
}

// The keys that rows have after an update; false: all keep theirs. Without a primary key, a row
// gets a new id if its shard key leads elsewhere.
Result<bool> TableWriter::ChangeRowKeys(const Chunk& old_rows, const Chunk& new_rows,
                                        std::vector<std::string>* keys) {
  const hidb::TableLayout& layout = *target_.layout;
  const auto is_kept = [&](uint32_t column) {
    return HaveSameValues(old_rows.column(column), new_rows.column(column), keys->size());
  };
  if (std::ranges::all_of(key_columns_.empty() ? layout.shard_columns : layout.key_columns,
                          is_kept))
    return false;
  const std::vector<std::string> old_keys = *keys;
  if (!key_columns_.empty()) {
    HELIOS_TRY(MakeRowKeys(new_rows, keys));
    return *keys != old_keys;
  }

  bool changes = false;
  for (size_t row = 0; row < keys->size(); ++row) {
    HELIOS_TRY(const hidb::Slot slot, SlotOfValues(new_rows, row));
    if (slot == SlotOf(old_keys[row])) continue;
    changes = true;
    HELIOS_TRY(const uint64_t count, query_.context.storage->AllocateRowIds(layout.space, 1));
    (*keys)[row].clear();
    AppendBigEndian<uint64_t>(&(*keys)[row], count << (8 * sizeof(slot)) | slot);
  }
  return changes;
}

// Locks what it sees and looks again, until it sees nothing else: whoever is waited for may give a
// key up, and others may take it. Rows are locked before free keys, as whoever changes a row does:
// waiting for a row with its keys in hand would be a deadlock with a transaction that has the row
// and comes back to them.
Status TableWriter::FindHolders(int32_t arbiter, const Chunk& rows,
                                std::optional<hidb::RowLockMode> lock_mode,
                                std::vector<std::string>* holders,
                                std::vector<std::string>* constraint_keys) {
  HELIOS_TRY(EncodeConstraint(arbiter, rows, constraint_keys));
  const hidb::SpaceId space = arbiter < 0
                                  ? target_.layout->space
                                  : target_.indexes[static_cast<size_t>(arbiter)].layout->space;
  if (lock_mode) HELIOS_TRY(locker_.LockRanges(space, *constraint_keys, *lock_mode));
  std::unordered_set<std::string> known_holders, known_keys;
  while (true) {
    HELIOS_TRY(LookUpHolders(arbiter, *constraint_keys, holders));
    std::vector<std::string> new_holders, taken_keys, free_keys;
    for (size_t row = 0; row < holders->size(); ++row) {
      const std::string& key = (*constraint_keys)[row];
      const std::string& holder = (*holders)[row];
      if (key.empty()) continue;
      if (holder.empty()) {
        if (known_keys.insert(key).second) free_keys.push_back(key);
      } else if (known_holders.insert(holder).second) {
        new_holders.push_back(holder);
        taken_keys.push_back(key);
      }
    }
    if (new_holders.empty() && free_keys.empty()) return Status::Ok();
    if (lock_mode) {
      HELIOS_TRY(
          locker_.LockStored(target_.layout->space, new_holders, {.mode = *lock_mode}).status());
    } else {
      HELIOS_TRY(AwaitKeys(space, taken_keys));
    }
    HELIOS_TRY(locker_.LockNew(space, free_keys));
  }
}

// What the constraint looks at, encoded; empty where rows do not exclude each other.
Status TableWriter::EncodeConstraint(int32_t arbiter, const Chunk& rows,
                                     std::vector<std::string>* keys) {
  keys->assign(rows.row_count(), std::string());
  if (arbiter < 0) return key_columns_.empty() ? Status::Ok() : MakeRowKeys(rows, keys);
  IndexEncoder& index = *indexes_[static_cast<size_t>(arbiter)];
  IndexEncoder::Entries entries;
  HELIOS_TRY(index.Encode(rows, &entries));
  for (size_t row = 0; row < rows.row_count(); ++row) {
    if (index.IsExclusive(entries, row)) (*keys)[row] = std::move(entries.parts[row]);
  }
  return Status::Ok();
}

// `holders`: the keys of the rows that have these constraint keys now; empty where there is none.
Status TableWriter::LookUpHolders(int32_t arbiter, const std::vector<std::string>& keys,
                                  std::vector<std::string>* holders) {
  holders->assign(keys.size(), std::string());
  if (arbiter < 0) {
    if (key_columns_.empty()) return Status::Ok();
    hidb::GetRequest request;
    request.table = target_.layout;
    request.row_keys = keys;
    request.view = query_.NewestView();
    Chunk existing;
    std::vector<bool> found;
    HELIOS_TRY(query_.context.storage->Get(request, &existing, &found));
    for (size_t row = 0; row < keys.size(); ++row) {
      if (found[row]) (*holders)[row] = keys[row];
    }
    return Status::Ok();
  }
  const hidb::SpaceId space = target_.indexes[static_cast<size_t>(arbiter)].layout->space;
  std::vector<hidb::KeySearch> searches;
  std::vector<size_t> rows;
  for (size_t row = 0; row < keys.size(); ++row) {
    if (keys[row].empty()) continue;
    searches.push_back({space, {keys[row], KeyPrefixEnd(keys[row])}});
    rows.push_back(row);
  }
  HELIOS_TRY(const std::vector<std::optional<std::string>> entries,
             query_.context.storage->FindFirst(searches, query_.NewestView()));
  for (size_t i = 0; i < rows.size(); ++i) {
    if (entries[i].has_value()) (*holders)[rows[i]] = entries[i]->substr(keys[rows[i]].size());
  }
  return Status::Ok();
}

}  // namespace helios::exec
