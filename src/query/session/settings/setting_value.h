#pragma once

#include <string>

#include "query/session/queries/query_runner.h"
#include "query/sql/ast/utility.h"

namespace helios::compute {

// What SET gives, as the setting's text.
Result<std::string> SettingValue(QueryRunner& runner, const sql::ast::SetStatement& statement);

}  // namespace helios::compute
