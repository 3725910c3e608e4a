#include "dialect/common/parser/queries.h"

#include <algorithm>

#include "dialect/common/parser/expressions.h"

namespace helios::sql::dialect {

namespace {

using SelectPtr = std::unique_ptr<ast::SelectStatement>;

// How strongly set operations bind; 0: there is none here.
int PowerOfSetOperation(const Parser& parser) {
  // To Oracle all bind alike.
  if (parser.Is(Word::kIntersect)) return parser.lexis().has_oracle_tokens ? 1 : 2;
  const bool is_minus = parser.Is(Word::kSetMinus) && !parser.IsAlias();
  return parser.Is(Word::kUnion) || parser.Is(Word::kExcept) || is_minus ? 1 : 0;
}

ast::SetOperation TakeSetOperation(Parser& parser) {
  const ast::SetOperation op = parser.Is(Word::kUnion)       ? ast::SetOperation::kUnion
                               : parser.Is(Word::kIntersect) ? ast::SetOperation::kIntersect
                                                             : ast::SetOperation::kExcept;
  parser.Advance();
  return op;
}

ast::StatementPtr AsStatement(SelectPtr query) { return query; }
SelectPtr AsSelect(ast::StatementPtr query) {
  return SelectPtr(&ast::As<ast::SelectStatement>(*query.release()));
}

bool HasEnd(const ast::SelectStatement& query) {
  return !query.order_by.empty() || query.limit != nullptr || query.offset != nullptr ||
         !query.locking.empty() || query.with != nullptr;
}

// --- SELECT

ast::TargetItem ReadTarget(Parser& parser) {
  const Syntax& syntax = parser.syntax();
  ast::TargetItem item;
  item.location = parser.location();
  const size_t begin = parser.token().begin;
  if (parser.Is(Word::kStar)) {
    auto star = Make<ast::ColumnRef>(item.location);
    star->star = true;
    item.expr = std::move(star);
    parser.Advance();
    return item;
  }
  const Parser::Level level(parser);
  if (parser.IsName() && parser.IsAhead(Word::kDot)) {
    item.expr = ReadNamed(parser, /*may_be_star=*/true);
    const auto* column = ast::TryAs<ast::ColumnRef>(item.expr.get());
    if (column != nullptr && column->star) return item;
    item.expr = ReadInfixes(parser, std::move(item.expr));
  } else {
    item.expr = ReadExpr(parser);
  }
  const std::string_view text = parser.TextSince(begin);
  if (parser.Take(Word::kAs)) {
    item.name = parser.ReadText();
  } else if (parser.IsName() || parser.Is(TokenKind::kText)) {
    item.name = parser.ReadText();
  } else if (syntax.hooks.name_target != nullptr) {
    item.name = syntax.hooks.name_target(*item.expr, text);
  }
  return item;
}

ast::GroupingItem ReadGroupingItem(Parser& parser) {
  ast::GroupingItem item;
  item.location = parser.location();
  item.expr = ReadExpr(parser);
  return item;
}

void ReadGroupBy(Parser& parser, ast::SelectStatement* select) {
  const int location = parser.location();
  parser.Expect(Word::kGroup, Word::kBy);
  if (const auto read_own = parser.syntax().hooks.read_groups) {
    read_own(parser, select);
    return;
  }
  ReadList(parser, [&] { select->group_by.push_back(ReadGroupingItem(parser)); });
  if (!parser.Take(Word::kWith, Word::kRollup)) return;
  ast::GroupingItem rollup;
  rollup.grouping = ast::GroupingKind::kRollup;
  rollup.location = location;
  rollup.items = std::move(select->group_by);
  select->group_by.clear();
  select->group_by.push_back(std::move(rollup));
}

SelectPtr ReadSelect(Parser& parser) {
  auto select = Make<ast::SelectStatement>(parser.location());
  parser.Expect(Word::kSelect);
  const auto read_option = parser.syntax().hooks.read_select_option;
  while (read_option != nullptr && read_option(parser, select.get())) {
  }
  const auto read_target = parser.syntax().hooks.read_target;
  ReadList(parser, [&] {
    if (read_target != nullptr) {
      read_target(parser, select.get());
    } else {
      select->targets.push_back(ReadTarget(parser));
    }
  });
  const auto read_into = parser.syntax().hooks.read_into;
  if (parser.Is(Word::kInto) && read_into != nullptr) read_into(parser, select.get());
  const Hooks& hooks = parser.syntax().hooks;
  if (parser.Take(Word::kFrom) && (hooks.dual_is_table || !parser.Take(Word::kDual))) {
    select->from = ReadFromList(parser);
  }
  if (parser.Take(Word::kWhere)) select->where = ReadExpr(parser);
  if (hooks.read_filter_end != nullptr) hooks.read_filter_end(parser, select.get());
  if (parser.Is(Word::kGroup)) ReadGroupBy(parser, select.get());
  if (parser.Take(Word::kHaving)) select->having = ReadExpr(parser);
  ReadWindowClause(parser, select.get());
  if (const auto read_end = parser.syntax().hooks.read_select_end) read_end(parser, select.get());
  return select;
}

// TABLE t
SelectPtr ReadWholeTable(Parser& parser) {
  auto select = Make<ast::SelectStatement>(parser.location());
  parser.Expect(Word::kTable);
  auto star = Make<ast::ColumnRef>(parser.location());
  star->star = true;
  select->targets.emplace_back().expr = std::move(star);
  auto table = Make<ast::FromTable>(parser.location());
  table->relation = parser.ReadRelation();
  select->from.push_back(std::move(table));
  return select;
}

SelectPtr ReadSetOperand(Parser& parser) {
  if (parser.Is(Word::kValues)) return ReadRows(parser);
  if (parser.Is(Word::kTable)) return ReadWholeTable(parser);
  if (!parser.Take(Word::kLeftParen)) return ReadSelect(parser);
  SelectPtr query = ReadQuery(parser);
  parser.Expect(Word::kRightParen);
  return query;
}

SelectPtr ReadSetOperations(Parser& parser, SelectPtr left, int power) {
  for (int found = PowerOfSetOperation(parser); found >= power && found > 0;
       found = PowerOfSetOperation(parser)) {
    auto both = Make<ast::SelectStatement>(left->location);
    both->op = TakeSetOperation(parser);
    both->all = parser.Take(Word::kAll);
    if (!both->all) parser.Take(Word::kDistinct);
    if (parser.Is(Word::kBy) && parser.syntax().hooks.has_standard_queries) {
      parser.Refuse("UNION BY NAME");
    }
    both->left = std::move(left);
    both->right = ReadSetOperations(parser, ReadSetOperand(parser), found + 1);
    parser.AddHeight();
    left = std::move(both);
  }
  return left;
}

bool BeginsEnd(const Parser& parser) {
  return parser.Is(Word::kOrder) || parser.Is(Word::kLimit) || parser.Is(Word::kFor) ||
         parser.Is(Word::kLock) || parser.Is(Word::kInto) || parser.Is(Word::kOffset) ||
         parser.Is(Word::kFetch);
}

// `is_whole`: the query was one in parentheses, whose end is its own.
SelectPtr ReadEnd(Parser& parser, SelectPtr query, bool is_whole) {
  const auto finish = [&parser](ast::SelectStatement* read) {
    if (const auto own = parser.syntax().hooks.finish_query) own(parser, read);
  };
  const bool has_end = BeginsEnd(parser);
  if (!has_end || query->op != ast::SetOperation::kNone) finish(query.get());
  if (!has_end) return query;
  if (is_whole && HasEnd(*query)) query = SelectFrom(std::move(query));
  std::vector<ast::SortItem> order = ReadOptionalOrderBy(parser);
  // The result of a set operation is sorted by its columns alone.
  const bool computes = std::ranges::any_of(order, [](const ast::SortItem& item) {
    return item.expr->kind != ast::ExprKind::kColumnRef &&
           item.expr->kind != ast::ExprKind::kConstant;
  });
  if (computes && query->op != ast::SetOperation::kNone) query = SelectFrom(std::move(query));
  if (!order.empty()) query->order_by = std::move(order);
  const auto read_end = parser.syntax().hooks.read_query_end;
  if (read_end != nullptr) read_end(parser, query.get());
  finish(query.get());
  return query;
}

}  // namespace

SelectPtr SelectFrom(SelectPtr inner) {
  auto outer = Make<ast::SelectStatement>(inner->location);
  auto star = Make<ast::ColumnRef>(inner->location);
  star->star = true;
  outer->targets.emplace_back().expr = std::move(star);
  auto from = Make<ast::FromSubquery>(inner->location);
  from->alias = std::make_unique<ast::Alias>();
  from->alias->name = "query";
  from->query = std::move(inner);
  outer->from.push_back(std::move(from));
  return outer;
}

// VALUES ROW(1, 2), ROW(3, 4). In the standard's form: VALUES (1, 2), (3, 4), or VALUES 1, 2.
SelectPtr ReadRows(Parser& parser) {
  auto select = Make<ast::SelectStatement>(parser.location());
  const bool is_standard = parser.syntax().hooks.has_standard_queries;
  parser.Expect(Word::kValues);
  ReadList(parser, [&] {
    if (!is_standard) {
      parser.Expect(Word::kRow);
    } else if (!parser.Is(Word::kLeftParen)) {
      select->values.emplace_back().push_back(ReadExpr(parser));
      return;
    }
    parser.Expect(Word::kLeftParen);
    select->values.push_back(ReadExprs(parser));
    parser.Expect(Word::kRightParen);
  });
  return select;
}

void ReadWindowClause(Parser& parser, ast::SelectStatement* select) {
  if (!parser.Take(Word::kWindow)) return;
  ReadList(parser, [&] {
    std::string name = parser.ReadName();
    parser.Expect(Word::kAs);
    select->windows.push_back(ReadWindow(parser));
    select->windows.back().name = std::move(name);
  });
}

bool BeginsQuery(Parser& parser) {
  if (parser.Is(Word::kSelect) || parser.Is(Word::kWith)) return true;
  if (!parser.syntax().hooks.has_standard_queries) {
    return (parser.Is(Word::kValues) && parser.IsAhead(Word::kRow)) || parser.Is(Word::kTable);
  }
  // TABLE(f()) is an item of FROM.
  return parser.Is(Word::kValues) || (parser.Is(Word::kTable) && !parser.IsAhead(Word::kLeftParen));
}

std::unique_ptr<ast::WithClause> ReadWith(Parser& parser) {
  if (!parser.Is(Word::kWith)) return nullptr;
  auto with = std::make_unique<ast::WithClause>();
  with->location = parser.location();
  parser.Advance();
  with->recursive = parser.Take(Word::kRecursive);
  ReadList(parser, [&] {
    ast::CommonTable& table = with->tables.emplace_back();
    table.location = parser.location();
    table.name = parser.ReadName();
    table.columns = parser.ReadOptionalNameList();
    parser.Expect(Word::kAs);
    parser.Expect(Word::kLeftParen);
    table.query = ReadQuery(parser);
    parser.Expect(Word::kRightParen);
  });
  if (const auto finish = parser.syntax().hooks.finish_with) finish(with.get());
  return with;
}

SelectPtr ReadQuery(Parser& parser) {
  const Parser::Level level(parser);
  if (parser.has_failed()) return Make<ast::SelectStatement>(parser.location());
  std::unique_ptr<ast::WithClause> with = ReadWith(parser);
  const bool is_whole = parser.Is(Word::kLeftParen);
  SelectPtr query = ReadSetOperand(parser);
  const ast::SelectStatement* const first = query.get();
  query = ReadSetOperations(parser, std::move(query), 1);
  query = ReadEnd(parser, std::move(query), is_whole && query.get() == first);
  if (with == nullptr) return query;
  if (query->with != nullptr) query = SelectFrom(std::move(query));
  query->with = std::move(with);
  return query;
}

ast::StatementPtr ReadQueryStatement(Parser& parser) { return AsStatement(ReadQuery(parser)); }

ast::StatementPtr ReadQueryRest(Parser& parser, ast::StatementPtr first) {
  SelectPtr query = AsSelect(std::move(first));
  const ast::SelectStatement* const whole = query.get();
  query = ReadSetOperations(parser, std::move(query), 1);
  const bool is_whole = query.get() == whole;
  return ReadEnd(parser, std::move(query), is_whole);
}

std::vector<ast::SortItem> ReadSortItems(Parser& parser) {
  std::vector<ast::SortItem> items;
  ReadList(parser, [&] {
    ast::SortItem& item = items.emplace_back();
    item.location = parser.location();
    item.expr = ReadExpr(parser);
    const bool is_descending = parser.Take(Word::kDesc);
    if (!is_descending) parser.Take(Word::kAsc);
    item.direction =
        is_descending ? ast::SortDirection::kDescending : ast::SortDirection::kAscending;
    const Hooks& hooks = parser.syntax().hooks;
    if (hooks.has_standard_queries && parser.Take(Word::kNulls)) {
      const bool is_first = parser.Take(Word::kFirst);
      if (!is_first) parser.Expect(Word::kLast);
      item.nulls = is_first ? ast::NullsOrder::kFirst : ast::NullsOrder::kLast;
    } else if (hooks.nulls_are_smallest) {
      item.nulls = is_descending ? ast::NullsOrder::kLast : ast::NullsOrder::kFirst;
    }
  });
  return items;
}

std::vector<ast::SortItem> ReadOptionalOrderBy(Parser& parser) {
  if (!parser.Take(Word::kOrder)) return {};
  parser.Expect(Word::kBy);
  return ReadSortItems(parser);
}

// --- windows

namespace {

ast::FrameBound ReadFrameBound(Parser& parser) {
  ast::FrameBound bound;
  const bool is_unbounded = parser.Take(Word::kUnbounded);
  if (parser.Take(Word::kCurrent, Word::kRow)) {
    bound.bound = ast::FrameBoundKind::kCurrentRow;
    return bound;
  }
  if (!is_unbounded) bound.offset = ReadExpr(parser);
  if (parser.Take(Word::kPreceding)) {
    bound.bound =
        is_unbounded ? ast::FrameBoundKind::kUnboundedPreceding : ast::FrameBoundKind::kPreceding;
  } else {
    parser.Expect(Word::kFollowing);
    bound.bound =
        is_unbounded ? ast::FrameBoundKind::kUnboundedFollowing : ast::FrameBoundKind::kFollowing;
  }
  return bound;
}

void ReadFrame(Parser& parser, ast::WindowSpec* window) {
  const bool is_rows = parser.Take(Word::kRows);
  if (!is_rows && !parser.Take(Word::kRange)) return;
  window->unit = is_rows ? ast::FrameUnit::kRows : ast::FrameUnit::kRange;
  window->has_frame = true;
  window->between = parser.Take(Word::kBetween);
  window->start = ReadFrameBound(parser);
  if (!window->between) return;
  parser.Expect(Word::kAnd);
  window->end = ReadFrameBound(parser);
}

}  // namespace

ast::WindowSpec ReadWindow(Parser& parser) {
  ast::WindowSpec window;
  window.location = parser.location();
  parser.Expect(Word::kLeftParen);
  if (parser.IsAlias()) window.base_window = parser.ReadName();
  if (parser.Take(Word::kPartition)) {
    parser.Expect(Word::kBy);
    window.partition_by = ReadExprs(parser);
  }
  window.order_by = ReadOptionalOrderBy(parser);
  ReadFrame(parser, &window);
  parser.Expect(Word::kRightParen);
  return window;
}

void ReadOver(Parser& parser, ast::FunctionCall* call) {
  const int location = parser.location();
  if (!parser.Take(Word::kOver)) return;
  call->over = std::make_unique<ast::WindowSpec>();
  if (parser.Is(Word::kLeftParen)) {
    *call->over = ReadWindow(parser);
    return;
  }
  call->over->name = parser.ReadName();
  call->over->is_reference = true;
  call->over->location = location;
}

}  // namespace helios::sql::dialect
