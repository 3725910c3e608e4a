#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"
#include "query/sql/ast/base.h"
#include "storage_api/inverted_index.h"

namespace helios::sql {

// An operator class of the access method gin, or of gist where that is inverted.
struct EntryOpclass {
  Oid oid;
  std::string_view name;
  Oid type;  // anyarray and anyenum stand for all such types.
  hidb::EntryClass entry_class;
  bool is_default;             // For indexes that name none.
  std::string_view extension;  // That brings it; empty: it is always there.
  std::string_view method = "gin";
};
std::span<const EntryOpclass> EntryOpclasses();

// The class of this name that takes the type, which is no domain; with an empty name the default
// one. Null: there is none.
const EntryOpclass* FindEntryOpclass(std::string_view method, std::string_view name, Oid type,
                                     const TypeLookup* lookup);

// The name of the class for a column, as an index keeps it (empty: the default one). `written` is
// what the statement says.
// 42704 when there is no such class, 42804 when it takes other types.
Result<std::string> ResolveEntryOpclass(std::string_view method, const ast::NameList& written,
                                        SqlType column, const catalog::CatalogTypeLookup& lookup);
// Whether the index may stay as it is: its columns or options have changed. Errors as above, 22023
// for unknown options.
Status CheckInvertedIndex(const catalog::Index& index, const catalog::CatalogTypeLookup& lookup);

}  // namespace helios::sql
