// What T-SQL's queries have of their own: TOP, OFFSET, APPLY, PIVOT, hints, and the server's views.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/statements/readers.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

constexpr char kPercentCall[] = "(percent)";

// --- the select list

bool ReadSelectOption(Parser& parser, ast::SelectStatement* select) {
  if (select->limit != nullptr) return false;
  if (parser.Take(Word::kAll)) return true;
  if (parser.Take(Word::kDistinct)) return select->distinct = true;
  select->limit = ReadTop(parser);
  if (select->limit == nullptr) return false;
  if (parser.Take("percent")) {
    select->limit = MakeCall({kPercentCall}, select->location, std::move(select->limit));
  }
  select->with_ties = parser.Take(Word::kWith, Word::kTies);
  return false;
}

bool IsText(const Parser& parser) {
  return parser.Is(TokenKind::kText) || parser.Is(TokenKind::kNationalText);
}

std::string ReadColumnAlias(Parser& parser) {
  if (!IsText(parser)) return parser.ReadName();
  std::string alias = parser.token().value;
  parser.Advance();
  return alias.empty() ? kNoColumnName : alias;
}

ast::ExprPtr ReadItemValue(Parser& parser) {
  const int location = parser.location();
  if (parser.Take(Word::kStar)) return warehouse::MakeStar("", location);
  if (IsAnyOf(parser, {"system_user", "session_user"})) {
    parser.Advance();
    return ReadInfixes(parser, MakeOwn("suser_name", location));
  }
  if (IsText(parser) && parser.Ahead().kind == TokenKind::kText) {
    ast::ExprPtr text = MakeText(parser.token().value, location);
    parser.Advance();  // The second text is its alias.
    return text;
  }
  if (!parser.IsName() || !parser.IsAhead(Word::kDot)) return ReadExpr(parser);
  ast::ExprPtr value = ReadNamed(parser, /*may_be_star=*/true);
  auto* const column = ast::TryAs<ast::ColumnRef>(value.get());
  if (column == nullptr || !column->star) return ReadInfixes(parser, std::move(value));
  column->names = {std::string(column->names.back())};
  return value;
}

void ReadItem(Parser& parser, ast::SelectStatement* select) {
  const Parser::Level level(parser);
  constexpr size_t kItemsMax = 4096;
  if (select->targets.size() == kItemsMax) {
    FailWith(parser, 1056, "The select list has too many elements.", parser.location());
  }
  ast::TargetItem& item = select->targets.emplace_back();
  item.location = parser.location();
  if (parser.Is(TokenKind::kVariable) && IsBeforeAssignment(parser)) {
    const std::string variable = ReadVariable(parser);
    item.expr = ReadAssigned(parser, MakeVariable(parser, variable, item.location));
    item.name = std::string(kAssignedMark) + variable;
    ++ReaderOf(parser).assignment_count;
    return;
  }
  if ((parser.IsName() || IsText(parser)) && parser.IsAhead(Word::kEquals)) {
    item.name = ReadColumnAlias(parser);
    parser.Advance();
    item.expr = ReadExpr(parser);
    return;
  }
  item.expr = ReadItemValue(parser);
  const auto* const column = ast::TryAs<ast::ColumnRef>(item.expr.get());
  if (column != nullptr && column->star) return;
  if (parser.Take(Word::kAs) || IsText(parser) || IsBareAlias(parser)) {
    item.name = ReadColumnAlias(parser);
  } else {
    item.name = column != nullptr ? std::string_view(column->names.back()) : kNoColumnName;
  }
}

void ReadInto(Parser& parser, ast::SelectStatement* select) {
  parser.Expect(Word::kInto);
  if (parser.Is(TokenKind::kVariable)) parser.Fail();
  select->into = std::make_unique<ast::RelationName>(ReadTableName(parser));
}

// --- the ends of queries

// TOP (n) PERCENT counts the rows first.
ast::ExprPtr CountPercent(Parser& parser, const ast::SelectStatement& select,
                          ast::ExprPtr percent) {
  constexpr size_t kCopiesMax = 4;
  const int location = select.location;
  if (++ReaderOf(parser).copy_count > kCopiesMax) parser.Refuse("so many TOP PERCENT", location);
  if (parser.has_failed()) return percent;
  std::unique_ptr<ast::SelectStatement> rows(
      &ast::As<ast::SelectStatement>(*ast::Clone(select).release()));
  rows->with_ties = false;
  rows->into = nullptr;
  std::unique_ptr<ast::SelectStatement> counting = SelectFrom(std::move(rows));
  auto count = Make<ast::FunctionCall>(location);
  count->name = {"pg_catalog", "count"};
  count->star = true;
  counting->targets[0].expr = std::move(count);
  auto total = Make<ast::Subquery>(location);
  total->query = std::move(counting);
  ast::ExprPtr product = MakeOwn("_multiply", location, ast::ExprPtr(std::move(total)),
                                 MakeCast(std::move(percent), "numeric", location));
  return MakeOwn("_big", location,
                 MakeOwn("ceiling", location,
                         MakeOwn("_divide", location, std::move(product), MakeInteger(100, -1))));
}

void ReadSelectEnd(Parser& parser, ast::SelectStatement* select) {
  auto* const percent = ast::TryAs<ast::FunctionCall>(select->limit.get());
  if (percent != nullptr && percent->name[0] == kPercentCall) {
    ast::ExprPtr share = std::move(percent->args[0]);
    select->limit = nullptr;
    select->limit = CountPercent(parser, *select, std::move(share));
  }
  std::vector<ast::LockingClause>& locks = ReaderOf(parser).locks;
  while (!locks.empty() && locks.back().tables[0].location > select->location) {
    select->locking.push_back(std::move(locks.back()));
    locks.pop_back();
  }
}

void ReadRowsWord(Parser& parser) {
  if (!parser.Take(Word::kRows)) parser.Expect(Word::kRow);
}

// ORDER BY behind UNION may name a column as the first SELECT does, with its table.
void SortByFirstItems(ast::SelectStatement* both) {
  const ast::SelectStatement* first = both;
  while (first->left != nullptr) first = first->left.get();
  for (ast::SortItem& item : both->order_by) {
    auto* const column = ast::TryAs<ast::ColumnRef>(item.expr.get());
    if (column == nullptr || column->names.size() < 2) continue;
    const auto same = std::ranges::find_if(first->targets, [column](const ast::TargetItem& target) {
      return ast::Equal(*target.expr, *column);
    });
    column->names = {same != first->targets.end() ? same->name : column->names.back()};
  }
}

void ReadQueryEnd(Parser& parser, ast::SelectStatement* select) {
  if (select->op != ast::SetOperation::kNone) SortByFirstItems(select);
  if (!select->order_by.empty() && parser.Take(Word::kOffset)) {
    if (select->limit != nullptr) parser.FailBefore();
    select->offset = ReadExpr(parser);
    ReadRowsWord(parser);
    if (parser.Take(Word::kFetch)) {
      if (!parser.Take(Word::kFirst)) parser.Expect(Word::kNext);
      select->limit = ReadExpr(parser);
      ReadRowsWord(parser);
      parser.Expect(Word::kOnly);
    }
  }
  if (parser.Is(Word::kFor) && !parser.IsAhead(Word::kRead)) {
    parser.Advance();
    RefuseWord(parser, "FOR");
  }
}

// A query of WITH that names itself is recursive, without a word for it.
void FindRecursion(ast::WithClause* with) {
  for (const ast::CommonTable& table : with->tables) {
    const auto* const query = ast::TryAs<ast::SelectStatement>(table.query.get());
    if (query == nullptr || query->op != ast::SetOperation::kUnion || !query->all) continue;
    ast::WalkRelations(*query->right, [&](const ast::RelationName& name) {
      with->recursive |= name.schema.empty() && EqualsIgnoringCase(name.name, table.name);
    });
  }
}

// --- FROM

std::unique_ptr<ast::Alias> ReadAliasOr(Parser& parser, std::string name) {
  std::unique_ptr<ast::Alias> alias = ReadAlias(parser);
  if (alias == nullptr) return warehouse::MakeAlias(std::move(name));
  const bool has_columns = parser.Is(Word::kLeftParen) && !parser.IsAhead(Word::kSelect);
  if (has_columns) alias->columns = parser.ReadNameList();
  return alias;
}

ast::FromPtr ReadTableFunction(Parser& parser, const ast::RelationName& name) {
  const int location = name.location;
  const std::string lower = AsciiLower(name.name);
  auto call = Make<ast::FunctionCall>(location);
  ReadArguments(parser, call.get());
  if (lower == "fn_listextendedproperty") {
    ast::FromPtr list = MakePropertyList(parser, std::move(call->args), location);
    ast::As<ast::FromSubquery>(*list).alias = ReadAliasOr(parser, lower);
    return list;
  }
  auto item = Make<ast::FromFunction>(location);
  if (lower.starts_with("open") && name.schema.empty()) parser.Refuse(AsciiUpper(lower), location);
  item->alias = ReadAliasOr(parser, name.name);
  call->name = {name.name};
  if (!name.schema.empty()) {
    call->name.insert(call->name.begin(), name.schema);
  } else if (lower == "string_split" || lower == "generate_series") {
    const bool splits = lower == "string_split";
    call->name = {"pg_catalog", splits ? "string_to_table" : lower};
    if (splits && call->args.size() > 2) parser.Refuse("STRING_SPLIT with ordinals", location);
    if (item->alias->columns.empty()) item->alias->columns = {"value"};
  }
  item->functions.emplace_back().call = std::move(call);
  return item;
}

// Null: it is a user's table.
ast::FromPtr ReadSystemView(Parser& parser, const ast::RelationName& name) {
  const std::string schema = AsciiLower(name.schema), view = AsciiLower(name.name);
  const bool is_old = view == "sysobjects" && (schema.empty() || schema == kDboSchema);
  if (schema != "sys" && schema != "information_schema" && !is_old) return nullptr;
  const std::string whole = (is_old ? "sys" : schema) + "." + view;
  std::string query = QueryOfSystemView(whole, name.catalog == "tempdb");
  if (query.empty()) parser.Refuse(fmt::format("the view {}", whole), name.location);
  std::unique_ptr<ast::FromSubquery> table = MakeCatalogTable(parser, query, view, name.location);
  if (view == "dm_exec_sessions") {
    // Only the conversation knows the level by T-SQL's names.
    auto outer = warehouse::SelectAllOf(std::move(table));
    outer->targets.push_back(
        {MakeVariable(parser, "@@isolation", -1), "transaction_isolation_level"});
    table = Make<ast::FromSubquery>(name.location);
    table->query = std::move(outer);
  }
  table->alias = ReadAliasOr(parser, view);
  ReadTableHints(parser);
  return table;
}

ast::FromPtr ReadNamedItem(Parser& parser) {
  auto table = Make<ast::FromTable>(parser.location());
  if (parser.Is(TokenKind::kVariable)) {
    table->relation = ReadTableName(parser);
  } else {
    table->relation = ReadObject(parser);
    ReaderOf(parser).uses_tables = true;
    if (ast::FromPtr view = ReadSystemView(parser, table->relation)) return view;
    if (!table->relation.catalog.empty()) {
      parser.Refuse("an object of another database", table->location);
    }
    if (!IsAheadWord(parser, "nolock") && parser.Take(Word::kLeftParen)) {
      return ReadTableFunction(parser, table->relation);
    }
  }
  table->relation.persistence = ast::Persistence::kPermanent;
  if (parser.Is(Word::kFor) && IsAheadWord(parser, "system_time")) parser.Refuse("FOR SYSTEM_TIME");
  table->alias = ReadAlias(parser);
  if (parser.Is(Word::kTablesample)) parser.Refuse("TABLESAMPLE");
  if (std::optional<ast::LockingClause> lock = ReadTableHints(parser, &table->relation)) {
    ast::RelationName& locked = lock->tables.emplace_back();
    locked.name = table->alias != nullptr ? table->alias->name : table->relation.name;
    locked.location = table->location;
    ReaderOf(parser).locks.push_back(std::move(*lock));
  }
  return table;
}

// A filtered aggregate for each value, grouped by the columns that PIVOT does not name.
ast::FromPtr ReadPivot(Parser& parser, ast::FromPtr item) {
  if (parser.Is(Word::kUnpivot)) parser.Refuse("UNPIVOT");
  if (!parser.Take(Word::kPivot)) return item;
  auto query = warehouse::SelectAllOf(std::move(item));
  const int location = parser.location();
  parser.Expect(Word::kLeftParen);
  const ast::ExprPtr aggregate = ReadExpr(parser);
  parser.Expect(Word::kFor);
  const ast::ExprPtr key = ReadNamed(parser);
  parser.Expect(Word::kIn);
  ast::ExprList others;
  others.push_back(MakeText("", -1));
  for (const ast::Expr* const used : {aggregate.get(), key.get()}) {
    ast::WalkExprs(*used, [&](const ast::Expr& part) {
      const auto* const column = ast::TryAs<ast::ColumnRef>(&part);
      if (column != nullptr && !column->names.empty()) {
        others.push_back(MakeText("exclude", -1));
        others.push_back(MakeText(column->names.back(), location));
      }
      return ast::WalkStep::kDescend;
    });
  }
  query->targets[0].expr =
      MakeCall({binder::kWarehouseSchema, binder::kColumnsCall}, location, std::move(others));
  for (std::string& value : parser.ReadNameList()) {
    constexpr size_t kValuesMax = 1000;
    if (++ReaderOf(parser).program.expansion_count > kValuesMax)
      parser.Refuse("PIVOT with so many values");
    ast::ExprPtr cell = warehouse::CopyOf(parser, *aggregate);
    warehouse::ForEachAggregate(*cell, [&](ast::FunctionCall& call) {
      warehouse::AddFilter(call, MakeOperator({"="}, warehouse::CopyOf(parser, *key),
                                              MakeText(value, -1), location));
    });
    query->targets.push_back({std::move(cell), std::move(value), location});
  }
  parser.Expect(Word::kRightParen);
  query->group_by.emplace_back().expr =
      MakeCall({binder::kWarehouseSchema, binder::kAllItemsCall}, location);
  return warehouse::MakeItem(std::move(query), ReadAlias(parser));
}

// All joins but CROSS JOIN. The right side of one may be a join itself: a JOIN b JOIN c ON … ON ….
bool ReadJoin(Parser& parser, ast::FromPtr* left) {
  const bool applies =
      (parser.Is(Word::kCross) || parser.Is(Word::kOuter)) && IsAheadWord(parser, "apply");
  if (!applies && !IsAnyOf(parser, {"join", "inner", "left", "right", "full"})) return false;
  const Parser::Level level(parser);
  auto join = Make<ast::FromJoin>(parser.location());
  join->join = parser.Is(Word::kLeft) || parser.Is(Word::kOuter) ? ast::JoinKind::kLeft
               : parser.Is(Word::kRight)                         ? ast::JoinKind::kRight
               : parser.Is(Word::kFull)                          ? ast::JoinKind::kFull
                                                                 : ast::JoinKind::kInner;
  if (!parser.Is(Word::kJoin)) parser.Advance();
  if (applies) {
    parser.Advance();
    join->right = ReadFromItem(parser);
    if (auto* const query = ast::TryAs<ast::FromSubquery>(join->right.get())) query->lateral = true;
    join->on = MakeTruth(true, join->location);
  } else {
    parser.Take(Word::kOuter);
    if (IsAnyOf(parser, {"loop", "hash", "merge"})) parser.Advance();
    parser.Expect(Word::kJoin);
    join->right = ReadJoinedTable(parser);
    parser.Expect(Word::kOn);
    join->on = ReadExpr(parser);
  }
  join->left = std::move(*left);
  parser.AddHeight();
  *left = std::move(join);
  return true;
}

}  // namespace

void AddQueryHooks(Hooks* hooks) {
  hooks->read_select_option = ReadSelectOption;
  hooks->read_target = ReadItem;
  hooks->read_into = ReadInto;
  hooks->read_groups = warehouse::ReadGroups;
  hooks->read_select_end = ReadSelectEnd;
  hooks->read_query_end = ReadQueryEnd;
  hooks->read_from_item = ReadNamedItem;
  hooks->read_item_end = ReadPivot;
  hooks->read_join = ReadJoin;
  hooks->finish_with = FindRecursion;
}

ast::ExprPtr ReadTop(Parser& parser) {
  if (!parser.Take(Word::kTop)) return nullptr;
  return ReadExpr(parser, power::kOperand);
}

bool IsBareAlias(Parser& parser) {
  return parser.IsAlias() && !IsRareKeyword(parser) && !parser.IsAhead(Word::kColon);
}

std::unique_ptr<ast::Alias> ReadAlias(Parser& parser) {
  if (!parser.Take(Word::kAs) && !IsBareAlias(parser)) return nullptr;
  return warehouse::MakeAlias(parser.ReadName());
}

std::optional<ast::LockingClause> ReadTableHints(Parser& parser, ast::RelationName* table,
                                                 bool is_written) {
  if (parser.Is(Word::kWith) && parser.IsAhead(Word::kLeftParen)) {
    parser.Advance();
  } else if (!parser.Is(Word::kLeftParen) || !IsAheadWord(parser, "nolock")) {
    return std::nullopt;
  }
  std::optional<ast::LockStrength> strength;
  ast::LockWait wait = ast::LockWait::kBlock;
  bool covers_absent_rows = false;
  parser.Advance();
  do {
    if (IsAnyOf(parser, {"updlock", "xlock"})) {
      strength = ast::LockStrength::kUpdate;
    } else if (IsAnyOf(parser, {"holdlock", "serializable", "repeatableread"})) {
      strength = strength.value_or(ast::LockStrength::kShare);
      covers_absent_rows |= !parser.Is("repeatableread");
    } else if (IsAnyOf(parser, {"nowait", "readpast"})) {
      wait = parser.Is("nowait") ? ast::LockWait::kNoWait : ast::LockWait::kSkipLocked;
    } else if (!IsAnyOf(parser, {"nolock", "readuncommitted", "readcommitted", "readcommittedlock",
                                 "rowlock", "paglock", "tablock", "index", "forceseek", "forcescan",
                                 "noexpand"})) {
      RefuseWord(parser, "the table hint");
    }
    parser.Advance();
    if (parser.Take(Word::kEquals) && !parser.Is(Word::kLeftParen)) parser.Advance();
    if (parser.Is(Word::kLeftParen)) SkipParenthesis(parser);
    parser.Take(Word::kComma);
  } while (!parser.AtEnd() && !parser.Is(Word::kRightParen));
  parser.Expect(Word::kRightParen);
  if (is_written) strength = ast::LockStrength::kUpdate;
  if (!strength.has_value()) return std::nullopt;
  if (covers_absent_rows && table != nullptr) {
    using enum ast::RelationName::Hold;
    table->hold = strength == ast::LockStrength::kShare ? kShared : kAlone;
  }
  return ast::LockingClause{.strength = *strength, .wait = wait};
}

int ReadQueryHints(Parser& parser) {
  constexpr int64_t kRecursionMax = 32767;
  if (!parser.Take(Word::kOption)) return 0;
  int64_t recursion = 0;
  parser.Expect(Word::kLeftParen);
  while (!parser.Is(Word::kRightParen) && !parser.AtEnd() && !parser.Is(TokenKind::kBad)) {
    if (parser.Take("maxrecursion")) {
      recursion = parser.ReadWholeNumber();
    } else if (parser.Is(Word::kLeftParen)) {
      SkipParenthesis(parser);
    } else {
      parser.Advance();
    }
  }
  parser.Expect(Word::kRightParen);
  if (recursion > kRecursionMax) parser.Refuse("MAXRECURSION above 32767");
  return static_cast<int>(std::min(recursion, kRecursionMax));
}

ast::StatementPtr SelectValues(ast::ExprList values) {
  auto select = Make<ast::SelectStatement>(-1);
  for (ast::ExprPtr& value : values) select->targets.push_back({std::move(value), kNoColumnName});
  return select;
}

}  // namespace helios::sql::dialect::tsql
