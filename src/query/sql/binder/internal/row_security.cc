#include "query/sql/binder/internal/row_security.h"

#include <algorithm>

#include "common/catalog/role_members.h"
#include "common/catalog/row_security.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/barrier.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/definition/load.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace {

ExprPtr Never() { return std::make_unique<expr::ConstantExpr>(Value::Bool(false)); }

bool HasSubquery(const ast::Expr& root) {
  return !ast::WalkExprs(root, [](const ast::Expr& expr) {
    return expr.kind == ast::ExprKind::kSubquery ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
}

// BindContext::InView for what has the rights of `role`.
catalog::Table ViewOf(Oid role) {
  catalog::Table view;
  view.owner = role;
  if (role == kInvalidOid) view.options["security_invoker"] = "true";
  return view;
}

// The barrier above this scan; null: there is none.
PolicyBarrier* FindBarrier(plan::Node& node, const plan::ScanNode* scan) {
  if (auto* barrier = dynamic_cast<PolicyBarrier*>(&node)) {
    const plan::Node* below = barrier;
    while (below->kind == plan::NodeKind::kFilter) below = below->children[0].get();
    if (below == scan) return barrier;
  }
  for (const NodePtr& child : node.children) {
    if (PolicyBarrier* found = FindBarrier(*child, scan)) return found;
  }
  return nullptr;
}

}  // namespace

RowSecurity::RowSecurity(BindContext& context, const catalog::Table& table, Oid role)
    : context_(context), table_(table), role_(role) {
  if (!table.has_row_security) return;
  const Oid user = role == kInvalidOid ? context.planner().role : role;
  restricts_ = catalog::IsRestricted(context.snapshot(), table, user);
  if (restricts_) roles_ = catalog::RolesOf(context.snapshot(), user, /*inherited_only=*/true);
}

RowSecurity::Conditions RowSecurity::ConditionsFor(Command command, Part part) const {
  Conditions found;
  for (const catalog::Policy& policy : table_.policies) {
    if ((policy.command != Command::kAll && policy.command != command) ||
        !catalog::IsFor(policy, roles_)) {
      continue;
    }
    const bool has_check = part == Part::kCheck && !policy.check_sql.empty();
    const catalog::Definition& definition = has_check ? policy.check_sql : policy.using_sql;
    if (definition.empty()) continue;
    if (policy.permissive) {
      found.permissive.push_back(&definition);
    } else {
      found.restrictive.emplace_back(policy.name, &definition);
    }
  }
  if (found.permissive.empty()) found.restrictive.clear();
  return found;
}

Result<ExprPtr> RowSecurity::BindOverRow(const ast::Expr& expr, const std::vector<uint32_t>& ids) {
  QueryScope& scope = context_.NewScope(nullptr, nullptr);
  scope.clause = Clause::kPolicy;
  ScopeRelation* row = context_.NewRelation();
  row->alias = table_.name;
  row->table = table_.oid;
  row->catalog_table = &table_;
  if (const catalog::Schema* schema = context_.snapshot().FindSchema(table_.schema)) {
    row->schema = schema->name;
  }
  BoundColumns& columns = context_.columns();
  std::vector<std::pair<const ScopeRelation*, const QueryScope*>> places;
  size_t position = 0;
  for (const catalog::Column& column : table_.columns) {
    if (column.dropped) continue;
    const uint32_t id = ids[position++];
    row->columns.push_back({column.name, id});
    places.emplace_back(columns.RelationOf(id), columns.OwnerOf(id));
    // Policies read columns that the role itself may not read.
    columns.SetRelation(id, nullptr);
    columns.SetOwner(id, &scope);
  }
  scope.relations.push_back(row);
  auto bound = context_.InView(ViewOf(role_), [&]() -> Result<ExprPtr> {
    HELIOS_TRY(ExprPtr condition, BindExpr(context_, expr, scope));
    return context_.types().CoerceBoolean(std::move(condition), "POLICY");
  });
  for (size_t i = 0; i < places.size(); ++i) {
    columns.SetRelation(ids[i], places[i].first);
    columns.SetOwner(ids[i], places[i].second);
  }
  return bound;
}

Result<ExprPtr> RowSecurity::Bind(const catalog::Definition& condition,
                                  const std::vector<uint32_t>& ids) {
  // The context keeps statements.
  auto select = std::make_unique<ast::SelectStatement>();
  HELIOS_TRY(select->where, LoadExpression(condition, context_.planner().snapshot, &table_));
  const ast::Expr& expr = *select->where;
  context_.Keep(std::move(select));
  // Functions and policies stand in one list, of what is being bound: OIDs tell them apart.
  std::vector<Oid> open = context_.planner().inlined;
  if (HasSubquery(expr)) {
    if (std::ranges::find(open, table_.oid) != open.end()) {
      return Error(ErrorCode::kInvalidObjectDefinition)
          .Message("infinite recursion detected in policy for relation \"{}\"", table_.name);
    }
    open.push_back(table_.oid);
  }
  const Temporarily inlined(context_.planner().inlined, std::move(open));
  auto bound = BindOverRow(expr, ids);
  if (bound.ok()) return bound;
  Status status = std::move(bound).status();
  status.mutable_info().position = 0;  // Of text that the client has not sent.
  return status;
}

Result<ExprPtr> RowSecurity::BindAny(const std::vector<const catalog::Definition*>& definitions,
                                     const std::vector<uint32_t>& ids) {
  if (definitions.empty()) return Never();
  auto any = std::make_unique<expr::OrExpr>();
  for (const catalog::Definition* definition : definitions) {
    HELIOS_TRY(ExprPtr condition, Bind(*definition, ids));
    any->children.push_back(std::move(condition));
  }
  return any->children.size() == 1 ? std::move(any->children[0]) : ExprPtr(std::move(any));
}

Result<ExprPtr> RowSecurity::Visible(const std::vector<Command>& commands,
                                     const std::vector<uint32_t>& ids) {
  std::vector<ExprPtr> all;
  std::vector<Conditions> known;
  for (const Command command : commands) {
    Conditions conditions = ConditionsFor(command, Part::kUsing);
    if (std::ranges::find(known, conditions) != known.end()) continue;
    for (const auto& [name, definition] : conditions.restrictive) {
      HELIOS_TRY(ExprPtr condition, Bind(*definition, ids));
      all.push_back(std::move(condition));
    }
    HELIOS_TRY(ExprPtr any, BindAny(conditions.permissive, ids));
    all.push_back(std::move(any));
    known.push_back(std::move(conditions));
  }
  return plan::JoinAnd(std::move(all));
}

Status RowSecurity::AddChecks(Command command, Part part, bool of_existing,
                              const std::vector<uint32_t>& ids,
                              std::vector<plan::PolicyCheck>* checks) {
  const Conditions conditions = ConditionsFor(command, part);
  HELIOS_TRY(ExprPtr any, BindAny(conditions.permissive, ids));
  checks->push_back({std::move(any), "", of_existing});
  for (const auto& [name, definition] : conditions.restrictive) {
    HELIOS_TRY(ExprPtr condition, Bind(*definition, ids));
    checks->push_back({std::move(condition), name, of_existing});
  }
  return Status::Ok();
}

void PolicyBarrier::Restrict(ExprPtr condition) {
  if (condition == nullptr) return;
  children[0] = plan::MakeFilter(std::move(children[0]), std::move(condition));
}

NodePtr RowSecurity::Guard(NodePtr scan, const std::vector<uint32_t>& ids,
                           PolicyBarrier** barrier) const {
  if (!restricts_) return scan;
  auto made = std::make_unique<PolicyBarrier>(table_, role_);
  made->columns = ids;
  *barrier = made.get();
  return MakeBarrier(std::move(scan), std::move(made));
}

Result<NodePtr> HideRows(BindContext& context, const catalog::Table& table, NodePtr scan,
                         const ScopeRelation& relation) {
  RowSecurity security(context, table, context.needs().role());
  if (!security.restricts()) return scan;
  std::vector<uint32_t> ids;
  for (const ScopeColumn& column : relation.columns) ids.push_back(column.id);
  PolicyBarrier* barrier = nullptr;
  NodePtr node = security.Guard(std::move(scan), ids, &barrier);
  HELIOS_TRY(ExprPtr visible, security.Visible({RowSecurity::Command::kSelect}, ids));
  barrier->Restrict(std::move(visible));
  return node;
}

Status HideLockedRows(BindContext& context, const ScopeRelation& relation, plan::Node& root) {
  PolicyBarrier* barrier = FindBarrier(root, relation.scan);
  if (barrier == nullptr) return Status::Ok();
  RowSecurity security(context, barrier->table, barrier->role);
  HELIOS_TRY(ExprPtr visible, security.Visible({RowSecurity::Command::kUpdate}, barrier->columns));
  barrier->Restrict(std::move(visible));
  return Status::Ok();
}

}  // namespace helios::sql::binder
