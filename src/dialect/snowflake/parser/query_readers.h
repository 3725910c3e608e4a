// What Snowflake's queries have alone.
#pragma once

#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::snowflake {

inline constexpr char kFormulaSchema[] = "pg_snowflake";
// Lives for ever.
const warehouse::Formulas& FormulasOf();

// --- expressions.cc
ast::ExprPtr ReadCastType(Parser& parser, ast::ExprPtr value, bool is_try, int location);
// [1, 2] and {'a': 1}
ast::ExprPtr ReadArrayLiteral(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadObjectLiteral(Parser& parser, const Prefix& prefix);
// :1
ast::ExprPtr ReadNumberedMarker(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadCollation(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadSpecialToken(Parser& parser);
void ReadSelectItem(Parser& parser, ast::SelectStatement* select);
// The call of nextval that `sequence.NEXTVAL` is. Null: the name is another one.
ast::ExprPtr ReadNextValue(const ast::NameList& names, int location);

// IDENTIFIER, and database..table, whose schema is PUBLIC.
bool ReadOwnNames(Parser& parser, ast::NameList* names);

// --- asof_join.cc
bool ReadAsOfJoin(Parser& parser, ast::FromPtr* left);

// --- from_items.cc
ast::FromPtr ReadOwnItem(Parser& parser);
bool RefuseTableOption(Parser& parser, ast::FromTable* table);
void ReadSelectEnd(Parser& parser, ast::SelectStatement* select);
// RECURSIVE may be left out.
void FindRecursion(ast::WithClause* with);

}  // namespace helios::sql::dialect::snowflake
