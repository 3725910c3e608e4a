// The select list, GROUP BY, QUALIFY and LIMIT.
#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::warehouse {

namespace {

// Calls `read` for one item, or for each of a list in parentheses.
template <typename Read>
void ReadOneOrList(Parser& parser, const Read& read) {
  if (parser.Is(Word::kLeftParen)) {
    ReadListInParentheses(parser, read);
  } else {
    read();
  }
}

// What follows `*`. Gives the star itself if nothing does.
ast::ExprPtr ReadStarOptions(Parser& parser, ast::ExprPtr star) {
  const ast::NameList& relation = ast::As<ast::ColumnRef>(*star).names;
  ast::ExprList parts;
  parts.push_back(MakeText(relation.empty() ? "" : relation.back(), -1));
  const auto add = [&](const char* kind, std::string text) {
    parts.push_back(MakeText(kind, -1));
    parts.push_back(MakeText(std::move(text), star->location));
  };
  if (parser.Take(Word::kIlike)) add("ilike", parser.ReadText());
  const bool excepts =
      !IsSnowflake(parser) && parser.Is(Word::kExcept) && parser.IsAhead(Word::kLeftParen);
  if (parser.Take(excepts ? Word::kExcept : Word::kExclude)) {
    ReadOneOrList(parser, [&] { add("exclude", parser.ReadName()); });
  }
  if (parser.Take(Word::kReplace)) {
    ReadListInParentheses(parser, [&] {
      ast::ExprPtr value = ReadExpr(parser);
      parser.Expect(Word::kAs);
      add("replace", parser.ReadName());
      parts.push_back(std::move(value));
    });
  }
  if (parser.Take(Word::kRename)) {
    ReadOneOrList(parser, [&] {
      add("rename", parser.ReadName());
      parser.Take(Word::kAs);
      parts.push_back(MakeText(parser.ReadName(), -1));
    });
  }
  if (parts.size() == 1) return star;
  return MakeCall({binder::kWarehouseSchema, binder::kColumnsCall}, star->location,
                  std::move(parts));
}

ast::GroupingItem ReadGroupItem(Parser& parser) {
  const Parser::Level level(parser);
  ast::GroupingItem item;
  item.location = parser.location();
  if (parser.Take(Word::kLeftParen, Word::kRightParen)) {
    item.grouping = ast::GroupingKind::kEmpty;
    return item;
  }
  if (parser.Take(Word::kGrouping, Word::kSets)) {
    item.grouping = ast::GroupingKind::kSets;
  } else if (parser.IsAhead(Word::kLeftParen) && parser.Take(Word::kRollup)) {
    item.grouping = ast::GroupingKind::kRollup;
  } else if (parser.IsAhead(Word::kLeftParen) && parser.Take(Word::kCube)) {
    item.grouping = ast::GroupingKind::kCube;
  } else {
    item.expr = ReadExpr(parser);
    return item;
  }
  ReadListInParentheses(parser, [&] { item.items.push_back(ReadGroupItem(parser)); });
  return item;
}

// NULL, '' and ALL are no limit.
ast::ExprPtr ReadRowCount(Parser& parser) {
  const int location = parser.location();
  const bool is_empty = parser.Is(TokenKind::kText) && parser.token().value.empty();
  if (!is_empty && !parser.Is(Word::kAll)) return ReadExpr(parser);
  parser.Advance();
  return MakeNull(location);
}

}  // namespace

bool ReadSelectOption(Parser& parser, ast::SelectStatement* select) {
  if (parser.Take(Word::kDistinct)) {
    select->distinct = true;
    return true;
  }
  if (!IsSnowflake(parser) || !parser.Is(Word::kTop) ||
      parser.Ahead().kind != TokenKind::kInteger) {
    return parser.Take(Word::kAll);
  }
  parser.Advance();
  select->limit = ReadExpr(parser, power::kOperand);
  return true;
}

bool ReadItemOrStar(Parser& parser, ast::SelectStatement* select, std::string_view* text) {
  const Parser::Level level(parser);
  const size_t begin = parser.token().begin;
  ast::TargetItem item;
  item.location = parser.location();
  if (parser.Take(Word::kStar)) {
    item.expr = MakeStar("", item.location);
  } else if (parser.IsName() && parser.IsAhead(Word::kDot) && !parser.Is(Word::kDefault)) {
    item.expr = ReadNamed(parser, /*may_be_star=*/true);
  }
  const auto* const column = ast::TryAs<ast::ColumnRef>(item.expr.get());
  const bool is_star = column != nullptr && column->star;
  item.expr = is_star                ? ReadStarOptions(parser, std::move(item.expr))
              : item.expr != nullptr ? ReadInfixes(parser, std::move(item.expr))
                                     : ReadExpr(parser);
  *text = parser.TextSince(begin);
  if (!is_star && (parser.Take(Word::kAs) || parser.IsAlias()) && !parser.Is(Word::kLeftParen)) {
    item.name = parser.ReadLabel();
  }
  select->targets.push_back(std::move(item));
  return !is_star;
}

void ReadGroups(Parser& parser, ast::SelectStatement* select) {
  ast::GroupingItem whole;
  whole.location = parser.location();
  if (parser.Take(Word::kAll)) {
    whole.expr = MakeCall({binder::kWarehouseSchema, binder::kAllItemsCall}, whole.location);
    select->group_by.push_back(std::move(whole));
    return;
  }
  ReadList(parser, [&] { select->group_by.push_back(ReadGroupItem(parser)); });
  if (parser.Is(Word::kGrouping) && parser.IsAhead(Word::kSets)) {
    whole = ReadGroupItem(parser);
    select->group_by.clear();
  } else if (parser.Take(Word::kWith, Word::kRollup)) {
    whole.grouping = ast::GroupingKind::kRollup;
  } else if (parser.Take(Word::kWith, Word::kCube)) {
    whole.grouping = ast::GroupingKind::kCube;
  } else {
    return;
  }
  if (whole.items.empty()) whole.items = std::exchange(select->group_by, {});
  select->group_by.push_back(std::move(whole));
}

void ReadQualify(Parser& parser, ast::SelectStatement* select) {
  const int location = parser.location();
  if (!parser.Take(Word::kQualify)) return;
  ast::ExprList conditions;
  conditions.push_back(ReadExpr(parser));
  if (select->having != nullptr) conditions.push_back(std::move(select->having));
  select->having =
      MakeCall({binder::kWarehouseSchema, binder::kQualifyCall}, location, std::move(conditions));
  ReadWindowClause(parser, select);
}

void ReadLimit(Parser& parser, ast::SelectStatement* select) {
  const auto take_rows = [&] { return parser.Take(Word::kRow) || parser.Take(Word::kRows); };
  if (parser.Take(Word::kLimit)) select->limit = ReadRowCount(parser);
  if (parser.Take(Word::kOffset)) {
    select->offset = ReadRowCount(parser);
    take_rows();
  }
  if (parser.Take(Word::kFetch)) {
    if (!parser.Take(Word::kFirst)) parser.Take(Word::kNext);
    select->limit = ReadRowCount(parser);
    take_rows();
    parser.Take(Word::kOnly);
  }
  if (parser.Is(Word::kFor)) parser.Refuse("FOR UPDATE");
}

}  // namespace helios::sql::dialect::warehouse
