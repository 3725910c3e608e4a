// How values of one type become those of another in MySQL's statements.
#pragma once

#include "query/sql/resolve/type_rules.h"

namespace helios::sql::mysql {

// A conversion that PostgreSQL has not, or not unasked. Null: there is none. Lives for ever.
const expr::Cast* FindOwnCast(Oid source, Oid target);

// As what arithmetic takes a value of the type: bigint, numeric or double precision. Others stay.
Oid NumberTypeOf(Oid type);
bool IsNumber(Oid type);

}  // namespace helios::sql::mysql
