// Wrappers, servers and user mappings. A foreign table is a CreateTableStatement with a server.
// DROP, RENAME, OWNER TO and COMMENT ON name wrappers and servers as any object: ObjectName::names.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

enum class ForeignAction : uint8_t {
  kCreateWrapper,
  kAlterWrapper,
  kCreateServer,
  kAlterServer,
  kCreateMapping,
  kAlterMapping,
  kDropMapping,
};

struct ForeignDataStatement : StatementOf<StatementKind::kForeignData> {
  ForeignAction action = ForeignAction::kCreateWrapper;
  std::string wrapper;
  std::string server;
  RoleName user;
  bool is_conditional = false;    // IF NOT EXISTS, IF EXISTS
  std::vector<Option> functions;  // "handler" and "validator"; without a value after NO.
  std::string server_type;
  bool has_version = false;
  std::string version;
  std::vector<Option> options;

  HELIOS_AST_FIELDS(ForeignDataStatement, action, wrapper, server, user, is_conditional, functions,
                    server_type, has_version, version, options)
};

struct ImportForeignSchemaStatement : StatementOf<StatementKind::kImportForeignSchema> {
  std::string server;
  std::string remote_schema;
  std::string local_schema;
  bool is_limited = false;  // `tables` are those of LIMIT TO, else those of EXCEPT.
  NameList tables;
  std::vector<Option> options;

  HELIOS_AST_FIELDS(ImportForeignSchemaStatement, server, remote_schema, local_schema, is_limited,
                    tables, options)
};

}  // namespace helios::sql::ast
