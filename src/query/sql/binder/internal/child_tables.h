// Scans of tables that others inherit from. Without ONLY they give the rows of those as well.
#pragma once

#include <vector>

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/binder/internal/dml_target.h"

namespace helios::sql::binder {

// Makes the scan of the relation, which reads the table alone so far, what the name asks for. Asks
// for locks on the child tables, but for no privileges.
void ReadChildTables(BindContext& context, const catalog::Table& table,
                     const ast::RelationName& name, ScopeRelation* relation);

// The same for the scan of a target with a tree. Adds the ids of the columns that only child tables
// have, since rows are written whole.
void ReadChildTables(const Target& target, BoundColumns& columns, plan::ScanNode* scan,
                     std::vector<uint32_t>* ids);

}  // namespace helios::sql::binder
