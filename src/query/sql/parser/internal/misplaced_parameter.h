#pragma once

#include "common/base/status.h"
#include "query/sql/parser/internal/pg_tree.h"

namespace helios::sql {

// libpg_query reads `date $1`, for those who look at statements without their constants.
// PostgreSQL's own grammar has no parameter there: callers refuse the one that this finds. Null:
// there is none.
inline const ::ParamRef* ParameterIn(const pg::Node* node) {
  return pg::TagOf(node) == T_ParamRef ? pg::As<::ParamRef>(node) : nullptr;
}
inline Error MisplacedParameter(const ::ParamRef& parameter) {
  return Error(ErrorCode::kSyntaxError)
      .Message("syntax error at or near \"${}\"", parameter.number);
}

}  // namespace helios::sql
