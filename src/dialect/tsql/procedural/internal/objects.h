// What the catalog has of an object whose name may be written in another case.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "dialect/tsql/procedural/internal/engine_session.h"

namespace helios::tsql {

struct StoredObject {
  ast::RelationName relation() const { return {.schema = schema, .name = name}; }

  std::string schema;
  std::string name;
  // A table, view, sequence, procedure or function. kNone: it is not there yet.
  ast::ObjectType kind = ast::ObjectType::kNone;
  std::string body;  // Of a routine.
  bool may_execute = false;
  Oid owner = kInvalidOid;
  bool chains_ownership = false;  // Of a routine.
};

struct StoredColumn {
  std::string name;
  SqlType type;  // Invalid: it is computed, and not there yet.
  bool is_identity = false;
  bool is_national = false;
  std::string default_name;  // Empty: it has no default.
  std::string range_check;   // The constraint of a tinyint.
  bool has_default = false;  // Other than NULL.
  std::string declared_type = {};
};

// A constraint or an index.
struct StoredPart {
  std::string name;  // As T-SQL calls it.
  std::string engine_name;
  bool may_be_disabled = false;
};

struct StoredTable : StoredObject {
  // Null: there is none.
  const StoredColumn* FindColumn(std::string_view written) const;
  const StoredPart* FindConstraint(std::string_view written) const;
  const StoredPart* FindIndex(std::string_view written) const;
  // Of a default that is given none.
  std::string MakeDefaultName(const std::string& column) const;

  std::vector<StoredColumn> columns;
  std::vector<StoredPart> constraints, indexes;
  ast::NameList primary_key;
};

Result<std::optional<StoredObject>> FindObject(EngineSession& engine_session,
                                               const ast::RelationName& name);
// Also of a view. 208: there is none.
Result<StoredTable> FindTable(EngineSession& engine_session, const ast::RelationName& name);
// The stored names. Empty: there is none.
Result<std::string> FindSchema(EngineSession& engine_session, const std::string& written);
Result<std::string> FindDatabase(EngineSession& engine_session, const std::string& written);

// `text`: as the client has written it, for the log.
Status RunDefinition(EngineSession& engine_session, const syntax::Definition& definition,
                     std::string_view text);
// sp_rename. `kind`: "column", "index", "object" or empty.
Status Rename(EngineSession& engine_session, const std::string& database,
              const std::string& written, const std::string& new_name, const std::string& kind);

// Does nothing if there is none.
Status DropTemporaryTable(EngineSession& engine_session, const std::string& name);

// Indexes have their names within their tables. This makes one give up the name in the schema.
ast::StatementPtr MakeFreeName(const ast::RelationName& name);
// The statements that make the table, or change it. Null: there is nothing to do.
Result<ast::StatementPtr> MakeTableStatements(EngineSession& engine_session,
                                              const syntax::Definition& definition,
                                              StoredTable table);

}  // namespace helios::tsql
