#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

enum class ExtensionAction : uint8_t { kUpdate, kAddMember, kDropMember };

struct AlterExtensionStatement : StatementOf<StatementKind::kAlterExtension> {
  std::string name;
  ExtensionAction action = ExtensionAction::kUpdate;
  std::string version;  // Empty: the default one.
  ObjectType member_type = ObjectType::kNone;
  ObjectName member;

  HELIOS_AST_FIELDS(AlterExtensionStatement, name, action, version, member_type, member)
};

}  // namespace helios::sql::ast
