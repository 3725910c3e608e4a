// What the catalog has of an object whose name may be written in another case.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "dialect/tsql/procedural/internal/engine_session.h"

namespace helios::tsql {

struct StoredObject {
  // With its schema, and in quotes where it needs them.
  std::string Quoted() const;

  std::string schema;
  std::string name;
  std::string kind;  // "TABLE", "VIEW", "SEQUENCE", "PROCEDURE" or "FUNCTION".
  int64_t oid = 0;
  std::string body;  // Of a routine.
  bool may_execute = false;
};

struct StoredColumn {
  std::string name;
  std::string type;  // As PostgreSQL's text has it.
  bool is_identity = false;
  bool has_default = false;
  bool is_national = false;
};

struct StoredTable : StoredObject {
  // Null: there is none.
  const StoredColumn* FindColumn(std::string_view written) const;
  // Empty: there is none.
  std::string FindConstraint(std::string_view written) const;
  std::string FindIndex(std::string_view written) const;
  // The name of the column's default, whether it was given one or not.
  std::string DefaultName(const std::string& column) const;

  std::vector<StoredColumn> columns;
  ast::NameList constraints, indexes, primary_key;
  std::map<std::string, std::string> options;
};

// The option of a table that has the name and the text of this column's default.
std::string DefaultOption(std::string_view column);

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

// The statements that make a table, or change one.
Result<std::string> ScriptOfNewTable(EngineSession& engine_session,
                                     const syntax::Definition& definition, StoredObject table);
Result<std::string> ScriptOfAlteration(EngineSession& engine_session,
                                       const syntax::Definition& definition);

}  // namespace helios::tsql
