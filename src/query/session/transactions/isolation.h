#pragma once

#include <string_view>

#include "query/session/transactions/transaction.h"
#include "query/sql/ast/utility.h"

// The isolation levels under the names that SQL, settings and transactions have for them. READ
// UNCOMMITTED has a name of its own and behaves as READ COMMITTED.
namespace helios::compute {

// "repeatable read". Requires: a level, not kUnspecified.
std::string_view IsolationName(sql::ast::IsolationLevel level);
// Requires: a value of the setting transaction_isolation.
sql::ast::IsolationLevel IsolationLevelOf(std::string_view name);
Isolation IsolationOf(std::string_view name);

}  // namespace helios::compute
