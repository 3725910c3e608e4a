#include "dialect/mysql/parser/joined_writes.h"

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/catalog/objects.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

constexpr char kChanges[] = "(changes)";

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

Status UnknownTable(const std::string& name, int location) {
  return Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownListedTable)
      .Message("Unknown table '{}' in MULTI DELETE or UPDATE", name)
      .Position(location + 1);
}

ast::FromPtr MakeChanges(int location) {
  auto changes = Make<ast::FromTable>(location);
  changes->relation.name = kChanges;
  return changes;
}

void AddCommonTable(std::string name, ast::StatementPtr query,
                    std::unique_ptr<ast::WithClause>* with) {
  if (*with == nullptr) *with = std::make_unique<ast::WithClause>();
  ast::CommonTable& table = (*with)->tables.emplace_back();
  table.name = std::move(name);
  table.query = std::move(query);
  table.materialize = ast::CteMaterialize::kAlways;
}

// Adds the names of the item's tables that have the column.
void FindOwners(const ast::FromItem& item, const std::string& column,
                const catalog::CatalogTypeLookup& lookup, ast::NameList* owners) {
  if (const auto* const join = ast::TryAs<ast::FromJoin>(&item)) {
    FindOwners(*join->left, column, lookup, owners);
    FindOwners(*join->right, column, lookup, owners);
  }
  const auto* const from = ast::TryAs<ast::FromTable>(&item);
  if (from == nullptr) return;
  const catalog::Table* const table = TableNamed(from->relation, lookup);
  if (table == nullptr) return;
  const bool has_it = std::ranges::any_of(table->columns, [&](const catalog::Column& own) {
    return !own.dropped && EqualsIgnoringCase(own.name, column);
  });
  if (has_it) owners->push_back(NameOf(*from));
}

// Gives each assignment its table.
Status NameTables(const catalog::CatalogTypeLookup& lookup, ast::UpdateStatement* update) {
  for (size_t i = 0; i < update->assignments.size(); ++i) {
    std::string& table = update->assigned_tables[i];
    const ast::AssignmentTarget& column = update->assignments[i].targets[0];
    if (table.empty()) {
      ast::NameList owners;
      for (const ast::FromPtr& item : update->from) FindOwners(*item, column.name, lookup, &owners);
      if (owners.size() > 1) {
        return Error(ErrorCode::kAmbiguousColumn, ErrorReason::kAmbiguousColumn)
            .Message("column reference \"{}\" is ambiguous", column.name);
      }
      if (owners.empty()) {
        return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
            .Message("column \"{}\" does not exist", column.name);
      }
      table = owners[0];
    }
    if (FindTable(update->from, table) == nullptr) return UnknownTable(table, column.location);
  }
  return Status::Ok();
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

std::unique_ptr<ast::UpdateStatement> MakeUpdate(ast::UpdateStatement& joined,
                                                 const std::string& table) {
  auto update = Make<ast::UpdateStatement>(joined.location);
  update->relation = ast::As<ast::FromTable>(**FindTable(joined.from, table)).relation;
  update->alias = std::make_unique<ast::Alias>();
  update->alias->name = table;
  update->is_lenient = joined.is_lenient;
  return update;
}

// One table changes, and the others stand in FROM.
ast::StatementPtr UpdateFromList(ast::UpdateStatement& joined) {
  const std::string& table = joined.assigned_tables[0];
  std::unique_ptr<ast::UpdateStatement> update = MakeUpdate(joined, table);
  for (ast::FromPtr& item : joined.from) {
    Flatten(std::move(item), &update->from, joined.location, &update->where);
  }
  AddCondition(std::move(joined.where), joined.location, &update->where);
  std::erase_if(update->from, [&](const ast::FromPtr& item) {
    const auto* const other = ast::TryAs<ast::FromTable>(item.get());
    return other != nullptr && NameOf(*other) == table;
  });
  update->assignments = std::move(joined.assignments);
  update->with = std::move(joined.with);
  return update;
}

// The join gives the keys of the rows and their new values, and each table is joined with that.
ast::StatementPtr UpdateFromChanges(ast::UpdateStatement& joined) {
  const int location = joined.location;
  auto select = Make<ast::SelectStatement>(location);
  const auto carry = [&](ast::ExprPtr value) {
    ast::TargetItem& item = select->targets.emplace_back();
    item.expr = std::move(value);
    item.name = fmt::format("({})", select->targets.size());
    return MakeColumn(kChanges, item.name, location);
  };
  std::map<std::string, std::unique_ptr<ast::UpdateStatement>> updates;
  for (size_t i = 0; i < joined.assignments.size(); ++i) {
    const std::string& table = joined.assigned_tables[i];
    std::unique_ptr<ast::UpdateStatement>& update = updates[table];
    if (update == nullptr) {
      update = MakeUpdate(joined, table);
      update->from.push_back(MakeChanges(location));
      update->where = dialect::MakeOperator({"="}, MakeColumn(table, "ctid", location),
                                            carry(MakeColumn(table, "ctid", location)), location);
    }
    ast::ExprPtr& value = update->assignments.emplace_back(std::move(joined.assignments[i])).value;
    if (value->kind != ast::ExprKind::kDefault && value->kind != ast::ExprKind::kConstant) {
      value = carry(std::move(value));
    }
  }
  select->from = std::move(joined.from);
  select->where = std::move(joined.where);
  std::unique_ptr<ast::UpdateStatement> first =
      std::move(updates.extract(joined.assigned_tables[0]).mapped());
  first->with = std::move(joined.with);
  AddCommonTable(kChanges, std::move(select), &first->with);
  for (auto& [table, update] : updates) {
    AddCommonTable(fmt::format("(update {})", table), std::move(update), &first->with);
  }
  return first;
}

}  // namespace

const catalog::Table* TableNamed(const ast::RelationName& name,
                                 const catalog::CatalogTypeLookup& lookup) {
  const catalog::Schema* const schema = lookup.SchemaNamed(name.schema);
  const catalog::Object* const object =
      schema == nullptr ? lookup.FindRelation(name.name)
                        : lookup.snapshot().FindRelation(schema->oid, name.name);
  return object == nullptr ? nullptr : lookup.snapshot().FindTable(object->oid);
}

const std::string& NameOf(const ast::FromTable& table) {
  return table.alias == nullptr ? table.relation.name : table.alias->name;
}

bool IsOneTable(const std::vector<ast::FromPtr>& from) {
  return from.size() == 1 && from[0]->kind == ast::FromKind::kTable;
}

Result<ast::StatementPtr> UpdateJoined(const ast::UpdateStatement& joined,
                                       const catalog::CatalogTypeLookup& lookup) {
  const ast::StatementPtr copy = ast::Clone(joined);
  auto& update = ast::As<ast::UpdateStatement>(*copy);
  HELIOS_TRY(NameTables(lookup, &update));
  const ast::NameList& tables = update.assigned_tables;
  const bool is_plain =
      std::ranges::count(tables, tables[0]) == std::ssize(tables) &&
      std::ranges::all_of(update.from, [](const ast::FromPtr& item) { return IsPlain(*item); });
  return is_plain ? UpdateFromList(update) : UpdateFromChanges(update);
}

ast::StatementPtr DeleteJoined(Parser& parser, std::vector<ast::FromPtr> from, ast::ExprPtr where,
                               const ast::NameList& tables, int location) {
  // The keys of all rows first: a table that has lost its rows would take others out of the join.
  auto chosen = Make<ast::SelectStatement>(location);
  std::vector<std::unique_ptr<ast::DeleteStatement>> deletes;
  for (const std::string& name : tables) {
    const ast::FromPtr* const table = FindTable(from, name);
    if (table == nullptr) {
      parser.Fail(UnknownTable(name, location));
      return Make<ast::DeleteStatement>(location);
    }
    ast::TargetItem& key = chosen->targets.emplace_back();
    key.expr = MakeColumn(name, "ctid", location);
    key.name = fmt::format("({})", chosen->targets.size());
    auto rows = Make<ast::SelectStatement>(location);
    rows->targets.emplace_back().expr = MakeColumn(kChanges, key.name, location);
    rows->from.push_back(MakeChanges(location));
    auto is_chosen = Make<ast::Subquery>(location);
    is_chosen->subquery_kind = ast::SubqueryKind::kAny;
    is_chosen->left = MakeColumn(name, "ctid", location);
    is_chosen->query = std::move(rows);
    std::unique_ptr<ast::DeleteStatement>& part =
        deletes.emplace_back(Make<ast::DeleteStatement>(location));
    part->relation = ast::As<ast::FromTable>(**table).relation;
    part->alias = std::make_unique<ast::Alias>();
    part->alias->name = name;
    part->where = std::move(is_chosen);
  }
  chosen->from = std::move(from);
  chosen->where = std::move(where);
  std::unique_ptr<ast::WithClause> with;
  AddCommonTable(kChanges, std::move(chosen), &with);
  std::unique_ptr<ast::DeleteStatement> last = std::move(deletes.back());
  deletes.pop_back();
  for (size_t i = 0; i < deletes.size(); ++i) {
    AddCommonTable(fmt::format("(delete {})", i), std::move(deletes[i]), &with);
  }
  last->with = std::move(with);
  return last;
}

}  // namespace helios::sql::mysql
