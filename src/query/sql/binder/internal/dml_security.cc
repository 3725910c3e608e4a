// Policies of the table that a statement writes.
#include "query/sql/binder/internal/dml_binder.h"

namespace helios::sql::binder {

namespace {
using Command = RowSecurity::Command;
using Part = RowSecurity::Part;
}  // namespace

RowSecurity DmlBinder::SecurityOf(const Target& target) {
  const Oid role =
      target.views.empty() ? context_.needs().role() : catalog::ReadsAs(*target.views.back().view);
  return {context_, *target.table, role};
}

void DmlBinder::NoteReads(const expr::Expr* expr) {
  if (expr == nullptr || reads_target_) return;
  plan::IdSet used;
  plan::CollectIds(*expr, context_.subplans(), &used);
  for (const std::vector<uint32_t>& own : {scan_ids_, shown_ids_, {row_key_, writer_}}) {
    for (const uint32_t id : own) reads_target_ |= id != kNoColumn && used.contains(id);
  }
}

void DmlBinder::NoteReads(const std::vector<ExprPtr>& exprs) {
  for (const ExprPtr& expr : exprs) NoteReads(expr.get());
}

void DmlBinder::NoteReads(const std::vector<std::pair<uint32_t, ExprPtr>>& set) {
  for (const auto& [column, value] : set) NoteReads(value.get());
}

void DmlBinder::NoteReadsIn(const plan::Node& node) {
  if (&node == target_rows_) return;
  plan::ForEachExpr(node, [this](const expr::Expr& expr) { NoteReads(&expr); });
  for (const NodePtr& child : node.children) NoteReadsIn(*child);
}

std::vector<Command> DmlBinder::Seen(Command command) const {
  if (!reads_target_) return {command};
  return {command, Command::kSelect};
}

Status DmlBinder::Secure(const Target& target, plan::InsertNode* node) {
  RowSecurity security = SecurityOf(target);
  if (!security.restricts()) return Status::Ok();
  const std::vector<uint32_t> row(
      node->row_ids.begin(), node->row_ids.begin() + static_cast<ptrdiff_t>(target.columns.size()));
  // Who names the key that decides learns which keys there are.
  reads_target_ |= node->arbiter.has_value();
  if (!node->system_ids.empty()) row_key_ = node->system_ids.front();
  NoteReads(node->returning);
  NoteReads(node->set);
  NoteReads(node->set_where.get());
  const auto add = [&](Command command, Part part, bool of_existing) {
    return security.AddChecks(command, part, of_existing, row, &node->policy_checks);
  };
  HELIOS_TRY(add(Command::kInsert, Part::kCheck, false));
  if (reads_target_) HELIOS_TRY(add(Command::kSelect, Part::kUsing, false));
  if (node->on_conflict == plan::InsertNode::OnConflict::kReplace) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("REPLACE is not supported on table \"{}\", which has policies for rows",
                 target.table->name);
  }
  if (node->on_conflict != plan::InsertNode::OnConflict::kUpdate) return Status::Ok();
  HELIOS_TRY(add(Command::kUpdate, Part::kUsing, true));
  if (reads_target_) HELIOS_TRY(add(Command::kSelect, Part::kUsing, true));
  // Behind those of the existing row: the row that it becomes.
  HELIOS_TRY(add(Command::kUpdate, Part::kCheck, false));
  return reads_target_ ? add(Command::kSelect, Part::kUsing, false) : Status::Ok();
}

Status DmlBinder::Secure(const Target& target, plan::UpdateNode* node) {
  if (barrier_ == nullptr) return Status::Ok();
  RowSecurity security = SecurityOf(target);
  reads_target_ |= node->with_new_key;
  NoteReads(node->returning);
  HELIOS_TRY(ExprPtr visible, security.Visible(Seen(Command::kUpdate), scan_ids_));
  barrier_->Restrict(std::move(visible));
  HELIOS_TRY(
      security.AddChecks(Command::kUpdate, Part::kCheck, false, scan_ids_, &node->policy_checks));
  if (!reads_target_) return Status::Ok();
  return security.AddChecks(Command::kSelect, Part::kUsing, false, scan_ids_, &node->policy_checks);
}

Status DmlBinder::Secure(const Target& target, plan::DeleteNode* node) {
  if (barrier_ == nullptr) return Status::Ok();
  NoteReads(node->returning);
  HELIOS_TRY(ExprPtr visible, SecurityOf(target).Visible(Seen(Command::kDelete), scan_ids_));
  barrier_->Restrict(std::move(visible));
  return Status::Ok();
}

// Which action a row meets is known late: what must not be changed is an error then, not hidden.
Status DmlBinder::Secure(const Target& target, plan::MergeNode* node) {
  if (barrier_ == nullptr) return Status::Ok();
  RowSecurity security = SecurityOf(target);
  for (const plan::MergeNode::Action& action : node->actions) {
    NoteReads(action.condition.get());
    NoteReads(action.set);
    NoteReads(action.values);
  }
  if (reads_target_) {
    HELIOS_TRY(ExprPtr visible, security.Visible({Command::kSelect}, scan_ids_));
    barrier_->Restrict(std::move(visible));
  }
  for (plan::MergeNode::Action& action : node->actions) {
    const auto add = [&](Command command, Part part, bool of_existing) {
      return security.AddChecks(command, part, of_existing, scan_ids_, &action.policy_checks);
    };
    switch (action.kind) {
      case plan::MergeNode::ActionKind::kNothing:
        break;
      case plan::MergeNode::ActionKind::kInsert:
        HELIOS_TRY(add(Command::kInsert, Part::kCheck, false));
        if (node->has_returning) HELIOS_TRY(add(Command::kSelect, Part::kUsing, false));
        break;
      case plan::MergeNode::ActionKind::kDelete:
        HELIOS_TRY(add(Command::kDelete, Part::kUsing, true));
        break;
      case plan::MergeNode::ActionKind::kUpdate:
        HELIOS_TRY(add(Command::kUpdate, Part::kUsing, true));
        HELIOS_TRY(add(Command::kUpdate, Part::kCheck, false));
        if (reads_target_) HELIOS_TRY(add(Command::kSelect, Part::kUsing, false));
        break;
    }
  }
  return Status::Ok();
}

}  // namespace helios::sql::binder
