// Expressions, by the binding powers of the dialect's tables (Pratt's algorithm): an operand, and
// then each operator that binds it at least as strongly as the caller does.
#pragma once

#include "dialect/common/parser/parser.h"
#include "dialect/common/parser/syntax.h"

namespace helios::sql::dialect {

ast::ExprPtr ReadExpr(Parser& parser, uint8_t power = power::kAny);
// The rest of an expression whose first operand has been read.
ast::ExprPtr ReadInfixes(Parser& parser, ast::ExprPtr left, uint8_t power = power::kAny);
ast::ExprList ReadExprs(Parser& parser);
// A column, perhaps qualified, or a call. `may_be_star`: t.* too.
ast::ExprPtr ReadNamed(Parser& parser, bool may_be_star = false);
// Behind the name and the parenthesis: the rest of a call, with its window.
ast::ExprPtr ReadCall(Parser& parser, ast::NameList name, int location);
// The arguments with their DISTINCT, up to the parenthesis that ends them.
void ReadArguments(Parser& parser, ast::FunctionCall* call);
// OVER, if it is there.
void ReadOver(Parser& parser, ast::FunctionCall* call);
ast::WindowSpec ReadWindow(Parser& parser);
std::vector<ast::SortItem> ReadSortItems(Parser& parser);

// --- nodes
ast::ExprPtr MakeInteger(int32_t value, int location);
ast::ExprPtr MakeText(std::string text, int location);
ast::ExprPtr MakeNull(int location);
ast::ExprPtr MakeTruth(bool value, int location);
ast::ExprPtr MakeColumn(ast::NameList names, int location);
ast::ExprPtr MakeCall(ast::NameList name, int location, ast::ExprList args);
template <typename... Args>
ast::ExprPtr MakeCall(ast::NameList name, int location, Args... args) {
  ast::ExprList list;
  (list.push_back(std::move(args)), ...);
  return MakeCall(std::move(name), location, std::move(list));
}
ast::ExprPtr MakeOperator(ast::NameList op, ast::ExprPtr left, ast::ExprPtr right, int location);
ast::ExprPtr MakeNot(ast::ExprPtr operand, int location);
// One list for a AND b AND c.
ast::ExprPtr MakeBoolean(ast::BooleanOp op, ast::ExprPtr left, ast::ExprPtr right, int location);
// To a type of PostgreSQL. `modifier` -1: none.
ast::ExprPtr MakeCast(ast::ExprPtr operand, std::string type, int location, int modifier = -1);
ast::TypeName MakeType(std::string name, int location, std::initializer_list<int> modifiers = {});

// --- for the tables
ast::ExprPtr ReadOperator(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
// As a call of the function with the name.
ast::ExprPtr ReadOperatorCall(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
// An operator that may stand before ANY, ALL and SOME.
ast::ExprPtr ReadComparison(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadAnd(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadOr(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
// Before IN, LIKE, BETWEEN and whatever binds as they do.
ast::ExprPtr ReadNegated(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadIs(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadIn(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadBetween(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);

ast::ExprPtr ReadNot(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadPrefixOperator(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadMinus(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadParenthesis(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadRow(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadCase(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadExists(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadNull(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadTrue(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadFalse(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadDefault(Parser& parser, const Prefix& prefix);
// A function whose name is a word of the grammar.
ast::ExprPtr ReadNamedByWord(Parser& parser, const Prefix& prefix);

}  // namespace helios::sql::dialect
