#pragma once

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"
#include "common/types/type_lookup.h"
#include "storage_api/vector_index.h"

namespace helios::sql {

// How an index USING hnsw or ivfflat on a column of this type searches: its operator class and its
// options WITH (...). Errors for what it cannot be: 42704 and 42804 for operator classes, 22023 for
// options out of their range and columns without dimensions, in PostgreSQL's and pgvector's words.
Result<hidb::VectorIndexOptions> VectorOptionsOf(const catalog::Index& index, SqlType column,
                                                 const catalog::CatalogTypeLookup* lookup);

// Checks that the configuration of a new BM25 index exists, and gives that of a user its schema.
Status QualifyTextConfig(const catalog::CatalogTypeLookup& lookup, catalog::Index* index);

}  // namespace helios::sql
