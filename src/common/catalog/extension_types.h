#pragma once

#include <string_view>

#include "common/catalog/snapshot.h"
#include "common/types/type.h"

namespace helios::catalog {

// Types that extensions bring. They are built in (common/types/extension_types.def); CREATE
// EXTENSION makes them visible in the schema that the extension lies in.

// The type that an extension in this schema calls so, arrays by "_name"; null: there is none.
const TypeInfo* FindExtensionType(const Snapshot& snapshot, Oid schema, std::string_view name);
// The extension that brings the type; null for other types, and while it is not there.
const Extension* ExtensionOfType(const Snapshot& snapshot, const TypeInfo& type);

}  // namespace helios::catalog
