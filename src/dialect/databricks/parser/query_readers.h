// What Databricks' queries have alone.
#pragma once

#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::databricks {

inline constexpr char kFormulaSchema[] = "pg_databricks";
// Lives for ever.
const warehouse::Formulas& FormulasOf();

// --- expressions.cc
ast::ExprPtr ReadCastType(Parser& parser, ast::ExprPtr value, bool is_try, int location);
// raw:a.b[0]
ast::ExprPtr ReadJsonPath(Parser& parser, ast::ExprPtr left, const Infix& infix, int location);
ast::ExprPtr ReadNullSafeEquals(Parser& parser, ast::ExprPtr left, const Infix& infix,
                                int location);
// :name
ast::ExprPtr ReadNamedMarker(Parser& parser, const Prefix& prefix);
// EXISTS (query), or exists(array, lambda).
ast::ExprPtr ReadExistsOrCall(Parser& parser, const Prefix& prefix);
ast::ExprPtr ReadSpecialToken(Parser& parser);
void ReadSelectItem(Parser& parser, ast::SelectStatement* select);

// --- generators.cc

// What explode and its kin stand for: a set-returning call for each column. They run side by side.
struct GeneratedColumn {
  ast::ExprPtr call;
  std::string name;
};
// Takes the arguments out of the call. Empty: it is no generator, and stays as it is. `names`
// are the aliases of its columns, if it has any.
std::vector<GeneratedColumn> ColumnsOfGenerator(Parser& parser, ast::Expr& call,
                                                const ast::NameList& names);
bool IsGenerator(std::string_view name);

// --- from_items.cc
ast::FromPtr ReadOwnItem(Parser& parser);
bool RefuseTableOption(Parser& parser, ast::FromTable* table);
// LATERAL VIEW, and semi and anti joins.
bool ReadOwnJoin(Parser& parser, ast::FromPtr* left);
void ReadSelectEnd(Parser& parser, ast::SelectStatement* select);
// The schema `default` is PostgreSQL's `public`.
void NameDefaultSchema(ast::RelationName* relation);
// The same for a column; null: it is of another schema.
ast::ExprPtr MakeColumnOfDefault(const ast::NameList& names, int location);

// --- semi_joins.cc
// Behind JOIN: all of the join but its left side.
void ReadSemiJoin(Parser& parser, bool is_anti, ast::FromJoin* join);
// Makes conditions of WHERE of those semi and anti joins where that means the same.
void MoveSemiJoins(ast::SelectStatement* select);

}  // namespace helios::sql::dialect::databricks
