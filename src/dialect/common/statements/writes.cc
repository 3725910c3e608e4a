// INSERT, UPDATE, DELETE, MERGE and TRUNCATE.
//
// An INSERT that replaces rows is one statement: it deletes them in a query of WITH. So its source
// sees the table as it was, and no reader sees it empty.
#include <algorithm>
#include <utility>

#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/statements.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {

namespace {

using QueryPtr = std::unique_ptr<ast::SelectStatement>;
using InsertPtr = std::unique_ptr<ast::InsertStatement>;

// Names of queries in WITH. No name without quotes hides them, or is hidden by them.
constexpr char kSourceRows[] = "(source)";
constexpr char kInsertedRows[] = "(inserted)";

void AddToWith(std::unique_ptr<ast::WithClause>* with, std::string name, ast::StatementPtr query) {
  if (*with == nullptr) *with = std::make_unique<ast::WithClause>();
  ast::CommonTable& table = (*with)->tables.emplace_back();
  table.name = std::move(name);
  table.materialize = ast::CteMaterialize::kAlways;
  table.query = std::move(query);
}

ast::ExprPtr AllColumns(int location) {
  auto star = Make<ast::ColumnRef>(location);
  star->star = true;
  return star;
}

QueryPtr SelectOfWith(std::string name, ast::ExprPtr value) {
  auto select = Make<ast::SelectStatement>(value->location);
  auto table = Make<ast::FromTable>(value->location);
  table->relation.name = std::move(name);
  select->from.push_back(std::move(table));
  select->targets.emplace_back().expr = std::move(value);
  return select;
}

ast::ExprPtr CountRows(int location) {
  auto count = Make<ast::FunctionCall>(location);
  count->name = {"pg_catalog", "count"};
  count->star = true;
  return count;
}

ast::ExprPtr AsScalar(QueryPtr query) {
  auto scalar = Make<ast::Subquery>(query->location);
  scalar->subquery_kind = ast::SubqueryKind::kScalar;
  scalar->query = std::move(query);
  return scalar;
}

ast::ExprPtr IsNotTrue(const ast::Expr& condition) {
  auto either = Make<ast::Coalesce>(condition.location);
  either->args.push_back(ast::Clone(condition));
  either->args.push_back(MakeTruth(false, condition.location));
  return MakeNot(std::move(either), condition.location);
}

void AddCondition(ast::ExprPtr* all, ast::ExprPtr condition) {
  const int location = condition->location;
  *all = *all == nullptr
             ? std::move(condition)
             : MakeBoolean(ast::BooleanOp::kAnd, std::move(*all), std::move(condition), location);
}

// The name by which the statement knows its table.
template <typename Write>
const std::string& NameOfTarget(const Write& write) {
  return write.alias != nullptr ? write.alias->name : write.relation.name;
}

// `a`, or `t.a`.
ast::AssignmentTarget ReadTargetColumn(Parser& parser, const System& system,
                                       const std::string& table) {
  ast::AssignmentTarget target;
  target.location = parser.location();
  ast::NameList names = parser.ReadNames();
  if (names.size() > 1 && !IsSameName(system, names[names.size() - 2], table)) {
    parser.Refuse("an assignment to a field, or to a column of another table", target.location);
  }
  target.name = std::move(names.back());
  return target;
}

std::vector<ast::AssignmentTarget> ReadTargetColumns(Parser& parser, const System& system,
                                                     const std::string& table) {
  std::vector<ast::AssignmentTarget> columns;
  const bool is_query = parser.IsAhead(Word::kSelect) || parser.IsAhead(Word::kWith) ||
                        parser.IsAhead(Word::kLeftParen) || parser.IsAhead(Word::kValues);
  if (!parser.Is(Word::kLeftParen) || is_query) return columns;
  ReadListInParentheses(parser,
                        [&] { columns.push_back(ReadTargetColumn(parser, system, table)); });
  return columns;
}

ast::ExprPtr ReadValueOrDefault(Parser& parser) {
  const int location = parser.location();
  if (!parser.Is(Word::kDefault) || parser.IsAhead(Word::kDot)) return ReadExpr(parser);
  parser.Advance();
  return Make<ast::Default>(location);
}

ast::ExprList ReadValueRow(Parser& parser) {
  ast::ExprList row;
  if (!parser.Is(Word::kLeftParen)) {
    row.push_back(ReadValueOrDefault(parser));
    return row;
  }
  ReadListInParentheses(parser, [&] { row.push_back(ReadValueOrDefault(parser)); });
  return row;
}

std::vector<ast::Assignment> ReadAssignments(Parser& parser, const System& system,
                                             const std::string& table) {
  std::vector<ast::Assignment> assignments;
  ReadList(parser, [&] {
    ast::Assignment& assignment = assignments.emplace_back();
    assignment.targets.push_back(ReadTargetColumn(parser, system, table));
    parser.Expect(Word::kEquals);
    assignment.value = ReadValueOrDefault(parser);
  });
  return assignments;
}

// --- INSERT

QueryPtr ReadInsertSource(Parser& parser) {
  if (!parser.Is(Word::kValues)) return ReadQuery(parser);
  auto rows = Make<ast::SelectStatement>(parser.location());
  parser.Advance();
  ReadList(parser, [&] { rows->values.push_back(ReadValueRow(parser)); });
  return rows;
}

// `condition` null: all rows.
ast::StatementPtr DeleteFrom(const ast::RelationName& table, ast::ExprPtr condition) {
  auto remove = Make<ast::DeleteStatement>(table.location);
  remove->relation = table;
  remove->where = std::move(condition);
  return remove;
}

// Adds the DELETE to `with`. A query of WITH that nobody reads runs last, when the new rows have
// already met the old ones in a key of PostgreSQL's. So the source waits for it, in an OFFSET of 0.
void DeleteBefore(ast::InsertStatement& insert, ast::ExprPtr condition,
                  std::unique_ptr<ast::WithClause>* with) {
  constexpr char kReplacedRows[] = "(replaced)";
  const int location = insert.location;
  ast::StatementPtr remove = DeleteFrom(insert.relation, std::move(condition));
  const bool has_default =
      !ast::WalkExprs(std::as_const(*insert.source), [](const ast::Expr& expr) {
        return expr.kind == ast::ExprKind::kDefault ? ast::WalkStep::kStop
                                                    : ast::WalkStep::kDescend;
      });
  if (insert.source->offset == nullptr && !has_default) {
    ast::As<ast::DeleteStatement>(*remove).returning.emplace_back().expr = MakeInteger(1, location);
    insert.source->offset =
        MakeOperator({"*"}, MakeInteger(0, location),
                     AsScalar(SelectOfWith(kReplacedRows, CountRows(location))), location);
  }
  AddToWith(with, kReplacedRows, std::move(remove));
}

struct PartitionValue {
  std::string column;
  ast::ExprPtr value;
};

// PARTITION (day = '2024-01-31', region). Columns without a value come with the rows.
std::vector<PartitionValue> ReadPartition(Parser& parser) {
  std::vector<PartitionValue> values;
  if (!parser.Take(Word::kPartition)) return values;
  ReadListInParentheses(parser, [&] {
    std::string column = parser.ReadName();
    if (parser.Take(Word::kEquals)) values.push_back({std::move(column), ReadExpr(parser)});
  });
  return values;
}

// Gives each row the partition's values. Returns the condition that the partition's rows meet.
ast::ExprPtr PutIntoPartition(const std::vector<PartitionValue>& partition,
                              ast::InsertStatement* insert) {
  ast::ExprPtr condition;
  if (partition.empty()) return condition;
  // A column without a name stands for all the others.
  if (insert->columns.empty() && !insert->by_name) insert->columns.emplace_back();
  insert->source = SelectFrom(std::move(insert->source));
  for (const PartitionValue& part : partition) {
    const int location = part.value->location;
    if (!insert->by_name) insert->columns.emplace_back().name = part.column;
    insert->source->targets.push_back({ast::Clone(*part.value), part.column, location});
    AddCondition(&condition, MakeOperator({"="}, MakeColumn({part.column}, location),
                                          ast::Clone(*part.value), location));
  }
  return condition;
}

// REPLACE WHERE fails as a whole if a new row does not meet its condition.
ast::StatementPtr ReplaceWhere(InsertPtr insert, ast::ExprPtr condition) {
  const int location = insert->location;
  auto is_outside = Make<ast::Case>(location);
  is_outside->whens.emplace_back().condition = IsNotTrue(*condition);
  is_outside->whens.back().result =
      MakeCall({"pg_warehouse", "raise_error"}, location,
               MakeText("[DELTA_REPLACE_WHERE_MISMATCH] a row does not meet the condition of "
                        "REPLACE WHERE",
                        location));
  insert->returning.push_back({std::move(is_outside), "mismatch", location});
  QueryPtr counts = SelectOfWith(kInsertedRows, CountRows(location));
  counts->targets[0].name = "num_affected_rows";
  counts->targets.push_back({CountRows(location), "num_inserted_rows", location});
  auto has_passed = Make<ast::NullTest>(location);
  has_passed->operand = MakeColumn({"mismatch"}, location);
  counts->where = std::move(has_passed);
  DeleteBefore(*insert, std::move(condition), &counts->with);
  AddToWith(&counts->with, kInsertedRows, std::move(insert));
  return counts;
}

// INTO t (a, b) VALUES (x, y), of Snowflake's INSERT into several tables. `condition` may be null.
// `begin`: where the branches begin in the text.
void ReadInsertBranch(Parser& parser, const System& system, const ast::Expr* condition,
                      size_t begin, std::vector<InsertPtr>* branches) {
  // Each branch may repeat all conditions in front of it.
  constexpr size_t kRepeatedBytesMax = size_t{4} << 20;
  do {
    if (parser.TextSince(begin).size() * branches->size() > kRepeatedBytesMax) {
      return parser.Refuse("an INSERT with so many branches");
    }
    auto insert = Make<ast::InsertStatement>(parser.location());
    parser.Expect(Word::kInto);
    insert->relation = parser.ReadRelation();
    insert->columns = ReadTargetColumns(parser, system, insert->relation.name);
    insert->source = SelectOfWith(kSourceRows, AllColumns(insert->location));
    if (parser.Take(Word::kValues)) {
      insert->source->targets.clear();
      for (ast::ExprPtr& value : ReadValueRow(parser)) {
        insert->source->targets.emplace_back().expr = std::move(value);
      }
    }
    if (condition != nullptr) insert->source->where = ast::Clone(*condition);
    insert->returning.emplace_back().expr = MakeInteger(1, insert->location);
    branches->push_back(std::move(insert));
  } while (parser.Is(Word::kInto));
}

// INSERT ALL and INSERT FIRST. The result has the count of each table's new rows.
ast::StatementPtr ReadInsertIntoSeveral(Parser& parser, const System& system, bool overwrites) {
  const size_t begin = parser.token().begin;
  auto counts = Make<ast::SelectStatement>(parser.location());
  const bool takes_first = parser.Is(Word::kFirst);
  parser.Advance();
  std::vector<InsertPtr> branches;
  ast::ExprPtr none_yet;
  while (parser.Take(Word::kWhen)) {
    ast::ExprPtr condition = ReadExpr(parser);
    ast::ExprPtr failed = IsNotTrue(*condition);
    if (takes_first && none_yet != nullptr) AddCondition(&condition, ast::Clone(*none_yet));
    AddCondition(&none_yet, std::move(failed));
    parser.Expect(Word::kThen);
    ReadInsertBranch(parser, system, condition.get(), begin, &branches);
  }
  if (none_yet == nullptr || parser.Take(Word::kElse)) {
    ReadInsertBranch(parser, system, none_yet.get(), begin, &branches);
  }
  AddToWith(&counts->with, kSourceRows, ReadQuery(parser));
  for (size_t i = 0; i < branches.size(); ++i) {
    const ast::RelationName table = branches[i]->relation;
    if (overwrites) {
      AddToWith(&counts->with, fmt::format("(replaced {})", i), DeleteFrom(table, nullptr));
    }
    const std::string name = fmt::format("(inserted {})", i);
    AddToWith(&counts->with, name, std::move(branches[i]));
    ast::ExprPtr count = AsScalar(SelectOfWith(name, CountRows(table.location)));
    const std::string label = SwapCase("number of rows inserted into " + SwapCase(table.name));
    const auto same = std::ranges::find(counts->targets, label, &ast::TargetItem::name);
    if (same == counts->targets.end()) {
      counts->targets.push_back({std::move(count), label, table.location});
    } else {
      same->expr = MakeOperator({"+"}, std::move(same->expr), std::move(count), table.location);
      parser.AddHeight();
    }
  }
  return counts;
}

// --- MERGE

// `*`, with EXCEPT, or Snowflake's ALL BY NAME. False: neither is here.
bool ReadMergeStar(Parser& parser, ast::MergeWhen* when) {
  if (TakeWords(parser, "all", "by")) {
    parser.Expect("name");
  } else if (!parser.Take(Word::kStar)) {
    return false;
  }
  when->is_star = true;
  if (!parser.Take(Word::kExcept)) return true;
  for (std::string& name : parser.ReadNameList())
    when->columns.emplace_back().name = std::move(name);
  return true;
}

ast::MergeWhen ReadMergeWhen(Parser& parser, const System& system, const std::string& table) {
  ast::MergeWhen when;
  when.matched = !parser.Take(Word::kNot);
  parser.Expect("matched");
  if (!when.matched && parser.Take(Word::kBy) && !parser.Take("target")) {
    parser.Expect("source");
    when.matched = when.by_source = true;
  }
  if (parser.Take(Word::kAnd)) when.condition = ReadExpr(parser);
  parser.Expect(Word::kThen);
  if (!when.matched) {
    parser.Expect(Word::kInsert);
    when.action = ast::MergeAction::kInsert;
    if (ReadMergeStar(parser, &when)) return when;
    when.columns = ReadTargetColumns(parser, system, table);
    parser.Expect(Word::kValues);
    when.values = ReadValueRow(parser);
  } else if (parser.Take(Word::kDelete)) {
    when.action = ast::MergeAction::kDelete;
  } else {
    parser.Expect(Word::kUpdate);
    when.action = ast::MergeAction::kUpdate;
    if (!parser.Is(Word::kAll)) parser.Expect(Word::kSet);
    if (!when.by_source && ReadMergeStar(parser, &when)) return when;
    when.assignments = ReadAssignments(parser, system, table);
  }
  return when;
}

}  // namespace

ast::StatementPtr ReadInsert(Parser& parser, const System& system) {
  auto insert = Make<ast::InsertStatement>(parser.location());
  parser.Expect(Word::kInsert);
  const bool overwrites = parser.Take("overwrite");
  if (system.is_snowflake && (parser.Is(Word::kAll) || parser.Is(Word::kFirst))) {
    return ReadInsertIntoSeveral(parser, system, overwrites);
  }
  if (TakeWords(parser, "with", "schema")) parser.Refuse("INSERT WITH SCHEMA EVOLUTION");
  if (TakeWords(parser, "local", "directory") ||
      (parser.Is("directory") && parser.Ahead().kind == TokenKind::kText)) {
    parser.Refuse("INSERT OVERWRITE DIRECTORY");
  }
  if (!parser.Take(Word::kInto) && (system.is_snowflake || !overwrites)) parser.Fail();
  if (!system.is_snowflake) parser.Take(Word::kTable);
  insert->relation = parser.ReadRelation();
  const std::vector<PartitionValue> partition = ReadPartition(parser);
  insert->columns = ReadTargetColumns(parser, system, insert->relation.name);
  insert->by_name = insert->columns.empty() && TakeWords(parser, "by", "name");
  ast::ExprPtr replaced;
  if (parser.Take(Word::kAs)) parser.ReadName();
  if (!overwrites && parser.Take(Word::kReplace)) {
    if (!parser.Take(Word::kWhere)) return RefuseWord(parser, "INSERT with REPLACE");
    replaced = ReadExpr(parser);
  }
  insert->source = ReadInsertSource(parser);
  ast::ExprPtr in_partition = PutIntoPartition(partition, insert.get());
  if (replaced != nullptr) return ReplaceWhere(std::move(insert), std::move(replaced));
  if (overwrites) DeleteBefore(*insert, std::move(in_partition), &insert->with);
  return insert;
}

ast::StatementPtr ReadUpdate(Parser& parser, const System& system) {
  auto update = Make<ast::UpdateStatement>(parser.location());
  parser.Expect(Word::kUpdate);
  update->relation = parser.ReadRelation();
  update->alias = ReadOptionalAlias(parser);
  parser.Expect(Word::kSet);
  update->assignments = ReadAssignments(parser, system, NameOfTarget(*update));
  if (parser.Take(Word::kFrom)) update->from = ReadFromList(parser);
  if (parser.Take(Word::kWhere)) update->where = ReadExpr(parser);
  return update;
}

ast::StatementPtr ReadDelete(Parser& parser, const System&) {
  auto remove = Make<ast::DeleteStatement>(parser.location());
  parser.Expect(Word::kDelete, Word::kFrom);
  remove->relation = parser.ReadRelation();
  remove->alias = ReadOptionalAlias(parser);
  if (parser.Take(Word::kUsing)) remove->using_items = ReadFromList(parser);
  if (parser.Take(Word::kWhere)) remove->where = ReadExpr(parser);
  return remove;
}

ast::StatementPtr ReadMerge(Parser& parser, const System& system) {
  auto merge = Make<ast::MergeStatement>(parser.location());
  parser.Expect(Word::kMerge);
  if (parser.Is(Word::kWith)) parser.Refuse("MERGE WITH SCHEMA EVOLUTION");
  parser.Expect(Word::kInto);
  merge->relation = parser.ReadRelation();
  merge->alias = ReadOptionalAlias(parser);
  parser.Expect(Word::kUsing);
  merge->source = ReadFromItem(parser);
  parser.Expect(Word::kOn);
  merge->on = ReadExpr(parser);
  do {
    parser.Expect(Word::kWhen);
    merge->whens.push_back(ReadMergeWhen(parser, system, NameOfTarget(*merge)));
  } while (parser.Is(Word::kWhen));
  return merge;
}

ast::StatementPtr ReadTruncate(Parser& parser, const System& system) {
  parser.Expect(Word::kTruncate);
  parser.Take(Word::kTable);
  const bool if_exists = TakeIfExists(parser);
  const ast::RelationName table = ReadObjectName(parser, system);
  if (parser.Is(Word::kPartition)) parser.Refuse("TRUNCATE of a partition");
  // It is a write to both systems: it commits nothing.
  Series series(parser);
  series.RequireDatabase(table.catalog);
  auto truncate = Make<ast::TruncateStatement>(table.location);
  truncate->relations = {{.schema = table.schema, .name = table.name}};
  truncate->if_exists = if_exists;
  series.AddMain(std::move(truncate));
  return series.Take(/*commits=*/false);
}

}  // namespace helios::sql::dialect::warehouse
