#include "query/exec/internal/write/row_load.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/write/exclusion.h"
#include "query/exec/internal/write/index_encoder.h"
#include "query/sql/plan/plan.h"
#include "storage_api/outside_values.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

// Statements with fewer rows at a time are not about to load many.
constexpr size_t kHeldRowsMin = 100;
// So much is worth a load too.
constexpr size_t kHeldBytesMax = size_t{32} << 20;
// So often a load may end before its statement does.
constexpr int kEndsMax = 8;

}  // namespace

RowLoad::RowLoad(QueryState& query, const plan::WriteTarget& target, hidb::LoadKind kind,
                 bool keeps_rows, PutRows put)
    : query_(query),
      target_(target),
      kind_(kind),
      keeps_rows_(keeps_rows),
      put_(std::move(put)),
      command_(query.context.write_command()),
      held_memory_(query.memory()) {}

// Triggers and exclusion constraints look at the rows in front. What a vector index has in memory
// is told of each row.
bool RowLoad::IsPossible(const plan::WriteTarget& target) {
  const auto has_vectors = [](const plan::IndexTarget& index) {
    return index.layout->vector.has_value();
  };
  return target.partitions == nullptr && target.triggers.empty() && !HasExclusion(target) &&
         std::ranges::none_of(target.indexes, has_vectors);
}

bool RowLoad::IsAlone() const {
  const plan::Plan& plan = *query_.plan;
  // SERIALIZABLE wants to know each key.
  if (plan.calls_routines || query_.context.reads != nullptr) return false;
  if (plan.root == nullptr) return true;
  size_t writer_count = 0;
  ForEachNode(*plan.root, [&writer_count](const plan::Node& node) {
    switch (node.kind) {
      case plan::NodeKind::kInsert:
      case plan::NodeKind::kUpdate:
      case plan::NodeKind::kDelete:
      case plan::NodeKind::kMerge:
        ++writer_count;
        break;
      default:
        break;
    }
  });
  return writer_count <= 1;
}

Result<RowLoad::Way> RowLoad::Choose(const Chunk& rows, const std::vector<std::string>& keys) {
  const bool has_some = load_ != nullptr || !held_.empty();
  if (is_given_up_ || keys.empty() ||
      (!has_some && keys.size() < kHeldRowsMin && kind_ == hidb::LoadKind::kInsert)) {
    return Way::kWriteSet;
  }
  if (!has_some && (!IsAlone() || hidb::FindBulkLoader(*query_.context.storage) == nullptr)) {
    is_given_up_ = true;
    return Way::kWriteSet;
  }
  const bool has_new_ids = kind_ == hidb::LoadKind::kInsert && target_.layout->key_columns.empty();
  // The commands go on when a default or the like runs statements, which may read the table.
  const bool fits =
      query_.context.write_command() == command_ && (!has_some || last_key_ < keys.front()) &&
      (has_new_ids || std::ranges::is_sorted(keys, std::less_equal<>())) && !HasOutsideValues(rows);
  if (fits) return load_ != nullptr ? Way::kLoad : Way::kHeld;
  return Interrupt();
}

Result<RowLoad::Way> RowLoad::ChooseForUpdate(const Chunk& old_rows, const Chunk& rows,
                                              const std::vector<std::string>& keys, bool is_plain) {
  if (is_given_up_) return Way::kWriteSet;
  Chunk replaced;
  replaced.SetRowCount(keys.size());
  for (uint32_t column = 0; column < rows.column_count(); ++column) {
    if (HaveSameValues(old_rows.column(column), rows.column(column), keys.size())) continue;
    replaced.AddColumn(old_rows.column(column));
    if (std::ranges::count(changed_columns_, column) > 0) continue;
    changed_columns_.push_back(column);
    // Storage relies on the list that the load began with.
    is_plain &= load_ == nullptr;
  }
  return is_plain && !HasOutsideValues(replaced) ? Choose(rows, keys) : Interrupt();
}

Result<RowLoad::Way> RowLoad::Interrupt() {
  // Many a load is out of order everywhere.
  is_given_up_ = ++end_count_ == kEndsMax;
  HELIOS_TRY(End());
  return Way::kWriteSet;
}

bool RowLoad::HasOutsideValues(const Chunk& rows) const {
  for (size_t i = 0; i < rows.column_count(); ++i) {
    const Vector& column = rows.column(i);
    // An old value may lie outside by an earlier setting.
    const uint32_t outside_above = kind_ == hidb::LoadKind::kInsert
                                       ? target_.layout->columns[i].outside_above
                                       : hidb::kOutsideBytesMin;
    if (column.physical() != PhysicalType::kVarlen || outside_above == hidb::kNeverOutside) {
      continue;
    }
    const auto is_short = [outside_above](const StringRef& value) {
      return value.size() <= outside_above;
    };
    const size_t stored_count =
        column.kind() == VectorKind::kFlat ? rows.row_count() : column.entry_count();
    if (stored_count > 0 && column.validity().AllValid() &&
        std::ranges::all_of(std::span(column.Data<StringRef>(), stored_count), is_short))
      continue;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (!column.IsNull(row) && column.At<StringRef>(row).size() > outside_above) return true;
    }
  }
  return false;
}

Result<bool> RowLoad::LockTable() {
  hidb::LockOptions options;
  options.wait = hidb::LockWait::kNoWait;
  options.relation = target_.table_name;
  Status status = query_.context.storage->LockTable(
      query_.context.txn, target_.table, hidb::TableLockMode::kShareRowExclusive, options);
  if (status.Is(ErrorCode::kLockNotAvailable)) return false;
  HELIOS_TRY(std::move(status));
  return true;
}

Status RowLoad::Begin() {
  HELIOS_TRY(const bool is_locked, LockTable());
  if (!is_locked) return Status::Ok();
  hidb::BulkLoader* const loader = hidb::FindBulkLoader(*query_.context.storage);
  HELIOS_TRY(load_, loader->BeginBulkLoad({.txn = query_.context.txn,
                                           .writes = query_.context.writes,
                                           .command = command_,
                                           .space = target_.layout->space,
                                           .table = target_.layout,
                                           .first_key = held_.front().keys.front(),
                                           .memory = query_.memory(),
                                           .kind = kind_,
                                           .has_indexes = !target_.indexes.empty(),
                                           .changed_columns = changed_columns_}));
  if (load_ == nullptr) return Status::Ok();
  held_memory_.Clear();  // The load counts them.
  for (Held& held : std::exchange(held_, {})) {
    HELIOS_TRY(load_->AddRows(std::move(held.rows), held.keys));
  }
  return Status::Ok();
}

Status RowLoad::Add(const Chunk& rows, const std::vector<std::string>& keys) {
  last_key_ = keys.back();
  Chunk kept = keeps_rows_ ? rows : CopyChunk(rows);
  if (load_ != nullptr) return load_->AddRows(std::move(kept), keys);
  const size_t bytes = kept.ApproximateBytes() + keys.size() * sizeof(std::string);
  const bool has_memory = held_memory_.Add(bytes).ok();
  held_bytes_ += bytes;
  held_count_ += keys.size();
  added_count_ += keys.size();
  held_.push_back({std::move(kept), keys});
  if (held_count_ < kLoadRowsMin && held_bytes_ < kHeldBytesMax && has_memory) return Status::Ok();
  // Few rows that change lock no table, however wide they are.
  if (kind_ != hidb::LoadKind::kInsert && added_count_ < kLoadRowsMin) return End();
  HELIOS_TRY(Begin());
  if (load_ != nullptr) return Status::Ok();
  // Others write to the table, or have rows above these.
  is_given_up_ = true;
  return End();
}

Status RowLoad::End() {
  const std::vector<Held> held = std::exchange(held_, {});
  for (const Held& some : held) HELIOS_TRY(put_(some.rows, some.keys));
  held_count_ = 0;
  held_bytes_ = 0;
  held_memory_.Clear();
  if (load_ == nullptr) return Status::Ok();
  Status status = load_->Finish();
  load_.reset();
  return status;
}

}  // namespace helios::exec
