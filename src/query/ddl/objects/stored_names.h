#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/stored/field_rename.h"

namespace helios::compute {

// A relation, type, routine, collation or operator that gets another name or schema, or a schema
// that gets another name: then the objects' own names are empty.
struct NameChange {
  enum class Kind : uint8_t {
    kRelation,
    kType,
    kRoutine,
    kCollation,
    kOperator,
    kSchema
  } kind = Kind::kRelation;
  std::string old_schema, old_name;
  std::string new_schema, new_name;
  bool has_row_type = false;  // Of kRelation: a type has the same name.
  Oid called = kInvalidOid;   // Of kRoutine and kOperator: others may share the old name.
};

// The table whose columns the expressions of an object name; null: they name none.
const catalog::Table* TableInTexts(const catalog::Snapshot& snapshot,
                                   const catalog::Object& object);
// What the expressions that belong to an object may name: the columns of its table, or the value of
// a domain.
std::vector<sql::TableColumn> ColumnsInTexts(const catalog::Snapshot& snapshot,
                                             const catalog::Object& object);

// Catalog records keep expressions and queries as SQL text with names in it. Puts every object
// whose text has the old name, with the new one in its place. Requires: the session's catalog,
// other than the editor's, still has the old name.
Status FollowNameChange(DdlEditor& editor, const NameChange& change);

// Puts a copy of an object that has another name or schema, and follows the change.
Status PutUnderNewName(DdlEditor& editor, std::shared_ptr<const catalog::Object> object);

// The same for a column of a table or view that is called `new_name` from now on. 0A000 when a view
// uses it in a way in which the name decides what the view means.
Status FollowColumnChange(DdlEditor& editor, const catalog::Table& table,
                          const std::string& old_name, const std::string& new_name);

// The same for a field of a composite type, or for a column as a field of its table's row type.
// Call it before the catalog has the new name.
Status FollowFieldChange(SessionCatalog& catalog, DdlEditor& editor,
                         const sql::FieldRename& rename);

// The same for an enum of which a label has another name in `renamed`.
Status FollowLabelChange(SessionCatalog& catalog, DdlEditor& editor,
                         std::shared_ptr<const catalog::UserType> renamed);

}  // namespace helios::compute
