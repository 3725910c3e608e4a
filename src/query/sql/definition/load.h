// Definitions of the catalog as syntax trees with today's names, for the binder. A definition
// without a bound tree gives what its text says.
//
// Errors: 42704 or 42703 when what it is bound to is gone, XX001 when it cannot be read.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/definition.h"
#include "common/catalog/snapshot.h"
#include "query/sql/ast/base.h"

namespace helios::sql {

// `table`: for whose rows it is computed; null: for none, or for the value of a domain.
Result<ast::ExprPtr> LoadExpression(const catalog::Definition& definition,
                                    const std::shared_ptr<const catalog::Snapshot>& snapshot,
                                    const catalog::Table* table = nullptr);

// Of a view: a SelectStatement.
Result<ast::StatementPtr> LoadQuery(const catalog::Definition& definition,
                                    const std::shared_ptr<const catalog::Snapshot>& snapshot);

// An action of one of the table's rules.
Result<ast::StatementPtr> LoadAction(const catalog::Definition& action,
                                     const std::shared_ptr<const catalog::Snapshot>& snapshot,
                                     const catalog::Table& table);

// The statements of a routine in the language SQL, be its body bound or written as text.
Result<std::vector<ast::StatementPtr>> LoadBody(
    const catalog::Routine& routine, const std::shared_ptr<const catalog::Snapshot>& snapshot);

// Whether an expression names this column of its own row. A use of the whole row does not count.
bool NamesRowColumn(const catalog::Definition& expression, std::string_view column);

// Adds a statement to a body. Requires: it has a tree, and so has the body unless it is empty.
void AppendStatement(const catalog::Definition& statement, catalog::Definition* body);

// The definition with the text and the names of columns that it has today, and with the numbers
// of columns that `owner` has. `owner`: the table or routine that it is part of, or null.
Result<catalog::Definition> Reprint(const catalog::Definition& definition,
                                    const std::shared_ptr<const catalog::Snapshot>& snapshot,
                                    const catalog::Object* owner);

}  // namespace helios::sql
