// The results of CASE, IF and COALESCE. MySQL asks the chosen one for the type that is wanted of
// the whole, so a label keeps its number there, and a number its zeros.
#pragma once

#include <vector>

#include "dialect/mysql/rules/converter.h"

namespace helios::sql::mysql {

// Requires: it is a CASE or COALESCE. The slots live as long as it does.
std::vector<ExprPtr*> ResultsOf(expr::Expr& choice);

// Gives a choice the digits of its results, and its texts the zeros of ZEROFILL.
ExprPtr FinishResults(ExprPtr choice);

// Whether it is a CASE with a result that becomes another value of `target` by itself than as a
// value of the CASE's type.
bool ConvertsEachResult(const Converter& converter, expr::Expr& value, Oid target);
// Requires: ConvertsEachResult.
Result<ExprPtr> ConvertEachResult(const Converter& converter, ExprPtr choice, Oid target);

}  // namespace helios::sql::mysql
