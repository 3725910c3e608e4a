#include "query/exec/internal/write/foreign_keys.h"

#include <algorithm>
#include <unordered_set>

#include "common/base/error_reasons.h"
#include "common/types/compare.h"
#include "common/types/range.h"
#include "query/exec/deferred_checks.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/write/counted_keys.h"
#include "query/exec/internal/write/key_values.h"
#include "query/exec/internal/write/parent_lookup.h"
#include "query/exec/trigger_runner.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

// Whether the foreign key names this very table, not one that it is a partition of.
bool PointsTo(const plan::WriteTarget& target, const plan::ReferencedByTarget& key) {
  return std::ranges::any_of(
      key.child_target->references, [&](const plan::ReferenceTarget& reference) {
        return reference.parent == target.table &&
               std::ranges::is_permutation(reference.columns, key.child_columns);
      });
}

// The children's triggers, defaults and checks call functions that their owner knows.
Result<std::unique_ptr<LentRights>> BecomeOwner(QueryState& query,
                                                const plan::ReferencedByTarget& reference,
                                                uint8_t event) {
  if (query.context.triggers == nullptr) return std::unique_ptr<LentRights>();
  return query.context.triggers->ActAsOwner(reference.child_target->table, event);
}

}  // namespace

TableWriter& ForeignKeys::WriterOf(const plan::WriteTarget& target) {
  std::unique_ptr<TableWriter>& writer = writers_[&target];
  if (writer == nullptr) writer = MakeTableWriter(query_, target);
  return *writer;
}

Status ForeignKeys::NoteOldRows(const plan::WriteTarget& target, const Chunk& old_rows,
                                const Chunk* new_rows) {
  for (size_t r = 0; r < target.referenced_by.size(); ++r) {
    HELIOS_TRY(NoteKeys(target, r, old_rows, new_rows));
  }
  return Status::Ok();
}

Status ForeignKeys::NoteMovedRows(const plan::WriteTarget& target, const Chunk& old_rows,
                                  const Chunk& new_rows) {
  for (size_t r = 0; r < target.referenced_by.size(); ++r) {
    const bool stays = !PointsTo(target, target.referenced_by[r]);
    HELIOS_TRY(NoteKeys(target, r, old_rows, stays ? &new_rows : nullptr));
  }
  return Status::Ok();
}

Status ForeignKeys::NoteKeys(const plan::WriteTarget& target, size_t r, const Chunk& old_rows,
                             const Chunk* new_rows) {
  if (!are_on_) return Status::Ok();
  const plan::ReferencedByTarget& reference = target.referenced_by[r];
  TriggerRunner* const runner = query_.context.triggers;
  if (runner != nullptr && runner->SkipsForeignKeys(reference.child)) return Status::Ok();
  for (size_t row = 0; row < old_rows.row_count(); ++row) {
    const bool has_null = std::ranges::any_of(reference.key_columns, [&](uint32_t column) {
      return old_rows.column(column).IsNull(row);
    });
    if (has_null) continue;
    if (new_rows != nullptr && HaveSame(reference.key_columns, old_rows, *new_rows, row)) continue;
    Action action{&target, r, {}, {}};
    for (uint32_t column : reference.key_columns) {
      action.old_key.push_back(Value::FromVector(old_rows.column(column), row));
      if (new_rows != nullptr) {
        action.new_key.push_back(Value::FromVector(new_rows->column(column), row));
      }
    }
    const size_t bytes = BytesOf(action.old_key) + BytesOf(action.new_key);
    HELIOS_TRY(query_.note_memory.Add(sizeof(action) + bytes));
    actions_.push_back(std::move(action));
  }
  return Status::Ok();
}

Status ForeignKeys::FindChildren(const plan::ReferencedByTarget& reference,
                                 const std::vector<Value>& key, Children wanted,
                                 std::vector<std::string>* keys, std::vector<Chunk>* rows) {
  OperatorPtr& finder = finders_[reference.find_children.get()];
  if (finder == nullptr) {
    HELIOS_TRY(finder, BuildOperator(query_, *reference.find_children));
  }
  for (size_t i = 0; i < reference.slots.size(); ++i) query_.slots[reference.slots[i]] = key[i];
  std::unordered_set<std::string> locked;
  while (true) {
    keys->clear();
    rows->clear();
    {
      QueryState::NewestScope newest(query_);
      HELIOS_TRY(finder->Open());
      Chunk chunk;
      while (true) {
        HELIOS_TRY(finder->Next(&chunk));
        if (chunk.row_count() == 0) break;
        const size_t key_column = chunk.column_count() - 1;
        for (size_t row = 0; row < chunk.row_count(); ++row) {
          keys->emplace_back(chunk.column(key_column).View(row));
        }
        chunk.columns().pop_back();
        rows->push_back(CopyChunk(chunk));
        if (wanted == Children::kSome) return Status::Ok();
      }
    }
    if (wanted != Children::kAllLocked) return Status::Ok();
    bool all_locked = true;
    for (const std::string& row_key : *keys) all_locked &= locked.count(row_key) > 0;
    if (all_locked) return Status::Ok();
    // Others may have changed the rows before the lock was ours: look again under the locks.
    TableWriter& writer = WriterOf(*reference.child_target);
    HELIOS_TRY(writer.LockNewest(*keys, hidb::RowLockMode::kUpdate));
    locked.insert(keys->begin(), keys->end());
  }
}

Result<bool> ForeignKeys::HasChild(const plan::ReferencedByTarget& reference,
                                   const std::vector<Value>& key) {
  std::vector<std::string> keys;
  std::vector<Chunk> rows;
  HELIOS_TRY(FindChildren(reference, key, Children::kSome, &keys, &rows));
  return !keys.empty();
}

Result<bool> ForeignKeys::HasUncoveredChild(const plan::ReferencedByTarget& reference,
                                            const std::vector<Value>& key) {
  std::vector<std::string> keys;
  std::vector<Chunk> children;
  HELIOS_TRY(FindChildren(reference, key, Children::kAll, &keys, &children));
  const std::vector<plan::ReferenceTarget>& checks = reference.child_target->references;
  const auto check =
      std::ranges::find(checks, reference.constraint, &plan::ReferenceTarget::constraint);
  for (const Chunk& rows : children) {
    const Vector& periods = rows.column(reference.child_columns.back());
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (periods.IsNull(row) || !RangesOverlap(periods.View(row), key.back().bytes())) continue;
      if (check == checks.end()) return true;  // The children's side of the key is disabled.
      Status covered = CheckReference(*reference.child_target, check - checks.begin(), rows, row);
      if (covered.Is(ErrorCode::kForeignKeyViolation)) return true;
      HELIOS_TRY(std::move(covered));
    }
  }
  return false;
}

// Whether some row has the key after all: put there again by the same transaction.
Result<bool> ForeignKeys::KeyIsBack(const plan::WriteTarget& target,
                                    const plan::ReferencedByTarget& reference,
                                    const std::vector<Value>& key) {
  const auto lookup = [&](hidb::SpaceId space, const std::vector<KeyColumn>& columns,
                          const std::vector<uint32_t>& positions) -> Result<bool> {
    std::string prefix;
    for (size_t i = 0; i < positions.size(); ++i) {
      HELIOS_TRY(AppendKey(columns[i], key[positions[i]], &prefix));
    }
    return query_.context.storage->Exists(space, {prefix, KeyPrefixEnd(prefix)},
                                          query_.NewestView(), nullptr);
  };
  // Where each wanted column lies in the key; false when the columns are not the key's.
  const auto match = [&](const std::vector<uint32_t>& columns, std::vector<uint32_t>* positions) {
    if (columns.size() != reference.key_columns.size()) return false;
    for (uint32_t column : columns) {
      const auto at = std::find(reference.key_columns.begin(), reference.key_columns.end(), column);
      if (at == reference.key_columns.end()) return false;
      positions->push_back(static_cast<uint32_t>(at - reference.key_columns.begin()));
    }
    return true;
  };
  std::vector<uint32_t> positions;
  if (match(target.layout->key_columns, &positions)) {
    return lookup(target.layout->space, KeyColumnsOf(*target.layout), positions);
  }
  for (const plan::IndexTarget& index : target.indexes) {
    if (!index.layout->unique || index.predicate != nullptr) continue;
    std::vector<uint32_t> columns;
    for (const hidb::IndexPart& part : index.layout->parts) {
      columns.push_back(static_cast<uint32_t>(part.column));
    }
    positions.clear();
    if (match(columns, &positions)) {
      return lookup(index.layout->space, KeyColumnsOf(*index.layout), positions);
    }
  }
  return false;
}

Status ForeignKeys::StillReferenced(const plan::WriteTarget& target,
                                    const plan::ReferencedByTarget& reference,
                                    const std::vector<Value>& key,
                                    catalog::ForeignKeyAction action) {
  const bool names_restrict =
      action == catalog::ForeignKeyAction::kRestrict && query_.eval.text_format.is_version_18;
  Status error =
      Error(names_restrict ? ErrorCode::kRestrictViolation : ErrorCode::kForeignKeyViolation,
            ErrorReason::kChildRowsLeft)
          .Message(
              "update or delete on table \"{}\" violates {}foreign key constraint \"{}\" on table "
              "\"{}\"",
              target.table_name, names_restrict ? "RESTRICT setting of " : "", reference.name,
              reference.child_name)
          .Detail("{} is still referenced from table \"{}\".",
                  DescribeKey(query_, target, reference.key_columns,
                              ShowKey(key, query_.eval.text_format)),
                  reference.child_name)
          .Schema(reference.child_target != nullptr ? reference.child_target->schema_name
                                                    : target.schema_name)
          .Table(reference.child_name)
          .Constraint(reference.name);
  return WithKeyColumns(std::move(error), query_, target, reference.key_columns);
}

Status ForeignKeys::CheckReferencedBy(const plan::WriteTarget& target, size_t index,
                                      const std::vector<Value>& key) {
  const plan::ReferencedByTarget& reference = target.referenced_by[index];
  HELIOS_TRY(bool back, KeyIsBack(target, reference, key));
  if (back) return Status::Ok();
  HELIOS_TRY(const bool is_needed,
             reference.has_period ? HasUncoveredChild(reference, key) : HasChild(reference, key));
  if (!is_needed) return Status::Ok();
  return StillReferenced(target, reference, key, catalog::ForeignKeyAction::kNoAction);
}

catalog::ForeignKeyAction ForeignKeys::ActionOf(const Action& action) {
  const plan::ReferencedByTarget& reference = action.target->referenced_by[action.reference];
  return action.new_key.empty() ? reference.on_delete : reference.on_update;
}

// ON DELETE may name some of the columns.
const std::vector<uint32_t>& ForeignKeys::SetColumnsOf(const Action& action) {
  const plan::ReferencedByTarget& reference = action.target->referenced_by[action.reference];
  return action.new_key.empty() && !reference.set_columns.empty() ? reference.set_columns
                                                                  : reference.child_columns;
}

// The triggers of a statement that writes to the children. They fire also if it finds none.
Status ForeignKeys::BeginTriggers(const Action& action) {
  const plan::WriteTarget& children = *action.target->referenced_by[action.reference].child_target;
  if (children.triggers.empty()) return Status::Ok();
  const bool deletes =
      action.new_key.empty() && ActionOf(action) == catalog::ForeignKeyAction::kCascade;
  const uint8_t event = deletes ? catalog::Trigger::kDelete : catalog::Trigger::kUpdate;
  HELIOS_TRY(const auto owner,
             BecomeOwner(query_, action.target->referenced_by[action.reference], event));
  return EventsOf(query_).Begin(children, event, deletes ? SetColumns() : SetColumnsOf(action));
}

Status ForeignKeys::Act(const Action& action) {
  using ForeignKeyAction = catalog::ForeignKeyAction;
  const plan::ReferencedByTarget& reference = action.target->referenced_by[action.reference];
  const ForeignKeyAction what = ActionOf(action);
  if (what == ForeignKeyAction::kNoAction) {
    checks_.push_back(action);
    return Status::Ok();
  }
  if (what == ForeignKeyAction::kRestrict) {
    HELIOS_TRY(bool child, HasChild(reference, action.old_key));
    return child ? StillReferenced(*action.target, reference, action.old_key, what) : Status::Ok();
  }
  HELIOS_TRY(BeginTriggers(action));
  std::vector<std::string> keys;
  std::vector<Chunk> chunks;
  HELIOS_TRY(FindChildren(reference, action.old_key, Children::kAllLocked, &keys, &chunks));
  size_t first = 0;
  for (const Chunk& rows : chunks) {
    HELIOS_TRY(query_.CheckCanceled());
    const auto begin = keys.begin() + static_cast<ptrdiff_t>(first);
    first += rows.row_count();
    HELIOS_TRY(
        WriteChildren(action, {begin, begin + static_cast<ptrdiff_t>(rows.row_count())}, rows));
    HELIOS_TRY(query_.StageIfLarge());
  }
  // The default may be the very key that goes.
  if (what == ForeignKeyAction::kSetDefault) checks_.push_back(action);
  return Status::Ok();
}

// What DELETE or UPDATE would do with the rows: one by one where triggers look at those in front.
Status ForeignKeys::WriteChildren(const Action& action, const std::vector<std::string>& keys,
                                  const Chunk& rows) {
  const plan::ReferencedByTarget& reference = action.target->referenced_by[action.reference];
  const bool deletes =
      action.new_key.empty() && ActionOf(action) == catalog::ForeignKeyAction::kCascade;
  const size_t count =
      WriterOf(*reference.child_target).writes_single_rows() ? 1 : rows.row_count();
  for (size_t first = 0; first < rows.row_count(); first += count) {
    const auto begin = keys.begin() + static_cast<ptrdiff_t>(first);
    const std::vector<std::string> some(begin, begin + static_cast<ptrdiff_t>(count));
    const Chunk part = count == rows.row_count() ? rows : SliceRows(rows, first, count);
    HELIOS_TRY(deletes ? DeleteChildren(reference, some, part)
                       : ChangeChildren(action, some, part));
  }
  return Status::Ok();
}

Status ForeignKeys::DeleteChildren(const plan::ReferencedByTarget& reference,
                                   std::vector<std::string> keys, Chunk rows) {
  HELIOS_TRY(const auto owner, BecomeOwner(query_, reference, catalog::Trigger::kDelete));
  TableWriter& writer = WriterOf(*reference.child_target);
  HELIOS_TRY(writer.BeforeDelete(&rows, &keys));
  return writer.Delete(rows, keys);
}

// SET NULL, SET DEFAULT, and ON UPDATE CASCADE.
Status ForeignKeys::ChangeChildren(const Action& action, std::vector<std::string> keys,
                                   Chunk rows) {
  using ForeignKeyAction = catalog::ForeignKeyAction;
  const plan::ReferencedByTarget& reference = action.target->referenced_by[action.reference];
  const ForeignKeyAction what = ActionOf(action);
  const hidb::TableLayout& layout = *reference.child_target->layout;
  HELIOS_TRY(const auto owner, BecomeOwner(query_, reference, catalog::Trigger::kUpdate));
  Chunk changed = rows;
  TableWriter::Assignments assignments;  // Columns alone: triggers ask which are set.
  const auto set = [&](uint32_t column, const Value& value) {
    assignments.emplace_back(column, nullptr);
    const hidb::ColumnLayout& info = layout.columns[column];
    Vector constant =
        value.is_null() ? Vector::ConstantNull(info.type, info.physical) : value.ToConstant();
    constant.SetType(info.type);
    changed.column(column) = std::move(constant);
  };
  if (what == ForeignKeyAction::kCascade) {
    for (size_t i = 0; i < reference.child_columns.size(); ++i) {
      Value value = action.new_key[i];
      if (const expr::ExprPtr& cast = reference.cascade_casts[i]) {
        query_.slots[reference.slots[i]] = value;
        HELIOS_TRY(value, expr::EvaluateConstant(*cast, query_.eval));
      }
      set(reference.child_columns[i], value);
    }
  } else {
    const std::vector<uint32_t>& columns = SetColumnsOf(action);
    // Those of the named columns, then, for ON UPDATE, those of all.
    const size_t first_default = action.new_key.empty() ? 0 : reference.set_columns.size();
    for (size_t i = 0; i < columns.size(); ++i) {
      Value value = Value::Null(layout.columns[columns[i]].type);
      const size_t place = first_default + i;
      if (what == ForeignKeyAction::kSetDefault && place < reference.set_defaults.size() &&
          reference.set_defaults[place] != nullptr) {
        HELIOS_TRY(value, expr::EvaluateConstant(*reference.set_defaults[place], query_.eval));
      }
      set(columns[i], value);
    }
  }
  TableWriter& writer = WriterOf(*reference.child_target);
  HELIOS_TRY(writer.BeforeUpdate(assignments, &rows, &keys, &changed));
  HELIOS_TRY(writer.PrepareUpdate(keys, {}, assignments, &changed));
  return writer.Update(rows, keys, changed);
}

Status ForeignKeys::Finish() {
  while (!actions_.empty()) {
    HELIOS_TRY(const bool batched, TryBatch());
    if (batched) continue;
    const Action action = std::move(actions_.front());
    actions_.pop_front();
    HELIOS_TRY(Act(action));
  }
  HELIOS_TRY(CheckPending(true));
  std::vector<Action> checks = std::move(checks_);
  checks_.clear();
  for (size_t at = 0; at < checks.size(); ++at) {
    const Action& action = checks[at];
    const plan::ReferencedByTarget& reference = action.target->referenced_by[action.reference];
    if (IsDeferred(reference.name, reference.deferrable, reference.initially_deferred)) {
      DeferredChecks::Check check;
      check.kind = DeferredChecks::Check::Kind::kReferencedBy;
      check.plan = query_.plan;
      check.target = action.target;
      check.index = static_cast<int32_t>(action.reference);
      check.key = action.old_key;
      check.command = query_.context.write_command();
      HELIOS_TRY(query_.context.deferred->Add(std::move(check)));
      continue;
    }
    if (const size_t count = BatchSize(checks, at); count > 0) {
      HELIOS_TRY(CheckBatch(std::span<const Action>(checks).subspan(at, count), true));
      at += count - 1;
      continue;
    }
    HELIOS_TRY(CheckReferencedBy(*action.target, action.reference, action.old_key));
  }
  return Status::Ok();
}

}  // namespace helios::exec
