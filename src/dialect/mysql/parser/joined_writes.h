// UPDATE and DELETE over joins.
#pragma once

#include "common/catalog/type_lookup.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

// Its alias, if it has one.
const std::string& NameOf(const ast::FromTable& table);
// Whether the list is one plain table.
bool IsOneTable(const std::vector<ast::FromPtr>& from);

// Null: there is none.
const catalog::Table* TableNamed(const ast::RelationName& name,
                                 const catalog::CatalogTypeLookup& lookup);

// The statement in PostgreSQL's form, which has one table to change. Requires: `joined` has
// assigned_tables.
Result<ast::StatementPtr> UpdateJoined(const ast::UpdateStatement& joined,
                                       const catalog::CatalogTypeLookup& lookup);

// The rows of the tables that have a part in the join. `tables`: as FROM names them.
ast::StatementPtr DeleteJoined(Parser& parser, std::vector<ast::FromPtr> from, ast::ExprPtr where,
                               const ast::NameList& tables, int location);

}  // namespace helios::sql::mysql
