// What FROM holds: tables, sub-selects and functions, with joins between them.
#include "common/base/error_reasons.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"

namespace helios::sql::dialect {

namespace {

ast::FromPtr MakeJoin(ast::FromPtr left, ast::FromPtr right, int location) {
  auto join = Make<ast::FromJoin>(location);
  join->left = std::move(left);
  join->right = std::move(right);
  return join;
}

bool BeginsJoin(const Parser& parser) {
  return parser.Is(Word::kJoin) || parser.Is(Word::kInner) || parser.Is(Word::kCross) ||
         parser.Is(Word::kLeft) || parser.Is(Word::kRight) || parser.Is(Word::kNatural) ||
         parser.Is(Word::kStraightJoin) ||
         (parser.Is(Word::kFull) && parser.syntax().hooks.has_standard_queries);
}

// The words of a join, into a node without operands.
std::unique_ptr<ast::FromJoin> ReadJoinWords(Parser& parser) {
  auto join = Make<ast::FromJoin>(parser.location());
  if (parser.Take(Word::kStraightJoin)) return join;
  join->natural = parser.Take(Word::kNatural);
  if (parser.Take(Word::kLeft)) {
    join->join = ast::JoinKind::kLeft;
    parser.Take(Word::kOuter);
  } else if (parser.Take(Word::kRight)) {
    join->join = ast::JoinKind::kRight;
    parser.Take(Word::kOuter);
  } else if (parser.syntax().hooks.has_standard_queries && parser.Take(Word::kFull)) {
    join->join = ast::JoinKind::kFull;
    parser.Take(Word::kOuter);
  } else if (!parser.Take(Word::kInner) && !join->natural) {
    parser.Take(Word::kCross);
  }
  parser.Expect(Word::kJoin);
  return join;
}

// Puts `left` before all that `joins` has joined: a JOIN (b JOIN c ON …) is (a JOIN b) JOIN c ON ….
ast::FromPtr JoinBefore(ast::FromPtr left, ast::FromPtr joins, const ast::FromItem* first,
                        int location) {
  ast::FromPtr* place = &joins;
  while (place->get() != first) place = &ast::As<ast::FromJoin>(**place).left;
  *place = MakeJoin(std::move(left), std::move(*place), location);
  return joins;
}

ast::FromPtr ReadJoins(Parser& parser, ast::FromPtr left) {
  const Hooks& hooks = parser.syntax().hooks;
  while (true) {
    if (hooks.read_join != nullptr && hooks.read_join(parser, &left)) continue;
    if (!BeginsJoin(parser)) break;
    const Parser::Level level(parser);
    std::unique_ptr<ast::FromJoin> join = ReadJoinWords(parser);
    ast::FromPtr right = ReadFromItem(parser);
    const bool has_condition = join->natural || ReadJoinCondition(parser, join.get());
    if (!has_condition && hooks.has_standard_queries) {
      if (join->join != ast::JoinKind::kInner) join->on = MakeTruth(true, join->location);
    } else if (!has_condition && BeginsJoin(parser)) {
      // a JOIN b JOIN c ON … ON …: the second condition is that of the first join.
      const ast::FromItem* const first = right.get();
      right = ReadJoins(parser, std::move(right));
      if (!ReadJoinCondition(parser, join.get())) {
        if (join->join != ast::JoinKind::kInner) parser.Fail();
        left = JoinBefore(std::move(left), std::move(right), first, join->location);
        continue;
      }
    } else if (!has_condition && join->join != ast::JoinKind::kInner) {
      parser.Fail();
    }
    join->left = std::move(left);
    join->right = std::move(right);
    parser.AddHeight();
    left = std::move(join);
  }
  return left;
}

ast::FromPtr MakeSubquery(ast::StatementPtr query, int location) {
  auto item = Make<ast::FromSubquery>(location);
  item->query = std::move(query);
  return item;
}

void ReadSubqueryAlias(Parser& parser, ast::FromSubquery* item) {
  item->alias = ReadOptionalAlias(parser);
  if (item->alias != nullptr) {
    item->alias->columns = parser.ReadOptionalNameList();
    return;
  }
  if (parser.syntax().hooks.has_standard_queries) {
    item->alias = std::make_unique<ast::Alias>();
    item->alias->name = fmt::format("_query_{}", item->location);
    return;
  }
  parser.Fail(Error(ErrorCode::kSyntaxError, ErrorReason::kSubqueryWithoutAlias)
                  .Message("Every derived table must have its own alias")
                  .Position(item->location + 1)
                  .ToStatus());
}

// Behind a parenthesis: a query without its alias, or tables. Also passes the end of it.
ast::FromPtr ReadInParenthesis(Parser& parser, int location) {
  const Parser::Level level(parser);
  ast::FromPtr item;
  if (parser.has_failed()) return MakeSubquery(ReadQueryStatement(parser), location);
  if (BeginsQuery(parser)) {
    item = MakeSubquery(ReadQueryStatement(parser), location);
    parser.Expect(Word::kRightParen);
    return item;
  }
  const int inner_location = parser.location();
  if (parser.Take(Word::kLeftParen)) {
    item = ReadInParenthesis(parser, inner_location);
    auto* query = ast::TryAs<ast::FromSubquery>(item.get());
    if (query != nullptr && query->alias == nullptr) {
      if (!parser.Is(Word::kRightParen) && !parser.Is(Word::kAs) && !parser.IsAlias()) {
        query->query = ReadQueryRest(parser, std::move(query->query));
      }
      if (parser.Take(Word::kRightParen)) return item;
      ReadSubqueryAlias(parser, query);
    }
    item = ReadJoins(parser, std::move(item));
  } else {
    item = ReadJoinedTable(parser);
  }
  while (parser.Take(Word::kComma)) {
    item = MakeJoin(std::move(item), ReadJoinedTable(parser), location);
    parser.AddHeight();
  }
  parser.Expect(Word::kRightParen);
  return item;
}

ast::FromPtr ReadFunction(Parser& parser, ast::RelationName relation) {
  auto item = Make<ast::FromFunction>(relation.location);
  ast::NameList name;
  if (!relation.schema.empty()) name.push_back(std::move(relation.schema));
  name.push_back(std::move(relation.name));
  item->functions.emplace_back().call = ReadCall(parser, std::move(name), relation.location);
  item->alias = ReadOptionalAlias(parser);
  if (item->alias != nullptr) item->alias->columns = parser.ReadOptionalNameList();
  return item;
}

ast::FromPtr ReadItem(Parser& parser) {
  const Hooks& hooks = parser.syntax().hooks;
  const int location = parser.location();
  const bool is_lateral = parser.Take(Word::kLateral);
  if (parser.Take(Word::kLeftParen)) {
    ast::FromPtr item = ReadInParenthesis(parser, location);
    auto* query = ast::TryAs<ast::FromSubquery>(item.get());
    if (query != nullptr && query->alias == nullptr) {
      query->lateral = is_lateral;
      ReadSubqueryAlias(parser, query);
    }
    return item;
  }
  if (is_lateral && !hooks.has_standard_queries) parser.Fail();
  if (hooks.read_from_item != nullptr) {
    if (ast::FromPtr item = hooks.read_from_item(parser)) return item;
  }
  auto table = Make<ast::FromTable>(location);
  table->relation = parser.ReadRelation();
  if (parser.Take(Word::kLeftParen)) return ReadFunction(parser, std::move(table->relation));
  const auto read_option = hooks.read_table_option;
  const auto read_options = [&] {
    while (read_option != nullptr && read_option(parser, table.get())) {
    }
  };
  read_options();
  table->alias = ReadOptionalAlias(parser);
  read_options();
  return table;
}

}  // namespace

ast::FromPtr ReadFromItem(Parser& parser) {
  ast::FromPtr item = ReadItem(parser);
  const auto read_end = parser.syntax().hooks.read_item_end;
  return read_end == nullptr ? std::move(item) : read_end(parser, std::move(item));
}

bool ReadJoinCondition(Parser& parser, ast::FromJoin* join) {
  if (parser.Take(Word::kOn)) {
    join->on = ReadExpr(parser);
    return true;
  }
  if (!parser.Take(Word::kUsing)) return false;
  join->using_columns = parser.ReadNameList();
  return true;
}

std::unique_ptr<ast::Alias> ReadOptionalAlias(Parser& parser) {
  if (!parser.Take(Word::kAs) && !parser.IsAlias()) return nullptr;
  auto alias = std::make_unique<ast::Alias>();
  alias->name = parser.ReadName();
  return alias;
}

ast::FromPtr ReadJoinedTable(Parser& parser) { return ReadJoins(parser, ReadFromItem(parser)); }

std::vector<ast::FromPtr> ReadFromList(Parser& parser) {
  std::vector<ast::FromPtr> items;
  ReadList(parser, [&] { items.push_back(ReadJoinedTable(parser)); });
  return items;
}

}  // namespace helios::sql::dialect
