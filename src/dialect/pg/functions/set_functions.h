#pragma once

#include "query/engine/system_library.h"

namespace helios::compute {

// The function of this OID; null: it is a user's.
SetFunction FindSetFunction(Oid oid);

// ts_rewrite(tsquery, text), as a set of one row.
Status RewriteByStatement(const SetCall& call);
// ts_stat(text) and ts_stat(text, text).
Status CountLexemes(const SetCall& call);

}  // namespace helios::compute
