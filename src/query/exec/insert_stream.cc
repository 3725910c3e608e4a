#include "query/exec/insert_stream.h"

#include <algorithm>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/foreign_keys.h"
#include "query/exec/internal/write/foreign_writer.h"
#include "query/exec/internal/write/instead_of.h"
#include "query/exec/internal/write/single_rows.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/triggers.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {

struct InsertStream::State {
  State(std::shared_ptr<const plan::Plan> plan, const plan::WriteTarget& target,
        ExecutionContext context)
      : query(std::move(plan), std::move(context)),
        owned_writer(MakeTableWriter(query, target)),
        writer(*owned_writer) {
    if (target.foreign != nullptr) {
      foreign.emplace(query, target, kInvalidOid, HasAfterRowTriggers(target));
    } else {
      writer.BeginLoad(hidb::LoadKind::kInsert, /*keeps_rows=*/false);
    }
    if (HasInsteadOf(target)) instead_of.emplace(query, target);
    has_single_rows = instead_of.has_value() || TriggersSeeWrites(query, target);
    if (!has_single_rows) writer.GroupByPartition();
  }

  QueryState query;
  const std::unique_ptr<TableWriter> owned_writer;
  TableWriter& writer;
  std::optional<RowTriggers> instead_of;  // Of a view: they do the work.
  std::optional<ForeignWriter> foreign;
  bool has_single_rows = false;
  std::vector<std::string> row_keys;  // Of the last rows.
};

InsertStream::InsertStream(std::unique_ptr<State> state) : state_(std::move(state)) {}
InsertStream::~InsertStream() = default;

Result<std::unique_ptr<InsertStream>> InsertStream::Open(std::shared_ptr<const plan::Plan> plan,
                                                         const plan::WriteTarget& target,
                                                         ExecutionContext context) {
  if (context.writes == nullptr) {
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot write in a read-only transaction");
  }
  auto state = std::make_unique<State>(std::move(plan), target, std::move(context));
  if (!target.triggers.empty()) {
    HELIOS_TRY(EventsOf(state->query).Begin(target, catalog::Trigger::kInsert, {}));
  }
  return std::unique_ptr<InsertStream>(new InsertStream(std::move(state)));
}

void InsertStream::KeepRows() {
  if (!state_->foreign.has_value())
    state_->writer.BeginLoad(hidb::LoadKind::kInsert, /*keeps_rows=*/true);
}

size_t InsertStream::RowsAtOnce(std::span<const expr::Expr* const> evaluated) {
  const auto sees = [this](const expr::Expr* one) { return SeesWrites(state_->query, *one); };
  return state_->has_single_rows || std::ranges::any_of(evaluated, sees) ? 1 : kVectorRowsMax;
}

Status InsertStream::Append(Chunk* rows) {
  const size_t row_count = rows->row_count();
  if (row_count > 1 && state_->has_single_rows) {
    for (size_t row = 0; row < row_count; ++row) {
      Chunk one = SliceRows(*rows, row, 1);
      HELIOS_TRY(Append(&one));
    }
    return Status::Ok();
  }
  HELIOS_TRY(Prepare(rows));
  return Insert(*rows);
}

Status InsertStream::Prepare(Chunk* rows) {
  HELIOS_TRY(state_->query.CheckCanceled());
  if (rows->row_count() == 0 || state_->instead_of.has_value() || state_->foreign.has_value()) {
    return Status::Ok();
  }
  return state_->writer.Prepare(rows);
}

Status InsertStream::Insert(const Chunk& rows) {
  if (rows.row_count() == 0) return Status::Ok();
  if (state_->instead_of.has_value()) {
    row_count_ += rows.row_count();
    Chunk given = rows;
    return state_->instead_of->Instead(catalog::Trigger::kInsert, {}, nullptr, &given);
  }
  if (state_->foreign.has_value()) {
    Chunk written;
    HELIOS_TRY(state_->foreign->Insert(rows, /*skips_conflicts=*/false, &written));
    row_count_ += written.row_count();
    return Status::Ok();
  }
  HELIOS_TRY(state_->writer.MakeRowKeys(rows, &state_->row_keys));
  HELIOS_TRY(state_->writer.Insert(rows, state_->row_keys));
  row_count_ += rows.row_count();
  return state_->query.StageIfLarge();
}

std::optional<size_t> InsertStream::FindTakenRow(const Chunk& rows) {
  if (state_->foreign.has_value()) return std::nullopt;
  TableWriter& writer = state_->writer;
  // In the order of Insert. Entries of the indexes before the one at fault are there already.
  const auto index_count = static_cast<int32_t>(writer.target().indexes.size());
  for (int32_t arbiter = -1; arbiter < index_count; ++arbiter) {
    if (arbiter >= 0 && writer.target().indexes[static_cast<size_t>(arbiter)].deferrable) continue;
    std::vector<std::string> holders, keys;
    if (!writer.FindHolders(arbiter, rows, std::nullopt, &holders, &keys).ok()) return std::nullopt;
    std::unordered_set<std::string_view> seen;
    for (size_t row = 0; row < keys.size(); ++row) {
      if (keys[row].empty()) continue;
      const bool is_held =
          !holders[row].empty() && (arbiter < 0 || holders[row] != state_->row_keys[row]);
      if (is_held || !seen.insert(keys[row]).second) return row;
    }
  }
  return std::nullopt;
}

Result<uint64_t> InsertStream::Finish() {
  HELIOS_TRY(state_->writer.EndLoad());
  HELIOS_TRY(state_->query.FinishStatement());
  return row_count_;
}

}  // namespace helios::exec
