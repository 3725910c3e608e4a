#pragma once

#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

// A function whose call is another expression in the tree, or has words between its arguments.
struct SpecialCall {
  using Read = ast::ExprPtr (*)(Parser& parser, int location);
  std::string_view name;
  Read read;  // Behind the parenthesis.
  Read read_without_parenthesis = nullptr;
};

// `name` in lower case. Null: it is an ordinary function.
const SpecialCall* FindSpecialCall(std::string_view name);

// All arguments of a call that takes `least` to `most` of them, with the parenthesis. At least so
// many are given, also after an error.
ast::ExprList ReadArgs(Parser& parser, size_t least, size_t most = SIZE_MAX);

// --- JSON (json_calls.cc)
ast::ExprPtr ReadJsonValue(Parser& parser, int location);

// --- groups of rows (aggregate_calls.cc)
// Those with a plain list of arguments, behind the parenthesis. Null: the name is another one.
ast::ExprPtr ReadAggregate(Parser& parser, std::string_view name, int location);
ast::ExprPtr ReadAvg(Parser& parser, int location);
ast::ExprPtr ReadCount(Parser& parser, int location);
ast::ExprPtr ReadGroupConcat(Parser& parser, int location);

// --- dates and times (date_calls.cc)
ast::ExprPtr ReadNow(Parser& parser, int location);
ast::ExprPtr ReadNowWithoutParenthesis(Parser& parser, int location);
ast::ExprPtr ReadSysdate(Parser& parser, int location);
ast::ExprPtr ReadCurdate(Parser& parser, int location);
ast::ExprPtr ReadCurdateWithoutParenthesis(Parser& parser, int location);
ast::ExprPtr ReadCurtime(Parser& parser, int location);
ast::ExprPtr ReadCurtimeWithoutParenthesis(Parser& parser, int location);
ast::ExprPtr ReadUtcDate(Parser& parser, int location);
ast::ExprPtr ReadUtcDateWithoutParenthesis(Parser& parser, int location);
ast::ExprPtr ReadUtcTime(Parser& parser, int location);
ast::ExprPtr ReadUtcTimeWithoutParenthesis(Parser& parser, int location);
ast::ExprPtr ReadUtcTimestamp(Parser& parser, int location);
ast::ExprPtr ReadUtcTimestampWithoutParenthesis(Parser& parser, int location);
ast::ExprPtr ReadDateAdd(Parser& parser, int location);
ast::ExprPtr ReadDateSub(Parser& parser, int location);
ast::ExprPtr ReadTimestampAdd(Parser& parser, int location);
ast::ExprPtr ReadTimestampDiff(Parser& parser, int location);
ast::ExprPtr ReadExtract(Parser& parser, int location);
ast::ExprPtr ReadGetFormat(Parser& parser, int location);

}  // namespace helios::sql::mysql
