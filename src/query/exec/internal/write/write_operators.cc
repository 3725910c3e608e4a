#include <algorithm>
#include <numeric>
#include <optional>
#include <unordered_set>

#include "query/exec/internal/operators.h"
#include "query/exec/internal/read_ahead.h"
#include "query/exec/internal/write/exclusion.h"
#include "query/exec/internal/write/foreign_writer.h"
#include "query/exec/internal/write/instead_of.h"
#include "query/exec/internal/write/obstacles.h"
#include "query/exec/internal/write/partition_writer.h"
#include "query/exec/internal/write/violations.h"
#include "query/exec/internal/write/writer.h"
#include "query/sql/plan/partition_scan_node.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

class Insert : public Writer {
 public:
  Insert(QueryState& query, const plan::InsertNode& node, OperatorPtr child)
      : Writer(query, node, std::move(child), *node.target, node.returning, node.has_returning),
        insert_(node),
        stored_(StoredColumnsOf(node.unread_columns, node.set)),
        added_policies_(GroupsOf(node.policy_checks).added, *node.target, query.eval),
        existing_policies_(GroupsOf(node.policy_checks).existing, *node.target, query.eval),
        changed_policies_(GroupsOf(node.policy_checks).changed, *node.target, query.eval) {
    for (const auto& [column, expression] : node.set) set_.emplace_back(*expression, query.eval);
    if (node.set_where != nullptr) where_.emplace(*node.set_where, query.eval);
    if (node.check_option != nullptr) check_option_.emplace(*node.check_option, query.eval);
    if (node.on_conflict != plan::InsertNode::OnConflict::kError) {
      obstacles_.emplace(*node.target);
      moves_arbiter_ = MovesArbiter();
    }
    // Whether a row is dropped depends on those in front.
    evaluates_single_rows_ = node.on_conflict == plan::InsertNode::OnConflict::kNothing &&
                             (HasExclusion(*node.target) ||
                              (!node.arbiter.has_value() && HasKeysOfPartitions(*node.target)));
    if (node.on_conflict == plan::InsertNode::OnConflict::kUpdate ||
        node.on_conflict == plan::InsertNode::OnConflict::kReplace) {
      writer_.KeepInPartitions();
      // Of a chunk new rows come first, the triggers of its rows in their order.
      evaluates_single_rows_ = HasAfterRowTriggers(*node.target);
    }
    // A client may read a part of what RETURNING gives and go on with something else.
    if (node.on_conflict == plan::InsertNode::OnConflict::kError && !node.has_returning &&
        !finishes_each_row_) {
      writer_.BeginLoad(hidb::LoadKind::kInsert, /*keeps_rows=*/IsReadAhead(*child_));
      writes_as_given_ = node.target->generated.empty() && node.target->triggers.empty() &&
                         node.target->partitions == nullptr;
    }
  }

 protected:
  Status BeginTriggers() override {
    HELIOS_TRY(BeginTrigger(catalog::Trigger::kInsert));
    if (insert_.on_conflict == plan::InsertNode::OnConflict::kReplace) {
      return BeginTrigger(catalog::Trigger::kDelete);
    }
    const bool updates = insert_.on_conflict == plan::InsertNode::OnConflict::kUpdate;
    return updates ? BeginTrigger(catalog::Trigger::kUpdate, insert_.set) : Status::Ok();
  }

  Status Write(Chunk& rows, Chunk* written) override {
    HELIOS_TRY(writer_.Prepare(&rows, &added_policies_));
    *written = Chunk();
    if (rows.row_count() == 0) return Status::Ok();
    switch (insert_.on_conflict) {
      case plan::InsertNode::OnConflict::kError:
        break;
      case plan::InsertNode::OnConflict::kNothing:
        HELIOS_TRY(DropConflicting(&rows));
        break;
      case plan::InsertNode::OnConflict::kUpdate:
        return insert_.arbiter.has_value() ? InsertOrUpdate(rows, written)
                                           : WriteInRuns(rows, written);
      case plan::InsertNode::OnConflict::kReplace:
        return WriteInRuns(rows, written);
    }
    *written = rows;
    if (rows.row_count() == 0) return Status::Ok();
    std::vector<std::string> row_keys;
    HELIOS_TRY(Add(rows, &row_keys));
    AddSystemColumns(row_keys, 0, written);
    return Status::Ok();
  }

 private:
  // What RETURNING may ask of a row besides its columns.
  void AddSystemColumns(const std::vector<std::string>& row_keys, uint32_t xmax, Chunk* rows,
                        const Chunk* old_rows = nullptr) {
    if (!insert_.with_system_columns) return;
    Vector keys(SqlType{type_oid::kBytea});
    Vector xmaxes(SqlType{type_oid::kXid});
    for (size_t row = 0; row < row_keys.size(); ++row) {
      keys.SetString(row, row_keys[row]);
      xmaxes.Set<uint32_t>(row, xmax);
    }
    rows->AddColumn(std::move(keys));
    rows->AddColumn(std::move(xmaxes));
    for (size_t i = 0; i < insert_.old_ids.size(); ++i) {
      rows->AddColumn(Vector((old_rows != nullptr ? old_rows : rows)->column(i)));
    }
  }

  Status Add(const Chunk& rows, std::vector<std::string>* row_keys) {
    HELIOS_TRY(CheckOption(check_option_, insert_.check_option_view, rows, nullptr));
    std::vector<std::string> keys;
    HELIOS_TRY(writer_.MakeRowKeys(rows, &keys));
    HELIOS_TRY(writer_.Insert(rows, keys));
    if (row_keys != nullptr) *row_keys = std::move(keys);
    return Status::Ok();
  }

  // REPEATABLE READ: a row in the way that this transaction cannot see.
  Status RefuseUnseen(const std::vector<std::string>& holders) {
    if (!query_.context.repeatable_read) return Status::Ok();
    std::vector<std::string> keys;
    for (const std::string& holder : holders) {
      if (!holder.empty()) keys.push_back(holder);
    }
    HELIOS_TRY(const bool all_seen, writer_.SeesAll(keys));
    return all_seen ? Status::Ok() : ConcurrentChange(false);
  }

  // DO NOTHING: keeps the rows that nothing stored, and no kept row before them, stands in the way
  // of.
  Status DropConflicting(Chunk* rows) {
    const size_t count = rows->row_count();
    const uint64_t lock_mark = query_.context.storage->LockMark(query_.context.txn);
    std::vector<int32_t> arbiters = obstacles_->constraints();
    if (insert_.arbiter) arbiters = {*insert_.arbiter};
    std::vector<bool> drop(count, false);
    std::vector<std::vector<std::string>> keys(arbiters.size());
    for (size_t i = 0; i < arbiters.size(); ++i) {
      std::vector<std::string> holders;
      HELIOS_TRY(writer_.FindHolders(arbiters[i], *rows, std::nullopt, &holders, &keys[i]));
      HELIOS_TRY(RefuseUnseen(holders));
      for (size_t row = 0; row < count; ++row) {
        if (!keys[i][row].empty() && !holders[row].empty()) drop[row] = true;
      }
    }
    HELIOS_TRY(writer_.FindExcluded(insert_.arbiter, *rows, &drop));
    std::vector<std::unordered_set<std::string_view>> seen(arbiters.size());
    auto kept = std::make_shared<Selection>();
    for (size_t row = 0; row < count; ++row) {
      for (size_t i = 0; i < arbiters.size() && !drop[row]; ++i) {
        drop[row] = !keys[i][row].empty() && seen[i].contains(keys[i][row]);
      }
      if (drop[row]) continue;
      for (size_t i = 0; i < arbiters.size(); ++i) seen[i].insert(keys[i][row]);
      kept->push_back(static_cast<SelectionIndex>(row));
    }
    // Where one constraint is in the way, the free keys of the others are for whoever wants them.
    if (kept->empty()) query_.context.storage->ReleaseLocks(query_.context.txn, lock_mark);
    if (kept->size() < count) rows->Slice(std::move(kept));
    return Status::Ok();
  }

  // Whether an update may change what decides who is in the way.
  bool MovesArbiter() const {
    if (insert_.arbiter.has_value()) return IsMoved(*insert_.arbiter);
    return std::ranges::any_of(obstacles_->constraints(),
                               [this](int32_t constraint) { return IsMoved(constraint); });
  }
  bool IsMoved(int32_t constraint) const {
    const auto is_set = [this](int32_t column) {
      return std::any_of(insert_.set.begin(), insert_.set.end(), [column](const auto& set) {
        return static_cast<int32_t>(set.first) == column;
      });
    };
    if (constraint < 0) {
      const std::vector<uint32_t>& keys = insert_.target->layout->key_columns;
      return std::any_of(keys.begin(), keys.end(),
                         [&](uint32_t key) { return is_set(static_cast<int32_t>(key)); });
    }
    const auto& parts = insert_.target->indexes[static_cast<size_t>(constraint)].layout->parts;
    return std::any_of(parts.begin(), parts.end(), [&](const hidb::IndexPart& part) {
      return part.column < 0 || is_set(part.column);
    });
  }

  // Any unique constraint may be in the way. Rows that have to do with what becomes of one before
  // them wait for the next run, so that all see each other as if they came one by one.
  Status WriteInRuns(const Chunk& rows, Chunk* written) {
    const bool replaces = insert_.on_conflict == plan::InsertNode::OnConflict::kReplace;
    *written = Chunk();
    size_t tried_max = moves_arbiter_ ? 1 : rows.row_count();
    for (size_t begin = 0; begin < rows.row_count();) {
      const Chunk rest = SliceRows(rows, begin, std::min(tried_max, rows.row_count() - begin));
      HELIOS_TRY(obstacles_->Find(
          writer_, rest, replaces ? hidb::RowLockMode::kUpdate : hidb::RowLockMode::kNoKeyUpdate));
      const size_t count = obstacles_->CountApart();
      if (!moves_arbiter_) tried_max = 2 * count;  // Many rows may repeat a few keys.
      const Chunk run = SliceRows(rest, 0, count);
      Chunk changed;
      HELIOS_TRY(replaces ? Replace(run, &changed) : UpdateFirst(run, &changed));
      begin += count;
      if (changed.row_count() == 0) continue;
      if (written->row_count() == 0) {
        *written = CopyChunk(changed);
      } else {
        AppendRows(changed, 0, kVectorRowsMax, written);
      }
    }
    return Status::Ok();
  }

  // Updates the row that the first constraint finds in the way. It counts as two, unless it stays
  // as it was.
  Status UpdateFirst(const Chunk& rows, Chunk* written) {
    const std::vector<std::string> holders = obstacles_->FirstOf(rows.row_count());
    const uint64_t* const unchanged = query_.context.unchanged_rows;
    const uint64_t unchanged_before = unchanged == nullptr ? 0 : *unchanged;
    HELIOS_TRY(WriteDistinct(rows, holders, written));
    if (query_.counted_write != &node_) return Status::Ok();
    const auto free_count = static_cast<uint64_t>(std::ranges::count(holders, ""));
    query_.affected_rows += holders.size() - free_count;
    if (unchanged != nullptr) query_.affected_rows -= *unchanged - unchanged_before;
    return Status::Ok();
  }

  // Deletes what is in the way and inserts the rows. Each of both counts as affected.
  Status Replace(const Chunk& rows, Chunk* written) {
    std::vector<std::string> keys = obstacles_->AllOf(rows.row_count());
    if (!keys.empty()) {
      HELIOS_TRY(RefuseUnseen(keys));
      HELIOS_TRY(writer_.LockNewest(keys, hidb::RowLockMode::kUpdate));
      Chunk existing;
      HELIOS_TRY(writer_.FetchNewest(&keys, &existing));
      HELIOS_TRY(writer_.BeforeDelete(&existing, &keys));
      if (!keys.empty()) HELIOS_TRY(writer_.Delete(existing, keys));
      if (query_.counted_write == &node_) query_.affected_rows += keys.size();
    }
    *written = rows;
    std::vector<std::string> row_keys;
    HELIOS_TRY(Add(rows, &row_keys));
    AddSystemColumns(row_keys, 0, written);
    return Status::Ok();
  }

  // Proposed rows with the same key come one after the other: the later one meets what became of
  // the row before it.
  Status InsertOrUpdate(const Chunk& rows, Chunk* written) {
    const size_t count = rows.row_count();
    std::vector<std::string> holders, keys;
    HELIOS_TRY(FindHolders(rows, &holders, &keys));
    std::vector<size_t> ends;  // Of runs of rows whose keys differ.
    std::unordered_set<std::string_view> seen;
    for (size_t row = 0; row < count; ++row) {
      if (row == 0 || (!moves_arbiter_ && (keys[row].empty() || seen.insert(keys[row]).second))) {
        if (row == 0) seen.insert(keys[row]);
        continue;
      }
      ends.push_back(row);
      seen = {keys[row]};
    }
    if (ends.empty()) return WriteDistinct(rows, holders, written);
    ends.push_back(count);
    *written = Chunk();
    size_t begin = 0;
    for (const size_t end : ends) {
      auto run = std::make_shared<Selection>();
      for (; begin < end; ++begin) run->push_back(static_cast<SelectionIndex>(begin));
      Chunk part = rows;
      part.Slice(std::move(run));
      HELIOS_TRY(FindHolders(part, &holders, &keys));
      Chunk changed;
      HELIOS_TRY(WriteDistinct(part, holders, &changed));
      if (changed.row_count() == 0) continue;
      if (written->row_count() == 0) {
        *written = CopyChunk(changed);
      } else {
        AppendRows(changed, 0, kVectorRowsMax, written);
      }
    }
    return Status::Ok();
  }

  Status FindHolders(const Chunk& rows, std::vector<std::string>* holders,
                     std::vector<std::string>* keys) {
    holders->clear();
    keys->clear();
    return writer_.FindHolders(insert_.arbiter.value_or(-1), rows, hidb::RowLockMode::kNoKeyUpdate,
                               holders, keys);
  }

  // Inserts the rows that nothing stands in the way of and updates what stands in the others' way.
  Status WriteDistinct(const Chunk& rows, const std::vector<std::string>& holders, Chunk* written) {
    auto fresh = std::make_shared<Selection>();
    auto taken = std::make_shared<Selection>();
    std::vector<std::string> taken_keys;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (holders[row].empty()) {
        fresh->push_back(static_cast<SelectionIndex>(row));
        continue;
      }
      if (insert_.arbiter.has_value() && changed_rows().Contains(holders[row])) {
        return Error(ErrorCode::kCardinalityViolation)
            .Message("ON CONFLICT DO UPDATE command cannot affect row a second time")
            .Hint(
                "Ensure that no rows proposed for insertion within the same command have "
                "duplicate constrained values.");
      }
      taken->push_back(static_cast<SelectionIndex>(row));
      taken_keys.push_back(holders[row]);
    }
    HELIOS_TRY(RefuseUnseen(taken_keys));
    Chunk inserted;
    if (!fresh->empty()) {
      inserted = rows;
      inserted.Slice(fresh);
      std::vector<std::string> row_keys;
      HELIOS_TRY(Add(inserted, &row_keys));
      AddSystemColumns(row_keys, 0, &inserted);
      for (const std::string& key : row_keys) HELIOS_TRY(changed_rows().Insert(key).status());
    }
    Chunk updated;
    Selection passed;
    if (!taken->empty()) {
      Chunk proposed = rows;
      proposed.Slice(taken);
      HELIOS_TRY(UpdateHolders(proposed, std::move(taken_keys), &updated, &passed));
    }
    if (updated.row_count() == 0) {
      *written = std::move(inserted);
    } else if (inserted.row_count() == 0) {
      *written = std::move(updated);
    } else {
      Chunk all = CopyChunk(inserted);
      AppendRows(updated, 0, kVectorRowsMax, &all);
      *written = std::move(all);
      // RETURNING shows them in the order of the proposed rows.
      auto order = std::make_shared<Selection>();
      size_t next_fresh = 0;
      for (size_t i = 0; i < passed.size(); ++i) {
        const SelectionIndex proposed = (*taken)[passed[i]];
        for (; next_fresh < fresh->size() && (*fresh)[next_fresh] < proposed; ++next_fresh) {
          order->push_back(static_cast<SelectionIndex>(next_fresh));
        }
        order->push_back(static_cast<SelectionIndex>(fresh->size() + i));
      }
      for (; next_fresh < fresh->size(); ++next_fresh) {
        order->push_back(static_cast<SelectionIndex>(next_fresh));
      }
      written->Slice(std::move(order));
    }
    return Status::Ok();
  }

  // Changes the rows in the way; `proposed` (EXCLUDED) has one row for each key. `updated_rows`:
  // for which of them the condition held.
  Status UpdateHolders(const Chunk& proposed, std::vector<std::string> keys, Chunk* updated,
                       Selection* updated_rows) {
    HELIOS_TRY(writer_.LockNewest(keys, hidb::RowLockMode::kNoKeyUpdate));
    Chunk existing;
    std::vector<std::string> found = keys;
    HELIOS_TRY(writer_.FetchNewest(&found, &existing, insert_.unread_columns));
    if (found.size() != keys.size()) {
      // Their keys are locked, so they cannot have gone.
      return Error(ErrorCode::kIndexCorrupted)
          .Message("a unique index of table \"{}\" names a row that is not there",
                   insert_.target->table_name);
    }
    Chunk both = existing;
    for (const Vector& column : proposed.columns()) both.AddColumn(column);
    // Before the condition, which would tell what is in a hidden row.
    HELIOS_TRY(existing_policies_.Check(both));
    updated_rows->resize(keys.size());
    std::iota(updated_rows->begin(), updated_rows->end(), SelectionIndex{0});
    if (where_) {
      auto passed = std::make_shared<Selection>();
      HELIOS_TRY(where_->Select(both, passed.get()));
      if (passed->empty()) return Status::Ok();
      std::vector<std::string> kept;
      for (SelectionIndex row : *passed) kept.push_back(keys[row]);
      *updated_rows = *passed;
      keys = std::move(kept);
      both.Slice(std::move(passed));
    }
    HELIOS_TRY(Chunk new_rows, Assign(insert_.set, set_, both));
    HELIOS_TRY(writer_.BeforeUpdate(insert_.set, &both, &keys, &new_rows));
    if (keys.empty()) return Status::Ok();
    const Chunk old_rows = FirstColumns(both, writer_.width());
    HELIOS_TRY(writer_.CheckUntouched(old_rows, keys, stored_));
    HELIOS_TRY(writer_.PrepareUpdate(keys, stored_, insert_.set, &new_rows, &changed_policies_));
    HELIOS_TRY(CheckOption(check_option_, insert_.check_option_view, new_rows, &insert_.set));
    HELIOS_TRY(CompareRows(keys, old_rows, new_rows, stored_));
    HELIOS_TRY(writer_.Update(old_rows, keys, new_rows, stored_));
    if (!insert_.target->layout->key_columns.empty()) {
      HELIOS_TRY(writer_.MakeRowKeys(new_rows, &keys));
    }
    for (const std::string& key : keys) HELIOS_TRY(changed_rows().Insert(key).status());
    *updated = std::move(new_rows);
    AddSystemColumns(keys, hidb::XidOf(query_.context.txn), updated, &old_rows);
    return Status::Ok();
  }

  const plan::InsertNode& insert_;
  std::optional<Obstacles> obstacles_;  // None: a row in the way is an error.
  const StoredColumns stored_;          // Of rows that are updated instead.
  PolicyChecks added_policies_, existing_policies_, changed_policies_;
  std::vector<Expression> set_;
  std::optional<expr::Evaluator> where_;
  std::optional<Expression> check_option_;
  bool moves_arbiter_ = false;
};

// Rows to change, locked: the child's rows without those that name no row, or one that the
// statement has changed.
class RowChanger : public Writer {
 public:
  using Writer::Writer;

 protected:
  Status DoOpen() override {
    check_repeats_ = shares_changed_rows() || !GivesRowsOnce(*node_.children[0]);
    return Writer::DoOpen();
  }

  // Fills `keys`, drops rows from `rows`, locks.
  Status TakeRows(Chunk* rows, hidb::RowLockMode mode, std::vector<std::string>* keys) {
    const size_t count = rows->row_count();
    const Vector& column = rows->column(writer_.width());
    auto kept = std::make_shared<Selection>();
    keys->clear();
    keys->reserve(count);
    kept->reserve(count);
    for (size_t row = 0; row < count; ++row) {
      if (column.IsNull(row)) continue;
      std::string key(column.View(row));
      // Of several matches PostgreSQL takes one; which is not said.
      if (check_repeats_) {
        HELIOS_TRY(const bool is_new, changed_rows().Insert(key));
        if (!is_new) continue;
      }
      kept->push_back(static_cast<SelectionIndex>(row));
      keys->push_back(std::move(key));
    }
    if (kept->size() < count) rows->Slice(std::move(kept));
    return writer_.LockForChange(*keys, mode);
  }

  // Whether a subtree shows each table row at most once: a scan, filtered.
  static bool GivesRowsOnce(const plan::Node& node) {
    switch (node.kind) {
      case plan::NodeKind::kScan:
        return true;
      case plan::NodeKind::kFilter:
      case plan::NodeKind::kProject:
      case plan::NodeKind::kSort:
      case plan::NodeKind::kLimit:
        return GivesRowsOnce(*node.children[0]);
      case plan::NodeKind::kJoin: {
        const auto type = static_cast<const plan::JoinNode&>(node).join_type;
        if (type == plan::JoinType::kRightSemi || type == plan::JoinType::kRightAnti) {
          return GivesRowsOnce(*node.children[1]);
        }
        return (type == plan::JoinType::kSemi || type == plan::JoinType::kAnti ||
                type == plan::JoinType::kMark || type == plan::JoinType::kSingle) &&
               GivesRowsOnce(*node.children[0]);
      }
      case plan::NodeKind::kSetOperation:
        return plan::AsPartitionScan(node) != nullptr;
      default:
        return false;
    }
  }

 private:
  bool check_repeats_ = true;
};

class Update : public RowChanger {
 public:
  Update(QueryState& query, const plan::UpdateNode& node, OperatorPtr child)
      : RowChanger(query, node, std::move(child), *node.target, node.returning, node.has_returning),
        update_(node),
        stored_(StoredColumnsOf(node.unread_columns, node.set)),
        policies_(node.policy_checks, *node.target, query.eval) {
    AllowLoad(hidb::LoadKind::kUpdate);
    for (const auto& [column, expression] : node.set) set_.emplace_back(*expression, query.eval);
    if (node.check_option != nullptr) check_option_.emplace(*node.check_option, query.eval);
  }

 protected:
  Status BeginTriggers() override { return BeginTrigger(catalog::Trigger::kUpdate, update_.set); }

  Status Write(Chunk& rows, Chunk* written) override {
    std::vector<std::string> keys;
    HELIOS_TRY(TakeRows(&rows, hidb::RowLockMode::kNoKeyUpdate, &keys));
    *written = Chunk();
    if (keys.empty()) return Status::Ok();
    HELIOS_TRY(Chunk new_rows, Assign(update_.set, set_, rows));
    HELIOS_TRY(writer_.BeforeUpdate(update_.set, &rows, &keys, &new_rows));
    if (keys.empty()) return Status::Ok();
    const Chunk old_rows = FirstColumns(rows, writer_.width());
    HELIOS_TRY(writer_.CheckUntouched(old_rows, keys, stored_));
    HELIOS_TRY(writer_.PrepareUpdate(keys, stored_, update_.set, &new_rows, &policies_));
    HELIOS_TRY(CheckOption(check_option_, update_.check_option_view, new_rows, &update_.set));
    HELIOS_TRY(CompareRows(keys, old_rows, new_rows, stored_));
    HELIOS_TRY(writer_.Update(old_rows, keys, new_rows, stored_));
    *written = std::move(new_rows);
    for (size_t i = writer_.width() + 1; i < rows.column_count(); ++i) {
      written->AddColumn(rows.column(i));
    }
    if (update_.with_new_key) {
      Vector new_keys(SqlType{type_oid::kBytea});
      for (size_t row = 0; row < keys.size(); ++row) {
        new_keys.SetString(row, writer_.updated_keys()[row]);
      }
      written->AddColumn(std::move(new_keys));
    }
    return Status::Ok();
  }

 private:
  const plan::UpdateNode& update_;
  const StoredColumns stored_;
  PolicyChecks policies_;
  std::vector<Expression> set_;
  std::optional<Expression> check_option_;
};

class Delete : public RowChanger {
 public:
  Delete(QueryState& query, const plan::DeleteNode& node, OperatorPtr child)
      : RowChanger(query, node, std::move(child), *node.target, node.returning, node.has_returning),
        stored_{node.unread_columns, {}} {
    AllowLoad(hidb::LoadKind::kDelete);
  }

 protected:
  Status BeginTriggers() override { return BeginTrigger(catalog::Trigger::kDelete); }

  Status Write(Chunk& rows, Chunk* written) override {
    std::vector<std::string> keys;
    HELIOS_TRY(TakeRows(&rows, hidb::RowLockMode::kUpdate, &keys));
    *written = Chunk();
    HELIOS_TRY(writer_.BeforeDelete(&rows, &keys));
    if (keys.empty()) return Status::Ok();
    *written = FirstColumns(rows, writer_.width());
    HELIOS_TRY(writer_.CheckUntouched(*written, keys, stored_));
    HELIOS_TRY(writer_.Delete(*written, keys, stored_));
    for (size_t i = writer_.width() + 1; i < rows.column_count(); ++i) {
      written->AddColumn(rows.column(i));
    }
    return Status::Ok();
  }

 private:
  const StoredColumns stored_;
};

}  // namespace

OperatorPtr MakeInsert(QueryState& query, const plan::InsertNode& node, OperatorPtr child) {
  if (node.target->foreign != nullptr) return MakeForeignWrite(query, node, std::move(child));
  if (HasInsteadOf(*node.target)) return MakeInsteadOf(query, node, std::move(child));
  return std::make_unique<Insert>(query, node, std::move(child));
}
OperatorPtr MakeUpdate(QueryState& query, const plan::UpdateNode& node, OperatorPtr child) {
  if (node.target->foreign != nullptr) return MakeForeignWrite(query, node, std::move(child));
  if (HasInsteadOf(*node.target)) return MakeInsteadOf(query, node, std::move(child));
  return std::make_unique<Update>(query, node, std::move(child));
}
OperatorPtr MakeDelete(QueryState& query, const plan::DeleteNode& node, OperatorPtr child) {
  if (node.target->foreign != nullptr) return MakeForeignWrite(query, node, std::move(child));
  if (HasInsteadOf(*node.target)) return MakeInsteadOf(query, node, std::move(child));
  return std::make_unique<Delete>(query, node, std::move(child));
}

}  // namespace helios::exec
