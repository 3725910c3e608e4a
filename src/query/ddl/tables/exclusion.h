#pragma once

#include <string_view>

#include "common/base/status.h"
#include "common/types/type.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// 42704 when the type cannot be a part of an index USING gist. Most types need the extension
// btree_gist for it.
Status CheckGistKey(SessionCatalog& catalog, SqlType type);
// Whether the type, which is no domain, needs no btree_gist for it.
bool HasOwnGistClass(Oid type);
// Whether CREATE INDEX may name the operator class, but does not have to: those of ltree.
bool IsDefaultPathClass(std::string_view opclass);

}  // namespace helios::compute
