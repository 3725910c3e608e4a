// MERGE: each row of the source, beside the row of the table that it matches or beside none, goes
// to the first action that fits.

#include <algorithm>
#include <memory>

#include "common/base/error_reasons.h"
#include "query/exec/internal/write/instead_of.h"
#include "query/exec/internal/write/writer.h"

namespace helios::exec {
namespace {

class Merge : public Writer {
 public:
  Merge(QueryState& query, const plan::MergeNode& node, OperatorPtr child)
      : Writer(query, node, std::move(child), *node.target, node.returning, node.has_returning),
        checked_view_(node.check_option_view) {
    if (node.check_option != nullptr) check_option_.emplace(*node.check_option, query.eval);
    if (HasInsteadOf(*node.target)) {
      view_triggers_.emplace(query, *node.target);
    } else {
      writer_.ShowMovesApart();
      AllowLoad(hidb::LoadKind::kUpdate);
    }
    // The actions of a chunk come one after the other, the triggers of its rows in their order.
    evaluates_single_rows_ = node.actions.size() > 1 && HasAfterRowTriggers(*node.target);
    evaluates_single_rows_ |= view_triggers_.has_value();
    // RETURNING needs the source of each row, and a trigger may drop some.
    evaluates_single_rows_ |= node.has_returning && (!node.target->triggers.empty() ||
                                                     node.target->partitions != nullptr);
    for (const plan::MergeNode::Action& action : node.actions) {
      Branch& branch = branches_.emplace_back(action, *node.target, query.eval);
      branch.stored = StoredColumnsOf(node.unread_columns, action.set);
      if (action.condition != nullptr) branch.condition.emplace(*action.condition, query.eval);
      for (const auto& [column, value] : action.set) branch.set.emplace_back(*value, query.eval);
      for (const expr::ExprPtr& value : action.values) {
        branch.values.emplace_back(*value, query.eval);
      }
    }
  }

 protected:
  Status BeginTriggers() override {
    using Kind = plan::MergeNode::ActionKind;
    const auto has = [this](Kind kind) {
      return std::ranges::any_of(
          branches_, [kind](const Branch& branch) { return branch.action.kind == kind; });
    };
    TableWriter::Assignments set;  // Of all actions.
    for (const Branch& branch : branches_) {
      for (const auto& [column, value] : branch.action.set) set.emplace_back(column, nullptr);
    }
    if (has(Kind::kInsert)) HELIOS_TRY(BeginTrigger(catalog::Trigger::kInsert));
    if (has(Kind::kUpdate)) HELIOS_TRY(BeginTrigger(catalog::Trigger::kUpdate, set));
    return has(Kind::kDelete) ? BeginTrigger(catalog::Trigger::kDelete) : Status::Ok();
  }

  Status Write(Chunk& rows, Chunk* written) override {
    const Vector& keys = rows.column(writer_.width());
    std::vector<bool> done(rows.row_count(), false);
    size_t affected = 0;
    for (Branch& branch : branches_) {
      auto chosen = std::make_shared<Selection>();
      for (size_t row = 0; row < rows.row_count(); ++row) {
        if (!done[row] && keys.IsNull(row) != branch.action.matched) {
          chosen->push_back(static_cast<SelectionIndex>(row));
        }
      }
      if (chosen->empty()) continue;
      Chunk part = rows;
      part.Slice(chosen);
      if (branch.condition.has_value()) {
        auto passed = std::make_shared<Selection>();
        HELIOS_TRY(branch.condition->Select(part, passed.get()));
        if (passed->empty()) continue;
        for (const SelectionIndex row : *passed) done[(*chosen)[row]] = true;
        part.Slice(std::move(passed));
      } else {
        for (const SelectionIndex row : *chosen) done[row] = true;
      }
      if (branch.action.kind == plan::MergeNode::ActionKind::kNothing) continue;
      HELIOS_TRY(const size_t count, Run(branch, part));
      affected += count;
    }
    *written = std::exchange(returned_, {});
    written->SetRowCount(affected);
    return Status::Ok();
  }

 private:
  struct Branch {
    Branch(const plan::MergeNode::Action& action_in, const plan::WriteTarget& target,
           expr::EvalContext& context)
        : action(action_in),
          added_policies(GroupsOf(action.policy_checks).added, target, context),
          existing_policies(GroupsOf(action.policy_checks).existing, target, context),
          changed_policies(GroupsOf(action.policy_checks).changed, target, context) {}
    const plan::MergeNode::Action& action;
    std::optional<expr::Evaluator> condition;
    std::vector<Expression> set;
    StoredColumns stored;
    std::vector<Expression> values;
    PolicyChecks added_policies, existing_policies, changed_policies;
  };

  // Returns how many rows have been written.
  Result<size_t> Run(Branch& branch, Chunk& rows) {
    if (view_triggers_.has_value()) return RunInstead(*view_triggers_, branch, rows);
    if (branch.action.kind == plan::MergeNode::ActionKind::kInsert) return Insert(branch, rows);
    const Vector& column = rows.column(writer_.width());
    std::vector<std::string> keys;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      keys.emplace_back(column.View(row));
      HELIOS_TRY(const bool is_new, changed_rows().Insert(keys.back()));
      if (is_new) continue;
      return Error(ErrorCode::kCardinalityViolation, ErrorReason::kRowMergedTwice)
          .Message("MERGE command cannot affect row a second time")
          .Hint("Ensure that not more than one source row matches any one target row.");
    }
    HELIOS_TRY(branch.existing_policies.Check(rows, "target"));
    const bool deletes = branch.action.kind == plan::MergeNode::ActionKind::kDelete;
    HELIOS_TRY(writer_.LockForChange(
        keys, deletes ? hidb::RowLockMode::kUpdate : hidb::RowLockMode::kNoKeyUpdate));
    if (deletes) {
      HELIOS_TRY(writer_.BeforeDelete(&rows, &keys));
      if (keys.empty()) return size_t{0};
      const Chunk old_rows = FirstColumns(rows, writer_.width());
      HELIOS_TRY(writer_.CheckUntouched(old_rows, keys, branch.stored));
      HELIOS_TRY(writer_.Delete(old_rows, keys, branch.stored));
      NoteReturned(rows, old_rows, "DELETE");
      return keys.size();
    }
    HELIOS_TRY(Chunk new_rows, NewRowsOf(branch, rows));
    HELIOS_TRY(writer_.BeforeUpdate(branch.action.set, &rows, &keys, &new_rows));
    if (keys.empty()) return size_t{0};
    const Chunk old_rows = FirstColumns(rows, writer_.width());
    HELIOS_TRY(writer_.CheckUntouched(old_rows, keys, branch.stored));
    HELIOS_TRY(writer_.PrepareUpdate(keys, branch.stored, branch.action.set, &new_rows,
                                     &branch.changed_policies));
    HELIOS_TRY(CompareRows(keys, old_rows, new_rows, branch.stored));
    HELIOS_TRY(writer_.Update(old_rows, keys, new_rows, branch.stored));
    HELIOS_TRY(CheckOption(check_option_, checked_view_, new_rows, &branch.action.set));
    NoteReturned(rows, new_rows, "UPDATE");
    return keys.size();
  }

  Result<size_t> RunInstead(RowTriggers& triggers, Branch& branch, Chunk& row) {
    if (branch.action.kind == plan::MergeNode::ActionKind::kDelete) {
      HELIOS_TRY(triggers.Instead(catalog::Trigger::kDelete, {}, &row, nullptr));
      if (row.row_count() > 0) NoteReturned(row, row, "DELETE");
      return row.row_count();
    }
    const bool inserts = branch.action.kind == plan::MergeNode::ActionKind::kInsert;
    HELIOS_TRY(Chunk new_row, NewRowsOf(branch, row));
    SetColumns set;
    for (const auto& [column, value] : branch.action.set) set.push_back(column);
    HELIOS_TRY(triggers.Instead(inserts ? catalog::Trigger::kInsert : catalog::Trigger::kUpdate,
                                std::move(set), inserts ? nullptr : &row, &new_row));
    if (new_row.row_count() == 0) return size_t{0};
    HELIOS_TRY(
        CheckOption(check_option_, checked_view_, new_row, inserts ? nullptr : &branch.action.set));
    NoteReturned(row, new_row, inserts ? "INSERT" : "UPDATE");
    return new_row.row_count();
  }

  Result<Chunk> NewRowsOf(Branch& branch, const Chunk& rows) {
    if (branch.action.kind == plan::MergeNode::ActionKind::kUpdate) {
      return Assign(branch.action.set, branch.set, rows);
    }
    Chunk new_rows;
    for (Expression& value : branch.values) {
      Vector column;
      HELIOS_TRY(value.Evaluate(rows, &column));
      new_rows.AddColumn(std::move(column));
    }
    new_rows.SetRowCount(rows.row_count());
    return new_rows;
  }

  Result<size_t> Insert(Branch& branch, const Chunk& rows) {
    HELIOS_TRY(Chunk new_rows, NewRowsOf(branch, rows));
    HELIOS_TRY(writer_.Prepare(&new_rows, &branch.added_policies));
    if (new_rows.row_count() == 0) return size_t{0};
    std::vector<std::string> keys;
    HELIOS_TRY(writer_.MakeRowKeys(new_rows, &keys));
    HELIOS_TRY(writer_.Insert(new_rows, keys));
    HELIOS_TRY(CheckOption(check_option_, checked_view_, new_rows, nullptr));
    NoteReturned(rows, new_rows, "INSERT");
    return keys.size();
  }

  void NoteReturned(Chunk rows, const Chunk& now, std::string_view action) {
    if (!has_returning_) return;
    for (size_t i = 0; i < writer_.width(); ++i) rows.AddColumn(now.column(i));
    rows.AddColumn(Value::Text(std::string(action)).ToConstant());
    if (returned_.row_count() == 0) {
      returned_ = CopyChunk(rows);
    } else {
      AppendRows(rows, 0, kVectorRowsMax, &returned_);
    }
  }

  const std::string& checked_view_;
  std::optional<Expression> check_option_;
  std::optional<RowTriggers> view_triggers_;  // They do all the work.
  std::vector<Branch> branches_;
  Chunk returned_;
};

}  // namespace

OperatorPtr MakeMerge(QueryState& query, const plan::MergeNode& node, OperatorPtr child) {
  return std::make_unique<Merge>(query, node, std::move(child));
}

}  // namespace helios::exec
