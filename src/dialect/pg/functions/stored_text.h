#pragma once

#include <string>
#include <string_view>

#include "common/catalog/constraint.h"
#include "common/catalog/trigger.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// Expressions and queries that the catalog stores as text with qualified names, as clients are
// shown them: names lose their schema where the session's search path finds them without it.
// `table`, whose columns an expression names, may be null; `expected` is the type that its value is
// assigned to, invalid if none.
std::string ShowExpression(SessionCatalog& catalog, std::string_view sql,
                           const catalog::Table* table, SqlType expected, bool pretty);
// `names`: of the columns that it gives; empty: those that it has.
std::string ShowQuery(SessionCatalog& catalog, std::string_view sql, bool pretty,
                      const std::vector<std::string>& names = {});
// An expression among columns, as in CREATE INDEX: in brackets, unless it is a call.
std::string ShowPart(SessionCatalog& catalog, std::string_view sql, const catalog::Table& table,
                     bool pretty);

// CREATE INDEX ... `pretty`: the table's schema only where it is needed.
std::string ShowIndex(SessionCatalog& catalog, const catalog::Index& index, bool pretty);
// Key or included column `number`, from 1; empty when there is none.
std::string ShowIndexColumn(SessionCatalog& catalog, const catalog::Index& index, int32_t number,
                            bool pretty);
// CHECK (...), FOREIGN KEY (...) ... of a table or a domain.
std::string ShowConstraint(SessionCatalog& catalog, const catalog::Object& owner,
                           const catalog::Constraint& constraint, bool pretty);
// CREATE TRIGGER ...
std::string ShowTrigger(SessionCatalog& catalog, const catalog::Table& table,
                        const catalog::Trigger& trigger, bool pretty);

}  // namespace helios::compute
