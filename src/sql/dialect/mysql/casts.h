// How values of one type become those of another in MySQL's statements.
#pragma once

#include "sql/resolve/type_rules.h"

namespace helios::sql::mysql {

// A conversion that PostgreSQL has not, or not unasked. Null: there is none. Lives for ever.
const expr::Cast* FindOwnCast(Oid source, Oid target);

// As what arithmetic takes a value of the type: bigint, numeric or double precision. Others stay.
Oid NumberTypeOf(Oid type);
bool IsNumber(Oid type);

// The value as INSERT and UPDATE put it into a column of the type. PostgreSQL's assignment follows.
// `is_strict`: what is no number is an error, not 0.
Result<expr::ExprPtr> Store(binder::TypeRules& types, expr::ExprPtr value, SqlType type,
                            bool is_strict);

}  // namespace helios::sql::mysql
