#include "sql/dialect/mysql/joined_writes.h"

#include "sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

constexpr char kChanges[] = "(changes)", kRow[] = "(row)";

const std::string& NameOf(const ast::FromTable& table) {
  return table.alias == nullptr ? table.relation.name : table.alias->name;
}

ast::ExprPtr MakeColumn(std::string table, std::string column, int location) {
  auto ref = Make<ast::ColumnRef>(location);
  ref->names = {std::move(table), std::move(column)};
  return ref;
}

// The place of the table in the tree; null: it is not there.
ast::FromPtr* FindTable(ast::FromPtr& item, std::string_view name) {
  if (const auto* const table = ast::TryAs<ast::FromTable>(item.get())) {
    return NameOf(*table) == name ? &item : nullptr;
  }
  auto* const join = ast::TryAs<ast::FromJoin>(item.get());
  if (join == nullptr) return nullptr;
  ast::FromPtr* const left = FindTable(join->left, name);
  return left != nullptr ? left : FindTable(join->right, name);
}
ast::FromPtr* FindTable(std::vector<ast::FromPtr>& from, std::string_view name) {
  for (ast::FromPtr& item : from) {
    if (ast::FromPtr* const found = FindTable(item, name)) return found;
  }
  return nullptr;
}

const ast::FromTable* RequireTable(Parser& parser, std::vector<ast::FromPtr>& from,
                                   const std::string& name, int location) {
  const ast::FromPtr* const found = FindTable(from, name);
  if (found != nullptr) return &ast::As<ast::FromTable>(**found);
  parser.Fail(Error(ErrorCode::kUndefinedTable)
                  .Message("Unknown table '{}' in MULTI DELETE or UPDATE", name)
                  .Position(location + 1)
                  .ToStatus());
  return nullptr;
}

// Whether the join is the same as its tables in a list with all conditions in WHERE.
bool IsPlain(const ast::FromItem& item) {
  const auto* const join = ast::TryAs<ast::FromJoin>(&item);
  if (join == nullptr) return true;
  return join->join == ast::JoinKind::kInner && !join->natural && join->using_columns.empty() &&
         IsPlain(*join->left) && IsPlain(*join->right);
}

void AddCondition(ast::ExprPtr condition, int location, ast::ExprPtr* where) {
  if (condition == nullptr) return;
  *where = *where == nullptr ? std::move(condition)
                             : dialect::MakeBoolean(ast::BooleanOp::kAnd, std::move(*where),
                                                    std::move(condition), location);
}

void Flatten(ast::FromPtr item, std::vector<ast::FromPtr>* tables, int location,
             ast::ExprPtr* where) {
  auto* const join = ast::TryAs<ast::FromJoin>(item.get());
  if (join == nullptr) {
    tables->push_back(std::move(item));
    return;
  }
  AddCondition(std::move(join->on), location, where);
  Flatten(std::move(join->left), tables, location, where);
  Flatten(std::move(join->right), tables, location, where);
}

// The join gives each row's key and new values, and the table is joined with that.
void UpdateFromChanges(std::vector<ast::FromPtr> from, const std::string& table, int location,
                       ast::UpdateStatement* update) {
  auto select = Make<ast::SelectStatement>(location);
  const auto add = [&](ast::ExprPtr value, std::string name) {
    ast::TargetItem& item = select->targets.emplace_back();
    item.expr = std::move(value);
    item.name = std::move(name);
  };
  add(MakeColumn(table, "ctid", location), kRow);
  for (ast::Assignment& assignment : update->assignments) {
    if (assignment.value->kind == ast::ExprKind::kDefault) continue;
    std::string name = fmt::format("({})", select->targets.size());
    ast::ExprPtr changed = MakeColumn(kChanges, name, assignment.value->location);
    add(std::exchange(assignment.value, std::move(changed)), std::move(name));
  }
  select->from = std::move(from);
  select->where = std::move(update->where);
  auto changes = Make<ast::FromSubquery>(location);
  changes->query = std::move(select);
  changes->alias = std::make_unique<ast::Alias>();
  changes->alias->name = kChanges;
  update->from.push_back(std::move(changes));
  update->where = dialect::MakeOperator({"="}, MakeColumn(table, "ctid", location),
                                        MakeColumn(kChanges, kRow, location), location);
}

}  // namespace

bool IsOneTable(const std::vector<ast::FromPtr>& from) {
  return from.size() == 1 && from[0]->kind == ast::FromKind::kTable;
}

void UpdateJoined(Parser& parser, std::vector<ast::FromPtr> from, const std::string& table,
                  int location, ast::UpdateStatement* update) {
  const ast::FromTable* const target = RequireTable(parser, from, table, location);
  if (target == nullptr) return;
  update->relation = target->relation;
  update->alias = std::make_unique<ast::Alias>();
  update->alias->name = table;
  const bool is_plain =
      std::ranges::all_of(from, [](const ast::FromPtr& item) { return IsPlain(*item); });
  if (!is_plain) {
    UpdateFromChanges(std::move(from), table, location, update);
    return;
  }
  std::vector<ast::FromPtr> tables;
  ast::ExprPtr where;
  for (ast::FromPtr& item : from) Flatten(std::move(item), &tables, location, &where);
  AddCondition(std::move(update->where), location, &where);
  std::erase_if(tables, [&](const ast::FromPtr& item) {
    const auto* const other = ast::TryAs<ast::FromTable>(item.get());
    return other != nullptr && NameOf(*other) == table;
  });
  update->where = std::move(where);
  update->from = std::move(tables);
}

ast::StatementPtr DeleteJoined(Parser& parser, std::vector<ast::FromPtr> from, ast::ExprPtr where,
                               const ast::NameList& tables, int location) {
  // The keys of all rows first: a table that has lost its rows would take others out of the join.
  auto chosen = Make<ast::SelectStatement>(location);
  std::vector<std::unique_ptr<ast::DeleteStatement>> deletes;
  for (const std::string& name : tables) {
    const ast::FromTable* const table = RequireTable(parser, from, name, location);
    if (table == nullptr) return Make<ast::DeleteStatement>(location);
    ast::TargetItem& key = chosen->targets.emplace_back();
    key.expr = MakeColumn(name, "ctid", location);
    key.name = fmt::format("({})", chosen->targets.size());
    auto rows = Make<ast::SelectStatement>(location);
    rows->targets.emplace_back().expr = MakeColumn(kChanges, key.name, location);
    auto changes = Make<ast::FromTable>(location);
    changes->relation.name = kChanges;
    rows->from.push_back(std::move(changes));
    auto is_chosen = Make<ast::Subquery>(location);
    is_chosen->subquery_kind = ast::SubqueryKind::kAny;
    is_chosen->left = MakeColumn(name, "ctid", location);
    is_chosen->query = std::move(rows);
    std::unique_ptr<ast::DeleteStatement>& part =
        deletes.emplace_back(Make<ast::DeleteStatement>(location));
    part->relation = table->relation;
    part->alias = std::make_unique<ast::Alias>();
    part->alias->name = name;
    part->where = std::move(is_chosen);
  }
  chosen->from = std::move(from);
  chosen->where = std::move(where);
  auto with = std::make_unique<ast::WithClause>();
  const auto add = [&](std::string name, ast::StatementPtr query) {
    ast::CommonTable& table = with->tables.emplace_back();
    table.name = std::move(name);
    table.query = std::move(query);
    table.materialize = ast::CteMaterialize::kAlways;
  };
  add(kChanges, std::move(chosen));
  std::unique_ptr<ast::DeleteStatement> last = std::move(deletes.back());
  deletes.pop_back();
  for (size_t i = 0; i < deletes.size(); ++i) {
    add(fmt::format("(delete {})", i), std::move(deletes[i]));
  }
  last->with = std::move(with);
  return last;
}

}  // namespace helios::sql::mysql
