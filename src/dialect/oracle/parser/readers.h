// What the tables of Oracle's grammar lead to. Errors are the parser's.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "dialect/common/parser/expressions.h"
#include "dialect/oracle/oracle.h"

namespace helios::sql::dialect::oracle {

// --- nodes

// The call of a formula. Some only mark a place that a later step writes out: _rownum, _prior.
template <typename... Args>
ast::ExprPtr MakeFormula(std::string name, int location, Args... args) {
  return MakeCall({kFormulaSchema, std::move(name)}, location, std::move(args)...);
}
// Null: it is no call of that formula.
ast::FunctionCall* AsFormula(ast::Expr* expr, std::string_view name);
// An expression of PostgreSQL, with the arguments in the place of $1 to $9.
ast::ExprPtr SpellList(Parser& parser, const std::string& text, ast::ExprList arguments);
template <typename... Args>
ast::ExprPtr Spell(Parser& parser, const std::string& text, Args... args) {
  ast::ExprList list;
  (list.push_back(std::move(args)), ...);
  return SpellList(parser, text, std::move(list));
}

// --- expressions.cc

ast::ExprPtr ReadColumnEnd(Parser& parser, std::unique_ptr<ast::ColumnRef> column, bool is_quoted);
// At the colon: :name, :1, or :new.column.
ast::ExprPtr ReadBind(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadTypedLiteral(Parser& parser);
// 2d, 1.5f
ast::ExprPtr ReadFloatLiteral(Parser& parser);
ast::ExprPtr ReadCastTo(Parser& parser, const Prefix& prefix);
// PRIOR and CONNECT_BY_ROOT.
ast::ExprPtr ReadMarkedOperand(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadComparedWith(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadAmong(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadLikePattern(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadAtZone(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);

// --- calls.cc

ast::ExprPtr ReadOracleCall(Parser& parser, ast::NameList name, int location);

// --- clauses.cc

// The hooks that read the clauses of a query.
Hooks ClauseHooks();
// Behind INTO: appends "a", "r.b" or ":c" to Parser::into.
void ReadIntoTargets(Parser& parser);

// --- writes.cc, statements.cc, definitions.cc, session.cc. Each is called at its first word.

ast::StatementPtr ReadInsertStatement(Parser& parser);
ast::StatementPtr ReadUpdateStatement(Parser& parser);
ast::StatementPtr ReadDeleteStatement(Parser& parser);
ast::StatementPtr ReadMergeStatement(Parser& parser);
std::span<const StatementRule> StatementRules();
ast::StatementPtr ReadCreateStatement(Parser& parser);
ast::StatementPtr ReadAlterStatement(Parser& parser);
ast::StatementPtr ReadDropStatement(Parser& parser);
ast::StatementPtr ReadRenameStatement(Parser& parser);
ast::StatementPtr ReadTruncateStatement(Parser& parser);
ast::StatementPtr ReadCommentStatement(Parser& parser);
ast::StatementPtr ReadGrantStatement(Parser& parser);
// Behind ALTER SESSION.
ast::StatementPtr ReadSessionChange(Parser& parser);

// --- sequences.cc

// All mentions of a sequence in a row have one value. Lets the statement draw it once, or refuses.
void ShareSequenceValues(Parser& parser, ast::Statement* statement);

}  // namespace helios::sql::dialect::oracle
