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

// The text for an ENUM or SET by which 1 means the first label, also where '1' is another one.
Result<expr::ExprPtr> AsLabelNumber(binder::TypeRules& types, expr::ExprPtr number);

}  // namespace helios::sql::mysql
