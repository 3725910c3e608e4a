// What Snowflake's and Databricks' queries have in common. Each function requires a parser with a
// FlavoredSyntax.
#pragma once

#include <functional>

#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/tables.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::dialect::warehouse {

// --- nodes

// The call of a formula of the dialect.
template <typename... Args>
ast::ExprPtr MakeOwn(const Parser& parser, std::string name, int location, Args... args) {
  return MakeCall({std::string(FlavorOf(parser).formulas().schema()), std::move(name)}, location,
                  std::move(args)...);
}
// As CAST or TRY_CAST of the dialect.
ast::ExprPtr MakeOwnCast(const Parser& parser, ast::ExprPtr value, ast::TypeName type, bool is_try,
                         int location);
// A copy of what the parser has read. Copies of copies grow exponentially, so a large one fails.
ast::ExprPtr CopyOf(Parser& parser, const ast::Expr& expr);
ast::ExprPtr MakeIsNotNull(ast::ExprPtr value);
// IS NOT DISTINCT FROM
ast::ExprPtr MakeIsSame(ast::ExprPtr left, ast::ExprPtr right, int location);
// `*`, or `relation.*`.
ast::ExprPtr MakeStar(std::string relation, int location);
// SELECT * FROM item
std::unique_ptr<ast::SelectStatement> SelectAllOf(ast::FromPtr item);
// The query as an item of FROM. Without an alias it gets one that no text has.
ast::FromPtr MakeItem(std::unique_ptr<ast::SelectStatement> query,
                      std::unique_ptr<ast::Alias> alias);
std::unique_ptr<ast::Alias> MakeAlias(std::string name, ast::NameList columns = {});
// Calls `visit` for each aggregate or window function of the expression, but those of sub-selects.
void ForEachAggregate(ast::Expr& expr, const std::function<void(ast::FunctionCall&)>& visit);
// Lets the call see only the rows for which the condition holds too.
void AddFilter(ast::FunctionCall& call, ast::ExprPtr condition);

// --- operators.cc
// `infix.name` is that of the formula.
ast::ExprPtr ReadOwnOperator(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadSum(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
// LIKE or ILIKE, also with ANY and ALL.
ast::ExprPtr ReadLike(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadCastSign(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadSubscript(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadField(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadLambda(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
// The name of a field, in the case in which it is written.
std::string ReadKey(Parser& parser);

// --- literals.cc
ast::ExprPtr ReadCast(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadInterval(Parser& parser, const Prefix& prefix);
// CURRENT_DATE and the like, with parentheses or without.
ast::ExprPtr ReadSessionValue(Parser& parser, const Prefix& prefix);
// DEFAULT, unless it is the schema of a name.
ast::ExprPtr ReadDefaultOrName(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadIdentifierExpr(Parser& parser, const Prefix& prefix);
bool ReadIdentifier(Parser& parser, ast::NameList* names);
ast::ExprPtr ReadTypedLiteral(Parser& parser);
// `?` and x'1F'.
ast::ExprPtr ReadSharedSpecial(Parser& parser);
ast::ExprPtr MakeParameter(int number, int location);

// --- calls.cc, macros.cc
ast::ExprPtr ReadFunctionCall(Parser& parser, ast::NameList name, int location);
// CASE
ast::ExprPtr ReadChoice(Parser& parser, const Prefix& prefix);
// Up to the parenthesis that ends them, which it passes. They may have names.
ast::ExprList ReadCallArguments(Parser& parser);
// What the call stands for. The aggregates of the macro get its DISTINCT, order, filter and window.
ast::ExprPtr ExpandMacro(Parser& parser, const Formula& macro, ast::FunctionCall& call);
// CONDITIONAL_TRUE_EVENT. Requires: one argument, and OVER.
ast::ExprPtr CountTrueEvents(Parser& parser, std::unique_ptr<ast::FunctionCall> call);
// Parameters, then the body.
inline constexpr char kLambdaCall[] = "lambda";

// --- windows.cc
// Whether the call has a window without an order and a frame.
bool IsOverWholePartition(const ast::FunctionCall& call);
// Gives the order of an aggregate to its window. Requires: IsOverWholePartition.
void SortWindowInstead(ast::FunctionCall& call);
// COUNT(DISTINCT value). Requires: IsOverWholePartition.
ast::ExprPtr CountDistinctInWindow(Parser& parser, std::unique_ptr<ast::FunctionCall> call);
// FIRST_VALUE, LAG and their kin. With IGNORE NULLS they are aggregates over the other rows.
ast::ExprPtr FinishValueOfRow(Parser& parser, std::unique_ptr<ast::FunctionCall> call,
                              bool ignores_nulls);

// --- clauses.cc
bool ReadSelectOption(Parser& parser, ast::SelectStatement* select);
// An item of a select list. False: it is `*`, which has been appended. Else the last target is the
// expression, with its alias if it has one, and `text` is how the expression is written.
bool ReadItemOrStar(Parser& parser, ast::SelectStatement* select, std::string_view* text);
void ReadGroups(Parser& parser, ast::SelectStatement* select);
void ReadQualify(Parser& parser, ast::SelectStatement* select);
void ReadLimit(Parser& parser, ast::SelectStatement* select);

// --- from_items.cc, pivot.cc
// VALUES without parentheses; null: it is not here.
ast::FromPtr ReadValuesItem(Parser& parser);
// An alias with its columns; null: there is none.
std::unique_ptr<ast::Alias> ReadAliasWithColumns(Parser& parser);
ast::FromPtr ReadItemEnd(Parser& parser, ast::FromPtr item);
// Behind the word.
ast::FromPtr ReadPivot(Parser& parser, ast::FromPtr item);
ast::FromPtr ReadUnpivot(Parser& parser, ast::FromPtr item);

}  // namespace helios::sql::dialect::warehouse
