#pragma once

#include <vector>

#include "common/catalog/objects.h"
#include "common/types/type_lookup.h"
#include "query/sql/ast/dml.h"
#include "query/sql/ast/table.h"

namespace helios::compute {

// WITH (...) and SET (...). A view's are checked, 22023 otherwise; a table's are kept to be shown.
// Of a table, ResolveColumnLists must follow once it has its columns.
Status SetOptions(const std::vector<sql::ast::Option>& options, catalog::Table* table);
// Gives those options that name columns, sort_key and shard_key, the form that the catalog has.
// 22023 for columns that there are not, and for those that nothing can be sorted by.
Status ResolveColumnLists(const std::vector<sql::ast::Option>& options, const TypeLookup& types,
                          catalog::Table* table);

// 42704 unless the name is empty, or that of a predefined collation.
Status CheckDefaultCollation(const std::string& name);
// What the definition says, or the table's default where it asks for that. Empty: the type's.
sql::ast::NameList CollationOfNewColumn(const sql::ast::ColumnDefinition& column,
                                        const catalog::Table& table);

// A text in the character set `binary` is a byte string of the same length, without a collation.
void ApplyBinaryCharset(SqlType* type, Oid* collation);

}  // namespace helios::compute
