// Values as INSERT and UPDATE put them into columns.
#pragma once

#include "common/catalog/objects.h"
#include "dialect/mysql/rules/fit.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::mysql {

// PostgreSQL's assignment follows.
Result<expr::ExprPtr> Store(binder::TypeRules& types, expr::ExprPtr value, SqlType type,
                            std::string_view column, Fitting fitting);

// The column's implicit default, of its type.
Result<expr::ExprPtr> MakeImplicitDefault(binder::TypeRules& types, const catalog::Column& column);

}  // namespace helios::sql::mysql
