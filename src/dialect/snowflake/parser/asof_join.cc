// ASOF JOIN is read as a left join with the first row of a sorted lateral sub-select. The optimizer
// knows that form.
#include <string>
#include <utility>

#include "dialect/snowflake/parser/query_readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::snowflake {

namespace {

// Of the first table of a join. Empty: it has none.
std::string NameOfJoined(const ast::FromItem& item) {
  if (const auto* table = ast::TryAs<ast::FromTable>(&item))
    return table->alias != nullptr ? table->alias->name : table->relation.name;
  if (const auto* join = ast::TryAs<ast::FromJoin>(&item))
    return join->join == ast::JoinKind::kInner || join->join == ast::JoinKind::kLeft
               ? NameOfJoined(*join->left)
               : "";
  const auto* query = ast::TryAs<ast::FromSubquery>(&item);
  return query != nullptr && query->alias != nullptr ? query->alias->name : "";
}

// Makes sure that the expression means columns of this table. False: it names another, or none.
bool QualifyColumns(const std::string& table, ast::Expr& value) {
  bool has_column = false;
  return ast::WalkExprs(value, ast::ExprVisitor([&](ast::Expr& part) {
                          auto* const column = ast::TryAs<ast::ColumnRef>(&part);
                          if (column == nullptr) return ast::WalkStep::kDescend;
                          has_column = true;
                          if (column->names.size() == 1)
                            column->names.insert(column->names.begin(), table);
                          return column->names.size() > 1 && column->names.end()[-2] == table
                                     ? ast::WalkStep::kSkip
                                     : ast::WalkStep::kStop;
                        })) &&
         has_column;
}

}  // namespace

bool ReadAsOfJoin(Parser& parser, ast::FromPtr* left) {
  const int location = parser.location();
  if (!parser.Take(Word::kAsof)) return false;
  const Parser::Level level(parser);
  parser.Expect(Word::kJoin);
  ast::FromPtr right = ReadFromItem(parser);
  parser.Expect(Word::kMatchCondition, Word::kLeftParen);
  ast::ExprPtr match = ReadExpr(parser);
  parser.Expect(Word::kRightParen);
  auto join = Make<ast::FromJoin>(location);
  ReadJoinCondition(parser, join.get());
  if (parser.has_failed()) return false;

  const std::string left_name = NameOfJoined(**left), right_name = NameOfJoined(*right);
  if (right_name.empty() || right->kind == ast::FromKind::kJoin ||
      (left_name.empty() && !join->using_columns.empty())) {
    parser.Refuse("ASOF JOIN of other things than tables and sub-selects", location);
    return false;
  }
  auto* const comparison = ast::TryAs<ast::Operator>(match.get());
  const std::string op = comparison == nullptr ? "" : comparison->op.back();
  if ((op != "<" && op != "<=" && op != ">" && op != ">=") ||
      !QualifyColumns(right_name, *comparison->right)) {
    parser.Fail(
        Error(ErrorCode::kSyntaxError)
            .Message(
                "MATCH_CONDITION must compare the left table with the right one, by >=, >, <= or <")
            .Position(location + 1)
            .ToStatus());
    return false;
  }
  std::unique_ptr<ast::SelectStatement> closest = warehouse::SelectAllOf(std::move(right));
  closest->order_by.push_back(
      {ast::Clone(*comparison->right),
       op[0] == '>' ? ast::SortDirection::kDescending : ast::SortDirection::kAscending});
  closest->limit = MakeInteger(1, location);
  closest->where = std::move(match);
  const auto require = [&](ast::ExprPtr test) {
    closest->where =
        MakeBoolean(ast::BooleanOp::kAnd, std::move(closest->where), std::move(test), location);
  };
  for (const std::string& column : join->using_columns) {
    require(MakeOperator({"="}, MakeColumn({left_name, column}, location),
                         MakeColumn({right_name, column}, location), location));
  }
  if (join->on != nullptr) require(std::move(join->on));
  if (join->using_columns.empty()) join->on = MakeTruth(true, location);
  join->join = ast::JoinKind::kLeft;
  join->left = std::move(*left);
  join->right = warehouse::MakeItem(std::move(closest), warehouse::MakeAlias(right_name));
  ast::As<ast::FromSubquery>(*join->right).lateral = true;
  parser.AddHeight();
  *left = std::move(join);
  return true;
}

}  // namespace helios::sql::dialect::snowflake
