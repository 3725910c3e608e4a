#pragma once

#include "common/base/status.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/foreign_data.h"

namespace helios::compute {

// Makes a foreign table for each table and view in a schema of a server of postgres_fdw.
Status RunImportForeignSchema(QueryRunner& runner,
                              const sql::ast::ImportForeignSchemaStatement& statement);

}  // namespace helios::compute
