#include <algorithm>
#include <limits>
#include <map>

#include "common/types/codec/partition_row_key.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/violations.h"
#include "query/sql/plan/plan.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

// The LIMIT that takes the rows of `lock`; null: there is none.
const plan::LimitNode* LimitOf(const plan::Plan& plan, const plan::LockRowsNode& lock) {
  const plan::LimitNode* found = nullptr;
  const auto look = [&](const plan::Node& node) {
    if (node.kind != plan::NodeKind::kLimit) return;
    const plan::Node* below = node.children[0].get();
    while (below->kind == plan::NodeKind::kProject) below = below->children[0].get();
    if (below == &lock) found = static_cast<const plan::LimitNode*>(&node);
  };
  ForEachNode(*plan.root, look);
  for (const plan::NodePtr& subplan : plan.subplans) ForEachNode(*subplan, look);
  return found;
}

// SELECT ... FOR UPDATE and its kin. Below a LIMIT no more rows are locked than it lets through, so
// that the workers of a job queue leave each other something to do.
class LockRows : public UnaryOperator {
 public:
  LockRows(QueryState& query, const plan::LockRowsNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)),
        lock_(node),
        limit_(LimitOf(*query.plan, node)) {
    for (const plan::LockRowsNode::Target& target : node.targets) {
      lockers_.emplace_back(query, target.table, target.relation, target.has_range_locks);
    }
  }

 protected:
  Status DoOpen() override {
    rows_ = Chunk();
    next_row_ = 0;
    rest_ = std::numeric_limits<uint64_t>::max();
    if (limit_ != nullptr && limit_->limit != nullptr && !limit_->with_ties) {
      HELIOS_TRY(Value rows, expr::EvaluateConstant(*limit_->limit, query_.eval));
      if (!rows.is_null()) rest_ = static_cast<uint64_t>(rows.As<int64_t>());
      if (!rows.is_null() && limit_->offset != nullptr) {
        HELIOS_TRY(Value skipped, expr::EvaluateConstant(*limit_->offset, query_.eval));
        // Neither is negative, so that the sum fits.
        if (!skipped.is_null()) rest_ += static_cast<uint64_t>(skipped.As<int64_t>());
      }
    }
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    while (true) {
      HELIOS_TRY(TakeRows(out));
      const size_t count = out->row_count();
      if (count == 0) return Status::Ok();
      std::vector<bool> dropped(count, false);
      bool any_dropped = false;
      for (size_t i = 0; i < lockers_.size(); ++i) {
        HELIOS_TRY(Lock(lock_.targets[i], lockers_[i], *out, &dropped, &any_dropped));
      }
      if (any_dropped) {
        auto kept = std::make_shared<Selection>();
        for (size_t row = 0; row < count; ++row) {
          if (!dropped[row]) kept->push_back(static_cast<SelectionIndex>(row));
        }
        if (kept->empty()) continue;
        out->Slice(std::move(kept));
      }
      rest_ -= out->row_count();
      DropKeyColumns(out);
      return Status::Ok();
    }
  }

 private:
  // The child's next rows, as many as may still be wanted.
  Status TakeRows(Chunk* out) {
    *out = Chunk();
    if (rest_ == 0) return Status::Ok();
    if (next_row_ == rows_.row_count()) {
      HELIOS_TRY(child_->Next(&rows_));
      next_row_ = 0;
    }
    const size_t count = std::min<uint64_t>(rest_, rows_.row_count() - next_row_);
    *out = count == rows_.row_count() ? rows_ : SliceRows(rows_, next_row_, count);
    next_row_ += count;
    return Status::Ok();
  }

  Status Lock(const plan::LockRowsNode::Target& target, RowLocker& locker, const Chunk& rows,
              std::vector<bool>* dropped, bool* any_dropped) {
    const Vector& column = rows.column(target.key_column);
    std::vector<std::string> keys;
    std::vector<size_t> at;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (column.IsNull(row) || (*dropped)[row]) continue;
      keys.emplace_back(column.View(row));
      at.push_back(row);
    }
    const RowLocker::Options options{.mode = target.mode,
                                     .wait = target.wait,
                                     .snapshot = query_.context.snapshot,
                                     // Those who share out rows with SKIP LOCKED would all wait.
                                     .may_lock_table = target.wait == hidb::LockWait::kWait};
    std::vector<hidb::RowLockOutcome> outcomes;
    if (target.space != 0) {
      HELIOS_TRY(outcomes, locker.LockStored(target.space, keys, options));
    } else {
      HELIOS_TRY(outcomes, LockInPartitions(target, keys, options));
    }
    for (size_t i = 0; i < outcomes.size(); ++i) {
      if (outcomes[i].skipped) {
        (*dropped)[at[i]] = true;
        *any_dropped = true;
      } else if (outcomes[i].changed) {
        if (query_.context.repeatable_read) return ConcurrentChange(false);
        return Error(ErrorCode::kWriteConflict)
            .Message("could not serialize access due to concurrent update");
      }
    }
    return Status::Ok();
  }

  // Rows of a partitioned table, each in its partition.
  Result<std::vector<hidb::RowLockOutcome>> LockInPartitions(
      const plan::LockRowsNode::Target& target, const std::vector<std::string>& keys,
      const RowLocker::Options& options) {
    std::map<std::pair<Oid, hidb::SpaceId>, std::vector<size_t>> places;
    for (size_t i = 0; i < keys.size(); ++i) {
      const PartitionRowKey key = SplitPartitionRowKey(keys[i]);
      places[{key.table, key.space}].push_back(i);
    }
    std::vector<hidb::RowLockOutcome> outcomes(keys.size());
    for (const auto& [partition, rows] : places) {
      const auto [locker, is_new] =
          partition_lockers_.try_emplace(partition.first, query_, partition.first, target.relation);
      if (is_new) {
        // Whoever changes many rows there locks the partition, and must see this statement.
        hidb::LockOptions waiting;
        waiting.timeout_us = query_.context.lock_timeout_us;
        waiting.canceled = query_.context.canceled;
        waiting.relation = target.relation;
        HELIOS_TRY(query_.context.storage->LockTable(query_.context.txn, partition.first,
                                                     hidb::TableLockMode::kRowShare, waiting));
      }
      std::vector<std::string> own;
      for (const size_t row : rows) own.emplace_back(SplitPartitionRowKey(keys[row]).key);
      HELIOS_TRY(const auto found, locker->second.LockStored(partition.second, own, options));
      for (size_t i = 0; i < rows.size(); ++i) outcomes[rows[i]] = found[i];
    }
    return outcomes;
  }

  // Those that the parent does not want: the output is narrower then.
  void DropKeyColumns(Chunk* rows) const {
    if (rows->column_count() <= lock_.types.size()) return;
    std::vector<Vector> kept;
    for (size_t i = 0; i < rows->column_count(); ++i) {
      const bool is_key =
          std::any_of(lock_.targets.begin(), lock_.targets.end(),
                      [i](const plan::LockRowsNode::Target& t) { return t.key_column == i; });
      if (!is_key) kept.push_back(std::move(rows->column(i)));
    }
    rows->columns() = std::move(kept);
  }

  const plan::LockRowsNode& lock_;
  const plan::LimitNode* const limit_;          // Has checked its numbers when it opens this.
  std::vector<RowLocker> lockers_;              // One for each target.
  std::map<Oid, RowLocker> partition_lockers_;  // Of partitioned tables' partitions.
  Chunk rows_;  // Of the child; those from `next_row_` on are not locked yet.
  size_t next_row_ = 0;
  uint64_t rest_ = 0;  // Rows that the parent may still want.
};

}  // namespace

OperatorPtr MakeLockRows(QueryState& query, const plan::LockRowsNode& node, OperatorPtr child) {
  return std::make_unique<LockRows>(query, node, std::move(child));
}

}  // namespace helios::exec
