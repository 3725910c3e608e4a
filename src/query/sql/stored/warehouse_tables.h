// What tables and views have beyond PostgreSQL's when Snowflake's or Databricks' clients make them.
// All of it is among their options, so dumps keep it. Thread safety: any thread.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/catalog/snapshot.h"
#include "query/sql/ast/select.h"

namespace helios::sql {

// Of a temporary table or view: the schema that it counts as part of. Empty: the current one.
inline constexpr char kTemporaryInOption[] = "temporary_in";
// TRANSIENT, which only changes what SHOW prints.
inline constexpr char kTransientOption[] = "transient";
// In front of the keys of TBLPROPERTIES.
inline constexpr std::string_view kPropertyPrefix = "property.";
// Of a column: catalog::Column::declared_type.
inline constexpr char kDeclaredTypeOption[] = "declared_type";

// Whether it is one of the options of tables and views above. They take any value.
bool IsWarehouseOption(std::string_view name);

// Whether the view finds the tables and views that it reads by their names, each time it is read.
// It depends on none of them, and does not follow when they are renamed.
bool BindsLate(const catalog::Table& view);

// The session's temporary table or view that hides the qualified name; null: there is none. `path`:
// the session's search path, with its temporary schema.
const catalog::Table* FindTemporaryIn(const catalog::Snapshot& snapshot, std::span<const Oid> path,
                                      const ast::RelationName& name);

}  // namespace helios::sql
