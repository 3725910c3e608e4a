// UPDATE and DELETE over joins.
#pragma once

#include "sql/dialect/mysql/readers.h"

namespace helios::sql::mysql {

// Whether the list is one plain table.
bool IsOneTable(const std::vector<ast::FromPtr>& from);

// Rows of one table change, with values of the others. `table`: which one, as the assignments name
// it. `update` has the assignments and WHERE already.
void UpdateJoined(Parser& parser, std::vector<ast::FromPtr> from, const std::string& table,
                  int location, ast::UpdateStatement* update);

// The rows of the tables that have a part in the join. `tables`: as FROM names them.
ast::StatementPtr DeleteJoined(Parser& parser, std::vector<ast::FromPtr> from, ast::ExprPtr where,
                               const ast::NameList& tables, int location);

}  // namespace helios::sql::mysql
