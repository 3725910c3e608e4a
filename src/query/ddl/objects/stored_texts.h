#pragma once

#include <functional>
#include <string>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "query/sql/ast/select.h"

namespace helios::compute {

// Catalog records keep expressions and queries as SQL text. These functions parse the texts of a
// record, and write back what an edit has changed.

// Edits a tree, which is to become a value of the type (invalid: of any), and says whether it did.
using ExprEdit = std::function<bool(sql::ast::Expr&, SqlType)>;
// Edits a query, and says whether it did.
using QueryEdit = std::function<Result<bool>(sql::ast::SelectStatement&)>;

// Calls `visit` with each expression that the object keeps, some of them empty, and the type that
// its value gets (invalid: any).
void VisitExpressions(catalog::Object& object,
                      const std::function<void(std::string& sql, SqlType expected)>& visit);
void VisitExpressions(const catalog::Object& object,
                      const std::function<void(const std::string& sql)>& visit);

// Calls `edit` for each expression text of the object; whether any changed.
Result<bool> EditTexts(const ExprEdit& edit, catalog::Object& object);

// The same for the conditions of a table's policies. They have sub-selects, and are edited as
// queries (query/sql/stored/policy.h).
Result<bool> EditPolicies(const catalog::Snapshot& snapshot, const QueryEdit& edit,
                          catalog::Object& object);

// The same for the queries of a body that is stored as views are.
Result<bool> EditBody(const QueryEdit& edit, catalog::Object& object);

// The query of a view. XX001 if the text is none.
Result<sql::ast::StatementPtr> ParseStoredQuery(const std::string& text);

}  // namespace helios::compute
