#pragma once

#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/rule.h"

namespace helios::compute {

Status RunCreateRule(SessionCatalog& catalog, const sql::ast::CreateRuleStatement& statement);

// ALTER TABLE ... ENABLE RULE and DISABLE RULE.
Status SetRuleState(DdlEditor& editor, const catalog::Table& table,
                    const sql::ast::AlterCommand& command);

}  // namespace helios::compute
