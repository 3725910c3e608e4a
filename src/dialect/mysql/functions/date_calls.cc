#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "dialect/mysql/functions/special_calls.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeCast;
using dialect::MakeText;
using dialect::ReadExpr;

namespace {

constexpr int kMicroseconds = 6;  // As digits.

// What may stand in NOW(3), and the parenthesis.
int ReadPrecision(Parser& parser) {
  int64_t precision = 0;
  if (!parser.Is(Word::kRightParen)) precision = parser.ReadWholeNumber();
  if (precision > kMicroseconds) {
    parser.Fail(Error(ErrorCode::kInvalidParameterValue, ErrorReason::kPrecisionTooLarge)
                    .Message("Too-big precision {} specified. Maximum is 6.", precision));
  }
  parser.Expect(Word::kRightParen);
  return static_cast<int>(precision);
}

void ReadNothing(Parser& parser) { parser.Expect(Word::kRightParen); }

// PostgreSQL rounds to fewer digits, which would show the next second too early.
ast::ExprPtr CutTo(ast::ExprPtr time, const char* type, int precision, int location) {
  if (precision < kMicroseconds) {
    time = MakeCall({kSchema, "cut_time"}, location, std::move(time),
                    dialect::MakeInteger(precision, location));
  }
  return MakeCast(std::move(time), type, location, precision);
}

// PostgreSQL's CURRENT_TIMESTAMP is that of the transaction.
ast::ExprPtr MakeStatementTime(int location) {
  return MakeCast(MakeCall({"pg_catalog", "statement_timestamp"}, location), "timestamp", location);
}

ast::ExprPtr MakeCurdate(int location) {
  return MakeCast(MakeStatementTime(location), "date", location);
}
ast::ExprPtr MakeCurtime(int precision, int location) {
  return CutTo(MakeStatementTime(location), "time", precision, location);
}
ast::ExprPtr MakeUtcNow(int location) {
  return MakeCall({"pg_catalog", "timezone"}, location, MakeText("UTC", location),
                  MakeCall({"pg_catalog", "statement_timestamp"}, location));
}

ast::ExprPtr ReadSumOfDate(Parser& parser, bool is_minus, int location) {
  ast::ExprPtr date = ReadExpr(parser);
  parser.Expect(Word::kComma);
  Unit unit{"day"};
  ast::ExprPtr amount;
  if (parser.Take(Word::kInterval)) {
    amount = ReadExpr(parser);
    unit = ReadUnit(parser);
  } else {
    amount = ReadExpr(parser);  // ADDDATE(d, 5)
  }
  parser.Expect(Word::kRightParen);
  return MakeDateSum(std::move(date), std::move(amount), unit, is_minus, location);
}

}  // namespace

ast::ExprPtr MakeNow(int precision, int location) {
  return CutTo(MakeStatementTime(location), "timestamp", precision, location);
}

ast::ExprPtr ReadNow(Parser& parser, int location) {
  return MakeNow(ReadPrecision(parser), location);
}
ast::ExprPtr ReadNowWithoutParenthesis(Parser&, int location) { return MakeNow(0, location); }

// The time of the call, not of the statement.
ast::ExprPtr ReadSysdate(Parser& parser, int location) {
  const int precision = ReadPrecision(parser);
  return CutTo(
      MakeCast(MakeCall({"pg_catalog", "clock_timestamp"}, location), "timestamp", location),
      "timestamp", precision, location);
}

ast::ExprPtr ReadCurdate(Parser& parser, int location) {
  ReadNothing(parser);
  return MakeCurdate(location);
}
ast::ExprPtr ReadCurdateWithoutParenthesis(Parser&, int location) { return MakeCurdate(location); }

ast::ExprPtr ReadCurtime(Parser& parser, int location) {
  return MakeCurtime(ReadPrecision(parser), location);
}
ast::ExprPtr ReadCurtimeWithoutParenthesis(Parser&, int location) {
  return MakeCurtime(0, location);
}

ast::ExprPtr ReadUtcDate(Parser& parser, int location) {
  ReadNothing(parser);
  return ReadUtcDateWithoutParenthesis(parser, location);
}
ast::ExprPtr ReadUtcDateWithoutParenthesis(Parser&, int location) {
  return MakeCast(MakeUtcNow(location), "date", location);
}

ast::ExprPtr ReadUtcTime(Parser& parser, int location) {
  return CutTo(MakeUtcNow(location), "time", ReadPrecision(parser), location);
}
ast::ExprPtr ReadUtcTimeWithoutParenthesis(Parser&, int location) {
  return CutTo(MakeUtcNow(location), "time", 0, location);
}

ast::ExprPtr ReadUtcTimestamp(Parser& parser, int location) {
  return CutTo(MakeUtcNow(location), "timestamp", ReadPrecision(parser), location);
}
ast::ExprPtr ReadUtcTimestampWithoutParenthesis(Parser&, int location) {
  return CutTo(MakeUtcNow(location), "timestamp", 0, location);
}

ast::ExprPtr ReadDateAdd(Parser& parser, int location) {
  return ReadSumOfDate(parser, /*is_minus=*/false, location);
}
ast::ExprPtr ReadDateSub(Parser& parser, int location) {
  return ReadSumOfDate(parser, /*is_minus=*/true, location);
}

ast::ExprPtr ReadTimestampAdd(Parser& parser, int location) {
  const Unit unit = ReadUnit(parser);
  parser.Expect(Word::kComma);
  ast::ExprPtr amount = ReadExpr(parser);
  parser.Expect(Word::kComma);
  ast::ExprPtr date = ReadExpr(parser);
  parser.Expect(Word::kRightParen);
  return MakeDateSum(std::move(date), std::move(amount), unit, /*is_minus=*/false, location);
}

ast::ExprPtr ReadTimestampDiff(Parser& parser, int location) {
  const Unit unit = ReadUnit(parser);
  ast::ExprList args;
  args.push_back(MakeText(std::string(unit.name), location));
  for (int i = 0; i < 2; ++i) {
    parser.Expect(Word::kComma);
    args.push_back(ReadExpr(parser));
  }
  parser.Expect(Word::kRightParen);
  return MakeCall({kSchema, "timestampdiff"}, location, std::move(args));
}

ast::ExprPtr ReadExtract(Parser& parser, int location) {
  const Unit unit = ReadUnit(parser);
  parser.Expect(Word::kFrom);
  ast::ExprPtr date = ReadExpr(parser);
  parser.Expect(Word::kRightParen);
  return MakeCall({kSchema, "extract"}, location, MakeText(std::string(unit.name), location),
                  std::move(date));
}

ast::ExprPtr ReadGetFormat(Parser& parser, int location) {
  const std::string type = AsciiLower(parser.token().text);
  parser.Advance();
  parser.Expect(Word::kComma);
  ast::ExprPtr place = ReadExpr(parser);
  parser.Expect(Word::kRightParen);
  return MakeCall({kSchema, "get_format"}, location, MakeText(type, location), std::move(place));
}

}  // namespace helios::sql::mysql
