#include "query/exec/internal/write/table_writer.h"

#include <algorithm>
#include <iterator>
#include <unordered_map>

#include "common/base/codec.h"
#include "query/exec/change_listener.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/write/exclusion.h"
#include "query/exec/internal/write/foreign_keys.h"
#include "query/exec/internal/write/new_keys.h"
#include "query/exec/internal/write/policy_checks.h"
#include "query/exec/internal/write/range_locker.h"
#include "query/exec/internal/write/rivals.h"
#include "query/exec/internal/write/violations.h"
#include "query/sql/plan/plan.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

std::vector<ColumnId> ColumnIdsOf(const hidb::TableLayout& layout) {
  std::vector<ColumnId> ids;
  ids.reserve(layout.columns.size());
  for (const hidb::ColumnLayout& column : layout.columns) ids.push_back(column.id);
  return ids;
}

}  // namespace

TableWriter::TableWriter(QueryState& query, const plan::WriteTarget& target)
    : query_(query),
      target_(target),
      key_columns_(KeyColumnsOf(*target.layout)),
      encoder_(ColumnIdsOf(*target.layout)),
      outside_(query, target.layout, encoder_),
      locker_(query, target.table, target.table_name, target.has_range_locks) {
  if (target.partitions != nullptr) return;  // Their writers do the work.
  for (const plan::IndexTarget& index : target.indexes) {
    indexes_.push_back(std::make_unique<IndexEncoder>(index, query.eval));
  }
  encoder_.set_writer(hidb::XidOf(query.context.txn));
  for (const plan::CheckTarget& check : target.checks) {
    checks_.emplace_back(*check.expression, query.eval);
  }
  for (const auto& [column, expression] : target.generated) {
    generated_.emplace_back(*expression, query.eval);
  }
  if (!target.triggers.empty()) triggers_ = std::make_unique<RowTriggers>(query, target);
}

TableWriter::~TableWriter() = default;

Status TableWriter::Prepare(Chunk* rows, PolicyChecks* policies) {
  HELIOS_TRY(BeforeInsert(rows));
  return rows->row_count() == 0 ? Status::Ok() : Complete(rows, nullptr, policies);
}

Status TableWriter::Complete(Chunk* rows, const Assignments* set, PolicyChecks* policies) {
  for (size_t i = 0; i < generated_.size(); ++i) {
    Vector value;
    HELIOS_TRY(generated_[i].Evaluate(*rows, &value));
    // The evaluator may write to its vector again for the next chunk: a copy of our own.
    rows->column(target_.generated[i].first) = CopyVector(value, nullptr, rows->row_count());
  }
  if (policies != nullptr) HELIOS_TRY(policies->Check(*rows));
  HELIOS_TRY(CheckNotNull(*rows, set));
  return CheckConstraints(*rows, set);
}

Status TableWriter::PrepareUpdate(const std::vector<std::string>& keys, const StoredColumns& stored,
                                  const Assignments& set, Chunk* rows, PolicyChecks* policies) {
  shows_rows_ = stored.new_rows.empty();
  Status status = Complete(rows, &set, policies);
  shows_rows_ = true;
  if (status.ok() || stored.new_rows.empty()) return status;
  hidb::GetRequest request;
  request.table = target_.layout;
  request.row_keys = keys;
  request.columns = stored.new_rows;
  request.view = query_.NewestView();
  std::vector<bool> found;
  Chunk values;
  HELIOS_TRY(query_.context.storage->Get(request, &values, &found));
  if (values.row_count() != keys.size()) return status;
  for (size_t i = 0; i < stored.new_rows.size(); ++i) {
    rows->column(stored.new_rows[i]) = values.column(i);
  }
  Status shown = Complete(rows, &set, policies);
  return shown.ok() ? status : shown;
}

// An INSERT gives values to the columns that it needs the privilege for.
std::string TableWriter::Describe(const Chunk& rows, size_t row, const Assignments* set) const {
  if (!shows_rows_) return "Failing row contains (...).";
  std::vector<uint32_t> given;
  if (set != nullptr) {
    for (const auto& [column, value] : *set) given.push_back(column);
  }
  for (const plan::PrivilegeNeed& need : query_.plan->privileges) {
    if (set != nullptr || need.object != target_.table ||
        need.privilege != catalog::Privilege::kInsert) {
      continue;
    }
    for (uint32_t i = 0; i < width(); ++i) {
      const auto number = static_cast<int16_t>(target_.layout->columns[i].id);
      if (std::ranges::count(need.columns, number) > 0) given.push_back(i);
    }
  }
  return FailingRow(query_, target_, rows, row, given);
}

Status TableWriter::CheckNotNull(const Chunk& rows, const Assignments* set) {
  for (uint32_t column : target_.not_null_columns) {
    const Vector& values = rows.column(column);
    if (values.validity().AllValid()) continue;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (values.IsNull(row)) {
        return NotNullViolation(target_, column, Describe(rows, row, set));
      }
    }
  }
  return Status::Ok();
}

Status TableWriter::CheckConstraints(const Chunk& rows, const Assignments* set) {
  for (size_t i = 0; i < checks_.size(); ++i) {
    Vector result;
    HELIOS_TRY(checks_[i].Evaluate(rows, &result));
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (!result.IsNull(row) && result.At<uint8_t>(row) == 0) {
        return CheckViolation(target_, target_.checks[i], Describe(rows, row, set));
      }
    }
  }
  return Status::Ok();
}

Status TableWriter::FetchNewest(std::vector<std::string>* keys, Chunk* rows,
                                const std::vector<uint32_t>& unread) {
  hidb::GetRequest request;
  request.table = target_.layout;
  request.row_keys = *keys;
  for (uint32_t i = 0; i < width(); ++i) request.columns.push_back(i);
  request.unread_columns = unread;
  request.view = query_.NewestView();
  std::vector<bool> found;
  *rows = Chunk();
  HELIOS_TRY(query_.context.storage->Get(request, rows, &found));
  size_t kept = 0;
  for (size_t i = 0; i < keys->size(); ++i) {
    if (found[i]) std::swap((*keys)[kept++], (*keys)[i]);
  }
  keys->resize(kept);
  return Status::Ok();
}

Status TableWriter::PutRow(const Chunk& rows, size_t row, const std::string& key) {
  encoded_.clear();
  HELIOS_TRY(outside_.Put(rows, row, key));
  encoder_.Encode(rows, row, &encoded_);
  return query_.context.writes->Put(target_.layout->space, key, encoded_,
                                    query_.context.write_command(), SlotOf(key));
}

Status TableWriter::PutEntry(const IndexEncoder& index, const std::string& parts,
                             const std::string& key) {
  std::string value;
  index.MakeEntry(parts, key, &entry_, &value);
  return query_.context.writes->Put(index.target().layout->space, entry_, value,
                                    query_.context.write_command(), SlotOf(key));
}

Status TableWriter::DeleteEntry(const IndexEncoder& index, const std::string& parts,
                                const std::string& key) {
  std::string value;
  index.MakeEntry(parts, key, &entry_, &value);
  return query_.context.writes->Delete(index.target().layout->space, entry_,
                                       query_.context.write_command(), SlotOf(key));
}

Status TableWriter::PutEntries(const IndexEncoder& index, const IndexEncoder::Entries& entries,
                               size_t row, const std::string& key) {
  if (!index.target().layout->inverted) return PutEntry(index, entries.parts[row], key);
  HELIOS_TRY(const std::vector<std::string> words, index.WordsOf(entries, row));
  for (const std::string& word : words) HELIOS_TRY(PutEntry(index, word, key));
  return Status::Ok();
}

Status TableWriter::DeleteEntries(const IndexEncoder& index, const IndexEncoder::Entries& entries,
                                  size_t row, const std::string& key) {
  if (!index.target().layout->inverted) return DeleteEntry(index, entries.parts[row], key);
  HELIOS_TRY(const std::vector<std::string> words, index.WordsOf(entries, row));
  for (const std::string& word : words) HELIOS_TRY(DeleteEntry(index, word, key));
  return Status::Ok();
}

Status TableWriter::ExchangeWords(const IndexEncoder& index,
                                  const IndexEncoder::Entries& old_entries,
                                  const IndexEncoder::Entries& new_entries, size_t row,
                                  const std::string& key) {
  if (index.HaveSameWords(old_entries, new_entries, row)) return Status::Ok();
  HELIOS_TRY(const std::vector<std::string> old_words, index.WordsOf(old_entries, row));
  HELIOS_TRY(const std::vector<std::string> new_words, index.WordsOf(new_entries, row));
  std::vector<std::string> changed;
  std::ranges::set_difference(old_words, new_words, std::back_inserter(changed));
  for (const std::string& word : changed) HELIOS_TRY(DeleteEntry(index, word, key));
  changed.clear();
  std::ranges::set_difference(new_words, old_words, std::back_inserter(changed));
  for (const std::string& word : changed) HELIOS_TRY(PutEntry(index, word, key));
  return Status::Ok();
}

Status TableWriter::PutRows(const Chunk& rows, const std::vector<std::string>& keys) {
  outside_.BeginInsert();
  for (size_t row = 0; row < keys.size(); ++row) HELIOS_TRY(PutRow(rows, row, keys[row]));
  return Status::Ok();
}

Status TableWriter::DeleteRows(const std::vector<std::string>& keys) {
  for (const std::string& key : keys) {
    HELIOS_TRY(query_.context.writes->Delete(target_.layout->space, key,
                                             query_.context.write_command(), SlotOf(key)));
  }
  return Status::Ok();
}

void TableWriter::BeginLoad(hidb::LoadKind kind, bool keeps_rows) {
  if (!RowLoad::IsPossible(target_) ||
      (kind != hidb::LoadKind::kInsert && target_.layout->shards != nullptr))
    return;
  load_ = std::make_unique<RowLoad>(
      query_, target_, kind, keeps_rows,
      [this, kind](const Chunk& rows, const std::vector<std::string>& keys) {
        return kind == hidb::LoadKind::kDelete ? DeleteRows(keys) : PutRows(rows, keys);
      });
}

Status TableWriter::Insert(const Chunk& rows, const std::vector<std::string>& keys) {
  if (keys.size() > 1 && HasExclusion(target_)) {  // Each row looks at those in front.
    for (size_t row = 0; row < keys.size(); ++row) {
      HELIOS_TRY(Insert(SliceRows(rows, row, 1), {keys[row]}));
    }
    return Status::Ok();
  }
  RowLoad::Way way = RowLoad::Way::kWriteSet;
  if (Loads(hidb::LoadKind::kInsert)) {
    HELIOS_TRY(way, load_->Choose(rows, keys));
  }
  NewKeys new_keys(query_, target_, rows);
  const bool claims_rows = way != RowLoad::Way::kLoad && !key_columns_.empty();
  if (claims_rows) new_keys.AddRowKeys(keys);
  std::vector<IndexEncoder::Entries> entries(indexes_.size());
  Status encoded;
  for (size_t i = 0; encoded.ok() && i < indexes_.size(); ++i) {
    encoded = indexes_[i]->Encode(rows, &entries[i]);
    if (encoded.ok()) encoded = new_keys.AddEntries(*indexes_[i], entries[i]);
  }
  // What is wrong with an index counts only if all keys before it are free.
  HELIOS_TRY(new_keys.Claim(locker_));
  HELIOS_TRY(std::move(encoded));
  HELIOS_TRY(LockNewRanges(keys, claims_rows, entries));
  for (size_t i = 0; i < indexes_.size(); ++i) {
    const IndexEncoder& index = *indexes_[i];
    HELIOS_TRY(LockExclusion(&locker_, index, entries[i], [](size_t) { return true; }));
    if (!keys.empty()) HELIOS_TRY(CheckExclusion(query_, target_, index.target(), entries[i], 0));
    for (size_t row = 0; row < keys.size(); ++row) {
      if (entries[i].Has(row)) HELIOS_TRY(PutEntries(index, entries[i], row, keys[row]));
    }
  }
  HELIOS_TRY(way == RowLoad::Way::kWriteSet ? PutRows(rows, keys) : load_->Add(rows, keys));
  query_.context.writes->AddRowCount(target_.layout->space, static_cast<int64_t>(keys.size()),
                                     query_.context.write_command());
  if (query_.context.changes != nullptr) {
    HELIOS_TRY(query_.context.changes->NoteInsert(target_, rows));
  }
  if (triggers_ != nullptr) {
    HELIOS_TRY(triggers_->After(catalog::Trigger::kInsert, nullptr, &rows));
  }
  return query_.NoteNewRows(target_, rows, nullptr, keys);
}

// Of rows whose keys are locked already. New keys, so that nobody else takes them; old ones, so
// that whoever wants them waits to see whether they are given up.
void TableWriter::AddParts(const IndexEncoder& index, const IndexEncoder::Entries& entries,
                           const std::function<bool(size_t)>& is_wanted, KeyLocks* locks) {
  if (!index.target().layout->unique) return;
  std::vector<std::string> keys;
  for (size_t row = 0; row < entries.parts.size(); ++row) {
    if (is_wanted(row) && index.IsExclusive(entries, row)) keys.push_back(entries.parts[row]);
  }
  locks->Add(index.target().layout->space, std::move(keys));
}

Status TableWriter::TakeAway(const Chunk& old_rows, const std::vector<std::string>& keys,
                             const StoredColumns& stored) {
  std::vector<IndexEncoder::Entries> entries(indexes_.size());
  const auto all = [](size_t) { return true; };
  KeyLocks locks;
  for (size_t i = 0; i < indexes_.size(); ++i) {
    HELIOS_TRY(indexes_[i]->Encode(old_rows, &entries[i]));
    AddParts(*indexes_[i], entries[i], all, &locks);
  }
  HELIOS_TRY(locks.Take(locker_));
  for (size_t i = 0; i < indexes_.size(); ++i) {
    HELIOS_TRY(LockExclusion(&locker_, *indexes_[i], entries[i], all));
    for (size_t row = 0; row < keys.size(); ++row) {
      if (!entries[i].Has(row)) continue;
      HELIOS_TRY(DeleteEntries(*indexes_[i], entries[i], row, keys[row]));
    }
  }
  if (query_.context.changes != nullptr) HELIOS_TRY(NoteDeleted(old_rows, keys, stored));
  outside_.BeginDelete(old_rows, stored);
  for (size_t row = 0; row < keys.size(); ++row) HELIOS_TRY(outside_.Delete(row, keys[row]));
  Chunk no_values;
  no_values.SetRowCount(keys.size());
  HELIOS_TRY(const RowLoad::Way way, Loads(hidb::LoadKind::kDelete) ? load_->Choose(no_values, keys)
                                                                    : RowLoad::Way::kWriteSet);
  HELIOS_TRY(way == RowLoad::Way::kWriteSet ? DeleteRows(keys) : load_->Add(no_values, keys));
  query_.context.writes->AddRowCount(target_.layout->space, -static_cast<int64_t>(keys.size()),
                                     query_.context.write_command());
  return triggers_ == nullptr ? Status::Ok()
                              : triggers_->After(catalog::Trigger::kDelete, &old_rows, nullptr);
}

Status TableWriter::Delete(const Chunk& old_rows, const std::vector<std::string>& keys,
                           const StoredColumns& stored) {
  HELIOS_TRY(TakeAway(old_rows, keys, stored));
  return query_.NoteOldRows(target_, old_rows, nullptr);
}

Status TableWriter::DeleteMoved(const Chunk& old_rows, const std::vector<std::string>& keys,
                                const Chunk& new_rows) {
  HELIOS_TRY(TakeAway(old_rows, keys, {}));
  if (target_.referenced_by.empty()) return Status::Ok();
  if (query_.foreign_keys == nullptr) query_.foreign_keys = std::make_unique<ForeignKeys>(query_);
  return query_.foreign_keys->NoteMovedRows(target_, old_rows, new_rows);
}

// Rows whose keys change are locked against those who refer to them.
Status TableWriter::LockAgainstReferences(const std::vector<std::string>& old_keys,
                                          const std::function<bool(size_t)>& is_moved) {
  std::vector<std::string> moved;
  for (size_t row = 0; row < old_keys.size(); ++row) {
    if (is_moved(row)) moved.push_back(old_keys[row]);
  }
  return locker_.LockStored(target_.layout->space, moved, {}).status();
}

// What an update does to the entries of one index.
struct TableWriter::EntryChange {
  IndexEncoder& index;
  IndexEncoder::Entries before = {}, after = {};
  size_t rivals = 0;  // What Rivals names the new values by.

  bool Moves(size_t row) const {
    return before.Has(row) != after.Has(row) || before.parts[row] != after.parts[row];
  }
  // Whether the row gets a value that no other row may have.
  bool WantsValue(size_t row) const { return Moves(row) && index.IsExclusive(after, row); }
  void AddTo(Rivals* all) {
    if (index.target().deferrable || !index.target().layout->unique) return;
    std::vector<std::string> wanted(after.parts.size());
    for (size_t row = 0; row < wanted.size(); ++row) {
      if (WantsValue(row)) wanted[row] = after.parts[row];
    }
    rivals = all->Add(index.target().layout->space, std::move(wanted));
  }
};

// For all indexes that look at something that has changed.
Result<std::vector<TableWriter::EntryChange>> TableWriter::ChangesOf(const Chunk& old_rows,
                                                                     const Chunk& new_rows,
                                                                     bool keys_change) {
  std::vector<EntryChange> changes;
  for (const auto& index : indexes_) {
    if (!keys_change && !is_moving() && index->GivesSame(old_rows, new_rows)) continue;
    EntryChange& change = changes.emplace_back(EntryChange{*index});
    HELIOS_TRY(index->Encode(old_rows, &change.before));
    HELIOS_TRY(index->Encode(new_rows, &change.after));
  }
  return changes;
}

Status TableWriter::LockMovedEntries(const std::vector<EntryChange>& changes, bool keys_change,
                                     const std::vector<std::string>& new_keys) {
  RangeLocker ranges;
  for (const EntryChange& change : changes) {
    const auto is_moved = [&change](size_t row) { return change.Moves(row); };
    HELIOS_TRY(LockExclusion(&locker_, change.index, change.before, is_moved));
    HELIOS_TRY(LockExclusion(&locker_, change.index, change.after, is_moved));
    for (size_t row = 0; locker_.locks_ranges() && row < new_keys.size(); ++row) {
      if (keys_change || is_moved(row))
        AddEntryRange(change.index, change.after, row, new_keys[row], &ranges);
    }
  }
  return locker_.locks_ranges() ? ranges.Take(query_, target_.table_name).status() : Status::Ok();
}

Status TableWriter::ExchangeEntries(const EntryChange& change, const Rivals& rivals, size_t row,
                                    const std::string& old_key, const std::string& new_key) {
  const IndexEncoder& index = change.index;
  const bool moves = new_key != old_key || is_moving();
  const bool had = change.before.Has(row);
  const bool has = change.after.Has(row);
  if (index.target().layout->inverted && had && has && !moves) {
    return ExchangeWords(index, change.before, change.after, row, new_key);
  }
  const bool same_parts = had && has && change.before.parts[row] == change.after.parts[row];
  if (same_parts && !moves) return Status::Ok();
  if (had) HELIOS_TRY(DeleteEntries(index, change.before, row, old_key));
  if (!has) return Status::Ok();
  if (change.WantsValue(row)) {
    if (index.target().deferrable) {
      HELIOS_TRY(query_.NoteUnique(target_, index.target(), change.after.values, row));
    } else if (rivals.IsTaken(change.rivals, row, change.after.parts[row] + new_key)) {
      return UniqueViolation(query_, target_, index.target(), change.after.values, row);
    }
  }
  if (!same_parts) {
    HELIOS_TRY(CheckExclusion(query_, target_, index.target(), change.after, row));
  }
  return PutEntries(index, change.after, row, new_key);
}

Status TableWriter::Update(const Chunk& old_rows, const std::vector<std::string>& old_keys,
                           const Chunk& new_rows, const StoredColumns& stored) {
  if (!stored.old_rows.empty() && UpdatesWholeRows()) {
    return UpdateWhole(old_rows, old_keys, new_rows, stored);
  }
  const size_t count = old_keys.size();
  std::vector<std::string> new_keys = old_keys;
  HELIOS_TRY(const bool keys_change, ChangeRowKeys(old_rows, new_rows, &new_keys));
  HELIOS_TRY(const RowLoad::Way way,
             Loads(hidb::LoadKind::kUpdate)
                 ? load_->ChooseForUpdate(old_rows, new_rows, old_keys,
                                          !keys_change && stored.old_rows.empty())
                 : RowLoad::Way::kWriteSet);
  HELIOS_TRY(std::vector<EntryChange> changes, ChangesOf(old_rows, new_rows, keys_change));
  const bool moves_keys = keys_change || !changes.empty();
  if (moves_keys)
    HELIOS_TRY(LockAgainstReferences(old_keys, [&](size_t row) {
      return (keys_change && new_keys[row] != old_keys[row]) ||
             std::ranges::any_of(changes, [row](const EntryChange& change) {
               return change.index.target().layout->unique && change.Moves(row);
             });
    }));
  KeyLocks locks;
  Rivals rivals(query_);
  size_t row_key_rivals = 0;
  // Nobody else can have a new row id.
  const bool may_be_taken = keys_change && !key_columns_.empty();
  if (may_be_taken) {
    std::vector<std::string> changed;
    std::vector<std::string> wanted(count);
    for (size_t row = 0; row < count; ++row) {
      if (new_keys[row] == old_keys[row]) continue;
      changed.push_back(new_keys[row]);
      wanted[row] = new_keys[row];
    }
    locks.Add(target_.layout->space, std::move(changed));
    row_key_rivals = rivals.Add(target_.layout->space, std::move(wanted));
  }
  // Whoever wants a value may look for it in one group after the other.
  const auto changes_group = [&](size_t row) {
    return SlotOf(old_keys[row]) != SlotOf(new_keys[row]);
  };
  for (EntryChange& change : changes) {
    const auto is_moved = [&](size_t row) { return change.Moves(row) || changes_group(row); };
    AddParts(change.index, change.before, is_moved, &locks);
    AddParts(change.index, change.after, is_moved, &locks);
    change.AddTo(&rivals);
  }
  HELIOS_TRY(locks.Take(locker_));
  HELIOS_TRY(rivals.Find());
  HELIOS_TRY(LockMovedEntries(changes, keys_change, new_keys));
  HELIOS_TRY(outside_.BeginUpdate(old_rows, old_keys, new_rows, stored));
  // Row by row, as PostgreSQL: a row may take the key that the row before it gave up.
  for (size_t row = 0; row < count; ++row) {
    if (keys_change && new_keys[row] != old_keys[row]) {
      HELIOS_TRY(outside_.Delete(row, old_keys[row]));
      HELIOS_TRY(query_.context.writes->Delete(target_.layout->space, old_keys[row],
                                               query_.context.write_command(),
                                               SlotOf(old_keys[row])));
      if (may_be_taken && rivals.IsTaken(row_key_rivals, row)) {
        return PrimaryKeyViolation(query_, target_, new_rows, row);
      }
    }
    for (const EntryChange& change : changes) {
      HELIOS_TRY(ExchangeEntries(change, rivals, row, old_keys[row], new_keys[row]));
    }
    if (way == RowLoad::Way::kWriteSet) HELIOS_TRY(PutRow(new_rows, row, new_keys[row]));
  }
  if (way != RowLoad::Way::kWriteSet) HELIOS_TRY(load_->Add(new_rows, new_keys));
  if (ChangeListener* const listener = query_.context.changes; listener != nullptr) {
    HELIOS_TRY(
        listener->NoteUpdate(target_, {old_rows, stored.old_rows}, {new_rows, stored.new_rows}));
  }
  if (triggers_ != nullptr) {
    HELIOS_TRY(triggers_->After(catalog::Trigger::kUpdate, &old_rows, &new_rows));
  }
  HELIOS_TRY(query_.NoteNewRows(target_, new_rows, &old_rows, new_keys));
  SetUpdatedKeys(std::move(new_keys));
  return query_.NoteOldRows(target_, old_rows, &new_rows);
}

}  // namespace helios::exec
