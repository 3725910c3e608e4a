#pragma once

#include <string_view>

#include "query/sql/ast/base.h"

namespace helios::compute {

// Whether the statement is planned and executed (SELECT and the writes), not run by a handler.
bool IsPlannable(const sql::ast::Statement& statement);

// "INSERT", "CREATE TABLE": the statement's name for clients, in messages and for event triggers.
// Lives for ever.
std::string_view StatementName(const sql::ast::Statement& statement);

}  // namespace helios::compute
