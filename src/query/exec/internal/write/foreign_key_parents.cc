// Rows that came or changed, and the parents that they need.

#include <algorithm>

#include "common/base/codec.h"
#include "common/base/error_reasons.h"
#include "query/exec/deferred_checks.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/write/foreign_keys.h"
#include "query/exec/internal/write/key_values.h"
#include "query/exec/internal/write/parent_lookup.h"
#include "query/exec/internal/write/violations.h"
#include "query/exec/trigger_runner.h"

namespace helios::exec {
namespace {

// Parent keys noted at most before they are looked up: a bulk load must not keep them all.
constexpr size_t kPendingKeysMax = 65536;

// The error for a row whose key, shown as `values`, no parent has.
Status NoParentOf(QueryState& query, const plan::WriteTarget& target,
                  const plan::ReferenceTarget& info, const std::string& values) {
  Status error =
      Error(ErrorCode::kForeignKeyViolation, ErrorReason::kParentRowMissing)
          .Message("insert or update on table \"{}\" violates foreign key constraint \"{}\"",
                   target.table_name, info.name)
          .Subject(info.parent_name)
          .Detail("{} is not present in table \"{}\".",
                  DescribeKey(query, target, info.columns, values), info.parent_name)
          .Schema(target.schema_name)
          .Table(target.table_name)
          .Constraint(info.name);
  return WithKeyColumns(std::move(error), query, target, info.columns);
}

// Key values as the parents have them. What is too large for the parents' type has no parent.
Status CastKeys(QueryState& query, Expression& cast, const plan::WriteTarget& target,
                const plan::ReferenceTarget& info, const Chunk& rows, Vector* values) {
  Status status = cast.Evaluate(rows, values);
  if (!status.Is(ErrorCode::kNumericOutOfRange)) return status;
  for (size_t row = 0; row < rows.row_count(); ++row) {
    const bool has_null =
        std::any_of(info.columns.begin(), info.columns.end(),
                    [&](uint32_t column) { return rows.column(column).IsNull(row); });
    if (has_null) continue;
    Chunk one = rows;
    one.Slice(std::make_shared<Selection>(1, static_cast<SelectionIndex>(row)));
    if (cast.Evaluate(one, values).Is(ErrorCode::kNumericOutOfRange)) {
      return NoParentOf(query, target, info,
                        DescribeValues(rows, info.columns, row, query.eval.text_format));
    }
  }
  return status;
}

// What the columns of a foreign key hold. Of NULLs beside values, only MATCH FULL makes a fault.
enum class KeyValues : uint8_t { kNone, kMixed, kWhole };

KeyValues ValuesIn(const plan::ReferenceTarget& reference, const Chunk& rows, size_t row) {
  const auto null_count = static_cast<size_t>(std::ranges::count_if(
      reference.columns, [&](uint32_t column) { return rows.column(column).IsNull(row); }));
  if (null_count == 0) return KeyValues::kWhole;
  return reference.match_full && null_count < reference.columns.size() ? KeyValues::kMixed
                                                                       : KeyValues::kNone;
}

Status MixedKey(const plan::WriteTarget& target, const plan::ReferenceTarget& reference) {
  return Error(ErrorCode::kForeignKeyViolation)
      .Message("insert or update on table \"{}\" violates foreign key constraint \"{}\"",
               target.table_name, reference.name)
      .Detail("MATCH FULL does not allow mixing of null and nonnull key values.")
      .Schema(target.schema_name)
      .Table(target.table_name)
      .Constraint(reference.name);
}

// A row among those of all tables.
std::string NameOfRow(const plan::WriteTarget& target, std::string_view key) {
  std::string name;
  AppendBigEndian<uint32_t>(&name, target.layout->space);
  return name.append(key);
}

// Whether the foreign keys of the session's role are looked after: those of replicas are not.
bool AreOn(const QueryState& query) {
  const TriggerRunner* const runner = query.context.triggers;
  return runner == nullptr || runner->Fires(catalog::Trigger());
}

}  // namespace

// Keys of one reference that wait to be looked up.
struct ForeignKeys::ParentKeys {
  ParentKeys(QueryState& query, const plan::WriteTarget& target_in, size_t index_in)
      : target(target_in), index(index_in), parents(query, target.references[index]) {}
  const plan::WriteTarget& target;
  const size_t index;
  ParentLookup parents;
  std::vector<std::optional<Expression>> casts;
  std::unordered_set<std::string> pending;
  // For errors: the values of pending keys that cannot be read back.
  std::unordered_map<std::string, std::string> shown;
};

ForeignKeys::ForeignKeys(QueryState& query) : query_(query), are_on_(AreOn(query)) {}
ForeignKeys::~ForeignKeys() = default;

ForeignKeys::ParentKeys& ForeignKeys::ParentKeysOf(const plan::WriteTarget& target, size_t index) {
  std::unique_ptr<ParentKeys>& keys = parents_[{&target, index}];
  if (keys != nullptr) return *keys;
  const plan::ReferenceTarget& reference = target.references[index];
  keys = std::make_unique<ParentKeys>(query_, target, index);
  for (const expr::ExprPtr& cast : reference.casts) {
    if (cast == nullptr) {
      keys->casts.emplace_back();
    } else {
      keys->casts.emplace_back(std::in_place, *cast, query_.eval);
    }
  }
  keys->casts.resize(reference.columns.size());
  return *keys;
}

bool ForeignKeys::IsDeferred(const std::string& name, bool deferrable,
                             bool initially_deferred) const {
  return deferrable && query_.context.deferred != nullptr &&
         query_.context.deferred->IsDeferred(name, initially_deferred);
}

Status ForeignKeys::NoteNewRows(const plan::WriteTarget& target, const Chunk& rows,
                                const Chunk* old_rows, const std::vector<std::string>& row_keys) {
  if (!are_on_ || target.references.empty()) return Status::Ok();
  TriggerRunner* const runner = query_.context.triggers;
  if (runner != nullptr && runner->SkipsForeignKeys(target.table)) return Status::Ok();
  for (size_t r = 0; r < target.references.size(); ++r) {
    const plan::ReferenceTarget& reference = target.references[r];
    if (IsDeferred(reference.name, reference.deferrable, reference.initially_deferred)) {
      HELIOS_TRY(NoteWaiting(target, r, rows, old_rows, row_keys));
    } else {
      HELIOS_TRY(NotePending(target, r, rows, old_rows));
    }
  }
  return Status::Ok();
}

Status ForeignKeys::NotePending(const plan::WriteTarget& target, size_t index, const Chunk& rows,
                                const Chunk* old_rows) {
  const plan::ReferenceTarget& reference = target.references[index];
  ParentKeys& keys = ParentKeysOf(target, index);
  Chunk values;
  for (size_t i = 0; i < reference.columns.size(); ++i) {
    Vector value = rows.column(reference.columns[i]);
    if (keys.casts[i]) {
      HELIOS_TRY(CastKeys(query_, *keys.casts[i], target, reference, rows, &value));
    }
    values.AddColumn(std::move(value));
  }
  const std::vector<KeyColumn>& parts = keys.parents.parts();
  for (size_t row = 0; row < rows.row_count(); ++row) {
    if (old_rows != nullptr && HaveSame(reference.columns, rows, *old_rows, row)) continue;
    const KeyValues held = ValuesIn(reference, rows, row);
    if (held == KeyValues::kNone) continue;
    if (held == KeyValues::kMixed) return MixedKey(target, reference);
    std::string key;
    for (size_t i = 0; i < parts.size(); ++i) {
      HELIOS_TRY(AppendKey(parts[i], values.column(i), row, &key));
    }
    if (reference.has_collation_keys && !keys.shown.contains(key)) {
      keys.shown[key] = DescribeValues(rows, reference.columns, row, query_.eval.text_format);
    }
    keys.pending.insert(std::move(key));
  }
  return keys.pending.size() > kPendingKeysMax ? CheckPending(false) : Status::Ok();
}

// The check finds its row by the row's key, so it is noted anew when that key changes.
Status ForeignKeys::NoteWaiting(const plan::WriteTarget& target, size_t index, const Chunk& rows,
                                const Chunk* old_rows, const std::vector<std::string>& row_keys) {
  const plan::ReferenceTarget& reference = target.references[index];
  for (size_t row = 0; row < rows.row_count(); ++row) {
    if (ValuesIn(reference, rows, row) == KeyValues::kNone) continue;
    if (old_rows != nullptr) {
      if (HaveSame(reference.columns, rows, *old_rows, row)) {
        HELIOS_TRY(const bool may_wait, MovesOwnRow(target, rows, *old_rows, row));
        if (!may_wait) continue;
      }
      // A cascade of the same statement may change the key once more.
      std::string noted = NameOfRow(target, row_keys[row]);
      HELIOS_TRY(query_.note_memory.Add(sizeof(noted) + noted.capacity()));
      noted_rows_.insert(std::move(noted));
    }
    DeferredChecks::Check check;
    check.kind = DeferredChecks::Check::Kind::kReference;
    check.plan = query_.plan;
    check.target = &target;
    check.index = static_cast<int32_t>(index);
    check.row_key = row_keys[row];
    check.command = query_.context.write_command();
    HELIOS_TRY(query_.context.deferred->Add(std::move(check)));
  }
  return Status::Ok();
}

// Whether an update changes the key of a row that the transaction has written before: only such a
// row may have a check that waits. Like PostgreSQL, this asks for no more than that.
Result<bool> ForeignKeys::MovesOwnRow(const plan::WriteTarget& target, const Chunk& rows,
                                      const Chunk& old_rows, size_t row) const {
  const std::vector<uint32_t>& columns = target.layout->key_columns;
  // A row id may change with the shard key. A check too many does no harm.
  if (columns.empty()) return !HaveSame(target.layout->shard_columns, rows, old_rows, row);
  if (HaveSame(columns, rows, old_rows, row)) return false;
  const std::vector<KeyColumn> parts = KeyColumnsOf(*target.layout);
  std::string key;
  for (size_t i = 0; i < parts.size(); ++i) {
    HELIOS_TRY(AppendKey(parts[i], old_rows.column(columns[i]), row, &key));
  }
  if (noted_rows_.contains(NameOfRow(target, key))) return true;
  const hidb::WriteSet::Own own = query_.context.writes->Capture();
  // Where writes have left memory, a check too many costs less than a look at them.
  if (own.staged != nullptr) return true;
  const auto written = own.buffer->Find(target.layout->space, key, query_.context.write_command());
  return written.has_value() && written->value.has_value();
}

// The error for a key without a parent.
Status ForeignKeys::NoParent(const ParentKeys& keys, std::string_view key) {
  const plan::ReferenceTarget& reference = keys.target.references[keys.index];
  if (reference.has_collation_keys) {
    return NoParentOf(query_, keys.target, reference, keys.shown.at(std::string(key)));
  }
  std::vector<Value> values;
  for (const KeyColumn& part : keys.parents.parts()) {
    Vector value(part.type, part.physical);
    HELIOS_TRY(DecodeKey(part, &key, &value, 0));
    values.push_back(Value::FromVector(value, 0));
  }
  return NoParentOf(query_, keys.target, reference, ShowKey(values, query_.eval.text_format));
}

// Looks up what waits. Not `final`: parents that are missing may still come.
Status ForeignKeys::CheckPending(bool final) {
  for (auto& [id, keys] : parents_) {
    // In key order, so that transactions lock parents in one order.
    std::vector<std::string> order(keys->pending.begin(), keys->pending.end());
    std::sort(order.begin(), order.end());
    std::vector<bool> found;
    for (size_t first = 0; first < order.size(); first += kVectorRowsMax) {
      HELIOS_TRY(query_.CheckCanceled());
      const std::span<const std::string> batch(order.data() + first,
                                               std::min(kVectorRowsMax, order.size() - first));
      HELIOS_TRY(keys->parents.Find(batch, &found));
      for (size_t i = 0; i < batch.size(); ++i) {
        if (found[i]) {
          keys->pending.erase(batch[i]);
          keys->shown.erase(batch[i]);
        } else if (final) {
          return NoParent(*keys, batch[i]);
        }
      }
    }
  }
  return Status::Ok();
}

Status ForeignKeys::CheckReference(const plan::WriteTarget& target, size_t reference,
                                   const Chunk& rows, size_t row) {
  const plan::ReferenceTarget& info = target.references[reference];
  const KeyValues held = ValuesIn(info, rows, row);
  if (held == KeyValues::kNone) return Status::Ok();
  if (held == KeyValues::kMixed) return MixedKey(target, info);
  ParentLookup parents(query_, info);
  std::string key;
  for (size_t i = 0; i < info.columns.size(); ++i) {
    Vector value = rows.column(info.columns[i]);
    if (i < info.casts.size() && info.casts[i] != nullptr) {
      Expression cast(*info.casts[i], query_.eval);
      HELIOS_TRY(CastKeys(query_, cast, target, info, rows, &value));
    }
    HELIOS_TRY(AppendKey(parents.parts()[i], value, row, &key));
  }
  std::vector<bool> found;
  HELIOS_TRY(parents.Find({&key, 1}, &found));
  if (found[0]) return Status::Ok();
  return NoParentOf(query_, target, info,
                    DescribeValues(rows, info.columns, row, query_.eval.text_format));
}

}  // namespace helios::exec
