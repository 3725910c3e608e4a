#pragma once

#include <optional>
#include <string_view>

#include "common/base/ids.h"
#include "common/catalog/type_lookup.h"
#include "query/exec/trigger_runner.h"

namespace helios::compute {

// The triggers' functions that are built in. They keep a column of type tsvector up to date:
// tsvector_update_trigger('search', 'pg_catalog.english', 'title', 'body'), and its sibling, which
// reads the configuration from a column.

// By name, with pg_catalog in front or not; nothing: it is none of them.
std::optional<Oid> FindSearchTrigger(std::string_view schema, std::string_view name);
// Empty: it is none of them.
std::string_view SearchTriggerName(Oid function);

// The new row with its search column filled in. Errors are PostgreSQL's.
Result<Value> FireSearchTrigger(const catalog::CatalogTypeLookup& lookup,
                                const exec::TriggerCall& call);

}  // namespace helios::compute
