// Columns, constraints and options of definitions. Errors are the parser's.
#pragma once

#include <string>
#include <vector>

#include "dialect/common/parser/parser.h"
#include "dialect/common/statements/definitions.h"

namespace helios::sql::dialect::oracle {

using ColumnNotes = std::vector<warehouse::ColumnNote>;

// What gives a unique key Oracle's rule for NULLs.
std::vector<ast::Option> UniqueKeyOptions(size_t column_count);
// Passes over what only says where and how Oracle stores an object: TABLESPACE, PCTFREE.
void SkipStorageOptions(Parser& parser);
// The options of sequences and identities.
std::vector<ast::Option> ReadSequenceOptions(Parser& parser);
// A column, or a constraint of the table, as the command that adds it.
ast::AlterCommand ReadTableElement(Parser& parser, ColumnNotes* notes);
// A column behind MODIFY. Appends the commands of ALTER TABLE.
void ReadModifiedColumn(Parser& parser, std::vector<ast::AlterCommand>* commands,
                        ColumnNotes* notes);

}  // namespace helios::sql::dialect::oracle
