// CREATE CAST. DROP CAST and COMMENT ON CAST name a cast by its types: ObjectName::args.
#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

enum class CastUse : uint8_t { kExplicit, kAssignment, kImplicit };

struct CreateCastStatement : StatementOf<StatementKind::kCreateCast> {
  TypeName source;
  TypeName target;
  std::unique_ptr<ObjectName> function;  // Null: WITHOUT FUNCTION or WITH INOUT.
  bool through_text = false;             // WITH INOUT
  CastUse use = CastUse::kExplicit;

  HELIOS_AST_FIELDS(CreateCastStatement, source, target, function, through_text, use)
};

}  // namespace helios::sql::ast
