// INSERT, UPDATE, DELETE and MERGE.
//
// An UPDATE or DELETE that has FROM, or shows old values, takes two steps in one statement. A query
// chooses the rows, and carries their keys and all values that are needed. The table is then joined
// with that query by the keys.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/statements/readers.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/dml.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

constexpr char kChosenAlias[] = "(chosen)", kRowKey[] = "(row)";

struct Output {
  std::vector<ast::TargetItem> items;
  std::unique_ptr<ast::InsertStatement> into;  // Without its source.
};

// What UPDATE and DELETE have in common.
struct Change {
  std::unique_ptr<ast::WithClause> with;
  ast::ExprPtr top;
  ast::RelationName target;
  ast::LockWait wait = ast::LockWait::kBlock;
  std::vector<ast::Assignment> assignments;
  Output output;
  std::vector<ast::FromPtr> from;
  ast::ExprPtr where;
};

ast::RelationName ReadTarget(Parser& parser, ast::LockWait* wait = nullptr) {
  ast::RelationName target = ReadTableName(parser);
  target.persistence = ast::Persistence::kPermanent;
  const auto lock = ReadTableHints(parser, &target, /*is_written=*/true);
  if (lock.has_value() && wait != nullptr) *wait = lock->wait;
  return target;
}

std::vector<ast::AssignmentTarget> ReadColumnList(Parser& parser) {
  std::vector<ast::AssignmentTarget> columns;
  if (!parser.Is(Word::kLeftParen) || parser.IsAhead(Word::kSelect)) return columns;
  ReadListInParentheses(parser, [&] {
    const int location = parser.location();
    columns.push_back({.name = parser.ReadNames().back(), .location = location});
  });
  return columns;
}

Output ReadOutput(Parser& parser) {
  Output output;
  if (!parser.Take("output")) return output;
  ast::SelectStatement list;
  ReadList(parser, [&] { parser.syntax().hooks.read_target(parser, &list); });
  output.items = std::move(list.targets);
  if (!parser.Take(Word::kInto)) return output;
  output.into = Make<ast::InsertStatement>(parser.location());
  output.into->relation = ReadTarget(parser);
  output.into->columns = ReadColumnList(parser);
  if (parser.Is("output")) parser.Refuse("a second OUTPUT clause");
  return output;
}

// The statement, whose rows go where OUTPUT INTO says.
ast::StatementPtr WithOutput(ast::StatementPtr write, std::unique_ptr<ast::InsertStatement> into) {
  if (into == nullptr) return write;
  into->with = std::make_unique<ast::WithClause>();
  ast::CommonTable& rows = into->with->tables.emplace_back();
  rows.name = "(output)";
  rows.query = std::move(write);
  auto table = Make<ast::FromTable>(into->location);
  table->relation.name = rows.name;
  into->source = warehouse::SelectAllOf(std::move(table));
  return into;
}

ast::StatementPtr ReadInsert(Parser& parser, std::unique_ptr<ast::WithClause> with) {
  auto insert = Make<ast::InsertStatement>(parser.location());
  insert->with = std::move(with);
  ast::ExprPtr top = ReadTop(parser);
  parser.Take(Word::kInto);
  insert->relation = ReadTarget(parser);
  insert->alias = warehouse::MakeAlias("inserted");
  insert->columns = ReadColumnList(parser);
  Output output = ReadOutput(parser);
  insert->returning = std::move(output.items);
  if (IsAnyOf(parser, {"exec", "execute"})) {
    if (top != nullptr || insert->with != nullptr || !insert->returning.empty()) {
      parser.Refuse("INSERT with EXECUTE and with TOP, WITH or OUTPUT");
    }
    ReaderOf(parser).inserts_results = true;
    return insert;
  }
  if (!parser.Take(Word::kDefault, Word::kValues)) {
    insert->source = parser.Is(Word::kValues) ? ReadRows(parser) : ReadQuery(parser);
    if (top != nullptr) {
      insert->source = SelectFrom(std::move(insert->source));
      insert->source->limit = std::move(top);
    }
  }
  return WithOutput(std::move(insert), std::move(output.into));
}

std::vector<ast::Assignment> ReadAssignments(Parser& parser) {
  std::vector<ast::Assignment> assignments;
  parser.Expect(Word::kSet);
  ReadList(parser, [&] {
    if (parser.Is(TokenKind::kVariable)) parser.Refuse("UPDATE that assigns a variable");
    const int location = parser.location();
    const ast::NameList names = parser.ReadNames();
    ast::Assignment& assignment = assignments.emplace_back();
    assignment.targets.push_back({.name = names.back(), .location = location});
    const auto first = names.size() > 2 ? names.end() - 2 : names.begin();
    assignment.value = ReadAssigned(parser, MakeColumn({first, names.end()}, location));
  });
  return assignments;
}

// --- UPDATE and DELETE

void CollectTables(ast::FromItem& item, std::vector<ast::FromTable*>* tables) {
  if (auto* const table = ast::TryAs<ast::FromTable>(&item)) tables->push_back(table);
  if (auto* const join = ast::TryAs<ast::FromJoin>(&item)) {
    CollectTables(*join->left, tables);
    CollectTables(*join->right, tables);
  }
}

const std::string& ShownName(const ast::FromTable& table) {
  return table.alias != nullptr ? table.alias->name : table.relation.name;
}

// The table of FROM that changes. It is added if FROM lacks it.
const ast::FromTable& FindTarget(Parser& parser, Change* change) {
  const ast::RelationName& target = change->target;
  std::vector<ast::FromTable*> tables, named;
  for (const ast::FromPtr& item : change->from) CollectTables(*item, &tables);
  for (ast::FromTable* const table : tables) {
    const std::string& schema = table->relation.schema;
    if (!target.schema.empty() && !schema.empty() && !EqualsIgnoringCase(schema, target.schema)) {
      continue;
    }
    if (EqualsIgnoringCase(ShownName(*table), target.name)) return *table;
    if (EqualsIgnoringCase(table->relation.name, target.name)) named.push_back(table);
  }
  if (named.size() > 1) {
    FailWith(parser, 8154, fmt::format("The table '{}' is ambiguous.", target.name),
             target.location);
  }
  if (!named.empty()) return *named[0];
  auto table = Make<ast::FromTable>(target.location);
  table->relation = target;
  return ast::As<ast::FromTable>(*change->from.emplace_back(std::move(table)));
}

ast::CommonTable* FindCommonTable(const Change& change, const ast::RelationName& name) {
  if (change.with == nullptr || !name.schema.empty()) return nullptr;
  const auto found = std::ranges::find_if(change.with->tables, [&](const ast::CommonTable& table) {
    return EqualsIgnoringCase(table.name, name.name);
  });
  return found == change.with->tables.end() ? nullptr : &*found;
}

// Lets a query of WITH give the keys of its table's rows. The result is that table.
ast::RelationName OpenCommonTable(Parser& parser, ast::CommonTable* common, Change* change) {
  auto& query = ast::As<ast::SelectStatement>(*common->query);
  const auto* const table =
      query.from.size() == 1 ? ast::TryAs<ast::FromTable>(query.from[0].get()) : nullptr;
  if (table == nullptr || query.distinct || !query.group_by.empty() || !common->columns.empty()) {
    parser.Refuse("a change through a query of WITH that is more than one table's rows",
                  common->location);
    return {};
  }
  for (ast::Assignment& assignment : change->assignments) {
    std::string& name = assignment.targets[0].name;
    const auto item = std::ranges::find_if(query.targets, [&name](const ast::TargetItem& one) {
      return EqualsIgnoringCase(one.name, name);
    });
    if (item == query.targets.end()) continue;
    const auto* const column = ast::TryAs<ast::ColumnRef>(item->expr.get());
    if (column == nullptr) parser.Refuse("a change of a computed column", item->location);
    if (column != nullptr) name = column->names.back();
  }
  query.targets.push_back({MakeColumn({"ctid"}, -1), kRowKey});
  return table->relation;
}

// Whether the column is of `inserted` or `deleted`.
bool IsOfRow(const ast::ColumnRef& column, std::string_view row) {
  return column.names.size() == (column.star ? 1 : 2) && EqualsIgnoringCase(column.names[0], row);
}

// Whether OUTPUT shows more than the row that RETURNING has.
bool ShowsOthers(const Output& output, std::string_view row) {
  return std::ranges::any_of(output.items, [row](const ast::TargetItem& item) {
    return !ast::WalkExprs(*item.expr, [row](const ast::Expr& part) {
      const auto* const column = ast::TryAs<ast::ColumnRef>(&part);
      return column != nullptr && !IsOfRow(*column, row) ? ast::WalkStep::kStop
                                                         : ast::WalkStep::kDescend;
    });
  });
}

// `replace` gives what stands for a column of OUTPUT, or null after it has changed the column.
template <typename Replace>
void ReplaceOutputColumns(Output* output, const Replace& replace) {
  for (ast::TargetItem& item : output->items) {
    // The root is not replaced, so the item gets one above it.
    ast::ExprPtr root = MakeCall({""}, -1, std::move(item.expr));
    ast::ReplaceExprs(root, [&replace](ast::Expr& part) -> ast::ExprPtr {
      auto* const column = ast::TryAs<ast::ColumnRef>(&part);
      return column == nullptr ? nullptr : replace(*column);
    });
    item.expr = std::move(ast::As<ast::FunctionCall>(*root).args[0]);
  }
}

// Moves all that the change reads into the query that chooses its rows. `row`: what OUTPUT calls
// the row that RETURNING has.
void ChooseRowsFirst(Parser& parser, std::string_view row, Change* change) {
  const int location = change->target.location;
  const ast::FromTable& table = FindTarget(parser, change);
  const std::string shown = ShownName(table);
  ast::CommonTable* const common = FindCommonTable(*change, table.relation);
  change->target = common == nullptr ? table.relation : OpenCommonTable(parser, common, change);
  auto chosen = Make<ast::SelectStatement>(location);
  const auto carry = [&](ast::ExprPtr value) {
    const std::string name = fmt::format("({})", chosen->targets.size());
    chosen->targets.push_back({std::move(value), name});
    return MakeColumn({kChosenAlias, name}, location);
  };
  ast::ExprPtr key = carry(MakeColumn({shown, common == nullptr ? "ctid" : kRowKey}, location));
  for (ast::Assignment& assignment : change->assignments) {
    const ast::ExprKind kind = assignment.value->kind;
    if (kind == ast::ExprKind::kDefault || kind == ast::ExprKind::kConstant) continue;
    assignment.value = carry(std::move(assignment.value));
  }
  ReplaceOutputColumns(&change->output, [&](ast::ColumnRef& column) -> ast::ExprPtr {
    if (IsOfRow(column, row)) {
      column.names[0] = kTargetAlias;
      return nullptr;
    }
    if (IsOfRow(column, "deleted")) column.names[0] = shown;
    if (!column.star) return carry(ast::Clone(column));
    if (column.names.empty()) return nullptr;
    auto fields = Make<ast::Indirection>(location);
    fields->operand = carry(MakeColumn(column.names, location));
    fields->steps.emplace_back().step = ast::IndirectionKind::kStar;
    return fields;
  });
  chosen->from = std::exchange(change->from, {});
  chosen->where = std::move(change->where);
  chosen->limit = std::move(change->top);
  for (ast::LockingClause& lock : std::exchange(ReaderOf(parser).locks, {})) {
    chosen->locking.push_back(std::move(lock));
  }
  if (change->wait != ast::LockWait::kBlock) {
    chosen->locking.push_back({.strength = ast::LockStrength::kUpdate, .wait = change->wait});
    chosen->locking.back().tables.push_back({.name = shown});
  }
  change->from.push_back(
      warehouse::MakeItem(std::move(chosen), warehouse::MakeAlias(kChosenAlias)));
  change->where =
      MakeOperator({"="}, MakeColumn({kTargetAlias, "ctid"}, location), std::move(key), location);
}

template <typename Statement>
void FillChange(Parser& parser, std::string_view row, Change* change, Statement* statement) {
  change->output = ReadOutput(parser);
  if (parser.Take(Word::kFrom)) change->from = ReadFromList(parser);
  if (parser.Take(Word::kWhere)) {
    if (parser.Is(Word::kCurrent)) parser.Refuse("WHERE CURRENT OF");
    change->where = ReadExpr(parser);
  }
  if (parser.has_failed()) return;
  if (!change->from.empty() || change->wait != ast::LockWait::kBlock ||
      ShowsOthers(change->output, row) || FindCommonTable(*change, change->target) != nullptr) {
    ChooseRowsFirst(parser, row, change);
    statement->alias = warehouse::MakeAlias(kTargetAlias);
  } else {
    ReplaceOutputColumns(&change->output, [change](ast::ColumnRef& column) -> ast::ExprPtr {
      column.names[0] = change->target.name;
      return nullptr;
    });
  }
  statement->with = std::move(change->with);
  statement->relation = change->target;
  statement->where = std::move(change->where);
  statement->chosen.limit = std::move(change->top);
  statement->returning = std::move(change->output.items);
}

ast::StatementPtr ReadChange(Parser& parser, bool deletes, std::unique_ptr<ast::WithClause> with) {
  const int location = parser.location();
  Change change;
  change.with = std::move(with);
  change.top = ReadTop(parser);
  if (change.top != nullptr && parser.Is("percent")) parser.Refuse("a change of TOP PERCENT");
  if (deletes) parser.Take(Word::kFrom);
  change.target = ReadTarget(parser, &change.wait);
  if (deletes) {
    auto statement = Make<ast::DeleteStatement>(location);
    FillChange(parser, "deleted", &change, statement.get());
    statement->using_items = std::move(change.from);
    return WithOutput(std::move(statement), std::move(change.output.into));
  }
  auto statement = Make<ast::UpdateStatement>(location);
  change.assignments = ReadAssignments(parser);
  FillChange(parser, "inserted", &change, statement.get());
  statement->assignments = std::move(change.assignments);
  statement->from = std::move(change.from);
  return WithOutput(std::move(statement), std::move(change.output.into));
}

// --- MERGE

ast::MergeWhen ReadMergeWhen(Parser& parser) {
  ast::MergeWhen when;
  when.matched = !parser.Take(Word::kNot);
  parser.Expect("matched");
  if (!when.matched && parser.Take(Word::kBy) && !parser.Take("target")) {
    parser.Expect("source");
    when.matched = when.by_source = true;
  }
  if (parser.Take(Word::kAnd)) when.condition = ReadExpr(parser);
  parser.Expect(Word::kThen);
  if (when.matched) {
    when.action =
        parser.Take(Word::kDelete) ? ast::MergeAction::kDelete : ast::MergeAction::kUpdate;
    if (when.action == ast::MergeAction::kDelete) return when;
    parser.Expect(Word::kUpdate);
    when.assignments = ReadAssignments(parser);
    return when;
  }
  parser.Expect(Word::kInsert);
  when.action = ast::MergeAction::kInsert;
  when.columns = ReadColumnList(parser);
  if (parser.Take(Word::kDefault, Word::kValues)) return when;
  parser.Expect(Word::kValues);
  ReadListInParentheses(parser, [&] { when.values.push_back(ReadExpr(parser)); });
  return when;
}

ast::StatementPtr ReadMerge(Parser& parser, std::unique_ptr<ast::WithClause> with) {
  auto merge = Make<ast::MergeStatement>(parser.location());
  merge->with = std::move(with);
  if (parser.Is(Word::kTop)) parser.Refuse("MERGE with TOP");
  parser.Take(Word::kInto);
  merge->relation = ReadTarget(parser);
  merge->alias = ReadAlias(parser);
  parser.Expect(Word::kUsing);
  merge->source = ReadJoinedTable(parser);
  parser.Expect(Word::kOn);
  merge->on = ReadExpr(parser);
  do {
    parser.Expect(Word::kWhen);
    merge->whens.push_back(ReadMergeWhen(parser));
  } while (parser.Is(Word::kWhen));
  if (parser.Is("output")) parser.Refuse("MERGE with OUTPUT");
  return merge;
}

}  // namespace

ast::StatementPtr ReadWrite(Parser& parser, std::unique_ptr<ast::WithClause> with) {
  const Word word = parser.token().word;
  parser.Advance();
  if (word == Word::kInsert) return ReadInsert(parser, std::move(with));
  if (word == Word::kMerge) return ReadMerge(parser, std::move(with));
  return ReadChange(parser, word == Word::kDelete, std::move(with));
}

}  // namespace helios::sql::dialect::tsql
