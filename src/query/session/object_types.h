// What SQL calls the objects that a statement is about, and which kinds of the catalog they are.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/catalog/object_kinds.h"
#include "query/sql/ast/ast.h"

namespace helios::compute {

// In capitals, as in command tags: "MATERIALIZED VIEW". A part of an object has the word of the
// statement that changes it: "TABLE" for a column.
std::string_view WordOf(sql::ast::ObjectType type);
// The statements that change and drop it: "ALTER TABLE", "DROP TABLE".
std::string_view AlterNameOf(sql::ast::ObjectType type);
std::string_view DropNameOf(sql::ast::ObjectType type);

// None: a part of an object, or nothing that the catalog keeps as an object.
std::optional<catalog::ObjectKind> KindOf(sql::ast::ObjectType type);
// The kind of what CREATE with this word makes.
std::optional<catalog::ObjectKind> KindCalled(std::string_view word);

// Tables, views, indexes and sequences.
bool IsRelation(sql::ast::ObjectType type);

// "a table", "an index"
std::string WithArticle(std::string_view noun);

}  // namespace helios::compute
