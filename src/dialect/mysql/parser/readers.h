// What MySQL's grammar has and the shared parser has not. tables.cc says which words lead here.
#pragma once

#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/mysql/modes.h"
#include "query/sql/ast/utility.h"

namespace helios::sql::mysql {

using dialect::Infix;
using dialect::Make;
using dialect::Parser;
using dialect::Prefix;
using dialect::TokenKind;
using dialect::Word;

// The schema of functions and operators that mean something else in PostgreSQL, or are not there.
inline constexpr char kSchema[] = "mysql";

// The parser's tables under these modes. Lives for ever.
const dialect::Syntax& SyntaxOf(Modes modes);
dialect::Lexis LexisOf(Modes modes);
// "… near 'FORM t' at line 1": the words that clients know.
std::string ExplainSyntaxError(std::string_view text, size_t byte_offset);

// --- operators (operators.cc)
ast::ExprPtr ReadSum(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadXor(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadNullSafeEquals(Parser& parser, ast::ExprPtr left, const Infix& infix,
                                int location);
ast::ExprPtr ReadConcat(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadLike(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadRegexp(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadSoundsLike(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadMemberOf(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadCollate(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadArrow(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadAssignment(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadInversion(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadBinary(Parser& parser, const Prefix& prefix);
// INTERVAL 1 DAY + date, and INTERVAL(n, a, b).
ast::ExprPtr ReadInterval(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadMatch(Parser& parser, const Prefix& prefix);

// --- literals and variables (literals.cc)
// DATE '…', _utf8mb4'…'. Null: the word is a name.
ast::ExprPtr ReadLiteral(Parser& parser);
ast::ExprPtr ReadSpecial(Parser& parser);
// {d '2024-01-31'}, {fn now()}
ast::ExprPtr ReadBraces(Parser& parser, const Prefix& prefix);
// Of the bytes, as a literal.
ast::ExprPtr MakeBytes(std::string_view hex, int location);

// --- calls (calls.cc)
ast::ExprPtr ReadCall(Parser& parser, ast::NameList name, int location);
// CURRENT_DATE and others that need no parentheses.
ast::ExprPtr ReadCallWithoutParenthesis(Parser& parser, const Prefix& prefix);

// The time of the statement, in the session's zone, with so many digits of a second.
ast::ExprPtr MakeNow(int precision, int location);
// PostgreSQL's conversion to text, unless the expression is a text in quotes.
ast::ExprPtr AsText(ast::ExprPtr expr);

// --- JSON (json_calls.cc)
ast::ExprPtr MakeJsonExtract(ast::ExprPtr document, ast::ExprPtr path, int location);
// JSON_TABLE, or what ReadSchemaTable reads.
ast::FromPtr ReadOwnFromItem(Parser& parser);

// --- dates (intervals.cc)
struct Unit {
  std::string_view name;  // "day", "minute_second"
};
Unit ReadUnit(Parser& parser);
// `date` plus or minus so many of the unit.
ast::ExprPtr MakeDateSum(ast::ExprPtr date, ast::ExprPtr amount, const Unit& unit, bool is_minus,
                         int location);

// --- types (types.cc)
// Behind CAST(x AS, or CONVERT(x,
ast::ExprPtr ReadCastTarget(Parser& parser, ast::ExprPtr operand, int location);
// The same for the type of a column of JSON_TABLE, and for a character set behind USING.
ast::ExprPtr ReadColumnAsCast(Parser& parser, ast::ExprPtr operand, int location);
ast::ExprPtr ReadCharacterSetAsCast(Parser& parser, ast::ExprPtr operand, int location);
// What the tree calls a collation of MySQL.
ast::NameList CollationOf(std::string_view name);
ast::NameList DefaultCollationOf(std::string_view charset);
// Of a character set or a collation.
std::string ReadCharsetName(Parser& parser);
// Of texts that name none.
inline constexpr char kDefaultCollation[] = "utf8mb4_0900_ai_ci";

// --- clauses of queries (clauses.cc)
bool ReadSelectOption(Parser& parser, ast::SelectStatement* select);
void ReadInto(Parser& parser, ast::SelectStatement* select);
// "@total" for one of the session, "total" for one of a program.
std::string ReadIntoVariable(Parser& parser);
// The query, or with INTO a statement that gives its row to the variables.
ast::StatementPtr FinishQuery(Parser& parser, ast::StatementPtr query);
ast::StatementPtr ReadSelect(Parser& parser);
void ReadQueryEnd(Parser& parser, ast::SelectStatement* select);
void SortRollup(Parser& parser, ast::SelectStatement* select);
// LIMIT, if it is there. `offset` null: none may be given.
void ReadLimit(Parser& parser, ast::ExprPtr* limit, ast::ExprPtr* offset);
bool ReadTableOption(Parser& parser, ast::FromTable* table);
std::string NameTarget(const ast::Expr& expr, std::string_view text);

// --- statements (writes.cc, settings.cc, transactions.cc)
ast::StatementPtr ReadInsert(Parser& parser);
ast::StatementPtr ReadReplace(Parser& parser);
ast::StatementPtr ReadUpdate(Parser& parser);
ast::StatementPtr ReadDelete(Parser& parser);
ast::StatementPtr ReadWithStatement(Parser& parser);
ast::StatementPtr ReadSet(Parser& parser);
// Passes one item of SET.
void SkipSetting(Parser& parser);
ast::StatementPtr ReadUse(Parser& parser);
ast::StatementPtr ReadDo(Parser& parser);
// Runs the call for what it does.
ast::StatementPtr MakePerform(ast::ExprPtr call);
ast::StatementPtr ReadBegin(Parser& parser);
ast::StatementPtr ReadStart(Parser& parser);
ast::StatementPtr ReadCommit(Parser& parser);
ast::StatementPtr ReadRollback(Parser& parser);
ast::StatementPtr ReadSavepoint(Parser& parser);
ast::StatementPtr ReadRelease(Parser& parser);

// --- prepared statements (prepared.cc)
ast::StatementPtr ReadPrepare(Parser& parser);
ast::StatementPtr ReadExecute(Parser& parser);
ast::StatementPtr ReadDeallocate(Parser& parser);
ast::StatementPtr ReadKill(Parser& parser);

// --- what the catalog has (show.cc)
ast::StatementPtr ReadShow(Parser& parser);
ast::StatementPtr ReadDescribe(Parser& parser);
// The rows of a query of the server's own, in PostgreSQL's dialect. `where` may be null.
ast::StatementPtr MakeServerQuery(Parser& parser, const std::string& sql,
                                  const dialect::QueryValues& values, ast::ExprPtr where,
                                  int location);
// A table of information_schema; null: something else stands here.
ast::FromPtr ReadSchemaTable(Parser& parser);

// --- the care of tables (maintenance.cc)
ast::StatementPtr ReadLoad(Parser& parser);
ast::StatementPtr ReadCallStatement(Parser& parser);
// And OPTIMIZE, CHECK and REPAIR.
ast::StatementPtr ReadAnalyze(Parser& parser);
ast::StatementPtr ReadFlush(Parser& parser);
ast::StatementPtr ReadLock(Parser& parser);
ast::StatementPtr ReadUnlock(Parser& parser);

// --- users (users.cc)
ast::StatementPtr ReadGrant(Parser& parser);
ast::StatementPtr ReadRevoke(Parser& parser);

// --- definitions (create_table.cc, alter_table.cc, objects.cc)
ast::StatementPtr ReadCreate(Parser& parser);
ast::StatementPtr ReadAlter(Parser& parser);
ast::StatementPtr ReadDrop(Parser& parser);
ast::StatementPtr ReadRename(Parser& parser);
ast::StatementPtr ReadTruncate(Parser& parser);
// Behind TABLE.
ast::StatementPtr ReadCreateTable(Parser& parser, bool is_temporary);
ast::StatementPtr ReadAlterTable(Parser& parser);

}  // namespace helios::sql::mysql
