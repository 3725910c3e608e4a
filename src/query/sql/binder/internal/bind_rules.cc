// A statement whose table has rules becomes several steps of one plan, as if they stood in a WITH.
// They share a snapshot, so a step is refused that would have to see what an earlier one wrote.
#include <algorithm>

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/dml_binder.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/binder/internal/insert_rows.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/rule_action.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/binder/internal/set_list.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/definition/load.h"
#include "query/sql/plan/cte_nodes.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace {

using catalog::Rule;

constexpr int kRuleDepthMax = 32;

// The statement itself, or one action.
struct RuleStep {
  BoundQuery query;
  bool is_counted = false;  // The client is told of its rows.
};

// `query`, with a WITH query that is read by it or, if it `writes`, runs beside it.
NodePtr WithBody(NodePtr query, NodePtr body, uint32_t index, bool writes, bool is_first) {
  auto with = std::make_unique<plan::WithCteNode>();
  with->ids = query->ids;
  with->first_cte = index;
  with->cte_indexes = {index};
  with->materialize = {false};
  with->always_run = {writes};
  with->runs_bodies_first = is_first;
  with->children.push_back(std::move(query));
  with->children.push_back(std::move(body));
  return with;
}

class RuleBinder {
 public:
  // `statement`: has lost its WITH to `ctes`.
  RuleBinder(BindContext& context, ast::Statement& statement, const catalog::Table& table,
             QueryScope* parent, CteScope* ctes)
      : context_(context),
        statement_(statement),
        write_(PartsOf(statement)),
        table_(table),
        parent_(parent),
        ctes_(ctes) {}

  Result<BoundQuery> Bind(const std::vector<const Rule*>& rules) {
    is_replaced_ = std::ranges::any_of(
        rules, [](const Rule* rule) { return rule->is_instead && rule->condition.empty(); });
    const auto own = [this]() -> Result<RuleStep> {
      HELIOS_TRY(BoundQuery query, DmlBinder(context_, parent_, ctes_).Bind(statement_));
      return RuleStep{std::move(query), true};
    };
    const bool is_insert = statement_.kind == ast::StatementKind::kInsert;
    if (is_replaced_) HELIOS_TRY(CheckReplaced());
    if (is_insert && !is_replaced_) HELIOS_TRY(AddStep(own));
    for (const Rule* rule : rules) {
      for (const catalog::Definition& action : rule->actions)
        HELIOS_TRY(AddStep([&] { return BindAction(*rule, action); }));
    }
    if (!is_insert && !is_replaced_) HELIOS_TRY(AddStep(own));
    BoundQuery query = Combine();
    if (!is_replaced_ || write_.returning->empty()) return query;
    if (!query.columns.empty()) return BindReturning(std::move(query));
    const std::string_view word = catalog::WordOf(rules.front()->event);
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot perform {} RETURNING on relation \"{}\"", word, table_.name)
        .Hint("You need an unconditional ON {} DO INSTEAD rule with a RETURNING clause.", word);
  }

 private:
  // A statement that does not run has its errors, parameters and privileges all the same.
  Status CheckReplaced() {
    context_.needs().AddLock(table_.oid, table_.name, hidb::TableLockMode::kRowExclusive);
    if (statement_.kind == ast::StatementKind::kDelete)
      context_.needs().AddPrivilege(table_.oid, catalog::Privilege::kDelete);
    Assignments set;
    return BindRows({}, /*may_skip_table=*/false, &set).status();
  }

  Oid RootOf(Oid oid) const {
    const catalog::Table* table = context_.snapshot().FindTable(oid);
    return table == nullptr || table->partition_of == kInvalidOid ? oid
                                                                  : RootOf(table->partition_of);
  }

  Status RequireUnwritten(const plan::Node& node) const {
    const auto* const scan = dynamic_cast<const plan::ScanNode*>(&node);
    if (scan != nullptr && written_.contains(RootOf(scan->table))) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("rules of \"{}\" that read \"{}\" after changing it are not supported",
                   table_.name, scan->table_name)
          .Hint("Use a trigger.");
    }
    for (const NodePtr& child : node.children) HELIOS_TRY(RequireUnwritten(*child));
    return Status::Ok();
  }

  Status AddStep(const std::function<Result<RuleStep>()>& bind) {
    const size_t subplan_count = context_.subplans().size();
    const auto earlier = std::exchange(context_.plan().locks, {});
    HELIOS_TRY(RuleStep step, bind());
    HELIOS_TRY(RequireUnwritten(*step.query.node));
    for (const NodePtr& subplan : std::span(context_.subplans()).subspan(subplan_count)) {
      if (subplan != nullptr) HELIOS_TRY(RequireUnwritten(*subplan));
    }
    for (const plan::TableLockNeed& lock : context_.plan().locks) {
      if (lock.mode >= hidb::TableLockMode::kRowExclusive) written_.insert(RootOf(lock.object));
    }
    for (const plan::TableLockNeed& lock : earlier)
      context_.needs().AddLock(lock.object, lock.name, lock.mode);
    steps_.push_back(std::move(step));
    return Status::Ok();
  }

  Result<RuleRows> BindInserted(const Target& target, const RuleColumns& used, QueryScope& scope) {
    const auto& insert = ast::As<ast::InsertStatement>(statement_);
    TargetBinder targets(context_);
    InsertRows rows(context_, targets, target, insert.columns, insert.overriding);
    HELIOS_TRY(rows.FindColumns());
    for (const uint32_t position : rows.columns())
      targets.NeedColumn(target, catalog::Privilege::kInsert, position);
    rows.set_by_name(insert.by_name);
    HELIOS_TRY(NodePtr node, rows.Bind(insert.source.get(), ctes_, scope));
    const auto drop_unused = [&used](std::vector<ExprPtr>& row) {
      for (size_t i = 0; i < row.size(); ++i) {
        if (!used.contains(row.size() + i)) row[i] = NullLike(*row[i]);
      }
    };
    if (auto* values = dynamic_cast<plan::ValuesNode*>(node.get()))
      std::ranges::for_each(values->rows, drop_unused);
    if (auto* project = dynamic_cast<plan::ProjectNode*>(node.get()))
      drop_unused(project->expressions);
    std::vector<uint32_t> ids = node->ids;
    return RuleRows{std::move(node), std::move(ids)};
  }

  // Its owner reads the table, but no row that policies hide from the user.
  Result<NodePtr> ReadTable(QueryScope& scope) {
    auto item = std::make_unique<ast::FromTable>();
    item->relation = *write_.relation;
    item->relation.schema = context_.snapshot().FindSchema(table_.schema)->name;
    if (*write_.alias != nullptr) {
      item->alias = std::make_unique<ast::Alias>();
      item->alias->name = (*write_.alias)->name;
    }
    std::vector<ast::FromPtr> items;
    items.push_back(std::move(item));
    Oid& role = context_.needs().role();
    const Temporarily reader(role, table_.has_row_security ? role : table_.owner);
    return FromBinder(context_, scope).BindList(items);
  }

  Result<RuleRows> BindRows(const RuleColumns& used, bool may_skip_table, Assignments* set) {
    QueryScope& scope = context_.NewScope(parent_, ctes_);
    Target target;
    target.table = &table_;
    target.name = table_.name;
    target.SeeTable(context_.snapshot(), /*with_children=*/false);
    if (statement_.kind == ast::StatementKind::kInsert) return BindInserted(target, used, scope);
    const auto* const update = ast::TryAs<ast::UpdateStatement>(&statement_);
    const auto* const deletion = ast::TryAs<ast::DeleteStatement>(&statement_);
    if ((update != nullptr ? update->chosen : deletion->chosen).limit != nullptr)
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("LIMIT cannot be used with a table that has rules");
    HELIOS_TRY(NodePtr own, ReadTable(scope));
    RuleRows rows{nullptr, {}, set};
    for (const catalog::Column* column : target.columns)
      rows.ids.push_back(
          std::ranges::find(scope.relations[0]->columns, column->name, &ScopeColumn::name)->id);
    HELIOS_TRY(rows.node, FromBinder(context_, scope)
                              .BindList(update != nullptr ? update->from : deletion->using_items));
    ExprPtr condition;
    plan::IdSet read;
    if (const ast::ExprPtr& where = update != nullptr ? update->where : deletion->where) {
      scope.clause = Clause::kWhere;
      HELIOS_TRY(condition, BindExpr(context_, *where, scope));
      HELIOS_TRY(condition, context_.types().CoerceBoolean(std::move(condition), "WHERE"));
      plan::CollectIds(*condition, context_.subplans(), &read);
    }
    // As in PostgreSQL, an action runs once if nothing names the table's rows.
    const bool reads_table = !may_skip_table || std::ranges::any_of(own->ids, [&read](uint32_t id) {
      return read.contains(id);
    });
    if (reads_table) rows.node = CrossJoin(std::move(own), std::move(rows.node));
    if (condition != nullptr)
      rows.node = plan::MakeFilter(std::move(rows.node), std::move(condition));
    if (update == nullptr || !reads_table) return rows;
    TargetBinder targets(context_);
    HELIOS_TRY(SetListBinder(context_, targets, target, rows.ids, scope)
                   .Bind(update->assignments, &rows.node, set));
    return rows;
  }

  static NodePtr CrossJoin(NodePtr left, NodePtr right) {
    auto join = std::make_unique<plan::JoinNode>();
    join->ids = left->ids;
    join->ids.insert(join->ids.end(), right->ids.begin(), right->ids.end());
    join->children.push_back(std::move(left));
    join->children.push_back(std::move(right));
    return join;
  }

  Result<RuleStep> BindAction(const Rule& rule, const catalog::Definition& stored) {
    const int depth = context_.needs().view_depth();
    HELIOS_TRY(ast::StatementPtr tree, LoadAction(stored, context_.planner().snapshot, table_));
    auto* const returning = PartsOf(*tree).returning;
    if (returning != nullptr && write_.returning->empty()) returning->clear();
    RuleStep step;
    step.is_counted = is_replaced_ && rule.is_instead &&
                      (write_.returning->empty() ? tree->kind == statement_.kind
                                                 : returning != nullptr && !returning->empty());
    HELIOS_TRY(RuleColumns used, ColumnsOfCondition(context_, rule));
    used.merge(JoinWithRuleRows(context_.snapshot(), table_, depth, *tree));
    Assignments set;
    HELIOS_TRY(RuleRows all, BindRows(used, used.empty(), &set));
    HELIOS_TRY(BoundQuery rows, RowsOfRule(context_, rule, std::move(all), used));

    CteScope ctes;
    CteEntry& entry = ctes.entries.emplace_back();
    const ast::CommonTable unnamed;
    HELIOS_TRY(NameCteColumns(context_, unnamed, rows.columns, &entry));
    entry.name = RuleRowsName(depth);
    entry.definition = &unnamed;
    entry.index = context_.plan().cte_count++;
    for (size_t i = 0; i < entry.column_names.size(); ++i)
      entry.column_names[i] = RuleColumnName(i);
    const ast::Statement& action = context_.Keep(std::move(tree));
    HELIOS_TRY(step.query, InRule(context_, table_, [&] {
                 const auto* const select = ast::TryAs<ast::SelectStatement>(&action);
                 return select != nullptr ? BindQuery(context_, *select, nullptr, &ctes)
                                          : BindDml(context_, action, nullptr, &ctes);
               }));
    step.query.node = WithBody(std::move(step.query.node), std::move(rows.node), entry.index,
                               /*writes=*/false, /*is_first=*/false);
    return step;
  }

  // The last step that counts is the query. The others run before and after it, in their order.
  BoundQuery Combine() {
    if (std::ranges::none_of(steps_, &RuleStep::is_counted)) {
      RuleStep& nothing = steps_.emplace_back();
      nothing.query.node = std::make_unique<plan::ValuesNode>();
      nothing.is_counted = true;
    }
    size_t main = steps_.size() - 1;
    while (!steps_[main].is_counted) --main;
    BoundQuery query = std::move(steps_[main].query);
    const auto add = [&](size_t i) {
      query.node = WithBody(std::move(query.node), std::move(steps_[i].query.node),
                            context_.plan().cte_count++, /*writes=*/true, i < main);
    };
    for (size_t i = main + 1; i < steps_.size(); ++i) add(i);
    for (size_t i = main; i-- > 0;) add(i);
    return query;
  }

  // The statement's RETURNING, over what the action returns as the table's row.
  Result<BoundQuery> BindReturning(BoundQuery action) {
    HELIOS_TRY(CheckRuleReturning(context_, table_, action));
    QueryScope& scope = context_.NewScope(parent_, ctes_);
    scope.clause = Clause::kReturning;
    ScopeRelation* const row = AddRowOf(
        context_, scope, *write_.alias == nullptr ? table_.name : (*write_.alias)->name, table_);
    auto shown = std::make_unique<plan::ProjectNode>();
    for (size_t i = 0; i < row->columns.size(); ++i) {
      row->column_numbers.push_back(table_.FindColumn(row->columns[i].name)->number);
      shown->ids.push_back(row->columns[i].id);
      shown->expressions.push_back(context_.columns().Make(action.columns[i].id));
    }
    shown->children.push_back(std::move(action.node));
    std::vector<TargetEntry> targets;
    HELIOS_TRY(TargetListBinder(context_, scope).Bind(*write_.returning, &targets));
    BoundQuery query;
    auto project = std::make_unique<plan::ProjectNode>();
    for (TargetEntry& target : targets) {
      HELIOS_TRY(ExprPtr value, context_.types().ResolveUnknown(std::move(target.expr)));
      project->ids.push_back(context_.columns().Add(target.name, value->type));
      project->expressions.push_back(std::move(value));
      query.columns.push_back({target.name, project->ids.back()});
    }
    project->children.push_back(std::move(shown));
    query.node = std::move(project);
    return query;
  }

  BindContext& context_;
  const ast::Statement& statement_;
  const WriteParts write_;
  const catalog::Table& table_;
  QueryScope* const parent_;
  CteScope* const ctes_;
  bool is_replaced_ = false;  // An INSTEAD rule has no condition.
  std::vector<RuleStep> steps_;
  std::set<Oid> written_;  // By the steps so far. Partitions count as their root.
};

// In PostgreSQL, the actions of foreign keys fire rules. Here they would pass them by.
Status RefuseRulesBelow(BindContext& context, const catalog::Table& parent, Rule::Event event,
                        std::set<std::pair<Oid, Rule::Event>>* seen) {
  if (event == Rule::Event::kInsert || !seen->emplace(parent.oid, event).second)
    return Status::Ok();
  for (const Oid oid : parent.referenced_by) {
    const catalog::Table* const child = context.snapshot().FindTable(oid);
    if (child == nullptr) continue;
    for (const catalog::Constraint& key : child->constraints) {
      const auto action = event == Rule::Event::kDelete ? key.on_delete : key.on_update;
      using Action = std::remove_const_t<decltype(action)>;
      if (key.referenced_table != parent.oid || action == Action::kNoAction ||
          action == Action::kRestrict)
        continue;
      const auto lock = std::ranges::find(context.plan().locks, oid, &plan::TableLockNeed::object);
      if (lock == context.plan().locks.end() || lock->mode < hidb::TableLockMode::kRowExclusive)
        continue;  // The key does not change.
      const Rule::Event caused = action == Action::kCascade ? event : Rule::Event::kUpdate;
      if (!RulesThatFire(context, *child, caused).empty())
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("foreign key \"{}\" cannot change table \"{}\", which has rules", key.name,
                     child->name);
      HELIOS_TRY(RefuseRulesBelow(context, *child, caused, seen));
    }
  }
  return Status::Ok();
}

Result<BoundQuery> BindWithRules(BindContext& context, const ast::Statement& statement,
                                 const catalog::Table& table, Rule::Event event, QueryScope* parent,
                                 CteScope* ctes) {
  const auto has = [&](Rule::Event one) { return !RulesThatFire(context, table, one).empty(); };
  const bool has_upsert_rules = has(Rule::Event::kInsert) || has(Rule::Event::kUpdate);
  if (statement.kind == ast::StatementKind::kMerge &&
      (has_upsert_rules || has(Rule::Event::kDelete)))
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot execute MERGE on relation \"{}\"", table.name)
        .Detail("MERGE is not supported for relations with rules.");
  const auto* const insert = ast::TryAs<ast::InsertStatement>(&statement);
  if (insert != nullptr && insert->on_conflict != nullptr && has_upsert_rules)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "INSERT with ON CONFLICT clause cannot be used with table that has INSERT or UPDATE "
            "rules");
  if (!has(event)) return DmlBinder(context, parent, ctes).Bind(statement);
  if (context.needs().view_depth() > kRuleDepthMax)
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("infinite recursion detected in rules for relation \"{}\"", table.name);
  ast::StatementPtr copy = ast::Clone(statement);
  const std::unique_ptr<ast::WithClause> clause = std::move(*PartsOf(*copy).with);
  WithBinder with(context, parent, ctes);
  HELIOS_TRY(with.Bind(clause.get()));
  HELIOS_TRY(BoundQuery query, RuleBinder(context, *copy, table, parent, with.ctes())
                                   .Bind(RulesThatFire(context, table, event)));
  query.node = with.Wrap(std::move(query.node));
  context.Keep(std::move(copy));
  return query;
}

}  // namespace

Result<BoundQuery> BindDml(BindContext& context, const ast::Statement& statement,
                           QueryScope* parent, CteScope* ctes) {
  context.plan().writes = true;
  const catalog::Table* table = nullptr;
  if (!context.snapshot().UsersOf(catalog::kPgRewrite).empty()) {
    // The parts are only looked at.
    if (const auto* name = PartsOf(const_cast<ast::Statement&>(statement)).relation) {
      const Result<FoundTable> found = FindTable(context, *name);
      if (found.ok()) table = dynamic_cast<const catalog::Table*>(found->object);
    }
  }
  if (table == nullptr) return DmlBinder(context, parent, ctes).Bind(statement);
  Rule::Event event = Rule::Event::kDelete;
  if (statement.kind == ast::StatementKind::kInsert) event = Rule::Event::kInsert;
  if (statement.kind == ast::StatementKind::kUpdate) event = Rule::Event::kUpdate;
  HELIOS_TRY(BoundQuery query, BindWithRules(context, statement, *table, event, parent, ctes));
  std::set<std::pair<Oid, Rule::Event>> seen;
  HELIOS_TRY(RefuseRulesBelow(context, *table, event, &seen));
  return query;
}

}  // namespace helios::sql::binder
