// Columns, constraints and options of definitions, as PostgreSQL's text. Errors are the parser's.
#pragma once

#include <string>
#include <vector>

#include "dialect/common/parser/parser.h"
#include "dialect/common/statements/definitions.h"

namespace helios::sql::dialect::oracle {

using ColumnNotes = std::vector<warehouse::ColumnNote>;

// " (a, b)", or nothing if no list is here.
std::string ReadColumnListText(Parser& parser);
// What gives a unique key Oracle's rule for NULLs.
std::string UniqueKeyOptions(size_t column_count);
// In parentheses.
std::string TextOfExpr(const Parser& parser, const ast::Expr& expr);
// Passes over what only says where and how Oracle stores an object: TABLESPACE, PCTFREE.
void SkipStorageOptions(Parser& parser);
// The options of sequences and identities.
std::string ReadSequenceOptions(Parser& parser);
// A column, or a constraint of the table.
std::string ReadTableElement(Parser& parser, ColumnNotes* notes);
// A column behind MODIFY. Appends the commands of ALTER TABLE.
void ReadModifiedColumn(Parser& parser, std::vector<std::string>* commands, ColumnNotes* notes);

}  // namespace helios::sql::dialect::oracle
