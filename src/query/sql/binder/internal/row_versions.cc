// RETURNING with the row before and after its change.
#include <algorithm>

#include "common/expr/expr.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/dml_binder.h"
#include "query/sql/plan/node.h"
#include "query/sql/variables.h"

namespace helios::sql::binder {

namespace {

// A variable of PL/pgSQL comes first: triggers have NEW and OLD.
bool NamesVersion(const std::vector<ast::TargetItem>& items, const std::string& name,
                  const VariableNames* variables) {
  const auto look = [&](const ast::Expr& expr) {
    const auto* column = ast::TryAs<ast::ColumnRef>(&expr);
    const bool is_it = column != nullptr && !column->names.empty() && column->names[0] == name &&
                       (variables == nullptr || !variables->found.contains(column->names));
    return is_it ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  };
  return std::ranges::any_of(items, [&](const ast::TargetItem& item) {
    return !ast::WalkExprs(std::as_const(*item.expr), look);
  });
}

Result<ExprPtr> DiffersFrom(BindContext& context, uint32_t id, Value value) {
  return MakeOperator(context, "<>", context.columns().Make(id),
                      std::make_unique<expr::ConstantExpr>(std::move(value)), -1);
}

}  // namespace

Result<ast::RowAliases> DmlBinder::VersionNames(const std::vector<ast::TargetItem>& items,
                                                const ast::RowAliases* given,
                                                const QueryScope& scope) {
  ast::RowAliases names;
  if (given != nullptr) names = *given;
  for (std::string* name : {&names.old_row, &names.new_row}) {
    const bool is_given = !name->empty();
    if (!is_given) *name = name == &names.old_row ? "old" : "new";
    bool is_taken = names.old_row == names.new_row;
    for (const QueryScope* level = &scope; level != nullptr; level = level->parent)
      is_taken |= std::ranges::count(level->relations, *name, &ScopeRelation::alias) > 0;
    if (is_taken && is_given) {
      return Error(ErrorCode::kDuplicateAlias)
          .Message("table name \"{}\" specified more than once", *name);
    }
    if (is_taken || !NamesVersion(items, *name, context_.planner().variables)) name->clear();
  }
  return names;
}

Status DmlBinder::AddVersion(const std::string& name, const Target& target,
                             std::vector<uint32_t> ids, ExprPtr exists, QueryScope& scope) {
  if (name.empty()) return Status::Ok();
  if (target.write->foreign != nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("OLD and NEW in RETURNING are not supported for foreign tables");
  }
  const auto define = [&](uint32_t id, ExprPtr value) {
    if (exists != nullptr) {
      auto guard = std::make_unique<expr::CaseExpr>(value->type);
      guard->children.push_back(exists->Clone());
      guard->children.push_back(std::move(value));
      value = types_.Typed(std::move(guard));
    }
    targets_.Compute(id, std::move(value));
  };
  ids.resize(target.columns.size());
  HELIOS_TRY(ids, targets_.AddComputed(target, std::move(ids)));
  std::vector<uint32_t> shown = NewRowIds(target);
  for (size_t i = 0; i < ids.size(); ++i) {
    if (i == shown.size()) shown.push_back(columns_.Add("", columns_[ids[i]].type));
    if (!target.names[i].empty()) define(shown[i], columns_.Make(ids[i]));
  }
  ScopeRelation* row = targets_.MakeRelation(scope, target, name, shown);
  row->columns_visible = false;
  row->is_row_version = true;
  row->nullable = true;
  row->present = columns_.Add("(present)", {type_oid::kBool}, &scope);
  define(row->present, std::make_unique<expr::ConstantExpr>(Value::Bool(true)));
  scope.relations.push_back(row);
  reads_target_ = true;
  return Status::Ok();
}

std::vector<uint32_t> DmlBinder::KeepOldRow(const Target& target, NodePtr* rows) {
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = (*rows)->ids;
  for (const uint32_t id : project->ids) project->expressions.push_back(columns_.Make(id));
  std::vector<uint32_t> ids = NewRowIds(target);
  for (size_t i = 0; i < ids.size(); ++i) {
    project->ids.push_back(ids[i]);
    project->expressions.push_back(columns_.Make(scan_ids_[i]));
  }
  project->children.push_back(std::move(*rows));
  *rows = std::move(project);
  return ids;
}

Status DmlBinder::AddInsertVersions(const ast::InsertStatement& insert, const Target& target,
                                    QueryScope& scope, plan::InsertNode* node) {
  HELIOS_TRY(const ast::RowAliases names,
             VersionNames(insert.returning, insert.row_aliases.get(), scope));
  HELIOS_TRY(AddVersion(names.new_row, target, node->row_ids, nullptr, scope));
  if (names.old_row.empty()) return Status::Ok();
  if (node->on_conflict != plan::InsertNode::OnConflict::kUpdate) {
    return AddVersion(names.old_row, target, node->row_ids,
                      std::make_unique<expr::ConstantExpr>(Value::Bool(false)), scope);
  }
  node->old_ids = NewRowIds(target);
  HELIOS_TRY(ExprPtr was_there, DiffersFrom(context_, node->system_ids[1],
                                            Value::Fixed<uint32_t>({type_oid::kXid}, 0)));
  return AddVersion(names.old_row, target, node->old_ids, std::move(was_there), scope);
}

Status DmlBinder::BindMergeReturning(const ast::MergeStatement& merge, const Target& target,
                                     QueryScope& scope, plan::MergeNode* node,
                                     std::vector<ResultColumn>* columns) {
  if (merge.returning.empty()) return Status::Ok();
  node->has_returning = reads_target_ = true;
  const std::vector<uint32_t> now = NewRowIds(target);
  ScopeRelation*& row = scope.relations.back();
  HELIOS_TRY(const std::vector<uint32_t> shown, targets_.AddComputed(target, now));
  row = targets_.MakeRelation(scope, target, row->alias, shown);
  row->is_row_version = true;
  scope.merge_action = columns_.Add("merge_action", {type_oid::kText}, &scope);
  node->returned_ids = now;
  node->returned_ids.push_back(scope.merge_action);
  HELIOS_TRY(const ast::RowAliases names,
             VersionNames(merge.returning, merge.row_aliases.get(), scope));
  HELIOS_TRY(ExprPtr was_there, DiffersFrom(context_, scope.merge_action, Value::Text("INSERT")));
  HELIOS_TRY(ExprPtr is_there, DiffersFrom(context_, scope.merge_action, Value::Text("DELETE")));
  HELIOS_TRY(AddVersion(names.old_row, target, scan_ids_, std::move(was_there), scope));
  HELIOS_TRY(AddVersion(names.new_row, target, now, std::move(is_there), scope));
  return BindReturning(merge.returning, scope, &node->returning, &node->ids, columns);
}

}  // namespace helios::sql::binder
