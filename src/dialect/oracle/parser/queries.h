// The clauses that only Oracle's queries have, written out in the standard's. Each step takes one
// SELECT whose sub-selects are done. Errors are the parser's.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/parser.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::oracle {

using SelectPtr = std::unique_ptr<ast::SelectStatement>;

// --- query_parts.cc

// Empty: the item is a join.
std::string NameOfItem(const ast::FromItem& item);
// The operands of AND, which leave the condition null.
ast::ExprList TakeConjuncts(ast::ExprPtr* condition);
// `*all` may be null.
void AddConjunct(ast::ExprPtr* all, ast::ExprPtr condition);
// Whether the expression calls the formula outside of sub-selects.
bool HasFormula(ast::Expr& expr, std::string_view name);
// As ast::ReplaceExprs, with the root too.
void ReplaceParts(ast::ExprPtr* expr, const ast::ExprReplacer& replace);
// The same for the calls of one formula.
void ReplaceFormula(ast::ExprPtr* expr, std::string_view name,
                    const std::function<ast::ExprPtr(ast::FunctionCall&)>& replace);
// The expressions of all clauses but FROM, and of WHERE if there is one.
std::vector<ast::ExprPtr*> ClausesOf(ast::SelectStatement& select);

// What a sub-select must give so that a SELECT can read it in the place of its FROM.
struct Carried {
  std::string alias;
  std::vector<ast::TargetItem> items;
};
// Lets the clauses name the columns of that sub-select. `hidden`: further columns of it, which `*`
// leaves out. `what` names the clause for a refusal.
Carried CarryColumns(Parser& parser, ast::SelectStatement& select, const ast::NameList& hidden,
                     std::string_view what);

// --- outer_joins.cc

// (+) as LEFT JOIN.
void TranslateOuterJoins(Parser& parser, ast::SelectStatement& select);

// --- hierarchy.cc

// START WITH and CONNECT BY, if they are here. They stay in the SELECT until TranslateHierarchy.
void ReadHierarchy(Parser& parser, ast::SelectStatement* select);
// ORDER SIBLINGS BY, if it is here.
void ReadSiblingOrder(Parser& parser, ast::SelectStatement* select);
void TranslateHierarchy(Parser& parser, ast::SelectStatement& select);

// --- row_numbers.cc

// Takes the comparisons with ROWNUM out of a WHERE, and gives them as a LIMIT. Null: it has none.
ast::ExprPtr TakeRowLimit(Parser& parser, ast::ExprPtr* where);
void TranslateRowNumbers(Parser& parser, ast::SelectStatement& select);

// --- clauses.cc

// Whether the item is DUAL.
bool IsDual(const ast::FromItem& item);

}  // namespace helios::sql::dialect::oracle
