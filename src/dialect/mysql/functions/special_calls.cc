#include "dialect/mysql/functions/special_calls.h"

#include <algorithm>

#include "dialect/mysql/mysql.h"
#include "query/sql/ast/expr_forms.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeCast;
using dialect::MakeOperator;
using dialect::MakeText;
using dialect::ReadExpr;

namespace {

ast::ExprPtr MakeIsNull(ast::ExprPtr operand, int location) {
  auto test = Make<ast::NullTest>(location);
  test->operand = std::move(operand);
  return test;
}

ast::ExprPtr MakeIf(ast::ExprPtr condition, ast::ExprPtr yes, ast::ExprPtr no, int location) {
  auto node = Make<ast::Case>(location);
  ast::CaseWhen& when = node->whens.emplace_back();
  when.location = location;
  when.condition = std::move(condition);
  when.result = std::move(yes);
  node->else_result = std::move(no);
  return node;
}

ast::ExprPtr ReadIf(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 3, 3);
  return MakeIf(std::move(args[0]), std::move(args[1]), std::move(args[2]), location);
}

ast::ExprPtr ReadCoalesce(Parser& parser, int location) {
  auto node = Make<ast::Coalesce>(location);
  node->args = ReadArgs(parser, 1);
  return node;
}

ast::ExprPtr ReadNullIf(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 2, 2);
  auto node = Make<ast::NullIf>(location);
  node->left = std::move(args[0]);
  node->right = std::move(args[1]);
  return node;
}

ast::ExprPtr ReadIsNull(Parser& parser, int location) {
  return MakeIsNull(std::move(ReadArgs(parser, 1, 1)[0]), location);
}

ast::ExprPtr ReadIfNull(Parser& parser, int location) {
  auto node = Make<ast::Coalesce>(location);
  node->args = ReadArgs(parser, 2, 2);
  return node;
}

ast::ExprPtr ReadGrouping(Parser& parser, int location) {
  auto grouping = Make<ast::Grouping>(location);
  grouping->args = ReadArgs(parser, 1);
  return grouping;
}

// NAME_CONST('name', value), as logs of statements have it.
ast::ExprPtr ReadNameConst(Parser& parser, int) { return std::move(ReadArgs(parser, 2, 2)[1]); }

// --- words between arguments

ast::ExprPtr ReadCast(Parser& parser, int location) {
  ast::ExprPtr operand = ReadExpr(parser);
  parser.Expect(Word::kAs);
  ast::ExprPtr cast = ReadCastTarget(parser, std::move(operand), location);
  parser.Expect(Word::kRightParen);
  return cast;
}

ast::ExprPtr ReadConvert(Parser& parser, int location) {
  ast::ExprPtr operand = ReadExpr(parser);
  ast::ExprPtr cast;
  if (parser.Take(Word::kUsing)) {
    cast = ReadCharacterSetAsCast(parser, std::move(operand), location);
  } else {
    parser.Expect(Word::kComma);
    cast = ReadCastTarget(parser, std::move(operand), location);
  }
  parser.Expect(Word::kRightParen);
  return cast;
}

ast::ExprPtr ReadSubstring(Parser& parser, int location) {
  ast::ExprList args;
  args.push_back(ReadExpr(parser));
  if (!parser.Take(Word::kFrom)) parser.Expect(Word::kComma);
  args.push_back(ReadExpr(parser));
  if (parser.Take(Word::kFor) || parser.Take(Word::kComma)) args.push_back(ReadExpr(parser));
  parser.Expect(Word::kRightParen);
  return MakeCall({kSchema, "substr"}, location, std::move(args));
}

ast::ExprPtr ReadTrim(Parser& parser, int location) {
  const bool is_leading = parser.Take(Word::kLeading);
  const bool is_trailing = !is_leading && parser.Take(Word::kTrailing);
  const bool has_side = is_leading || is_trailing || parser.Take(Word::kBoth);
  const char* const function = is_leading ? "ltrim" : is_trailing ? "rtrim" : "trim";
  ast::ExprPtr part;
  ast::ExprPtr text;
  if (has_side && parser.Take(Word::kFrom)) {
    text = ReadExpr(parser);
  } else {
    text = ReadExpr(parser);
    if (parser.Take(Word::kFrom)) {
      part = std::exchange(text, ReadExpr(parser));
    } else if (has_side) {
      parser.Fail();
    }
  }
  parser.Expect(Word::kRightParen);
  if (part == nullptr) part = MakeText(" ", location);
  return MakeCall({kSchema, function}, location, std::move(text), std::move(part));
}

ast::ExprPtr ReadPosition(Parser& parser, int location) {
  ast::ExprPtr part = ReadExpr(parser, dialect::power::kTerm);
  parser.Expect(Word::kIn);
  ast::ExprPtr text = ReadExpr(parser);
  parser.Expect(Word::kRightParen);
  return MakeCall({kSchema, "locate"}, location, std::move(part), std::move(text));
}

// CHAR(77, 121 USING utf8mb4)
ast::ExprPtr ReadChar(Parser& parser, int location) {
  ast::ExprPtr bytes = MakeCall({kSchema, "char"}, location, dialect::ReadExprs(parser));
  if (parser.Take(Word::kUsing)) bytes = ReadCharacterSetAsCast(parser, std::move(bytes), location);
  parser.Expect(Word::kRightParen);
  return bytes;
}

// In ON DUPLICATE KEY UPDATE: the value that the new row would have had.
ast::ExprPtr ReadValues(Parser& parser, int location) {
  auto column = Make<ast::ColumnRef>(location);
  column->names = {"excluded", parser.ReadNames().back()};
  parser.Expect(Word::kRightParen);
  return column;
}

ast::ExprPtr ReadDefaultOf(Parser& parser, int location) {
  parser.Refuse("DEFAULT of a column in an expression", location);
  return dialect::MakeNull(location);
}

// --- the session

ast::ExprPtr ReadDatabase(Parser& parser, int location) {
  ReadArgs(parser, 0, 0);
  return MakeCast(MakeCall({"pg_catalog", "current_schema"}, location), "text", location);
}

// LAST_INSERT_ID(5) makes 5 of it.
ast::ExprPtr ReadLastInsertId(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 0, 1);
  const char* const function = args.empty() ? "last_insert_id" : "set_last_insert_id";
  return MakeCall({kSchema, function}, location, std::move(args));
}

ast::ExprPtr ReadVersion(Parser& parser, int location) {
  ReadArgs(parser, 0, 0);
  return MakeText(std::string(kServerVersion), location);
}

// 'ann@localhost': from where does not decide who somebody is.
ast::ExprPtr MakeUser(int location) {
  auto user = Make<ast::SqlValue>(location);
  user->value = ast::SqlValueKind::kSessionUser;
  return MakeOperator({"||"}, AsText(std::move(user)), MakeText("@localhost", location), location);
}
ast::ExprPtr ReadSessionUser(Parser& parser, int location) {
  ReadArgs(parser, 0, 0);
  return MakeUser(location);
}
ast::ExprPtr MakeCurrentUser(Parser&, int location) {
  auto user = Make<ast::SqlValue>(location);
  user->value = ast::SqlValueKind::kCurrentUser;
  return MakeOperator({"||"}, AsText(std::move(user)), MakeText("@%", location), location);
}
ast::ExprPtr ReadCurrentUser(Parser& parser, int location) {
  ReadArgs(parser, 0, 0);
  return MakeCurrentUser(parser, location);
}

ast::ExprPtr ReadUuid(Parser& parser, int location) {
  ReadArgs(parser, 0, 0);
  return MakeCast(MakeCall({kSchema, "_uuid"}, location), "text", location);
}

// 0, when the time is over.
ast::ExprPtr ReadSleep(Parser& parser, int location) {
  ast::ExprPtr seconds = std::move(ReadArgs(parser, 1, 1)[0]);
  return MakeIf(
      MakeIsNull(MakeCall({"pg_catalog", "pg_sleep"}, location, std::move(seconds)), location),
      dialect::MakeInteger(0, location), dialect::MakeInteger(0, location), location);
}

constexpr SpecialCall kCalls[] = {
    {"adddate", ReadDateAdd},
    {"avg", ReadAvg},
    {"cast", ReadCast},
    {"char", ReadChar},
    {"coalesce", ReadCoalesce},
    {"convert", ReadConvert},
    {"count", ReadCount},
    {"curdate", ReadCurdate},
    {"current_date", ReadCurdate, ReadCurdateWithoutParenthesis},
    {"current_time", ReadCurtime, ReadCurtimeWithoutParenthesis},
    {"current_timestamp", ReadNow, ReadNowWithoutParenthesis},
    {"current_user", ReadCurrentUser, MakeCurrentUser},
    {"curtime", ReadCurtime},
    {"database", ReadDatabase},
    {"date_add", ReadDateAdd},
    {"date_sub", ReadDateSub},
    {"default", ReadDefaultOf},
    {"extract", ReadExtract},
    {"get_format", ReadGetFormat},
    {"group_concat", ReadGroupConcat},
    {"grouping", ReadGrouping},
    {"if", ReadIf},
    {"ifnull", ReadIfNull},
    {"isnull", ReadIsNull},
    {"json_value", ReadJsonValue},
    {"last_insert_id", ReadLastInsertId},
    {"localtime", ReadNow, ReadNowWithoutParenthesis},
    {"localtimestamp", ReadNow, ReadNowWithoutParenthesis},
    {"mid", ReadSubstring},
    {"name_const", ReadNameConst},
    {"now", ReadNow},
    {"nullif", ReadNullIf},
    {"position", ReadPosition},
    {"schema", ReadDatabase},
    {"session_user", ReadSessionUser},
    {"sleep", ReadSleep},
    {"subdate", ReadDateSub},
    {"substr", ReadSubstring},
    {"substring", ReadSubstring},
    {"sysdate", ReadSysdate},
    {"system_user", ReadSessionUser},
    {"timestampadd", ReadTimestampAdd},
    {"timestampdiff", ReadTimestampDiff},
    {"trim", ReadTrim},
    {"user", ReadSessionUser},
    {"utc_date", ReadUtcDate, ReadUtcDateWithoutParenthesis},
    {"utc_time", ReadUtcTime, ReadUtcTimeWithoutParenthesis},
    {"utc_timestamp", ReadUtcTimestamp, ReadUtcTimestampWithoutParenthesis},
    {"uuid", ReadUuid},
    {"values", ReadValues},
    {"version", ReadVersion},
};
static_assert(std::ranges::is_sorted(kCalls, {}, &SpecialCall::name));

}  // namespace

ast::ExprList ReadArgs(Parser& parser, size_t least, size_t most) {
  ast::ExprList args;
  if (!parser.Is(Word::kRightParen)) args = dialect::ReadExprs(parser);
  if (args.size() < least || args.size() > most) parser.Fail();
  parser.Expect(Word::kRightParen);
  // After an error the tree means nothing, and its readers need not look.
  while (args.size() < least) args.push_back(dialect::MakeNull(parser.location()));
  return args;
}

const SpecialCall* FindSpecialCall(std::string_view name) {
  const auto* const found = std::ranges::lower_bound(kCalls, name, {}, &SpecialCall::name);
  return found == std::end(kCalls) || found->name != name ? nullptr : found;
}

ast::ExprPtr AsText(ast::ExprPtr expr) {
  const auto* const constant = ast::TryAs<ast::Constant>(expr.get());
  if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kString) return expr;
  const int location = expr->location;
  return MakeCast(std::move(expr), "text", location);
}

}  // namespace helios::sql::mysql
